"""Read CSV and TSV files as tables. Where a function returns None, the page shows the text."""

from codecs import BOM_UTF8
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from pyvcs.merge.file_format import format_of
from pyvcs.merge.table.dialect import dialect_of, unquoted, without_ending
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import text_of
from pyvcs.merge.table.preamble import split_preamble
from pyvcs.merge.text.lines import LF

MAX_BYTES = 1024 * 1024
"""The largest file that is read as a table."""

_CHECKED_ROWS = 50


@dataclass(frozen=True, slots=True)
class Row:
    """A row of a table: the number of its first line, its bytes in the file, and its cells."""

    line: int
    content: bytes
    cells: tuple[str, ...]


def read_table(path: bytes, content: bytes, key: Sequence[str] = ()) -> list[Row] | None:
    r"""Return the rows of a CSV or TSV file, from the one with the names of the columns on.

    Returns None for any other file, and for one that is too large, has a misplaced quote, or has
    rows of different lengths. An empty line is a row without cells.

    >>> [row.cells for row in read_table(b"menu.csv", b'name;price\n"Tea; hot";2,50\n')]
    [('name', 'price'), ('Tea; hot', '2,50')]
    """
    if format_of(path) != "table" or len(content) > MAX_BYTES:
        return None
    rows = _rows(content, key)
    if rows is None:
        return None
    widths = {len(row.cells) for row in rows if row.cells}
    return rows if len(widths) == 1 and rows[0].cells else None


def header_of(path: bytes, content: bytes) -> Row | None:
    """Return the first row that `read_table` would. Of a long table, this checks only both ends."""
    if format_of(path) != "table":
        return None
    preamble, table = split_preamble(content)
    rows = list(dialect_of([table]).rows(table))
    del rows[_CHECKED_ROWS:-_CHECKED_ROWS]
    found = read_table(path, preamble + b"".join(rows))
    return found[0] if found else None


def rows_below(header: Row, path: bytes, lines: bytes) -> list[Row] | None:
    """Return the rows in some lines of a table, or None if they don't fit its columns."""
    rows = read_table(path, header.content + lines)
    return None if rows is None else rows[1:]


def _rows(content: bytes, key: Sequence[str]) -> list[Row] | None:
    """Do `read_table` for a table whose rows may have different lengths."""
    preamble, table = split_preamble(content, key)
    if not table:
        return None
    dialect = dialect_of([table])
    rows = []
    line = preamble.count(LF) + 1
    for row in dialect.rows(table.removeprefix(BOM_UTF8)):
        spelled = dialect.spelled_cells(row)
        if any(map(_is_malformed, spelled)):
            return None
        cells = [text_of(unquoted(cell)) for cell in spelled] if without_ending(row) else []
        rows.append(Row(line, row, tuple(cells)))
        line += row.count(LF)
    return rows


def overlong_row_warning(path: bytes, *, before: bytes, after: bytes) -> str:
    r"""Describe a row that an edit of a table has left with too many cells, or return "".

    >>> overlong_row_warning(b"a.csv", before=b"name,fee\n", after=b"name,fee\ntea,2,50\n")
    'the row in line 2 has 3 cells, but the header has 2'
    """
    if format_of(path) != "table" or _changed_rows_fit(before, after):
        return ""
    old, new = _overlong_rows(before), _overlong_rows(after)
    if len(new) <= len(old):
        return ""
    known = {row.content for row, _ in old}
    row, width = next((each for each in new if each[0].content not in known), new[-1])
    return f"the row in line {row.line} has {len(row.cells)} cells, but the header has {width}"


def _changed_rows_fit(before: bytes, after: bytes) -> bool:
    """Return whether an edit keeps the header, and each row that it touches has its width."""
    old, new = KeyedTable(before), KeyedTable(after)
    gone, added = Counter(old.body), Counter(new.body)
    changed = (row for row, _ in gone.items() ^ added.items())
    cells = map(new.dialect.spelled_cells, changed)
    return old.header == new.header and all(
        len(row) == len(new.columns) and not any(map(_is_malformed, row)) for row in cells
    )


def _overlong_rows(content: bytes) -> list[tuple[Row, int]]:
    """Return the rows that have more cells than the header, each with the width of that."""
    rows = _rows(content, ()) or []
    return [(row, len(rows[0].cells)) for row in rows if len(row.cells) > len(rows[0].cells) > 0]


def _is_malformed(cell: bytes) -> bool:
    """Return whether a cell has a quote that doesn't enclose it, or a lone carriage return."""
    return unquoted(cell) == cell and (cell.startswith(b'"') or b"\r" in cell)
