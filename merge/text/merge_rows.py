"""Merge CSV and TSV files by rows, where their lines conflict.

Idea.        diff3 needs an unchanged line between two edits, but most rows don't depend on their
             neighbours. So where lines conflict, apply the edits of both sides if they only touch.
             The conflict stays at any sign that rows depend on others: see row_checks.py.
Invariant.   A clean merge by lines stays as it is. A row has the bytes that a side wrote. The rows
             of an edit stay together, unless the table is sorted. It doesn't matter who is ours.
Cost.        Two diff3s. All rows are only split into cells if both sides' rows share a value.
Result.      Chunks of lines. Each conflict is settled as a whole, or stays as it is.
Not handled. A changed header, moved rows, and two edits of one row, even if they are equal.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, partial
from typing import NamedTuple, TypeAlias

from pyvcs.merge.result import Chunk, ChunkKind, MergedSequence
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text import row_checks
from pyvcs.merge.text.lines import LF, line_ending, merge_setting, split_lines
from pyvcs.merge.text.row_checks import Cells

Rows: TypeAlias = Sequence[bytes]
"""Rows with their line endings. A row has several lines if a quoted cell has a line break."""

CONTEXT = 8
"""So many rows above and below a conflict show how the table is built."""

_QUOTED = rb'"[^"]*+(?:""[^"]*+)*+"'


class _Edit(NamedTuple):
    """The rows that a side has removed at a position of a chunk, and those that it put there."""

    start: int
    old: tuple[bytes, ...]
    new: tuple[bytes, ...]

    @property
    def end(self) -> int:
        return self.start + len(self.old)


def merge_rows(*, base: Rows, ours: Rows, theirs: Rows) -> MergedSequence[bytes]:
    r"""Merge the lines of a table; `merge_blocks` takes this instead of diff3.

    >>> old = [b"id,name\n", b"1,ash\n"]
    >>> b"".join(merge_rows(base=old, ours=[*old, b"3,oak\n"], theirs=[*old, b"2,elm\n"]).result)
    b'id,name\n1,ash\n2,elm\n3,oak\n'
    >>> merge_rows(base=old, ours=[*old, b"2,oak\n"], theirs=[*old, b"2,elm\n"]).is_clean
    False
    """
    versions = base, ours, theirs
    by_lines = diff3_as_git(base=base, ours=ours, theirs=theirs)
    if by_lines.is_clean or not all(versions):
        return by_lines
    dialect = _Dialect(max(lines[0] for lines in versions))  # A lone header may lack its newline.
    chunks = _merge_table(dialect, *map(dialect.rows, versions))
    if chunks is None:
        return by_lines
    *chunks, last = chunks
    is_ended = [lines[-1].endswith(LF) for lines in versions]
    if not last.is_conflict:
        is_ended = [merge_setting(*is_ended)] * 3
    return MergedSequence((*map(_as_lines, chunks), _as_lines(last, is_ended)))


def _as_lines(chunk: Chunk[bytes], is_ended: Sequence[bool] = (True,) * 3) -> Chunk[bytes]:
    """Split the rows of a chunk into lines. `is_ended` says which versions end with a newline."""
    versions = []
    for rows, has_newline in zip((chunk.base, chunk.ours, chunk.theirs), is_ended, strict=True):
        text = b"".join(rows)
        text = text if has_newline else text.removesuffix(LF).removesuffix(b"\r")
        versions.append(tuple(split_lines(text)))
    return Chunk(chunk.kind, *versions)


class _Dialect:
    """Splits a table as its first line suggests. The module `csv` wouldn't keep a row's bytes."""

    def __init__(self, header: bytes) -> None:
        self._newline = line_ending(header) or LF
        self._delimiter = sign = max((b",", b"\t", b";"), key=re.sub(_QUOTED, b"", header).count)
        # A quote only counts if it encloses a whole cell: TSV often has others.
        cell = rb"(?>%b(?=%b|\r?\n)|[^%b\n]*+)" % (_QUOTED, sign, sign)
        self._cell = re.compile(rb"%b(%b)" % (sign, cell))
        self._row = re.compile(rb'[^"\n]*+\n|%b(?:%b%b)*+\r?\n' % (cell, sign, cell))
        self.cells = cache(self._cells)

    def rows(self, lines: Rows) -> Rows:
        """Return the rows of a version. The last one has a newline, too."""
        text = b"".join(lines)
        return self._row.findall(text if text.endswith(LF) else text + self._newline)

    def _cells(self, row: bytes) -> Cells:
        """Return the cells of a row as they compare: without quotes, blanks and case."""
        row = row.lower()
        sign = self._delimiter
        cells = self._cell.findall(sign + row) if b'"' in row else row.split(sign)
        return tuple([cell.strip(b'" \r\n') for cell in cells])


def _merge_table(
    dialect: _Dialect, base: Rows, ours: Rows, theirs: Rows
) -> list[Chunk[bytes]] | None:
    """Return the chunks of a merge of rows, or None if the merge by lines has to stand."""
    if not base[0] == ours[0] == theirs[0] or len(dialect.cells(base[0])) < 2:
        return None
    chunks = list(diff3_as_git(base=base, ours=ours, theirs=theirs).chunks)
    changed = [chunk for chunk in chunks if chunk.kind not in (ChunkKind.STABLE, ChunkKind.BOTH)]
    our_old, our_new = _changed_rows((chunk.base, chunk.ours) for chunk in changed)
    their_old, their_new = _changed_rows((chunk.base, chunk.theirs) for chunk in changed)
    if any(old and row_checks.is_most(len(old), len(base) - 1) for old in (our_old, their_old)):
        return None  # A side may have a new format or unit, which new rows of the other one lack.
    find_rivals = partial(row_checks.rivals, dialect.cells, base)
    rivals = find_rivals(our_old | our_new, their_old | their_new)
    # Both sides seem to remove a row if one of them has moved it.
    dropped, _ = _changed_rows((c.base, c.ours) for c in chunks if c.kind is ChunkKind.BOTH)
    rivals |= find_rivals(dropped, our_new | their_new)
    moved = our_old & our_new | their_old & their_new
    disputed = rivals | moved
    start = 0
    for index, chunk in enumerate(chunks):
        end = start + len(chunk.base)
        if chunk.is_conflict:
            above, below = base[max(1, start - CONTEXT) : start], base[end : end + CONTEXT]
            chunks[index] = _settled(dialect, chunk, disputed, above=above, below=below)
        start = end
    # diff3 lets rivals pass if they are far apart. Then another conflict is at least a warning.
    return None if rivals and not any(chunk.is_conflict for chunk in chunks) else chunks


def _settled(
    dialect: _Dialect, chunk: Chunk[bytes], disputed: set[bytes], *, above: Rows, below: Rows
) -> Chunk[bytes]:
    """Return a chunk with the edits of both sides, or else the conflict as it is."""

    def in_context(rows: Rows) -> list[Cells]:
        return [dialect.cells(row) for row in (*above, *rows, *below)]

    def rank(edit: _Edit) -> tuple[object, ...]:
        return [row_checks.sort_key(dialect.cells(row)[0]) for row in edit.new[:1]], edit.new

    base, *sides = map(in_context, (chunk.base, chunk.ours, chunk.theirs))
    edits = [*_edits(chunk.base, chunk.ours), *_edits(chunk.base, chunk.theirs)]
    if any(disputed.intersection(edit.old + edit.new) for edit in edits) or any(
        row_checks.is_renumbered(base, side) or row_checks.has_running_total(side) for side in sides
    ):
        return chunk
    # If both sides insert rows at one position, try both orders, and then sorting.
    first = _applied(chunk.base, sorted(edits, key=rank))
    second = _applied(chunk.base, sorted(edits, key=rank, reverse=True))
    if first is None or second is None:
        return chunk
    candidates = [first, second]
    if order := row_checks.order_of(base, sides):
        if not chunk.base:  # Old rows never change their order.
            key = {row: order.key(dialect.cells(row)) for row in first}.__getitem__
            candidates.append(tuple(sorted(first, key=key, reverse=order.is_descending)))
        candidates = [rows for rows in candidates if order.holds_in(in_context(rows))]
    for rows in candidates:
        if row_checks.keeps_groups(in_context(rows), sides):
            return Chunk(ChunkKind.BOTH, chunk.base, rows, rows)
    return chunk


def _edits(base: Rows, side: Rows) -> Iterator[_Edit]:
    """Yield the edits that turn the base into a side."""
    old_done = new_done = 0
    for old, new, length in (*matched_runs(base, side), (len(base), len(side), 0)):
        if old_done < old or new_done < new:
            yield _Edit(old_done, tuple(base[old_done:old]), tuple(side[new_done:new]))
        old_done, new_done = old + length, new + length


def _changed_rows(stretches: Iterable[tuple[Rows, Rows]]) -> tuple[set[bytes], set[bytes]]:
    """Return the rows that a side has removed from some stretches of base, and those it added."""
    edits = [edit for base, side in stretches for edit in _edits(base, side)]
    return {row for edit in edits for row in edit.old}, {row for edit in edits for row in edit.new}


def _applied(base: Rows, edits: list[_Edit]) -> tuple[bytes, ...] | None:
    """Apply edits, those at one position in their given order. Return None if any overlap."""
    rows: list[bytes] = []
    done = 0
    for edit in sorted(edits, key=lambda edit: (edit.start, edit.end)):
        if edit.start < done:
            return None
        rows += [*base[done : edit.start], *edit.new]
        done = edit.end
    return (*rows, *base[done:])
