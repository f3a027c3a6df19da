"""Put what a merge has assumed in one file into words.

Each sentence says what the two sides did, where, and what the merge assumed. Someone who has never
read the documentation should be able to open the file there, and see whether that is right.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from pyvcs.merge.assumptions import Assumption, AssumptionKind

_SENTENCES: dict[AssumptionKind, str] = {
    "entry-without-new-field": (
        "one side added {place} without {column}, which the other gave to all others;"
        " assumed that it is not needed there"
    ),
    "entry-with-removed-field": (
        "one side added {place} with {column}, which the other took from all others;"
        " assumed that it is still wanted there"
    ),
    "value-in-deleted-column": (
        "one side wrote a value in column {column} of {place}, and the other deleted that column;"
        " assumed that the value is not needed"
    ),
    "value-in-deleted-row": (
        "one side deleted a row to which the other gave a value in column {column};"
        " assumed that the value is not needed"
    ),
    "independent-cells": (
        "the two sides changed different cells of {place}; assumed that the changes fit together"
    ),
    "independent-column": (
        "one side added column {column}, and the other changed {place};"
        " assumed that the new values still fit"
    ),
    "same-record-by-values": (
        "both sides changed the record at {place};"
        " assumed from its values that it is still the same one, and combined the changes"
    ),
    "merged-by-lines": (
        "both sides changed {place}, and one may have renamed or moved it;"
        " assumed that the other's edit still belongs there"
    ),
    "independent-neighbours": (
        "one side removed or replaced a list item, and the other changed the list next to it,"
        " at {place}; assumed that you want both changes"
    ),
    "independent-replacements": (
        "both sides replaced the same list item, at {place}; assumed that you want both new items"
    ),
    "moved-items": (
        "one side moved a list item, at {place};"
        " assumed that the other side's changes fit the new order"
    ),
    "order-of-new-items": (
        "both sides added items to {place}; assumed that you want each of them once, in any order"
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
    first = min(said, key=lambda each: list(_SENTENCES).index(each.kind))
    alike = [each for each in said if (each.kind, each.column) == (first.kind, first.column)]
    named = alike[:_MAX_PLACES]
    others = len(said) - len(named)
    if not others:
        return _sentence(named)
    noun = "assumption" if others == 1 else "assumptions"
    return f"{_sentence(named)} (and {others} more {noun} in this file)"


def _sentence(alike: Sequence[Assumption]) -> str:
    place = " and ".join(map(_place, alike))
    return _SENTENCES[alike[0].kind].format(place=place, column=repr(alike[0].column))


def _place(assumption: Assumption) -> str:
    """Return a place such as `/rules/1` or `row 3`, on one line."""
    place = f"row {assumption.row}" if assumption.row else assumption.pointer or "the top level"
    if assumption.label:
        place += f" ({assumption.label})"
    if assumption.kind == "order-of-new-items":  # The rule that ends this line is for the list.
        items, _, index = place.rpartition("/")
        place = f"{items or 'the top-level list'} (at index {index})"
    return ascii(place) if _CONTROL.search(place) else place
