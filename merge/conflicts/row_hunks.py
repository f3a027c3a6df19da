"""Find the open conflicts of a table, however it was edited since the merge.

Idea.        Match the rows that the merge wrote with those of the table: by key, or by content.
             With a key, a conflict is only about the cells in which its sides differ. So each side
             takes its other cells, and its columns, from the table as it is now. Without a key,
             the row must surely be the same one. Otherwise, a side only gets new columns.
Not handled. Conflicts of several rows, or of a column that was removed since.
"""

from codecs import BOM_UTF8
from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import takewhile
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.column_change import column_change, follow_renamed_columns
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.file_format import format_of
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.dialect import (
    Cells,
    Dialect,
    Rows,
    dialect_of,
    is_respelled,
    plain,
    row_ending,
    unquoted,
    without_ending,
)
from pyvcs.merge.table.keyed_table import KeyedTable, RowName, match_rows
from pyvcs.merge.table.preamble import first_header, split_preamble
from pyvcs.merge.table.same_row import ColumnIndex, SideOfTable
from pyvcs.merge.text.lines import LF
from pyvcs.merge.versions import Versions


class RowHunk:
    """A conflict that was stored with the columns of `old`, as it applies to a later `table`.

    `repeated` has the table's rows for each key that is empty or not unique. Raises InvalidDocument
    if the conflict isn't about one row, or if one of its columns is gone.

    Attributes:
        name: The row in conflict.
        now: That row in the table, or b"" if it was deleted since.
        is_edited: Whether that row now has values that no stored side has.
        disputed: The columns in which the sides differ.
        hunk: The conflict with the table's columns, and with its values in all undisputed cells.
    """

    def __init__(
        self,
        stored: ConflictHunk,
        old: KeyedTable,
        table: KeyedTable,
        repeated: Mapping[Cells, list[RowName]],
    ) -> None:
        self._old, self._table, self._shown = old, table, old.cells(stored.shown)
        if not is_about_one_row(stored, old):
            raise InvalidDocument("a conflict is not about one row")
        sides = [old.dialect.rows(side) for side in stored.contents if side]
        columns = zip(old.columns, *(old.values(row, old.columns) for [row] in sides), strict=True)
        self.disputed = {column for column, *values in columns if len(set(values)) > 1}
        if not self.disputed.issubset(table.columns):
            raise InvalidDocument("the column of a conflict is gone")
        [key] = {old.key_of(row) for [row] in sides}
        self.name = RowName(key, (), 0)
        # If one row still owns the key, a hidden side among the others is a row of its own.
        wanted = [stored.shown] if self.name in table.rows else stored.contents
        self.name = self._row_with_a_side(wanted, repeated.get(key, [])) or self.name
        self.now = table.rows.get(self.name, b"")
        self.hunk = stored.with_contents(self.updated)
        listed = {old.values(row, table.columns) for [row] in sides}
        self.is_edited = bool(self.now) and table.values(self.now, table.columns) not in listed

    def _row_with_a_side(self, contents: Sequence[bytes], names: list[RowName]) -> RowName | None:
        """Choose among the rows of one key. It repeats if somebody has only deleted the markers."""
        table = self._table
        columns = [column for column in table.columns if column in self._shown]
        by_values = {table.values(table.rows[name], columns): name for name in names}
        sides = (self._old.values(side, columns) for side in contents if side)
        return next((by_values[side] for side in sides if side in by_values), None)

    def updated(self, content: bytes) -> bytes:
        """Return a side or a resolution with the later edits of undisputed cells."""
        return content and b"".join(map(self._updated_row, self._old.dialect.rows(content)))

    def _updated_row(self, row: bytes) -> bytes:
        table = self._table
        cells = table.cells(self.now)
        for column, cell in self._old.cells(row).items():
            is_own = column in self.disputed or unquoted(cell) != unquoted(self._shown[column])
            if (is_own or not self.now) and unquoted(cell) != unquoted(cells.get(column, cell)):
                cells[column] = cell
        if self.now and cells == table.cells(self.now):
            return self.now
        return table.dialect.delimiter.join(cells.values()) + row_ending(self.now or table.header)


