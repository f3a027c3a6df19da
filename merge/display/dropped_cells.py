"""Find the edits of a table that are lost if you take one side of a conflict.

Without a key, each side of a conflict is a whole row, so it lacks the other side's edits even in
the cells that it hasn't changed itself.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.table_diff import CellChange
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.keyed_table import KeyedTable, match_rows


class DroppedCells(NamedTuple):
    """The changes of one row that a side lacks. The `row` is named by its key or first cell."""

    row: Cells
    cells: tuple[CellChange, ...]


def dropped_cells(
    *, base: bytes, taken: bytes, others: Sequence[bytes], key: Sequence[str] = ()
) -> list[DroppedCells]:
    r"""Return the cells that `others` have changed, but the `taken` side has left as they were.

    Each version is a header and the rows of one conflict. Several rows are matched by `key`.

    >>> base, taken, other = (b"id,m,n\n" + row for row in (b"a,1,1\n", b"a,2,1\n", b"a,3,4\n"))
    >>> [(row, cell.title) for row, [cell] in dropped_cells(base=base, taken=taken, others=[other])]
    [((b'a',), b'n')]
    """
    try:
        tables = [KeyedTable(text, key) for text in (base, taken, *others)]
    except InvalidDocument:
        return []
    old, kept, *_ = tables
    columns = [column for column in old.columns if column in kept.columns]
    dropped = []
    for rows in _versions_of_rows(tables):
        before, ours = old.values(rows[0], columns), kept.values(rows[1], columns)
        changes = {
            CellChange(column, column[0], old_value, new_value): None
            for table, row in zip(tables[2:], rows[2:], strict=True)
            for column, old_value, own, new_value in zip(
                columns, before, ours, table.values(row, columns), strict=True
            )
            if row and column in table.columns and own == old_value != new_value
        }
        if changes:
            dropped.append(DroppedCells(old.key_of(rows[0]) or before[:1], tuple(changes)))
    return dropped


def _versions_of_rows(tables: Sequence[KeyedTable]) -> Iterator[list[bytes]]:
    """Yield each row of the first two tables as all have it. It is empty where it was deleted."""
    old, kept, *others = tables
    if len(old.body) == len(kept.body) == 1 and all(len(table.body) <= 1 for table in others):
        yield [b"".join(table.body) for table in tables]  # A side may have changed a guessed key.
    elif old.key:
        match_rows(*tables)
        for name in filter(kept.rows.__contains__, old.rows):
            yield [table.rows.get(name, b"") for table in tables]
