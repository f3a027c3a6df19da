"""Merge a table that has open conflicts from earlier merges.

Idea.        Rows without a conflict merge as always. For the others, `merge_siblings` merges the
             sets of competing versions. With a key, it does so for each cell, and for whether the
             row exists. Then we join the cells to rows again. Without a key, all versions of a row
             first get the edits of the cells that nobody disputes.
Invariant.   A conflict stays one row. With a key, its sides differ only in disputed cells.
Not handled. If different people dispute different cells of a row, not each combination is a side.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from operator import eq, itemgetter
from typing import Any, NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.conflicts.conflict import ConflictHunk, ConflictSide, Origin, TableCause
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.names import short_id
from pyvcs.merge.conflicts.origins import DisputedRow
from pyvcs.merge.conflicts.row_hunks import (
    disputed_cells,
    file_of_rows,
    find_rows,
    header_of,
    is_about_one_row,
    row_hunks,
    without_preamble,
)
from pyvcs.merge.conflicts.siblings import Siblings, Sortable, merge_siblings
from pyvcs.merge.conflicts.split_by_key import split_by_key
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.rules.rules import declared_key
from pyvcs.merge.sequence.diff3 import diff3_despite_moves
from pyvcs.merge.shown_head import HeadContents, choose_head
from pyvcs.merge.table.assumed import is_cautious, may_merge_neighbours, numbered_assumptions
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.cells import RowsAndColumns
from pyvcs.merge.table.dialect import (
    Cells,
    dialect_of,
    read_rows,
    row_ending,
    unquoted,
    without_ending,
)
from pyvcs.merge.table.disputes import Dispute, doubt_deleted_moves
from pyvcs.merge.table.keyed_table import Column, KeyedTable, RowName
from pyvcs.merge.table.matched_rows import MatchedRows
from pyvcs.merge.table.merge_table import (
    check_assumptions,
    match_by_key,
    order_and_check,
)
from pyvcs.merge.table.take_apart import without_preambles
from pyvcs.merge.table.without_key import RowsByValues, match_without_key
from pyvcs.merge.text.lines import LF, merge_setting
from pyvcs.merge.text.merge_text import diff3_of_lines
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.unresolved.cell_choices import CellSide
from pyvcs.merge.tree.unresolved.layouts import layout_files
from pyvcs.merge.tree.unresolved.resolutions import Sides
from pyvcs.merge.tree.unresolved.undisputed_cells import with_undisputed_cells
from pyvcs.merge.versions import Versions

type _Files = Versions[Sequence[ConflictFile]]


class MergedTable(NamedTuple):
    """A table, the conflict file for its `rows`, and one for each new question about its layout."""

    text: bytes
    rows: ConflictFile
    layouts: Sequence[ConflictFile]
    assumed: Sequence[Assumption]


def merge_open_table(
    merge: EntryMerge, texts: Versions[bytes], files: _Files, contested: Sides
) -> MergedTable | None:
    """Return the merged table and the conflicts that remain, or None if it must merge by lines."""
    key = declared_key(merge.path, merge.rules)
    apart = without_preambles(texts, key)
    if any(chunk.is_conflict for chunk in apart.above):
        return None
    try:
        if apart.tables != texts:
            files = files.map(lambda own: [without_preamble(file, key) for file in own])
    except InvalidDocument:
        return None
    merged = _merge_from_the_header_on(merge, apart.tables, files, contested)
    if merged is None or not apart.above:
        return merged
    preamble = b"".join(line for chunk in apart.above for line in chunk.result)
    rows, *layouts = (
        replace(file, parts=(preamble, *file.parts)) for file in (merged.rows, *merged.layouts)
    )
    return MergedTable(preamble + merged.text, rows, layouts, apart.renumbered(merged.assumed))


def _merge_from_the_header_on(
    merge: EntryMerge, texts: Versions[bytes], files: _Files, contested: Sides
) -> MergedTable | None:
    is_ended = merge_setting(*(text.endswith(LF) for text in texts))
    dialect = dialect_of(texts)
    with suppress(InvalidDocument):
        if key := declared_key(merge.path, merge.rules):
            if _has_rival_orders(files, texts, key) or (
                is_cautious(merge.rules) and _has_rival_rows(files, key)
            ):
                return None
            split = Versions(*map(partial(split_by_key, key=key), texts, files))
            files = split.map(lambda table: table.files)
            disputed = {*_keys_in_conflict(files, key), *(cell.key for cell in contested.cells)}
            by_key = match_by_key(split.map(lambda table: table.text), key, merge.rules, disputed)
            check_assumptions(by_key, merge.rules)
            open_rows = _OpenRows if merge.rules.has_whole_rows else _OpenCells
            return open_rows(merge, by_key, files, contested).merge(is_ended=is_ended)
        if not (may_merge_neighbours(merge.rules) or _lines_merge(texts)):
            return None
        if contested.lines and not read_rows(texts, dialect):
            return None  # Under other columns, we wouldn't recognize the rows that people chose.
        sides = {side for file in files.base for hunk in file.hunks for side in hunk.contents}
        known = {row for side in sides | contested.lines for row in dialect.rows(side)}
        matching = match_without_key(texts, dialect, merge.rules, known)
        check_assumptions(matching, merge.rules)
        return _OpenRows(merge, matching, files, contested).merge(is_ended=is_ended)
    return None


def _keys_in_conflict(files: _Files, key: Sequence[str]) -> Iterator[Cells]:
    for file in (file for version in files for file in version if file.hunks):
        header = KeyedTable(header_of(file, key), key)
        yield from (header.key_of(hunk.shown) for hunk in file.hunks)


def _lines_merge(texts: Versions[bytes]) -> bool:
    return diff3_of_lines(texts, diff3_despite_moves).is_clean


def _has_rival_orders(files: _Files, texts: Versions[bytes], key: Sequence[str]) -> bool:
    """Return whether a conflict is only about the order of rows. A split by key would drop it."""
    for text, version in zip(texts, files, strict=True):
        for hunk in (hunk for file in version for hunk in file.hunks):
            if len({(*sorted(side.splitlines()),) for side in hunk.contents}) == 1:
                table = KeyedTable(text, key)
                keys = set(map(table.key_of, table.dialect.rows(hunk.shown)))
                if len(keys.intersection(map(table.key_of, table.body))) > 1:
                    return True
    return False


def _has_rival_rows(files: _Files, key: Sequence[str]) -> bool:
    """Return whether a conflict is about several rows. A split by key would make it several."""
    return any(
        not is_about_one_row(hunk, header)
        for version in files
        for file in version
        if file.hunks and (header := KeyedTable(header_of(file, key), key))
        for hunk in file.hunks
    )


class _OpenRows[Matching: MatchedRows]:
    """Merges whole rows. Raises InvalidDocument if a check objects, or a conflict isn't one row."""

    def __init__(
        self, merge: EntryMerge, matching: Matching, files: _Files, contested: Sides
    ) -> None:
        if matching.rival_headers:
            raise InvalidDocument("the sides disagree about the name of a column")
        self._merge, self._matching, self._contested = merge, matching, contested
        self._result = KeyedTable(matching.header)
        order = order_and_check(matching)
        doubt_deleted_moves(matching, merge.rules)
        self._rows = {name: HeadContents(*matching.merged(name)) for name in order}
        self._head = choose_head(row for row in self._rows.values() if not eq(*row))
        self._hunks: dict[Hashable, Versions[list[ConflictHunk]]] = {}
        for version, own in enumerate(files):
            for name, hunk in (each for file in own for each in self._named_hunks(file, version)):
                self._hunks.setdefault(name, Versions([], [], []))[version].append(hunk)
        self._occurrences: Counter[frozenset[bytes]] = Counter()

    def merge(self, *, is_ended: bool) -> MergedTable:
        """Return the table and its conflicts. `is_ended` says whether it gets a final newline."""
        matching = self._matching
        deleted = sorted(self._hunks.keys() - self._rows.keys(), key=ascii)  # but still open
        merged = {name: self._merge_row(name) for name in (*self._rows, *deleted)}
        dispute = self._dispute(merged)
        columns, names, _ = dispute.shown
        text = b"".join(dispute.written(dispute.shown, lambda name: merged[name].now))
        parts = (self._part(name, merged[name], columns) for name in names)
        rows = file_of_rows(
            [matching.header_with(columns), *filter(None, parts)], is_ended=is_ended
        )
        layouts = layout_files(
            self._merge, matching, dispute, lambda name: merged[name].now, is_ended=is_ended
        )
        return MergedTable(
            text if is_ended else without_ending(text), rows, [*layouts], [*self._assumed()]
        )

    def _dispute(self, merged: Mapping[Hashable, Siblings[bytes]]) -> Dispute:
        """Return the questions about the layout, with those that both heads have answered."""
        answered = self._contested.layouts
        causes = {question.cause for question in answered}
        if answered and isinstance(self._matching, RowsAndColumns):
            names = {name for question in answered for name in question.columns}
            self._matching.reopen_columns(names, order=TableCause.COLUMN_ORDER in causes)
        rows = {name: (row.now, row.shown or row.now) for name, row in merged.items()}
        have_chosen_orders = TableCause.ROW_ORDER in causes
        return Dispute(
            self._matching, rows, self._merge.rules, have_chosen_orders=have_chosen_orders
        )

    def _assumed(self) -> Iterator[Assumption]:
        """Yield what the merge has assumed, except about rows that merge as sides of a conflict."""
        in_result = (name for name, row in self._rows.items() if any(row))
        open_rows = {row for row, name in enumerate(in_result, start=2) if name in self._hunks}
        assumed = numbered_assumptions(self._matching, self._rows, self._merge.rules)
        return (each for each in dict.fromkeys(assumed) if each.row not in open_rows)

    def _named_hunks(
        self, file: ConflictFile, version: int
    ) -> Iterator[tuple[Hashable, ConflictHunk]]:
        """Yield each conflict of a version with the name of its row.

        If that version has deleted the row, another one may still have it, and know its name.
        """
        matching = self._matching
        table = matching.tables[version]
        names = [None, *table]  # The header has no name.
        gone = {row: n for other in matching.tables for n, row in other.items() if n not in table}
        placed = find_rows(file, [matching.header, *table.values()], matching.dialect)
        in_conflict = {table[name]: name for row in placed for name in names[row.place]}
        for hunk, place, *_ in placed:
            deleted = [gone[side] for side in hunk.contents if side in gone]
            # If the row was deleted since the base, another one in its position is a neighbour.
            deleted_since = [name for name in deleted if name in matching.tables.base]
            with_a_side = [name for name in names[place] if table[name] in hunk.contents]
            # A row can have two conflicts, and only one of them is found in its position.
            elsewhere = [in_conflict[side] for side in hunk.contents if side in in_conflict]
            found = with_a_side or deleted_since or elsewhere or names[place] or deleted
            yield found[0] if found else hunk.contents, hunk

    def _hunks_of(self, name: Hashable) -> Versions[list[ConflictHunk]]:
        return self._hunks.get(name, Versions([], [], []))

    def _merge_row(self, name: Hashable) -> Siblings[bytes]:
        if name in self._hunks or self._is_chosen_differently(name):
            held = Versions(*map(Siblings.of, self._matching.row(name), self._hunks_of(name)))
            return self._merge_open_row(name, held)
        shown = self._rows[name].shown(self._head)
        return Siblings(shown, frozenset(self._rows[name]), shown)

    def _is_chosen_differently(self, name: Hashable, /) -> bool:
        """Return whether the heads differ in a row about which both have resolved a conflict."""
        ours, theirs = self._matching.row(name).heads
        return ours != theirs and (self._is_contested(ours) or self._is_contested(theirs))

    def _is_contested(self, row: bytes) -> bool:
        return not self._contested.lines.isdisjoint(row.splitlines())

    def _merge_open_row(self, name: Hashable, held: Versions[Siblings[bytes]]) -> Siblings[bytes]:
        """Merge the sides of one row. If both heads have chosen one, both choices stay."""
        ids = {hunk.id for version in self._hunks_of(name) for hunk in version}
        if self._is_about_cells(name, held):
            held = with_undisputed_cells(held, self._matching.dialect)
        if held.base in held.heads and ids and ids <= self._contested.unopposed:
            return merge_siblings(held)  # Only one head has resolved this very conflict.
        saved = set(filter(self._is_contested, held.ours.contents | held.theirs.contents))
        saved -= self._settled  # After `resolve --both`, the second side is a row of its own.
        if self._contested.deletions:
            saved.add(b"")
        return merge_siblings(held, must_stay=saved.__contains__, shown_head=self._head)

    def _is_about_cells(self, name: Hashable, held: Versions[Siblings[bytes]]) -> bool:
        """Return whether all sides of an open row are surely that row, and none was chosen."""
        matching = self._matching
        hunks = [hunk for version in self._hunks_of(name) for hunk in version]
        if not (hunks and isinstance(matching, RowsByValues) and matching.merges_cells_of(name)):
            return False
        if any(self._is_contested(row) for version in held for row in version.contents):
            return False
        return all(disputed_cells(hunk, matching.dialect) is not None for hunk in hunks)

    @cached_property
    def _settled(self) -> set[bytes]:
        """The rows that stay in the table, whatever becomes of the open conflicts."""
        return {
            row.ours
            for name, row in self._rows.items()
            if eq(*row) and name not in self._hunks and not self._is_chosen_differently(name)
        }

    def _values(self, row: bytes) -> Cells:
        return self._result.values(row, self._result.columns)

    def _as_written(self, name: Hashable) -> Versions[bytes]:
        return self._matching.row(name)

    def _part(
        self, name: Hashable, row: Siblings[bytes], columns: Sequence[Column]
    ) -> bytes | ConflictHunk:
        """Return what the conflict file has for a row, in a table with these columns."""

        def written(content: bytes) -> bytes:
            return self._matching.with_columns(name, content, columns)

        if len(row.sides) < 2 or not row.shown:
            return written(row.now)
        hunks = self._hunks_of(name)
        old = sorted(hunks.ours + hunks.theirs) or hunks.base
        contents = [row.shown, *sorted(row.sides - {row.shown})]
        sides = tuple(
            ConflictSide(written(side), self._origins(name, side, contents, old))
            for side in contents
        )
        base = old[0].base if old else self._matching.row(name).base
        self._occurrences[row.sides] += 1
        hunk_id = short_id(b"%d" % self._occurrences[row.sides], *map(written, contents))
        base = self._matching.with_columns(name, base, columns, is_old=True)
        return ConflictHunk(hunk_id, ConflictKind.CONTENTS, base, sides, written(row.shown))

    def _origins(
        self, name: Hashable, side: bytes, sides: Sequence[bytes], old: Sequence[ConflictHunk]
    ) -> tuple[Origin, ...]:
        """Return who wrote the values that only this side has."""

        def cells(row: bytes) -> set[tuple[int, bytes] | bool]:
            return {True, *enumerate(self._values(row))} if row else {False}

        own = cells(side).difference(*(cells(other) for other in sides if other != side))
        own = own or cells(side)
        for known in (known for hunk in old for known in hunk.sides):
            if own <= cells(known.content):
                return known.origins
        conflicts = self._merge.conflicts
        base, *rows = self._as_written(name)
        heads = zip(conflicts.sources, rows, self._matching.row(name).heads, strict=True)
        match [(source, row) for source, row, now in heads if own <= cells(now)]:
            case [(source, row)]:
                history = conflicts.history_of(self._merge.path)
                old_row, rival = self._matching.row(name).base, max(set(sides) - {side})
                disputed = DisputedRow(self._matching.header, old_row, side, rival)
                writers = conflicts.writers
                return writers.of_lines(source, history, base=base, side=row, row=disputed)
        return ()


