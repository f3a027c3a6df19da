"""One huge cell or line doesn't flood the terminal, and its change can still be seen."""

from pathlib import Path

import pytest

from pyvcs.cli.format.text import MAX_SHOWN_LENGTH, excerpt
from support.terminals.terminal import Terminal

HUGE = "é" * 20 * MAX_SHOWN_LENGTH


def merged(folder: Path, name: str, base: str, ours: str, theirs: str) -> Terminal:
    """Return a repository in which both sides have changed one cell."""
    table = "id,note,size\n1,{},5\n2,tea,6\n3,milk,7\n"
    ann = Terminal.init(folder)
    ann.commit("base", {name: table.format(base)})
    ann.run("switch", "-c", "other")
    ann.commit("theirs", {name: table.format(theirs)})
    ann.run("switch", "main")
    ann.commit("ours", {name: table.format(ours)})
    ann.run("merge", "other", check=False)
    return ann


@pytest.mark.slow
@pytest.mark.parametrize("command", ["conflicts", "diff main~1 main", "show other"])
def test_a_huge_cell_shows_the_part_that_changed(tmp_path: Path, command: str) -> None:
    ann = merged(tmp_path, "t.csv", *(f"{HUGE}{word}{HUGE}" for word in ("old", "new1", "new2")))
    out = ann.run(*command.split(), check=False).out
    assert len(out) < 5 * MAX_SHOWN_LENGTH
    assert all(part in out for part in ("éoldé", "énew", "(400,003 characters)"))


@pytest.mark.slow
def test_sides_that_differ_beyond_what_is_shown_do_not_seem_to_agree(tmp_path: Path) -> None:
    ann = merged(tmp_path, "t.csv", "", f"{HUGE}1", f"{HUGE}2")
    assert ann.run("conflicts", check=False).out.count("~ 1 note:") == 2


@pytest.mark.slow
def test_a_huge_line_of_a_conflict_is_shortened(tmp_path: Path) -> None:
    ann = merged(tmp_path, "t.txt", *(f"{word}{HUGE}" for word in ("old", "new1", "new2")))
    assert len(ann.run("conflicts", check=False).out) < 4 * MAX_SHOWN_LENGTH
    assert HUGE in ann.run("diff", "main~1", "main").out  # A patch has to stay whole.


def test_a_text_at_the_limit_is_whole() -> None:
    text = "é" * MAX_SHOWN_LENGTH
    assert (excerpt(text), excerpt(text + "x")) == (text, f"{text}... (10,001 characters)")


@pytest.mark.parametrize("command", ["diff HEAD~ HEAD", "log -1 --pointer /terms a.json"])
@pytest.mark.parametrize("position", [0, 1_999, 3_500])
def test_a_long_string_shows_the_part_that_changed(tmp_path, command, position) -> None:
    ann = Terminal.init(tmp_path)
    for fee in ("ten", "ninety"):
        ann.commit("edit", {"a.json": f'{{"terms": "{"x" * position}{fee}{"x" * 5_000}"}}'})
    *_, old, new = ann.run(*command.split()).out.splitlines()
    assert ("tenx" in old, "ninetyx" in new) == (True, True)
    assert len(old) < 2_100
