"""Look for the disputed cells of a row in earlier commits, to find who wrote them.

Idea.        People add and move columns, and edit other cells, so the line of a row changes more
             often than its disputed cells. We find a column by its name, and the row by as many of
             its unchanged cells as tell it from the other rows of the merge base.
Cost.        A version is only split into cells if somebody has changed the rest of such a row.
Not handled. A conflict about several rows, or about the header. Its writers are found by lines.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache, cached_property
from itertools import zip_longest

from pyvcs.merge.conflicts.origins import DisputedRow, Look
from pyvcs.merge.table.dialect import Cells, Dialect, dialect_of, plain
from pyvcs.merge.table.preamble import split_preamble
from pyvcs.objects.oid import Oid

type _Row = Mapping[int, bytes]
"""Some values of a row, by the index of their column in the merged table."""


class TableVersion:
    """A table in an earlier commit, whose columns can differ from those below `header`.

    To save memory, it only keeps how it differs from the version `like`, if the columns are equal.
    """

    def __init__(self, text: bytes, header: bytes, like: TableVersion | None = None) -> None:
        _, table = split_preamble(text)
        self._dialect = dialect = dialect_of([table])
        rows = dialect.rows(table)
        self.columns = _match_columns(Dialect(header).values(header), dialect.values(rows[0]))
        self._layout = dialect.delimiter, self.columns
        self._like = like if like and like._layout == self._layout else None
        new, old = set(rows), self._like._rows if self._like else set()
        self._rows: set[bytes] = (new - old) | (old - new)  # The result of `^` would stay large.
        self._counts: dict[tuple[int, ...], Counter[Cells]] = {}

    def has(self, row: bytes) -> bool:
        """Return whether this version has a row."""
        return (row in self._rows) != bool(self._like and self._like.has(row))

    def count(self, values: _Row) -> int:
        """Return how many different rows have these values. Missing columns don't count."""
        columns = tuple(column for column in values if column in self.columns)
        if columns not in self._counts:
            indexes = [self.columns[column] for column in columns]
            counts = self._counts[columns] = Counter()
            for row, cells in zip(self._rows, self._cells, strict=True):
                key = tuple(plain(cells[index]) if index < len(cells) else b"" for index in indexes)
                counts[key] += 1 if self.has(row) else -1
        shared = self._like.count(values) if self._like else 0
        return shared + self._counts[columns][tuple(values[column] for column in columns)]

    @cached_property
    def _cells(self) -> list[Cells]:
        return list(map(self._dialect.values, self._rows))


def look_at_cells(
    row: DisputedRow, merge_base: TableVersion, table_in: Callable[[Oid], TableVersion]
) -> Look | None:
    """Return a look at the disputed values of a side, or at the row that it has deleted.

    Returns None if the conflict isn't about one row, or if this side hasn't changed that row.
    """
    dialect = Dialect(row.header)
    if any(len(dialect.rows(text)) > 1 for text in row):
        return None
    base, side, rival = (
        dict(enumerate(map(plain, dialect.values(text)))) if text else {} for text in row[1:]
    )
    disputed = _disputed(base, side, rival, old_columns=merge_base.columns)
    if side and not disputed:
        return None

    @cache
    def key() -> _Row:
        unchanged = (base or rival).items() & (side or rival).items()
        old_first = sorted(unchanged, key=lambda cell: (cell[0] not in merge_base.columns, cell))
        return _key(old_first, merge_base, copies=1 if base else 0)

    def look(commit: Oid) -> object:
        table = table_in(commit)
        if not side:
            return table.has(row.base) or table.count(key()) > 0
        if table.has(row.side) or table.has(row.base):
            return disputed if table.has(row.side) else []
        here = (column for column in disputed if column in table.columns)
        return [column for column in here if table.count({**key(), column: side[column]})]

    return look


def _disputed(base: _Row, side: _Row, rival: _Row, *, old_columns: Iterable[int]) -> list[int]:
    """Return the columns whose values in `side` are the most likely cause of the conflict."""
    changed = {column for column, _ in side.items() - base.items() - rival.items()}
    by_both = {column for column in changed if rival and rival.get(column) != base.get(column)}
    disputed = by_both or changed
    # Whoever adds a column gives each row a cell, and disputes nothing by that.
    return sorted(disputed.intersection(old_columns) or disputed)


def _key(values: Iterable[tuple[int, bytes]], table: TableVersion, *, copies: int) -> _Row:
    """Return the first few values, so that exactly `copies` rows have them, or else all."""
    key = {}
    for column, value in values:
        key[column] = value
        if table.count(key) == copies:
            break
    return key


def _match_columns(names: Sequence[bytes], old_names: Sequence[bytes]) -> dict[int, int]:
    """Map the index of each column to its old one. An unknown name in its place was renamed."""
    columns = {}
    for index, (name, in_its_place) in enumerate(zip_longest(names, old_names)):
        if name != in_its_place and name in old_names:
            columns[index] = old_names.index(name)
        elif name == in_its_place or (name and in_its_place and in_its_place not in names):
            columns[index] = index
    return columns
