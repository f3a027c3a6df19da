"""What a merge has assumed where it might have asked. Nothing here is stored or changes a merge."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal, TypeAlias

AssumptionKind: TypeAlias = Literal[
    "cells", "content", "dropped", "id", "lines", "moves", "neighbours", "order"
]

_PHRASES: dict[AssumptionKind, str] = {
    "dropped": "dropped a new value in {place}, as the other side deleted its row or column",
    "cells": "combined both sides' cells in {place}, without a declared key",
    "content": "guessed that both sides edited the same record at {place}",
    "lines": "merged by lines where the values conflict, at {place}",
    "neighbours": "kept a change next to an item that the other side removed, at {place}",
    "moves": "guessed which items have moved at {place}",
    "order": "kept both sides' items at {place}, and guessed their order",
}
"""The riskiest comes first."""


@dataclass(frozen=True, slots=True)
class Assumption:
    """A guess that a merge has relied on. Under the rule `strict`, it asks instead.

    The `kind` is one of these:

    - "order": both sides put items at one position. All are meant, and their order is free.
    - "id": both sides edited a record, and its `id` or `name` identifies it.
    - "content": the same, but the record has no such field, and was recognized by its other values.
    - "neighbours": a side removed or replaced a string, and the other's change beside it is meant.
    - "moves": a side has moved items of a list, but its change could be read in another way.
    - "cells": both sides wrote in a row without a declared key, and their cells fit together.
    - "dropped": a new value in a `column` may go, since the other side deleted its row or column.
    - "lines": the values conflict, but the merge by lines is right.

    A document has a `pointer` into the result, and a table a `row`, of which the header is the
    first. A deleted row has none. `path` names the file in a repository.
    """

    kind: AssumptionKind
    pointer: str | None = None
    row: int | None = None
    column: str | None = None
    path: str | None = None


def assumed_line(assumed: Iterable[Assumption]) -> str:
    """Return the one line that a person should read about a file, or else an empty string.

    >>> assumed_line([Assumption("order", "/a/1"), Assumption("order", "/b/4")])
    "kept both sides' items at /a/1 and /b/4, and guessed their order"
    """
    told = list(dict.fromkeys(filter(_is_worth_a_line, assumed)))
    if not told:
        return ""
    first = min(told, key=lambda each: list(_PHRASES).index(each.kind))
    named = [each for each in told if each.kind == first.kind][:2]
    place = " and ".join(map(_place, named))
    line = _PHRASES[first.kind].format(place=place)
    return line if named == told else f"{line} ({len(named)} of {len(told)} guesses)"


def _is_worth_a_line(guess: Assumption) -> bool:
    """It is too common that an id identifies a record, or that both sides' new rows are meant."""
    return guess.kind != "id" and not (guess.kind == "order" and guess.row)


def _place(guess: Assumption) -> str:
    place = f"row {guess.row}" if guess.row else guess.pointer or "the top level"
    if guess.column is not None:
        place = f"column {guess.column!r}" + (f" of {place}" if guess.row else "")
    return place if place.isprintable() else ascii(place)
