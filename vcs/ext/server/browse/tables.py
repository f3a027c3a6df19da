"""Read CSV and TSV files as tables. Where a function returns None, the page shows the text."""

from __future__ import annotations

import csv
import io
from dataclasses import dataclass

from pyvcs.merge.file_format import format_of
from pyvcs.merge.table.dialect import guess_delimiter

MAX_BYTES = 1024 * 1024
"""The largest file that is read as a table."""


@dataclass(frozen=True, slots=True)
class Row:
    """A row of a table: the number of its first line, its text in the file, and its cells."""

    line: int
    text: str
    cells: tuple[str, ...]


def read_table(path: bytes, content: bytes) -> list[Row] | None:
    r"""Return the rows of a CSV or TSV file. The first one has the names of the columns.

    Returns None for any other file, and for one that is too large, isn't UTF-8, has a misplaced
    quote, or has rows of different lengths. An empty line is a row without cells.

    >>> [row.cells for row in read_table(b"menu.csv", b'name;price\n"Tea; hot";2,50\n')]
    [('name', 'price'), ('Tea; hot', '2,50')]
    """
    if format_of(path) != "table" or len(content) > MAX_BYTES:
        return None
    try:
        rows = _rows(content.decode("utf-8-sig"), guess_delimiter(content).decode())
    except (UnicodeDecodeError, csv.Error):
        return None
    widths = {len(row.cells) for row in rows if row.cells}
    return rows if len(widths) == 1 and rows[0].cells else None


def _rows(text: str, delimiter: str) -> list[Row]:
    lines = io.StringIO(text, newline="\n").readlines()
    reader = csv.reader(lines, delimiter=delimiter, strict=True)
    rows = []
    start = 0
    for cells in reader:
        rows.append(Row(start + 1, "".join(lines[start : reader.line_num]), tuple(cells)))
        start = reader.line_num
    return rows
