"""Undo what a spreadsheet did to a table, and keep what its user did.

Invariant.   An edited cell or a new row keeps its value. It only gets the old *form* of the table:
             the separator, line ending, encoding and decimal mark.
"""

import re
from contextlib import suppress

from pyvcs.errors import CannotWrite
from pyvcs.merge.display.respelled_cells import Respellings
from pyvcs.merge.table.dialect import row_ending, spelled, without_ending
from pyvcs.merge.table.respelling import respellings, shape
from pyvcs.merge.table.table_pair import is_same_title
from pyvcs.merge.text.lines import LF, is_utf8

_PADDING = re.compile(rb'[\s,;"]|Unnamed: \d+')
_FRACTION = re.compile(rb"(-?\d*)([.,])(\d+(?:[eE][+-]?\d+)?%?)")


class Repair:
    r"""The `content` of a table with its old spelling. Raises CannotWrite.

    `unrepaired` has the row and column of the new or edited cells that look like damaged ones.
    The header is row -1.

    >>> Repair(Respellings([b"id,zip,n\na,008,1\n"], b"id;zip;n\na;8;2\n")).content
    b'id,zip,n\na,008,2\n'
    """

    def __init__(self, found: Respellings) -> None:
        if len(found.code_pages[-1]) > 1:
            raise CannotWrite("its new letters fit several code pages")
        self._cells, self._new = found.cells, found.table
        # If a side of a merge has changed the separator, it stays.
        delimiters = [pair.old.dialect.delimiter for pair in found.pairs]
        side = delimiters.index(own) if (own := self._new.dialect.delimiter) in delimiters else 0
        self._pair = found.pairs[side]
        self._old, self._delimiter = self._pair.old, delimiters[side]
        self._marks, self._damaged_shapes = {}, {}
        for c, cells in found.cells.items():
            shapes = {(shape(before), shape(after)) for before, after in cells.values()}
            self._damaged_shapes[c] = {new for _, new in shapes} - {old for old, _ in shapes}
            fractions = (map(_FRACTION.fullmatch, pair) for pair in shapes)
            self._marks[c] = {new[2]: old[2] for old, new in fractions if old and new}
        self.unrepaired: set[tuple[int, int]] = set()
        rows = map(self._row, range(len(self._new.body)), self._new.body)
        text = self._top() + b"".join(rows)
        text = text if found.texts[side].endswith(LF) else without_ending(text)
        self.content = self._encoded(text, found.code_pages[side])

    def _encoded(self, text: bytes, code_pages: list[str]) -> bytes:
        if not code_pages:
            return self._old.bom + text if is_utf8(text) else text
        with suppress(UnicodeError):
            return text.decode().encode(code_pages[0])
        return self._new.bom + text  # A new letter needs UTF-8.

    def _top(self) -> bytes:
        """Return the header, and the lines above it, which a spreadsheet fills with separators."""
        old, new = self._old, self._new
        header = self._written(self._titles(), new.header, old.header)
        was, now = (_PADDING.sub(b"", table.preamble) for table in (old, new))
        if was == now:
            return old.preamble + header
        if self._delimiter != new.dialect.delimiter:
            raise CannotWrite("the lines above its header have changed, too")
        return new.preamble + header

    def _titles(self) -> list[bytes]:
        pair = self._pair
        olds, names = pair.old_cells(pair.old.header), list(pair.split_new(pair.new.header))
        columns = {c: (olds[c], pair.old.columns[o][1]) for c, o in pair.columns.items()}
        same = [c for c in columns if is_same_title(columns[c], names[c])]
        spared = {shape(olds[c]) for c in same if olds[c] == names[c]}
        for c in (c for c in same if olds[c] != names[c]):
            # A title with the damage of its column is rather a cell, and its row may be new.
            may_be_new = c in self._cells and len(same) < len(olds)
            if respellings(olds[c], names[c]) and (may_be_new or shape(olds[c]) in spared):
                self.unrepaired.add((-1, c))
            else:
                names[c] = olds[c]
        return names

    def _row(self, n: int, row: bytes) -> bytes:
        was = self._old.body[self._pair.rows[n]] if n in self._pair.rows else b""
        values = list(self._pair.split_new(row))
        for c, cells in self._cells.items():
            if n in cells:
                values[c] = cells[n][0]
            elif not was or values[c] != self._pair.old_cells(was)[c]:
                if (number := _FRACTION.fullmatch(values[c])) and number[2] in self._marks[c]:
                    values[c] = number[1] + self._marks[c][number[2]] + number[3]
                shapes = self._damaged_shapes[c]
                if shape(values[c]) in shapes or (b"?" in values[c] and b"?" in b"".join(shapes)):
                    self.unrepaired.add((n, c))
        if self._delimiter == b"," != self._new.dialect.delimiter and b"," in row:
            olds = self._pair.old_cells(was)
            commas = (c for c, value in enumerate(values) if b"," in value and value != olds[c])
            self.unrepaired.update((n, c) for c in commas if _FRACTION.fullmatch(values[c]))
        return self._written(values, row, was)

    def _written(self, values: list[bytes], row: bytes, was: bytes) -> bytes:
        """Return a row with other values. A cell gets its old quotes, or else keeps its own."""
        old, new, pair, delimiter = self._old, self._new, self._pair, self._delimiter
        is_long = new.dialect.delimiter in values[-1] and new.is_long(row)
        if is_long and delimiter != new.dialect.delimiter:
            raise CannotWrite("a row has more cells than the header")
        # `1,5` and `"1,5"` have the same value in the last column, but one of them is two cells.
        has_old_row = was and is_long == (delimiter in values[-1] and old.is_long(was))
        if has_old_row and tuple(values) == pair.split_old(was):
            return was
        cells = new.in_columns(own := new.dialect.spelled_cells(row))
        olds = old.in_columns(old.dialect.spelled_cells(was))
        for c, (value, now) in enumerate(zip(values, pair.split_new(row), strict=True)):
            if has_old_row and c in pair.columns and value == pair.old_cells(was)[c]:
                cells[c] = olds[pair.columns[c]]
            elif value != now or delimiter != new.dialect.delimiter:
                cells[c] = spelled(value, delimiter)
        width = len(cells) if any(cells[len(own) :]) else len(own)  # A short row stays short.
        return delimiter.join(cells[:width]) + row_ending(was or old.header)
