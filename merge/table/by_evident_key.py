"""Merge the cells and columns of a table by a key that is evident, although nobody has declared it.

Idea.        Rows match by content, as without a key, and pass the same checks. The key is a second
             opinion: if a row keeps its key, two edits of that row merge cell by cell. If the
             headers differ, the key first gives all three versions the merged columns. It is only
             a guess, so a row or the header can contradict it.
Invariant.   What merges without the key has the same result with it. A conflict stays a whole row,
             which is found by its content. So the next merge may well have another key, or none.
Cost.        Linear in the rows, and nothing unless a row is in conflict or the headers differ.
Not handled. Keys of several columns, and cells that depend on each other, like a length and a unit.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Container, Hashable, Sequence
from contextlib import suppress
from functools import cache, cached_property

from pyvcs.errors import InvalidDocument
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.table.by_content import DATE_OR_TIME, RowsByContent
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.dialect import (
    Cells,
    Dialect,
    Rows,
    Table,
    changed_columns,
    read_rows,
    row_ending,
    with_one_spelling,
)
from pyvcs.merge.table.keyed_table import Column, KeyedTable, RowName
from pyvcs.merge.versions import Versions

_DECIMAL = re.compile(rb"\W{0,4}\d*[.,]\d+")
_LETTER = re.compile(rb"[A-Za-z\x80-\xff]")


def evident_key(*texts: bytes) -> tuple[str, ...]:
    r"""Return the name of the leftmost column that is filled and unique in each text, or else ().

    Dates and decimals don't count, because they are often unique by chance. Nor does a column
    without a name, such as the index of pandas. If the first row of the first text repeats a cell,
    it is probably no header, and there is no key.

    >>> evident_key(b"day,kg,shop,item\n1/2,0.5,Ayr,tea\n1/3,2.5,Ayr,rice\n")
    ('item',)
    """
    tables = [KeyedTable(text) for text in texts]
    names = tables[0].names
    if len(set(names)) < len(names):
        return ()
    cells = cache(tables[0].dialect.cells)  # Most rows are in all versions.
    filled_rows = {table: list(filter(any, map(cells, table.body))) for table in tables}
    for name in filter(None, names):
        if all(_identifies_rows(name, table, filled_rows[table]) for table in tables):
            return (name,)
    return ()


def _identifies_rows(name: str, table: KeyedTable, rows: Table) -> bool:
    if table.names.count(name) != 1:
        return False
    column = table.names.index(name)
    values = {_cell_at(row, column) for row in rows}
    if b"" in values or len(values) < len(rows):
        return False
    return not any(DATE_OR_TIME.match(value) or _DECIMAL.fullmatch(value) for value in values)


class RowsByEvidentKey(RowsByContent):
    """Matches rows by content, and merges the cells of those that keep their evident key.

    No key is guessed if the file's `rules` say how its values merge: a guess must not overrule
    `whole`, for example. Raises InvalidDocument if the headers differ, and the columns don't merge.
    """

    def __init__(
        self,
        texts: Versions[bytes],
        dialect: Dialect,
        rules: FileRules,
        *,
        known: Container[bytes] = (),
    ) -> None:
        self._texts, self._rules = texts, rules
        if rows := read_rows(texts, dialect):
            super().__init__(rows, dialect, known=known)
            self._match_by_key(list(filter(self._is_edited_and_deleted, self.tables.base)))
        elif self._key and self._key.may_merge_columns():
            super().__init__(self._key.rows_with_merged_columns(), dialect, known=known)
            self._match_by_key(list(self.tables.base))
            self._share_new_cells(self._key)
        else:
            raise InvalidDocument("the sides aren't tables whose columns merge")

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row with our side, and with theirs. In a conflict, each is a whole row."""
        ours, theirs = super().merged(name)
        if ours == theirs or name in self.doubtful or self._key is None:
            return ours, theirs
        if merged := self._key.merge_cells(self.row(name)):
            return merged, merged
        return ours, theirs

    @cached_property
    def _key(self) -> _EvidentKey | None:
        if self._rules.has_declared_rules or not self._texts.base:
            return None
        with suppress(InvalidDocument):
            if key := evident_key(*self._texts):
                return _EvidentKey(self._texts, key)
        return None

    def _is_edited_and_deleted(self, name: Hashable) -> bool:
        base, ours, theirs = self.row(name)
        return not (ours and theirs) and (ours or theirs) not in (base, b"")

    def _match_by_key(self, old_names: Sequence[Hashable]) -> None:
        """Match those of some old rows that a side lacks with its new rows that have their keys.

        A row that was moved, and had most of its cells edited, looks deleted and added. A conflict
        about that deletion would show its key twice.
        """
        if not old_names or self._key is None:
            return
        key_of = self._key.key_of
        base, ours, theirs = self.tables
        new_names = []
        for side, other in ((ours, theirs), (theirs, ours)):
            missing = (name for name in old_names if name not in side)
            by_key = {key_of(other.get(name, base[name])): name for name in missing}
            by_key.pop(b"", None)
            added = (name for name in side if name not in base and name not in other)
            keys = {name: key_of(side[name]) for name in added}
            new_names.append({name: by_key[key] for name, key in keys.items() if key in by_key})
        self._rename(*new_names)
        self.doubtful.update(
            [names[name] for names in new_names for name in names if name in self.doubtful]
        )

    def _share_new_cells(self, key: _EvidentKey) -> None:
        """Copy the cells of a side's new columns into the other versions of each row.

        Then a new column is no edit of a row, and you keep it with either side of a conflict.
        """
        for name in self.tables.base.keys() - self.doubtful:
            if filled := key.with_new_cells(self.row(name)):
                for table, row in zip(self.tables, filled, strict=True):
                    table[name] = row