def is_about_one_row(hunk: ConflictHunk, table: KeyedTable) -> bool:
    """Return whether a conflict shows a row, and each side has only a row with its key, or none."""
    sides = [table.dialect.rows(side) for side in hunk.contents if side]
    keys = {table.key_of(row) for rows in sides for row in rows}
    return bool(hunk.shown) and len(keys) == 1 and all(len(rows) == 1 for rows in sides)


def row_hunks(file: ConflictFile, table: KeyedTable) -> list[RowHunk]:
    """Return the conflicts of a file of lines as they are in a table. Raises InvalidDocument."""
    if isinstance(file.parts[0], ConflictHunk):
        raise InvalidDocument("the header is in conflict")
    old = KeyedTable(file.text_with({}), table.key_names)
    follow_renamed_columns(old, table)
    if old.dialect.delimiter != table.dialect.delimiter:
        raise InvalidDocument("the delimiter has changed")
    repeated = defaultdict(list)
    for name in table.rows:
        if name.values:
            repeated[name.key].append(name)
    rows = []
    for hunk in reversed(file.hunks):
        rows.append(row := RowHunk(hunk, old, table, repeated))
        # A moved row is shown in both positions, and each conflict is about its own copy. Among
        # equal rows, `RowHunk` takes the last, so the one that is now taken goes to the front.
        if row.name in (copies := repeated[row.name.key]):
            copies.remove(row.name)
            copies.insert(0, row.name)
    return rows[::-1]


class FoundRow(NamedTuple):
    """A conflict in a table without a declared key.

    Attributes:
        hunk: The conflict with the table's columns. Each side has a line ending.
        place: Its row in the table. The slice is empty where that row was deleted.
        updated: Gives a stored side or a resolution the table's columns, and its later edits.
        is_sure: Whether the row in that place is surely the one in conflict.
        is_edited: Whether the sides have got later edits of that row.
    """

    hunk: ConflictHunk
    place: slice
    updated: Callable[[bytes], bytes] = bytes
    is_sure: bool = False
    is_edited: bool = False


def find_rows(
    file: ConflictFile, rows: Rows, dialect: Dialect, *, is_for_a_choice: bool = False
) -> list[FoundRow]:
    """Find the conflicts among the rows of a table without a key. Raises InvalidDocument.

    A merge must keep a dispute about a removed column. A person can still choose between the rest.
    """
    found = _with_present_columns(file, rows, dialect, is_for_a_choice=is_for_a_choice)
    return [_with_later_edits(row, b"".join(rows[row.place]), dialect) for row in found]


def disputed_cells(hunk: ConflictHunk, dialect: Dialect) -> set[int] | None:
    """Return the columns in which the sides of a row differ, or None if they are whole rows.

    A merge that combines cells leaves only those that several sides have changed. If one side has
    an edit that another lacks, the merge doubted that they are the same row.
    """
    base, *sides = (dialect.values(row) for row in (hunk.base, *filter(None, hunk.contents)))
    if not hunk.base or any(len(side) != len(base) for side in sides):
        return None
    values = [set(cells) for cells in zip(*sides, strict=True)]
    differing = {column for column, own in enumerate(values) if len(own) > 1}
    return differing if all(len(values[n] - {base[n]}) > 1 for n in differing) else None


def _with_later_edits(found: FoundRow, now: bytes, dialect: Dialect) -> FoundRow:
    """Give each side the present value of the cells that nobody disputes."""
    hunk = found.hunk
    if not found.is_sure or now in hunk.contents or not all(hunk.contents):
        return found  # To choose a deletion must not drop an edit unseen.
    disputed = disputed_cells(hunk, dialect)
    shown, present = dialect.values(hunk.shown), dialect.spelled_cells(now)
    if disputed is None or len(shown) != len(present):
        return found

    def edited(content: bytes) -> bytes:
        cells = dialect.spelled_cells(content)
        if len(cells) != len(shown) or len(dialect.rows(content)) != 1 or not content:
            return content
        for column, cell in enumerate(cells):
            if column not in disputed and unquoted(cell) == shown[column]:
                cells[column] = present[column]
        return dialect.delimiter.join(cells) + row_ending(now)

    return found._replace(
        hunk=hunk.with_contents(edited),
        updated=lambda stored: edited(found.updated(stored)),
        is_edited=dialect.values(now) not in map(dialect.values, hunk.contents),
    )


