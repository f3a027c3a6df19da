"""Address the rows and cells of a table by pointers, as if it were an object of objects.

`/K-17` is the row with that key, and `/K-17/price` one of its cells. The cells of a key with
several columns are joined by commas. `/#12` is the row that starts on line 12, which is the only
name of a row without a unique key.
"""

import re
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property
from itertools import accumulate
from operator import itemgetter
from typing import NamedTuple

from pyvcs.merge.json.pointer import join_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.table.dialect import Cells, Dialect, dialect_of, unquoted
from pyvcs.merge.table.guess_key import key_for_diff
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.preamble import MAX_TITLE_ROWS, index_of_name, split_preamble
from pyvcs.merge.text.lines import LF, split_lines

_LINE_NAME = re.compile(r"#([1-9][0-9]{0,11})")

_LINES_OF_EVIDENCE = MAX_TITLE_ROWS + 2

_MAX_SEARCHES = 10
"""For more rows, naming all is quicker than searching for others with the same key."""


class TableKey(NamedTuple):
    """The names of the columns that tell rows apart, and whether a rule says so."""

    columns: tuple[str, ...]
    is_declared: bool = False


class Top(NamedTuple):
    """The lines above the header of a table, the header, and the dialect that it shows.

    Every table that starts with the `evidence` has this top.
    """

    preamble: bytes
    header: bytes
    dialect: Dialect
    evidence: bytes


class Address(NamedTuple):
    """The first line of a row, from 1, and the index of a column, or None for the whole row."""

    line: int
    column: int | None = None


def key_of_table(table: KeyedTable, declared: Sequence[str]) -> TableKey:
    """Return the declared key if a table has its columns, and otherwise a guessed one."""
    indexes = [index_of_name(table.names, name) for name in declared]
    names = tuple(table.names[index] for index in indexes if index is not None)
    if names and len(names) == len(declared):
        return TableKey(names, is_declared=True)
    return TableKey(key_for_diff(table))


def top_of(text: bytes) -> Top:
    """Return the first lines of a table."""
    preamble, table = split_preamble(text)
    dialect = dialect_of([table])
    header = dialect.first_row(table)
    # The search for the header reads this many more lines. NUL stands for the end of a short text.
    lines = table[len(header) :].split(LF, _LINES_OF_EVIDENCE)
    rest = lines[-1] if len(lines) > _LINES_OF_EVIDENCE else None
    evidence = text + b"\0" if rest is None else text.removesuffix(rest)
    return Top(preamble, header, dialect, evidence)


def rows_of(table: KeyedTable) -> list[bytes]:
    """Return all rows of a table. Each line above its header counts as one."""
    return [*split_lines(table.preamble), table.header, *table.body]


def first_lines(rows: Iterable[bytes]) -> list[int]:
    """Return the first line of each row, from 1, and of the row that would follow."""
    return list(accumulate([row.count(LF) for row in rows], initial=1))


def start_of_name(name: str) -> bytes:
    """Return a text that a row with this name must contain, however it is quoted or encoded."""
    return re.split(r'[,"]|[^\0-\x7f]', name, maxsplit=1)[0].encode()


def text_of(cell: bytes, errors: str = "replace") -> str:
    """Return the text of a cell. If it is no UTF-8, it most likely has the encoding of Excel."""
    try:
        return cell.decode()
    except UnicodeDecodeError:
        return cell.decode("cp1252", errors)


def cells_of(table: KeyedTable, row: bytes) -> Cells:
    """Return the value of a row in each column. The last one includes any surplus cells."""
    cells = row.removesuffix(LF).removesuffix(b"\r").split(table.dialect.delimiter)
    if len(cells) == len(table.columns) and b'"' not in row:  # as in most rows
        return tuple(cells)
    return tuple(map(unquoted, table.in_columns(table.dialect.spelled_cells(row))))


def picker(columns: Sequence[int]) -> Callable[[Cells], Cells]:
    """Return a function that returns some cells of a row."""
    if len(columns) > 1:
        return itemgetter(*columns)
    return itemgetter(slice(columns[0], columns[0] + 1) if columns else slice(0))


