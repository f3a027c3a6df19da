"""Work out what happened in each conflict of a table, for messages. This never changes a merge.

A conflict file stores no reasons, but it has the whole table, so we can look at it again.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import cache, cached_property
from itertools import groupby, permutations

from pyvcs.merge.conflicts.conflict import ConflictHunk, TableCause, TableProblem
from pyvcs.merge.table.balance import breaks_a_balance
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.dialect import (
    Cells,
    Table,
    changed_columns,
    dialect_of,
    is_respelled,
    read_rows,
)
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.preamble import first_header
from pyvcs.merge.table.row_order import merge_row_order
from pyvcs.merge.table.take_apart import without_preambles
from pyvcs.merge.versions import Versions


class TableCauses:
    """Explains the hunks of a table, given all `parts` of their conflict file."""

    def __init__(self, parts: Sequence[bytes | ConflictHunk]) -> None:
        self._parts = parts
        self._hunks = [part for part in parts if isinstance(part, ConflictHunk)]
        self._dialect = dialect_of([first_header(self._text_with({}))])
        self._counts = cache(self._count_values)

    def of(self, hunk: ConflictHunk) -> TableProblem:
        """Return what happened in one conflict."""
        base, *sides = map(self._rows, (hunk.base, *hunk.contents))
        if hunk == self._hunks[0] and self._headers.ours != self._headers.theirs:
            return self._why_columns_differ(sides)
        if len(sides) == 2 and (problem := self._why_two_sides_differ(hunk, base, sides)):
            return problem
        cause = self._cause(base, sides)
        if cause is TableCause.RELATED_ROWS and base in sides and self._has_only_single_rows:
            return TableProblem(TableCause.UNFIT_ROW, actor=1 - sides.index(base))
        return TableProblem(cause)

    @cached_property
    def _has_only_single_rows(self) -> bool:
        """Whether each conflict adds or edits one row, so that none is part of a replacement."""
        versions = ([*map(self._rows, (hunk.base, *hunk.contents))] for hunk in self._hunks)
        return all(
            len(sides) == 2
            and max(map(len, (base, *sides))) == 1
            and (not base or all(rows and rows[0][0] == base[0][0] for rows in sides))
            for base, *sides in versions
        )

    def _why_columns_differ(self, in_conflict: Sequence[Table]) -> TableProblem:
        if all(len(rows) == 1 and len(rows[0]) == len(self._header) for rows in in_conflict):
            return TableProblem(TableCause.COLUMN_NAME)
        if not _agree_in_shared_columns(*map(KeyedTable, self._texts.heads)):
            return TableProblem(TableCause.COLUMNS)  # A side decides more than the columns.
        base, *sides = self._headers
        if sorted(sides[0]) == sorted(sides[1]):
            return TableProblem(TableCause.COLUMN_ORDER)
        for actor, (side, other) in enumerate(permutations(sides)):
            dropped = tuple(name for name in other if name not in side)
            if set(side) < set(other) and set(dropped) <= set(base):
                return TableProblem(TableCause.DROPPED_COLUMN, dropped, actor)
        return TableProblem(TableCause.COLUMNS)

    def _why_two_sides_differ(
        self, hunk: ConflictHunk, base: Table, sides: Sequence[Table]
    ) -> TableProblem | None:
        """Return the problem if one side's change is small enough to be overlooked."""
        if sorted(sides[0]) == sorted(sides[1]) and sides[0] != sides[1]:
            return TableProblem(TableCause.ROW_ORDER)
        for actor, (side, other) in enumerate(permutations(sides)):
            if base and len(other) > len(base) and _are_rearranged(base, side, len(self._header)):
                return TableProblem(TableCause.OLD_COLUMNS, actor=actor)
            if len(base) == len(side) == 1 and len(other) <= 1:
                if side == base and not other and hunk.id in self._moved_and_deleted:
                    return TableProblem(TableCause.MOVED_ROW, actor=actor)
                if problem := self._small_edit(base[0], side[0], other):
                    return problem._replace(actor=actor)
        return None

    def _small_edit(self, old: Cells, new: Cells, other: Table) -> TableProblem | None:
        """Return the problem if a side has only filled in cells, or only dropped zeros."""
        disputed = sorted(
            changed_columns(old, new) & changed_columns(new, other[0] if other else old)
        )
        if not disputed or not len(old) == len(new) == len(self._header):
            return None
        if not other and not any(old[column] for column in disputed):
            return TableProblem(TableCause.NEW_CELL, tuple(self._header[n] for n in disputed))
        if all(is_respelled(old[n], new[n], is_saved=True) for n in disputed):
            return TableProblem(TableCause.ZEROS, (old[disputed[0]], new[disputed[0]]))
        return None

    @cached_property
    def _moved_and_deleted(self) -> set[str]:
        """The ids of the conflicts between an unchanged row and its deletion, if that is a move.

        It isn't if the row has another conflict, or may have been replaced with its neighbours.
        """
        counts = Counter(row for h in self._hunks for row in {*self._rows(b"".join(h.contents))})
        ids: set[str] = set()
        for _, group in groupby(filter(None, self._parts), key=type):
            run = [part for part in group if isinstance(part, ConflictHunk)]
            moved = [hunk for hunk in run if set(hunk.contents) == {hunk.base, b""}]
            if len(moved) + sum(map(self._is_about_cells, run)) == len(run):
                ids.update(h.id for h in moved if all(counts[r] == 1 for r in self._rows(h.base)))
        return ids

    def _is_about_cells(self, hunk: ConflictHunk) -> bool:
        """Return whether each side has edited one row, and kept its first cell."""
        versions = list(map(self._rows, (hunk.base, *hunk.contents)))
        is_one_row = all(len(rows) == 1 for rows in versions) and hunk.base not in hunk.contents
        return is_one_row and len({row[0] for [row] in versions}) == 1

    def _cause(self, base: Table, sides: Sequence[Table]) -> TableCause:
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
    def _headers(self) -> Versions[Cells]:
        return self._texts.map(lambda text: self._dialect.values(self._dialect.first_row(text)))

    @property
    def _header(self) -> Cells:
        return self._headers.ours

    def _text_with(self, chosen: Mapping[str, bytes]) -> bytes:
        parts = self._parts
        return b"".join(p if isinstance(p, bytes) else chosen.get(p.id, p.shown) for p in parts)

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


def _agree_in_shared_columns(ours: KeyedTable, theirs: KeyedTable) -> bool:
    shared = [column for column in ours.columns if column in theirs.columns]
    one, other = ([table.values(row, shared) for row in table.body] for table in (ours, theirs))
    return one == other


def _are_rearranged(old: Table, new: Table, width: int) -> bool:
    """Return whether all rows have their old cells in other positions, beside any new ones."""
    if len(old) != len(new) or (len(old) == 1 and len(new[0]) == width):
        return False
    return all(
        after[: len(before)] != before and set(before) <= set(after)
        for before, after in zip(old, new, strict=True)
    )
