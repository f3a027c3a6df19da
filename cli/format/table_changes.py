"""Show changes in tables to people: the key of the row, the column, and the values."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.text import MAX_SHOWN_LENGTH, excerpt
from pyvcs.merge.table.cell_text import cell_text
from pyvcs.path_text import printable

if TYPE_CHECKING:
    from pyvcs.merge.display.dropped_cells import DroppedCells
    from pyvcs.merge.display.table_diff import TableDiff
    from pyvcs.merge.text.conflict_markers import Text


def table_lines(diff: TableDiff, paint: Paint, *, in_full: bool = False) -> Iterator[str]:
    """Yield a line for each changed column and cell, and for each added or removed row.

    Huge cells are shortened, unless you ask for them `in_full`.
    """

    def text(cell: bytes, unlike: bytes | None = None) -> str:
        return printable(cell_text(cell)) if in_full else _text(cell, unlike)

    def row_name(key: Iterable[bytes]) -> str:
        return paint("location", ",".join(map(text, key)))

    def change(before: bytes | None, after: bytes | None) -> str:
        old = [] if before is None else [paint("removed", text(before, after))]
        new = [] if after is None else [paint("added", text(after, before))]
        return " -> ".join(old + new)

    for before, after in diff.columns:
        sign = "+" if before is None else "-" if after is None else "~"
        yield f"{sign} column {change(before, after)}"
    for what in diff.moved:
        yield f"> the {what} are in another order"
    for row_count, key, cell in diff.bulk:
        rows = f"{row_count:,} of {diff.shared_rows:,} rows"
        example = f"{row_name(key)}: {change(cell.before, cell.after)}"
        yield f"~ column {text(cell.title)} changed in {rows}, such as {example}"
    for row in diff.rows:
        start = f"{row.sign} {row_name(row.key)}"
        cells = [(text(cell.title), cell.before, cell.after) for cell in row.cells]
        if row.sign == "~":
            yield from (f"{start} {name}: {change(old, new)}" for name, old, new in cells)
        else:
            values = (f" {name}: {change(old or None, new or None)}" for name, old, new in cells)
            yield start + ",".join(values)


def own_lines(diff: TableDiff, diffs: Iterable[TableDiff], *, in_full: bool = False) -> list[str]:
    """Return the lines for what one side changes, apart from what all `diffs` agree on."""
    plain = Paint(is_on=False)
    # Cells that differ may look the same once they are shortened.
    agreed = set.intersection(*(set(table_lines(each, plain, in_full=True)) for each in diffs))
    whole, shown = table_lines(diff, plain, in_full=True), table_lines(diff, plain, in_full=in_full)
    return [line for full_line, line in zip(whole, shown, strict=True) if full_line not in agreed]


def dropped_lines(rows: Iterable[DroppedCells]) -> Iterator[str]:
    """Yield a line for each cell that a side drops, as in `K-17 price: 12 -> 14`."""
    for key, cells in rows:
        for cell in cells:
            change = f"{_text(cell.before, cell.after)} -> {_text(cell.after, cell.before)}"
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
        ours, theirs = (compare_tables(base, table.header + rows, key) for rows in block.contents)
        if not (key and ours and theirs):
            return []
        lines += own_lines((ours, theirs)[side], (ours, theirs))
    return lines


def _text(cell: bytes, unlike: bytes | None = None) -> str:
    """Return a cell for a line of output. Of a huge one, show where it is `unlike` another."""
    if len(cell) <= MAX_SHOWN_LENGTH:
        return printable(cell_text(cell))
    text, other = (each.decode(errors="backslashreplace") for each in (cell, unlike or b""))
    return printable(cell_text(excerpt(text, unlike=other).encode()))
