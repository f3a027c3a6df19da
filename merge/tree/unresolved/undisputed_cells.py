"""Merge the cells of a row in conflict that nobody disputes, in a table without a key.

Ann and Bob disagree about a price, and Cid moves that product to another shelf. As a whole, his row
would be a third side, and choosing a price would drop the shelf. So all sides get the shelf first.
"""

from pyvcs.merge.conflicts.siblings import Siblings
from pyvcs.merge.table.cells import merge_by_value
from pyvcs.merge.table.dialect import Dialect, row_ending, unquoted
from pyvcs.merge.versions import Versions


def with_undisputed_cells(
    held: Versions[Siblings[bytes]], dialect: Dialect
) -> Versions[Siblings[bytes]]:
    """Merge each cell on which the sides within each version agree, and write it into all.

    Nothing changes if a version has deleted the row, because an edit must conflict with that.
    """
    contents = held.map(lambda version: list(filter(None, version.contents)))
    cells = {row: dialect.spelled_cells(row) for rows in contents for row in rows}
    is_ragged = len(set(map(len, cells.values()))) > 1
    if is_ragged or not all(version.now for version in held):
        return held
    undisputed = {}
    for column, now in enumerate(map(Versions, *(cells[version.now] for version in held))):
        ours, theirs = merge_by_value(now, now.map(unquoted))
        values = ({unquoted(cells[row][column]) for row in rows} for rows in contents)
        if ours == theirs and all(len(own) == 1 for own in values):
            undisputed[column] = ours

    def edited(row: bytes) -> bytes:
        own = (undisputed.get(column, cell) for column, cell in enumerate(cells.get(row, ())))
        return row and dialect.delimiter.join(own) + row_ending(row)

    def with_edits(version: Siblings[bytes]) -> Siblings[bytes]:
        shown = version.shown and edited(version.shown)
        return Siblings(edited(version.now), frozenset(map(edited, version.sides)), shown)

    return held.map(with_edits)
