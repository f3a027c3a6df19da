"""Both people can take a side inside a card that one of them has moved to another list."""

import json
import os
from pathlib import Path
from typing import Any, Literal

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.ours.our_side import our_sides
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.people import commit, files_in, new_repository, root_of

RULES = """version = 1
[[file]]
path = "board.json"
[[file.place]]
pointer = "/*"
identity = "id"
moves = true
"""
CARD = {"id": "a", "who": "Ann", "tags": ["red"]}
OTHERS = [{"id": "b", "who": "Bob"}, {"id": "c", "who": "Cy"}]


def board(column: str, card: dict[str, Any]) -> dict[str, Any]:
    return {"todo": [], "done": [], "later": OTHERS} | {column: [card]}


def diverged(
    folder: Path, *, moved: dict[str, Any], edited: dict[str, Any], rules: str = RULES
) -> list[Replica]:
    """Return a replica that moved and changed the card, one that changed it, and a bystander."""
    mover = new_repository(folder / "mover")
    commit(mover, {".pyvcs.toml": rules, "board.json": json.dumps(board("todo", CARD))})
    editor, bystander = (
        clone(os.fspath(folder / "mover"), os.fspath(folder / name))
        for name in ("editor", "bystander")
    )
    commit(mover, {"board.json": json.dumps(board("done", moved))})
    commit(editor, {"board.json": json.dumps(board("todo", edited))})
    sync(editor, mover)
    sync(mover, editor)
    sync(bystander, mover)
    return [mover, editor, bystander]


@pytest.mark.slow
@pytest.mark.parametrize("take", ["ours", "theirs"])
@pytest.mark.parametrize(
    ("moved", "edited"),
    [
        pytest.param(CARD | {"who": "Bob"}, CARD | {"who": "Cy"}, id="value"),
        pytest.param(CARD | {"who": "Bob"}, {"id": "a", "tags": ["red"]}, id="deletion"),
    ],
)
def test_each_gets_the_side_that_they_ask_for(
    tmp_path: Path, moved: dict[str, Any], edited: dict[str, Any], take: Literal["ours", "theirs"]
) -> None:
    mover, editor, bystander = diverged(tmp_path, moved=moved, edited=edited)
    assert our_sides(bystander, open_conflicts(bystander)) == [None]
    for replica, ours, theirs in ((mover, moved, edited), (editor, edited, moved)):
        assert not resolve(replica, b"board.json", take=take).left
        result = json.loads(files_in(root_of(replica))["board.json"])
        assert result == board("done", ours if take == "ours" else theirs)


@pytest.mark.slow
def test_each_gets_their_own_order(tmp_path: Path) -> None:
    moved, edited = CARD | {"tags": ["red", 1]}, CARD | {"tags": ["red", 2]}
    mover, editor, _ = diverged(tmp_path, moved=moved, edited=edited)
    for replica, tags in ((mover, ["red", 1, 2]), (editor, ["red", 2, 1])):
        assert not resolve(replica, b"board.json", take="ours").left
        result = json.loads(files_in(root_of(replica))["board.json"])
        assert result == board("done", CARD | {"tags": tags})


@pytest.mark.slow
def test_each_gets_their_own_version_of_a_whole_card(tmp_path: Path) -> None:
    rules = RULES + '[[file.place]]\npointer = "/*/*"\nwhole = true\n'
    moved, edited = CARD | {"who": "Bob"}, CARD | {"due": "May"}
    mover, editor, _ = diverged(tmp_path, moved=moved, edited=edited, rules=rules)
    for replica, card in ((mover, moved), (editor, edited)):
        assert not resolve(replica, b"board.json", take="ours").left
        assert json.loads(files_in(root_of(replica))["board.json"]) == board("done", card)
