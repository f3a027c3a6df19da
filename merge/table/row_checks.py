"""Detect when merging a table without a key would break an invariant, such as unique ids.

Each check stands alone, and looks only at values, never at the names of columns. Most run only if
the lines conflict. docs/reference/limits.md has examples of what they miss.
"""

import re
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator
from contextlib import suppress
from itertools import permutations, zip_longest

from pyvcs.errors import InvalidDocument
from pyvcs.merge.table.by_content import (
    DATE_OR_TIME,
    ENOUGH_ROWS,
    HEADINGS,
    MOST,
    NEARLY_ALL,
    RowsByContent,
)
from pyvcs.merge.table.dialect import Cells, Table
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows
from pyvcs.merge.table.row_order import depth_of

DIGIT = re.compile(rb"\d")

_GRID_CELL = re.compile(rb".|-?[\d.,]*")
_NUMBER = re.compile(rb"\W{0,4}\d")
_MIN_IDS = 3
"""Fewer first cells differ by chance."""


def checked(matching: RowsByContent) -> RowsByContent:
    """Put rows that may not fit in conflict. Raises InvalidDocument if rows aren't independent."""
    matching.oppose(rows_with_one_id(matching))
    for side, other in permutations(matching.tables.heads):
        new = set(other).difference(matching.tables.base, side)
        if new and _converts_a_column(matching, side, other):
            matching.doubt(name for name in new if any(matching.cells(other[name])))
    if rows_depend_on_each_other(matching):
        raise InvalidDocument("the rows seem to depend on each other")
    return matching


def rows_with_one_id(matching: MatchedRows) -> Iterator[tuple[Hashable, Hashable]]:
    """Yield a row of ours and one of theirs if each is the only one in its side with some id."""
    tables = matching.tables
    ours, theirs = (
        {n: matching.cells(row) for n, row in matching.written(side).items() if row != other.get(n)}
        for side, other in permutations(tables.heads)
    )
    width = min(max(map(len, rows.values()), default=0) for rows in (ours, theirs))
    groups = [slice(0, 2), slice(0, 3), slice(1, None)] if width > 2 else []
    for part in (*(slice(n, n + 1) for n in range(width)), *groups):
        mine, yours = ({_value(row[part]): n for n, row in t.items()} for t in (ours, theirs))
        in_both = filter(None, mine.keys() & yours.keys())
        shared = [value for value in in_both if mine[value] != yours[value]]
        if not shared or _all_repeat(shared, _column(matching, tables.ours, part)):
            continue
        columns = [Counter(_column(matching, side, part)) for side in tables.heads]
        rows = min(column.total() for column in columns)
        distinct = min(len(column) / column.total() for column in columns)
        for value in shared:
            pair = ours[mine[value]], theirs[yours[value]]
            if columns[0][value] == columns[1][value] == 1 and _is_id(part, pair, rows, distinct):
                yield mine[value], yours[value]


def new_rows_with_one_number(matching: MatchedRows) -> Iterator[tuple[Hashable, Hashable]]:
    """Yield a new row of each side if both have taken one id, such as 17 or K-17.

    Git merges such rows if they are far apart, so we want more proof than `rows_with_one_id`: each
    version's first cells all differ and all have a digit, and they are no dates or times.
    """
    ids = matching.tables.map(
        lambda table: [(matching.cells(row)[0], n) for n, row in table.items() if bytes.strip(row)]
    )
    base, ours, theirs = ids.map(dict)
    if len(base) < _MIN_IDS or any(len(dict(own)) < len(own) for own in ids):
        return
    if all(DIGIT.search(each) and not DATE_OR_TIME.match(each) for each in base):
        for taken in (ours.keys() & theirs.keys()) - base.keys():
            if matching.tables.ours[ours[taken]] != matching.tables.theirs[theirs[taken]]:
                yield ours[taken], theirs[taken]


def _column(matching: MatchedRows, table: NamedRows, part: slice) -> Iterator[bytes]:
    """Yield the values that the rows have in some cells, except empty ones."""
    return filter(None, (_value(matching.cells(row)[part]) for row in table.values()))


def _all_repeat(values: Iterable[bytes], column: Iterable[bytes]) -> bool:
    """Return whether a column has each value several times. Its first rows usually show that."""
    pending = set(values)
    seen = set()
    for value in column:
        if value in seen:
            pending.discard(value)
        if not pending:
            return True
        seen.add(value)
    return False


def _is_id(part: slice, pair: tuple[Cells, Cells], rows: int, distinct: float) -> bool:
    """Judge the cells that two rows share. In so many `rows`, this fraction of them is distinct."""
    shared = list(filter(None, pair[0][part]))
    if part.stop is None:  # Each side may have given the same event a number of its own.
        return distinct >= NEARLY_ALL and len(shared) > 2
    if DATE_OR_TIME.match(shared[0]):  # People who write at the same time often share that.
        is_series = rows > ENOUGH_ROWS or _without_numbers(pair[0]) == _without_numbers(pair[1])
        return part.start == 0 and distinct == 1 and is_series
    if part.stop == 1:
        return distinct >= MOST
    return distinct >= NEARLY_ALL and (part.start == 0 or rows > ENOUGH_ROWS)


def _value(cells: Cells) -> bytes:
    """Return some cells of a row as they compare: in lowercase, and b"" if all are empty."""
    return bytes.lower(b"\0".join(cells).rstrip(b"\0"))


def _without_numbers(row: Cells) -> bytes:
    return _value(row).translate(None, b"0123456789.,-")


