"""Ask about a change that no conflict of one row can show, such as a dropped column.

Idea.        Write the merged table once for each version, with the disputed columns as that
             version has them. The rows in which these tables differ are one conflict.
Invariant.   Both sides of that conflict have all other edits of ours and theirs.
Cost.        Linear in the rows.
"""

from __future__ import annotations

from itertools import takewhile

from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.table.matched_rows import MatchedRows, MergedRows
from pyvcs.merge.versions import Versions


def dispute(matching: MatchedRows, rows: MergedRows) -> list[Chunk[bytes]]:
    """Return the merged rows with that conflict, or nothing if the table needs none."""
    if not matching.disputed_columns:
        return []

    def table_of(version: int) -> list[bytes]:
        own = {
            name: ours if ours == theirs else (matching.row(name).base, ours, theirs)[version]
            for name, (ours, theirs) in rows.items()
        }
        return matching.with_own_columns(version, own)

    return _as_one_conflict(Versions(*map(table_of, range(3))))


def _as_one_conflict(tables: Versions[list[bytes]]) -> list[Chunk[bytes]]:
    if tables.ours == tables.theirs:
        return []
    above = _equal_start(tables)
    below = _equal_start(tables.map(lambda rows: rows[len(above) :][::-1]))[::-1]
    middle = tables.map(lambda rows: tuple(rows[len(above) : len(rows) - len(below)]))
    conflict = Chunk(ChunkKind.CONFLICT, *middle)
    return [Chunk.unstable((), above, above), conflict, Chunk.unstable((), below, below)]


def _equal_start(tables: Versions[list[bytes]]) -> list[bytes]:
    equal = takewhile(lambda rows: len(set(rows)) == 1, zip(*tables, strict=False))
    return [row for row, *_ in equal]
