"""Work out what happened in each conflict of a table, for messages. This never changes a merge.

A conflict file stores no reasons, but it has the whole table, so we can look at it again.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import cache, cached_property

from pyvcs.merge.conflicts.conflict import ConflictHunk, TableCause
from pyvcs.merge.table.balance import breaks_a_balance
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.dialect import Cells, Table, changed_columns, dialect_of, read_rows
from pyvcs.merge.table.preamble import first_header
from pyvcs.merge.table.row_order import merge_row_order
from pyvcs.merge.table.take_apart import without_preambles
from pyvcs.merge.versions import Versions


class TableCauses:
    """Explains the `hunks` of a table. `text_with` is that method of their conflict file."""

    def __init__(
        self, hunks: Sequence[ConflictHunk], text_with: Callable[[Mapping[str, bytes]], bytes]
    ) -> None:
        self._hunks, self._text_with = hunks, text_with
        self._dialect = dialect_of([first_header(text_with({}))])
        self._counts = cache(self._count_values)

    def of(self, hunk: ConflictHunk) -> TableCause:
        """Return what happened in one conflict."""
        base, *sides = map(self._rows, (hunk.base, *hunk.contents))
        if hunk == self._hunks[0] and self._differ_in_columns():
            return TableCause.COLUMNS
        if set(base).difference(*sides):
            return self._why_cells_conflict(base, sides) if all(sides) else TableCause.DELETED_ROW
        if not base and any(self._new_rows[row] > 1 for side in sides for row in side):
            return TableCause.EQUAL_ROW
        if self._breaks_a_balance:
            return TableCause.BALANCE
        is_one_new_row = not base and all(len(side) == 1 for side in sides)
        if is_one_new_row and self._share_an_id([row for [row] in sides]):
            return TableCause.SAME_ID
        return TableCause.RELATED_ROWS

    def _why_cells_conflict(self, base: Table, sides: Sequence[Table]) -> TableCause:
        """Return why the edits of a row didn't merge cell by cell."""
        is_one_row = all(len(rows) == 1 for rows in (base, *sides))
        if not is_one_row or len(sides) != 2:
            return TableCause.SAME_ROW
        [old], [ours], [theirs] = base, *sides
        usual_widths = {len(old), len(self._header)}
        if not usual_widths.issuperset((len(ours), len(theirs))):
            return TableCause.RAGGED_ROW
        changed_by_both = changed_columns(old, ours) & changed_columns(old, theirs)
        if changed_by_both & changed_columns(ours, theirs):
            return TableCause.SAME_ROW
        return TableCause.REPLACED_ROW

    @cached_property
    def _header(self) -> Cells:
        return self._dialect.values(self._dialect.rows(self._texts.ours)[0])

    def _rows(self, text: bytes) -> list[Cells]:
        return list(map(self._dialect.values, self._dialect.rows(text))) if text else []

    @cached_property
    def _new_rows(self) -> Counter[Cells]:
        """In how many conflicts each row was added."""
        added = (hunk for hunk in self._hunks if not hunk.base)
        return Counter(row for hunk in added for row in set(self._rows(hunk.shown)))

    @cached_property
    def _texts(self) -> Versions[bytes]:
        return without_preambles(self._whole_texts).tables

    @cached_property
    def _whole_texts(self) -> Versions[bytes]:
        return Versions(
            base={hunk.id: hunk.base for hunk in self._hunks},
            ours={hunk.id: hunk.contents[0] for hunk in self._hunks},
            theirs={hunk.id: hunk.contents[1] for hunk in self._hunks},
        ).map(self._text_with)

    def _differ_in_columns(self) -> bool:
        ours, theirs = (self._rows(text.partition(b"\n")[0] + b"\n") for text in self._texts.heads)
        return ours != theirs

    @cached_property
    def _breaks_a_balance(self) -> bool:
        if (rows := read_rows(self._texts, self._dialect)) is None:
            return False
        matching = RowsByContent(rows, self._dialect)
        return breaks_a_balance(matching, merge_row_order(matching))

    def _share_an_id(self, rows: list[Cells]) -> bool:
        """Return whether no other row has the values that these have in common."""
        columns = enumerate(zip(*rows, strict=False))
        shared = {n: cells[0] for n, cells in columns if cells[0] and len(set(cells)) == 1}
        return bool(shared) and self._counts(tuple(shared))[tuple(shared.values())] == 1

    def _count_values(self, columns: tuple[int, ...]) -> Counter[Cells]:
        rows = self._rows(self._text_with({}))
        return Counter(tuple(row[n] for n in columns if n < len(row)) for row in rows)
