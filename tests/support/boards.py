"""Boards on which two people dispute the list of one card: base, ours and theirs of each."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from support.terminals.terminal import Terminal

TEA = {"id": "t", "text": "tea", "cups": 1, "for": "Cy"}
JAM = {"id": "j", "text": "jam", "cups": 2, "for": "Di"}


def board(**lists: list[Any]) -> dict[str, Any]:
    return {"todo": [], "doing": [], "done": []} | lists


def _as_records(versions: Sequence[dict[str, Any]]) -> tuple[Any, ...]:
    return tuple(
        {"columns": [{"id": name, "cards": cards} for name, cards in version.items()]}
        for version in versions
    )


_BASE, _STARTED = board(todo=[TEA, JAM]), board(todo=[JAM], doing=[TEA])
_APART = _BASE, _STARTED, board(todo=[JAM], done=[TEA])
_EDITED = board(todo=[TEA | {"cups": 3}, JAM])
_WITHOUT_LIST = _BASE, _STARTED, {"todo": [TEA, JAM], "done": []}
BOARDS = {
    "moved apart": _APART,
    "moved and edited": (_BASE, _STARTED, _EDITED),
    "both edited": (_BASE, board(todo=[JAM], doing=[TEA | {"paid": True}]), _EDITED),
    "both edited one field": (
        _BASE,
        board(todo=[JAM], doing=[TEA | {"cups": 4}]),
        board(todo=[JAM], done=[TEA | {"cups": 3}]),
    ),
    "columns as records": _as_records(_APART),
    "into a deleted list": _WITHOUT_LIST,
    "into a deleted column": _as_records(_WITHOUT_LIST),
}


def cards_by_list(version: dict[str, Any]) -> dict[str, list[Any]]:
    """Return the lists of a board that have cards."""
    columns = {column["id"]: column["cards"] for column in version.get("columns", ())}
    return {name: cards for name, cards in (columns or version).items() if cards}


def as_files(versions: Sequence[Any]) -> list[dict[str, str]]:
    return [{"board.json": json.dumps(version, indent=1) + "\n"} for version in versions]


def diverged_on_board(folder: Path, name: str) -> Terminal:
    return diverged(folder, *as_files(BOARDS[name]))


def diverged(
    folder: Path, base: dict[str, str], ours: dict[str, str], theirs: dict[str, str]
) -> Terminal:
    """Return Ada's clone with ours. Its origin is that of Ben, and has theirs."""
    ben, ada = Terminal.init(folder / "ben"), Terminal(folder / "ada")
    ben.environ["PYVCS_AUTHOR_NAME"], ada.environ["PYVCS_AUTHOR_NAME"] = "Ben", "Ada"
    ben.commit("Start", base)
    ada.run("clone", "../ben", ".")
    ben.commit("His change", theirs)
    ada.commit("Her change", ours)
    return ada