def _with_present_columns(
    file: ConflictFile, rows: Rows, dialect: Dialect, *, is_for_a_choice: bool
) -> list[FoundRow]:
    merged, hunks = _shown_rows(file, dialect)
    change = column_change(merged, rows)
    if change is None:
        return _find_by_content(merged, hunks, rows, dialect)
    for hunk in hunks.values():
        if change.removes_a_difference(hunk.contents):
            still_differ = len(set(map(change.narrowed, hunk.contents))) == len(hunk.contents)
            if not (is_for_a_choice and still_differ):
                raise InvalidDocument("the column of a conflict is gone")
    in_shared_columns = _find_by_content(
        change.old_rows,
        {index: hunk.with_contents(change.narrowed) for index, hunk in hunks.items()},
        change.new_rows,
        dialect,
    )
    found = []
    for hunk, narrow in zip(hunks.values(), in_shared_columns, strict=True):
        updated = partial(change.applied, now=b"".join(rows[narrow.place]))
        found.append(narrow._replace(hunk=hunk.with_contents(updated), updated=updated))
    return found


def _find_by_content(
    merged: Rows, hunks: Mapping[int, ConflictHunk], rows: Rows, dialect: Dialect
) -> list[FoundRow]:
    respell = _respelling(merged, rows, dialect)
    merged = list(map(respell, merged))
    hunks = {index: hunk.with_contents(respell) for index, hunk in hunks.items()}
    present = set(rows)
    counts = Counter([*merged, *(side for hunk in hunks.values() for side in hunk.contents[1:])])
    for index, hunk in hunks.items():  # Another side may have nothing in common with the shown one.
        if hunk.shown not in present:
            sides = (side for side in hunk.contents if side in present and counts[side] == 1)
            merged[index] = next(sides, hunk.shown)
    matching = RowsByContent(Versions(merged, rows, merged), dialect)
    before, after, _ = matching.tables
    indexes = {name: index for index, name in enumerate(after, start=1)}
    places, end = {}, 1
    for index, name in enumerate(before, start=1):
        start = indexes.get(name, end)
        is_kept = name in after and (
            index not in hunks or _is_about(hunks[index], after[name], matching)
        )
        end = start + 1 if is_kept else start
        places[index] = slice(start, end)
    table = SideOfTable(
        matching, base=ColumnIndex(matching, before), side=after, has_row_numbers=False
    )
    found = []
    for index, hunk in hunks.items():
        name = index - 1  # Old rows go by their index below the header.
        is_sure = name in after and name not in matching.doubtful and table.is_clear_about(name)
        is_kept = places[index].stop > places[index].start
        found.append(FoundRow(hunk, places[index], is_sure=is_kept and is_sure))
    return found


def _is_about(hunk: ConflictHunk, row: bytes, matching: RowsByContent) -> bool:
    """Return whether a row is an edit of a side, and not a new one in the place of a deleted one.

    A merge can afford to confuse the two. Here, the new row would become a side.
    """
    return any(matching.may_be_one_row(side, row) for side in filter(None, hunk.contents))


def _respelling(old: Rows, new: Rows, dialect: Dialect) -> Callable[[bytes], bytes]:
    """Return a function that gives a row the quotes and ending that it has after a later save."""
    present = set(new)
    spellings = {(*map(plain, dialect.values(r)),): r for r in sorted(present.difference(old))}
    ending = row_ending(new[0])

    def respell(row: bytes) -> bytes:
        if not row or row in present:
            return row
        if ending != row_ending(old[0]):
            row = without_ending(row) + ending
        values = dialect.values(row)
        saved = spellings.get((*map(plain, values),), row)
        cells = zip(values, dialect.values(saved), strict=False)
        return saved if all(is_respelled(*each, is_saved=True) for each in cells) else row

    return respell


