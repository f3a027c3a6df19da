"""Split a CSV or TSV file into rows and cells.

The module `csv` won't do: it doesn't keep the bytes of a row, and any code in the process can
change its limits. Here, every text is a valid table.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TypeAlias

from pyvcs.merge.text.lines import LF, line_ending

Rows: TypeAlias = Sequence[bytes]
"""Rows with their line endings. A row has several lines if a quoted cell has a line break."""

Cells: TypeAlias = tuple[bytes, ...]
"""The cells of a row, without the quotes and spaces around them. There is at least one."""

Table: TypeAlias = Sequence[Cells]

_DELIMITERS = (b"\t", b";", b",")
"""The first one wins a tie, because it is the least likely to be part of a column's name."""

_QUOTED = rb'"[^"]*+(?>""[^"]*+)*+"'


class Dialect:
    r"""The delimiter and the line ending of a table, as its first line shows them.

    >>> dialect = Dialect(b"id;name\n")
    >>> [dialect.cells(row) for row in dialect.rows(b'1;"ash;\nold"\n2;elm')]
    [(b'1', b'ash;\nold'), (b'2', b'elm')]
    """

    def __init__(self, first_line: bytes) -> None:
        delimiter = max(_DELIMITERS, key=re.sub(_QUOTED, b"", first_line).count)
        # Quotes only count if they enclose a whole cell. TSV often has others, as in `12" pipe`.
        cell = rb"(?>%b(?=%b|\r?\n|\Z)|[^%b\n]*+)" % (_QUOTED, delimiter, delimiter)
        self._delimiter = delimiter
        self._newline = line_ending(first_line) or LF
        self._cell = re.compile(rb"%b(%b)" % (delimiter, cell))
        self._row = re.compile(rb'[^"\n]*+\n|%b(?>%b%b)*+\r?\n' % (cell, delimiter, cell))

    def rows(self, text: bytes) -> Rows:
        """Return the rows of a text. The last one gets a line ending if it has none."""
        return self._row.findall(text if text.endswith(LF) else text + self._newline)

    def cells(self, row: bytes) -> Cells:
        """Return the cells of a row, which may lack its line ending."""
        if b'"' in row:
            cells = self._cell.findall(self._delimiter + row)
        else:
            cells = row.split(self._delimiter)
        return tuple([cell.strip(b'" \r\n') for cell in cells])
