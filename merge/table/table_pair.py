"""Pair the rows and columns of two versions of a table, for diffs, repairs and merges.

Idea.        Cells count as equal if saving may have turned one into the other. Rows pair by their
             key, and otherwise if at least half of their cells are equal. A row with a new key
             pairs with the one whose position it took, if no other cell differs.
Invariant.   No row or column pairs with two others.
Cost.        Linear. Only rows whose text differs are split into cells.
Not handled. A row whose key has changed together with another cell, or in a sort, counts as new.
"""

import re
from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from copy import copy
from functools import cache, partial
from itertools import chain
from operator import itemgetter

from pyvcs.merge.sequence.pairs import grouped, unique_pairs
from pyvcs.merge.table.dialect import Cells, plain
from pyvcs.merge.table.guess_key import is_named_like_a_key, key_for_diff
from pyvcs.merge.table.keyed_table import Column, KeyedTable, RowName, rename_columns
from pyvcs.merge.table.named_rows import TableKey, cells_of, picker
from pyvcs.merge.table.preamble import index_of_name
from pyvcs.merge.table.respelling import LETTERS, ROUNDED, gist, respellings

MAX_CANDIDATES = 36
"""A value that suggests more pairs of rows than this is too common to mean anything."""

_TEXT = re.compile(rb"(?!\W{0,4}\d).", re.DOTALL)

type _Rows = Mapping[int, Cells]


class TablePair:
    r"""Two versions of a table. `rows` and `columns` map new indexes to old ones.

    `guessed()` yields new rows that may well be other ones than their partners. If you have paired
    the rows of equal text, pass them as `same`. The rows above the body have negative indexes.

    >>> old, new = KeyedTable(b"id,n\n07,1\n08,2\n"), KeyedTable(b"id;n\n8;2\n7;3\n")
    >>> TablePair(old, new, TableKey(("id",))).rows
    {0: 1, 1: 0}
    """

    def __init__(
        self, old: KeyedTable, new: KeyedTable, key: TableKey, same: Mapping[int, int] | None = None
    ) -> None:
        self.old, self.new = old, new
        self.split_old, self.split_new = (cache(partial(cells_of, table)) for table in (old, new))
        olds, news = dict(enumerate(old.body)), dict(enumerate(new.body))
        if same is None:
            same = unique_pairs(olds, news, bytes) if old.header == new.header else {}
        pairs, taken = {-1: -1, len(news): len(olds), **same}, set(same.values())
        # In a table without a header, the first row has only seemed to name the columns.
        width = min(len(old.columns), len(new.columns))
        self.columns = shared = _columns_by_name(old, new) or {c: c for c in range(width)}
        pick_old, pick_new = picker(list(shared.values())), picker(list(shared))
        gone = {o: pick_old(self.split_old(row)) for o, row in olds.items() if o not in taken}
        added = {n: pick_new(self.split_new(row)) for n, row in news.items() if n not in same}
        indexes = [index_of_name([new.names[c] for c in shared], name) for name in key.columns]
        found = [] if None in indexes else [index for index in indexes if index is not None]
        pairing = _RowPairing(gone, added, found, pairs)
        self.guessed = pairing.guessed
        if gone and added:
            pairing.run(is_declared=key.is_declared)
        self.rows = {n: pairs[n] for n in news if pairs.get(n, -1) >= 0}
        if len(self.columns) < width:
            self.columns = self._with_renamed_columns()

    def old_cells(self, row: bytes) -> Cells:
        """Return an old row in the new columns."""
        cells = self.split_old(row)
        if self.old.columns == self.new.columns:
            return cells
        indexes = map(self.columns.get, range(len(self.new.columns)))
        return tuple([b"" if each is None else cells[each] for each in indexes])

    def column_names(self) -> list[Column]:
        """Return the new columns. Those that were renamed have their old names."""
        old, new = self.old.columns, self.new.columns
        return [old[self.columns[c]] if c in self.columns else new[c] for c in range(len(new))]

    def _with_renamed_columns(self) -> dict[int, int]:
        """Pair the columns that a merge would take for renamed, because they keep their values."""
        old, new = copy(self.old), copy(self.new)
        old.rows = {RowName((), (), n): old.body[o] for n, o in self.rows.items()}
        new.rows = {RowName((), (), n): new.body[n] for n in self.rows}
        new.columns = self.column_names()
        rename_columns(old, new)
        return {c: old.columns.index(n) for c, n in enumerate(new.columns) if n in old.columns}


