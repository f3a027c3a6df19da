"""Find where each row and cell of a table was in an earlier version. This is for `blame`.

Idea.        Rows with the same text match first, wherever they stand. table_pair.py matches
             the others.
Invariant.   No row matches two others.
Cost.        A diff of the changed parts. Only rows that differ are split into cells.
             A question about one row usually needs only a search for its text or its key.
Not handled. Below a stray quote, a row of several lines may count as several rows.
"""

from collections.abc import Iterable, Sequence
from functools import cached_property
from io import BytesIO
from itertools import islice, pairwise
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.bit_vector_lcs import quick_matched_runs
from pyvcs.merge.display.changed_parts import Part, changed_parts, count_lines
from pyvcs.merge.sequence.pairs import grouped
from pyvcs.merge.table.dialect import Cells, Rows, is_respelled, plain, without_ending
from pyvcs.merge.table.encodings import in_utf8
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import (
    TableKey,
    Top,
    cells_of,
    first_lines,
    picker,
    row_name,
    rows_of,
    start_of_name,
    text_of,
    top_of,
)
from pyvcs.merge.table.preamble import split_preamble
from pyvcs.merge.table.saved_form import SAMPLE_LINES, in_one_form
from pyvcs.merge.table.table_pair import TablePair, keeps_its_name
from pyvcs.merge.text.lines import LF, is_utf8
from pyvcs.merge.versions import Versions


class EditedRow(NamedTuple):
    """The old `line` of a row whose text differs, and the indexes of its `changed` cells."""

    line: int
    changed: frozenset[int]


