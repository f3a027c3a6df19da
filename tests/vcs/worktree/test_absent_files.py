"""Commands go on where the content of a file was erased, name it, and never record a deletion."""

from __future__ import annotations

import json
import zipfile
from pathlib import Path

import pytest
from absent_blobs import has_bytes, make_absent
from shared_project import Project
from terminal import Terminal

from pyvcs import Repository
from pyvcs.errors import ContentAbsent

OLD = '{\n"key": "hunter2",\n"port": 1\n}\n'
NEW = OLD.replace("hunter2", "from the environment")


def opened(terminal: Terminal) -> Repository:
    return Repository.open(terminal.folder)


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    """`main` has changed the file that the branch `old` has, and which is erased."""
    made = Terminal.init(tmp_path / "ann")
    made.commit("leak", {"conf.json": OLD, "notes": "port\n"})
    made.run("branch", "old")
    made.commit("clean", {"conf.json": NEW})
    make_absent(opened(made), OLD.encode())
    return made


@pytest.mark.parametrize(
    "command",
    [
        "log -p",
        "log --stat",
        "log -S port",
        "show old",
        "diff old main",
        "diff old",
        "blame conf.json",
        "blame conf.json --pointer /port",
        "grep port old",
        "switch old",
    ],
)
def test_a_command_goes_on_and_names_the_file(terminal: Terminal, command: str) -> None:
    done = terminal.run(*command.split())
    assert "erased" in done.out + done.err
    assert "conf.json" in done.out + done.err


@pytest.mark.parametrize(
    "command",
    ["cat old:conf.json", "restore --source old conf.json", "git export ../git"],
)
def test_a_command_that_needs_the_content_says_so(terminal: Terminal, command: str) -> None:
    done = terminal.run(*command.split(), check=False)
    assert done.code != 0
    assert "was erased" in done.err
    assert terminal.read("conf.json") == NEW


def test_other_readers(terminal: Terminal, tmp_path: Path) -> None:
    assert "conf.json" in terminal.run("archive", "-o", "../old.zip", "old").err
    assert zipfile.ZipFile(tmp_path / "old.zip").namelist() == ["notes"]
    assert json.loads(terminal.run("diff", "--json", "old", "main").out)[0]["erased"]
    terminal.run("gc", "--prune")
    assert "erased versions of files: 1" in terminal.run("fsck").out
    document = opened(terminal).document("conf.json")
    assert [change.value for change in document.history("/port")] == [1]
    with pytest.raises(ContentAbsent, match=r"conf\.json"):
        document.at("old")


def test_a_file_that_is_left_out_is_not_deleted(terminal: Terminal) -> None:
    terminal.run("switch", "old")
    assert not (terminal.folder / "conf.json").exists()
    assert "(they stay in your commits):\n  conf.json (erased" in terminal.run("status").out
    assert "was erased" in terminal.run("restore", "conf.json", check=False).err
    assert "can't be moved" in terminal.run("mv", "conf.json", "moved", check=False).err
    terminal.run("restore", ".")
    terminal.write("notes", "stashed\n")
    terminal.run("stash")
    terminal.run("stash", "pop")
    terminal.run("commit", "-m", "more")
    assert opened(terminal).files("old") == ["conf.json", "notes"]
    terminal.run("switch", "main")
    assert terminal.read("conf.json") == NEW
    terminal.run("undo")
    assert opened(terminal).status().changes == ()
    terminal.run("rm", "conf.json")
    terminal.run("commit", "-m", "on purpose")
    assert opened(terminal).files("old") == ["notes"]


def test_it_is_not_deleted_when_content_fills_its_stub(terminal: Terminal, tmp_path: Path) -> None:
    opened(terminal).share_branch("old")
    terminal.run("clone", ".", "../bob")
    bob = terminal.at(tmp_path / "bob")
    bob.run("switch", "old")
    bob.commit("again", {"copy.json": OLD})
    assert opened(bob).status().changes == ()
    bob.run("restore", "conf.json")
    assert bob.read("conf.json") == OLD
    (bob.folder / "conf.json").unlink()
    assert [change.kind.word for change in opened(bob).status().changes] == ["deleted"]


def test_a_revert_to_erased_content_leaves_the_file_out(terminal: Terminal) -> None:
    assert "was erased" in terminal.run("revert", "HEAD").err
    assert opened(terminal).status().changes == ()


