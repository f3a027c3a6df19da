"""Merge the columns and cells of a table that has no declared key. No key is guessed, either.

Idea.        Columns match by name. Rows match by content, but only by the values in the columns
             that all versions have, so a row still matches after a new column, or new quotes.
             Two edits of a row merge cell by cell if same_row.py finds no sign of a replacement.
Invariant.   A side of a conflict is a whole row, which is found by its content.
Cost.        That of by_content.py, and twice that if a column was replaced.
Not handled. Cells that depend on each other, like a length and a unit.
"""

import re
from collections import defaultdict
from collections.abc import Container, Hashable
from contextlib import suppress
from itertools import permutations
from operator import eq
from typing import cast

from pyvcs.errors import InvalidDocument
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.cells import RowsAndColumns
from pyvcs.merge.table.columns import (
    check_guessed_header,
    follow_moved_names,
    names_all_columns,
    undo_doubtful_renames,
)
from pyvcs.merge.table.dialect import Dialect, Rows, bare, plain, read_rows
from pyvcs.merge.table.keyed_table import (
    Column,
    KeyedTable,
    RowName,
    read_tables,
    rename_columns,
    replaced_columns,
)
from pyvcs.merge.table.matched_rows import MatchedRows
from pyvcs.merge.table.row_checks import checked
from pyvcs.merge.table.same_row import ColumnIndex, SideOfTable
from pyvcs.merge.text.lines import LF
from pyvcs.merge.versions import Versions

type _Columns = Versions[list[Column]]

_QUOTE_OR_CR = re.compile(rb'["\r]')


def match_without_key(
    texts: Versions[bytes], dialect: Dialect, rules: FileRules, known: Container[bytes] = ()
) -> MatchedRows:
    """Match the rows of three tables. Raises InvalidDocument if they have to merge by lines.

    Cells aren't merged if the file's `rules` declare how values merge, since we can't apply those.
    `known` has the sides of earlier conflicts, as in `RowsByContent`.
    """
    rows = read_rows(texts, dialect)
    if all(texts) and not rules.restricts_cells:
        with suppress(InvalidDocument):
            return RowsByValues(read_tables(rows.map(b"".join) if rows else texts), known)
    if rows is None:
        raise InvalidDocument("the sides aren't tables whose columns merge")
    return checked(RowsByContent(rows, dialect, known=known))


class RowsByValues(RowsAndColumns):
    """Merges the cells of each row that both sides have surely kept. Raises InvalidDocument."""

    def __init__(self, tables: Versions[KeyedTable], known: Container[bytes]) -> None:
        check_guessed_header(tables)
        follow_moved_names(tables)
        self._shared = shared = _match_rows_and_columns(tables, known)
        super().__init__(tables)
        self.doubtful |= shared.doubtful
        self.replaced = shared.replaced
        base, has_row_numbers = ColumnIndex(shared, shared.tables.base), not tables.base.names[0]
        self._sides = [
            SideOfTable(shared, base=base, side=side, has_row_numbers=has_row_numbers)
            for side in shared.tables.heads
        ]
        self._has_names = all(map(names_all_columns, tables))
        self._check_copies()
        old, ours, theirs = self.tables
        changed = {
            name for name, row in old.items() if not row == ours.get(name) == theirs.get(name)
        }
        # A value in a dropped column mustn't pass to a row that has taken the place of its own.
        for table, side in zip(tables.heads, shared.tables.heads, strict=True):
            for column in self.at_stake.keys() - table.columns:
                edited = self.at_stake[column].intersection(changed, shared.written(side))
                self.doubtful.update(name for name in edited if not self._is_sure(name))
        for name in changed - self.doubtful:
            self._level(name)

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row with our side, and with theirs. If it is sure, only disputes differ."""
        whole = super().merged(name)
        if eq(*whole) or not all(whole) or not self.merges_cells_of(name):
            return whole
        return self.merge_cells(self.as_written(name))

    def merges_cells_of(self, name: Hashable) -> bool:
        """Return whether each cell of a row is surely the same one in all versions."""
        # Below a title, a column can take the place of another unseen.
        return self._has_names and name not in self.doubtful and self._is_sure(name)

    def _level(self, name: Hashable) -> None:
        """Copy new columns and spellings to all versions of an old row, so they can't conflict."""
        if not any(self.row(name).heads) and not self._is_sure(name):
            raise InvalidDocument("a deleted row may live on as another one")
        rows = self.levelled(name, is_sure=bool(self.new_columns) and self._is_sure(name))
        for table, row in zip(self.tables, rows, strict=True):
            if row:
                table[name] = row

    def _check_copies(self) -> None:
        """Raise InvalidDocument if the columns differ, and both sides changed copies of one row.

        Rows that are equal in the shared columns match by position alone. If one side deletes one
        of them, and the other gives each a new cell, we can't tell which of these cells has to go.
        The same holds if that other side has only just made the copy.
        """
        if all(side.columns == self.sources.base.columns for side in self.sources.heads):
            return
        copies = defaultdict(list)
        for name, values in self._shared.tables.base.items():
            copies[values].append(name)
        for names in copies.values():
            if all(len({side.get(name) for name in names}) > 1 for side in self.tables.heads):
                raise InvalidDocument("both sides changed rows that we can't tell apart")
        base = self._shared.tables.base
        for side, other in permutations(self._shared.tables.heads):
            for values in {side[name] for name in side.keys() - base.keys()}:
                if any(side.get(name) == values != other.get(name) for name in copies[values]):
                    raise InvalidDocument("a side copied a row that the other changed")

    def _is_sure(self, name: Hashable, /) -> bool:
        """Return whether no side may have put another row in the place of this one."""
        row = self._shared.row(name)
        if not row.base:
            return row.ours == row.theirs
        return all(side.is_clear_about(name) for side in self._sides) and not self.slips(name, row)


