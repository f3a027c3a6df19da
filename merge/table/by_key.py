"""Match the rows of a table whose key is declared with `identity`, and merge their cells.

Idea.        Rows match by their key, and cells by the name of their column, wherever they are. A
             row whose key is empty or repeated merges as a whole.
Invariant.   Each cell has the bytes that a side wrote. It doesn't matter who is ours. Rows with
             different new keys never conflict, unless one resembles a row that both sides removed.
Cost.        Linear in the rows. Only those that differ are compared cell by cell.
Not handled. A new key counts as a deletion and an addition.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from functools import cache
from itertools import compress, permutations

from pyvcs.errors import InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.sequence.merge_order import merge_order
from pyvcs.merge.table.dialect import (
    Cells,
    differ_in_encoding,
    is_respelled,
    plain,
    row_ending,
    unquoted,
    with_newest_spelling,
    with_one_row_ending,
)
from pyvcs.merge.table.keyed_table import (
    Column,
    KeyedTable,
    RowName,
    check_column_names,
    match_rows,
)
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows
from pyvcs.merge.text.lines import merge_setting
from pyvcs.merge.versions import Versions


class RowsAndColumns(MatchedRows):
    """Merges the columns of the `sources`, whose rows have names. Raises InvalidDocument."""

    def __init__(self, tables: Versions[KeyedTable]) -> None:
        self.sources = tables
        super().__init__(tables.base.dialect)
        self.columns = _merge_columns(tables)
        self.header = self._merge_header()
        self.tables = tables.map(self._with_merged_columns)
        base, ours, theirs = tables.map(lambda table: set(table.columns))
        self.new_columns = (ours ^ theirs) - base
        self._filled = {c for c in self.new_columns if any(t.fills(c) for t in tables.heads)}
        self._adds_rows = tables.map(lambda t: bool(t.rows.keys() - tables.base.rows.keys()))

    def as_written(self, name: Hashable) -> Versions[bytes]:
        """Return a row with the columns of each version, or b"" where it is missing."""
        return self.sources.map(lambda table: table.rows.get(name, b""))

    def levelled(self, name: Hashable, *, is_sure: bool) -> Versions[bytes]:
        """Give all versions of an old row its new spellings and columns, which are no edits of it.

        But if a side deleted the row, a remark in a mostly empty column does count as an edit.
        So does any new cell if that side has new rows, because one may be this row, rewritten.
        """
        rows = self.row(name)
        is_sure &= all(compress(rows, self._adds_rows))
        given = (self.new_columns if all(rows) else self._filled) if is_sure else ()
        written = list(map(KeyedTable.cells, self.sources, self.as_written(name)))
        old = [Versions(*(cells.get(column, b"") for cells in written)) for column in self.columns]
        new = [
            [max(cells)] * 3 if column in given else with_newest_spelling(cells)
            for column, cells in zip(self.columns, old, strict=True)
        ]
        if new == old:
            return rows
        joined = map(self.dialect.delimiter.join, zip(*new, strict=True))
        return Versions(*(row and j + row_ending(row) for row, j in zip(rows, joined, strict=True)))

    def assumed_about(self, name: Hashable, /) -> Iterator[Assumption]:
        """Yield a guess for each new value that the row loses, and one if it mixes both sides."""
        rows = self.as_written(name)
        if rows.base and len(set(rows)) < 3:
            return
        merged, disputed = self.merged(name)
        if merged != disputed:
            return
        old, *heads = map(KeyedTable.cells, self.sources, rows)
        ours, theirs = (
            {c: unquoted(new[c]) for c in new if row and not is_respelled(old.get(c, b""), new[c])}
            for row, new in zip(rows.heads, heads, strict=True)
        )
        for column in sorted(ours.keys() | theirs.keys()):
            if not (merged and column in self.columns) and (ours.get(column) or theirs.get(column)):
                yield Assumption("dropped-value", column=column[0].decode(errors="replace"))
        if ours.keys() - theirs and theirs.keys() - ours and not self.sources.base.key:
            yield Assumption("independent-cells")

    def _merge_header(self) -> bytes:
        ours, theirs = self.merge_cells(self.sources.map(lambda table: table.header))
        names = self.dialect.cells(ours)
        is_doubled = len(set(names)) < len({name for name, _ in self.columns})
        if is_doubled or names != self.dialect.cells(theirs):
            raise InvalidDocument("the sides disagree about the name of a column")
        return merge_setting(*self.sources.map(lambda table: table.bom)) + max(ours, theirs)

    def _with_merged_columns(self, table: KeyedTable) -> NamedRows:
        return {name: self.rewritten(table, row) for name, row in table.rows.items()}

    def merge_cells(self, rows: Versions[bytes]) -> tuple[bytes, bytes]:
        """Return the row with our value in each disputed cell, and the row with theirs."""
        base, ours, theirs = map(KeyedTable.cells, self.sources, rows)
        pairs = []
        for column in self.columns:
            cells = Versions(base.get(column, b""), ours.get(column, b""), theirs.get(column, b""))
            if cells.ours == cells.theirs:
                pairs.append(cells.heads)
                continue
            if not rows.base and any(is_respelled(*pair) for pair in permutations(cells.heads)):
                cells = Versions(b"", *[max(cells.heads)] * 2)  # Two programs wrote one new row.
            cells = with_newest_spelling(cells)
            values: Versions[object] = cells.map(unquoted)
            if not rows.base and column in ours and column in theirs:
                values = values._replace(base=None)  # Two new rows may be about different things.
            pairs.append(_merged(cells, values))
        end = merge_setting(*rows.map(row_ending))
        mine, yours = map(self.dialect.delimiter.join, zip(*pairs, strict=True))
        return mine + end, yours + end

    def rewritten(self, table: KeyedTable, row: bytes) -> bytes:
        """Return a row of one version with the columns of the result."""
        if not bytes.strip(row) or table.columns == self.columns:
            return row
        cells = table.cells(row)
        in_order = (cells.get(column, b"") for column in self.columns)
        return self.dialect.delimiter.join(in_order) + row_ending(row)


class RowsByKey(RowsAndColumns):
    """Matches rows by their `key`. Raises InvalidDocument if it can't."""

    def __init__(self, texts: Versions[bytes], key: Sequence[str]) -> None:
        tables = read_tables(texts, key)
        match_rows(*tables)
        super().__init__(tables)
        old = set(tables.base.columns) - set(tables.base.key)
        self.old_columns = [column for column in self.columns if column in old]
        self._has_same_columns = all(table.columns == self.columns for table in tables)
        self.doubtful.update(_doubtful_rows(tables, self.columns))
        shifted = [self._shifted_rows(side) for side in tables.heads]
        self.is_renumbered = any(shifted)
        """Whether a key has passed to another row, which must not get the old row's edits."""
        for names, (side, other) in zip(shifted, permutations(tables.heads), strict=True):
            if self._is_disputed_shift(names, side, other):
                self.doubtful.update(names)
        self._merged = cache(self._merge_row)

    def merged(self, name: Hashable) -> tuple[bytes, bytes]:
        """Return the row with our side and with theirs. Both have the cells that did merge."""
        row = self.row(name)
        is_simple = self._has_same_columns and len(set(row)) < 3
        return super().merged(name) if is_simple or not any(row.heads) else self._merged(name)

    def doubt(self, names: Iterable[Hashable]) -> None:
        """Put some more rows in conflict."""
        self.doubtful.update(names)
        self._merged.cache_clear()

    def _merge_row(self, name: Hashable) -> tuple[bytes, bytes]:
        """Merge by cells if both sides surely have this very row, and otherwise as a whole."""
        assert isinstance(name, RowName)
        rows = self.as_written(name)
        is_guessed = name.values and any(name.key)  # among the rows of a repeated key
        if all(map(bytes.strip, rows.heads)) and not (self.is_renumbered or is_guessed):
            mine, yours = self.merge_cells(rows)
            if rows.base or mine == yours:
                return mine, yours
        if rows.base and not all(rows) and name not in self.doubtful:
            old, *heads = self.levelled(name, is_sure=not self.is_renumbered)
            if old in heads:
                return b"", b""
        whole = self.row(name)
        values = Versions(
            *(
                row and t.values(row, self.columns)
                for t, row in zip(self.sources, rows, strict=True)
            )
        )
        return whole.heads if name in self.doubtful else _merged(whole, values)

    def _values(self, table: KeyedTable, names: Iterable[RowName]) -> set[tuple[RowName, Cells]]:
        """Return those of some rows that a version has, each with its values beside the key."""
        present = (name for name in names if name in table.rows)
        return {(name, table.values(table.rows[name], self.old_columns)) for name in present}

    def _is_disputed_shift(self, names: set[RowName], side: KeyedTable, other: KeyedTable) -> bool:
        """Return whether `other` changed one of the rows that `side` has renumbered.

        Taking only some of them from one side would double one row, and drop another.
        """
        base = self.sources.base
        if len(self.old_columns) == 1 and all(n in base.rows and n in side.rows for n in names):
            return False  # One product may just have the count that another one had.
        return any(
            base.values(base.rows.get(name, b""), self.columns)
            != other.values(other.rows.get(name, b""), self.columns)
            for name in names
        )

    def _shifted_rows(self, side: KeyedTable) -> set[RowName]:
        """If a side gave the key of one row to another, return all keys that took part."""
        base = self.sources.base
        changed = {name for name, _ in base.rows.items() ^ side.rows.items()}
        before, after = self._values(base, changed), self._values(side, changed)
        passed = {cells for _, cells in before - after} & {cells for _, cells in after - before}
        # Values that several rows had, such as a status, don't tell which row this is.
        counts = Counter(cells for _, cells in self._values(base, base.rows if passed else ()))
        passed = {cells for cells in passed if counts[cells] == 1}
        reused = {name for name, cells in after - before if cells in passed and name in base.rows}
        if len(self.old_columns) > 1:  # A new row often has a single old value by chance.
            reused |= {n for n, cells in before - after if cells in passed and n in side.rows}
        if not reused:
            return set()
        return {name for name, cells in before ^ after if cells in passed}


