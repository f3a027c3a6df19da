"""Markers in working files: a person's own command writes them, and no commit takes them."""

import json
import re
import shlex
import shutil
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit, open_conflicts
from pyvcs.conflicts.plan_resolutions import SideChoice
from pyvcs.errors import Refused, WouldOverwrite
from pyvcs.operations.branch import switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.mv import move
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.restore import restore
from pyvcs.operations.rewrite.stash import stash
from pyvcs.operations.rm import remove
from pyvcs.operations.undo import redo, undo
from pyvcs.queries.commit_files import list_files
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.heads import commit_changes
from support.marked_texts import ConflictText, parse_conflicts
from support.people import commit, files_in, new_repository, write
from support.sample_sizes import sweep
from support.terminals.terminal import Terminal

# A merge shows the greater side, so the other person's "middle" is shown in one of these two.
either_side_shown = pytest.mark.parametrize("mine", ["alpha", "zulu"])


def text(**lines: str) -> str:
    """Return the lines a to k, with some of them replaced."""
    return "".join(f"{lines.get(name, name)}\n" for name in "abcdefghijk")


def diverged(folder: Path, name: str = "f", *, base: str, ours: str, theirs: str) -> Replica:
    """Return a repository on main, where the branch topic has their version.

    A merge there commits its conflicts, so that all commands can meet their markers.
    """
    replica = new_repository(folder)
    replica.config.set("sync.conflicts", "continue")
    commit(replica, {name: base.encode()})
    switch(replica, "topic", create=True)
    commit(replica, {name: theirs.encode()})
    switch(replica, "main")
    commit(replica, {name: ours.encode()})
    return replica


def with_two_blocks(folder: Path, mine: str) -> Replica:
    replica = diverged(
        folder, base=text(), ours=text(a=mine, k=mine), theirs=text(a="middle", k="more")
    )
    merge(replica, "topic", markers=True)
    return replica


def blocks(file: Path) -> list[ConflictText]:
    return [
        piece for piece in parse_conflicts(file.read_bytes()) if isinstance(piece, ConflictText)
    ]


def edit(file: Path, pattern: str, new: str) -> None:
    file.write_bytes(re.sub(pattern, new, file.read_text(), count=1).encode())


@pytest.mark.slow
@either_side_shown
@pytest.mark.parametrize(
    "command",
    sweep(
        ["merge topic", "rebase topic", "cherry-pick topic", "revert HEAD~1", "stash pop"], quick=2
    ),
)
def test_a_git_user_edits_resolves_and_commits(tmp_path: Path, command: str, mine: str) -> None:
    replica = diverged(tmp_path, base="meal\n", ours="milk\n", theirs="middle\n")
    write(tmp_path, {"f": f"{mine}\n"})
    terminal = Terminal(tmp_path)
    terminal.run("config", "sync.conflicts", "resolve")
    if command == "stash pop":
        stash(replica)
        switch(replica, "topic")
    else:
        commit_worktree(replica, "mine", amend=command == "rebase topic")  # It picks each commit.
    before = files_in(tmp_path)
    assert terminal.run(*command.split(), check=False).code == 1
    [block] = blocks(tmp_path / "f")
    assert (block.theirs if "rebase" in command else block.ours) == f"{mine}\n".encode()
    marked = files_in(tmp_path)
    undo(replica)
    assert files_in(tmp_path) == before
    redo(replica)
    assert files_in(tmp_path) == marked
    unstaged = "'f' has a conflict" if command == "stash pop" else "still has conflict markers"
    assert unstaged in terminal.run("commit", "-m", "done", check=False).err
    for refused in ("commit -A -m done", "resolve f"):
        assert "still has conflict markers" in terminal.run(*refused.split(), check=False).err
    why = "still has conflict markers" if command == "stash pop" else "is in progress"
    assert why in terminal.run("stash", check=False).err
    terminal.run("resolve", "f", "--side=yours" if "rebase" in command else "--ours")
    assert files_in(tmp_path) == {"f": f"{mine}\n".encode()}
    undo(replica)
    terminal.write("f", "both\n")
    terminal.run("resolve", "f")
    assert list_files(replica, commit_worktree(replica, "done", finish=True)) == ["f"]


@pytest.mark.slow
@either_side_shown
@pytest.mark.parametrize(
    "layout", ["a\r\n{}\r\nz\r\n", "a\n{}", "a\r\n{}", "<<<<<<< x\n=======\n>>>>>>> y\n{}\n"]
)
def test_a_side_comes_back_byte_for_byte(tmp_path: Path, layout: str, mine: str) -> None:
    sides: dict[SideChoice, str] = {"ours": layout.format(mine), "theirs": layout.format("middle")}
    replica = diverged(
        tmp_path, base=layout.format("old"), ours=sides["ours"], theirs=sides["theirs"]
    )
    merge(replica, "topic", markers=True)
    assert len(blocks(tmp_path / "f")) == 1
    marked = files_in(tmp_path)["f"]
    assert marked.count(b"\r\n") == (marked.count(b"\n") if "\r" in layout else 0)
    for take, expected in sides.items():
        resolve(replica, "f", take=take)
        assert files_in(tmp_path) == {"f": expected.encode()}
        undo(replica)