def _shown_rows(
    file: ConflictFile, dialect: Dialect
) -> tuple[list[bytes], dict[int, ConflictHunk]]:
    """Return the rows that the merge wrote, and the conflicts by the index of their row."""
    rows: list[bytes] = []
    hunks = {}
    for part in file.parts:
        if isinstance(part, ConflictHunk):
            is_header = not rows
            has_several_rows = any(len(dialect.rows(side)) > 1 for side in part.contents)
            if is_header or has_several_rows or not part.shown:
                raise InvalidDocument("a conflict is not about one row")
            hunks[len(rows)] = part.with_contents(lambda row: row and b"".join(dialect.rows(row)))
        if text := part if isinstance(part, bytes) else part.shown:
            rows += dialect.rows(text)
    return rows, hunks


def sides_share_a_key(file: ConflictFile, hunk: ConflictHunk, key: Sequence[str]) -> bool:
    """Return whether a side of a conflict has the key of another side, in any conflict."""
    try:
        table = KeyedTable(header_of(file, key), key)
    except InvalidDocument:
        return False

    def keys(conflict: ConflictHunk) -> list[Cells]:
        sides = (set(map(table.key_of, table.dialect.rows(side))) for side in conflict.contents)
        return [each for side in sides for each in side if any(each)]

    counts = Counter(each for conflict in file.hunks for each in keys(conflict))
    return any(counts[each] > 1 for each in keys(hunk))


def sides_may_share_rows(hunk: ConflictHunk, *, has_header: bool) -> bool:
    """Return whether the sides of a conflict may be versions of the same rows, or of the header.

    Only sides that have nothing but new rows of an old table can stand one below the other.
    """
    return bool(hunk.base) or hunk.kind is ConflictKind.ADD_ADD or has_header


def header_of(file: ConflictFile, key: Sequence[str] = ()) -> bytes:
    """Return the row with the names of the columns, as the merge wrote it."""
    return first_header(file.text_with({}).removeprefix(BOM_UTF8), key)


def hunks_at_the_top(file: ConflictFile, key: Sequence[str] = ()) -> list[ConflictHunk]:
    """Return the conflicts that have the header, or lines above it."""
    preamble, _ = split_preamble(file.text_with({}), key)
    hunks, start = [], 0
    for part in file.parts:
        if start > len(preamble):
            break
        hunks += [part] if isinstance(part, ConflictHunk) else []
        start += len(part.shown if isinstance(part, ConflictHunk) else part)
    return hunks


def without_preamble(file: ConflictFile, key: Sequence[str] = ()) -> ConflictFile:
    """Return a conflict file from its header on. Raises InvalidDocument for a conflict above it."""
    preamble, _ = split_preamble(file.text_with({}), key)
    if not preamble:
        return file
    start = [*takewhile(lambda part: isinstance(part, bytes), file.parts)]
    merged = ConflictFile(file.form, tuple(start)).text_with({})
    if not merged.startswith(preamble):
        raise InvalidDocument("a line above the header is in conflict")
    parts = (merged.removeprefix(preamble), *file.parts[len(start) :])
    return ConflictFile(file.form, tuple(filter(None, parts)))


