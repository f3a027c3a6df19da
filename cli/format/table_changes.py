"""Show changes in tables to people: the key of the row, the column, and the values."""

import json
from collections.abc import Iterable, Iterator, Sequence

from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.text import MAX_SHOWN_LENGTH, excerpt
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, ConflictSide, OpenConflict
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.table.cell_text import cell_text
from pyvcs.paths.path_text import printable
lazy from pyvcs.merge.conflicts.conflict_file import ConflictFile
lazy from pyvcs.merge.conflicts.row_hunks import hunks_at_the_top
lazy from pyvcs.merge.conflicts.table_causes import TableCauses
lazy from pyvcs.merge.display.dropped_cells import DroppedCells
lazy from pyvcs.merge.display.table_diff import TableDiff, compare_tables
lazy from pyvcs.merge.table.dialect import Dialect
lazy from pyvcs.merge.table.guess_key import key_for_diff
lazy from pyvcs.merge.table.keyed_table import KeyedTable
lazy from pyvcs.merge.text.conflict_markers import Text

MAX_ROWS = 20
"""Whole rows to print for one table."""

MAX_NARROW_COLUMNS = 10
"""In a wider table, whole rows would bury the cells of a conflict."""

_START_LENGTH = 80


def table_lines(diff: TableDiff, paint: Paint, *, in_full: bool = False) -> Iterator[str]:
    """Yield a line for each changed column and cell, and for each added or removed row.

    Huge cells are shortened, unless you ask for them `in_full`.
    """

    def text(cell: bytes, unlike: bytes | None = None) -> str:
        return printable(cell_text(cell)) if in_full else shown_cell(cell, unlike)

    def row_name(key: Iterable[bytes]) -> str:
        return paint("location", ",".join(map(text, key)))

    def change(before: bytes | None, after: bytes | None) -> str:
        old = [] if before is None else [paint("removed", text(before, after))]
        new = [] if after is None else [paint("added", text(after, before))]
        return " -> ".join(old + new)

    for what, (was, now) in diff.form.items():
        yield f"~ {what} {json.dumps(was.decode())} -> {json.dumps(now.decode())}"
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


def without_undisputed_cells(diff: TableDiff, diffs: Sequence[TableDiff]) -> TableDiff:
    """Reduce a removed row to its key, and a new one to the cells in which the `diffs` differ."""
    added = (
        {(row.key, cell) for row in each.rows if row.sign == "+" for cell in row.cells}
        for each in diffs
    )
    agreed = set.intersection(*added)
    rows = []
    for row in diff.rows:
        cells = () if row.sign == "-" else row.cells
        rows.append(row._replace(cells=tuple(c for c in cells if (row.key, c) not in agreed)))
    return diff._replace(rows=rows)


def row_lines(header: bytes, rows: Sequence[bytes]) -> Iterator[str]:
    """Yield some whole rows below their header, as the file has them. Huge cells are shortened."""
    dialect = Dialect(header)
    for row in (header, *rows[:MAX_ROWS]):
        cells = (
            cell.decode("utf-8-sig", "backslashreplace") for cell in dialect.spelled_cells(row)
        )
        text = dialect.delimiter.decode().join(map(_start_if_huge, cells))
        yield from (f"| {printable(line.expandtabs())}" for line in text.splitlines())
    if len(rows) > MAX_ROWS:
        yield f"and {len(rows) - MAX_ROWS} more"


def _start_if_huge(cell: str) -> str:
    return cell if len(cell) <= MAX_SHOWN_LENGTH else f"{cell[:_START_LENGTH]}..."


def dropped_lines(rows: Iterable[DroppedCells]) -> Iterator[str]:
    """Yield a line for each cell that a side drops, as in `K-17 price: 12 -> 14`."""
    for key, cells in rows:
        for cell in cells:
            change = (
                f"{shown_cell(cell.before, cell.after)} -> {shown_cell(cell.after, cell.before)}"
            )
            yield f"{','.join(map(shown_cell, key))} {shown_cell(cell.title)}: {change}"


def conflicts_in_text(path: bytes, text: Text) -> tuple[OpenConflict, ...]:
    """Return the blocks of a merged table as conflicts whose first side is ours."""
    file = _as_conflict_file(text)
    causes = TableCauses(file.parts)
    return tuple(OpenConflict(path, b"", file.form, h, find_cause=causes.of) for h in file.hunks)


def changes_in_conflicts(text: Text, side: int) -> list[str]:
    """Return what a side changes in the conflicts of a table, apart from what both agree on."""
    file = _as_conflict_file(text)
    table, with_header = KeyedTable(file.text_with({})), hunks_at_the_top(file)
    key, lines = key_for_diff(table), []
    for hunk in file.hunks:
        header = b"" if hunk in with_header else table.header
        base = header + hunk.base
        ours, theirs = (compare_tables(base, header + rows, key) for rows in hunk.contents)
        if not (key and ours and theirs):
            return []
        lines += own_lines((ours, theirs)[side], (ours, theirs))
    return lines


def rows_in_conflicts(text: Text, side: int) -> list[str]:
    """Return the header of a table, and the row that a side has at each conflict of one row."""
    file = _as_conflict_file(text)
    table = KeyedTable(file.text_with_side(side))
    sides = (hunk.contents[side] for hunk in file.hunks)
    rows = [row for row in sides if row not in table.header and len(table.dialect.rows(row)) == 1]
    return list(row_lines(table.header, rows)) if rows else []


def _as_conflict_file(text: Text) -> ConflictFile:
    parts: list[bytes | ConflictHunk] = []
    for index, part in enumerate(text):
        if isinstance(part, bytes):
            parts.append(part)
        else:
            base = b"".join(part.base.lines if part.base else ())
            sides = tuple(map(ConflictSide, part.contents))
            parts.append(
                ConflictHunk(str(index), ConflictKind.CONTENTS, base, sides, sides[0].content)
            )
    return ConflictFile(ConflictForm.LINES, tuple(parts))


def shown_cell(cell: bytes, unlike: bytes | None = None) -> str:
    """Return a cell for a line of output. Of a huge one, show where it is `unlike` another."""
    if len(cell) <= MAX_SHOWN_LENGTH:
        return printable(cell_text(cell))
    text, other = (each.decode(errors="backslashreplace") for each in (cell, unlike or b""))
    return printable(cell_text(excerpt(text, unlike=other).encode()))
