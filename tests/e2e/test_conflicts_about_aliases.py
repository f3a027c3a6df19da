"""A conflict that comes from changed YAML aliases names that cause, and offers usable sides."""

from pathlib import Path

import pytest
import yaml

from support.terminals.terminal import Terminal

BASE = "limits: &limits\n  cpu: 1  # cores\n  disk: 10\nweb:\n  <<: *limits\n  port: 80\n"
FORMATTED = "limits:\n  cpu: 1\n  disk: 10\nweb:\n  cpu: 1\n  disk: 10\n  port: 80\n"
RAISED = BASE.replace("cpu: 1", "cpu: 4")
NEW_USE = "db:\n  <<: *limits\nweb:"
CAUSE = "one side has removed or renamed the anchor &limits"
COPIED = "the other removed its anchor or gave that name to another value"


def diverged(folder: Path, files: dict[str, tuple[str, str, str]]) -> Terminal:
    """Return Bob, who has the last version of each file, while Ann has the second."""
    base, hers, his = ({name: texts[n] for name, texts in files.items()} for n in range(3))
    ann = Terminal.init(folder / "ann")
    ann.commit("base", base)
    ann.run("clone", ".", "../bob")
    bob = ann.at(folder / "bob")
    ann.commit("format", hers)
    bob.commit("edit", his)
    return bob


def sync(bob: Terminal) -> str:
    done = bob.run("sync", check=False)
    return done.out + done.err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("hers", "his", "cause"),
    [
        (FORMATTED, RAISED, CAUSE),
        (FORMATTED, BASE.replace("web:", NEW_USE), COPIED),
        (BASE.replace("&limits", "&l").replace("*limits", "*l"), RAISED + "db: *limits\n", COPIED),
    ],
    ids=["dropped comment", "new alias", "renamed anchor"],
)
def test_a_conflict_blames_the_anchor(tmp_path: Path, hers: str, his: str, cause: str) -> None:
    bob = diverged(tmp_path, {"app.yml": (BASE, hers, his)})
    bob.write("base.yml", BASE)
    files = bob.run("merge-file", "app.yml", "base.yml", "../ann/app.yml", check=False)
    for said in (files.err, sync(bob) + bob.run("conflicts", check=False).out):
        assert cause in said
        assert "same key" not in said


@pytest.mark.slow
def test_an_anchor_that_both_sides_keep_is_not_blamed(tmp_path: Path) -> None:
    texts = BASE, BASE.replace("cores", "threads"), BASE.replace("cores", "units")
    said = sync(diverged(tmp_path, {"app.yml": texts}))
    assert "changed the same lines in app.yml" in said
    assert "anchor" not in said


@pytest.mark.slow
@pytest.mark.parametrize(("side", "override"), [("--ours", 50), ("--theirs", 50), ("--theirs", 10)])
def test_either_side_has_a_key_whose_override_is_deleted(
    tmp_path: Path, side: str, override: int
) -> None:
    hers = FORMATTED.replace("10\n  port", f"{override}\n  port")
    bob = diverged(tmp_path, {"app.yml": (f"{BASE}  disk: {override}\n", hers, BASE)})
    assert ("an override" if override == 50 else "*limits has no anchor") in sync(bob)
    bob.run("resolve", "app.yml", side)
    assert yaml.safe_load(bob.read("app.yml")) == yaml.safe_load(BASE if side == "--ours" else hers)


@pytest.mark.slow
def test_a_whole_file_and_a_new_entry_get_no_hint_to_take_a_side(tmp_path: Path) -> None:
    plans = (
        '{"a": {"n": 1}, "b": {"n": 1}}\n',
        '{"a": {"n": 1, "tax": 2}, "b": {"n": 1, "tax": 2}}\n',
        '{"a": {"n": 1}, "b": {"n": 1}, "c": {"n": 1}}\n',
    )
    app = BASE, RAISED, BASE.replace("80", "81")
    rules = ('version = 1\n[[file]]\npath = "app.yml"\ndriver = "always-review"\n',) * 3
    bob = diverged(tmp_path, {".pyvcs.toml": rules, "app.yml": app, "plans.json": plans})
    hint = sync(bob).split("hint: ")[-1]
    assert "`pyvcs resolve app.yml plans.json`" in hint
    assert "take a side" not in hint
