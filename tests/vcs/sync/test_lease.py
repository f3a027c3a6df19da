"""A forced push may replace what you have had on your branch, also after a rebase has stopped."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """Ann, on a pushed topic that conflicts with main."""
    Terminal(tmp_path / "hub").run("init", "--bare")
    ann = Terminal.init(tmp_path / "ann")
    ann.run("remote", "add", "origin", "../hub")
    ann.commit("first", {"a": "first\n"})
    ann.commit("on main", {"a": "main\n"})
    ann.run("switch", "-c", "topic", "HEAD~1")
    ann.commit("on topic", {"a": "topic\n"})
    ann.run("push", "origin", "main", "topic")
    return ann


@pytest.mark.slow
def test_you_can_force_after_resolving_a_conflict_in_a_rebase(ann: Terminal) -> None:
    assert ann.run("rebase", "main", check=False).code == 1
    ann.write("a", "both\n")
    ann.run("rebase", "--continue")
    ann.run("push", "--force-with-lease")
    assert ann.run("-C", "../hub", "show", "topic:a").out == "both\n"


@pytest.mark.slow
def test_an_aborted_rebase_onto_their_commit_does_not_let_you_drop_it(
    ann: Terminal, tmp_path: Path
) -> None:
    ann.run("clone", "../hub", "../ben")
    ben = Terminal(tmp_path / "ben")
    ben.run("switch", "topic")
    ben.commit("by Ben", {"a": "Ben\n"})
    ben.run("push")
    ann.commit("without a conflict", {"b": "Ann\n"})
    ann.commit("with one", {"a": "Ann\n"})
    assert ann.run("pull", "--rebase", check=False).code == 1
    ann.run("rebase", "--abort")
    assert "never had" in ann.run("push", "--force-with-lease", check=False).err
