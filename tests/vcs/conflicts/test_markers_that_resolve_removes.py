"""If `resolve` can't put the markers of another conflict back, that is no answer to it."""

import re
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

THEIRS = "course,room,fee\nart,R1,27\nyoga,R2,30\nchess,R9,10\n"


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    """A merge with two conflicts, in which Ada has just dropped the disputed column."""
    ada = Terminal.init(tmp_path)
    ada.commit("base", {"c.csv": THEIRS.replace("27", "20").replace("R9", "R3")})
    ada.run("switch", "-c", "other")
    ada.commit("other", {"c.csv": THEIRS})
    ada.run("switch", "main")
    ada.commit("mine", {"c.csv": "course,fee\nart,25\nyoga,30\nchess,10\n"})
    ada.run("merge", "other", check=False)
    [column] = re.findall(r"removed.*\(id (\w+)\)", ada.run("conflicts", check=False).out)
    ada.run("resolve", "--ours", "--id", column)
    return ada


@pytest.mark.slow
@pytest.mark.parametrize("yoga", ["yoga,30", "yoga,31"])
def test_the_conflict_of_a_row_stays_open(ada: Terminal, yoga: str) -> None:
    ada.write("c.csv", ada.read("c.csv").replace("yoga,30", yoga))
    assert "still has a conflict" in ada.run("commit", "-a", "-m", "done", check=False).err
    listed = ada.run("conflicts", check=False).out
    assert "25" in listed
    assert "27" in listed


@pytest.mark.slow
def test_after_undo_you_can_edit_its_markers_away(ada: Terminal) -> None:
    ada.run("undo")
    assert "<<<<<<<" in ada.read("c.csv")
    ada.write("c.csv", THEIRS.replace("27", "26"))
    [column] = re.findall(r"removed.*\(id (\w+)\)", ada.run("conflicts", check=False).out)
    ada.run("resolve", "--id", column)
    ada.run("commit", "-m", "done")
    assert "art,R1,26" in ada.read("c.csv")
