"""Merge the cells of rows that are already matched, with or without a key.

Idea.        Each version is rewritten with the merged columns. A cell then comes from the side that
             changed its value. Other quotes, respelled numbers and new columns are no such change.
Invariant.   Each cell has the bytes that a side wrote. It doesn't matter who is ours.
Cost.        Linear in the rows. Only those that differ are compared cell by cell.
Not handled. Cells that depend on each other, like a length and a unit.
"""

from codecs import BOM_UTF8
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import permutations
from typing import Any

from pyvcs.errors import InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.sequence.merge_order import (
    deleted_after_a_move,
    has_three_orders,
    moved_and_deleted,
    ordered_like,
    undoes_a_move,
)
from pyvcs.merge.table.cell_text import cell_text
from pyvcs.merge.table.columns import (
    in_merged_order,
    merge_columns,
    new_values_in_dropped_columns,
    rows_in_unclear_columns,
    saved_columns,
)
from pyvcs.merge.table.dialect import (
    is_respelled,
    row_ending,
    unquoted,
    with_newest_spelling,
)
from pyvcs.merge.table.guess_key import key_for_diff
from pyvcs.merge.table.keyed_table import (
    Column,
    KeyedTable,
    replaced_columns,
)
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows
from pyvcs.merge.text.lines import merge_setting
from pyvcs.merge.versions import Versions


