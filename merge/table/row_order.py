"""Merge the order of the rows of a table. It never conflicts.

Idea.        Old rows take both sides' moves, as in merge_order.py. A new row follows the same old
             row as in its side, and an appended one stays at the end. Where both sides wrote rows,
             these are sorted like the rows around them, or else those of each side stay together.
Cost.        O(n log n). Only the rows near both sides' changes are searched for a sorted column.
Not handled. If only one side sorts the table, the other's new rows aren't sorted in.
"""

from collections.abc import Hashable, Sequence
from itertools import accumulate, groupby, pairwise

from pyvcs.merge.sequence.matching import longest_increasing
from pyvcs.merge.sequence.merge_order import merge_order
from pyvcs.merge.sequence.sort_order import CONTEXT, find_order, natural_key
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows

type _Names = list[Hashable]


def merge_row_order(matching: MatchedRows) -> _Names:
    """Return the names of all rows in their merged order, including those of deleted rows."""
    base = matching.tables.base
    ours, theirs = ([name for name in side if name in base] for side in matching.tables.heads)
    old = merge_order(base=[*base], ours=ours, theirs=theirs, kept=base, ranks=(list, list)).items
    has_new_rows = any(side.keys() - base.keys() for side in matching.tables.heads)
    if not has_new_rows:
        return list(old)
    our_runs, their_runs = (_new_runs(matching, side, old) for side in matching.tables.heads)
    names: _Names = []
    for above in (None, *old):
        names.append(above)
        ours, theirs = our_runs.get(above, []), their_runs.get(above, [])
        names += _joined(matching, above, ours, theirs) if ours and theirs else ours or theirs
    return _kept_sorted(matching, list(dict.fromkeys(names[1:])))


def depth_of(row: Cells) -> int:
    """Return how far a row is indented by empty cells, as a subtask is below its task.

    Return -1 for a heading, which starts with `#` or has no value after its first cell.
    """
    if row[0].startswith(b"#") or not any(row[1:]):
        return -1
    return next(column for column, cell in enumerate(row) if cell)


def _new_runs(
    matching: MatchedRows, side: NamedRows, old: Sequence[Hashable]
) -> dict[Hashable, _Names]:
    """Group a side's new rows by the old row above them, skipping any that was moved alone."""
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
    """Order the rows that both sides put in one place. Indented ones come first."""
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
    for conflict in united.conflicts:
        matching.in_assumed_order.update(conflict.ours, conflict.theirs)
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
        order = find_order(old, sides)
        keys = {name: order.key(row) for name, row in rows.items()}
        if all(keys.values()):
            names[start:end] = sorted(run, key=lambda name: keys.get(name, []))
    return names
