"""Each command that makes or copies a person's merge lets it name the files that it resolves."""

from pathlib import Path

import pytest

from pyvcs.objects.commit import Commit
from pyvcs.queries.commit_files import read_commit
from pyvcs.replica import Replica
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal


def head_of(terminal: Terminal, revision: str = "HEAD") -> Commit:
    with Replica.open(terminal.folder) as replica:
        return read_commit(replica, revision)


def with_resolved_merge(folder: Path, path: str = "menu") -> Terminal:
    """Return a repository whose branch `work` ends in a merge that has resolved one file."""
    terminal = Terminal.init(folder)
    terminal.commit("first", {path: "milk\n", "other": "0\n"})
    terminal.run("switch", "-c", "topic")
    terminal.commit("soup", {path: "soup\n", "other": "1\n"})
    terminal.run("switch", "-c", "work", "main")
    terminal.commit("tea", {path: "tea\n"})
    terminal.run("merge", "topic", check=False)
    terminal.commit("merged", {path: "tea and soup\n"})
    return terminal


@pytest.mark.slow
def test_a_finished_merge_names_its_files_also_when_it_is_amended(tmp_path: Path) -> None:
    terminal = with_resolved_merge(tmp_path / "r")
    assert head_of(terminal).resolved_paths == {b"menu"}
    terminal.write("other", "2\n")
    terminal.run("commit", "-A", "--amend", "-m", "better")
    assert head_of(terminal).resolved_paths == {b"menu"}


@pytest.mark.slow
@pytest.mark.parametrize("path", ["menu", "card"])
def test_a_rebased_merge_names_its_files_where_they_are_now(tmp_path: Path, path: str) -> None:
    terminal = with_resolved_merge(tmp_path / "r")
    terminal.run("switch", "main")
    (terminal.folder / "menu").rename(terminal.folder / path)
    terminal.commit("upstream", {"new": "0\n"})
    terminal.run("switch", "work")
    terminal.run("rebase", "main")
    assert terminal.read(path) == "tea and soup\n"
    assert path.encode() in head_of(terminal).resolved_paths


@pytest.mark.slow
@pytest.mark.parametrize("resolved_on_main", ["another file", "the same file"])
def test_a_merge_of_main_does_not_get_slower_with_each_resolution(
    tmp_path: Path, resolved_on_main: str
) -> None:
    path = "f" if resolved_on_main == "the same file" else "g"
    terminal = Terminal.init(tmp_path / "r")
    terminal.commit("first", {"f": "0\n", "g": "0\n"})
    terminal.run("branch", "topic")
    work = []
    for number in range(12):
        terminal.run("switch", "-c", f"side{number}", "main")
        terminal.commit("side", {path: f"side {number}\n"})
        terminal.run("switch", "main")
        terminal.commit("main", {"f": f"main {number}\n", "g": f"main {number}\n"})
        terminal.run("merge", f"side{number}", check=False)
        terminal.commit("resolved on main", {path: f"both {number}\n"})
        terminal.run("switch", "topic")
        terminal.commit("topic", {"f": f"topic {number}\n"})
        with counted_calls() as calls:
            terminal.run("merge", "main", check=False)
        work.append(calls["merge_trees"])
        terminal.commit("resolved on topic", {"f": f"all {number}\n"})
    assert work[-1] == work[2]
    assert path == "f" or work[-1] <= 3
