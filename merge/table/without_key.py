"""Merge the columns and cells of a table that has no declared key. No key is guessed, either.

Idea.        Columns match by name. Rows match by content, but only by the values in the columns
             that all versions have, so neither a new column nor another program makes a row new.
Invariant.   A conflict stays a whole row, which is found by its content.
Cost.        That of by_content.py, and twice that if a column was replaced.
Not handled. Cells that depend on each other, like a length and a unit.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Hashable
from contextlib import suppress
from functools import cache
from operator import eq

from pyvcs.errors import InvalidDocument
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.table.by_content import LETTER, MOST, RowsByContent
from pyvcs.merge.table.cells import RowsAndColumns
from pyvcs.merge.table.dialect import Dialect, bare, changed_columns, plain, read_rows
from pyvcs.merge.table.keyed_table import (
    Column,
    KeyedTable,
    read_tables,
    rename_columns,
    replaced_columns,
)
from pyvcs.merge.table.matched_rows import MatchedRows
from pyvcs.merge.table.row_checks import checked
from pyvcs.merge.text.lines import LF
from pyvcs.merge.versions import Versions

_SHORT = 2
"""A value of so few bytes, such as a count, often passes from row to row by chance."""


def match_without_key(
    texts: Versions[bytes], dialect: Dialect, rules: FileRules, known: Container[bytes] = ()
) -> MatchedRows:
    """Match the rows of three tables. Raises InvalidDocument if they have to merge by lines.

    Rows stay whole if the file's `rules` say how its values merge, which we must not overrule.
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
        _check_headers(tables)
        guessed = tables.map(lambda table: _as_if_renamed(tables.base, table))
        self._shared = _match_rows(tables, guessed, known)
        rename_columns(*tables)
        if (columns := tables.map(lambda table: table.columns)) != guessed:
            self._shared = _match_rows(tables, columns, known)
        super().__init__(tables)
        self.doubtful = self._shared.doubtful
        self._owners = cache(self._rows_by_value)
        self._has_ids = cache(self._keeps_distinct_values)
        for name in self.tables.base.keys() - self.doubtful:
            if not any(self.row(name).heads) and not self._is_sure(name):
                raise InvalidDocument("a deleted row may live on as another one")
            if len(set(self.row(name))) > 1:
                rows = self.levelled(name, is_sure=bool(self.new_columns) and self._is_sure(name))
                for table, row in zip(self.tables, rows, strict=True):
                    table.update({name: row} if row else {})

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row with our side, and with theirs. In a conflict, each is a whole row."""
        whole = super().merged(name)
        if eq(*whole) or not all(whole) or name in self.doubtful or not self._is_sure(name):
            return whole
        by_cells = self.merge_cells(self.as_written(name))
        return by_cells if eq(*by_cells) else whole

    def _is_sure(self, name: Hashable) -> bool:
        """Return whether no side may have put another row in the place of this one."""
        row = self._shared.row(name)
        if not row.base:
            return eq(*row.heads)
        return all(row[side] == row.base or self._is_recognized(name, side) for side in (1, 2))

    def _is_recognized(self, name: Hashable, side: int) -> bool:
        """Return whether the cells that a side has kept point to this row, and none to another."""
        row = self._shared.row(name)
        old, new = self._shared.cells(row.base), self._shared.cells(row[side])
        changed = changed_columns(old, new)
        for column, value in (*enumerate(old), *enumerate(new)):
            if column in changed and len(value) > _SHORT:
                before, after = (self._owners(version, column)[value] for version in (0, side))
                if len(before) == len(after) == 1:
                    return False  # It has passed from row to row, as in a new ranking.
        if not row[side]:
            return True
        widths = self.as_written(name).map(lambda written: len(self.cells(written)))
        if widths[side] not in (widths.base, len(self.sources[side].columns)):
            return False  # Its cells may have slipped, as after a comma without quotes.
        owners = {n: self._owners(0, n)[value] for n, value in enumerate(old)}
        labels = {0, *(n for n in owners if len(owners[n]) == 1 and LETTER.search(old[n]))}
        if 0 in changed and len(old) == 2:
            return False  # One cell is too little to know a row by.
        if len(changed) > 1 and len(labels & changed) > len(labels - changed):
            return False  # A new user may have got the number of a deleted one.
        # A first column without a name is the index of pandas, which says nothing about a row.
        telling = range(0 if self.sources.base.names[0] else 1, len(old))
        # The cells after a new name or id only describe it, and the next invoice has them, too.
        ids = [n for n in telling if n in labels & changed and self._has_ids(n, side)]
        kept = [owners[n] for n in telling if n not in changed and n < min(ids, default=len(old))]
        return bool(kept) and len(set.intersection(*sorted(kept, key=len))) == 1

    def _keeps_distinct_values(self, column: int, side: int) -> bool:
        """If a side has changed all ids, it has only given them another form."""
        old, new = ({v for v, rows in self._owners(n, column).items() if rows} for n in (0, side))
        return len(old) > MOST * len(self.tables.base) and not old.isdisjoint(new)

    def _rows_by_value(self, version: int, column: int) -> defaultdict[bytes, set[bytes]]:
        rows = defaultdict(set)
        for row in self._shared.tables[version].values():
            rows[b"".join(self._shared.cells(row)[column : column + 1])].add(row)
        return rows


def _as_if_renamed(old: KeyedTable, new: KeyedTable) -> list[Column]:
    replaced = dict(replaced_columns(old, new))
    return [replaced.get(index, column) for index, column in enumerate(new.columns)]


def _match_rows(
    tables: Versions[KeyedTable], columns: Versions[list[Column]], known: Container[bytes]
) -> RowsByContent:
    """Name the rows of the `tables` by their values in the `columns` that all of them have."""
    shared = [column for column in columns.base if all(column in own for own in columns.heads)]
    if not shared:
        raise InvalidDocument("the versions share no column")
    are_same = all(own == shared for own in columns)
    dialect, join = tables.base.dialect, tables.base.dialect.delimiter.join
    values: defaultdict[bytes, dict[bytes, bytes]] = defaultdict(dict)  # by header and row
    for table, own in zip(tables, columns, strict=True):
        wanted = [table.columns[own.index(column)] for column in shared]
        for row in set(table.body).difference(values[table.header]):
            cells = dialect.spelled_cells(row) if are_same else map(table.cells(row).get, wanted)
            values[table.header][row] = join(map(bare, cells)) + LF
    distinct = tables.map(lambda table: {values[table.header][row] for row in table.body})
    saved = {n for side in distinct.heads for n in _saved_columns(distinct.base, side, dialect)}
    for by_row in values.values() if saved else ():
        for row, value in by_row.items():
            pairs = enumerate(dialect.spelled_cells(value))
            by_row[row] = join(plain(c) if n in saved else c for n, c in pairs) + LF
    rows = tables.map(lambda table: [LF, *(values[table.header][row] for row in table.body)])
    known = {value for own in values.values() for row, value in own.items() if row in known}
    is_wider = not {*columns.ours, *columns.theirs}.issubset(columns.base)
    matching = checked(RowsByContent(rows, dialect, known=known, has_new_columns=is_wider))
    for table, names in zip(tables, matching.tables, strict=True):
        table.rows = dict(zip(names, table.body, strict=True))
    return matching


def _saved_columns(base: set[bytes], side: set[bytes], dialect: Dialect) -> set[int]:
    """Return the columns in which a side has respelled a number. Elsewhere, 3.10 is not 3.1."""
    old, new = (
        {cell for row in rows for cell in enumerate(dialect.spelled_cells(row))}
        for rows in (base - side, side - base)
    )
    gone = {(n, plain(cell)) for n, cell in old - new}
    return {n for n, cell in new - old if (n, cell.removesuffix(b".0")) in gone}


def _check_headers(tables: Versions[KeyedTable]) -> None:
    """Raise InvalidDocument if the first rows differ, and may be data or a title."""
    base = tables.base
    if len(base.columns) == 1:
        raise InvalidDocument("there may be columns that the first line doesn't show")
    if all(side.names == base.names for side in tables.heads):
        return
    names = {(n, name) for table in tables for n, (name, _) in enumerate(table.columns) if name}
    rows = {row for table in tables for row in table.body}
    if any(not names.isdisjoint(enumerate(base.dialect.cells(row))) for row in rows):
        raise InvalidDocument("the name of a column is also one of its values")
    for side in tables.heads:
        shared = set(base.columns).intersection(side.columns)
        untouched = set(base.body).intersection(side.body) if side.names != base.names else ()
        if any(base.values(row, shared) != side.values(row, shared) for row in untouched):
            raise InvalidDocument("a side moved names without their cells")
