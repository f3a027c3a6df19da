"""The steps after a merge don't compare or hash more for each conflict if a file has more."""

import json
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.ext.live.document_conflicts import conflicts_for_page
from pyvcs.ext.live.document_version import DocumentReader
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow

CONFLICTS = 200


def text(word: str) -> str:
    return "".join(f"line {n} of {word}\na {n}\nb {n}\nc {n}\nd {n}\n" for n in range(CONFLICTS))


def versions(minor: int) -> str:
    libraries = {f"lib{n}": f"^1.{minor}.0" for n in range(CONFLICTS)}
    return json.dumps({"dependencies": libraries}, indent=2)


def in_conflict(folder: Path, name: str, base: str, ours: str, theirs: str) -> Terminal:
    ann = Terminal.init(folder)
    ann.commit("base", {name: base})
    ann.run("switch", "-c", "other")
    ann.commit("theirs", {name: theirs})
    ann.run("switch", "main")
    ann.commit("ours", {name: ours})
    ann.run("merge", "other", check=False)
    return ann


def test_the_report_of_a_commit_does_not_compare_all_pairs(tmp_path: Path) -> None:
    ann = in_conflict(tmp_path, "a.txt", text("base"), text("ours"), text("theirs"))
    (tmp_path / "a.txt").write_text(text("new"))
    with counted_calls() as calls:
        done = ann.run("commit", "-am", "merged")
    assert "resolved" in done.out + done.err
    assert calls["__eq__"] < 30 * CONFLICTS


def test_resolve_does_not_hash_the_conflict_file_for_each_conflict(tmp_path: Path) -> None:
    ann = in_conflict(tmp_path, "package.json", versions(1), versions(2), versions(3))
    with counted_calls() as calls:
        ann.run("resolve", "--suggested")
    assert ann.read("package.json") == versions(3)
    assert 0 < calls["file"] < CONFLICTS // 4


def test_the_page_of_a_document_does_not_search_for_each_conflict(tmp_path: Path) -> None:
    repository = Repository.init(tmp_path, bare=True)
    repository.save({"a.txt": text("base").encode()}, "base")
    base = repository.lookup()
    for word in ("ours", "theirs"):
        repository.save({"a.txt": text(word).encode()}, word, onto=base)

    with repository, counted_calls() as calls:
        replica = repository._replica
        version = DocumentReader(replica).read(replica.refs.tips["main"], b"a.txt", as_text=True)
        assert len(conflicts_for_page(replica, version)) == CONFLICTS
    assert calls["side_excerpt"] >= CONFLICTS
    assert calls["__eq__"] < 30 * CONFLICTS
