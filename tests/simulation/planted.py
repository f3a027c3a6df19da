"""Run the simulation with a planted fault, to show that its checks can fail.

Usage: python -m simulation.planted FAULT SEEDS
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

import pytest

from pyvcs.cli.main import run
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.repository import Repository
from simulation import shell
from simulation.__main__ import main


def merge_forgets_a_side(patch: pytest.MonkeyPatch) -> None:
    """Let merges write no conflict file."""
    patch.setattr(NewConflicts, "write_into", lambda _, tree: tree)


def edit_closes_a_conflict(patch: pytest.MonkeyPatch) -> None:
    """Let `commit` take an edit of a file for an answer."""

    def run_and_guess(line: Sequence[str]) -> int:
        _, folder, command, *_ = line
        if command == "commit":
            _close_edited_conflicts(folder)
        return run(line)

    patch.setattr(shell, "run", run_and_guess)


def _close_edited_conflicts(folder: str) -> None:
    with Repository.open(folder) as repository:
        if not repository.open_conflicts():
            return
        for conflict in repository.conflicts():
            file = Path(folder, conflict.path.decode())
            if file.is_file() and file.read_bytes() != repository.read("HEAD", conflict.path):
                Path(folder, conflict.file.decode()).unlink(missing_ok=True)


if __name__ == "__main__":
    faults = {fault.__name__: fault for fault in (merge_forgets_a_side, edit_closes_a_conflict)}
    faults[sys.argv.pop(1)](pytest.MonkeyPatch())
    sys.exit(main())