class RowOrigins:
    r"""How a table came from an earlier version. A row is known by its first line, from 1.

    `key` is that of `after`, and `top` is the `top_of` `before`. Nothing is computed until you ask,
    because most steps of a search only need to know that one row has stayed the same.

    >>> found = RowOrigins(b"id,n\na,1\nb,2\n", b"id,n\nb,5\na,1\n", TableKey(("id",)))
    >>> found.same, found.edited
    ([None, 1, None, 2], {2: EditedRow(line=3, changed=frozenset({1}))})
    """

    def __init__(self, before: bytes, after: bytes, key: TableKey, top: Top | None = None) -> None:
        self._before, self._after, self._key = before, after, key
        self._top = top or top_of(before)
        self._head = self._top.preamble + self._top.header
        self._has_same_top = after.startswith(self._head)
        self._found_by_key: dict[int, EditedRow | None] = {}

    @cached_property
    def _parts(self) -> _Parts:
        parts = _changed_rows(self._before, self._after, self._top)
        # A row may have moved from one part to another, so we compare all parts as one table.
        return _Parts(
            parts,
            b"".join(part.old for part in parts),
            b"".join(part.new for part in parts),
            [index + 1 for part in parts for index in part.old_lines],
            [index + 1 for part in parts for index in part.new_lines],
        )

    @cached_property
    def same(self) -> list[int | None]:
        """At the index of each line, its old number, or None unless its row is the same."""
        if self._has_same_top or not (self._before and self._after):
            return self._same_text
        width = min(len(self._pair.old.columns), len(self._pair.new.columns))
        if all(self.columns.get(index) == index for index in range(width)):
            return self._same_text
        header = self._versions[1].lines[-1]  # Below it, the same text has other cells now.
        return self._same_text[:header] + [None] * (len(self._same_text) - header)

    @cached_property
    def _same_text(self) -> list[int | None]:
        parts, old_text, new_text, old_numbers, new_numbers = self._parts
        same: list[int | None] = [None]
        done = 0
        for part in parts:
            same += range(done + 1, part.old_lines.start + 1)
            same += [None] * len(part.new_lines)
            done = part.old_lines.stop
        remaining = count_lines(self._before[parts[-1].old_bytes.stop :])
        same += range(done + 1, done + remaining + 1)
        if not (old_text and new_text):
            return same
        old_rows, new_rows = map(self._top.dialect.rows, (old_text, new_text))
        old_starts, new_starts = first_lines(old_rows), first_lines(new_rows)
        for index, old_index in _old_indexes(old_rows, new_rows).items():
            shift = old_starts[old_index] - new_starts[index]
            for number in range(new_starts[index] - 1, new_starts[index + 1] - 1):
                same[new_numbers[number]] = old_numbers[number + shift]
        return same

    def same_line(self, line: int) -> int | None:
        """Return `same[line]` for a row. That needs no diff if both versions have its text once."""
        row = self._row_at(self._after, line)
        if row not in self._before and not self._before.endswith(without_ending(row)):
            return None
        start = _only_start(row, self._before)
        if start is None or not self._has_same_top or _only_start(row, self._after) is None:
            return self.same[line]
        return self._before.count(LF, 0, start) + 1

    def _row_at(self, text: bytes, line: int) -> bytes:
        *_, rest = text.split(LF, line - 1)
        return self._top.dialect.first_row(rest)

    def edited_row(self, line: int) -> EditedRow | None:
        """Return `edited.get(line)`. That needs no other row if a key clearly identifies it."""
        if line not in self._found_by_key:
            self._found_by_key[line] = self._find_by_key(line)
        return self._found_by_key[line] or self.edited.get(line)

    def _find_by_key(self, line: int) -> EditedRow | None:
        first = self._head.count(LF) + 1
        if not (self._has_same_top and self._key.columns and line >= first):
            return None
        key, texts = self._key.columns, (self._before, self._after)
        try:
            before, after = (KeyedTable(text, key, preamble=self._top.preamble) for text in texts)
        except InvalidDocument:
            return None
        new = self._row_at(self._after, line)
        olds, news = (_rows_with_key(table, after.key_of(new)) for table in (before, after))
        if len(olds) != 1 or len(news) != 1:
            return None
        old, old_line = before.body[olds[0]], first + b"".join(before.body[: olds[0]]).count(LF)
        if not self._key.is_declared and not keeps_its_name(
            cells_of(before, old),
            cells_of(after, new),
            _indexes_of(key, after),
            is_unique=lambda cell: all(text.count(cell) == 1 for text in texts),
        ):
            return None
        edit = RowOrigins(self._head + old, self._head + new, self._key, self._top).edited.get(
            first
        )
        return edit and edit._replace(line=old_line)

    @cached_property
    def _versions(self) -> tuple[_Version, _Version]:
        _, old_text, new_text, old_numbers, new_numbers = self._parts
        preamble = self._top.preamble if self._has_same_top else None
        old = _Version(old_text, old_numbers, self._top.preamble)
        return old, _Version(new_text, new_numbers, preamble)

    @cached_property
    def _pair(self) -> TablePair:
        old, new = self._versions
        index_of = {line: index for index, line in old.lines.items()}
        olds = ((n, self._same_text[line]) for n, line in new.lines.items())
        same = {n: index_of[line] for n, line in olds if line in index_of}
        return TablePair(old.table, new.table, self._key, same)

    @cached_property
    def edited(self) -> dict[int, EditedRow]:
        """The rows that aren't the `same`. An empty cell in a new column is no change."""
        if not (self._before and self._after):
            return {}
        old, new = self._versions
        is_header = old.lines[-1] not in self.same  # and not the first row of a table without one
        return {
            new.lines[n]: EditedRow(old.lines[o], _changed(self._pair, old.rows[o], new.rows[n]))
            for n, o in (({-1: -1} if is_header else {}) | self._pair.rows).items()
            if self.same[new.lines[n]] is None
        }

    def guessed(self) -> set[int]:
        """Return the `edited` rows that may well be new ones."""
        return {self._versions[1].lines[n] for n in self._pair.guessed()}

    @cached_property
    def columns(self) -> dict[int, int]:
        """The old index of each column that isn't new."""
        if self._has_same_top:
            return {index: index for index in range(len(self._top.dialect.cells(self._top.header)))}
        return self._pair.columns

    def changed_columns(self, line: int) -> frozenset[int] | None:
        """Return the columns with new values in a row, or None if it can't be compared."""
        if edit := self.edited_row(line):
            return edit.changed
        # The same text means other cells under a header with another delimiter or width.
        old, new = (
            (top.dialect.delimiter, len(top.dialect.cells(top.header)))
            for top in (self._top, top_of(self._after))
        )
        return frozenset() if self.same[line] and old == new else None

    def has_lost(self, name: str) -> bool:
        """Return whether a row with this name is gone, or has another key now."""
        if not self._before or start_of_name(name) not in self._before:
            return False
        if not self._after:
            return True
        pair, key_of = self._pair, picker(_indexes_of(self._key.columns, self._pair.new))
        old = [row_name(key_of(pair.old_cells(row))) for row in pair.old.body]
        new = [row_name(key_of(pair.split_new(row))) for row in pair.new.body]
        return old.count(name) > new.count(name)


def in_saved_form(before: bytes, after: bytes) -> tuple[bytes, bytes] | None:
    r"""Return two versions in one form, as a merge sees them, or None if they already have one.

    The form is the encoding, the delimiter and the decimal marks.

    >>> in_saved_form(b"item,price\ntea,2.50\n", b"item;price\ntea;2,50\n")
    (b'item;price\ntea;2,50\n', b'item;price\ntea;2,50\n')
    """
    old, new = before, after
    if not (old.isascii() or new.isascii()) and is_utf8(old) != is_utf8(new):
        old, new, _ = in_utf8(Versions(old, new, old))
    # A new form shows in the header, or in two of the first rows. Most edits need no closer look.
    old_lines, new_lines = (list(islice(BytesIO(text), SAMPLE_LINES)) for text in (old, new))
    if old_lines[:1] != new_lines[:1] or len(set(old_lines).difference(new_lines)) > 1:
        (_, table), (_, saved) = split_preamble(old), split_preamble(new)
        converted = in_one_form(Versions(table, saved, table)).theirs
        old = old.removesuffix(table) + converted
    return None if (old, new) == (before, after) else (old, new)