class _EvidentKey:
    """Merges by a guessed key, unless the table contradicts it. Raises InvalidDocument.

    A `row` is the three versions that match by content. Both sides have the merged columns.
    """

    def __init__(self, texts: Versions[bytes], key: tuple[str, ...]) -> None:
        self._by_key = RowsByKey(texts, key)
        self._sources = self._by_key.sources
        [key_column] = self._sources.base.key
        self._key_index = self._by_key.columns.index(key_column)
        self._strings = self._by_key.tables.map(
            lambda rows: _UniqueStrings(list(map(self._by_key.cells, rows.values())))
        )

    def may_merge_columns(self) -> bool:
        """Return whether the sides have different headers, which surely aren't rows of data.

        In a table without a header, an edit of the first row looks like a change of the columns.
        """
        base, ours, theirs = self._sources
        if ours.names == theirs.names:
            return False  # They differ in something else, such as their encoding.
        both_changed_the_header = base.names not in (ours.names, theirs.names)
        for side in (ours, theirs):
            # One edit of a cell would pass for a new column, which then replaces the other edit.
            if both_changed_the_header and _replaces_a_name(base, side):
                return False
            if self._moves_names_without_cells(side):
                return False
        return True

    def _moves_names_without_cells(self, side: KeyedTable) -> bool:
        """Return whether a row that a side didn't touch would be changed by that side's header."""
        base = self._sources.base
        if side.columns == base.columns:
            return False
        untouched = (row for name, row in base.rows.items() if side.rows.get(name) == row)
        rewritten = self._by_key.rewritten
        return any(rewritten(side, row) != rewritten(base, row) for row in untouched)

    def rows_with_merged_columns(self) -> Versions[Rows]:
        """Return each version with the merged header. Cells are empty where it lacks a column."""
        tables = self._by_key.tables.map(lambda rows: [self._by_key.header, *rows.values()])
        return with_one_spelling(tables, self._by_key.dialect)

    def key_of(self, row: bytes) -> bytes:
        """Return the key of a row that has the merged columns. That of a blank row is empty."""
        return _cell_at(self._by_key.cells(row), self._key_index)

    def merge_cells(self, row: Versions[bytes]) -> bytes | None:
        """Return the merged row, or None if a cell is disputed or the row doesn't keep its key."""
        name = self._kept_key(row)
        if name is None:
            return None
        ours, theirs = self._by_key.merged(name)
        return ours if ours == theirs else None

    def with_new_cells(self, row: Versions[bytes]) -> Versions[bytes] | None:
        """Fill in the columns that only one side has. Return None unless the row keeps its key."""
        if not self._new_columns or self._by_key.is_renumbered:
            return None
        name = self._kept_key(row)
        if name is None or self._by_key.row(name) != row:
            return None
        written = {table: table.cells(table.rows[name]) for table in self._sources}
        new_cells = {column: written[side][column] for column, side in self._new_columns.items()}

        def filled(table: KeyedTable) -> bytes:
            cells = written[table] | new_cells
            in_order = (cells.get(column, b"") for column in self._by_key.columns)
            return table.dialect.delimiter.join(in_order) + row_ending(table.rows[name])

        return self._sources.map(filled)

    @cached_property
    def _new_columns(self) -> dict[Column, KeyedTable]:
        """The columns that only one side has added, each with that side."""
        base, ours, theirs = self._sources
        added = set(ours.columns).symmetric_difference(theirs.columns).difference(base.columns)
        return {column: ours if column in ours.columns else theirs for column in added}

    def _kept_key(self, row: Versions[bytes]) -> RowName | None:
        """Return the old key that both sides of a row have, unless the row contradicts it."""
        ours, theirs = map(self.key_of, row.heads)
        name = RowName(key=(ours,), values=(), number=0)
        if not all(row) or ours != theirs or name not in self._sources.base.rows:
            return None
        if self._is_ragged(name):
            return None
        cells = self._by_key.row(name).map(self._by_key.cells)
        if self._loses_most_unique_strings(cells) or self._passes_a_unique_string(cells):
            return None
        return name

    def _is_ragged(self, name: RowName) -> bool:
        """Return whether the cells of a side may have slipped, as after a comma without quotes."""

        def width_in(table: KeyedTable) -> int:
            return len(self._by_key.cells(table.rows.get(name, b"")))

        old_width = width_in(self._sources.base)
        return any(
            width_in(side) not in (old_width, len(side.columns)) for side in self._sources.heads
        )

    def _loses_most_unique_strings(self, row: Versions[Cells]) -> bool:
        """Return whether a side changed more unique strings than stay, as if it reused the key.

        The key counts as one that stays, so you can correct a name in `id,name,qty`.
        """
        identifying = {
            column
            for column, cell in enumerate(row.base)
            if column == self._key_index or cell in self._strings.base.in_column(column)
        }
        changed_by_us = identifying & changed_columns(row.base, row.ours)
        changed_by_them = identifying & changed_columns(row.base, row.theirs)
        kept = identifying - changed_by_us - changed_by_them
        return max(len(changed_by_us), len(changed_by_them)) > len(kept)

    def _passes_a_unique_string(self, row: Versions[Cells]) -> bool:
        """Return whether a side moved a unique string to or from another row, as in a ranking."""
        for side, strings in zip(row.heads, self._strings.heads, strict=True):
            for column in changed_columns(row.base, side):
                unique_before = self._strings.base.in_column(column)
                unique_after = strings.in_column(column)
                for cell in (_cell_at(row.base, column), _cell_at(side, column)):
                    if cell in unique_before and cell in unique_after:
                        return True
        return False


class _UniqueStrings:
    """Finds the cells that have a letter, and occur only once in their column of one version."""

    def __init__(self, rows: Table) -> None:
        self._rows = rows
        self.in_column = cache(self._in_column)

    def _in_column(self, column: int) -> set[bytes]:
        counts = Counter(_cell_at(row, column) for row in self._rows)
        return {cell for cell, count in counts.items() if count == 1 and _LETTER.search(cell)}


def _replaces_a_name(old: KeyedTable, new: KeyedTable) -> bool:
    old_names, new_names = set(old.names), set(new.names)
    return bool(old_names - new_names) and bool(new_names - old_names)


def _cell_at(row: Cells, column: int) -> bytes:
    return row[column] if column < len(row) else b""
