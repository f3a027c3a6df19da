"""Put what a merge has assumed in one file into words.

Each sentence says what the two sides did, where, and what the merge assumed. Someone who has never
read the documentation should be able to open the file there, and see whether that is right.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from pyvcs.merge.assumptions import Assumption, AssumptionKind

_SENTENCES: dict[AssumptionKind, str] = {
    "dropped-value": (
        "one side wrote a value in {place}, and the other deleted its row or column;"
        " assumed that the value is not needed"
    ),
    "independent-cells": (
        "the two sides changed different cells of {place}; assumed that the changes fit together"
    ),
    "same-record-by-values": (
        "both sides changed a record without an id at {place};"
        " assumed that it is still the same record, and combined the changes"
    ),
    "merged-by-lines": (
        "the two sides changed {place} in different lines; assumed that the changes fit together"
    ),
    "independent-neighbours": (
        "one side removed or replaced an item of the list at {place}, and the other made a change"
        " next to it; assumed that you want both changes"
    ),
    "independent-replacements": (
        "both sides replaced the same item in the list at {place};"
        " assumed that you want both new items"
    ),
    "moved-items": (
        "one side seems to have moved items in the list at {place};"
        " assumed that the other side's changes fit the new order"
    ),
    "order-of-new-items": (
        "both sides added items at {place};"
        " assumed that you want them all, and that their order doesn't matter"
    ),
}
"""The kinds that people are told, the riskiest first. The others are too common to print."""

_MAX_PLACES = 2
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff]")
"""A key with one of these could forge a line of a log, or be impossible to encode."""


def worth_saying(assumed: Iterable[Assumption]) -> list[Assumption]:
    """Return the assumptions that a person should check, each once."""
    return [each for each in dict.fromkeys(assumed) if each.kind in _SENTENCES]


def assumption_sentence(assumption: Assumption) -> str:
    """Describe one assumption that is `worth_saying`."""
    return _sentence([assumption])


def assumed_line(assumed: Iterable[Assumption]) -> str:
    """Summarize the assumptions in one file by the riskiest. Return "" if none is worth saying.

    >>> line = assumed_line(Assumption("independent-cells", row=row) for row in (2, 5, 9))
    >>> print(line.replace("; ", ";\\n"))
    the two sides changed different cells of row 2 and row 5;
    assumed that the changes fit together (and 1 more assumption in this file)
    """
    said = worth_saying(assumed)
    if not said:
        return ""
    riskiest = min((each.kind for each in said), key=list(_SENTENCES).index)
    named = [each for each in said if each.kind == riskiest][:_MAX_PLACES]
    others = len(said) - len(named)
    if not others:
        return _sentence(named)
    noun = "assumption" if others == 1 else "assumptions"
    return f"{_sentence(named)} (and {others} more {noun} in this file)"


def _sentence(of_one_kind: Sequence[Assumption]) -> str:
    return _SENTENCES[of_one_kind[0].kind].format(place=" and ".join(map(_place, of_one_kind)))


def _place(assumption: Assumption) -> str:
    """Return a place such as `/rules/1` or `column 'price' of row 3`, on one line."""
    parts = []
    if assumption.column is not None:
        parts.append(f"column {assumption.column!r}")
    if assumption.row is not None:
        parts.append(f"row {assumption.row}")
    place = " of ".join(parts) or assumption.pointer or "the top level"
    return ascii(place) if _CONTROL.search(place) else place
