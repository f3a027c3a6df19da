"""Merge CSV and TSV files by rows, where their lines conflict.

Idea.        diff3 needs an unchanged line between two edits, but most rows don't depend on their
             neighbours. So if the edits in a conflict only touch, apply them all. The conflict
             stays at any sign that rows depend on each other: see row_checks.py.
Invariant.   A clean merge by lines stays as it is. A row has the bytes that a side wrote. The rows
             of an edit stay together, unless the table is sorted. It doesn't matter who is ours.
Cost.        At most one more diff3, a few passes over all cells, and a sort for each conflict.
Result.      Chunks of lines. Each conflict is resolved as a whole, or stays as it is. If one
             stays, moved_rows.py may add others.
Not handled. A changed header, moved rows, and two edits of one row, even if they are equal.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import groupby, pairwise
from typing import NamedTuple, TypeAlias

from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text.lines import LF, merge_setting, split_lines
from pyvcs.merge.text.moved_rows import linked_chunks, spread_conflicts
from pyvcs.merge.text.row_checks import (
    RowIds,
    has_running_total,
    is_most,
    is_renumbered,
    keeps_groups,
)
from pyvcs.merge.text.row_order import RowOrder, find_order, natural_key
from pyvcs.merge.text.table_dialect import Cells, Dialect, Rows, Table
from pyvcs.merge.versions import Versions

_Chunks: TypeAlias = Sequence[Chunk[bytes]]

CONTEXT = 8
"""How many rows above and below a conflict are searched for an order, groups and running totals."""


class _Edit(NamedTuple):
    """The rows that a side has removed at a position of a chunk, and those that it put there."""

    start: int
    old: Rows
    new: Rows

    @property
    def end(self) -> int:
        return self.start + len(self.old)


def merge_rows(by_lines: _Chunks) -> _Chunks:
    r"""Return the merge by lines of a whole table, with the conflicts resolved that rows allow.

    >>> old = [b"id,name\n", b"1,ash\n"]
    >>> by_lines = diff3_as_git(base=old, ours=[*old, b"3,oak\n"], theirs=[*old, b"2,elm\n"])
    >>> merge_rows(by_lines.chunks)[-1].result
    (b'2,elm\n', b'3,oak\n')
    """
    if not _has_conflict(by_lines):
        return by_lines
    lines = Versions(
        base=[line for chunk in by_lines for line in chunk.base],
        ours=[line for chunk in by_lines for line in chunk.ours],
        theirs=[line for chunk in by_lines for line in chunk.theirs],
    )
    first_lines = [line for version in lines for line in version[:1]]
    dialect = Dialect(max(first_lines))  # A lone header may lack its newline.
    return _by_rows(by_lines, lines, dialect) or spread_conflicts(by_lines, dialect)


def _by_rows(by_lines: _Chunks, lines: Versions[list[bytes]], dialect: Dialect) -> _Chunks | None:
    """Return the merge by rows, or None if the table has to merge by lines."""
    texts = lines.map(b"".join)
    if not all(texts) or _differ_in_encoding(texts.heads):
        return None
    rows = texts.map(dialect.rows)
    header = rows.base[0]
    if not header == rows.ours[0] == rows.theirs[0] or len(dialect.cells(header)) < 2:
        return None
    chunks = by_lines
    if rows != lines:  # A cell has a line break, or the final newline is missing.
        chunks = diff3_as_git(base=rows.base, ours=rows.ours, theirs=rows.theirs).chunks
    resolved = _TableMerge(dialect, rows.base).resolve(chunks)
    if resolved is None and _has_conflict(chunks):
        resolved = chunks  # A conflict of lines could end in the middle of a row.
    return None if resolved is None else _as_lines(spread_conflicts(resolved, dialect), texts)


def _has_conflict(chunks: _Chunks) -> bool:
    return any(chunk.is_conflict for chunk in chunks)


def _differ_in_encoding(texts: Iterable[bytes]) -> bool:
    """Return whether one text is in UTF-8 and another is not. ASCII fits both."""
    is_utf8 = {
        text.decode(errors="ignore").encode() == text for text in texts if not text.isascii()
    }
    return len(is_utf8) > 1


class _TableMerge:
    """Resolves the conflicts among the chunks of rows of one table."""

    def __init__(self, dialect: Dialect, base: Rows) -> None:
        self._dialect = dialect
        self._cells = cache(dialect.cells)
        self._base = [dialect.cells(row) for row in base]
        self._ids = RowIds(self._base)

    def resolve(self, chunks: _Chunks) -> _Chunks | None:
        """Return the chunks with fewer conflicts, or None if all conflicts have to stay."""
        differing = [chunk for chunk in chunks if chunk.ours != chunk.theirs]
        ours = [edit for chunk in differing for edit in _edits(chunk.base, chunk.ours)]
        theirs = [edit for chunk in differing for edit in _edits(chunk.base, chunk.theirs)]
        agreed = [chunk for chunk in chunks if chunk.kind is ChunkKind.BOTH]
        common = [edit for chunk in agreed for edit in _edits(chunk.base, chunk.ours)]
        if self._rewrites_most_rows(ours) or self._rewrites_most_rows(theirs):
            return None  # That may be a new format or unit, which the other side's new rows lack.
        rivals = self._ids.rivals(self._changed(ours), self._changed(theirs), only_new=True)
        # If one side deletes a row and the other moves it, they seem to agree on removing it.
        rivals |= self._ids.rivals(self._removed(common), self._added(ours + theirs))
        # If each side adds 5 to a different row, they seem to agree on the new total.
        rivals |= self._changed([edit for edit in common if _changes_only_numbers(edit)])
        linked = linked_chunks(chunks, self._dialect)
        resolved = list(chunks)
        start = 0
        for index, chunk in enumerate(chunks):
            if chunk.is_conflict and index not in linked:
                resolved[index] = self._resolved(chunk, start, rivals)
            start += len(chunk.base)
        # Rivals that lie far apart are in no conflict. Still, a person should look at the table.
        return None if rivals and not _has_conflict(resolved) else resolved

    def _rewrites_most_rows(self, edits: Sequence[_Edit]) -> bool:
        count = sum(len(edit.old) for edit in edits)
        return count > 0 and is_most(count, len(self._base) - 1)

    def _removed(self, edits: Sequence[_Edit]) -> set[Cells]:
        return {self._cells(row) for edit in edits for row in edit.old}

    def _added(self, edits: Sequence[_Edit]) -> set[Cells]:
        return {self._cells(row) for edit in edits for row in edit.new}

    def _changed(self, edits: Sequence[_Edit]) -> set[Cells]:
        return self._removed(edits) | self._added(edits)

    def _resolved(self, chunk: Chunk[bytes], start: int, disputed: set[Cells]) -> Chunk[bytes]:
        """Apply both sides' edits in the conflict at row `start`, or else return it as it is."""
        end = start + len(chunk.base)
        above = self._base[max(1, start - CONTEXT) : start]  # without the header
        below = self._base[end : end + CONTEXT]

        def in_context(rows: Rows) -> Table:
            return [*above, *map(self._cells, rows), *below]

        edits = [*_edits(chunk.base, chunk.ours), *_edits(chunk.base, chunk.theirs)]
        if _overlap(edits) or self._changed(edits) & disputed:
            return chunk
        base, ours, theirs = map(in_context, (chunk.base, chunk.ours, chunk.theirs))
        if is_renumbered(base, ours) or is_renumbered(base, theirs):
            return chunk
        if has_running_total(ours=ours, theirs=theirs):
            return chunk
        order = find_order(base, [ours, theirs])
        fitting = [
            rows
            for rows in self._arrangements(chunk.base, edits, order)
            if order.holds_in(in_context(rows)) and keeps_groups(in_context(rows), [ours, theirs])
        ]
        if not fitting:
            return chunk
        best = tuple(min(fitting, key=lambda rows: _count_runs(in_context(rows))))
        return Chunk(ChunkKind.BOTH, chunk.base, best, best)

    def _arrangements(self, base: Rows, edits: Sequence[_Edit], order: RowOrder) -> Iterator[Rows]:
        """Yield the ways to apply all edits. They differ if both sides insert at one position."""

        def by_content(edit: _Edit) -> tuple[object, ...]:
            return [natural_key(self._cells(row)[0]) for row in edit.new[:1]], edit.new

        edits = sorted(edits, key=by_content)  # so that it doesn't matter who is ours
        rows = _applied(base, edits)
        yield rows
        if (swapped := _applied(base, reversed(edits))) != rows:
            yield swapped
        if not base:  # Old rows never change their order.
            yield sorted(rows, key=lambda row: order.key(self._cells(row)))


