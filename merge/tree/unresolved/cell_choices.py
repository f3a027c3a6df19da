"""Find the cells of a table with a key that one head has chosen, and the other has rejected.

A conflict stores whole rows, but these don't show what two people have decided. Ann keeps
`a,tea,S`. Bob first receives a new size, and then rejects `a,tea,L`, which is the same tea.

Idea.        Take the rows of each resolved conflict apart into cells. A resolution decides about
             those in which the sides differ. Deleting the row rejects all its cells, and keeping it
             against a deletion chooses all. Anyone may still edit a cell that nobody has rejected.
Cost.        Linear in the size of the table, for each resolution.
Not handled. We don't follow a renamed column, but look for its values in the whole row.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.row_hunks import header_of
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.keyed_table import Column, KeyedTable
from pyvcs.merge.tree.unresolved.choices import disputed


class CellSide(NamedTuple):
    """A value, the key of its row, and its column. That is None if it may have been renamed."""

    key: Cells
    column: Column | None
    value: bytes


type _CellsByKey = defaultdict[Cells, list[set[CellSide]]]
"""For each key, the cells of each row that has it."""


class ResolvedTable(NamedTuple):
    """The conflicts that a commit has closed, and the text of the table before and after it."""

    closed: ConflictFile
    before: bytes
    after: bytes


class _Decision(NamedTuple):
    chosen: set[CellSide]
    rejected: set[CellSide]


def contested_cells(
    one: Sequence[ResolvedTable], other: Sequence[ResolvedTable], key: Sequence[str]
) -> frozenset[CellSide]:
    """Return the cells that a merge must keep, given the resolutions in each head's history."""
    reader = _DecisionReader([*one, *other], key)
    by_one, by_other = reader.read(one), reader.read(other)
    return frozenset((by_one.chosen & by_other.rejected) | (by_other.chosen & by_one.rejected))


class _DecisionReader:
    """Reads some resolutions of one table, whose columns may have changed between them."""

    def __init__(self, resolutions: Sequence[ResolvedTable], key: Sequence[str]) -> None:
        texts = (text for r in resolutions for text in (r.closed.text_with({}), r.before, r.after))
        headers = [set(KeyedTable(text, header_with=key).columns) for text in texts if text]
        self._changed_columns = disputed(headers) if headers else set()
        self._key = key

    def read(self, resolutions: Iterable[ResolvedTable]) -> _Decision:
        """Return what any of the resolutions has chosen, and what any has rejected."""
        total = _Decision(set(), set())
        for resolved in resolutions:
            with suppress(InvalidDocument):  # The table didn't have the columns of the key yet.
                for decision in self._by_row(resolved):
                    total.chosen.update(decision.chosen)
                    total.rejected.update(decision.rejected)
        return total

    def _by_row(self, resolved: ResolvedTable) -> Iterator[_Decision]:
        closed = resolved.closed
        stored = KeyedTable(header_of(closed, self._key), self._key)
        in_conflict: set[bytes] = set()
        deleted_by_a_side: set[Cells] = set()
        for hunk in closed.hunks:  # One that is older than the key can have several rows.
            sides = [set(stored.dialect.rows(side) if side else ()) for side in hunk.contents]
            in_conflict |= disputed(sides)
            deleted_by_a_side |= disputed([set(map(stored.key_of, side)) for side in sides])
        listed = self._cells(stored, in_conflict)
        old_rows = (row for hunk in closed.hunks for row in stored.dialect.rows(hunk.base))
        # The cells of an edit that has met a deletion are in dispute, too.
        bases = self._cells(stored, (r for r in old_rows if stored.key_of(r) in deleted_by_a_side))
        # If a key is repeated, its other rows say nothing about what was chosen.
        unrelated = set(stored.dialect.rows(closed.text_with({}))) - in_conflict

        def rows_in(text: bytes) -> _CellsByKey:
            table = KeyedTable(text or stored.header, self._key)
            related = set(table.body) - unrelated
            return self._cells(table, (row for row in related if table.key_of(row) in listed))

        before, after = rows_in(resolved.before), rows_in(resolved.after)
        for key, rows in listed.items():
            columns = {cell.column for cell in disputed([*rows, *bases[key]])}
            # Somebody may have edited the row while its conflict was open.
            offered = _all_cells(key, [*rows, *before[key]], columns)
            in_dispute = {cell for cell in offered if cell.column in columns}
            kept = _all_cells(key, after[key], columns)
            choices = offered if key in deleted_by_a_side else in_dispute
            yield _Decision(
                # A table that is gone may have been renamed, with any of the choices in it.
                chosen=choices & kept if resolved.after else choices,
                rejected=in_dispute - kept if kept else offered,
            )

    def _cells(self, table: KeyedTable, rows: Iterable[bytes]) -> _CellsByKey:
        columns = [None if column in self._changed_columns else column for column in table.columns]
        by_key: _CellsByKey = defaultdict(list)
        for row in rows:
            key, values = table.key_of(row), table.dialect.values(row)
            # Short rows aren't filled up. Under a wide header, that would take quadratic memory.
            if len(values) > len(columns):
                values = table.values(row, table.columns)
            by_key[key].append({CellSide(key, *c) for c in zip(columns, values, strict=False)})
        return by_key


def _all_cells(key: Cells, rows: list[set[CellSide]], columns: set[Column | None]) -> set[CellSide]:
    """Return the cells of some rows, and an empty one in each of `columns` that a row lacks."""
    if not rows:
        return set()
    in_all = set.intersection(*({cell.column for cell in row} for row in rows))
    return set.union(*rows, {CellSide(key, column, b"") for column in columns - in_all})
