"""Follow the columns of a table that have changed since its conflicts were stored."""

from collections.abc import Iterable

from pyvcs.errors import InvalidDocument
from pyvcs.merge.table.dialect import Rows, row_ending, unquoted
from pyvcs.merge.table.keyed_table import Column, KeyedTable, replaced_columns


def follow_renamed_columns(old: KeyedTable, new: KeyedTable) -> None:
    """Give the columns of `old` the names that they have in `new`."""
    for index, column in replaced_columns(new, old):
        # A renamed column has kept some values, unlike a new one that was inserted there.
        before, after = _values_in(old, old.columns[index]), _values_in(new, column)
        if before & after or before == after:
            old.columns[index] = column


def _values_in(table: KeyedTable, column: Column) -> set[bytes]:
    return {unquoted(table.cells(row)[column]) for row in table.body} - {b""}


class ColumnChange:
    """Translates the rows of an old version of a table to the columns of a new one, by their names.

    `old_rows` and `new_rows` have only the columns that both share, so you can compare them.
    """

    def __init__(self, old: KeyedTable, new: KeyedTable) -> None:
        self._old, self._new = old, new
        self._shared = [column for column in new.columns if column in old.columns]
        header = self._shared_cells(new, new.header)
        self.old_rows = [header, *map(self.narrowed, old.body)]
        self.new_rows = [header, *(self._shared_cells(new, row) for row in new.body)]

    def narrowed(self, row: bytes) -> bytes:
        """Return an old row with only the shared columns. A deletion stays b""."""
        return row and self._shared_cells(self._old, row)

    def applied(self, rows: bytes, *, now: bytes) -> bytes:
        """Return old rows with the new columns, whose cells come from the new row `now`."""
        if not rows:
            return rows
        new_cells = self._new.cells(now)
        result = b""
        for row in self._old.dialect.rows(rows):
            cells = new_cells | self._old.cells(row)
            result += self._row_of(cells[column] for column in self._new.columns)
        return result

    def removes_a_difference(self, rows: Iterable[bytes]) -> bool:
        """Return whether some old rows differ in a column that the new version lacks."""
        removed = [column for column in self._old.columns if column not in self._shared]
        return len({self._old.values(row, removed) for row in rows if row}) > 1

    def _shared_cells(self, table: KeyedTable, row: bytes) -> bytes:
        cells = table.cells(row)
        return self._row_of(cells[column] for column in self._shared)

    def _row_of(self, cells: Iterable[bytes]) -> bytes:
        return self._new.dialect.delimiter.join(cells) + row_ending(self._new.header)


def column_change(old_rows: Rows, new_rows: Rows) -> ColumnChange | None:
    """Return how columns were added, removed or moved, or None if each is still in its position.

    Raises InvalidDocument if the columns have changed, and a row has cells that belong to none.
    """
    if old_rows[0] == new_rows[0]:
        return None
    old, new = KeyedTable(b"".join(old_rows)), KeyedTable(b"".join(new_rows))
    follow_renamed_columns(old, new)
    if old.columns == new.columns:
        return None
    change = ColumnChange(old, new)

    def count_equal(some: Rows, others: Rows) -> int:
        filled = filter(any, map(new.dialect.values, some[1:]))
        return len(set(filled).intersection(map(new.dialect.values, others[1:])))

    if count_equal(old_rows, new_rows) > count_equal(change.old_rows, change.new_rows):
        return None  # The other rows haven't followed the first one, so that is no header.
    if old.has_surplus_cells() or new.has_surplus_cells():
        raise InvalidDocument("the columns changed, and a row has more cells than the header")
    return change