def _count_runs(table: Table) -> int:
    """Count the runs of rows with the same first cell. Such rows are best kept together."""
    return len(list(groupby(row[0] for row in table)))


def _edits(base: Rows, side: Rows) -> Iterator[_Edit]:
    """Yield the edits that turn the base into a side."""
    old_done = new_done = 0
    for old, new, length in (*matched_runs(base, side), (len(base), len(side), 0)):
        if old_done < old or new_done < new:
            yield _Edit(old_done, base[old_done:old], side[new_done:new])
        old_done, new_done = old + length, new + length


def _changes_only_numbers(edit: _Edit) -> bool:
    old, new = (b"".join(rows).translate(None, b"0123456789.,-") for rows in (edit.old, edit.new))
    return old == new


def _by_position(edits: Iterable[_Edit]) -> list[_Edit]:
    return sorted(edits, key=lambda edit: (edit.start, edit.end))


def _overlap(edits: Iterable[_Edit]) -> bool:
    return any(lower.start < upper.end for upper, lower in pairwise(_by_position(edits)))


def _applied(base: Rows, edits: Iterable[_Edit]) -> Rows:
    """Apply edits that don't overlap. Insertions at one position keep their given order."""
    rows: list[bytes] = []
    done = 0
    for edit in _by_position(edits):
        rows += [*base[done : edit.start], *edit.new]
        done = edit.end
    return [*rows, *base[done:]]


def _as_lines(chunks: _Chunks, texts: Versions[bytes]) -> _Chunks:
    """Split chunks of rows into lines, and remove the final newline where the texts had none."""
    *others, last = (chunk for chunk in chunks if chunk.is_conflict or chunk.result)
    has_newline = [text.endswith(LF) for text in texts]
    if not last.is_conflict:
        has_newline = [merge_setting(*has_newline)] * 3
    return [*(_split_chunk(chunk, [True] * 3) for chunk in others), _split_chunk(last, has_newline)]


def _split_chunk(chunk: Chunk[bytes], has_newline: Sequence[bool]) -> Chunk[bytes]:
    versions = []
    for rows, is_ended in zip((chunk.base, chunk.ours, chunk.theirs), has_newline, strict=True):
        text = b"".join(rows)
        if not is_ended:
            text = text.removesuffix(LF).removesuffix(b"\r")
        versions.append(tuple(split_lines(text)))
    return Chunk(chunk.kind, *versions)
