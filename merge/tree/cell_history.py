"""Look for the disputed cells of a row in earlier commits, to find who wrote them.

Idea.        Columns can be added, moved and renamed, so a cell is known only by its value. Its row
             is known by the value that the side has kept, and that is the rarest in the merge base.
Cost.        For each side, a pass over each version in which somebody changed the rest of its row.
Not handled. A row of several lines, and another cell of the row with the very same value.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache

from pyvcs.merge.conflicts.origins import Look
from pyvcs.merge.table.dialect import Dialect, plain
from pyvcs.merge.tree.file_history import FileHistory
from pyvcs.objects.oid import Oid


def look_at_cells(
    file: FileHistory,
    bases: Iterable[Oid],
    lines_of: Callable[[Oid | None], Collection[bytes]],
    rows: Sequence[bytes],
) -> Iterator[Look]:
    """Yield a look for the cells in which a base, a side and its rival all differ, if any do."""
    old = lines_of(min(filter(None, map(file.blob, bases)), default=None))
    dialect = Dialect(next(iter(old), b""))

    def values(row: bytes) -> list[bytes]:
        return list(map(plain, dialect.values(row)))

    def rows_with(value: bytes, lines: Iterable[bytes]) -> list[bytes]:
        return [line for line in lines if value in line and value in values(line)]

    if any(len(row.splitlines()) != 1 or len(values(row)) != len(values(rows[0])) for row in rows):
        return
    cells = list(zip(*map(values, rows), strict=True))
    disputed = {new or base for base, new, rival in cells if len({base, new, rival}) == 3}

    @cache
    def key() -> bytes:
        counts: dict[bytes, int] = {}
        for base, new, _ in cells:
            if base and base == new and 1 not in counts.values():
                counts[base] = len(rows_with(base, old))
        return min(filter(counts.get, counts), key=counts.__getitem__, default=b"")

    @cache
    def found(blob: Oid | None) -> set[bytes]:
        lines = lines_of(blob)
        unchanged = [line for row in rows[:2] for line in row.splitlines() if line in lines]
        here = unchanged or (rows_with(key(), lines) if key() else [])
        return disputed & {value for row in here for value in values(row)}

    if disputed:
        yield lambda commit: found(file.blob(commit))