class _OpenCells(_OpenRows[RowsByKey]):
    """Merges the rows of conflicts cell by cell, which takes a declared key."""

    def _named_hunks(
        self, file: ConflictFile, version: int
    ) -> Iterator[tuple[Hashable, ConflictHunk]]:
        table = self._matching.sources[version]
        for row in row_hunks(file, table):
            if not row.disputed.issubset(self._matching.columns):
                raise InvalidDocument("a side removed the column of a conflict")
            yield row.name, row.hunk.with_contents(partial(self._matching.rewritten, table))

    def _is_chosen_differently(self, name: Hashable, /) -> bool:
        """Return whether an ordinary merge would drop what a head has chosen in this row."""
        assert isinstance(name, RowName)
        if name.key not in self._contested_keys:
            return False
        heads, merged = self._matching.row(name).heads, self._rows[name]
        # If the key is repeated, a row that only one head has can simply be a new one.
        drops_a_deletion = all(merged) and not all(heads) and not name.values
        return drops_a_deletion or self._choices(name, heads) != self._choices(name, merged)

    def _choices(self, name: RowName, rows: Iterable[bytes]) -> list[set[bytes]]:
        """Return for each column the contested values that some versions of a row have."""
        columns = self._result.columns
        choices: list[set[bytes]] = [set() for _ in columns]
        for row in filter(None, rows):
            for index, value in enumerate(self._values(row)):
                cells = CellSide(name.key, columns[index], value), CellSide(name.key, None, value)
                if not self._contested_cells.isdisjoint(cells):
                    choices[index].add(value)
        return choices

    @cached_property
    def _contested_cells(self) -> set[CellSide]:
        """The contested cells. A column may also have been renamed after all resolutions."""
        columns, cells = set(self._result.columns), self._contested.cells
        return {cell if cell.column in columns else cell._replace(column=None) for cell in cells}

    @cached_property
    def _contested_keys(self) -> set[Cells]:
        return {cell.key for cell in self._contested.cells}

    def _as_written(self, name: Hashable) -> Versions[bytes]:
        return self._matching.as_written(name)

    def _merge_open_row(self, name: Hashable, held: Versions[Siblings[bytes]]) -> Siblings[bytes]:
        assert isinstance(name, RowName)
        # A head that has deleted the row has changed none of its cells.
        old = held.base if any(held.base.contents) else Siblings(self._before_deletion(name))
        cells = held.map(lambda row: self._cells(row if any(row.contents) else old))
        rows = sorted(filter(None, held.ours.contents | held.theirs.contents))
        in_lines = self._in_contested_lines(name)
        base, *heads = cells.map(lambda row: [cell.contents for cell in row])
        # An edit counts even if it is only a side, and that head has deleted the row from its file.
        edited = [row for row, own in zip(held.heads, heads, strict=True) if own != base]
        saved = {True} if edited else set()
        if name.key in self._contested_keys:
            saved = {True, False}  # Both the row and its deletion may be somebody's choice.
        exists = self._merge_part(
            held.map(lambda row: _part_of(row, bool)),
            saved=saved,
            saved_if_open={True, False} if in_lines else set(),
        )
        if exists.contents == {False}:
            return Siblings(b"")
        merged = [
            self._merge_part(cell, saved=values, saved_if_open=in_lines)
            for cell, values in zip(map(Versions, *cells), self._choices(name, rows), strict=True)
        ]
        like = [*sorted(held.base.contents), *rows, *sorted(self._rows.get(name, ()))]
        write = partial(self._write, like=like)
        shown, *others = map(write, _sides(merged, map(self._values, rows)))
        is_in_the_file = exists.now or any(row.now for row in edited)
        now = write(cell.now for cell in merged) if is_in_the_file else b""
        deletion = [b""] if False in exists.contents else []
        return Siblings(now, frozenset([shown, *others, *deletion]), shown)

    def _before_deletion(self, name: RowName) -> bytes:
        """Return the original of a row that the base lacks, if both heads' conflicts record it."""
        ours, theirs = self._hunks_of(name).heads
        bases = {hunk.base for hunk in ours + theirs}
        return bases.pop() if ours and theirs and len(bases) == 1 else b""

    def _in_contested_lines(self, name: RowName) -> set[bytes]:
        """Return the values of a row that was chosen as a whole, such as with its entire file."""
        # These lines may be from a version with other columns.
        rows = (set(self._matching.cells(line)) for line in self._contested.lines)
        return {value for row in rows if row.issuperset(name.key) for value in row}

    def _cells(self, row: Siblings[bytes]) -> list[Siblings[bytes]]:
        row = Siblings(row.now or row.shown or b"", row.sides - {b""}, row.shown)
        values = _part_of(row, self._values)
        return [_part_of(values, itemgetter(index)) for index in range(len(values.now))]

    def _merge_part[Content: Sortable](
        self,
        versions: Versions[Siblings[Content]],
        *,
        saved: set[Content],
        saved_if_open: set[Content],
    ) -> Siblings[Content]:
        """Merge a cell, or the existence of a row. If the heads chose opposite sides, both stay.

        So do the `saved` values, and those in `saved_if_open` if a version has a conflict here.
        """
        base, ours, theirs = versions
        if base not in versions.heads and base.sides.isdisjoint(ours.contents & theirs.contents):
            saved = saved | base.sides
        if any(version.sides for version in versions):
            saved = saved | saved_if_open
        return merge_siblings(versions, must_stay=saved.__contains__, shown_head=self._head)

    def _write(self, values: Iterable[bytes], like: Sequence[bytes]) -> bytes:
        """Return a row. Each value has the quotes of the last row that has it."""
        table = self._result
        cells = (cell for row in like if row for cell in enumerate(table.cells(row).values()))
        spelled = {(index, unquoted(cell)): cell for index, cell in cells}
        row = table.dialect.delimiter.join(spelled.get(cell, b"") for cell in enumerate(values))
        return row + row_ending(table.header)


def _part_of[Content: Sortable](
    whole: Siblings[Any], part: Callable[[Any], Content]
) -> Siblings[Content]:
    """Return what a version holds of one part of a row. It has no sides if all agree on it."""
    now, sides = part(whole.now), frozenset(map(part, whole.sides))
    return Siblings(now) if sides <= {now} else Siblings(now, sides, part(whole.shown))


def _sides(cells: Sequence[Siblings[bytes]], rows: Iterable[Cells]) -> list[Cells]:
    """Return the shown values, and then enough of the heads' rows to list each disputed value."""
    shown = tuple(cell.now if cell.shown is None else cell.shown for cell in cells)
    sides, listed = [shown], set(enumerate(shown))
    for row in rows:
        columns = zip(cells, row, shown, strict=True)
        side = tuple(value if value in cell.sides else other for cell, value, other in columns)
        if not listed.issuperset(enumerate(side)):
            listed.update(enumerate(side))
            sides.append(side)
    return sides
