"""What a merge has assumed where it might have asked. Nothing here is stored or changes a merge."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal, TypeAlias

AssumptionKind: TypeAlias = Literal["id", "content", "lines", "moves", "neighbours", "order"]

_PHRASES: dict[AssumptionKind, str] = {
    "id": "combined both sides' cells in {place}, guessing that {column!r} is the key",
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
    - "id": both sides edited a record or row, and its `id`, `name` or `column` identifies it.
    - "content": the same, but the record has no such field, and was recognized by its other values.
    - "neighbours": a side removed or replaced a string, and the other's change beside it is meant.
    - "moves": a side has moved items of a list, but its change could be read in another way.
    - "lines": the values conflict, but the merge by lines is right.

    A document has a `pointer` into the result, and a table a `row`, of which the header is the
    first. `path` names the file in a repository.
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
    # That an `id` or `name` identifies a record is too common and too safe for a line.
    told = [each for each in assumed if each.kind != "id" or each.column]
    if not told:
        return ""
    first = min(told, key=lambda each: list(_PHRASES).index(each.kind))
    named = [each for each in told if each.kind == first.kind][:2]
    place = " and ".join(map(_place, named))
    line = _PHRASES[first.kind].format(place=place, column=first.column)
    return line if named == told else f"{line} ({len(named)} of {len(told)} guesses)"


def _place(guess: Assumption) -> str:
    place = f"row {guess.row}" if guess.row else guess.pointer or "the top level"
    return place if place.isprintable() else ascii(place)
