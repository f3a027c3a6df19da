"""Columns line up on a terminal, also beside wide characters."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


@pytest.mark.slow
def test_wide_names_line_up_in_a_stat_and_in_blame(tmp_path: Path) -> None:
    terminal = Terminal.init(tmp_path / "ada")
    terminal.commit("first", {"tide": "1\n", "潮汐表": "1\n"})
    terminal.write("tide", "1\n2\n")
    terminal.write("潮汐表", "1\n2\n")
    assert terminal.run("diff", "--stat").out.startswith(" tide   | 1 +\n 潮汐表 | 1 +\n")

    terminal.run("commit", "-A", "-m", "second", "--author", "山田 <y@example.org>")
    first, second = terminal.run("blame", "tide").out.splitlines()
    assert " Ada  2" in first
    assert " 山田 2" in second