def read_tables(texts: Versions[bytes], key: Sequence[str] = ()) -> Versions[KeyedTable]:
    """Return the versions with one line ending. Raises InvalidDocument unless they fit."""
    if differ_in_encoding(texts.heads):
        raise InvalidDocument("the sides have different encodings")
    if any(b"\r" in text.rstrip() and b"\n" not in text.rstrip() for text in texts):
        raise InvalidDocument("its lines end with a carriage return alone")
    ours, theirs = (KeyedTable(text, key) for text in texts.heads)
    if not texts.base and set(ours.columns) != set(theirs.columns):
        raise InvalidDocument("both sides added the table, with different columns")
    tables = Versions(KeyedTable(texts.base or min(ours.header, theirs.header), key), ours, theirs)
    if len({table.dialect.delimiter for table in tables}) > 1:
        raise InvalidDocument("a side changed the delimiter")
    rows = with_one_row_ending(tables.map(lambda table: [table.header, *table.body]))
    for table, version in zip(tables, rows, strict=True):
        table.header, *table.body = version
    return tables


def _merged(texts: Versions[bytes], values: Versions[object]) -> tuple[bytes, bytes]:
    """Return the merged text twice, or both sides in a conflict. A new value beats new quotes."""
    if values.ours == values.theirs:
        return (merge_setting(*texts),) * 2
    return (
        texts.theirs if values.ours == values.base else texts.ours,
        texts.ours if values.theirs == values.base else texts.theirs,
    )


