"""A copy of a folder doesn't bring back a commit that was rewritten before anybody got it."""

import shutil
from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import REFUSED
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """Ann has a commit with a password that only she and her folder `copy` have."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"menu": "soup"})
    ann.run("init", "--bare", "../hub")
    ann.run("sync", "../hub")
    ann.commit("with a password", {"login": "sesame", "drinks": "tea"})
    shutil.copytree(ann.folder, tmp_path / "copy")
    return ann


@pytest.mark.parametrize("rewrite", ["commit -a --amend -m better", "reset --hard HEAD~1"])
@pytest.mark.parametrize(
    "sync", ["sync ../copy", "pull ../copy main", "-C ../copy sync ../ann", "sync ../stick"]
)
def test_it_is_refused_each_time(ann: Terminal, rewrite: str, sync: str) -> None:
    ann.run("init", "--folder", "../stick")
    ann.run("-C", "../copy", "sync", "../stick")
    old = ann.run("rev-parse", "HEAD").out[:12]
    (ann.folder / "login").unlink()
    ann.run(*rewrite.split())
    for _ in range(2):
        refused = ann.run(*sync.split(), check=False)
        assert (refused.code, old in refused.err) == (REFUSED, True)
    ann.run("sync", "../hub")
    assert ann.run("-C", "../hub", "log", "-S", "sesame").out == ""


def test_both_ways_on_work_as_printed(ann: Terminal) -> None:
    ann.at(ann.folder.with_name("copy")).commit("cake", {"sweets": "cake"})
    ann.run("reset", "--hard", "HEAD~1")
    to_list, to_accept = ann.run("sync", "../copy", check=False).err.split("`")[1::2]
    assert "cake" in ann.type_line(to_list).out
    ann.type_line(to_accept)
    ann.run("sync", "../copy")
    assert (ann.read("login"), ann.read("sweets")) == ("sesame", "cake")


def test_a_published_commit_comes_back_through_a_colleague(ann: Terminal) -> None:
    ann.run("switch", "-c", "topic")
    ann.commit("draft", {"plan": "1"})
    ann.run("push", "../hub", "topic")
    ann.run("clone", "../hub", "../ben")
    ann.run("commit", "--amend", "-m", "reworded")
    ann.run("switch", "main")
    ann.run("-C", "../ben", "merge", "origin/topic")
    ann.run("-C", "../ben", "sync")
    ann.run("sync", "../hub")
    assert ann.read("plan") == "1"


def test_a_sync_that_you_have_undone_can_be_repeated(ann: Terminal) -> None:
    ann.at(ann.folder.with_name("copy")).commit("cake", {"sweets": "cake"})
    ann.run("sync", "--pull", "../copy")
    ann.run("undo")
    ann.run("sync", "../copy")
    assert ann.read("sweets") == "cake"
