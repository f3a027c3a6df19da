"""After `rm --cached`, a machine keeps its copy, however many commits it receives at once."""

from shlex import split

import pytest

from pyvcs.worktree.update import plan_update
from support.terminals.terminal import Terminal

LOCAL = "app/local.json"
COMMIT = "commit -Am next"
UNTRACK = f"rm --cached {LOCAL}"


@pytest.fixture
def ann(tmp_path):
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {LOCAL: "{}\n", "app/main.py": "code\n", "a": "1\n", "b": "2\n"})
    ann.run("clone", ".", "../ben")
    return ann


def away_during(ann, commands, receive="sync"):
    """Let Ann run the commands and commit, and return Ben after he has received it all."""
    for command in (*commands, COMMIT):
        ann.run(*split(command))
    ben = ann.at(ann.folder.parent / "ben")
    ben.run(*split(receive))
    return ben


@pytest.mark.slow
@pytest.mark.parametrize("receive", ["sync", "pull"])
@pytest.mark.parametrize(
    "commands",
    [
        [COMMIT, UNTRACK, "mv app web"],
        [UNTRACK, "mv app web"],
        [COMMIT, UNTRACK, COMMIT, "mv app web"],
        [COMMIT, "mv app web", COMMIT, "rm --cached web/local.json"],
        [COMMIT, UNTRACK, COMMIT, "mv app/.gitignore rules"],
    ],
    ids=["moved with it", "all at once", "moved later", "moved before", "rule gone"],
)
def test_the_copy_stays_and_is_not_committed_again(ann, commands, receive):
    ann.write("app/.gitignore", "/local.json\n")
    ben = away_during(ann, commands, receive)
    assert ben.read(LOCAL) == "{}\n"
    ben.commit("mine", {"a": "3\n"})
    assert "local.json" not in ben.run("ls-files").out


@pytest.mark.slow
def test_an_edited_copy_stays_too(ann):
    ann.write("../ben/app/local.json", "mine\n")
    ann.write("app/.gitignore", "/local.json\n")
    ben = away_during(ann, [COMMIT, UNTRACK, "mv app web"])
    assert ben.read(LOCAL) == "mine\n"
    assert ben.read("web/main.py") == "code\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        ["mv app web"],
        ["rm -r app"],
        [UNTRACK, COMMIT, "rm app/.gitignore", f"add {LOCAL}", COMMIT, f"rm {LOCAL}"],
    ],
    ids=["moved", "deleted with its rule", "tracked again"],
)
def test_a_file_that_was_really_moved_or_deleted_goes(ann, commands):
    ann.commit("rule", {"app/.gitignore": "/local.json\n"})
    assert not (away_during(ann, commands).folder / LOCAL).exists()


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "stays"), [(2, True), (1, False)])
def test_a_switch_looks_at_the_newest_commits(ann, monkeypatch, limit, stays):
    monkeypatch.setattr(plan_update, "MAX_FOLLOWED_COMMITS", limit)
    ann.commit("rule", {"app/.gitignore": "/local.json\n"})
    ben = away_during(ann, [UNTRACK, COMMIT, "mv app web"], "fetch")
    ben.run("switch", "--detach", "origin/main")
    assert (ben.folder / LOCAL).exists() == stays
