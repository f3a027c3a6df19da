"""Find out which rows of three versions of a table are the same one, without a declared key.

Idea.        Equal rows match wherever they are. Of the rest, a side's row is an edit of a missing
             one if edited_rows.py recognizes it, or else if it took that row's place.
Invariant.   Every row of a version has one name. So a wrong guess about an edit drops no row: it
             decides where a row goes, and whether a row that both sides lack is in conflict.
Cost.        A diff for each side, and at most one pass over the base for each column.
Not handled. A row that was moved, and edited beyond recognition, counts as deleted and added.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Container, Hashable, Iterable, Iterator, Mapping
from functools import cached_property
from itertools import count

from pyvcs.merge.file_format import DELIMITERS
from pyvcs.merge.sequence.matching import matched_runs_despite_moves
from pyvcs.merge.table.dialect import Dialect, Rows
from pyvcs.merge.table.edited_rows import EditedRows, are_alike, without_one_cell
from pyvcs.merge.table.matched_rows import MatchedRows, NamedRows
from pyvcs.merge.versions import Versions

HEADINGS = (b"#", b"[")
"""How the heading of a section begins."""

MOST = 0.75
NEARLY_ALL = 0.95
"""Like MOST, a fraction of the rows. Real tables have exceptions to any rule."""

ENOUGH_ROWS = 20
"""In fewer rows, the values of a column often differ by chance."""

DATE_OR_TIME = re.compile(rb"\d{4}-\d\d\b|\d\d?[-/:]\d\d?\b|\d{4}/\d|\d\d?\.\d\d?\.\d{4}")


class RowsByContent(MatchedRows):
    """Gives each row below the header a *name*: its index in the base, or a tuple if new.

    A *twin* is a new or edited row that both sides have. It may be one thing or two.

    Args:
        lines_conflict: Whether a merge by lines conflicts. If not, we guess less: twins at two
            positions never count as one row, and one unique text in a later cell isn't enough to
            match a new row with a deleted one.
        known: The sides of earlier conflicts. It is no accident if both heads have such a row.
        has_new_columns: Whether a side gave the rows further cells, which aren't shown here. A row
            that was rewritten beyond recognition must then not pass for a deleted one.
    """

    def __init__(
        self,
        rows: Versions[Rows],
        dialect: Dialect,
        *,
        lines_conflict: bool = True,
        known: Container[bytes] = (),
        has_new_columns: bool = False,
    ) -> None:
        super().__init__(dialect)
        self._lines_conflict, self.has_new_columns = lines_conflict, has_new_columns
        self.header = rows.ours[0]
        rows = rows.map(lambda version: version[1:])
        self._base = rows.base
        self._replacements: list[list[Hashable]] = []
        """For each place where a side replaced rows, the names of the old and the new ones."""
        self._by_content: list[dict[Hashable, Hashable]] = []
        """For each side, the names of its new and edited rows, by what `_contents` says of them."""
        our_origins, their_origins = map(self._origins, rows.heads)
        self.tables = Versions(
            base=dict(enumerate(rows.base)),
            ours=self._named(rows.ours, our_origins, kept_by_other={*their_origins.values()}),
            theirs=self._named(rows.theirs, their_origins, kept_by_other={*our_origins.values()}),
        )
        self._match_twins(known)
        for names in self._replacements:  # It is a guess which of these rows became which.
            if any(row.base and row.base not in row.heads for row in map(self.row, names)):
                self.doubtful.update(names)
        if lines_conflict:
            self.doubtful.update(self._possible_edits_of_deleted_rows())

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
        """Map the index of each row of a side that we can recognize to its index in the base."""
        if side == self._base:
            return {index: index for index in range(len(side))}
        origins = self._equal_rows(side)
        edited = EditedRows(
            self.cells,
            base=self._base,
            side=side,
            gone=sorted(set(range(len(self._base))).difference(origins.values())),
            added=sorted(set(range(len(side))).difference(origins)),
            trust_names=self._lines_conflict,
        )
        return origins | edited.origins()

    def _named(self, side: Rows, origins: dict[int, int], kept_by_other: set[int]) -> NamedRows:
        """Name a side's rows. Those in the place of missing ones count as edits of these.

        That isn't needed if they have nothing in common, and the other side still has the old ones.
        """
        gone = self._gaps(self._base, set(origins.values()))
        replaced = []
        for above, new in self._gaps(side, origins).items():
            old = gone.get(origins.get(above, -1))
            is_contested = self.has_new_columns or not kept_by_other.issuperset(old or ())
            if old and (is_contested or self._may_be_edits(side, old, new)):
                replaced.append((old, new))
        self.replaced.append({name for old, _ in replaced for name in old})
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
        """Yield the index of each new or edited row, with a name that only its twin shares.

        The name includes the row's section or group, because Ann can be a member of two teams.
        """
        old_rows = set(self._base)
        copies: Counter[Hashable] = Counter()
        heading = leader = b""
        for index, row in enumerate(side):
            if not row.startswith((*DELIMITERS, b'""')):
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

    def _match_twins(self, known: Container[bytes]) -> None:
        """Decide about each row that both sides wrote. Two people may well buy the same thing.

        Edits of different rows stay two rows. Others are one if they have an id, or the same
        position, as in git. If not, each copy is a conflict, so either side has the row once.
        """
        ours, theirs = self._by_content
        our_names: dict[Hashable, Hashable] = {}
        their_names: dict[Hashable, Hashable] = {}
        for twin in ours.keys() & theirs.keys():
            our_name, their_name = ours[twin], theirs[twin]
            our_row, their_row = self.row(our_name), self.row(their_name)
            if our_name == their_name and our_row.base:
                continue  # Both made the same edit.
            if our_name != their_name and our_row.theirs and their_row.ours:
                if not all(self.is_edit(row.base, our_row.ours) for row in (our_row, their_row)):
                    self.doubtful.update((our_name, their_name))
            elif (
                (self._lines_conflict and self._has_ids)
                or our_row.ours in known
                or self._have_one_position(our_name, their_name)
            ):
                our_names[our_name] = their_names[their_name] = twin
            elif our_name == their_name:
                their_names[their_name] = twin, "theirs"
                self.doubtful.update((our_name, their_names[their_name]))
            else:
                self.doubtful.update((our_name, their_name))
        self._rename(our_names, their_names)

    def is_edit(self, old: bytes, new: bytes) -> bool:
        """Return whether a row kept half of its cells. With only one, its position must do."""
        return len(self.cells(old)) == 1 or are_alike(self.cells(old), self.cells(new))

    def may_be_one_row(self, old: bytes, new: bytes) -> bool:
        """Return whether a row in the place of an old one is an edit of it, and not a new row."""
        return self.cells(old)[0] == self.cells(new)[0] or self.is_edit(old, new)

    def _have_one_position(self, our_name: Hashable, their_name: Hashable) -> bool:
        """Return whether twins have the same neighbours, or one side just appended more.

        Two runs of a job append the same row, and the later one appends another. But where first
        cells repeat, as in a list of purchases, whole rows do so by chance.
        """
        our_above, our_below = self._neighbours.ours[our_name]
        their_above, their_below = self._neighbours.theirs[their_name]
        if our_above != their_above:
            return False
        is_continued = b"" in (our_below, their_below) and not self._repeats_a_first_cell
        return our_below == their_below or is_continued

    @cached_property
    def _neighbours(self) -> Versions[dict[Hashable, tuple[bytes, bytes]]]:
        return self.tables.map(_rows_around)

    @cached_property
    def _repeats_a_first_cell(self) -> bool:
        columns = ([self.cells(row)[0] for row in table.values()] for table in self.tables)
        return any(len(set(column)) < len(column) for column in columns)

    def _possible_edits_of_deleted_rows(self) -> Iterator[Hashable]:
        """Yield the new rows that differ in only one cell from a row that both sides lack.

        Usually, its position shows that such a row is an edit, but not if its side moved rows.
        """
        base, ours, theirs = self.tables
        gone = (self.cells(base[name]) for name in base.keys() - ours.keys() - theirs.keys())
        patterns = {pattern for row in gone for pattern in without_one_cell(row)}
        if not patterns:
            return
        for side in (ours, theirs):
            if [name for name in side if name in base] == [name for name in base if name in side]:
                continue
            for name in side.keys() - base.keys():
                if not patterns.isdisjoint(without_one_cell(self.cells(side[name]))):
                    yield name

    @cached_property
    def _has_ids(self) -> bool:
        """Whether the old rows show that their first cells aren't meant to repeat."""
        cells = [cell for row in self._base if (cell := self.cells(row)[0])]
        ids = {cell for cell in cells if not DATE_OR_TIME.match(cell)}
        return len(cells) > ENOUGH_ROWS and len(ids) >= NEARLY_ALL * len(cells)

    def _rename(self, *new_names: Mapping[Hashable, Hashable]) -> None:
        ours, theirs = (
            {names.get(name, name): row for name, row in side.items()} if names else side
            for side, names in zip(self.tables.heads, new_names, strict=True)
        )
        self.tables = Versions(self.tables.base, ours, theirs)


def _rows_around(table: NamedRows) -> dict[Hashable, tuple[bytes, bytes]]:
    rows = [b"", *table.values(), b""]
    return {name: (rows[index], rows[index + 2]) for index, name in enumerate(table)}


def _others(rows: Rows, matched: Container[int]) -> list[tuple[int, bytes]]:
    return [(index, row) for index, row in enumerate(rows) if index not in matched]