def _merge_columns(tables: Versions[KeyedTable]) -> list[Column]:
    """Return the columns of the result. Raises InvalidDocument if they would lose a change."""
    base, ours, theirs = tables.map(lambda table: table.columns)
    dropped = set(base) - (set(ours) & set(theirs))
    if dropped.difference(ours, theirs) and (set(ours) ^ set(theirs)).difference(base):
        raise InvalidDocument("both sides removed or replaced a column")
    for side, other in permutations(tables.heads):
        check_column_names(tables.base, side)
        lost = dropped.intersection(side.columns)
        # A new row loses its cell with the column, unless that may still be needed.
        is_needed = lost and _may_matter(lost, tables.base, side, other)
        names = side.rows if is_needed else side.rows.keys() & tables.base.rows
        pairs = ((tables.base.rows.get(name, b""), side.rows[name]) for name in names)
        for old, new in ((tables.base.header, side.header), *pairs) if lost else ():
            if not all(map(is_respelled, tables.base.values(old, lost), side.values(new, lost))):
                raise InvalidDocument("a side wrote in a column that the other removed")
    kept = {*ours, *theirs} - dropped
    columns = [
        *merge_order(base=base, ours=ours, theirs=theirs, kept=kept, ranks=(list, list)).items
    ]
    if any(table.columns != columns and table.has_surplus_cells() for table in tables.heads):
        raise InvalidDocument("the columns changed, and a row has more cells than the header")
    return columns


