"""Each way to a merge merges a large file once, and parses only one of its versions in full."""

from collections import Counter
from pathlib import Path

import pytest

from pyvcs.merge.documents.read_document import parse_document
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

RECORDS = 600
READERS = {"a.yaml": "_value", "a.toml": "_member"}
"""By file, a function that its parser calls for each record."""


def version(name: str, edits: dict[int, str]) -> dict[str, str]:
    """Return a file of records. Each has a date, whose quotes would count."""
    rows = [(f"item{n}", "2020-01-02", edits.get(n, "old")) for n in range(RECORDS)]
    header, form = {
        "a.yaml": ("", "- name: {}\n  day: '{}'\n  note: {}\n"),
        "a.toml": ("", '[[item]]\nname = "{}"\nday = "{}"\nnote = "{}"\n'),
        "a.csv": ("name,day,note\n", "{},{},{}\n"),
    }[name]
    return {name: header + "".join(form.format(*row) for row in rows)}


def diverged(folder: Path, name: str, *, their_record: int) -> Terminal:
    """Return a clone that has edited record 300. Its remote and its branch `other` have more."""
    ann = Terminal.init(folder / "ann")
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.commit("base", version(name, {}))
    ann.run("sync")
    ann.run("clone", "../hub", "../bob")
    theirs = version(name, {their_record: "theirs"})
    ann.commit("theirs", theirs)
    ann.run("sync")
    bob = ann.at(folder / "bob")
    bob.run("switch", "-c", "other")
    bob.commit("other", theirs)
    bob.run("switch", "main")
    bob.commit("ours", version(name, {300: "ours"}))
    return bob


def work_of(terminal: Terminal, name: str, command: str) -> Counter[str]:
    """Run a command, check that it parses no more than one version, and return its calls."""
    with counted_calls() as calls:
        assert terminal.run(*command.split(), check=False).code in (0, 1)
    if reader := READERS.get(name):
        with counted_calls() as one_parse:
            parse_document(name.encode(), version(name, {})[name].encode())
        assert calls[reader] // one_parse[reader] <= 1, command
    return calls


@pytest.fixture(autouse=True)
def _small_cache(monkeypatch: pytest.MonkeyPatch) -> None:
    """Leave room for only one version in the cache, as for a file of several MB."""
    monkeypatch.setattr("pyvcs.merge.parse_cache.MAX_BYTES", 0)


@pytest.mark.parametrize("their_record", [300, 400], ids=["conflict", "clean"])
@pytest.mark.parametrize(
    "command", ["sync", "pull", "merge other", "rebase other", "cherry-pick other", "watch --once"]
)
def test_a_file_is_merged_once(tmp_path: Path, command: str, their_record: int) -> None:
    bob = diverged(tmp_path, "a.yaml", their_record=their_record)
    calls = work_of(bob, "a.yaml", command)
    # A watcher sends two heads, and a remote never trusts a merge that it hasn't computed.
    assert calls["merge_versions"] == (2 if command == "watch --once" else 1)
    # The markers don't compare all records, and the check of quotes visits each date once.
    assert calls["canonical_text"] < RECORDS
    assert calls["_is_bare"] < 2 * RECORDS * calls["merge_versions"]


@pytest.mark.parametrize("name", ["a.yaml", "a.toml", "a.csv"])
def test_a_conflict_is_merged_once_from_the_sync_to_the_commit(tmp_path: Path, name: str) -> None:
    bob = diverged(tmp_path, name, their_record=300)
    assert work_of(bob, name, "sync")["merge_versions"] == 1
    assert "<<<<<<<" in bob.read(name)
    for command in ("status", "diff", f"resolve --theirs {name}", "commit -m merged"):
        assert work_of(bob, name, command)["merge_versions"] == 0
    assert {name: bob.read(name)} == version(name, {300: "theirs"})


def test_the_hint_of_a_sync_tries_markers_in_one_file(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.commit("base", dict.fromkeys("abc", "base\n"))
    ann.run("sync")
    ann.run("clone", "../hub", "../bob")
    ann.commit("theirs", dict.fromkeys("abc", "theirs\n"))
    ann.run("sync")
    bob = ann.at(tmp_path / "bob")
    bob.commit("ours", dict.fromkeys("abc", "ours\n"))
    bob.run("sync", "--no-stop-on-conflict", check=False)
    assert work_of(bob, "a", "sync")["_with_markers"] == 1