@pytest.mark.slow
@either_side_shown
def test_one_block_is_edited_and_a_side_is_taken_in_the_other(tmp_path: Path, mine: str) -> None:
    replica = with_two_blocks(tmp_path, mine)
    edit(tmp_path / "f", r"(?s)<{7}.*?>{7}[^\n]*", "by hand")
    resolve(replica, "f", take="theirs")
    assert (tmp_path / "f").read_text() == text(a="by hand", k="more")


@pytest.mark.slow
@either_side_shown
def test_an_edit_between_markers_is_not_dropped(tmp_path: Path, mine: str) -> None:
    replica = with_two_blocks(tmp_path, mine)
    edit(tmp_path / "f", min(mine, "middle") + "\n", "half a thought\n")
    files = files_in(tmp_path)
    with pytest.raises(Refused, match="you have edited a conflict"):
        resolve(replica, "f", take="ours")
    with pytest.raises(WouldOverwrite):
        switch(replica, "topic")
    undo(replica)
    redo(replica)
    assert files_in(tmp_path) == files


@pytest.mark.slow
@pytest.mark.parametrize("indent", [None, 2])
def test_the_other_values_keep_their_markers(tmp_path: Path, indent: int | None) -> None:
    base, ours, theirs = (
        json.dumps(value, indent=indent) + "\n"
        for value in (
            {"a": 0, "b": 0, "c": 0, "d": 0},
            {"a": 1, "b": 9, "d": 1},
            {"a": 5, "b": 5, "c": 5},
        )
    )
    replica = diverged(tmp_path, "d.json", base=base, ours=ours, theirs=theirs)
    merge(replica, "topic", markers=True)
    resolutions: dict[str, SideChoice] = {
        "/a": "ours",
        "/b": "theirs",
        "/c": "theirs",
        "/d": "ours",
    }
    for pointer, take in resolutions.items():
        assert blocks(tmp_path / "d.json")
        resolve(replica, "d.json", pointers=[pointer], take=take)
    assert json.loads((tmp_path / "d.json").read_text()) == {"a": 1, "b": 5, "c": 5, "d": 1}
    assert not open_conflicts(replica)


@pytest.mark.slow
@either_side_shown
@pytest.mark.parametrize("layout", ["{}\n", '{{"v": "{}"}}\n', '{{"v": "{}"}}'])
def test_markers_alone_do_not_stop_a_switch(tmp_path: Path, layout: str, mine: str) -> None:
    base, ours, theirs = (layout.format(word) for word in ("old", mine, "middle"))
    replica = diverged(tmp_path, "f.json", base=base, ours=ours, theirs=theirs)
    merge(replica, "topic", markers=True)
    assert blocks(tmp_path / "f.json")
    switch(replica, "topic")
    assert files_in(tmp_path) == {"f.json": theirs.encode()}


@pytest.mark.slow
@either_side_shown
def test_a_sync_sends_no_markers_and_keeps_the_edits_beside_them(tmp_path: Path, mine: str) -> None:
    here = with_two_blocks(tmp_path / "here", mine)
    edit(tmp_path / "here/f", "\nf\n", "\nedited\n")
    there = clone(str(tmp_path / "here"), str(tmp_path / "there"))
    assert not blocks(tmp_path / "there/f")
    write(tmp_path / "there", {"f": text(a="middle", k="more")})
    resolve(there, "f")
    commit(there, {})
    assert sync(here, there).followed
    assert files_in(tmp_path / "here") == {"f": text(a="middle", f="edited", k="more").encode()}


@pytest.mark.slow
@either_side_shown
def test_undo_restores_markers_after_a_sync_added_a_conflict(tmp_path: Path, mine: str) -> None:
    here = new_repository(tmp_path / "here")
    commit(here, {"f": "meal\n"})
    there = clone(str(tmp_path / "here"), str(tmp_path / "there"))
    commit(there, {"f": None})
    write(tmp_path / "here", {"f": f"{mine}\n"})
    stash(here)
    commit(here, {"f": "middle\n"})
    Terminal(tmp_path / "here").run("stash", "pop", check=False)
    assert blocks(tmp_path / "here/f")
    before = files_in(tmp_path / "here")
    assert sync(here, there).followed
    after = files_in(tmp_path / "here")
    undo(here)
    assert files_in(tmp_path / "here") == before
    redo(here)
    assert files_in(tmp_path / "here") == after


@pytest.mark.slow
def test_markers_in_a_commit_are_not_an_edit_in_the_way(tmp_path: Path) -> None:
    with_two_blocks(tmp_path / "example", "alpha")
    quoted = files_in(tmp_path / "example")["f"]
    replica = new_repository(tmp_path / "here")
    commit(replica, {"f": "old\n"})
    switch(replica, "topic", create=True)
    commit(replica, {"f": None})
    commit_changes(replica, "quote markers", {"f": quoted}, branch="main")
    switch(replica, "main")
    merge(replica, "topic")
    assert len(open_conflicts(replica)) == 1
    undo(replica)
    assert files_in(tmp_path / "here") == {"f": quoted}


