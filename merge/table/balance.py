"""Find a running total that both sides of a table keep, and that their merge would break."""

import re
from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import filterfalse, islice, pairwise, product
from typing import NamedTuple

from pyvcs.merge.sequence.sort_order import CONTEXT
from pyvcs.merge.table.dialect import Cells, Table
from pyvcs.merge.table.matched_rows import MatchedRows

type _Pair = tuple[Cells, Cells]

_AMOUNT = re.compile(
    rb"[-+( ]*+\D{0,4}?[-+( ]*+(?P<digits>[.,]?\d[\d.,' ]{0,30}+)"
    rb"(?:[eE](?P<exponent>[-+]?\d\d?))?\D{0,4}[-) ]*+"
)
_MINUS = re.compile(rb"(?<!\d[eE])-|\(|\xe2\x88\x92")
_NOT_ASCII = bytes(range(0x80, 0x100))
"""In any encoding, these bytes spell currencies, no-break spaces and curly apostrophes."""
_POINTS = (b".", b",")
_REACH = 16
_PAIR_REACH = 4
"""How many columns away from a balance its amounts may be. This limits the work in wide tables."""
_STEPS_PER_SLIP = 5
"""People miscalculate, so a running total may have one wrong row per this many distinct amounts."""
_DECIMALS = 8
"""Amounts are rounded to so many places, because programs write 0.3 as 0.30000000000000004."""


class _Balance(NamedTuple):
    """A column that changes by one amount, or by the difference of two: `in,out` or `from,to`."""

    column: int
    amounts: tuple[int, ...]
    is_newest_first: bool
    point: bytes

    def step(self, pair: _Pair) -> int:
        upper, lower = (_amount(row, self.column, self.point) for row in pair)
        return lower - upper

    def newer(self, pair: _Pair) -> Cells:
        return pair[0] if self.is_newest_first else pair[1]

    def holds_in(self, pair: _Pair) -> bool:
        """Signs don't count, because another column may say which way the money went."""
        first, *others = (abs(_amount(self.newer(pair), n, self.point)) for n in self.amounts)
        return abs(self.step(pair)) == abs(first - sum(others))


def breaks_a_balance(matching: MatchedRows, order: Sequence[Hashable]) -> bool:
    """Return whether a running total holds near each side's last change, but not in the result."""

    def table(rows: Iterable[bytes]) -> Table:
        return [matching.cells(row) for row in rows]

    near, above_the_last = [], []
    for side in matching.tables.heads:
        written = matching.written(side)
        last = [*side].index([*written][-1]) if written else len(side)
        start, end = max(0, last - CONTEXT), last + CONTEXT
        near.append(table([*side.values()][start:end]))
        above_the_last.append(near[-1][:-1] if end >= len(side) else near[-1])
    balances = {balance.column: balance for balance in _balances(near)}
    has_several_steps = min(map(len, above_the_last)) > 2  # One step often adds up by chance.
    may_have_totals = above_the_last != near and _may_end_with_totals(matching)
    if not balances and has_several_steps and may_have_totals:
        balances = {balance.column: balance for balance in _balances(above_the_last)}
    if not balances:
        return False
    sides = [table(side.values()) for side in matching.tables.heads]
    results = [*map(table, zip(*map(matching.merged, order), strict=True))]  # one for each side
    for column, balance in balances.items():
        old = _pairs(sides, column)
        steps = {(balance.newer(pair), balance.step(pair)) for pair in old}
        for pair in _pairs(results, column) - old:
            row, step = balance.newer(pair), balance.step(pair)
            if (row, step) not in steps and ((row, -step) in steps or not balance.holds_in(pair)):
                return True
    return False


def _may_end_with_totals(matching: MatchedRows) -> bool:
    """Return whether the last row begins alike in all versions, as a row of totals does."""
    last_rows = (next(reversed(table.values()), b"") for table in matching.tables)
    return len({matching.cells(row)[0] for row in last_rows}) == 1


def _pairs(tables: Iterable[Table], column: int) -> set[_Pair]:
    """Return the neighbours among the rows that fill a column, unlike headings and blank rows."""
    return set(_neighbours(tables, column))


def _neighbours(tables: Iterable[Table], column: int) -> Iterator[_Pair]:
    for table in tables:
        yield from pairwise(row for row in table if any(row[column : column + 1]))


def _balances(tables: Sequence[Table]) -> Iterator[_Balance]:
    width = max((len(row) for table in tables for row in table), default=0)
    # Equal rows become one object. Hashing them for each column would be quadratic in the width.
    known: dict[Cells, Cells] = {}
    tables = [[known.setdefault(row, row) for row in table] for table in tables]
    for column, point in product(range(width), _POINTS):
        pairs = {(id(pair[0]), id(pair[1])): pair for pair in _neighbours(tables, column)}.values()
        steps = {abs(_Balance(column, (), False, point).step(pair)) for pair in pairs} - {0}
        # Equal steps are those of a serial number. Single digits often add up by chance.
        if len(steps) < 2 or all(len(row[column]) < 2 for pair in pairs for row in pair):
            continue
        slips = len(steps) // _STEPS_PER_SLIP
        near = range(max(0, column - _REACH), min(width, column + _REACH))
        sources: list[tuple[int, ...]] = [(other,) for other in near if other != column]
        sources += pairwise(range(max(0, column - _PAIR_REACH), column + 1))
        for amounts, is_newest_first in product(sources, (False, True)):
            balance = _Balance(column, amounts, is_newest_first, point)
            wrong = filterfalse(balance.holds_in, pairs)
            if not any(islice(wrong, slips, None)):
                yield balance


def _amount(row: Cells, column: int, point: bytes) -> int:
    """Return `-1.200,5 €` or `($1,200.50)` in units of the last of `_DECIMALS`; 0 for text."""
    cell = row[column] if column < len(row) else b""
    match = _AMOUNT.fullmatch(cell.translate(None, _NOT_ASCII))
    if match is None or match["digits"].count(point) > 1:
        return 0
    separators = b".,' ".replace(point, b"")
    whole, _, fraction = match["digits"].translate(None, separators).partition(point)
    places = max(0, _DECIMALS + 1 + int(match["exponent"] or 0))
    with_one_more_digit = int(b"0" + whole + fraction.ljust(places, b"0")[:places])
    rounded = (with_one_more_digit + 5) // 10
    return -rounded if _MINUS.search(cell) else rounded
