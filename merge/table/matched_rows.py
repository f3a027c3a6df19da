"""The rows of three versions of a table, once it is known which of them are the same."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterator, Mapping
from functools import cache
from itertools import pairwise, permutations, zip_longest
from typing import TypeAlias

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.table.dialect import Dialect
from pyvcs.merge.versions import Versions

NamedRows: TypeAlias = dict[Hashable, bytes]
"""The rows below the header of a version, in order. A row has the same name in each version."""

MergedRows: TypeAlias = Mapping[Hashable, tuple[bytes, bytes]]
"""What `MatchedRows.merged` returns for each name, in the order of the result."""


class MatchedRows:
    """All that the later steps know of a table. Its `tables` have the columns of its `header`."""

    header: bytes
    tables: Versions[NamedRows]
    loses_a_column_move = False
    disputed_columns: Collection[Hashable] = ()

    def __init__(self, dialect: Dialect) -> None:
        self.dialect = dialect
        self.cells = cache(dialect.cells)
        self.doubtful: set[Hashable] = set()
        """The rows that are in conflict even if only one side has changed them."""
        self.replaced: list[set[Hashable]] = []
        """For each side, the old rows that it seems to have edited only by their position."""
        self.in_assumed_order: set[Hashable] = set()
        """The rows that both sides added at one position, once their order has been merged."""

    def row(self, name: Hashable) -> Versions[bytes]:
        """Return a row in each version, or b"" where it is missing."""
        base, ours, theirs = self.tables
        return Versions(base.get(name, b""), ours.get(name, b""), theirs.get(name, b""))

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row that you get with our side, and with theirs. They differ in a conflict."""
        ours, theirs = self.tables.ours.get(name, b""), self.tables.theirs.get(name, b"")
        if ours == theirs or name in self.doubtful:
            return ours, theirs
        base = self.tables.base.get(name, b"")
        return theirs if ours == base else ours, ours if theirs == base else theirs

    def with_own_columns(self, _version: int, rows: NamedRows, /) -> list[bytes]:
        """Return the header and some merged rows, with the disputed columns of one version."""
        return [self.header, *filter(None, rows.values())]

    def assumed_about(self, _name: Hashable, /) -> Iterator[Assumption]:
        """Yield the assumptions on which the merged cells of a row rely. Whole rows need none."""
        yield from ()

    def assumed_about_header(self) -> Iterator[Assumption]:
        """Yield an assumption if the header mixes both sides. It may be a row of data."""
        yield from ()

    def key_text(self, _row: bytes, /) -> str:
        """Return a name for people of a merged row, or "" if it has none."""
        return ""

    def new_rows_beside_changes(self) -> Iterator[Hashable]:
        """Yield the new rows that may have the old order of columns, so that the merge can warn.

        If the first line is a title, like "Stock 2026", and not the header, moved columns look like
        edited rows. So we yield each new row next to one that only the other side changed, if there
        is a sign of a title: a value without a column name, or a rearranged top or adjacent row.
        """
        base = self.tables.base
        for side, other in permutations(self.tables.heads):
            new = side.keys() - base.keys() - other.keys()
            has_title = self._rearranges_the_top_row(other)
            for pair in pairwise(side if new else ()):
                for name, beside in (pair, pair[::-1]):
                    if name in new and side[beside] == base.get(beside) != other.get(beside):
                        rows = side[name], side[beside], other.get(beside, b"")
                        has_moved_cells = has_title or self._is_reordered(*rows[1:])
                        if has_moved_cells or any(map(self._has_unnamed_value, rows)):
                            yield name

    def _has_unnamed_value(self, row: bytes) -> bool:
        """Return whether a value is in a column without a name of its own. An index needs none."""
        columns = zip_longest(self.cells(self.header)[1:], self.cells(row)[1:], fillvalue=b"")
        names = [name for name, value in columns if value]
        return len(set(names) - {b""}) < len(names)

    def _is_reordered(self, old_row: bytes, new_row: bytes) -> bool:
        old, new = self.cells(old_row), self.cells(new_row)
        return old != new and sorted(old) == sorted(new)

    def _rearranges_the_top_row(self, side: NamedRows) -> bool:
        """Return whether a side changed the number of its cells, or only their order."""
        name, row = next(iter(self.tables.base.items()), (None, b""))
        old, new = self.cells(row), self.cells(side.get(name, row))
        is_only_padded = new == old + (b"",) * (len(new) - len(old))
        return not is_only_padded and (len(old) != len(new) or sorted(old) == sorted(new))

    def written(self, side: NamedRows) -> NamedRows:
        """Return the rows that a side has added or edited."""
        base = self.tables.base
        return {name: row for name, row in side.items() if row != base.get(name)}
