"""A command says what it has assumed, also if it merges uncommitted edits."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


@pytest.mark.parametrize("has_conflict", [False, True])
def test_a_sync_over_uncommitted_edits(tmp_path: Path, has_conflict: bool) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {"wall.json": '{"port": 1, "rules": ["log"]}'})
    ann.run("clone", str(ann.folder), str(tmp_path / "bob"))
    bob = ann.at(tmp_path / "bob")
    bob.run("config", "sync.conflicts", "continue")
    ann.commit("deny", {"wall.json": '{"port": 2, "rules": ["log", "deny"]}'})
    port = 3 if has_conflict else 1
    (bob.folder / "wall.json").write_text(f'{{"port": {port}, "rules": ["log", "allow"]}}')
    line = "wall.json (uncommitted): kept both sides' items at /rules/1"
    assert bob.run("sync", check=False).err.count(line) == 1
    assert line not in bob.run("sync", check=False).err