class FollowedRows:
    """A conflict `file` as if it had been written for `content`, if that is a table.

    `now` has the row that is at each conflict, by id. So does `rows`, if there is a key. If the
    conflicts can't be found, the file stays as it is, and both are empty. `edited` has the ids of
    the conflicts whose row was followed through an edit.
    """

    def __init__(
        self, file: ConflictFile, path: bytes, content: bytes, key: Sequence[str] = ()
    ) -> None:
        self.file = file
        self.now: dict[str, bytes] = {}
        self.rows: dict[str, RowHunk] = {}
        self.edited: set[str] = set()
        if file.form is ConflictForm.LINES and file.hunks and (key or format_of(path) == "table"):
            with suppress(InvalidDocument):
                self._stored = without_preamble(file, key)
                preamble, table = split_preamble(content, key)
                parts = self._by_key(table, key) if key else self._by_content(table)
                above = [preamble] if preamble else []
                self.file = file_of_rows([*above, *parts], is_ended=content.endswith(LF))

    def _by_key(self, content: bytes, key: Sequence[str]) -> list[bytes | ConflictHunk]:
        match_rows(table := KeyedTable(content, key))
        rows = row_hunks(self._stored, table)
        if len({row.name for row in rows}) < len(rows):
            raise InvalidDocument("two conflicts are about the same row")
        self.rows = {row.hunk.id: row for row in rows}
        self.now = {hunk_id: row.now for hunk_id, row in self.rows.items()}
        self.edited = {row.hunk.id for row in rows if row.is_edited}
        parts = table.rows | {row.name: row.hunk for row in self.rows.values()}
        return [table.bom + table.preamble + table.header, *parts.values()]

    def _by_content(self, content: bytes) -> list[bytes | ConflictHunk]:
        self._dialect = dialect = dialect_of([content])
        rows = dialect.rows(content)
        self._header = rows[0]
        found = sorted(
            find_rows(self._stored, rows, dialect, is_for_a_choice=True),
            key=lambda row: row.place.indices(len(rows)),
        )
        parts: list[bytes | ConflictHunk] = [*rows]
        self._found = {row.hunk.id: row for row in found}
        self.edited = {row.hunk.id for row in found if row.is_edited}
        for hunk, place, *_ in reversed(found):
            self.now[hunk.id] = b"".join(rows[place])
            parts[place] = [hunk]
        return parts

    def _as_in_the_table(self, rows: bytes, hunk: ConflictHunk) -> bytes:
        """Return a resolution with the table's row ending. A side gets its present quotes."""
        if rows in hunk.contents and rows.endswith(LF):
            return rows
        sides = {self._dialect.values(side): side for side in hunk.contents if side}
        ending = row_ending(hunk.shown if hunk.shown.endswith(LF) else self._header)
        spelled = (sides.get(self._dialect.values(row), row) for row in self._dialect.rows(rows))
        return b"".join(without_ending(row) + ending for row in spelled)

    def updated(self, chosen: Mapping[str, bytes]) -> dict[str, bytes]:
        """Return resolutions of the stored conflicts, by id, as they fit into `file`."""
        updated = dict(chosen)
        for hunk in self.file.hunks:
            if hunk.id in chosen and hunk.id in self.now:
                rows = chosen[hunk.id]
                if hunk.id in self.rows:
                    rows = self.rows[hunk.id].updated(rows)
                elif rows:
                    rows = self._as_in_the_table(self._found[hunk.id].updated(rows), hunk)
                updated[hunk.id] = _ended_like(hunk, rows)
        return updated


def _ended_like(hunk: ConflictHunk, rows: bytes) -> bytes:
    """Return rows for the place of a conflict, which may end a table that has no final newline."""
    return rows if hunk.shown.endswith(LF) else without_ending(rows)


@dataclass(frozen=True, slots=True)
class Markable:
    """A conflict `file`, its `hunks` that can get markers, and what is `now` at each one, by id."""

    file: ConflictFile
    hunks: Sequence[ConflictHunk]
    now: Mapping[str, bytes]


def markable(stored: ConflictFile, path: bytes, content: bytes, key: Sequence[str]) -> Markable:
    """Return the conflicts that can get markers in `content`. In a table, they follow their rows.

    A row gets none if its sides are no longer as stored, because they would look edited.
    """
    by_lines = Markable(stored, stored.hunks, {hunk.id: hunk.shown for hunk in stored.hunks})
    if content == stored.text_with({}):
        return by_lines
    followed = FollowedRows(stored, path, content, key)
    if not followed.now:
        return by_lines
    as_stored = {hunk.with_contents(without_ending) for hunk in stored.hunks}
    hunks = followed.file.hunks
    return Markable(
        followed.file,
        hunks=[hunk for hunk in hunks if hunk.with_contents(without_ending) in as_stored],
        now={hunk.id: _ended_like(hunk, followed.now[hunk.id]) for hunk in hunks},
    )


def file_of_rows(parts: Sequence[bytes | ConflictHunk], *, is_ended: bool) -> ConflictFile:
    """Return a conflict file of whole rows. Unless it `is_ended`, it has no final newline."""
    *others, last = parts
    if not is_ended:
        last = (
            without_ending(last) if isinstance(last, bytes) else last.with_contents(without_ending)
        )
    return ConflictFile(ConflictForm.LINES, (*others, last))
