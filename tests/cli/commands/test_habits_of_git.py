"""What people type from habit works as in git."""

from pathlib import Path

import pytest

from support.terminals.copied_fixture import copied_fixture
from support.terminals.terminal import Terminal


@copied_fixture
def terminal(tmp_path: Path) -> Terminal:
    """A repository on main, with a branch topic that is one commit ahead."""
    terminal = Terminal.init(tmp_path / "work")
    terminal.commit("base", {"a": "base\n", "b": "base\n", "notes": "old\n"})
    terminal.run("switch", "-c", "topic")
    terminal.commit("theirs", {"a": "theirs\n", "b": "theirs\n"})
    terminal.run("switch", "main")
    return terminal


def oid(terminal: Terminal, revision: str = "HEAD") -> str:
    return terminal.run("rev-parse", revision).out


def test_no_ff_creates_a_merge_commit(terminal: Terminal) -> None:
    terminal.run("merge", "--no-ff", "topic")
    assert oid(terminal, "HEAD^2") == oid(terminal, "topic")


@pytest.mark.parametrize("options", [[], ["--ff-only"], ["--ff-only", "-m", "unused"]])
def test_a_branch_that_is_behind_fast_forwards(terminal: Terminal, options: list[str]) -> None:
    terminal.run("merge", *options, "topic")
    assert oid(terminal) == oid(terminal, "topic")


@pytest.mark.slow
def test_ff_only_leaves_a_diverged_branch_alone(terminal: Terminal) -> None:
    terminal.commit("ours", {"c": "new\n"})
    before = oid(terminal)
    assert terminal.run("merge", "--ff-only", "topic", check=False).code == 5
    assert oid(terminal) == before


@pytest.mark.slow
@pytest.mark.parametrize("is_half_resolved", [False, True])
def test_abort_keeps_only_earlier_edits(terminal: Terminal, is_half_resolved: bool) -> None:
    terminal.commit("ours", {"a": "ours\n", "b": "ours\n"})
    terminal.write("notes", "new\n")
    before = oid(terminal)
    assert terminal.run("merge", "topic", check=False).code == 1
    if is_half_resolved:
        terminal.run("resolve", "a", "--theirs", check=False)
        terminal.write("b", "by hand\n")
    terminal.run("merge", "--abort")
    assert terminal.run("status", "--short").out.split() == ["M", "notes"]
    assert terminal.run("merge", "--abort", check=False).code == 5
    assert oid(terminal) == before


@pytest.mark.slow
def test_abort_leaves_a_clean_merge_alone(terminal: Terminal) -> None:
    terminal.run("merge", "--no-ff", "topic")
    assert terminal.run("merge", "--abort", check=False).code == 5


@pytest.mark.slow
def test_a_pattern_lists_branches_and_creates_none(terminal: Terminal) -> None:
    assert terminal.run("branch", "--list", "other").out == ""
    assert terminal.run("branch", "--list", "to*").out.split()[0] == "topic"
    assert terminal.run("branch", "--list") == terminal.run("branch")


@pytest.mark.slow
def test_commands_have_the_names_of_git_too(terminal: Terminal, tmp_path: Path) -> None:
    terminal.run("clone", ".", "../copy")
    terminal.commit("more", {"c": "new\n"})
    copy = Terminal(tmp_path / "copy")
    copy.run("pull")
    assert copy.read("c") == "new\n"
    assert copy.run("reflog") == copy.run("op", "log")
    copy.run("remote", "rm", "origin")
    assert copy.run("remote").out == ""