class RowsAndColumns(MatchedRows):
    """Merges the columns and cells of tables whose rows are matched. Raises InvalidDocument."""

    def __init__(self, tables: Versions[KeyedTable]) -> None:
        self.sources = tables
        super().__init__(tables.base.dialect)
        self.columns = merge_columns(tables)
        self.doubtful.update(rows_in_unclear_columns(tables))
        names = tables.map(lambda table: table.columns)
        self.loses_a_column_move = bool(
            has_three_orders(names)
            or moved_and_deleted(names)
            or undoes_a_move(self.columns, names)
        )
        self.at_stake = new_values_in_dropped_columns(tables, self.columns)
        """For each dropped column that a side has written in, the names of these rows."""
        self._disputed_columns = {*self.at_stake, *deleted_after_a_move(names)}
        self._has_rival_columns = undoes_a_move(self.columns, names)
        self.header = self._merge_header()
        self._as_written: Versions[Mapping[Any, bytes]] = tables.map(lambda table: table.rows)
        self.tables = tables.map(self._with_merged_columns)
        base, ours, theirs = tables.map(lambda table: set(table.columns))
        self.new_columns = (ours ^ theirs) - base
        self._fillers = {c for c in self.new_columns if any(t.is_filler(c) for t in tables.heads)}
        for side in tables.heads:  # In the place of an old column, it may be that one, with edits.
            self._fillers -= {side.columns[n] for n, _ in replaced_columns(tables.base, side)}
        for name in set().union(*self.at_stake.values()) & tables.base.rows.keys():
            if not all(self.row(name)):  # The side that dropped the column has deleted the row.
                self.doubtful.add(name)
        self._adds_rows = [not side.rows.keys() <= tables.base.rows.keys() for side in tables.heads]

    @cached_property
    def _saved(self) -> list[set[Column]]:
        """The columns that ours has merely saved without their zeros, and those that theirs has."""
        return [saved_columns(self.sources.base, side) for side in self.sources.heads]

    def _are_saved(self, column: Column) -> list[bool]:
        return [column in saved for saved in self._saved]

    def as_written(self, name: Hashable) -> Versions[bytes]:
        """Return a row with the columns of each version, or b"" where it is missing."""
        base, ours, theirs = self._as_written
        return Versions(base.get(name, b""), ours.get(name, b""), theirs.get(name, b""))

    def reopen_columns(self, names: Collection[bytes], *, order: bool) -> None:
        """Dispute the columns with these names, or their `order`, if the heads differ in them."""
        ours, theirs = (set(table.columns) for table in self.sources.heads)
        self._disputed_columns |= {column for column in ours ^ theirs if column[0] in names}
        self._has_rival_columns |= order

    def column_orders(self) -> Versions[list[Column]]:
        """Return the merged and the disputed columns, in the order that each version asks for."""
        if not (self._disputed_columns or self._has_rival_columns):
            return Versions(self.columns, self.columns, self.columns)
        if any(table.has_surplus_cells() for table in self.sources.heads):
            raise InvalidDocument("the columns changed, and a row has more cells than the header")
        merged = in_merged_order(self.sources, {*self.columns, *self._disputed_columns})
        own = self.sources.map(lambda table: ordered_like(merged, table.columns))
        return own if self._has_rival_columns else Versions(own.base, merged, merged)

    def dropped_columns(self) -> Versions[set[Column]]:
        """Return the disputed columns that each version lacks."""
        return self.sources.map(lambda table: self._disputed_columns.difference(table.columns))

    def header_with(self, columns: Sequence[Column], /) -> bytes:
        """Return the header for some of the `column_orders`."""
        bom = BOM_UTF8 if self.header.startswith(BOM_UTF8) else b""
        written = self.sources.map(lambda table: table.header)
        return bom + self._with_columns(self.header.removeprefix(bom), columns, written)

    def with_columns(
        self, name: Hashable, row: bytes, columns: Sequence[Column], /, *, is_old: bool = False
    ) -> bytes:
        """Return a merged row for that header. If it `is_old`, disputed cells are the base's."""
        if columns == self.columns:
            return row
        written = list(self.as_written(name))
        if not self._is_sure(name):  # A new row mustn't get the cells of the one that it replaced.
            written = [
                own if same == row else b""
                for own, same in zip(written, self.row(name), strict=True)
            ]
        return self._with_columns(row, columns, written[:1] if is_old else written)

    def _is_sure(self, _name: Hashable, /) -> bool:
        """Return whether no side may have put another row in the place of this one."""
        return True

    def _with_columns(
        self, row: bytes, columns: Sequence[Column], written: Sequence[bytes]
    ) -> bytes:
        """Take the cells that a merged row lacks from the last version that has `written` them."""
        if columns == self.columns or not bytes.strip(row):
            return row
        cells: dict[Column, bytes] = {}
        for table, own in zip(self.sources, written, strict=False):
            cells |= table.cells(own) if own else {}
        cells |= dict.fromkeys(self.columns, b"")
        cells.update(zip(self.columns, self.dialect.spelled_cells(row), strict=False))
        return self.dialect.delimiter.join(cells.get(c, b"") for c in columns) + row_ending(row)

    def slips(self, name: Hashable, compared: Versions[bytes]) -> bool:
        """Return whether an edit may have shifted cells, as a comma without quotes does."""
        old, *edited = compared
        old_width, *widths = (len(self.cells(row)) for row in self.as_written(name))
        return any(
            row not in (old, b"") and width not in (old_width, len(table.columns))
            for row, width, table in zip(edited, widths, self.sources.heads, strict=True)
        )

    def levelled(self, name: Hashable, *, is_sure: bool) -> Versions[bytes]:
        """Copy new quotes and new columns to all versions of a row, so that only edits differ.

        The row only gets new cells if the matching `is_sure` that all versions are this very row.
        """
        rows = self.row(name)
        given = self._columns_that_are_no_edit(rows) if is_sure else set()
        written = list(map(KeyedTable.cells, self.sources, self.as_written(name)))
        old = [Versions(*(cells.get(column, b"") for cells in written)) for column in self.columns]
        new = [
            [max(cells)] * 3
            if column in given
            else with_newest_spelling(cells, self._are_saved(column))
            for column, cells in zip(self.columns, old, strict=True)
        ]
        if new == old:
            return rows
        joined = map(self.dialect.delimiter.join, zip(*new, strict=True))
        return Versions(*(row and j + row_ending(row) for row, j in zip(rows, joined, strict=True)))

    def _columns_that_are_no_edit(self, row: Versions[bytes]) -> set[Column]:
        """Return the new columns whose cells don't count as an edit of an old row.

        If both sides have the row, these are all new columns. Otherwise, an edit conflicts with the
        deletion. So we only ignore a column that says nothing about this row, and replaces no old
        one. We ignore none if the deleting side has new rows, as one may be this row, rewritten.
        """
        if all(row):
            return self.new_columns
        sides = zip(row.heads, self._adds_rows, strict=True)
        may_be_rewritten = any(adds_rows and not own for own, adds_rows in sides)
        return set() if may_be_rewritten else self._fillers

    @cached_property
    def _may_need_an_assumption(self) -> set[Hashable]:
        """The rows that the sides changed in different ways, and new ones with other columns."""
        base, ours, theirs = self._as_written
        names = {n for n, row in base.items() if row != ours.get(n) != theirs.get(n) != row}
        names |= (ours.keys() & theirs.keys()) - base.keys()
        for side in self.sources.heads:
            if set(side.columns) != set(self.columns):
                names |= side.rows.keys() - base.keys()
        return names

    @cached_property
    def _given_to_all(self) -> list[Column]:
        """The new columns in which a side has given a value to each of several rows."""
        return sorted(
            column
            for side in self.sources.heads
            for column in self.new_columns.intersection(side.columns)
            if len(rows := [row for row in side.body if bytes.strip(row)]) > 1
            and all(any(side.values(row, [column])) for row in rows)
        )

    def _edits(self, name: Hashable) -> tuple[dict[Column, bytes], dict[Column, bytes]]:
        """Return the values that ours has written in a row, and those that theirs has."""
        rows = self.as_written(name)
        old, *heads = map(KeyedTable.cells, self.sources, rows)
        ours, theirs = (
            {
                c: unquoted(new[c])
                for c in new
                if row and not is_respelled(old.get(c, b""), new[c], is_saved=c in saved)
            }
            for row, new, saved in zip(rows.heads, heads, self._saved, strict=True)
        )
        return ours, theirs

    def edited_differently(self) -> Iterator[Hashable]:
        """Yield the old rows in which both sides wrote values, but not the same ones."""
        for name in self._may_need_an_assumption.intersection(self.tables.base):
            ours, theirs = self._edits(name)
            if ours and theirs and ours != theirs:
                yield name

    def assumed_about(self, name: Hashable, /) -> Iterator[Assumption]:
        """Yield an assumption for combined edits, and for a new row that lacks a new column."""
        if name not in self._may_need_an_assumption:
            return
        merged, disputed = self.merged(name)
        if merged != disputed:
            return
        if merged:
            yield from self._yielding_numbers(self.as_written(name))
        ours, theirs = self._edits(name)
        if bool(ours) != bool(theirs) and not self.row(name).base:
            lacking = [column for column in self._given_to_all if column not in ours | theirs]
            yield from (Assumption("entry-without-new-field", column=_name_of(c)) for c in lacking)
        only_ours, only_theirs = ours.keys() - theirs, theirs.keys() - ours
        our_edits, their_edits = only_ours - self.new_columns, only_theirs - self.new_columns
        beside_edits = (their_edits and only_ours) | (our_edits and only_theirs)
        for column in sorted(beside_edits & self.new_columns):
            yield Assumption("independent-column", column=_name_of(column))
        if our_edits and their_edits and not self.sources.base.key:
            titles = zip(self.columns, self.cells(self.header.removeprefix(BOM_UTF8)), strict=False)
            edited = (cell_text(title) for c, title in titles if c in our_edits | their_edits)
            yield Assumption("independent-cells", label=", ".join(edited))

    def _yielding_numbers(self, rows: Versions[bytes]) -> Iterator[Assumption]:
        """Yield an assumption where 7.5, which a side has saved for 7.50, loses to the other's."""
        base, *heads = map(KeyedTable.cells, self.sources, rows)
        for saved, (side, other) in zip(self._saved, permutations(heads), strict=True):
            for column in sorted(saved.intersection(other)):
                own, rival = side[column], other[column]
                old = base[column] if rows.base else rival
                is_dropped = is_respelled(old, own, is_saved=True) and not is_respelled(old, own)
                if is_dropped and not (rows.base and is_respelled(old, rival, is_saved=True)):
                    yield Assumption("respelled-number", column=_name_of(column))

    def key_text(self, row: bytes, /) -> str:
        """Return the cells by which `diff` names a row that has the merged columns."""
        cells = dict(zip(self.columns, self.cells(row), strict=False))
        return ",".join(cell_text(cells.get(column, b"")) for column in self._naming_columns)

    @cached_property
    def _naming_columns(self) -> Sequence[Column]:
        """The declared key, or else the one that a diff guesses."""
        base = self.sources.base
        if base.key:
            return base.key
        return [base.columns[base.names.index(name)] for name in key_for_diff(*self.sources)]

    def assumed_about_header(self) -> Iterator[Assumption]:
        """Yield what the cells of the first row assume, because it may be a row of data."""
        old, *heads = (table.cells(table.header) for table in self.sources)
        ours, theirs = (
            {c for c in old.keys() & new.keys() if not is_respelled(old[c], new[c])}
            for new in heads
        )
        if ours - theirs and theirs - ours and not self.sources.base.key:
            yield Assumption("independent-cells", row=1)

    def _merge_header(self) -> bytes:
        headers = self.sources.map(lambda table: table.header)
        heads = self.merge_cells(headers)
        ours, theirs = map(self.dialect.cells, heads)
        if min(len(set(ours)), len(set(theirs))) < len({name for name, _ in self.columns}):
            raise InvalidDocument("the sides gave one name to two columns")
        bom = merge_setting(*self.sources.map(lambda table: table.bom))
        if ours != theirs:
            old = self.sources.base.cells(headers.base)
            pairs = zip(self.columns, *map(self.dialect.spelled_cells, heads), strict=True)
            names = (one if one == other else old.get(c, one) for c, one, other in pairs)
            base = self.dialect.delimiter.join(names) + row_ending(max(heads))
            self.rival_headers = [bom + header for header in (base, *heads)]
        return bom + max(heads)

    def _with_merged_columns(self, table: KeyedTable) -> NamedRows:
        if table.columns == self.columns:
            return dict(table.rows.items())
        return {name: self.rewritten(table, row) for name, row in table.rows.items()}

    def merge_cells(self, rows: Versions[bytes]) -> tuple[bytes, bytes]:
        """Return the row with our value in each disputed cell, and the row with theirs."""
        base, ours, theirs = map(KeyedTable.cells, self.sources, rows)
        pairs = []
        for column in self.columns:
            cells = Versions(base.get(column, b""), ours.get(column, b""), theirs.get(column, b""))
            if cells.ours == cells.theirs:
                pairs.append(cells.heads)
                continue
            are_saved = self._are_saved(column)
            spellings = zip(permutations(cells.heads), are_saved, strict=True)
            if not rows.base and any(is_respelled(b, a, is_saved=s) for (a, b), s in spellings):
                cells = Versions(b"", *[max(cells.heads)] * 2)  # Two programs wrote one new row.
            cells = with_newest_spelling(cells, are_saved)
            values: Versions[object] = cells.map(unquoted)
            if not rows.base and column in ours and column in theirs:
                values = values._replace(base=None)  # Two new rows may be about different things.
            pairs.append(merge_by_value(cells, values))
        end = merge_setting(*rows.map(row_ending))
        mine, yours = map(self.dialect.delimiter.join, zip(*pairs, strict=True))
        return mine + end, yours + end

    def rewritten(self, table: KeyedTable, row: bytes) -> bytes:
        """Return a row of one version with the columns of the result."""
        if not bytes.strip(row) or table.columns == self.columns:
            return row
        cells = table.cells(row)
        in_order = (cells.get(column, b"") for column in self.columns)
        return self.dialect.delimiter.join(in_order) + row_ending(row)


def _name_of(column: Column) -> str:
    return column[0].decode(errors="replace")


def merge_by_value(texts: Versions[bytes], values: Versions[object]) -> tuple[bytes, bytes]:
    """Return the merged text twice, or both sides in a conflict. A new value beats new quotes."""
    if values.ours == values.theirs:
        return (merge_setting(*texts),) * 2
    return (
        texts.theirs if values.ours == values.base else texts.ours,
        texts.ours if values.theirs == values.base else texts.theirs,
    )
