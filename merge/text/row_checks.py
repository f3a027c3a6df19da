"""Find signs that the rows of a table depend on each other, for merge_rows.py.

Each check stands alone, and looks only at values, never at the names of columns. A false alarm
merely leaves a conflict that git has, too. docs/reference/wrong-merges.md lists what they miss.
"""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, pairwise
from operator import itemgetter
from typing import TypeAlias

from pyvcs.merge.text.table_dialect import Cells, Table

_Amounts: TypeAlias = tuple[int | None, ...]

_AMOUNT = re.compile(rb"\D{0,4}?([.,]?\d[\d.,' ]{0,30}+)\D{0,4}")
_DECIMALS = 8
"""Amounts are rounded to so many places, because programs write 0.3 as 0.30000000000000004."""


def is_most(count: int, total: int) -> bool:
    """Return whether a count is at least three in four. Real tables have exceptions to any rule."""
    return 4 * count >= 3 * total


class RowIds:
    """Finds rows that may be about the same thing, because they share an id.

    An id is a value in any column in which most rows of the base differ. Two groups of cells also
    count as columns: the leading ones, such as a country and a year, and all but the first, because
    each side may have given the same event a number of its own.
    """

    def __init__(self, base: Table) -> None:
        self._base = base
        self._leading = _leading_columns(base)

    def rivals(self, some: set[Cells], others: set[Cells], *, only_new: bool = False) -> set[Cells]:
        """Return the rows of each set that equal a row of the other, or share an id with one.

        Prices mostly differ, too, but a side that repeats one shows that they need not. So with
        `only_new`, a value that the base has is no id, unless it includes the first cell.
        """
        found = {row for row in some & others if any(row)}
        base = self._base
        for column in self._columns(max(map(len, some), default=0)):
            # Drop the rows that have ended, so that one long row doesn't multiply the work.
            some = {row for row in some if len(row) > column.start}
            others = {row for row in others if len(row) > column.start}
            if shared := set(_values(column, some)) & set(_values(column, others)):
                base = [row for row in base if len(row) > column.start]
                values = _values(column, base)
                if only_new and column.start > 0:
                    shared.difference_update(values)
                if is_most(len(set(values)), len(values)):
                    found.update(row for row in some | others if _value(column, row) in shared)
        return found

    def _columns(self, width: int) -> list[slice]:
        """Return everything that could be an id, ordered by its first cell."""
        groups = [slice(0, 1), self._leading, slice(1, None)]
        return groups + [slice(index, index + 1) for index in range(1, width)]


def _leading_columns(table: Table) -> slice:
    """Return as many columns from the left as it takes to tell most rows apart, or all."""
    rows = list(filter(any, table))

    def is_enough(width: int) -> bool:
        return is_most(len({row[:width] for row in rows}), len(rows))

    if is_enough(1):  # This is so common that it pays to skip the search.
        return slice(0, 1)
    return slice(0, bisect_left(range(max(map(len, table))), True, lo=2, key=is_enough))


def _values(column: slice, rows: Iterable[Cells]) -> list[bytes]:
    return [value for row in rows if (value := _value(column, row))]


def _value(column: slice, row: Cells) -> bytes:
    """Return some cells of a row as they compare: in lowercase, and b"" if all are empty."""
    return bytes.lower(b"\0".join(row[column]).rstrip(b"\0"))


def is_renumbered(base: Table, side: Table) -> bool:
    """Return whether a side gave the number of one row to another.

    >>> is_renumbered([(b"1", b"dig"), (b"2", b"pour")], [(b"1", b"pour")])
    True
    """
    # References in later columns may have changed with the numbers, so also try without those.
    if _passes_on_a_value(0, [row[:2] for row in base], [row[:2] for row in side]):
        return True
    return _passes_on_a_value(_number_column(base), base, side)


def _number_column(table: Table) -> int:
    """Return the first column that counts up by one, or else the first of all."""
    for column, cells in enumerate(zip(*table, strict=False)):
        if all(map(bytes.isdigit, cells)):
            steps = {lower - upper for upper, lower in pairwise(map(float, cells))}
            if steps == {1}:
                return column
    return 0


def _passes_on_a_value(column: int, base: Table, side: Table) -> bool:
    """Return whether a row changed only in one column, to a value that another row gave up."""

    def split(table: Table) -> set[tuple[Cells, Cells]]:
        return {(row[column : column + 1], row[:column] + row[column + 1 :]) for row in table}

    before, after = split(base), split(side)
    old_values = {value for value, _ in before - after}
    old_rests = {rest for _, rest in before - after}
    return any(value in old_values and rest in old_rests for value, rest in after - before)


