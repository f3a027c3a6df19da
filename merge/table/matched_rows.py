"""The rows of three versions of a table, once it is known which of them are the same."""

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise, permutations, zip_longest

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.table.dialect import Dialect
from pyvcs.merge.table.keyed_table import Column
from pyvcs.merge.versions import Versions

type NamedRows = dict[Hashable, bytes]
"""The rows below the header of a version, in order. A row has the same name in each version."""

type MergedRows = Mapping[Hashable, tuple[bytes, bytes]]
"""What `MatchedRows.merged` returns for each name, in the order of the result."""


class MatchedRows:
    """All that the later steps know of a table. Its `tables` have the columns of its `header`."""

    header: bytes
    tables: Versions[NamedRows]
    loses_a_column_move = False
    rival_headers: Sequence[bytes] = ()
    """If both sides gave a column another name, the header with that of base, ours and theirs."""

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

    def doubt(self, names: Iterable[Hashable]) -> None:
        """Put some more rows in conflict."""
        self.doubtful.update(names)

    def column_orders(self) -> Versions[list[Column]]:
        """Return the merged and the disputed columns, in the order that each version asks for."""
        return Versions([], [], [])

    def dropped_columns(self) -> Versions[set[Column]]:
        """Return the disputed columns that each version lacks."""
        return Versions(set(), set(), set())

    def header_with(self, _columns: Sequence[Column], /) -> bytes:
        """Return the header for some of the `column_orders`."""
        return self.header

    def with_columns(
        self, _name: Hashable, row: bytes, _columns: Sequence[Column], /, *, is_old: bool = False
    ) -> bytes:
        """Return a merged row for that header. If it `is_old`, disputed cells are the base's."""
        del is_old  # Whole rows have no columns to dispute.
        return row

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
        """Yield the new rows that may have the old order of columns, so that the merge can ask.

        If the first line is a title, like "Stock 2026", and not the header, moved columns look like
        edited rows. So we yield all new rows if the other side has rearranged its rows, or changed
        the width of the top row. Below a title, we yield those next to a row with another width.
        """
        base = self.tables.base
        for side, other in permutations(self.tables.heads):
            new = side.keys() - base.keys() - other.keys()
            if new and (self._rearranges_the_top_row(other) or self._permutes(other)):
                yield from new
            rows_of_cells = (name for name, row in side.items() if len(self.cells(row)) > 1)
            for pair in pairwise(rows_of_cells if new else ()):
                for name, beside in (pair, pair[::-1]):
                    if name in new and side[beside] == base.get(beside) != other.get(beside):
                        rows = side[beside], other.get(beside, side[beside])
                        has_two_widths = len({len(self.cells(row)) for row in rows}) > 1
                        if has_two_widths and any(map(self._has_unnamed_value, rows)):
                            yield name

    def _has_unnamed_value(self, row: bytes) -> bool:
        """Return whether a value is in a column without a name of its own. An index needs none."""
        columns = zip_longest(self.cells(self.header)[1:], self.cells(row)[1:], fillvalue=b"")
        names = [name for name, value in columns if value]
        return len(set(names) - {b""}) < len(names)

    def _permutes(self, side: NamedRows) -> bool:
        """Return whether a side has the cells of several rows in another order, as below a title.

        From the first of them on, they must outnumber the rows that stayed as they were.
        """
        old, new = ([*map(self.cells, table.values())] for table in (self.tables.base, side))
        stayed = set(old) & set(new)
        written = {(*sorted(row),) for row in new if row not in stayed}
        permuted = [n for n, r in enumerate(old) if r not in stayed and (*sorted(r),) in written]
        return len(permuted) > 1 and len(permuted) > sum(r in stayed for r in old[permuted[0] :])

    def _rearranges_the_top_row(self, side: NamedRows) -> bool:
        """Return whether it may be a header, and a side changed its width or only its order."""
        name, row = next(iter(self.tables.base.items()), (None, b""))
        old, new = self.cells(row), self.cells(side.get(name, row))
        if any(bytes.isdigit(cell.replace(b".", b"")) for cell in old):
            return False
        is_only_padded = new == old + (b"",) * (len(new) - len(old))
        return not is_only_padded and (len(old) != len(new) or sorted(old) == sorted(new))

    def written(self, side: NamedRows) -> NamedRows:
        """Return the rows that a side has added or edited."""
        base = self.tables.base
        return {name: row for name, row in side.items() if row != base.get(name)}