def _match_rows_and_columns(tables: Versions[KeyedTable], known: Container[bytes]) -> RowsByContent:
    """Name the rows of the `tables`, and give each renamed column its old name.

    Each of the two needs the other. So we suppose that a column in the place of a missing one was
    renamed, and match the rows again if their values show otherwise.
    """
    supposed = tables.map(lambda table: _as_if_renamed(tables.base, table))
    matching = _match_rows(tables, supposed, known)
    rename_columns(*tables)
    undo_doubtful_renames(tables)
    columns = tables.map(lambda table: table.columns)
    return matching if columns == supposed else _match_rows(tables, columns, known)


def _as_if_renamed(old: KeyedTable, new: KeyedTable) -> list[Column]:
    replaced = dict(replaced_columns(old, new))
    return [replaced.get(index, column) for index, column in enumerate(new.columns)]


def _match_rows(
    tables: Versions[KeyedTable], columns: _Columns, known: Container[bytes]
) -> RowsByContent:
    """Name the rows of the `tables` by their values in the `columns` that all of them have."""
    values = _without_respellings(_shared_values(tables, columns), tables.base.dialect)
    known_values = {
        value
        for table, own in zip(tables, values, strict=True)
        for row, value in zip(table.body, own, strict=True)
        if row in known
    }
    matching = RowsByContent(
        values.map(lambda rows: [LF, *rows]),  # The header plays no part.
        tables.base.dialect,
        known=known_values,
        has_new_columns=not {*columns.ours, *columns.theirs}.issubset(columns.base),
    )
    for table, names in zip(tables, checked(matching).tables, strict=True):
        # The code for columns and cells only compares names, so these needn't have a key.
        table.rows = cast("dict[RowName, bytes]", dict(zip(names, table.body, strict=True)))
    return matching


def _shared_values(tables: Versions[KeyedTable], columns: _Columns) -> Versions[Rows]:
    """Return the rows with only the columns that all versions have, and no needless quotes."""
    in_both_sides = set(columns.ours).intersection(columns.theirs)
    shared = [column for column in columns.base if column in in_both_sides]
    if not shared:
        raise InvalidDocument("the versions share no column")
    are_same = all(own == shared for own in columns)

    def values_of(table: KeyedTable, own: list[Column]) -> Rows:
        own_names = dict(zip(own, table.columns, strict=True))
        wanted = [own_names[column] for column in shared]
        join = table.dialect.delimiter.join
        if not are_same:
            rows = map(table.cells, table.body)
            return [join([bare(cells[column]) for column in wanted]) + LF for cells in rows]
        split = table.dialect.spelled_cells
        return [
            join(map(bare, split(row))) + LF if _QUOTE_OR_CR.search(row) else row
            for row in table.body
        ]

    return Versions(*map(values_of, tables, columns))


def _without_respellings(tables: Versions[Rows], dialect: Dialect) -> Versions[Rows]:
    """Remove needless zeros where a side has respelled a number. Elsewhere, 3.10 is not 3.1."""
    base, *sides = map(set, tables)
    columns = {column for side in sides for column in _respelled_columns(base, side, dialect)}
    if not columns:
        return tables
    plain_rows = {}
    for row in base.union(*sides):
        cells = (plain(c) if n in columns else c for n, c in enumerate(dialect.spelled_cells(row)))
        plain_rows[row] = dialect.delimiter.join(cells) + LF
    return tables.map(lambda rows: [plain_rows[row] for row in rows])


def _respelled_columns(base: set[bytes], side: set[bytes], dialect: Dialect) -> set[int]:
    """Return the columns in which a side has written a number as a program does when it saves."""
    old, new = (
        {cell for row in rows for cell in enumerate(dialect.spelled_cells(row))}
        for rows in (base - side, side - base)
    )
    gone = {(column, plain(cell)) for column, cell in old - new}
    return {column for column, cell in new - old if (column, cell.removesuffix(b".0")) in gone}
