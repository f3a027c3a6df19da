"""Tell whether the changes of two cells are alike, so that one example can stand for both.

Each function returns a *pattern*: a value that is equal for like changes, and for no others.
"""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterator
from fractions import Fraction

from pyvcs.merge.table.dialect import plain

_NUMBER = re.compile(rb"(-?\d{1,40})(?:\.(\d{1,40}))?")
_DATE = re.compile(rb"(\d{1,4})([-/.])(\d\d?)\2(\d{1,4})")


def pattern_of_saving(before: bytes, after: bytes) -> Hashable:
    """Return how a program may have rewritten a cell when it saved the table, or else None.

    >>> pattern_of_saving(b"008", b"8") == pattern_of_saving(b"042", b"42")
    True
    >>> pattern_of_saving(b"008", b"8") == pattern_of_saving(b"3.10", b"3.1")
    False
    >>> pattern_of_saving(b"008", b"999") is None
    True
    """
    if not after:
        return "cleared", before  # pandas clears each `NA`.
    if before.strip() == after.strip():
        return "spaces"
    if before.lower() == after.lower():
        return "case", after.isupper(), after.islower()
    return _pattern_of_zeros(before, after) or _pattern_of_date(before, after)


def patterns_of_editing(before: bytes, after: bytes) -> Iterator[Hashable]:
    """Yield each rule by which someone may have changed a whole column, such as "add 5".

    >>> list(patterns_of_editing(b"7", b"K-7"))
    [('replace', b'7', b'K-7'), ('surround', b'K-', b'')]
    """
    yield "replace", before, after
    if _NUMBER.fullmatch(before) and _NUMBER.fullmatch(after):
        old, new = Fraction(before.decode()), Fraction(after.decode())
        yield "add", new - old
        if old:
            yield "multiply", new / old
    elif before and before in after:
        prefix, _, suffix = after.partition(before)
        yield "surround", prefix, suffix


def _pattern_of_zeros(before: bytes, after: bytes) -> Hashable:
    """Return where a number has lost or gained zeros. `3.10` may be a version, unlike `3.0`."""
    old, new = _NUMBER.fullmatch(before), _NUMBER.fullmatch(after)
    if not (old and new) or plain(before) != plain(after):
        return None
    (old_whole, old_fraction), (new_whole, new_fraction) = old.groups(b""), new.groups(b"")
    if old_fraction != new_fraction and old_fraction.strip(b"0"):
        return "zeros of a fraction", len(new_fraction) > len(old_fraction)
    return "zeros", len(new_whole) > len(old_whole)


def _pattern_of_date(before: bytes, after: bytes) -> Hashable:
    """Return the two separators of a date that has kept its numbers, except for the century."""
    old, new = _DATE.fullmatch(before), _DATE.fullmatch(after)
    if not (old and new) or old[2] == new[2]:
        return None
    old_numbers, new_numbers = (
        sorted(int(number) % 100 for number in date.group(1, 3, 4)) for date in (old, new)
    )
    return ("date", old[2], new[2]) if old_numbers == new_numbers else None
