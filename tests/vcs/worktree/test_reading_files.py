"""What pyvcs reads is a state that the file really had."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from pyvcs.errors import ChangedWhileRead
from pyvcs.replica import Replica
from pyvcs.worktree.worktree import PIECE


def test_a_write_that_keeps_the_size_is_noticed(tmp_path: Path) -> None:
    worktree = Replica.init(tmp_path).worktree
    vault = tmp_path / "vault"
    vault.write_bytes(b"1" * 2 * PIECE)
    os.utime(vault, (1, 1))
    found = worktree.look(b"vault")
    assert found is not None
    pieces = iter(worktree.stream(found).pieces())
    next(pieces)
    vault.write_bytes(b"2" * 2 * PIECE)
    with pytest.raises(ChangedWhileRead, match="'vault'"):
        list(pieces)