def is_only_saved(old: bytes, new: bytes) -> bool:
    """Return whether two cells differ only in their encoding, or in a whole number's `.0`.

    Zeros at the end of `2,50` don't count either, whereas `3.10` may be a version.
    """
    if old.isascii() or is_utf8(old) == is_utf8(new):
        return is_respelled(old, new, is_saved=b"," in old)
    return text_of(old) == text_of(new)


def _rows_with_key(table: KeyedTable, key: Cells) -> list[int]:
    """Return the indexes of the rows that have a key, with or without spare zeros."""
    wanted = list(map(plain, key))
    part = wanted[0].removeprefix(b"-")  # Only the rows that contain it are split into cells.
    rows = ((index, row) for index, row in enumerate(table.body) if part in row)
    return [index for index, row in rows if list(map(plain, table.key_of(row))) == wanted]


def _indexes_of(names: Iterable[str], table: KeyedTable) -> list[int]:
    return [table.names.index(name) for name in names if name in table.names]


def _only_start(row: bytes, text: bytes) -> int | None:
    """Return where a row starts in a text, or None unless the text has it exactly once."""
    lines = b"".join([LF, text, b"" if text.endswith(LF) else LF])
    start = lines.find(LF + row)
    return start if text and start >= 0 and lines.find(LF + row, start + 1) < 0 else None


class _Parts(NamedTuple):
    """The parts in which two tables differ, with their joined texts and their line numbers."""

    parts: list[Part]
    old_text: bytes
    new_text: bytes
    old_numbers: list[int]
    new_numbers: list[int]


def _changed_rows(before: bytes, after: bytes, top: Top) -> list[Part]:
    """Return the header and the changed parts, or else the whole tables as one part.

    All rows count if the header has changed, or if a part may begin or end within a quoted cell.
    """
    preamble = top.preamble
    header = before[: before.find(LF, len(preamble)) + 1]
    parts = list(changed_parts(before, after))
    if parts and preamble and parts[0].old_bytes.start < len(header):
        return [Part.at(before, after)]
    if not parts or parts[0].old_lines.start > 0:
        parts.insert(0, Part.at(header, header))
    cuts = [cut for part in parts for cut in (part.old_bytes.start, part.old_bytes.stop)]
    quotes = [before.count(b'"', start, end) for start, end in pairwise(cuts)]
    quotes += [text.count(b'"') for text in (header, *(part.new for part in parts))]
    has_whole_rows = all(count % 2 == 0 for count in quotes)
    return parts if has_whole_rows and after.startswith(header) else [Part.at(before, after)]


def _old_indexes(old: Rows, new: Rows) -> dict[int, int]:
    """Map new rows to equal old ones. Among several copies, those that haven't moved come first."""
    runs = quick_matched_runs(list(old), list(new))
    old_index = {
        new_start + offset: old_start + offset
        for old_start, new_start, length in runs
        for offset in range(length)
    }
    taken = set(old_index.values())
    gone = {index: row for index, row in enumerate(old) if index not in taken}
    added = {index: row for index, row in enumerate(new) if index not in old_index}
    for olds, news in grouped(gone, added, bytes):
        old_index.update(zip(news, olds, strict=False))
    return old_index


class _Version:
    """Some rows of a table, and the first line of each. The header has the index -1."""

    def __init__(self, text: bytes, numbers: Sequence[int], preamble: bytes | None) -> None:
        self.table = KeyedTable(text, preamble=preamble)
        rows = rows_of(self.table)
        first = len(self.table.body) - len(rows)
        self.rows = dict(enumerate(rows, first))
        self.lines = dict(enumerate([numbers[n - 1] for n in first_lines(rows)[:-1]], first))


def _changed(pair: TablePair, before: bytes, after: bytes) -> frozenset[int]:
    """Return the columns in which a new row differs from an old one."""
    cells = enumerate(zip(pair.old_cells(before), pair.split_new(after), strict=True))
    changed = {c for c, (old, new) in cells if old != new and not is_only_saved(old, new)}
    if pair.old.is_long(before) != pair.new.is_long(after):  # as in `1,5` and `"1,5"`
        changed.add(len(pair.new.columns) - 1)
    return frozenset(changed)
