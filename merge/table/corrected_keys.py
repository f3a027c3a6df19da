"""Notice a resolution that doubles or loses a row whose key a side has corrected.

Idea.        Conflicts are about keys. So a row with a new key can be in two of them, or compete
             with another row for that key while its old one is already gone. We follow the row
             through the versions that were merged, and count it in the result.
Invariant.   A result has such a row no more and no less often than the sides have it. It repeats no
             key that they don't repeat. This module never affects a merge.
Cost.        Linear in each version. Cells are only compared if a side has lost and gained keys.
Not handled. A row with a new key and another edit is another row, unless it has kept a name and
             half of its cells.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import suppress
from functools import cached_property
from itertools import chain
from operator import itemgetter
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.sequence.pairs import unique_pairs
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.edited_rows import LETTER, are_alike
from pyvcs.merge.table.keyed_table import Column, KeyedTable
from pyvcs.merge.table.named_rows import row_name
from pyvcs.merge.table.table_pair import TablePair, key_of_pair

type _Keys = AbstractSet[Cells]
type _Row = frozenset[tuple[Column, bytes]]
type _Rows = Mapping[Cells, list[_Row]]


class _OldRow(NamedTuple):
    """The former key of a row. If `others` had that key, too, its `cells` tell it from them."""

    key: Cells
    cells: _Row = frozenset()
    others: frozenset[_Row] = frozenset()


class DisputedKeys:
    """Finds the keys that conflicts would add or remove. Their rows have the columns of `table`."""

    def __init__(self, table: bytes, key: Sequence[str]) -> None:
        self._table = None
        with suppress(InvalidDocument):
            self._table = KeyedTable(table, key)

    def of(self, base: bytes, sides: Sequence[bytes]) -> set[Cells]:
        """Return the keys in one conflict, or none if it is only about the other cells of a row."""
        if not (table := self._table):
            return set()
        keys = {table.key_of(row) for side in sides if side for row in table.dialect.rows(side)}
        return set() if base and all(sides) and len(keys) == 1 else keys


class CorrectedKeys:
    r"""The rows that have got a new key. `sides` has each side's table, with those it came from.

    A side that is only `guessed` may lack rows. A version that lacks the `key` is left out.

    >>> old, ours, theirs = b"id,n\n1,ash\n", b"id,n\n2,ash\n", b"id,n\n1,ash\n2,oak\n"
    >>> CorrectedKeys(["id"], {ours: [old], theirs: [old]}).harm(b"id,n\n2,oak\n", [{(b"2",)}])
    "this side would lose the row '1', whose key was changed to '2'"
    """

    def __init__(
        self,
        key: Sequence[str],
        sides: Mapping[bytes, Collection[bytes]],
        guessed: Collection[bytes] = (),
    ) -> None:
        self._key, self._sides, self._guessed = key, sides, guessed

    def are_linked(self, conflicts: Sequence[_Keys]) -> bool:
        """Return whether a row is in several conflicts, given the keys of each."""
        return any(len(found) > 1 for _, found in self._rows_in(conflicts))

    def harm(self, result: bytes, answered: Sequence[_Keys], undecided: _Keys = frozenset()) -> str:
        """Say what is wrong with a `result`, or return "". `answered` has the keys of conflicts.

        A row doesn't count while one of its keys is `undecided`, as in a conflict that is open.
        """
        at_stake = {}
        for old, found in self._rows_in(answered):
            own = {old.key, *self._corrected[old]}
            # If one conflict has all keys of the row, each of its sides is right.
            if undecided.isdisjoint(own) and not any(own <= each for each in found):
                at_stake[old] = self._corrected[old]
        decided = set(chain(*answered)) - undecided
        keys = decided.union(*({old.key, *new} for old, new in at_stake.items()))
        now = self._rows(result, keys) if keys else {}
        repeated = [key for key in sorted(decided) if any(key) and now[key][1:]]
        if not (at_stake or repeated):
            return ""
        versions = {t: self._rows(t, keys) for t in {*self._sides, *chain(*self._sides.values())}}
        sides = [versions[text] for text in self._sides]
        for old, new in at_stake.items():
            rivals = {k: {r for s in sides for r in s[k]} - own for k, own in new.items()}
            known = {old.key: ({old.cells}, old.others), **{k: (new[k], rivals[k]) for k in new}}
            copies = _count(now, known)
            least, most = self._bounds({t: _count(rows, known) for t, rows in versions.items()})
            if not least <= copies <= most:
                harm = "lose" if copies < least else "duplicate"
                names = f"{row_name(old.key)!r}, whose key was changed to {row_name(min(new))!r}"
                return f"this side would {harm} the row {names}"
        for key in repeated:
            if all(len(side[key]) < len(now[key]) for side in sides):
                return f"this side would give two rows the key {row_name(key)!r}"
        return ""

    def _rows_in(self, conflicts: Sequence[_Keys]) -> Iterator[tuple[_OldRow, list[_Keys]]]:
        """Yield each corrected row that is in some conflicts, with these."""
        by_key = {key: n for n, keys in enumerate(conflicts) for key in keys}
        for old, new in self._corrected.items() if by_key else ():
            if found := {by_key[key] for key in (old.key, *new) if key in by_key}:
                yield old, [conflicts[n] for n in found]

    def _bounds(self, copies: Mapping[bytes, int]) -> tuple[int, int]:
        """Return how often the sides have a row. One that has never had it hasn't deleted it."""
        counts = [
            copies[side]
            for side, earlier in self._sides.items()
            if copies[side] or (side not in self._guessed and any(map(copies.get, earlier)))
        ]
        return min(counts, default=0), max(counts, default=1)

    @cached_property
    def _corrected(self) -> dict[_OldRow, dict[Cells, set[_Row]]]:
        """For each row that has lost its key, what the sides have made of it, by their new keys."""
        corrected: dict[_OldRow, dict[Cells, set[_Row]]] = {}
        for side, earlier in self._sides.items():
            for text in earlier:
                with suppress(InvalidDocument):
                    old, new = KeyedTable(text, self._key), KeyedTable(side, self._key)
                    for was, key, row in _new_keys(old, new):
                        corrected.setdefault(was, {}).setdefault(key, set()).add(row)
        return corrected

    def _rows(self, text: bytes, keys: _Keys) -> _Rows:
        with suppress(InvalidDocument):
            return _rows_with(KeyedTable(text, self._key), keys)
        return defaultdict(list)


