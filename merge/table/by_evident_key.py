"""Settle conflicts of whole rows and of columns by a key that is evident, though not declared.

Idea.        Rows match by content, as without a key, and pass the same checks. The key is a second
             opinion: where it names the same row, two edits of that row merge cell by cell. If the
             headers differ, it first gives all three versions the merged columns. The key is only
             a guess, so a row's other unique strings can contradict it.
Invariant.   What merges without the key has the same result with it. A conflict stays a whole row,
             which is found by its content. So the next merge may well have another key, or none.
Cost.        Linear in the rows, and nothing unless a row is in conflict or the headers differ.
Not handled. Keys of several columns, and cells that depend on each other, like a length and a unit.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Container, Hashable
from contextlib import suppress
from functools import cache, cached_property, partial

from pyvcs.errors import InvalidDocument
from pyvcs.merge.table.by_content import DATE_OR_TIME, RowsByContent
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.dialect import Dialect, Rows, Table, read_rows
from pyvcs.merge.table.keyed_table import KeyedTable, RowName
from pyvcs.merge.versions import Versions

_MEASUREMENT = re.compile(rb"\W{0,4}\d*[.,]\d+")
_LETTER = re.compile(rb"[A-Za-z\x80-\xff]")


def evident_key(*texts: bytes) -> tuple[str, ...]:
    r"""Return the leftmost column that is filled and unique in each text. Else none.

    Dates and measurements don't count, because they are often unique by chance. Nor does a column
    without a name, such as the index of pandas. A first row that repeats a cell is no header.

    >>> evident_key(b"day,kg,shop,item\n1/2,0.5,Ayr,tea\n1/3,2.5,Ayr,rice\n")
    ('item',)
    """
    tables = [KeyedTable(text) for text in texts]
    if len(set(tables[0].names)) < len(tables[0].names):
        return ()
    cells = cache(tables[0].dialect.cells)  # Most rows are in all versions.
    versions = [[row for row in map(cells, table.body) if any(row)] for table in tables]

    def identifies(name: str, table: KeyedTable, rows: Table) -> bool:
        if table.names.count(name) != 1:
            return False
        index = table.names.index(name)
        values = {row[index] for row in rows if index < len(row)} - {b""}
        return len(values) == len(rows) and not any(map(_is_date_or_measurement, values))

    for name in filter(None, tables[0].names):
        if all(identifies(name, *each) for each in zip(tables, versions, strict=True)):
            return (name,)
    return ()


def _is_date_or_measurement(cell: bytes) -> bool:
    return bool(DATE_OR_TIME.match(cell) or _MEASUREMENT.fullmatch(cell))


class RowsByEvidentKey(RowsByContent):
    """Matches rows by content. Raises InvalidDocument unless the sides have or get one header."""

    def __init__(
        self,
        texts: Versions[bytes],
        dialect: Dialect,
        *,
        guesses_key: bool,
        known: Container[bytes] = (),
    ) -> None:
        self._texts, self._guesses_key = texts, guesses_key
        rows = read_rows(texts, dialect)
        self._has_other_columns = rows is None
        self._unique_strings = cache(self._find_unique_strings)
        super().__init__(rows or self._with_merged_columns(), dialect, known=known)

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row with our side, and with theirs, after merging its cells if we can."""
        whole = ours, theirs = super().merged(name)
        if ours == theirs or name in self.doubtful or not all(self.row(name)):
            return whole
        if not (by_key := self._by_key):
            return whole
        key_of = KeyedTable(self.header, by_key.sources.base.key_names).key_of
        mine, yours = (RowName(key_of(row), (), 0) for row in whole)
        if mine != yours or mine not in by_key.tables.base:
            return whole
        if _has_slipped(by_key.sources, mine) or self._may_be_replaced(by_key, mine):
            return whole
        ours, theirs = by_key.merged(mine)
        # Beside a disputed cell, each side needs the new columns. Otherwise, it stays as written.
        return (ours, theirs) if ours == theirs or self._has_other_columns else whole

    def _may_be_replaced(self, by_key: RowsByKey, name: RowName) -> bool:
        """Return whether a side may have given the key of a row to another thing.

        It changed more unique strings than stay, or passed one from row to row, as in a ranking.
        """
        unique_in = partial(self._unique_strings, by_key)
        base, *sides = (set(enumerate(self.cells(row))) for row in by_key.row(name))
        key = by_key.columns.index(*by_key.sources.base.key)
        unique = {(n, cell) for n, cell in base if n == key or cell in unique_in(0, n)}
        return any(
            len(unique - side) > len(unique.intersection(*sides))
            or any(cell in unique_in(0, n) and cell in unique_in(v, n) for n, cell in base ^ side)
            for v, side in enumerate(sides, 1)
        )

    def _find_unique_strings(self, by_key: RowsByKey, version: int, column: int) -> set[bytes]:
        """Return the cells that occur once in a column, except numbers and dates."""
        rows = map(self.cells, by_key.tables[version].values())
        counts = Counter(row[column] for row in rows if column < len(row))
        return {cell for cell, times in counts.items() if times == 1 and _LETTER.search(cell)}

    @cached_property
    def _by_key(self) -> RowsByKey | None:
        with suppress(InvalidDocument):
            if self._guesses_key and self._texts.base and (key := evident_key(*self._texts)):
                return RowsByKey(self._texts, key)
        return None

    def _with_merged_columns(self) -> Versions[Rows]:
        by_key = self._by_key
        if by_key is None or by_key.sources.ours.names == by_key.sources.theirs.names:
            raise InvalidDocument("the sides aren't tables whose columns merge")
        if _may_be_an_edit_of_a_row(by_key):
            raise InvalidDocument("the first row may be no header")
        return by_key.tables.map(lambda rows: [by_key.header, *rows.values()])


def _has_slipped(tables: Versions[KeyedTable], name: RowName) -> bool:
    """Return whether a side gave a row too few or too many cells, as by a comma without quotes."""
    old, *widths = (len(table.dialect.cells(table.rows.get(name, b""))) for table in tables)
    return any(
        n not in (old, len(side.names)) for n, side in zip(widths, tables.heads, strict=True)
    )


def _may_be_an_edit_of_a_row(by_key: RowsByKey) -> bool:
    """Return whether the change of a header may be that of a row, in a table without a header.

    A side replaced a name while the other changed the header, or moved names but not the cells.
    """
    base = by_key.sources.base
    is_disputed = all(side.names != base.names for side in by_key.sources.heads)
    for side, rewritten in zip(by_key.sources.heads, by_key.tables.heads, strict=True):
        old, new = set(base.names), set(side.names)
        if is_disputed and old - new and new - old:
            return True
        unchanged = (name for name, row in base.rows.items() if side.rows.get(name) == row)
        if any(rewritten[name] != by_key.tables.base[name] for name in unchanged):
            return True
    return False
