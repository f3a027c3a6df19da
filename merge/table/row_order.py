"""Merge the order of the rows of a table. It never conflicts.

Idea.        Old rows take both sides' moves, as in merge_order.py. A new row follows the same old
             row as in its side, and an appended one stays at the end. Where both sides wrote rows,
             these are sorted like the rows around them, or else those of each side stay together.
Cost.        O(n log n). Only the rows near both sides' changes are searched for a sorted column.
Not handled. Names of months and days, and the alphabets of other languages. If only one side sorts
             the table, the other's new rows aren't sorted in.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate, groupby, pairwise
from operator import ge, itemgetter, le
from typing import TypeAlias

from pyvcs.merge.sequence.matching import longest_increasing
from pyvcs.merge.sequence.merge_order import merge_order
from pyvcs.merge.table.dialect import Cells, Table
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows

CONTEXT = 8
"""How many rows above and below a change are searched for an order or a running total."""

_Names: TypeAlias = list[Hashable]
_Key: TypeAlias = tuple[bytes | float, ...]
_Ranks: TypeAlias = Mapping[bytes, int]
"""The position of each value in the order of its column."""

_DECIMAL = re.compile(rb"((?:^-)?\d+(?:\.\d+)?)")
_INTEGER = re.compile(rb"(\d+)")
_DATE = re.compile(rb"^(\d\d?)[./-](\d\d?)[./-](\d+)")


def merge_row_order(matching: MatchedRows) -> _Names:
    """Return the names of all rows in their merged order, including those of deleted rows."""
    base = matching.tables.base
    ours, theirs = ([name for name in side if name in base] for side in matching.tables.heads)
    old = merge_order(base=[*base], ours=ours, theirs=theirs, kept=base, ranks=(list, list)).items
    our_runs, their_runs = (_new_runs(matching, side, old) for side in matching.tables.heads)
    names: _Names = []
    for above in (None, *old):
        names.append(above)
        ours, theirs = our_runs.get(above, []), their_runs.get(above, [])
        names += _joined(matching, above, ours, theirs) if ours and theirs else ours or theirs
    return _kept_sorted(matching, list(dict.fromkeys(names[1:])))


def depth_of(row: Cells) -> int:
    """Return the number of empty cells that a row begins with, or -1 for a heading or blank row."""
    if row[0].startswith(b"#") or not any(row[1:]):
        return -1
    return next(column for column, cell in enumerate(row) if cell)


def _new_runs(
    matching: MatchedRows, side: NamedRows, old: Sequence[Hashable]
) -> dict[Hashable, _Names]:
    """Group a side's new rows by the old row that they follow, unless that moved away by itself."""
    rank_of = {name: rank for rank, name in enumerate(old)}
    ranks = [rank_of[name] for name in side if name in rank_of]
    anchors = {old[ranks[index]] for index in longest_increasing(ranks)}
    anchors.update(old[lower] for upper, lower in pairwise(ranks) if lower == upper + 1)
    runs: dict[Hashable, _Names] = {}
    above = anchor = None
    for name, row in side.items():
        if name in rank_of:
            above = name
            if rank_of[name] == ranks[-1]:
                anchor = old[-1]
            elif name in anchors:
                anchor = name
        else:
            if depth_of(matching.cells(row)) <= 0:  # Otherwise, it continues the row above.
                above = anchor
            runs.setdefault(above, []).append(name)
    return runs


def _joined(matching: MatchedRows, above: Hashable, ours: _Names, theirs: _Names) -> _Names:
    """Order the rows that both sides put in one place. Those that continue a group come first."""
    rows = {name: max(matching.row(name)) for name in (above, *ours, *theirs)}
    cells = {name: matching.cells(row) for name, row in rows.items()}
    depths: dict[Hashable, int] = {}
    for run in (ours, theirs):
        lowest = accumulate((depth_of(cells[name]) for name in run), min)
        depths |= {n: min(d, depths.get(n, d)) for n, d in zip(run, lowest, strict=True)}

    def rank(run: Sequence[Hashable]) -> tuple[object, ...]:
        first = cells[run[0]][0]
        is_new_topic = first != cells[above][0]
        return -depths[run[-1]], is_new_topic, natural_key(first), [rows[name] for name in run]

    united = merge_order(base=[], ours=ours, theirs=theirs, kept=depths, ranks=(rank, rank))
    return sorted(united.items, key=depths.__getitem__, reverse=True)