def has_running_total(*, ours: Table, theirs: Table) -> bool:
    """Return whether a column is like a balance: it changes by an amount that the rows state.

    >>> start = (b"9", b"9")
    >>> has_running_total(ours=[start, (b"-2,50", b"6,50")], theirs=[start, (b"3", b"12")])
    True
    """
    our_pairs, their_pairs = set(pairwise(ours)), set(pairwise(theirs))
    all_pairs = our_pairs | their_pairs  # A short table may show it only in both sides together.
    for point in (b".", b","):
        amounts = {row: tuple(_amount(cell, point) for cell in row) for row in {*ours, *theirs}}
        steps = {(a, b): _stated_steps(amounts[a], amounts[b]) for a, b in all_pairs}
        for pairs in (our_pairs, their_pairs, all_pairs):
            if _is_any_column_a_total([steps[pair] for pair in pairs]):
                return True
    return False


def _is_any_column_a_total(stated_steps: Sequence[dict[int, int]]) -> bool:
    by_column = defaultdict(list)
    for steps_of_pair in stated_steps:
        for column, step in steps_of_pair.items():
            by_column[column].append(step)
    # If all steps are equal, the column is a serial number, and the amount is there by chance.
    varying = (steps for steps in by_column.values() if len(set(steps) - {0}) > 1)
    return any(is_most(len(steps), len(stated_steps)) for steps in varying)


def _stated_steps(upper: _Amounts, lower: _Amounts) -> dict[int, int]:
    """Return by how much each column changes between two rows, if other columns state that."""
    # Either row may state it, because the newest one may be at the top or at the bottom.
    counts = Counter([abs(amount) for amount in upper + lower if amount is not None])
    steps = {}
    for column, (old, new) in enumerate(zip(upper, lower, strict=False)):
        if old is not None and new is not None:
            step = abs(new - old)
            is_stated = counts[step] > [abs(old), abs(new)].count(step)
            if is_stated or step in (_net_amount(upper, column), _net_amount(lower, column)):
                steps[column] = step
    return steps


def _net_amount(row: _Amounts, column: int) -> int | None:
    """Return the difference of the two amounts before a column, as in `in,out,left`."""
    match row[max(0, column - 2) : column]:
        case (int(added), int(removed)):
            return abs(abs(added) - abs(removed))
        case _:
            return None


def _amount(cell: bytes, point: bytes) -> int | None:
    """Return `-1.200,5 €` or `($1,200.50)` in units of the last of `_DECIMALS`; None for text."""
    match = _AMOUNT.fullmatch(cell)
    if match is None or match[1].count(point) > 1:
        return None
    separators = b".,' ".replace(point, b"")
    whole, _, fraction = match[1].translate(None, separators).partition(point)
    with_one_more_digit = int(whole + fraction.ljust(_DECIMALS + 1, b"0")[: _DECIMALS + 1])
    rounded = (with_one_more_digit + 5) // 10
    return -rounded if b"-" in cell or b"(" in cell else rounded


def keeps_groups(merged: Table, sides: Sequence[Table]) -> bool:
    """Return whether each row is in a group in which a side has it."""
    if _labels(merged) in map(_labels, sides):
        return True  # The other side only edited values, as when it fills in a translation.
    numbers = {row: number for number, row in enumerate(chain(merged, *sides))}
    in_sides = {pair for side in sides for pair in _with_parents(side, numbers)}
    return in_sides.issuperset(_with_parents(merged, numbers))


def _labels(table: Table) -> list[tuple[int, bytes] | None]:
    """Return the column and the value of each row's first cell that isn't empty."""
    return [next(filter(itemgetter(1), enumerate(row)), None) for row in table]


def _with_parents(table: Table, numbers: dict[Cells, int]) -> Iterator[tuple[Cells, int | None]]:
    """Yield each row with the number of the row that begins its group, if there is one.

    A row that begins with empty cells continues one that has fewer. A comment, a row with one cell
    and a row after a blank line are headings, as in a file with several tables.
    """
    ancestors: list[tuple[int, int]] = []  # depth and number; the depth of a heading is -1
    for index, row in enumerate(table):
        if not any(row):
            continue
        follows_blank = index > 0 and not any(table[index - 1])
        is_heading = follows_blank or row[0].startswith(b"#") or not any(row[1:])
        depth = -1 if is_heading else next(column for column, cell in enumerate(row) if cell)
        while ancestors and ancestors[-1][0] >= depth:
            ancestors.pop()
        yield row, ancestors[-1][1] if ancestors else None
        ancestors.append((depth, numbers[row]))  # A number is faster to compare than a long row.
