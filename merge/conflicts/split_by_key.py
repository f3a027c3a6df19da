"""Split the conflicts of a table that are older than its key, so that each is about one row.

Without a key, a conflict can cover several rows, or oppose two rows with different keys. No key
finds such a conflict after somebody has sorted the table.

Idea.        Write the whole table once with each side, and match these tables by key. Each row in
             which they differ is a conflict. A side that lacks the row has deleted it.
Invariant.   Taking one person's side in all conflicts gives the same rows as before. But a hidden
             row competes with any other that has its key.
Cost.        Linear in the size of the table, for each side.
Not handled. Sides that differ in their header, or in a hidden row whose key is empty.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import product
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.conflict import ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.conflict_file import MAX_COMPARED_SIDES, ConflictFile
from pyvcs.merge.conflicts.row_hunks import file_of_rows, header_of, is_about_one_row, row_hunks
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.dialect import Cells, row_ending
from pyvcs.merge.table.keyed_table import KeyedTable, RowName, match_rows
from pyvcs.merge.table.merge_table import order_and_check
from pyvcs.merge.versions import Versions


class SplitTable(NamedTuple):
    """The text of a table, and its conflict files."""

    text: bytes
    files: Sequence[ConflictFile]


def split_by_key(text: bytes, files: Sequence[ConflictFile], key: Sequence[str]) -> SplitTable:
    """Return a table and its conflict files, with one row in each conflict. Ids can repeat.

    For example, `a,tea` against `b,tea` becomes `a,tea` against nothing, and `b,tea` against
    nothing. The table gets the row that was hidden, as always if only a deletion opposes a row.
    Otherwise, somebody could reuse its key, which would look like an edit of it.

    Raises InvalidDocument if the key can't apply to the sides, as in a ledger.
    """
    result = []
    for file in files:
        header = KeyedTable(header_of(file, key), key)
        if all(is_about_one_row(hunk, header) for hunk in file.hunks):
            result.append(file)
        else:
            split = _Split(file, KeyedTable(text, key))
            result.append(split.file)
            text = split.table_with_hidden_rows()
    return SplitTable(text, result)


class _Split:
    """Splits a conflict file into `file`. The `table` may have been edited since it was stored."""

    def __init__(self, stored: ConflictFile, table: KeyedTable) -> None:
        match_rows(table)
        self._table = table
        self._now = {name.key: row for name, row in table.rows.items()}
        self._base, self._sides = _whole_tables(stored, table.key_names)
        self._shown = shown = self._sides[0]
        self._shown_keys = {name.key for name in shown.rows}
        self._first_with_key: dict[Cells, tuple[RowName, bytes]] = {}
        for side in self._sides:
            for name, row in side.rows.items():
                self._first_with_key.setdefault(name.key, (name, row))
        self._hunks_with: dict[tuple[int, bytes], list[ConflictHunk]] = {}
        for hunk, index in product(stored.hunks, range(stored.max_sides)):
            if content := hunk.content_or_last(index):
                for row in shown.dialect.rows(content):
                    self._hunks_with.setdefault((index, row), []).append(hunk)
        names = dict.fromkeys(name for side in self._sides for name in side.rows)
        self.file = file_of_rows([shown.header, *map(self._part, names)], is_ended=True)

    def table_with_hidden_rows(self) -> bytes:
        """Return the table, and at its end the rows whose key only a hidden side had."""
        table = self._table
        hidden = {
            row.name.key: row.hunk.shown
            for row in row_hunks(self.file, table)
            if not row.now and row.name.key not in self._shown_keys
        }
        return b"".join([table.bom, table.preamble, table.header, *table.body, *hidden.values()])

    def _part(self, name: RowName) -> bytes | ConflictHunk:
        """Return the conflict about a row, or its text if there is none."""
        rows = [side.rows.get(name, b"") for side in self._sides]
        if name not in self._shown.rows:
            rows = [row or self._rival(name) for row in rows]
        base = self._base.rows.get(name, b"")
        hunk = self._hunk_about(name, rows)
        if len(set(rows)) > 1:
            if hunk is None:
                raise InvalidDocument("a conflict has only some lines of a row")
            return _narrowed(hunk, base=base, rows=rows)
        if hunk and rows[0] != base and name.key not in self._now:
            # All sides agree, but the conflict has the only copy of what they wrote.
            return _narrowed(hunk, base=base, rows=[*rows, b""])
        return self._shown.rows.get(name, b"")

    def _hunk_about(self, name: RowName, rows: Sequence[bytes]) -> ConflictHunk | None:
        """Return the stored conflict that has a row. Equal rows get theirs in order."""
        for index, row in enumerate(rows):
            if hunks := self._hunks_with.get((index, row)):
                return hunks[min(name.number, len(hunks) - 1)]
        return None

    def _rival(self, hidden: RowName) -> bytes:
        """Return the row that has the key of a hidden one, with the stored columns, or b""."""
        key = hidden.key
        if not any(key):
            raise InvalidDocument("a hidden row has no key")
        first, row = self._first_with_key[key]
        if first != hidden:  # After a move, a side can have a second copy.
            return row
        if key in self._now:  # The key looked free, so somebody has taken it.
            shown, cells = self._shown, self._table.cells(self._now[key])
            in_order = (cells.get(column, b"") for column in shown.columns)
            return shown.dialect.delimiter.join(in_order) + row_ending(shown.header)
        return b""


def _whole_tables(file: ConflictFile, key: Sequence[str]) -> tuple[KeyedTable, list[KeyedTable]]:
    """Return the table with the base of each conflict, and with each side, the shown one first."""
    if file.max_sides > MAX_COMPARED_SIDES:
        raise InvalidDocument("a conflict has too many sides")
    before = file.text_with({hunk.id: hunk.base for hunk in file.hunks})
    shown, *hidden = map(file.text_with_side, range(file.max_sides))
    for text in hidden:  # Rows that a merge with this key would keep together stay together.
        order_and_check(RowsByKey(Versions(base=before, ours=shown, theirs=text), key))
    sides = [KeyedTable(text, key) for text in (shown, *hidden)]
    base = KeyedTable(before or sides[0].header, key)
    if any(side.columns != base.columns for side in sides):
        raise InvalidDocument("the header is in conflict")
    match_rows(*sides)
    match_rows(base)
    return base, sides


def _narrowed(hunk: ConflictHunk, *, base: bytes, rows: Sequence[bytes]) -> ConflictHunk:
    """Return the conflict about one row, given what each side has of it."""
    sides: dict[bytes, ConflictSide] = {}
    for index, row in enumerate(rows):
        sides.setdefault(row, replace(hunk.side_or_last(index), content=row))
    shown = next(filter(None, rows))  # A deletion is never shown.
    return replace(hunk, base=base, shown=shown, sides=(sides.pop(shown), *sides.values()))
