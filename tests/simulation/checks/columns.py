"""Check the law: a merged table has the columns that each side added, renamed, moved or removed."""

from simulation.contents import Row, Tokens, column_of, header_in
from simulation.row_merges import RowMerge, ids_of
from simulation.world import World


def check_columns(world: World, where: str, merge: RowMerge, disputed: Tokens) -> None:
    """Check the header of a merged table, and that it is only in conflict for a reason."""
    ours, theirs, base, *other_bases = merge.headers
    if any(other != base for other in other_bases):
        return
    if merge.asks_about_columns:
        if not _may_ask(world, merge, disputed):
            world.fault("needless-conflict", f"{where} asks about {ours} and {theirs}")
        return
    found = header_in(merge.merged.text(merge.location.path))
    expected = {*ours, *theirs} - {name for name in base if name not in ours or name not in theirs}
    if sorted(found) != sorted(expected) or not _has_order_of_sides(found, merge):
        world.fault("wrong-column", f"{where} has {found} for {base}, {ours} and {theirs}")


def _has_order_of_sides(found: list[str], merge: RowMerge) -> bool:
    """Return whether the old columns are in the order of the only side that has moved some."""
    headers = [list(map(column_of, found)), *merge.columns]
    kept = set.intersection(*map(set, headers))
    result, ours, theirs, base, *_ = ([x for x in header if x in kept] for header in headers)
    if base not in (ours, theirs):
        return True
    return result == (theirs if ours == base else ours)


def _may_ask(world: World, merge: RowMerge, disputed: Tokens) -> bool:
    """Return whether the sides disagree about a column, or pyvcs can't know that they don't."""
    if _writes_in_a_lost_column(merge) or _has_rival_moves(merge) or _has_rival_names(merge):
        return True
    return world.excuse("columns-after-a-conflict", applies=disputed)


def _has_rival_names(merge: RowMerge) -> bool:
    """Return whether a side has renamed a column that the other has renamed or removed."""
    ours, theirs, base, *_ = ({column_of(n): n for n in header} for header in merge.headers)
    return any(len({base[column], ours.get(column), theirs.get(column)}) == 3 for column in base)


def _has_rival_moves(merge: RowMerge) -> bool:
    """Return whether a side has moved columns, and the other has moved or removed some."""
    ours, theirs, base, *_ = merge.columns
    return any(
        [c for c in side if c in base] != [c for c in base if c in side]
        and [c for c in other if c in base] != base
        for side, other in ((ours, theirs), (theirs, ours))
    )


def _writes_in_a_lost_column(merge: RowMerge) -> bool:
    """Return whether a side wrote in a column that the other one has removed, or seems to have."""
    our_header, their_header, old_header, *_ = merge.headers
    ours, theirs, base, *_ = merge.inputs
    for header, side, other in ((our_header, ours, theirs), (their_header, theirs, ours)):
        for column in map(column_of, set(old_header) - set(header)):
            # A column with a new name and new values may be another one.
            seems_removed = column not in map(column_of, header) or _has_written(side, base, column)
            seems_removed |= _adds_a_second_value(column, base=base, renamer=side, writer=other)
            if seems_removed and _has_written(other, base, column):
                return True
    return False


def _adds_a_second_value(
    column: str, *, base: list[Row], renamer: list[Row], writer: list[Row]
) -> bool:
    """Return whether a renamed column had one value in all rows, and the writer has another.

    One value can't show that it is still the same column. A new row that repeats it must merge.
    """
    kept = ids_of(renamer)
    old = [row[column] for row in base if row["id"] in kept and column in row]
    has_one_value = len(old) > 1 and len(set(old)) == 1
    return has_one_value and any(row[column] != old[0] for row in writer if column in row)


def _has_written(side: list[Row], base: list[Row], column: str) -> bool:
    """Return whether a side has changed a cell in a column, or added one."""
    old = {row["id"]: row.get(column) for row in base}
    return any(row.get(column) != old.get(row["id"]) for row in side)