def row_name(key: Iterable[bytes]) -> str:
    """Return the first step of the pointer for a row with these cells in its key."""
    return text_of(b",".join([cell.strip(b'" \r\n') for cell in key]))


class NamedRows:
    r"""One version of a table, with pointers.

    >>> rows = NamedRows(KeyedTable(b"town,year,rain\nAyr,1990,7\n"), ["town", "year"])
    >>> rows.find("/Ayr,1990/rain"), rows.value(Address(2))
    (Address(line=2, column=2), {'town': 'Ayr', 'year': '1990', 'rain': '7'})
    """

    def __init__(self, table: KeyedTable, key: Sequence[str]) -> None:
        self._table = table
        self.delimiter = table.dialect.delimiter
        self._key = [table.names.index(name) for name in key if name in table.names]
        self._rows = rows_of(table)
        self._starts = first_lines(self._rows)
        self._first_index = len(self._rows) - len(table.body)
        self.columns = [
            text_of(b"%b.%d" % (name, number) if number else name)  # as in pandas
            for name, number in table.columns
        ]

    @property
    def lines(self) -> list[int]:
        """The first line of each row below the header."""
        return self._starts[self._first_index : -1]

    def start_of(self, line: int) -> int:
        """Return the first line of the row that a line belongs to."""
        return self._starts[self._index(line)]

    def _index(self, line: int) -> int:
        return bisect_right(self._starts, line) - 1

    def _name(self, row: bytes) -> str:
        cells = self._table.dialect.cells(row, max(self._key, default=0) + 1)
        return row_name([cells[index] for index in self._key if index < len(cells)])

    def _lines_named(self, name: str) -> list[int]:
        start = start_of_name(name)  # Only the rows that contain it are split into cells.
        rows = zip(self.lines, self._table.body, strict=True)
        return [line for line, row in rows if start in row and self._name(row) == name]

    def find(self, pointer: str) -> Address | None:
        """Return the row or cell at a pointer, or None. Raises ValueError if it is no pointer."""
        steps = split_pointer(pointer)
        if len(steps) not in (1, 2):
            return None
        name, *rest = steps
        lines = self._lines_named(name) if name else []
        if (numbered := _LINE_NAME.fullmatch(name)) and len(lines) != 1:
            lines = [line for line in self.lines if line == int(numbered[1])]
        if len(lines) != 1 or any(column not in self.columns for column in rest):
            return None
        return Address(lines[0], self.columns.index(rest[0]) if rest else None)

    def is_repeated(self, name: str) -> bool:
        """Return whether several rows have this key."""
        return bool(name) and len(self._lines_named(name)) > 1

    def pointer(self, address: Address) -> str:
        """Return the pointer of one row or cell."""
        name = self._name(self._rows[self._index(address.line)])
        if not name or self.is_repeated(name):
            name = f"#{address.line}"
        return join_pointer(
            [name] if address.column is None else [name, self.columns[address.column]]
        )

    @cached_property
    def pointers(self) -> dict[int, str]:
        """The pointers of all rows, by their first lines."""
        names = list(map(self._name, self._table.body))
        counts = Counter(names)
        return {
            line: join_pointer([name if name and counts[name] == 1 else f"#{line}"])
            for line, name in zip(self.lines, names, strict=True)
        }

    def pointers_of(self, lines: Collection[int]) -> dict[int, str]:
        """Return the pointers of some rows, by their first lines."""
        known = self.pointers if len(lines) > _MAX_SEARCHES else {}
        return {line: known.get(line) or self.pointer(Address(line)) for line in lines}

    def value(self, address: Address) -> Json:
        """Return the text of a cell, or an object with the cells of a row."""
        cells = cells_of(self._table, self._rows[self._index(address.line)])
        texts = list(map(text_of, cells))
        if address.column is None:
            return dict(zip(self.columns, texts, strict=True))
        return texts[address.column]

    def record(self, line: int) -> dict[str, Json]:
        """Return the cells of a row's key, by their columns."""
        return {self.columns[index]: self.value(Address(line, index)) for index in self._key}
