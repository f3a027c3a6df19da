"""Many ordinary files cost no more questions about permissions than they have to."""

from pathlib import Path

import pytest

from pyvcs.replica import Replica
from pyvcs.worktree.private_files import private_among
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix

FILES = {f"notes/{number}": f"{number}\n" for number in range(30)}


def test_only_a_closed_mode_needs_a_look_at_the_access_list(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", FILES)
    for path in ".", "notes", ".pyvcs/format", *FILES:
        (here.folder / path).chmod(0o755)
    (here.folder / "notes/7").chmod(0o640)
    with Replica.open(here.folder) as replica, counted_calls() as calls:
        assert private_among(replica.worktree, map(str.encode, FILES)) == [b"notes/7"]
    assert calls["read_access_lists"] == 1


@pytest.mark.slow
def test_an_update_asks_about_a_folder_once_for_all_its_files(tmp_path: Path) -> None:
    there = Terminal.init(tmp_path / "there")
    there.commit("first", {"a": "a\n"})
    there.run("clone", ".", "../here")
    there.commit("more", FILES)
    here = there.at(tmp_path / "here")
    with counted_calls() as calls:
        here.run("sync", "--pull")
    assert (here.folder / "notes/7").read_text() == "7\n"
    assert 0 < calls["_folder_allows"] <= 2  # whether we may read it, and write to it
