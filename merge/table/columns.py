"""Merge the columns of a table. They match by name, or by their values if a side renamed them.

Idea.        The result has the columns that no side dropped. Two things can go wrong. A name may
             mean another column in each version, so the rows with new values under it conflict.
             And a dropped column may take a new value along, which disputes.py asks about.
Cost.        Nothing if the headers are equal, and otherwise a few passes over the rows.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import permutations

from pyvcs.errors import InvalidDocument
from pyvcs.merge.sequence.merge_order import merge_order
from pyvcs.merge.table.dialect import Cells, bare, has_spare_zeros, is_respelled, plain
from pyvcs.merge.table.keyed_table import (
    Column,
    KeyedTable,
    RowName,
    by_unique_values,
    values_by_column,
)
from pyvcs.merge.versions import Versions


def merge_columns(tables: Versions[KeyedTable]) -> list[Column]:
    """Return the columns of the result. Raises InvalidDocument if cells may be lost or mixed up.

    The rows of the `tables` must have names.
    """
    base, ours, theirs = tables.map(lambda table: table.columns)
    dropped = set(base) - (set(ours) & set(theirs))
    if dropped.difference(ours, theirs) and (set(ours) ^ set(theirs)).difference(base):
        raise InvalidDocument("both sides removed or replaced a column")
    columns = in_merged_order(tables, {*ours, *theirs} - dropped)
    if any(table.columns != columns and table.has_surplus_cells() for table in tables.heads):
        raise InvalidDocument("the columns changed, and a row has more cells than the header")
    return columns


def in_merged_order(tables: Versions[KeyedTable], kept: Collection[Column]) -> list[Column]:
    """Return some columns of the sides in the order that their moves give them."""
    base, ours, theirs = tables.map(lambda table: table.columns)
    return list(
        merge_order(base=base, ours=ours, theirs=theirs, kept=kept, ranks=(list, list)).items
    )


def saved_columns(base: KeyedTable, side: KeyedTable) -> set[Column]:
    """Return the columns whose zeros a side has dropped by merely saving the table.

    None of their cells has kept such zeros, and there is a sign of a program: two cells of one
    column have lost them, another cell has only got other quotes or a `.0`, or the table has got
    the index of pandas. So a lone change from 3.10 to 3.1 is an edit.
    """
    columns = set(base.columns) & set(side.columns)
    dropped: Counter[Column] = Counter()
    has_respelled = side.has_index() and not base.has_index()
    for name, row in side.rows.items():
        if base.rows.get(name, row) != row:
            old, new = base.cells(base.rows[name]), side.cells(row)
            for column in (c for c in columns if old[c] != new[c]):
                has_respelled |= is_respelled(old[column], new[column])
                is_same_number = is_respelled(old[column], new[column], is_saved=True)
                if is_same_number and has_spare_zeros(old[column]):
                    dropped[column] += 1
    if not dropped:
        return set()
    for name, row in side.rows.items():
        if name in base.rows:
            old, new = base.cells(base.rows[name]), side.cells(row)
            kept = (c for c in columns if bare(old[c]) == bare(new[c]))
            columns -= {c for c in kept if has_spare_zeros(old[c])}
    is_saved = has_respelled or any(dropped[column] > 1 for column in columns)
    return columns if is_saved else set()


def new_values_in_dropped_columns(
    tables: Versions[KeyedTable], columns: list[Column]
) -> dict[Column, set[RowName]]:
    """Return the columns that the result lacks, although a side has written in or renamed them.

    Each comes with the rows of its new values. New rows may repeat the value that all rows had, or
    continue the index of pandas.
    """
    base, at_stake = tables.base, {}
    for side, other in permutations(tables.heads):
        if lost := set(side.columns).difference(columns):
            written = _written(lost, base=base, side=side)
            kept = side.rows.keys() & base.rows
            for column, names in written.items():
                is_filled_in = kept and kept.isdisjoint(names) and base.is_filler(column)
                if not (is_filled_in and side.is_filler(column)) or _may_live_on(base, other):
                    at_stake[column] = names
            at_stake |= {column: written[column] for column in _renamed(side) & lost}
    return at_stake


def check_guessed_header(tables: Versions[KeyedTable]) -> None:
    """Raise InvalidDocument if the first rows differ, and may be a title or data instead of names.

    Only a declared key proves that a table starts with a header.
    """
    base = tables.base
    if len(base.columns) == 1:
        raise InvalidDocument("there may be columns that the first line doesn't show")
    sides = [side for side in tables.heads if side.names != base.names]
    if sides and _has_a_name_as_a_value(tables):
        raise InvalidDocument("the name of a column is also one of its values")
    for side in sides:
        have_names = names_all_columns(base) and names_all_columns(side)
        if len(side.names) != len(base.names) and not have_names:
            raise InvalidDocument("the width changed, and some names are empty or repeated")


def follow_moved_names(tables: Versions[KeyedTable]) -> None:
    """Match columns by position if a side gave cells other names, as when it corrects `lat,lon`.

    Call this before the rows are matched. Raises InvalidDocument if positions can't tell either.
    """
    base = tables.base
    for side, other in permutations(tables.heads):
        if side.names != base.names and _moves_only_names(base, side):
            keeps_positions = len(side.names) == len(base.names) and other.names == base.names
            if not keeps_positions or any(side.key_of(r) != base.key_of(r) for r in side.body):
                raise InvalidDocument("a side moved names without their cells")
            side.columns = list(base.columns)


def _moves_only_names(base: KeyedTable, side: KeyedTable) -> bool:
    """Return whether a row has kept its cells in their order, but they now have other names."""
    old_order = [column for column in base.columns if column in side.columns]
    new_order = [column for column in side.columns if column in base.columns]
    untouched = set(base.body).intersection(side.body)
    if any(base.values(row, old_order) != side.values(row, old_order) for row in untouched):
        return True
    if old_order == new_order:
        return False
    # A column that comes or goes leaves no row untouched, so we also compare without it.
    old_rows = {base.values(row, old_order) for row in base.body}
    return any(
        side.values(row, new_order) in old_rows and side.values(row, old_order) not in old_rows
        for row in side.body
    )


def _has_a_name_as_a_value(tables: Versions[KeyedTable]) -> bool:
    names = {(n, name) for table in tables for n, (name, _) in enumerate(table.columns) if name}
    rows = {row for table in tables for row in table.body}
    return any(not names.isdisjoint(enumerate(tables.base.dialect.cells(row))) for row in rows)


def names_all_columns(table: KeyedTable) -> bool:
    """Return whether all names in the header differ, and none but the first is empty.

    Trailing separators don't count, as long as no row has a value after them.
    """
    names = list(table.names)
    while names and not names[-1]:
        names.pop()
    if len(names) < len(table.names) and any(
        any(table.dialect.cells(row)[len(names) :]) for row in table.body
    ):
        return False
    return len(set(names)) == len(names) and all(names[1:])


def undo_doubtful_renames(tables: Versions[KeyedTable]) -> None:
    """Take a rename for a new column, if it may be one, and the other side wrote in the old one.

    Ann drops `newsletter` and adds `admin`, which are both 0 in most rows. If that passed for a
    rename, Bob's subscription would make him an admin. So disputes.py asks about `newsletter`.
    """
    doubted = [_doubtful_renames(tables.base, *pair) for pair in permutations(tables.heads)]
    for side, columns in zip(tables.heads, doubted, strict=True):
        if columns:
            named = zip(side.columns, KeyedTable(side.header, preamble=b"").columns, strict=True)
            side.columns = [name if column in columns else column for column, name in named]


def _doubtful_renames(base: KeyedTable, side: KeyedTable, other: KeyedTable) -> set[Column]:
    own, rival = (
        dict(zip(each.columns, map(str.casefold, each.names), strict=True))
        for each in (side, other)
    )
    renamed = _renamed(side).intersection(other.columns) - _with_moved_names(base, side)
    columns = sorted(column for column in renamed if own[column] != rival[column])
    if not columns:
        return set()
    old, new = values_by_column(base, columns, side), values_by_column(side, columns, base)
    doubtful = {column for column in columns if not _is_same_column(old[column], new[column])}
    # A new row that repeats the only value of a column fits, whichever column that is now.
    now = (other.values(row, columns) for row in other.body if bytes.strip(row))
    values = {cell for row in now for cell in zip(columns, map(plain, row), strict=True)}
    doubtful &= {c for c, value in values if old[c] != new[c] or value not in old[c][:1]}
    return set(_written(doubtful, base=base, side=other))


def _is_same_column(old: Cells, new: Cells) -> bool:
    """Return whether the values agree in a way that those of two flags wouldn't by chance."""
    if old == new:
        return len(set(old)) > 1 or len(old) < 2
    [(usual, _)] = Counter(old).most_common(1)
    rare = [pair for pair in zip(old, new, strict=True) if pair != (usual, usual)]
    kept = [before for before, after in rare if before == after]
    return len(set(kept) - {b""}) > 1 and 4 * len(kept) >= 3 * len(rare)