@pytest.mark.parametrize("command", ["merge old", "cherry-pick old", "rebase old"])
def test_a_conflict_whose_base_is_erased_can_be_resolved(terminal: Terminal, command: str) -> None:
    terminal.run("switch", "old")
    terminal.commit("other", {"conf.json": '{"port": 2}\n'})
    terminal.run("switch", "main")
    terminal.run(*command.split(), check=False)
    [conflict] = opened(terminal).conflicts()
    assert conflict.has_erased_side
    assert "(erased)" in terminal.run("conflicts", check=False).out
    terminal.run("conflicts", "--json", check=False)
    assert "was erased" in terminal.run("resolve", "--base", "conf.json", check=False).err
    terminal.run("resolve", "--theirs", "conf.json")
    terminal.run("commit", "-m", "resolved")
    assert opened(terminal).conflicts() == []


def test_a_side_of_a_whole_file_answers_the_conflicts_of_an_erased_version(tmp_path: Path) -> None:
    made = Terminal.init(tmp_path / "bob")
    made.commit("base", {"a.json": '{"v": 0}'})
    for number, name in enumerate(("one", "two", "other"), 1):
        made.run("switch", "--create", name, "main")
        made.commit(name, {"a.json": f'{{"v": {number}}}'})
    made.run("switch", "one")
    made.run("merge", "two", check=False)
    made.commit("an edit beside the conflict", {"a.json": made.read("a.json")[:-1] + ', "k": 7}'})
    erased = made.read("a.json").encode()
    made.run("switch", "other")
    make_absent(opened(made), erased)
    made.run("merge", "one", check=False)
    assert {each.kind for each in opened(made).conflicts()} == {"unmerged", "value"}
    made.run("resolve", "--ours", "a.json")
    made.run("commit", "-m", "resolved")
    assert (opened(made).conflicts(), made.read("a.json")) == ([], '{"v": 3}')


def test_a_side_is_not_taken_in_a_text_that_is_erased(terminal: Terminal) -> None:
    terminal.commit("here", {"notes": "here\n"})
    terminal.run("switch", "--create", "other", "main~1")
    terminal.commit("there", {"notes": "there\n"})
    terminal.run("merge", "main", check=False)
    marked = terminal.read("notes").encode()
    terminal.run("switch", "main")
    make_absent(opened(terminal), marked)
    terminal.run("switch", "other", check=False)
    assert "was erased" in terminal.run("resolve", "--ours", "notes", check=False).err
    assert len(opened(terminal).open_conflicts()) == 1


def test_the_removal_of_an_erased_file_is_undone(terminal: Terminal) -> None:
    terminal.run("switch", "old")
    terminal.run("rm", "conf.json")
    terminal.run("undo")
    assert "D conf.json" not in terminal.run("status").out
    terminal.run("redo")
    assert "D conf.json" in terminal.run("status").out


def test_a_version_in_place_of_an_erased_file_is_undone(terminal: Terminal) -> None:
    terminal.run("switch", "old")
    terminal.run("restore", "--source", "main", "conf.json")
    terminal.run("undo")
    assert json.loads(terminal.run("status", "--json").out)["changes"] == []
    terminal.run("redo")
    assert "M conf.json" in terminal.run("status").out


def test_redo_leaves_out_an_erased_file_that_replaces_an_edit(terminal: Terminal) -> None:
    terminal.run("switch", "old")
    terminal.write("conf.json", NEW)
    terminal.run("stash")
    terminal.run("undo")
    assert terminal.read("conf.json") == NEW
    assert "was erased" in terminal.run("redo").err
    assert "working tree is clean" in terminal.run("status").out


def test_a_folder_that_git_shares_goes_on_and_imports_no_erased_bytes(tmp_path: Path) -> None:
    project = Project(tmp_path / "project")
    project.commit("conf.json", OLD)
    project.commit("conf.json", NEW)
    make_absent(opened(project.person), OLD.encode())
    project.history.commit({"copy": OLD.encode()}, "again")
    project.person.write("new", "1\r\n")
    assert "not in step" not in project.person.run("commit", "-m", "ours").err
    assert project.git("log", "-2", "--format=%s").split() == ["ours", "again"]
    assert "erased" not in project.git("for-each-ref")
    assert not has_bytes(opened(project.person), b"hunter2")
