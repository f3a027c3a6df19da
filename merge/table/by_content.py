"""Find out which rows of three versions of a table are the same one, without a declared key.

Idea.        Equal rows match wherever they are. Of the rest, a side's row is an edit of a missing
             one if they share a value that no other row had, or else if it took that row's place.
Invariant.   Every row of a version has one name. So a wrong guess about an edit drops no row: it
             decides where a row goes, and whether a row that both sides lack is in conflict.
Cost.        A diff for each side, and at most one pass over the base for each column.
Not handled. A row that was moved, and edited beyond recognition, counts as deleted and added.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Container, Hashable, Iterable, Iterator, Mapping
from itertools import count
from operator import eq

from pyvcs.merge.sequence.matching import matched_runs_despite_moves
from pyvcs.merge.table.dialect import Cells, Dialect, Rows
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows
from pyvcs.merge.versions import Versions

HEADINGS = (b"#", b"[")
"""How the heading of a section begins."""

MOST = 0.75
NEARLY_ALL = 0.95
"""Fractions of the rows. Real tables have exceptions to any rule."""

ENOUGH_ROWS = 20
"""In fewer rows, the values of a column often differ by chance."""

DATE_OR_TIME = re.compile(rb"\d{4}-\d\d\b|\d\d?[-/:]\d\d?\b|\d{4}/\d|\d\d?\.\d\d?\.\d{4}")

_GROUPS_OF_CELLS = (slice(1), slice(2), slice(3), slice(-1), slice(1, None))


class RowsByContent(MatchedRows):
    """Matches the rows below the first one. The name of a row of the base is its index there.

    `known` rows were sides of earlier conflicts, so it is no accident if both heads have one.
    """

    def __init__(
        self,
        rows: Versions[Rows],
        dialect: Dialect,
        *,
        trusts_ids: bool = True,
        known: Container[bytes] = (),
    ) -> None:
        super().__init__(dialect)
        self.header = rows.ours[0]
        rows = rows.map(lambda version: version[1:])
        self._base = rows.base
        self._replacements: list[list[Hashable]] = []
        self._by_content: list[dict[Hashable, Hashable]] = []
        our_origins, their_origins = map(self._origins, rows.heads)
        self.tables = Versions(
            base=dict(enumerate(rows.base)),
            ours=self._named(rows.ours, our_origins, kept_by_other={*their_origins.values()}),
            theirs=self._named(rows.theirs, their_origins, kept_by_other={*our_origins.values()}),
        )
        self._match_twins(known, trusts_ids=trusts_ids)
        for names in self._replacements:  # It is a guess which of these rows became which.
            if any(old and old not in new for old, *new in map(self.row, names)):
                self.doubtful.update(names)

    def oppose(self, pairs: Iterable[tuple[Hashable, Hashable]]) -> None:
        """Put rows of ours in conflict with rows of theirs. Two new ones become one conflict."""
        distinct = set(pairs)
        counts = Counter(name for pair in distinct for name in pair)
        joined: dict[Hashable, Hashable] = {}
        for pair in distinct:
            are_new = all(counts[n] == 1 and sum(map(bool, self.row(n))) == 1 for n in pair)
            if are_new and self.row(pair[0]).ours != self.row(pair[1]).theirs:
                joined |= dict.fromkeys(pair, pair)
            else:
                self.doubtful.update(pair)
        self._rename(joined, joined)

    def _origins(self, side: Rows) -> dict[int, int]:
        origins = self._equal_rows(side)
        return origins | self._edited_rows(side, origins)

    def _named(self, side: Rows, origins: dict[int, int], kept_by_other: set[int]) -> NamedRows:
        """Name a side's rows. Those in the place of missing ones count as edits of these.

        That isn't needed if they have nothing in common, and the other side still has the old ones.
        """
        gone = self._gaps(self._base, set(origins.values()))
        replaced = [
            (old, new)
            for above, new in self._gaps(side, origins).items()
            if (old := gone.get(origins.get(above, -1)))
            if not kept_by_other.issuperset(old) or self._may_be_edits(side, old, new)
        ]
        origins = origins | {n: o for old, new in replaced for n, o in zip(new, old, strict=False)}
        contents = dict(self._contents(side, origins))
        names = [origins[n] if n in origins else contents[n] for n in range(len(side))]
        self._by_content.append({content: names[n] for n, content in contents.items()})
        self._replacements += [[*old, *(names[index] for index in new)] for old, new in replaced]
        return dict(zip(names, side, strict=True))

    def _equal_rows(self, side: Rows) -> dict[int, int]:
        """Map indexes of a side to those of the base. A diff tells the copies of a row apart."""
        indexes = dict(zip(self._base, count(), strict=False))
        if len(indexes) == len(self._base) and len(set(side)) == len(side):
            return {new: indexes[row] for new, row in enumerate(side) if row in indexes}
        origins: dict[int, int] = {}
        for old, new, length in matched_runs_despite_moves(self._base, side):
            origins.update(enumerate(range(old, old + length), new))
        left = defaultdict(list)
        for old, row in reversed(_others(self._base, set(origins.values()))):
            left[row].append(old)
        return origins | {new: left[row].pop() for new, row in _others(side, origins) if left[row]}

    def _edited_rows(self, side: Rows, origins: dict[int, int]) -> dict[int, int]:
        gone = {old: self.cells(row) for old, row in _others(self._base, set(origins.values()))}
        added = {new: self.cells(row) for new, row in _others(side, origins)}
        width = min(max(map(len, rows.values()), default=0) for rows in (gone, added))
        edited = {}
        for part in (*_GROUPS_OF_CELLS, *(slice(n, n + 1) for n in range(1, width))):
            olds, news = _by_unique_value(gone, part), _by_unique_value(added, part)
            pairs = [(olds[value], new) for value, new in news.items() if value in olds]
            if part.start:  # Later cells are often equal by chance.
                pairs = [(old, new) for old, new in pairs if _are_alike(gone[old], added[new])]
            counts = Counter(self.cells(row)[part] for row in (self._base if pairs else ()))
            for old, new in pairs:
                if counts[gone[old][part]] == 1:
                    edited[new] = old
                    del gone[old], added[new]
        return edited

    def _may_be_edits(self, side: Rows, old: list[int], new: list[int]) -> bool:
        before = {cell for index in old for cell in self.cells(self._base[index]) if cell}
        after = (cell for index in new for cell in self.cells(side[index]))
        return len(before) <= len(old) or not before.isdisjoint(after)  # One cell can't tell.

    def _gaps(self, rows: Rows, matched: Container[int]) -> dict[int, list[int]]:
        """Group the rows that are neither matched nor blank by the matched one above, or -1."""
        gaps = defaultdict(list)
        above = -1
        for index, row in enumerate(rows):
            if index in matched:
                above = index
            elif any(self.cells(row)):
                gaps[above].append(index)
        return gaps

    def _contents(self, side: Rows, origins: dict[int, int]) -> Iterator[tuple[int, Hashable]]:
        """Describe the new and edited rows, to find those that both sides put in one group."""
        old_rows = set(self._base)
        copies: Counter[Hashable] = Counter()
        heading = leader = b""
        for index, row in enumerate(side):
            if not row.startswith((b",", b";", b"\t", b'""')):
                leader = row
            old = self._base[origins[index]] if index in origins else b""
            if old.startswith(HEADINGS):
                heading = old
            if row == old:
                continue
            cells = self.cells(row)
            place: Hashable = heading
            if any(cells) and not cells[0]:  # Its empty cells stand for those of the leader.
                place = self.cells(leader)[: cells.index(next(filter(None, cells)))]
            elif row in old_rows or not any(cells):  # Such a row may well occur again.
                place = tuple(side[max(0, index - 1) : index + 2])
            copies[row, place] += 1
            yield index, (row, place, copies[row, place])

    def _match_twins(self, known: Container[bytes], *, trusts_ids: bool) -> None:
        """Decide about each row that both sides wrote. Two people may well buy the same thing.

        Edits of different rows stay two rows. Others are one if they have an id, or the same
        neighbours, as in git. If not, each copy is a conflict, so either side has the row once.
        """
        ours, theirs = self._by_content
        twins = [c for c in ours if c in theirs and (ours[c] != theirs[c] or ours[c] == c)]
        if not twins:
            return
        has_ids = trusts_ids and self._has_ids()
        around_ours, around_theirs = map(_neighbours, self.tables.heads)
        our_names: dict[Hashable, Hashable] = {}
        their_names: dict[Hashable, Hashable] = {}
        for twin in twins:
            mine, yours = ours[twin], theirs[twin]
            if mine != yours and self.row(mine).theirs and self.row(yours).ours:
                continue
            if has_ids or self.row(mine).ours in known or around_ours[mine] == around_theirs[yours]:
                our_names[mine] = their_names[yours] = twin
            elif mine == yours:
                their_names[yours] = twin, "theirs"
                self.doubtful.update((mine, their_names[yours]))
            else:
                self.doubtful.update((mine, yours))
        self._rename(our_names, their_names)

    def _has_ids(self) -> bool:
        """Return whether the old rows show that their first cells aren't meant to repeat."""
        cells = [cell for row in self._base if (cell := self.cells(row)[0])]
        ids = {cell for cell in cells if not DATE_OR_TIME.match(cell)}
        return len(cells) > ENOUGH_ROWS and len(ids) >= NEARLY_ALL * len(cells)

    def _rename(self, *new_names: Mapping[Hashable, Hashable]) -> None:
        ours, theirs = (
            {names.get(name, name): row for name, row in side.items()} if names else side
            for side, names in zip(self.tables.heads, new_names, strict=True)
        )
        self.tables = Versions(self.tables.base, ours, theirs)


def _neighbours(table: NamedRows) -> dict[Hashable, tuple[bytes, bytes]]:
    rows = [b"", *table.values(), b""]
    return {name: (rows[index], rows[index + 2]) for index, name in enumerate(table)}


def _others(rows: Rows, matched: Container[int]) -> list[tuple[int, bytes]]:
    return [(index, row) for index, row in enumerate(rows) if index not in matched]


def _by_unique_value(rows: dict[int, Cells], part: slice) -> dict[Cells, int]:
    counts = Counter(row[part] for row in rows.values())
    return {row[part]: n for n, row in rows.items() if counts[row[part]] == 1 and any(row[part])}


def _are_alike(old: Cells, new: Cells) -> bool:
    return 2 * sum(map(eq, old, new)) >= len(old)
