"""A row that both sides added is in two conflicts, and each side owns one of the copies."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

BASE = "day,item\nMon,tea\nMon,jam\n"
SHORTER = BASE + "Tue,tea\n"
LONGER = SHORTER + "Tue,oil\n"


@pytest.mark.slow
@pytest.mark.parametrize("side", ["--ours", "--theirs"])
@pytest.mark.parametrize(("ours", "theirs"), [(SHORTER, LONGER), (LONGER, SHORTER)])
def test_either_side_has_the_row_once(tmp_path: Path, ours: str, theirs: str, side: str) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("base", {"t.csv": BASE})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {"t.csv": theirs})
    ann.run("switch", "main")
    ann.commit("ours", {"t.csv": ours})
    assert ann.run("merge", "topic", check=False).code == 1
    assert "may be one entry or two" in ann.run("conflicts", check=False).out
    ann.run("resolve", "t.csv", side)
    assert sorted(ann.read("t.csv").split()) == sorted(LONGER.split())