def _count(table: _Rows, known: Mapping[Cells, tuple[Collection[_Row], Collection[_Row]]]) -> int:
    """Count the copies of a row. For each of its keys, we know its versions, and other rows."""

    def likeness(row: _Row, versions: Collection[_Row]) -> int:
        return len(row) if row in versions else max((len(row & v) for v in versions), default=0)

    rows = ((row, *known[key]) for key in known for row in table[key])
    return sum(likeness(row, own) >= likeness(row, others) for row, own, others in rows)


def _row(table: KeyedTable, row: bytes) -> _Row:
    return frozenset(zip(table.columns, table.values(row, table.columns), strict=True))


def _rows_with(table: KeyedTable, keys: _Keys) -> _Rows:
    rows = defaultdict(list)
    for row in table.body:
        if (key := table.key_of(row)) in keys:
            rows[key].append(_row(table, row))
    return rows


def _new_keys(old: KeyedTable, new: KeyedTable) -> Iterator[tuple[_OldRow, Cells, _Row]]:
    """Yield each row whose key has changed, with its new key and cells."""
    olds, news = _surplus_keys(old, new), _surplus_keys(new, old)
    if not (olds and news):
        return
    by_key = {key: frozenset(rows) for key, rows in _rows_with(old, {*olds.values()}).items()}
    as_in_diff = TablePair(old, new, key_of_pair(old, new, old.key_names)).rows
    for n, o in (_pairs_by_cells(old, new, olds, news) | as_in_diff).items():
        if o in olds and n in news:
            cells = _row(old, old.body[o])
            others = by_key[olds[o]] - {cells}
            was = _OldRow(olds[o], cells, others) if others else _OldRow(olds[o])
            yield was, news[n], _row(new, new.body[n])


def _surplus_keys(table: KeyedTable, other: KeyedTable) -> dict[int, Cells]:
    """Return the keys that a table has more often than another, by the indexes of their rows."""
    keys = list(map(table.key_of, table.body))
    surplus = Counter(keys) - Counter(map(other.key_of, other.body))
    return {n: key for n, key in enumerate(keys) if key in surplus}


def _pairs_by_cells(
    old: KeyedTable, new: KeyedTable, gone: Iterable[int], added: Iterable[int]
) -> dict[int, int]:
    """Pair the rows that have kept all their other cells, or a name and half of them.

    That is too little for a merge to move an edit, but enough to stop a resolution.
    """
    columns = [c for c in old.columns if c in new.columns and c not in old.key]
    before = [old.values(row, columns) for row in old.body]
    olds = {o: before[o] for o in gone}
    news = {n: new.values(new.body[n], columns) for n in added}
    pairs = unique_pairs(olds, news, lambda row: any(row) and row)
    for c, values in enumerate(zip(*before, strict=True)):
        if 4 * len(set(values)) > 3 * len(values):  # Otherwise it has no names, but states or such.
            for n, o in unique_pairs(olds, news, itemgetter(c)).items():
                if LETTER.search(news[n][c]) and are_alike(olds[o], news[n]):
                    pairs.setdefault(n, o)
    return pairs