def rows_in_unclear_columns(tables: Versions[KeyedTable]) -> Iterator[RowName]:
    """Yield the rows in which a side wrote under a name that may mean another column to the other.

    Raises InvalidDocument if it has changed the columns itself.
    """
    base = tables.base
    for side, other in permutations(tables.heads):
        if unclear := _unclear_columns(base, side) | _with_moved_names(base, side):
            if other.names != base.names:
                raise InvalidDocument("a side gave the name of one column to another")
            shared = unclear.intersection(base.columns, side.columns)
            own, rival = (_written(shared, base=base, side=each) for each in (side, other))
            for column in shared:  # Cells that both have written are in conflict anyway.
                yield from rival[column] - own[column]


def _with_moved_names(base: KeyedTable, side: KeyedTable) -> set[Column]:
    """Return the columns that `follow_moved_names` has found under the name of another one."""
    if side.columns != base.columns:
        return set()
    names = zip(base.columns, base.names, side.names, strict=True)
    return {c for c, old, new in names if old != new and (new in base.names or old in side.names)}


def _unclear_columns(old: KeyedTable, new: KeyedTable) -> set[Column]:
    """Return the columns whose name may mean another column in each version."""
    shared = set(old.columns) & set(new.columns)
    names = {name for name, _ in set(old.columns) ^ set(new.columns) if (name, 0) in shared}
    if any(before != after for before, after in zip(old.columns, new.columns, strict=False)):
        if [c for c in old.columns if c in shared] != [c for c in new.columns if c in shared]:
            names |= {name for name, number in shared if number}
        owners = by_unique_values(values_by_column(old, old.columns, new))
        for values, column in by_unique_values(values_by_column(new, new.columns, old)).items():
            if owners.get(values, column) != column:
                names |= {column[0], owners[values][0]}
    return {column for column in (*old.columns, *new.columns) if column[0] in names}


