"""What a merge has assumed where it might have asked. Nothing here is stored or changes a merge."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal, TypeAlias

AssumptionKind: TypeAlias = Literal[
    "independent-cells",
    "same-record-by-values",
    "dropped-value",
    "same-record-by-id",
    "merged-by-lines",
    "moved-items",
    "independent-neighbours",
    "independent-replacements",
    "order-of-new-items",
    "order-of-new-rows",
]

_PHRASES: dict[AssumptionKind, str] = {
    "dropped-value": "dropped a new value in {place}, as the other side deleted its row or column",
    "independent-cells": "combined both sides' cells in {place}, without a declared key",
    "same-record-by-values": "guessed that both sides edited the same record at {place}",
    "merged-by-lines": "merged by lines where the values conflict, at {place}",
    "independent-neighbours": "kept a change next to an item that the other side removed, at {place}",
    "independent-replacements": "kept new items at {place} that may replace the same old one",
    "moved-items": "guessed which items have moved at {place}",
    "order-of-new-items": "kept both sides' items at {place}, and guessed their order",
}
"""The riskiest comes first."""


@dataclass(frozen=True, slots=True)
class Assumption:
    """A guess that a merge has relied on. Under the rule `strict`, it asks instead.

    The `kind` is one of these:

    - "order-of-new-items": both sides put items at one position. All are meant, and their order is free.
    - "order-of-new-rows": the same for the rows of a table.
    - "same-record-by-id": both sides edited a record, and its `id` or `name` identifies it.
    - "same-record-by-values": the same, but the record has no such field, and was recognized by its other values.
    - "independent-neighbours": a side removed or replaced a string, and the other's change beside it is meant.
    - "independent-replacements": both sides removed an item of a list that keeps all additions.
      The new items are not rivals for its place.
    - "moved-items": a side has moved items of a list, but its change could be read in another way.
    - "independent-cells": both sides wrote in a row without a declared key, and their cells fit together.
    - "dropped-value": a new value in a `column` may go, since the other side deleted its row or column.
    - "merged-by-lines": the values conflict, but the merge by lines is right.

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

    >>> assumed_line([Assumption("order-of-new-items", "/a/1"), Assumption("order-of-new-items", "/b/4")])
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
    return guess.kind not in ("same-record-by-id", "order-of-new-rows")


def _place(guess: Assumption) -> str:
    place = f"row {guess.row}" if guess.row else guess.pointer or "the top level"
    if guess.column is not None:
        place = f"column {guess.column!r}" + (f" of {place}" if guess.row else "")
    return place if place.isprintable() else ascii(place)