@pytest.mark.slow
def test_restore_opens_a_conflict_again_and_mv_takes_it_along(tmp_path: Path) -> None:
    replica = with_two_blocks(tmp_path, "alpha")
    resolve(replica, "f", take="ours")
    restore(replica, ["f"])
    move(replica, ["f"], "g")
    resolve(replica, "g", take="ours")
    assert files_in(tmp_path) == {"g": text(a="alpha", k="alpha").encode()}


@pytest.mark.slow
def test_neither_an_edit_nor_rm_closes_a_conflict(tmp_path: Path) -> None:
    replica = with_two_blocks(tmp_path, "alpha")
    commit(replica, {"f": "rewritten\n"})
    remove(replica, ["f"])
    assert len(conflicts_in_commit(replica, commit_worktree(replica, "gone"))) == 2


@pytest.mark.slow
@either_side_shown
def test_the_hints_of_a_rebase_leave_no_conflict_in_any_commit(tmp_path: Path, mine: str) -> None:
    def files(first: str, second: str) -> dict[str, str]:
        document = json.dumps({"a": first, "k": second})
        return {"f": text(a=first, k=second + "!"), "d.json": document, "other": second}

    terminal = Terminal.init(tmp_path)
    terminal.commit("base", files("old", "old"))
    terminal.run("branch", "topic")
    terminal.commit("main", files("middle", "middle"))
    terminal.run("switch", "topic")
    terminal.commit("one", files(mine, "old"))
    terminal.commit("two", files(mine, mine))
    done = terminal.run("rebase", "main", check=False)
    for ours, second in ((f"{mine}\n", "middle"), (f"{mine}!\n", "both")):
        assert "until its markers are gone, and commit" in done.err
        assert [block.theirs.decode() for block in blocks(tmp_path / "f")] == [ours]
        done = terminal.commit("resolved", files("both", second), check=False)
    assert done.code == 0
    for expected in (files("both", "both"), files("both", "middle"), files("middle", "middle")):
        assert {name: terminal.read(name) for name in files_in(tmp_path)} == expected
        terminal.run("switch", "--detach", "HEAD~1")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["my notes", "-notes"])
def test_the_hint_of_a_refused_commit_works_as_printed(tmp_path: Path, name: str) -> None:
    replica = diverged(tmp_path, name, base="milk\n", ours="tea\n", theirs="soup\n")
    merge(replica, "topic", markers=True)
    terminal = Terminal(tmp_path)
    refusal = terminal.run("commit", "-A", "-m", "done", check=False).err
    [command] = re.findall(r"`pyvcs (resolve [^`]*)`", refusal)
    terminal.run(*shlex.split(command), "--ours")
    assert files_in(tmp_path) == {name: b"tea\n"}


@pytest.mark.slow
def test_a_stashed_edit_is_not_called_a_commit(tmp_path: Path) -> None:
    terminal = Terminal.init(tmp_path)
    terminal.commit("milk", {"f": "milk\n"})
    terminal.write("f", "tea\n")
    terminal.run("stash")
    terminal.commit("soup", {"f": "soup\n"})
    popped = terminal.run("stash", "pop", check=False)
    assert "Two edits by Ada changed the same lines in f" in popped.out + popped.err


@pytest.mark.slow
@either_side_shown
def test_an_uncommitted_edit_stays_ours_in_a_copied_repository(tmp_path: Path, mine: str) -> None:
    replica = diverged(tmp_path / "old", base="meal\n", ours="milk\n", theirs="middle\n")
    write(tmp_path / "old", {"f": f"{mine}\n"})
    stash(replica)
    switch(replica, "topic")
    Terminal(tmp_path / "old").run("stash", "pop", check=False)
    copy = shutil.copytree(tmp_path / "old", tmp_path / "new")
    Terminal(copy).run("resolve", "f", "--ours")
    assert files_in(copy) == {"f": f"{mine}\n".encode()}


@pytest.mark.slow
@pytest.mark.parametrize("as_list", [True, False])
def test_a_notebook_stays_valid_and_both_sides_are_listed(tmp_path: Path, as_list: bool) -> None:
    def notebook(rate: int) -> str:
        lines = [*(f"step_{number}()\n" for number in range(40)), f"rate = {rate}\n", "run()"]
        cell = {"cell_type": "raw", "id": "c", "source": lines if as_list else "".join(lines)}
        return json.dumps({"cells": [cell], "nbformat": 4}, indent=1)

    diverged(tmp_path, "n.ipynb", base=notebook(1), ours=notebook(2), theirs=notebook(3))
    terminal = Terminal(tmp_path)
    for command in ("merge topic", "resolve n.ipynb --edit"):
        assert "gets no markers" in terminal.run(*command.split(), check=False).err
        assert terminal.read("n.ipynb") in (notebook(2), notebook(3))
    listed = terminal.run("conflicts", check=False).out
    assert "rate = 2" in listed
    assert "rate = 3" in listed
    terminal.run("resolve", "n.ipynb", "--ours")
    assert files_in(tmp_path) == {"n.ipynb": notebook(2).encode()}
