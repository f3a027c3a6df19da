"""Strings that several people edit at once."""

from __future__ import annotations

from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.text.merge_words import merge_strings


def merge_by_words(base: SideValue, ours: Json, theirs: Json) -> SideValue:
    """Return a string with the edits of both sides. If both added it, it has both texts.

    >>> merge_by_words("a red car", "a blue car", "a red bike")
    'a blue bike'
    """
    old = "" if base is ABSENT else base
    if not (isinstance(old, str) and isinstance(ours, str) and isinstance(theirs, str)):
        return ABSENT
    merged = merge_strings(base=old, ours=ours, theirs=theirs)
    return ABSENT if merged is None else merged
