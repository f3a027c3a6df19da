"""Find the cells of a table that a program has respelled when it saved the file.

Idea.        A program treats a whole column alike. It takes a person to change `007` but not
             `008`, or to swap the day and the month of one date.
Invariant.   A cell is in doubt, and not respelled, if its row may be a new one.
Not handled. An edit that has the same bytes as damage.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Sequence
from itertools import chain, compress, filterfalse, islice, product, starmap
from operator import eq, ne

from pyvcs.merge.table.encodings import in_one_encoding
from pyvcs.merge.table.keyed_table import Column, KeyedTable
from pyvcs.merge.table.respelling import LETTERS, MISREAD, Way, respellings, shape, traits
from pyvcs.merge.table.table_pair import TablePair, key_of_pair

MAX_SAMPLE_ROWS = 2_000
"""Enough that the samples of 100,000 rows still overlap after a sort."""

MIN_EVIDENT_ROWS = 10
MIN_CHANGED_PER_SPARED = 5
"""After the damage, someone may have retyped a few cells."""

_ALSO_BY_HAND = frozenset({"missing", "truth", "year"})
"""People make such changes, too, so it takes two of them to suspect a program."""

type Respelled = tuple[bytes, bytes]
"""The old and the new text of a cell."""
type _Changes = dict[int, dict[int, Respelled]]


class Respellings:
    r"""The respelled `cells` of a table, by their new column and row, and those `in_doubt`.

    A merge has several `parents`. A text that any of them had in that cell is no damage.
    If `text` is a later version of a `damaged` one, only the damage of that one counts.

    >>> Respellings([b"id,zip\na,008\nb,012\n"], b"id,zip\na,8\nb,13\n").cells
    {1: {0: (b'008', b'8')}}
    """

    def __init__(
        self,
        parents: Sequence[bytes],
        text: bytes,
        key: Sequence[str] = (),
        damaged: Respellings | None = None,
    ) -> None:
        self.texts, self.code_pages = in_one_encoding([*parents, text])
        *olds, self.table = (KeyedTable(each, header_with=key) for each in self.texts)
        self.pairs = [TablePair(old, self.table, key_of_pair(old, self.table, key)) for old in olds]
        self.cells: _Changes = {}
        self.in_doubt: set[tuple[int, int]] = set()
        changes: _Changes = defaultdict(dict)
        kept: defaultdict[int, dict[int, bytes]] = defaultdict(dict)
        guessed = {n for pair in self.pairs for n in pair.guessed()}
        for pair in reversed(self.pairs):
            # A row with many edits may be a new one, with a key that was free.
            for n, count in _collect(pair, changes, kept).items():
                has_moved = all(pair.rows.get(n + step) != pair.rows[n] + step for step in (-1, 1))
                are_many = has_moved and not key and count > max(2, len(pair.columns) // 4)
                if are_many or count > max(1, len(pair.columns) // 2):
                    guessed.add(n)
        kinds = Counter(respellings(*x)[0][0] for cells in changes.values() for x in cells.values())
        rare = {kind for kind in _ALSO_BY_HAND if kinds[kind] < 2}
        if kinds["missing"]:  # pandas empties such cells in all columns.
            texts = Counter(chain.from_iterable(map(dict.values, kept.values())))
            spared = sum(count for text, count in texts.items() if respellings(text, b""))
            rare.update(["missing"] if kinds["missing"] < MIN_CHANGED_PER_SPARED * spared else [])
        for c in sorted(changes):
            cells = {n: cell for n, cell in sorted(changes[c].items()) if n not in kept[c]}
            if damaged:
                known = damaged.damage_of(self.pairs[0].column_names()[c])
                cells, unusual = {n: cell for n, cell in cells.items() if cell in known}, set()
            else:
                unusual = _unusual(Counter(cells.values()), Counter(kept[c].values()), rare)
            left = {n for n, cell in cells.items() if n in guessed or cell in unusual}
            self.in_doubt.update((n, c) for n in left)
            if found := {n: cell for n, cell in cells.items() if n not in left}:
                self.cells[c] = found

    def damage_of(self, column: Column) -> set[Respelled]:
        """Return what was respelled in the column with this old name."""
        names = self.pairs[0].column_names()
        return {x for c, cells in self.cells.items() if names[c] == column for x in cells.values()}

    def is_evident(self) -> bool:
        """Return whether letters were lost, or many rows or most have a respelled cell."""
        count = len(set().union(*self.cells.values()))
        are_many = count >= MIN_EVIDENT_ROWS or (count > 1 and 2 * count > len(self.table.body))
        return are_many or not all(a.isascii() for c in self.cells.values() for a, _ in c.values())


def may_be_damaged(before: bytes, after: bytes, key: Sequence[str]) -> bool:
    """Return whether a sample of the changed rows has respelled cells. Every commit asks this."""
    old, new = (KeyedTable(text, header_with=key) for text in (before, after))
    gone, added = filterfalse(set(new.body).__contains__, old.body), set(new.body) - set(old.body)
    before = old.header + b"".join(islice(gone, MAX_SAMPLE_ROWS))
    after = new.header + b"".join(islice(filter(added.__contains__, new.body), MAX_SAMPLE_ROWS))
    return bool(Respellings([before], after, key).cells)


def _collect(pair: TablePair, changes: _Changes, kept: dict[int, dict[int, bytes]]) -> Counter[int]:
    """Add the cells that may be respelled, and the equal ones. Count the rare edits of each row."""
    edits: Counter[int] = Counter()
    olds = [pair.split_old(pair.old.body[o]) for o in pair.rows.values()]
    news = [pair.split_new(pair.new.body[n]) for n in pair.rows]
    for c, old_column in pair.columns.items():
        before, after = [row[old_column] for row in olds], [row[c] for row in news]
        kept[c].update(compress(zip(pair.rows, after, strict=True), map(eq, before, after)))
        changed = compress(zip(pair.rows, before, after, strict=True), map(ne, before, after))
        changes[c].update({n: (a, b) for n, a, b in changed if respellings(a, b)})
        edited = pair.rows.keys() - kept[c].keys() - changes[c].keys()
        edits.update(edited if 2 * len(edited) < len(pair.rows) else ())
    return edits


def _unusual(cells: Counter[Respelled], kept: Counter[bytes], rare: set[str]) -> set[Respelled]:
    """Return the changes that the rest of their column, or of the table, doesn't confirm."""
    spared: Counter[Hashable] = Counter()
    for text, count in kept.items() if cells else ():
        spared.update(dict.fromkeys([*traits(text), shape(text)], count))
    lost = (traits(old) - traits(new) or frozenset([shape(old)]) for old, new in cells)
    signs = {cell: (each, respellings(*cell)) for cell, each in zip(cells, lost, strict=True)}
    votes: Counter[Hashable] = Counter()
    for (lost_traits, ways), count in Counter(map(signs.__getitem__, cells.elements())).items():
        votes.update(dict.fromkeys([*lost_traits, *product(lost_traits, ways)], count))

    def is_usual(trait: Hashable, way: Way) -> bool:
        is_majority = len(way) == 1 or 2 * votes[trait, way] > votes[trait]
        is_widespread = votes[trait] >= MIN_CHANGED_PER_SPARED * spared[trait]
        # Those two affect only some cells, and nobody types them.
        return way in (LETTERS, MISREAD) or (is_majority and is_widespread and way[0] not in rare)

    usual = {sign for sign in set(signs.values()) if any(starmap(is_usual, product(*sign)))}
    return {cell for cell in cells if signs[cell] not in usual}
