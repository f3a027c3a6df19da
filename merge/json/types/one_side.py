"""Values of which one side is taken as a whole: either of them, or the later object.

A time must be in the document, because a merge has to give the same result everywhere.
"""

from __future__ import annotations

from pyvcs.merge.json.equality import canonical_text
from pyvcs.merge.json.types import Merger
from pyvcs.merge.json.types.numbers import merge_max
from pyvcs.merge.json.value import ABSENT, Json, SideValue


def merge_either(_base: SideValue, ours: Json, theirs: Json) -> SideValue:
    """Return the longer value, for generated ones such as the output of a notebook's cell.

    Values of the same length are compared as canonical text.

    >>> merge_either([], ["a long output"], [])
    ['a long output']
    """
    return max(ours, theirs, key=lambda value: (len(canonical_text(value)), canonical_text(value)))


def register_by(field: str) -> Merger:
    """Return the merger for last-writer-wins registers: objects with their time in `field`.

    The time is a number or a sortable string. If the times are equal, the object whose canonical
    text sorts last wins.

    >>> merge = register_by("at")
    >>> merge({"v": 1, "at": 1}, {"v": 2, "at": 5}, {"v": 3, "at": 4})
    {'v': 2, 'at': 5}
    """

    def merge_register(_base: SideValue, ours: Json, theirs: Json) -> SideValue:
        if not isinstance(ours, dict) or not isinstance(theirs, dict):
            return ABSENT
        if field not in ours or field not in theirs:
            return ABSENT
        one, other = ours[field], theirs[field]
        later = merge_max(ABSENT, one, other)
        if later is ABSENT:
            return ABSENT
        if one == other:
            return max(ours, theirs, key=canonical_text)
        return ours if later == one else theirs

    return merge_register
