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
from collections.abc import Callable, Container, Hashable, Sequence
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
            self._check_old_rows(self._key)
            self._check_new_rows(self._key)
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

    def _check_old_rows(self, key: _EvidentKey) -> None:
        """Raise InvalidDocument if a row was matched with one that has the key of another row.

        Pandas numbers the rows anew after a deletion, so that the next row looks like an edit.
        """
        base = self.tables.base
        for side in self.tables.heads:
            edited = [name for name in base if name in side and side[name] != base[name]]
            keys = {key.key_of(side[name]): key.key_of(base[name]) for name in edited}
            if any(new != old and key.is_old(new) for new, old in keys.items()):
                raise InvalidDocument("the rows and their keys match differently")

    def _check_new_rows(self, key: _EvidentKey) -> None:
        """Put new rows with one key in conflict. Raises InvalidDocument if one may be an old row.

        A program that changes the columns often rewrites all cells, too, as pandas turns `008` into
        `8`. A row that the other side has deleted would then come back as a new one, or under
        the number of another row.
        """
        base, ours, theirs = self.tables
        our_rows, their_rows = (
            {key.key_of(row): name for name, row in side.items() if name not in base}
            for side in (ours, theirs)
        )
        both_lack_an_old_row = bool(base.keys() - ours.keys() - theirs.keys())
        if both_lack_an_old_row and (our_rows or their_rows or key.is_renumbered):
            raise InvalidDocument("a new row may be a deleted one")
        shared = filter(None, our_rows.keys() & their_rows.keys())
        pairs = ((our_rows[value], their_rows[value]) for value in shared)
        self.oppose(
            (our_name, their_name) for our_name, their_name in pairs if our_name != their_name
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
        self.is_renumbered = self._by_key.is_renumbered
        [key_column] = self._sources.base.key
        self._key_index = self._by_key.columns.index(key_column)
        tables = self._by_key.tables.map(lambda rows: list(map(self._by_key.cells, rows.values())))
        self._strings = tables.map(lambda rows: _UniqueValues(rows, _as_string))
        self._numbers = tables.map(lambda rows: _UniqueValues(rows, _as_number))

    def may_merge_columns(self) -> bool:
        """Return whether the sides have different headers, which surely aren't rows of data.

        In a table without a header, an edit of the first row looks like a change of the columns.
        """
        base, ours, theirs = self._sources
        if ours.names == theirs.names:
            return False  # They differ in something else, such as their encoding.
        if any(map(_has_a_name_as_a_value, self._sources)):
            return False
        both_changed_the_header = base.names not in (ours.names, theirs.names)
        for side, other in ((ours, theirs), (theirs, ours)):
            # One edit of a cell would pass for a new column, which then replaces the other edit.
            if both_changed_the_header and _replaces_a_name(base, side):
                return False
            if self._moves_names_without_cells(side) or self._may_replace_a_column(side, other):
                return False
        return True

    def _may_replace_a_column(self, side: KeyedTable, other: KeyedTable) -> bool:
        """Return whether `other` wrote in a column whose new name may belong to a new column.

        Ann drops `newsletter`, which is mostly 0, and adds `admin`, which is always 0. That looks
        like a rename, so Bob's subscription would make him an admin. We only trust a rename that
        keeps all values, and these have to differ.
        """
        base = self._sources.base
        for column, name in zip(side.columns, side.names, strict=True):
            if name in base.names or column not in base.columns:
                continue
            old, new, written = (_column_by_row(table, column) for table in (base, side, other))
            kept = old.keys() & new.keys()
            keeps_all_values = all(old[row] == new[row] for row in kept)
            is_evident = keeps_all_values and len({new[row] for row in kept}) > 1
            if not is_evident and not written.items() <= old.items():
                return True
        return False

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

    def is_old(self, key: bytes) -> bool:
        """Return whether a row of the base has a key."""
        return RowName(key=(key,), values=(), number=0) in self._sources.base.rows

    def merge_cells(self, row: Versions[bytes]) -> bytes | None:
        """Return the merged row, or None if a cell is disputed or the row doesn't keep its key."""
        name = self._kept_key(row)
        if name is None:
            return None
        ours, theirs = self._by_key.merged(name)
        return ours if ours == theirs else None

    def with_new_cells(self, row: Versions[bytes]) -> Versions[bytes] | None:
        """Fill in the columns that only one side has. Return None unless the row keeps its key."""
        if not self._new_columns or self.is_renumbered:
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
        if not all(row) or ours != theirs or not self.is_old(ours):
            return None
        name = RowName(key=(ours,), values=(), number=0)
        if self._is_ragged(name):
            return None
        cells = self._by_key.row(name).map(self._by_key.cells)
        if self._loses_most_unique_strings(cells) or _passes_a_value(cells, self._strings):
            return None
        # In `line,order,paid`, only the order's number shows that the lines were numbered anew.
        has_only_numbers = not self._strings.base.columns_in(cells.base)
        if has_only_numbers and _passes_a_value(cells, self._numbers):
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
        identifying = {self._key_index, *self._strings.base.columns_in(row.base)}
        changed_by_us = identifying & changed_columns(row.base, row.ours)
        changed_by_them = identifying & changed_columns(row.base, row.theirs)
        kept = identifying - changed_by_us - changed_by_them
        return max(len(changed_by_us), len(changed_by_them)) > len(kept)


class _UniqueValues:
    """Finds the values that occur only once in their column of one version.

    `value_of` returns the value of a cell, or b"" if it doesn't count.
    """

    def __init__(self, rows: Table, value_of: Callable[[bytes], bytes]) -> None:
        self._rows = rows
        self.value_of = value_of
        self.in_column = cache(self._in_column)

    def columns_in(self, row: Cells) -> set[int]:
        """Return the columns in which a row has a unique value."""
        values = enumerate(map(self.value_of, row))
        return {column for column, value in values if value in self.in_column(column)}

    def _in_column(self, column: int) -> set[bytes]:
        counts = Counter(self.value_of(_cell_at(row, column)) for row in self._rows)
        return {value for value, count in counts.items() if value and count == 1}


def _as_string(cell: bytes) -> bytes:
    return cell if _LETTER.search(cell) else b""


def _as_number(cell: bytes) -> bytes:
    """Return a cell without letters in one form, whether a program wrote `007`, `7` or `7.0`."""
    return b"" if _LETTER.search(cell) else cell.removesuffix(b".0").lstrip(b"0")


def _passes_a_value(row: Versions[Cells], unique: Versions[_UniqueValues]) -> bool:
    """Return whether a side moved a unique value to or from another row, as in a new ranking."""
    old, *sides = (tuple(map(unique.base.value_of, cells)) for cells in row)
    for new, unique_in_side in zip(sides, unique.heads, strict=True):
        for column in changed_columns(old, new):
            before, after = unique.base.in_column(column), unique_in_side.in_column(column)
            values = _cell_at(old, column), _cell_at(new, column)
            if any(value in before and value in after for value in values):
                return True
    return False


def _column_by_row(table: KeyedTable, column: Column) -> dict[RowName, Cells]:
    return {name: table.values(row, [column]) for name, row in table.rows.items()}


def _has_a_name_as_a_value(table: KeyedTable) -> bool:
    """Return whether a cell of the first row occurs again in its column, as data does."""
    names = table.dialect.cells(table.header)
    rows = map(table.dialect.cells, table.body)
    return any(
        name and name == cell for row in rows for name, cell in zip(names, row, strict=False)
    )


def _replaces_a_name(old: KeyedTable, new: KeyedTable) -> bool:
    old_names, new_names = set(old.names), set(new.names)
    return bool(old_names - new_names) and bool(new_names - old_names)


def _cell_at(row: Cells, column: int) -> bytes:
    return row[column] if column < len(row) else b""