def _kept_sorted(matching: MatchedRows, names: _Names) -> _Names:
    """Sort each stretch that has a new row and rows of both sides, if each version is sorted."""
    base, ours, theirs = matching.tables
    by_us, by_them = map(matching.written, matching.tables.heads)
    unchanged = (ours.keys() & theirs.keys()).difference(by_us, by_them)
    end = 0
    for _, group in groupby(tuple(names), key=unchanged.__contains__):
        run = list(group)
        start, end = end, end + len(run)
        if by_us.keys().isdisjoint(run) or by_them.keys().isdisjoint(run):
            continue
        rows = {name: matching.cells(row) for name in run if (row := max(matching.merged(name)))}
        if rows.keys() <= base.keys() or not all(row[0] for row in rows.values()):
            continue
        near = names[max(0, start - CONTEXT) : end + CONTEXT]
        old, *sides = ([matching.cells(t[n]) for n in near if n in t] for t in matching.tables)
        order = _find_order(old, sides)
        keys = {name: order.key(row) for name, row in rows.items()}
        if all(keys.values()):
            names[start:end] = sorted(run, key=lambda name: keys.get(name, []))
    return names


def natural_key(cell: bytes, number: re.Pattern[bytes] = _INTEGER) -> _Key:
    """Return a sort key that ignores case, and orders the numbers in a cell by their value.

    >>> natural_key(b"Room 9") < natural_key(b"room 10")
    True
    """
    parts = number.split(cell.lower())  # Text and numbers alternate.
    return tuple(float(part) if index % 2 else part for index, part in enumerate(parts))


_COLLATIONS: tuple[Callable[[bytes], _Key], ...] = (
    lambda cell: natural_key(cell.replace(b",", b"."), _DECIMAL),  # -2 < 1.25 < 1.5
    natural_key,  # 1.9 < 1.10
    lambda cell: natural_key(_DATE.sub(rb"\3-\2-\1", cell)),  # 31.01.2026 < 01.02.2026
    lambda cell: natural_key(_DATE.sub(rb"\3-\1-\2", cell)),  # 12/31/2025 < 1/1/2026
    lambda cell: (bytes.lower(cell),),  # 19 < 1a
    lambda cell: (cell,),  # Z < a
)
"""The ways in which people sort a column. The first one that fits all versions applies."""


@dataclass(frozen=True, slots=True)
class _RowOrder:
    """The columns by which some rows are sorted, by their index. There may be none."""

    columns: Mapping[int, _Ranks]

    def key(self, row: Cells) -> list[int]:
        """Return the sort key of one of these rows. It ends at the first missing value."""
        key = []
        for column, ranks in self.columns.items():
            if column >= len(row) or row[column] not in ranks:
                break
            key.append(ranks[row[column]])
        return key


def _find_order(base: Table, sides: Sequence[Table]) -> _RowOrder:
    """Return the order that the base and both sides have in common.

    That is the first column that is sorted in all three. Among the rows that are equal in it, a
    later column may be sorted, and so on.
    """
    columns = {}
    old_ties, new_ties = [base], list(sides)  # runs of rows that are equal in `columns`
    for column in range(max(map(len, base), default=0)):
        if all(len(run) < 2 for run in old_ties):
            break
        old_ties, new_ties = _having(column, old_ties), _having(column, new_ties)
        varies_in_base = any(len(set(_values(column, run))) > 1 for run in old_ties)
        if varies_in_base and (ranks := _ranks(column, old_ties + new_ties)):
            columns[column] = ranks
            old_ties, new_ties = _split_by(column, old_ties), _split_by(column, new_ties)
    # The base may be too short to show an order, as when it has only a header.
    return _RowOrder(columns or {0: _ranks(0, [base, *sides])})


def _having(column: int, runs: Sequence[Table]) -> list[Table]:
    """Drop the rows that end before a column, so that one long row doesn't multiply the work."""
    return [rows for run in runs if (rows := [row for row in run if column < len(row)])]


def _split_by(column: int, runs: Sequence[Table]) -> list[Table]:
    return [list(rows) for run in runs for _, rows in groupby(run, key=itemgetter(column))]


def _values(column: int, run: Table) -> list[bytes]:
    return [row[column] for row in run if row[column]]


def _ranks(column: int, runs: Sequence[Table]) -> _Ranks:
    """Rank the values of a column. The result is empty unless all runs are sorted by it."""
    values = [_values(column, run) for run in runs]
    for collation in _COLLATIONS:
        for in_order in (le, ge):
            pairs = (pair for run in values for pair in pairwise(map(collation, run)))
            if all(in_order(upper, lower) for upper, lower in pairs):
                keys = {value: collation(value) for value in set().union(*values)}
                ordered = sorted(set(keys.values()), reverse=in_order is ge)
                rank_of = {key: rank for rank, key in enumerate(ordered)}
                return {value: rank_of[key] for value, key in keys.items()}
    return {}