def rows_depend_on_each_other(matching: RowsByContent) -> bool:
    """Return whether one side's changes seem to make rows of the other side wrong."""
    for side, other in permutations(matching.tables.heads):
        for check in (_renumbers_rows, _removes_a_heading):
            if check(matching, side, other):
                return True
    return _agree_on_a_total(matching) or shifts_a_grid(matching)


def _converts_a_column(matching: MatchedRows, side: NamedRows, other: NamedRows) -> bool:
    """Return whether `side` changed a column in most rows, and `other` didn't do the same.

    New rows may then have the old unit or layout. Only changed numbers and moved cells count.
    """
    base = matching.tables.base
    counts: Counter[int] = Counter()
    for name, row in matching.written(side).items():
        before, after = matching.cells(base.get(name, row)), matching.cells(row)
        pairs = enumerate(zip_longest(before, after, fillvalue=b""))
        changed = {n: (old, new) for n, (old, new) in pairs if old != new}
        if row != other.get(name):
            gone = {old for old, _ in changed.values() if old}
            has_moved = any(new in gone for _, new in changed.values())
            counts.update(n for n in changed if has_moved or _is_another_number(*changed[n]))
    return any(count >= max(2, MOST * len(base)) for count in counts.values())


def _is_another_number(old: bytes, new: bytes) -> bool:
    """Return whether a number has changed by more than rounding."""
    with suppress(ValueError):
        return abs(float(old) - float(new)) > 0.501 * 0.1 ** len(new.partition(b".")[2])
    return old != new and bool(_NUMBER.match(old))


def _renumbers_rows(matching: RowsByContent, side: NamedRows, other: NamedRows) -> bool:
    """Return whether `side` renumbered rows, so that edits by `other` may hit the wrong ones."""
    base = matching.tables.base
    gone, added = (
        [row for row in map(matching.cells, rows) if bytes.isdigit(row[0])]
        for rows in (
            {*base.values()} - {*side.values()},
            {*side.values()} - {*base.values(), *other.values()},
        )
    )
    if gone and _moves_to_another_number(matching, gone, added):
        return True
    if not is_renumbered(gone, added):
        return False
    names = {matching.cells(row)[1:2] for row in base.values()}
    return len(names) >= NEARLY_ALL * len(base)  # Otherwise, they may be states that rows pass on.


def _moves_to_another_number(matching: RowsByContent, gone: Table, added: Table) -> bool:
    """Return whether a row, known by all its other cells, took the number of another old row.

    To rule out chance, these must be several cells, which no other row had. If a side added a
    column, any match counts, because its values would silently end up in the wrong rows.
    """
    counts = Counter(matching.cells(row)[1:] for row in matching.tables.base.values())
    old_numbers = {row[0] for row in gone}
    old_rows = {row[1:] for row in gone if len(row) > 1}
    if not matching.has_new_columns:
        old_rows = {cells for cells in old_rows if len(cells) > 1 and counts[cells] == 1}
    return any(row[0] in old_numbers and row[1:] in old_rows for row in added)


def is_renumbered(base: Table, side: Table) -> bool:
    """Return whether a side gave the first cell of one row to another, known by its second cell.

    >>> is_renumbered([(b"1", b"dig"), (b"2", b"pour")], [(b"1", b"pour")])
    True
    """
    before, after = ({(row[0], row[1:2]) for row in table} for table in (base, side))
    old_numbers = {number for number, _ in before - after}
    old_names = {name for _, name in before - after}
    return any(number in old_numbers and name in old_names for number, name in after - before)


def _removes_a_heading(matching: MatchedRows, side: NamedRows, other: NamedRows) -> bool:
    """Return whether `side` removed the heading of a group to which `other` added rows."""
    base = matching.tables.base
    above: list[Cells] = []  # the rows right above that `side` has removed or edited
    for name, row in other.items():
        if row == base.get(name) != side.get(name):
            above.append(matching.cells(row))
        elif above:
            label = _label_of_group(matching.cells(row), above) if name not in base else ()
            if label and all(matching.cells(kept)[: len(label)] != label for kept in side.values()):
                return True
            above = []
    return False


def _label_of_group(row: Cells, above: Table) -> Cells:
    """Return the cells that a row's empty ones stand for, or its heading, if they are `above`."""
    depth = depth_of(row)
    for upper in reversed(above):
        if depth > 0 and upper[0]:
            return upper[:depth]
        if depth == 0 and upper[0].startswith(HEADINGS):
            return upper[:1]
    return ()


def _agree_on_a_total(matching: MatchedRows) -> bool:
    """Return whether both sides wrote the same new total in the last row.

    If each side adds 5 to a different row, they agree on a total that is 5 too low.
    """
    old, ours, theirs = (next(reversed(table.values()), b"") for table in matching.tables)
    if (
        ours != theirs
        or old in matching.tables.ours.values()
        or old in matching.tables.theirs.values()
    ):
        return False
    before, after = matching.cells(old), matching.cells(ours)
    return before[0] == after[0] and _without_numbers(before) == _without_numbers(after)


def shifts_a_grid(matching: MatchedRows) -> bool:
    """Return whether rows seem to move in a matrix or a map, where they are equal by chance."""
    base, *sides = matching.tables
    if any(len(side) != len(base) for side in sides) or all([*side] == [*base] for side in sides):
        return False
    rows = (row for table in matching.tables for row in table.values())
    return all(_GRID_CELL.fullmatch(cell) for row in rows for cell in matching.cells(row))
