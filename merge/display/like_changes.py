"""Tell whether the changes of two cells are alike, so that one example can stand for both.

Each function returns a *pattern*: a value that is equal for like changes, and for no others.
"""

from __future__ import annotations

import math
import re
from collections.abc import Hashable, Iterator
from fractions import Fraction
from itertools import permutations

from pyvcs.merge.table.dialect import plain

_NUMBER = re.compile(rb"(-?\d{1,40})(?:\.(\d{1,40}))?")
_DIGITS = re.compile(rb"\d{1,40}")
_THOUSANDS = re.compile(rb"-?\d{1,3}(?:,\d{3})+")
_LONG_ID = re.compile(rb"\d{12,40}")
_SCIENTIFIC = re.compile(rb"\d(?:\.(\d{1,20}))?E\+\d{2,3}", re.IGNORECASE)
_DAY_AND_MONTH = re.compile(rb"(\d\d?)[/-](\d\d?)")
_WITH_YEAR = re.compile(rb"(\d\d?)[/.-](\d\d?)[/.-](\d\d|\d{4})")
_NEW_LEADING_ZEROS = ("zeros", True)
_MISSING_FOR_PANDAS = frozenset(bytes.split(b"NA N/A n/a #N/A <NA> NULL null None NaN nan"))


def may_be_damage(before: bytes, after: bytes) -> bool:
    """Return whether a program may have rewritten a cell although nobody has edited it.

    >>> may_be_damage(b"008", b"8"), may_be_damage(b"NA", b"")
    (True, True)
    >>> may_be_damage(b"8", b"008"), may_be_damage(b"to do", b"")
    (False, False)
    """
    if not after:
        return before in _MISSING_FOR_PANDAS
    patterns = patterns_of_saving(before, after)
    return bool(patterns) and patterns != [_NEW_LEADING_ZEROS]


def patterns_of_saving(before: bytes, after: bytes) -> list[Hashable]:
    """Return each way in which a program may have rewritten a cell when it saved the table.

    >>> patterns_of_saving(b"008", b"8") == patterns_of_saving(b"042", b"42")
    True
    >>> patterns_of_saving(b"008", b"8") == patterns_of_saving(b"3.10", b"3.1")
    False
    >>> patterns_of_saving(b"008", b"999")
    []
    >>> len(patterns_of_saving(b"2024-03-03", b"3/3/24"))  # The day may come first, or the month.
    2
    """
    if not after:
        return [("cleared", before)]  # pandas clears each `NA`.
    if before.strip() == after.strip():
        return ["spaces"]
    if before.lower() == after.lower():
        return [("case", after.isupper(), after.islower())]
    if zeros := _pattern_of_zeros(before, after):
        return [zeros]
    if _differ_in_last_digits(before, after):
        return ["last digits"]
    if conversion := _pattern_of_conversion(before, after):
        return [conversion]
    return list(_patterns_of_layout(before, after))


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


def _differ_in_last_digits(before: bytes, after: bytes) -> bool:
    """Return whether two fractions agree in the 15 digits that a spreadsheet keeps.

    >>> _differ_in_last_digits(b"41.499320000000004", b"41.49932")
    True
    """
    if b"." not in before or not (_NUMBER.fullmatch(before) and _NUMBER.fullmatch(after)):
        return False  # A long whole number is an id, which has lost its end.
    return math.isclose(float(before), float(after), rel_tol=1e-14)


def _pattern_of_conversion(before: bytes, after: bytes) -> Hashable:
    """Return what a spreadsheet has taken a text for, or None.

    >>> _pattern_of_conversion(b"+4930", b"4930"), _pattern_of_conversion(b"1/4", b"01/04/27")
    ('plus sign', ('year', b'27'))
    """
    if before == b"+" + after and _NUMBER.fullmatch(after):
        return "plus sign"
    if (
        before.endswith(b"%")
        and after.endswith(b"%")
        and _pattern_of_zeros(before[:-1], after[:-1])
    ):
        return "percentage"
    if _THOUSANDS.fullmatch(before) and before.replace(b",", b"") == after:
        return "thousands"
    if _LONG_ID.fullmatch(before) and (rounded := _SCIENTIFIC.fullmatch(after)):
        digits = len(rounded[1] or b"")
        return "exponent" if float(f"{int(before):.{digits}e}") == float(after) else None
    old, new = _DAY_AND_MONTH.fullmatch(before), _WITH_YEAR.fullmatch(after)
    if old and new and sorted(map(int, old.groups())) == sorted(map(int, new.group(1, 2))):
        return "year", new[3]
    return None


def _patterns_of_layout(before: bytes, after: bytes) -> Iterator[Hashable]:
    """Yield how the numbers of a cell got other separators or, in a date, another order."""
    old, new = _DIGITS.findall(before), _DIGITS.findall(after)
    separators = tuple(_DIGITS.split(before)), tuple(_DIGITS.split(after))
    if len(old) < 3 or len(old) != len(new):
        if len(old) == 2 and old == new:  # In a fraction, a leading zero counts.
            yield "separators", separators
        return
    for order in permutations(range(3)):
        moved = [old[index] for index in order] + old[3:]
        centuries = tuple(map(_century, moved, new))
        if None not in centuries:
            yield "date", separators, order, centuries


def _century(old: bytes, new: bytes) -> bytes | None:
    """Return the century that only one of two years has, b"" for equal numbers, or else None."""
    if int(old) == int(new):
        return b""
    short, long = sorted((old, new), key=len)
    return long[:2] if len(long) == 4 and long[2:] == short else None
