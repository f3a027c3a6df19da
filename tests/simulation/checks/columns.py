"""Check the law: a merged table has the columns that each side added, renamed, moved or removed."""

from __future__ import annotations

from itertools import product
from typing import TypeAlias

from simulation.contents import Row, Tokens, column_of, header_in, tokens
from simulation.row_merges import RowMerge
from simulation.world import World

_Cells: TypeAlias = frozenset[tuple[str, str]]


def check_columns(world: World, where: str, merge: RowMerge, disputed: Tokens) -> None:
    """Check the header of a merged table, and that it is only in conflict for a reason."""
    ours, theirs, base, *other_bases = merge.headers
    if any(other != base for other in other_bases):
        return
    if merge.asks_about_columns:
        if not _may_ask(merge, disputed):
            world.fault("needless-conflict", f"{where} asks about {ours} and {theirs}")
        return
    found = header_in(merge.merged.text(merge.location.path))
    expected = {*ours, *theirs} - {name for name in base if name not in ours or name not in theirs}
    if sorted(found) != sorted(expected) or not _has_order_of_sides(found, merge):
        world.fault("wrong-column", f"{where} has {found} for {base}, {ours} and {theirs}")


def cells_without_a_place(merge: RowMerge) -> Tokens:
    """Return the only cells that a merge may drop, although nobody has removed them.

    A deleted row takes along its cell of a new column, and a dropped column that of a new row.
    """
    ours, theirs, *_ = merge.inputs
    copies = _deleted_copies(merge)
    return tokens(
        *(
            cell
            for row in ours + theirs
            for column, cell in row.items()
            if (row["id"] in merge.deleted_ids and column in merge.new_columns)
            or (_old_cells(merge, row) in copies and column in merge.new_columns)
            or (row["id"] in merge.new_ids and column in merge.dropped_columns)
        )
    )


def _deleted_copies(merge: RowMerge) -> set[_Cells]:
    """Return the rows that a side has deleted, while it left the others with that id unchanged."""
    deleted: set[_Cells] = set()
    for row_id in merge.ids - merge.unique_ids:
        ours, theirs, *bases = (
            {_old_cells(merge, row) for row in rows if row["id"] == row_id} for rows in merge.inputs
        )
        for side, base in product((ours, theirs), bases):
            if side < base:
                deleted |= base - side
    return deleted


def _old_cells(merge: RowMerge, row: Row) -> _Cells:
    """Return the cells of a row in the columns that no side has added or removed."""
    changed = merge.new_columns | merge.dropped_columns
    return frozenset((column, cell) for column, cell in row.items() if column not in changed)


def _has_order_of_sides(found: list[str], merge: RowMerge) -> bool:
    """Return whether the old columns are in the order of the only side that has moved some."""
    headers = [list(map(column_of, found)), *merge.columns]
    kept = set.intersection(*map(set, headers))
    result, ours, theirs, base, *_ = ([x for x in header if x in kept] for header in headers)
    if base not in (ours, theirs):
        return True
    return result == (theirs if ours == base else ours)


def _may_ask(merge: RowMerge, disputed: Tokens) -> bool:
    """Return whether the sides disagree about a column, or pyvcs can't know that they don't."""
    our_header, their_header, old_header, *_ = merge.headers
    if disputed:
        return True
    old = set(old_header)
    replaces_a_name = any(old - set(new) and set(new) - old for new in (our_header, their_header))
    if replaces_a_name and old_header not in (our_header, their_header):
        return True  # This might be an edit of the first row, in a table without a header.
    return writes_in_a_lost_column(merge)


def writes_in_a_lost_column(merge: RowMerge) -> bool:
    """Return whether a side wrote in a column that the other one has removed, or seems to have."""
    our_header, their_header, old_header, *_ = merge.headers
    ours, theirs, base, *_ = merge.inputs
    for header, side, other in ((our_header, ours, theirs), (their_header, theirs, ours)):
        for column in map(column_of, set(old_header) - set(header)):
            # A column with a new name and new values may be another one.
            seems_removed = column not in map(column_of, header) or _has_written(side, base, column)
            # A new row's cell only matters if the column may have been replaced by another one,
            # or if it was dropped because all rows had the same value.
            is_needed = set(header) - set(old_header) or len({row.get(column) for row in base}) < 2
            rows = [row for row in other if is_needed or row["id"] not in merge.new_ids]
            if seems_removed and _has_written(rows, base, column):
                return True
    return False


def _has_written(side: list[Row], base: list[Row], column: str) -> bool:
    """Return whether a side has changed a cell in a column, or added one."""
    old = {row["id"]: row.get(column) for row in base}
    return any(row.get(column) != old.get(row["id"]) for row in side)
