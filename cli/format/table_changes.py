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
    from pyvcs.merge.text.conflict_markers import Text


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


def changes_in_conflicts(text: Text, side: int) -> list[str]:
    """Return what a side changes in the conflicts of a table, apart from what both agree on."""
    # Most conflicts are not in tables.
    from pyvcs.merge.display.table_diff import compare_tables
    from pyvcs.merge.table.guess_key import key_for_diff
    from pyvcs.merge.table.keyed_table import KeyedTable

    table = KeyedTable(b"".join(p if isinstance(p, bytes) else p.contents[0] for p in text))
    key, lines = key_for_diff(table), []
    for block in (part for part in text if not isinstance(part, bytes)):
        base = table.header + b"".join(block.base.lines if block.base else ())
        diffs = [compare_tables(base, table.header + rows, key) for rows in block.contents]
        if not (key and diffs[0] and diffs[1]):
            return []
        changes = [list(table_lines(diff, Paint(is_on=False))) for diff in diffs if diff]
        lines += [line for line in changes[side] if line not in changes[1 - side]]
    return lines


def _text(cell: bytes) -> str:
    return printable(cell_text(cell))