def key_of_pair(old: KeyedTable, new: KeyedTable, declared: Sequence[str]) -> TableKey:
    """Return the declared key, or a guessed one. If that was respelled, only `old` shows it."""
    if declared:
        return TableKey(tuple(declared), is_declared=True)
    shared = key_for_diff(old, new)
    if shared and (shared[0] == old.names[0] or is_named_like_a_key(shared[0])):
        return TableKey(shared)
    own = key_for_diff(old)
    if shared and own and own != shared and own[0] in new.names:
        columns = ((table, table.names.index(own[0])) for table in (old, new))
        was, now = ({gist(cells_of(table, row)[c]) for row in table.body} for table, c in columns)
        return TableKey(own if 2 * len(was & now) > len(was) else shared)
    return TableKey(shared or own)


def is_same_title(column: Column, new: bytes) -> bool:
    """Return whether a column has kept its name, or a program has respelled or numbered it."""
    old, repeats = column
    by_pandas = re.escape(b"%b.%d" % column if repeats else old) if old else rb"Unnamed: \d+"
    return old == new or bool(respellings(old, new) or re.fullmatch(by_pandas, new))


def keeps_its_name(
    old: Cells, new: Cells, key: Sequence[int], is_unique: Callable[[bytes], bool]
) -> bool:
    """Return whether two rows with the same key are one, even if that key is only a rank.

    Besides the key, they must agree in all texts, or in a unique one. Numbers and dates may differ.
    """
    pairs = (pair for index, pair in enumerate(zip(old, new, strict=True)) if index not in key)
    texts = [(a, b) for a, b in pairs if _TEXT.match(a) or _TEXT.match(b)]
    return all(a == b for a, b in texts) or any(a == b and is_unique(a) for a, b in texts)


def _columns_by_name(old: KeyedTable, new: KeyedTable) -> dict[int, int]:
    old_index = {column: index for index, column in enumerate(old.columns)}
    columns = {c: old_index[name] for c, name in enumerate(new.columns) if name in old_index}
    for c, (was, (now, _)) in enumerate(zip(old.columns, new.columns, strict=False)):
        if c not in columns and c not in columns.values() and is_same_title(was, now):
            columns[c] = c
    return dict(sorted(columns.items()))


