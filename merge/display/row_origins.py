"""Find where each row and cell of a table was in an earlier version. This is for `blame`.

Idea.        Rows with the same text match first, wherever they stand. The others match by their
             key. A row with a new key matches the one whose position it took, if no other cell
             differs. Without a key, rows match if at least half of their cells are equal.
Invariant.   No row matches two others.
Cost.        A diff of the changed parts. Only rows that differ are split into cells.
             A question about one row usually needs only a search for its text or its key.
Not handled. Below a stray quote, a row of several lines may count as several rows.
             A row whose key has changed together with another cell, or in a sort, counts as new.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from io import BytesIO
from itertools import chain, islice, pairwise
from operator import itemgetter
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.bit_vector_lcs import quick_matched_runs
from pyvcs.merge.display.changed_parts import Part, changed_parts, count_lines
from pyvcs.merge.table.dialect import Cells, Rows, is_respelled, plain, without_ending
from pyvcs.merge.table.encodings import in_utf8
from pyvcs.merge.table.guess_key import has_renumbered_rows
from pyvcs.merge.table.keyed_table import KeyedTable, match_rows
from pyvcs.merge.table.named_rows import (
    TableKey,
    Top,
    cells_of,
    first_lines,
    row_name,
    rows_of,
    start_of_name,
    text_of,
    top_of,
)
from pyvcs.merge.table.preamble import split_preamble
from pyvcs.merge.table.saved_form import SAMPLE_LINES, in_one_form
from pyvcs.merge.text.lines import LF, is_utf8
from pyvcs.merge.versions import Versions

_TEXT = re.compile(rb"(?!-?\d).", re.DOTALL)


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
        """At the index of each line, its old number, or None unless its row has the same text."""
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
        if start is None or _only_start(row, self._after) is None:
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
        if not self._key.is_declared and not _keeps_its_name(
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
    def _edits(self) -> _Edits:
        _, old_text, new_text, old_numbers, new_numbers = self._parts
        preamble = self._top.preamble if self._has_same_top else None
        old = _Version(old_text, old_numbers, self._top.preamble)
        new = _Version(new_text, new_numbers, preamble)
        old_index = {line: index for index, line in enumerate(old.lines)}
        matches = {
            index: old_index[old_line]
            for index, line in enumerate(new.lines)
            if (old_line := self.same[line]) in old_index
        }
        edits = _Edits(old, new, matches, self._key.columns)
        may_be_a_rank = not self._key.is_declared and edits.passes_values_between_keys()
        with suppress(InvalidDocument):  # A header with a carriage return can't have a key.
            if may_be_a_rank and has_renumbered_rows(old_text, new_text):
                return _Edits(old, new, matches, key=(), rank=self._key.columns)
        return edits

    @cached_property
    def edited(self) -> dict[int, EditedRow]:
        """The rows whose text differs. An empty cell in a new column is no change."""
        return self._edits.find() if self._before and self._after else {}

    @cached_property
    def columns(self) -> dict[int, int]:
        """The old index of each column that isn't new."""
        if self._has_same_top:
            return {index: index for index in range(len(self._top.dialect.cells(self._top.header)))}
        return self._edits.columns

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
        return not self._after or name in self._edits.removed_names()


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


def _keeps_its_name(
    old: Cells, new: Cells, key: Sequence[int], is_unique: Callable[[bytes], bool]
) -> bool:
    """Return whether two rows with the same key are one, even if that key is only a rank.

    Besides the key, they must agree in all texts, or in a unique one. Numbers and dates may differ.
    """
    pairs = (pair for index, pair in enumerate(zip(old, new, strict=True)) if index not in key)
    texts = [(a, b) for a, b in pairs if _TEXT.match(a) or _TEXT.match(b)]
    return all(a == b for a, b in texts) or any(a == b and is_unique(a) for a, b in texts)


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
    unmatched: defaultdict[bytes, deque[int]] = defaultdict(deque)
    for index in sorted(set(range(len(old))).difference(old_index.values())):
        unmatched[old[index]].append(index)
    for index, row in enumerate(new):
        if index not in old_index and unmatched[row]:
            old_index[index] = unmatched[row].popleft()
    return old_index


class _Version:
    """Some rows of a table, with its header. `lines` has the first line of each."""

    def __init__(self, text: bytes, numbers: Sequence[int], preamble: bytes | None) -> None:
        self.table = KeyedTable(text, preamble=preamble)
        self.rows = rows_of(self.table)
        self.lines = [numbers[start - 1] for start in first_lines(self.rows)[:-1]]
        self.header_index = len(self.rows) - len(self.table.body) - 1