def _written(
    columns: set[Column], *, base: KeyedTable, side: KeyedTable
) -> defaultdict[Column, set[RowName]]:
    """Return those `columns` in which a side has new values, each with the names of these rows."""
    saved = saved_columns(base, side)
    written = defaultdict(set)
    for name, row in side.rows.items():
        old, new = base.cells(base.rows.get(name, b"")), side.cells(row)
        for column in columns:
            if not is_respelled(old.get(column, b""), new[column], is_saved=column in saved):
                written[column].add(name)
    return written


def _renamed(side: KeyedTable) -> set[Column]:
    """Return the columns that a side has renamed. They go by their old names."""
    names = side.dialect.cells(side.header)
    return {column for column, name in zip(side.columns, names, strict=True) if column[0] != name}


def _may_live_on(base: KeyedTable, dropper: KeyedTable) -> bool:
    """Return whether dropped values may now be in another column, as a surname in `name`.

    The signs are a new column, or other values in most rows.
    """
    if set(dropper.columns) - set(base.columns):
        return True
    old, new = (_distinct_values(table, dropper.columns) for table in (base, dropper))
    return min(len(old - new), len(new - old)) > len(old & new)


def _distinct_values(table: KeyedTable, columns: Iterable[Column]) -> set[Cells]:
    return {tuple(map(plain, table.values(row, columns))) for row in table.body}