def _may_matter(lost: set[Column], base: KeyedTable, side: KeyedTable, other: KeyedTable) -> bool:
    """Return whether `other` dropped columns for a reason that doesn't hold for rows of `side`.

    It may have renamed them, joined them with another one, or found the same value in each row.
    """

    def values(table: KeyedTable, columns: Iterable[Column]) -> set[Cells]:
        return {tuple(map(plain, table.values(row, columns))) for row in table.body}

    if set(other.columns) - set(base.columns):
        return True
    if any(len(values(base, [column])) == 1 < len(values(side, [column])) for column in lost):
        return True
    old, new = values(base, other.columns), values(other, other.columns)
    return min(len(old - new), len(new - old)) > len(old & new)


def _doubtful_rows(tables: Versions[KeyedTable], columns: Sequence[Column]) -> set[RowName]:
    """Return the rows that only one side added, but that may compete with a change of the other.

    Such a row shares its key with a new row of the other side, or has the place and half of the
    values of a row that both sides removed. Then each side may have given that row another key.
    """
    base, ours, theirs = tables.map(lambda table: table.rows.keys())
    everywhere = base & ours & theirs

    def with_row_above(names: Iterable[RowName]) -> Iterator[tuple[RowName, RowName | None]]:
        above = None
        for name in names:
            if name in everywhere:
                above = name
            elif (name in base) + (name in ours) + (name in theirs) == 1:
                yield name, above

    removed, mine, yours = (dict(with_row_above(names)) for names in (base, ours, theirs))
    gaps: dict[RowName | None, set[tuple[int, bytes]]] = {}
    for name, above in removed.items():
        values = tables.base.values(tables.base.rows[name], columns)
        gaps.setdefault(above, set()).update(enumerate(values))
    keys = {name.key for name in mine if any(name.key)} & {name.key for name in yours}

    def resembles(table: KeyedTable, name: RowName, old: set[tuple[int, bytes]]) -> bool:
        filled = {cell for cell in enumerate(table.values(table.rows[name], columns)) if cell[1]}
        return 2 * len(filled & old) >= len(filled) > 0

    return {
        name
        for table, added in zip(tables.heads, (mine, yours), strict=True)
        for name, above in added.items()
        if name.key in keys or (above in gaps and resembles(table, name, gaps[above]))
    }
