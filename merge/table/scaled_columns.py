"""Find the new rows that may have the old unit, in a table with a key.

Idea.        A side has converted a column if one factor explains most of its numbers, as from
             kilograms to grams. Other changes of a whole column, such as a new count of the stock,
             are everyday edits of such a table.
Cost.        O(n log n) in the rows, and only if one side has added a row.
Not handled. A conversion with an offset, as from Celsius to Fahrenheit.
"""

import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from itertools import permutations
from typing import NamedTuple

from pyvcs.merge.table.by_content import MOST, NEARLY_ALL
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows

_AMOUNT = re.compile(rb"[^\w.]{0,4}(?P<whole>\d{0,20})(?:\.(?P<decimals>\d{1,20}))?\W{0,4}")
"""A number, perhaps with a sign or the symbol of a currency."""
_NONZERO = re.compile(rb"[1-9]")


class _Change(NamedTuple):
    """The least and the greatest factor that may have changed a number, which was then rounded."""

    least: float
    greatest: float
    difference: float


def rows_in_an_old_unit(matching: MatchedRows) -> Iterator[Hashable]:
    """Yield the new rows that have a number in a column that only the other side has scaled."""
    for side, other in permutations(matching.tables.heads):
        new = other.keys() - matching.tables.base.keys() - side.keys()
        for column in _scaled_columns(matching, side, other) if new else ():
            yield from (name for name in new if _has_number(matching, other[name], column))


def _scaled_columns(matching: MatchedRows, side: NamedRows, other: NamedRows) -> Iterator[int]:
    base = matching.tables.base
    edits: dict[int, list[tuple[bytes, bytes]]] = defaultdict(list)
    for name in matching.written(side).keys() & base.keys():
        rows = base[name], side[name], other.get(name, base[name])
        for column, (old, new, rival) in enumerate(zip(*map(matching.cells, rows), strict=False)):
            if new not in (old, rival):
                edits[column].append((old, new))
    for column, pairs in edits.items():
        scaled = max(_count_scaled(pairs, comma) for comma in (b".", b""))  # 1,5 or 1,500
        kept = (row for name, row in base.items() if name in side)
        if scaled > 1 and scaled >= MOST * sum(_has_number(matching, r, column) for r in kept):
            yield column


def _has_number(matching: MatchedRows, row: bytes, column: int) -> bool:
    """Return whether a cell has a number whose unit matters, so one other than zero."""
    return any(map(_NONZERO.search, matching.cells(row)[column : column + 1]))


def _count_scaled(pairs: Sequence[tuple[bytes, bytes]], comma: bytes) -> int:
    """Return how many pairs of an old and a new cell differ by one factor, other than 1."""
    found = (_change(old.replace(b",", comma), new.replace(b",", comma)) for old, new in pairs)
    changes = [each for each in found if each and not each.least <= 1 <= each.greatest]
    if not changes:
        return 0
    lows, highs = sorted(c.least for c in changes), sorted(c.greatest for c in changes)
    factor = max(lows, key=lambda low: bisect_right(lows, low) - bisect_left(highs, low))
    differences = [c.difference for c in changes if c.least <= factor <= c.greatest]
    # A small factor often fits by chance: ages of 15, 16 and 17 that each grow by one fit 1.06.
    is_small = 1 / 3 < factor < 3
    is_evident = len(set(differences)) > 2 and len(differences) >= NEARLY_ALL * len(pairs)
    return len(differences) if is_evident or not is_small else 0


def _change(old: bytes, new: bytes) -> _Change | None:
    """Return how a number has changed, or None unless both cells have one other than zero."""
    (before, _), (after, rounding) = _read_amount(old), _read_amount(new)
    if not (before and after):
        return None
    least, greatest = (after - rounding) / before, (after + rounding) / before
    return _Change(least, greatest, difference=round(after - before, 9))


def _read_amount(cell: bytes) -> tuple[float, float]:
    """Return the size of a number, and by how much it may be rounded. Other text counts as 0."""
    match = _AMOUNT.fullmatch(cell)
    whole, decimals = match.groups(b"") if match else (b"", b"")
    return float(b"0%b.%b" % (whole, decimals)), 0.501 / 10 ** len(decimals)
