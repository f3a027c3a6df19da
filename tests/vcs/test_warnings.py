"""Bad news reaches a person who has set nothing up."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from support.terminal import Terminal

PROGRAM = """
import sqlite3, sys, pyvcs
database = sqlite3.connect("data/orders.db")
database.executescript("pragma journal_mode=wal; create table t(x);")
ada = pyvcs.Identity("Ada", "ada@example.org")
pyvcs.Repository.open(".").commit("nightly", paths=sys.argv[1:] or None, author=ada)
"""


@pytest.mark.parametrize("paths", [[], ["data"]])
def test_a_program_hears_what_its_commit_leaves_out(tmp_path: Path, paths: list[str]) -> None:
    here = Terminal.init(tmp_path / "here")
    here.write("data/notes.txt", "one\n")
    here.run("init", "data/nested")
    command = [sys.executable, "-c", PROGRAM, *paths]
    done = subprocess.run(command, cwd=here.folder, capture_output=True, check=True)
    assert b"not committed: data/orders.db" in done.stderr
    assert b"not committed: data/nested" in done.stderr
