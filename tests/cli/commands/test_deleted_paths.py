"""Commands find a file that a commit has deleted."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    """A file was edited and deleted. A newer, merged commit still has its first version."""
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("add", {"d/my soup": "leek", "d/other": "1"})
    ada.run("branch", "topic")
    ada.commit("edit", {"d/my soup": "salt"})
    ada.run("rm", "d/my soup")
    ada.commit("delete", {})
    ada.run("switch", "topic")
    ada.commit("unrelated", {"d/other": "2"})
    ada.run("merge", "main")
    return ada.at(ada.folder / "d")


@pytest.mark.slow
def test_log_takes_a_deleted_file_but_no_typo(ada: Terminal) -> None:
    assert ada.run("log", "--format=%s", "my soup").out.split() == ["delete", "edit", "add"]
    assert "no such path" in ada.run("log", "my soap", check=False).err


@pytest.mark.slow
def test_restore_brings_back_the_last_version(ada: Terminal) -> None:
    ada.run("restore", "my soup")
    assert ada.read("my soup") == "salt"


@pytest.mark.slow
@pytest.mark.parametrize("typed", [".", "*.csv"])
def test_restore_of_vanished_files_leaves_edited_ones(tmp_path: Path, typed: str) -> None:
    ada = Terminal.init(tmp_path / "ada")
    ada.commit("add", {"[a].csv": "gone", "a.csv": "old"})
    (ada.folder / "[a].csv").unlink()
    ada.write("a.csv", "edited")
    ada.run("restore", "--vanished", typed)
    assert (ada.read("[a].csv"), ada.read("a.csv")) == ("gone", "edited")