class _RowPairing:
    """Adds to `pairs`, from the strongest evidence to the weakest. All rows have one layout."""

    def __init__(self, old: _Rows, new: _Rows, key: list[int], pairs: dict[int, int]) -> None:
        self._old, self._new, self._key, self._pairs = old, new, key, pairs
        self._gone, self._added, self._gist = dict(old), dict(new), cache(gist)
        self._columns = list(range(len(next(iter(new.values()), ()))))
        self._resembling: set[int] = set()

    def run(self, *, is_declared: bool) -> None:
        """Find all pairs."""
        key_of, rank = picker(self._key), []
        if self._key and not is_declared and self._is_key_a_rank():
            rank, self._key = self._key, []
            self._columns = [c for c in self._columns if c not in rank]
        # `7` may have been `07`, even if there was a `7`.
        missing = set(map(key_of, self._old.values())).difference(map(key_of, self._new.values()))
        unclear = {tuple(map(plain, key)) for key in missing}
        for n, o in unique_pairs(self._old, self._new, picker(self._key)).items():
            if any(key := key_of(self._new[n])) and key not in unclear:
                self._take(o, n)
        for n, o in unique_pairs(self._gone, self._added, self._gists(self._key)).items():
            if self._has_same_key(o, n):
                self._take(o, n)
        for olds, news in grouped(self._gone, self._added, self._gists(self._columns)):
            is_clear = len(olds) == len(news) or len({self._old[o] for o in olds}) == 1
            for o, n in zip(olds, news, strict=False) if is_clear else ():
                if not self._edits(o, n):
                    self._take(o, n)
        self._resembling = set(self._added)
        self._pair_similar()
        # The rest pair in their order if they repeat a key, or have kept a rank and a name.
        counts = Counter(chain(*self._old.values(), *self._new.values()) if rank else ())
        for olds, news in grouped(self._gone, self._added, key_of):
            for o, n in zip(olds, news, strict=False) if any(key_of(self._new[news[0]])) else ():
                old, new = self._old[o], self._new[n]
                if not rank or keeps_its_name(old, new, rank, lambda cell: counts[cell] == 2):
                    self._take(o, n)

    def _take(self, o: int, n: int) -> None:
        self._pairs[n] = o
        del self._gone[o], self._added[n]

    def _gists(self, columns: Sequence[int]) -> Callable[[Cells], Hashable]:
        return lambda row: tuple([self._gist(row[c]) for c in columns])

    def _has_same_key(self, o: int, n: int) -> bool:
        """A rounded barcode fits many rows, so it doesn't count. Nor does an empty key."""
        cells = [(bytes.strip(self._old[o][c]), bytes.strip(self._new[n][c])) for c in self._key]
        are_same = (a == b or {*respellings(a, b)} - {ROUNDED, LETTERS} for a, b in cells)
        return any(new for _, new in cells) and all(are_same)

    def _edits(self, o: int, n: int) -> set[int]:
        cells = ((c, self._old[o][c], self._new[n][c]) for c in self._columns)
        return {c for c, a, b in cells if a != b and not (respellings(a, b) or respellings(b, a))}

    def _neighbours(self, o: int, n: int) -> int:
        return [self._pairs.get(n + step) == o + step for step in (-1, 1)].count(True)

    def _is_key_a_rank(self) -> bool:
        """Return whether a unique name has moved to the key of another row."""
        old, new, key_of = self._old, self._new, picker(self._key)
        keys = set(map(key_of, old.values()))
        return any(
            _TEXT.match(new[n][c]) and not self._edits(o, n).isdisjoint(self._key)
            for c in set(self._columns).difference(self._key)
            for n, o in unique_pairs(old, new, itemgetter(c)).items()
            if key_of(old[o]) != key_of(new[n]) and key_of(new[n]) in keys
        )

    def _pair_similar(self) -> None:
        """Pair rows that share a key or a rare value, and then those below or above a pair."""
        groups = grouped(self._gone, self._added, self._gists(self._key))
        for c in self._columns if groups else ():
            groups += grouped(self._gone, self._added, self._gists([c]))
        rare = (group for group in groups if len(group[0]) * len(group[1]) <= MAX_CANDIDATES)
        found = {(o, n) for olds, news in rare for o in olds for n in news}
        ranked = sorted((len(self._edits(o, n)), -self._neighbours(o, n), o, n) for o, n in found)
        below = ((self._pairs.get(n - 1, -2) + 1, n) for n in sorted(self._added))
        above = ((self._pairs.get(n + 1, -2) - 1, n) for n in sorted(self._added, reverse=True))
        for o, n in chain(map(itemgetter(2, 3), ranked), below, above):
            if o in self._gone and n in self._added and self._is_similar(o, n):
                self._take(o, n)

    def _is_similar(self, o: int, n: int) -> bool:
        edits, old, new = self._edits(o, n), self._old[o], self._new[n]
        filled = {c for c in self._columns if old[c] or new[c]}.difference(self._key)
        if edits.isdisjoint(self._key):
            return self._has_same_key(o, n) or 2 * len(edits) <= len(filled)
        # With less in common, such as a price, it may well be another thing.
        return edits.issubset(self._key) and len(filled) > 1 and self._neighbours(o, n) > 0

    def guessed(self) -> Iterator[int]:
        """A resemblance needs few edits, and both of its neighbours or a value of its own."""
        owners = cache(lambda c: unique_pairs(self._old, self._new, self._gists([c])))
        for n in self._resembling.intersection(self._pairs):
            edits = self._edits(o := self._pairs[n], n)
            is_in_place = self._neighbours(o, n) == 2 and edits.isdisjoint(self._key)
            is_confirmed = is_in_place or any(owners(c).get(n) == o for c in self._columns)
            if not is_confirmed or len(edits) > max(1, len(self._columns) // 4):
                yield n
