"""Keep the two positions of a moved row together, so that choosing a side gives you the row once.

Idea.        If we have a row in one chunk and they have it in another, the result must take both
             chunks from the same side. Unless the merge does that anyway, both become conflicts.
Invariant.   A merge without conflicts stays as it is.
Cost.        Linear in the size of the table.
Not handled. A row that a side repeats, and an edited row whose first cell is new or not unique.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import permutations

from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.table.dialect import Cells, Dialect, Rows


def spread_conflicts(chunks: Sequence[Chunk[bytes]], dialect: Dialect) -> Sequence[Chunk[bytes]]:
    """Return the chunks with as many more conflicts as it takes to drop and double no row."""
    if not any(chunk.is_conflict for chunk in chunks):
        return chunks
    links = _linked_chunks(chunks, dialect)
    todo = [a for a in links for b in links[a] if chunks[a].kind is not chunks[b].kind]
    todo += _with_deleted_rows(chunks, dialect)
    result = list(chunks)
    while todo:
        index = todo.pop()
        result[index] = replace(chunks[index], kind=ChunkKind.CONFLICT)
        todo += links.pop(index, ())
    return result


def _with_deleted_rows(chunks: Sequence[Chunk[bytes]], dialect: Dialect) -> Iterator[int]:
    """Yield the chunks to which a side has moved a row that the other side has deleted."""
    old = _positions(((index, chunk.base) for index, chunk in enumerate(chunks)), dialect)
    for side, other in permutations(([c.ours for c in chunks], [c.theirs for c in chunks])):
        kept = {name for rows in other for row in rows for name in _names(row, dialect)}
        for index, rows in enumerate(side):
            for names in (_names(row, dialect) for row in rows):
                if kept.isdisjoint(names) and any(old.get(n, index) != index for n in names):
                    yield index


def _linked_chunks(chunks: Sequence[Chunk[bytes]], dialect: Dialect) -> dict[int, set[int]]:
    """Map the index of a chunk to the other chunks in which the other side has one of its rows."""
    differing = [(index, chunk) for index, chunk in enumerate(chunks) if chunk.ours != chunk.theirs]
    ours = _positions(((index, chunk.ours) for index, chunk in differing), dialect)
    theirs = _positions(((index, chunk.theirs) for index, chunk in differing), dialect)
    moved = {name for name in ours.keys() & theirs.keys() if ours[name] != theirs[name]}
    if not moved:
        return {}
    shared = (row for chunk in chunks if chunk.ours == chunk.theirs for row in chunk.ours)
    links = defaultdict(set)
    for name in moved.difference(name for row in shared for name in _names(row, dialect)):
        links[ours[name]].add(theirs[name])
        links[theirs[name]].add(ours[name])
    return links


def _positions(chunks: Iterable[tuple[int, Rows]], dialect: Dialect) -> dict[Cells, int]:
    """Return the index of the chunk for each name that occurs only once."""
    found = defaultdict(list)
    for index, rows in chunks:
        for row in rows:
            for name in _names(row, dialect):
                found[name].append(index)
    return {name: indexes[0] for name, indexes in found.items() if len(indexes) == 1}


def _names(row: bytes, dialect: Dialect) -> set[Cells]:
    """Return what a row can be recognized by: its first cell, and all its cells."""
    cells = dialect.cells(row)
    return set(filter(any, (cells[:1], cells)))
