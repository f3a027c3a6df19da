"""Show changes in tables to people: the key of the row, the column, and the values."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from pyvcs.cli.format.colour import Paint
from pyvcs.merge.table.cell_text import cell_text
from pyvcs.path_text import printable

if TYPE_CHECKING:
    from pyvcs.merge.display.dropped_cells import DroppedCells
    from pyvcs.merge.display.table_diff import TableDiff


def table_lines(diff: TableDiff, paint: Paint) -> Iterator[str]:
    """Yield a line for each changed column and cell, and for each added or removed row."""

    def row_name(key: Iterable[bytes]) -> str:
        return paint("location", ",".join(map(_text, key)))

    def change(before: bytes | None, after: bytes | None) -> str:
        old = [] if before is None else [paint("removed", _text(before))]
        new = [] if after is None else [paint("added", _text(after))]
        return " -> ".join(old + new)

    for before, after in diff.columns:
        sign = "+" if before is None else "-" if after is None else "~"
        yield f"{sign} column {change(before, after)}"
    for what in diff.moved:
        yield f"> the {what} are in another order"
    for row_count, key, cell in diff.bulk:
        rows = f"{row_count:,} of {diff.shared_rows:,} rows"
        example = f"{row_name(key)}: {change(cell.before, cell.after)}"
        yield f"~ column {_text(cell.title)} changed in {rows}, such as {example}"
    for row in diff.rows:
        start = f"{row.sign} {row_name(row.key)}"
        cells = [(_text(cell.title), cell.before, cell.after) for cell in row.cells]
        if row.sign == "~":
            yield from (f"{start} {name}: {change(old, new)}" for name, old, new in cells)
        else:
            values = (f" {name}: {change(old or None, new or None)}" for name, old, new in cells)
            yield start + ",".join(values)


def dropped_lines(rows: Iterable[DroppedCells]) -> Iterator[str]:
    """Yield a line for each cell that a side drops, as in `K-17 price: 12 -> 14`."""
    for key, cells in rows:
        for cell in cells:
            change = f"{_text(cell.before)} -> {_text(cell.after)}"
            yield f"{','.join(map(_text, key))} {_text(cell.title)}: {change}"


def _text(cell: bytes) -> str:
    return printable(cell_text(cell))