class _Edits:
    """Matches the rows whose text differs. Rows are known by their indexes in a `_Version`."""

    def __init__(
        self,
        old: _Version,
        new: _Version,
        matches: Mapping[int, int],
        key: Sequence[str],
        rank: Sequence[str] = (),
    ) -> None:
        self._old, self._new, self._matches = old, new, dict(matches)
        self._gone = _cells_of_the_rest(old, matches.values())
        self._added = _cells_of_the_rest(new, matches)
        self._key, self._rank = _indexes_of(key, new.table), _indexes_of(rank, new.table)
        self.columns = _old_columns(old.table, new.table, key)
        self._before = {index: self._in_new_columns(row) for index, row in self._gone.items()}

    def _in_new_columns(self, old: Cells) -> Cells:
        indexes = map(self.columns.get, range(len(self._new.table.columns)))
        return tuple([b"" if index is None else old[index] for index in indexes])

    def passes_values_between_keys(self) -> bool:
        """Return whether a changed row has the unique value of an old one with another key."""
        old, new = _owners(self._before), _owners(self._added)
        pairs = ((self._before[old[cell]], self._added[new[cell]]) for cell in old.keys() & new)
        return any(before[n] != after[n] for before, after in pairs for n in self._key)

    def find(self) -> dict[int, EditedRow]:
        """Return the edited rows, by their lines."""
        unedited = set(self._matches)
        if self._new.header_index in self._added and self._old.header_index in self._gone:
            self._matches[self._new.header_index] = self._old.header_index
        if self._key and all(index in self.columns for index in self._key):
            self._match_by(self._key)
            self._match_new_keys()
        else:
            self._match_by(sorted(self.columns))
            self._match_similar()
            if self._rank:
                self._match_kept_ranks()
        return {
            self._new.lines[new]: EditedRow(self._old.lines[old], self.changed(new, old))
            for new, old in self._matches.items()
            if new not in unedited
        }

    def _rest(self) -> tuple[dict[int, Cells], dict[int, Cells]]:
        """Return the old and the new rows that have no match yet, both in the new columns."""
        taken = set(self._matches.values())
        old = {index: row for index, row in self._before.items() if index not in taken}
        return old, {index: row for index, row in self._added.items() if index not in self._matches}

    def _match_by(self, columns: Sequence[int]) -> None:
        """Match rows that agree in some columns; first those that agree in all of them."""
        for compared in (sorted(self.columns), columns):
            old, new = self._rest()
            waiting: defaultdict[Hashable, deque[int]] = defaultdict(deque)
            for index, row in old.items():
                waiting[tuple([plain(row[column]) for column in compared])].append(index)
            for index, row in new.items():
                if found := waiting.get(tuple([plain(row[column]) for column in compared])):
                    self._matches[index] = found.popleft()

    def _match_new_keys(self) -> None:
        old, new = self._rest()
        for index, row in new.items():
            old_index = self._matches.get(index - 1, -2) + 1
            others = [column for column in range(len(row)) if column not in self._key]
            # With less in common, such as a price, it may well be another thing.
            has_content = sum(bool(row[column]) for column in others) > 1
            if (
                has_content
                and old_index in old
                and all(old[old_index][n] == row[n] for n in others)
            ):
                self._matches[index] = old_index
                del old[old_index]

    def _match_similar(self) -> None:
        """Match rows by the values that no other changed row has, the most similar ones first."""
        old, new = self._rest()
        old_owners, new_owners = _owners(old), _owners(new)
        pairs = {(new_owners[cell], old_owners[cell]) for cell in old_owners.keys() & new_owners}
        for count, index, old_index in sorted((len(self.changed(*pair)), *pair) for pair in pairs):
            if index in new and old_index in old and 2 * count <= len(new[index]):
                self._matches[index] = old_index
                del new[index], old[old_index]

    def _match_kept_ranks(self) -> None:
        old, new = self._rest()
        counts = Counter(chain(*self._before.values(), *self._added.values()))
        rank_of = itemgetter(*self._rank)
        by_rank = {rank_of(row): index for index, row in old.items()}
        for index, row in new.items():
            was = by_rank.get(rank_of(row))
            if was in old and _keeps_its_name(old[was], row, self._rank, lambda c: counts[c] == 2):
                self._matches[index] = was
                del old[was]

    def changed(self, index: int, old_index: int) -> frozenset[int]:
        """Return the columns in which a new row differs from an old one."""
        pairs = enumerate(zip(self._before[old_index], self._added[index], strict=True))
        changed = {n for n, (old, new) in pairs if old != new and not is_only_saved(old, new)}
        has_surplus = _has_surplus(self._new, index)
        if has_surplus != _has_surplus(self._old, old_index):  # as in `1,5` and `"1,5"`
            changed.add(len(self._added[index]) - 1)
        return frozenset(changed)

    def removed_names(self) -> set[str]:
        """Return the names of the old rows that have no match, or have another key now."""
        key = [self.columns[index] for index in self._key if index in self.columns]
        old = {row_name([row[index] for index in key]) for row in self._gone.values()}
        return old - {row_name([row[index] for index in self._key]) for row in self._added.values()}


def _cells_of_the_rest(version: _Version, matched: Iterable[int]) -> dict[int, Cells]:
    rest = set(range(version.header_index, len(version.rows))).difference(matched)
    return {index: cells_of(version.table, version.rows[index]) for index in sorted(rest)}


def _has_surplus(version: _Version, index: int) -> bool:
    table = version.table
    return len(table.dialect.spelled_cells(version.rows[index])) > len(table.columns)


def _owners(rows: Mapping[int, Cells]) -> dict[tuple[int, bytes], int]:
    """Map each column and value that only one of some rows has to that row."""
    counts = Counter(cell for row in rows.values() for cell in enumerate(row))
    return {
        (column, value): index
        for index, row in rows.items()
        for column, value in enumerate(row)
        if value and counts[column, value] == 1
    }


def _old_columns(old: KeyedTable, new: KeyedTable, key: Sequence[str]) -> dict[int, int]:
    """Map the indexes of columns to old ones: by name, by their values, and then by position."""
    own_names = new.columns
    if set(old.columns) - set(new.columns) and set(new.columns) - set(old.columns):
        try:
            old.set_key(key)
            new.set_key(key)
        except InvalidDocument:  # The key's column may be the renamed one.
            old.set_key(())
            new.set_key(())
        match_rows(old, new)  # A renamed column gets its old name.
    old_names, new.columns = new.columns, own_names
    old_index = {column: index for index, column in enumerate(old.columns)}
    columns = {index: old_index[name] for index, name in enumerate(old_names) if name in old_index}
    for index in range(min(len(old.columns), len(new.columns))):
        if index not in columns and index not in columns.values():
            columns[index] = index
    return columns
