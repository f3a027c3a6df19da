"""Options of git that scripts and hooks use."""

from __future__ import annotations

from pathlib import Path

from support.terminals.terminal import Terminal


def test_the_top_of_the_working_tree(tmp_path: Path) -> None:
    below = Terminal.init(tmp_path / "ann").at(tmp_path / "ann/below")
    assert below.run("rev-parse", "--show-toplevel").out == f"{tmp_path / 'ann'}\n"
