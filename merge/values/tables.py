"""The changes between two versions of a table: of cells, rows and columns.

Invariant.   A restored cell gets its old bytes. No other cell, and no line ending, changes.
Not handled. The order of rows and columns, quotes, blank rows, and the lines above the header.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Sequence
from functools import cache, cached_property, partial
from typing import Any

from pyvcs.errors import CannotWrite, Usage
from pyvcs.merge.display.row_origins import RowOrigins, is_only_saved
from pyvcs.merge.json.pointer import escape_token
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.sequence.pairs import aligned
from pyvcs.merge.table.dialect import Cells, plain, row_ending, without_ending
from pyvcs.merge.table.encodings import in_one_encoding
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import (
    Address,
    NamedRows,
    TableKey,
    cells_of,
    key_of_table,
    picker,
    text_of,
)
from pyvcs.merge.table.respelling import gist
from pyvcs.merge.table.saved_form import in_one_form
from pyvcs.merge.text.lines import LF, differ_in_encoding
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.match_records import KeyKind, Matches, Pair, Record, match_records
from pyvcs.merge.values.selector import Selector, fits, is_pattern, literal, name_in, step_for
from pyvcs.merge.versions import Versions

_NOT_ASCII = re.compile(rb"[\x80-\xff]+")


class _Version:
    """One version of a table. A row is known by its first line, and None is a missing one."""

    def __init__(self, text: bytes, table: KeyedTable, key: Sequence[str]) -> None:
        self.text, self.table, self.named = text, table, NamedRows(table, key)
        self.columns = self.named.columns if text else []
        self.header_line = table.preamble.count(LF) + 1
        self.body = dict(zip(self.named.lines, table.body, strict=True))
        blank = table.dialect.delimiter + b" \r\n"
        self.lines = [line for line, row in self.body.items() if row.lstrip(blank)]
        self.key = [table.names.index(name) for name in key if name in table.names]
        self.split = cache(partial(cells_of, table))

    def row(self, line: int) -> bytes:
        return self.body.get(line, self.table.header)

    def cells(self, line: int | None) -> Cells:
        return () if line is None else self.split(self.row(line))

    def spelled(self, line: int | None) -> tuple[list[bytes], int]:
        """Return a row's cell for each column, with its quotes, and how many it really has."""
        cells = self.table.dialect.spelled_cells(self.row(line)) if line else []
        return cells and self.table.in_columns(cells), len(cells)

    def name(self, column: int | None) -> SideValue:
        return ABSENT if column is None else self.columns[column]

    def has_as_row(self, header: Sequence[str]) -> bool:
        """Return whether another header starts a row here, as after a sort that included it."""
        if not header or header[0] in self.columns:
            return False
        return any(text_of(self.cells(line)[0]) == header[0] for line in self.lines)

    def line(self, step: str) -> int | None:
        """Return the row that a step without a star means. Raises Usage if there are several."""
        found = self.named.find("/" + escape_token(name_in(step)))
        if found is None and self.named.is_repeated(name_in(step)):
            raise Usage(f"/{step} fits several rows", hint="write '/#12' for the row on line 12")
        return None if found is None else found.line

    def records(self, *columns: Sequence[Any]) -> dict[int, Record]:
        """Return the rows for `match_records`, given the columns for each field of a `Record`."""
        rows = list(map(self.split, map(self.body.__getitem__, self.lines)))
        keys, selected, others = (map(picker(each), rows) for each in columns)
        records = map(Record, [key if any(key) else None for key in keys], selected, others)
        return dict(zip(self.lines, records, strict=True))


class TableComparison:
    """The `Comparison` of two tables; see `compare`. An empty text stands for a missing file.

    The place of a change is a pair of rows and a pair of columns. None stands for all of them.
    """

    def __init__(
        self,
        old: bytes,
        new: bytes,
        key: TableKey,
        rules: FileRules,
        selectors: Sequence[Selector],
        *,
        is_reversed: bool,
    ) -> None:
        self._rules, self._selectors, self._is_reversed = rules, selectors, is_reversed
        before, after = (KeyedTable(text, header_with=key.columns) for text in (old, new))
        before.check_line_endings()
        after.check_line_endings()
        if before.dialect.delimiter != after.dialect.delimiter:
            old = in_one_form(Versions(old, new, old)).theirs
            before = KeyedTable(old, header_with=key.columns)
        found = key_of_table(before if is_reversed or not new else after, key.columns)
        self._key = found._replace(is_declared=key.is_declared and found.is_declared)
        self._origins = RowOrigins(old, new, self._key)
        self._has_both = bool(old and new)
        self._old_columns = self._origins.columns if self._has_both else {}
        old_names = {after.names[n]: before.names[o] for n, o in self._old_columns.items()}
        self._old_key = tuple(
            name if name in before.names else old_names.get(name, name) for name in found.columns
        )
        self._old = _Version(old, before, self._old_key)
        self._new = _Version(new, after, found.columns)
        if before.header == after.header and self._has_both:  # They share most rows.
            self._old.split = self._new.split
        self._has_two_encodings = differ_in_encoding([old, new])

    @cached_property
    def _as_in_blame(self) -> dict[int, int]:
        """The old line of each row that isn't new."""
        same, edited = self._origins.same, self._origins.edited
        lines = ((n, edited[n].line if n in edited else same[n]) for n in self._new.lines)
        return {new: old for new, old in lines if old and old > self._old.header_line}

    @cached_property
    def _columns(self) -> list[Pair]:
        old, new = range(len(self._old.columns)), range(len(self._new.columns))
        return aligned(old, new, self._old_columns)

    @cached_property
    def _matches(self) -> Matches:
        if not self._has_both:
            return Matches({})
        if not any(each.steps for each in self._selectors):
            return Matches(self._as_in_blame)
        shared = [(o, n) for o, n in self._columns if o is not None and n is not None]
        key = [(o, n) for o, n in shared if self._new.table.names[n] in self._key.columns]
        key = key if len(key) == len(self._key.columns) else []
        steps = {step for each in self._selectors for step in each.steps[1:2]} - {"*"}
        selected = [pair for pair in shared if any(self._has_name(pair, step) for step in steps)]
        kind: KeyKind = "declared" if self._key.is_declared else "guessed"
        if not set(key).isdisjoint(selected):
            kind = "selected"
        known = selected if kind == "selected" else [*selected, *key]
        parts = key, selected, [pair for pair in shared if pair not in known]
        old = self._old.records(*([o for o, _ in part] for part in parts))
        new = self._new.records(*([n for _, n in part] for part in parts))
        # `match_records` follows keys that have lost zeros, but no others that were respelled.
        gone = {each.key for each in old.values()}.difference(each.key for each in new.values())
        if len(gone) > 1 and any(self._plain(cell) == cell for each in gone for cell in each or ()):
            for line in self._as_in_blame.keys() - self._origins.guessed():
                olds, news = self._old.cells(was := self._as_in_blame[line]), self._new.cells(line)
                if was in old and all(gist(olds[o]) == gist(news[n]) for o, n in key):
                    new[line] = new[line]._replace(key=old[was].key)
        return match_records(old, new, kind, cache(self._plain))

    def _plain(self, cell: Hashable) -> bytes:
        assert isinstance(cell, bytes)
        return plain(_NOT_ASCII.sub(b"?", cell) if self._has_two_encodings else cell)

    def _has_name(self, column: Pair, step: str) -> bool:
        titles = self._old.name(column[0]), self._new.name(column[1])
        return any(isinstance(title, str) and fits(step, title) for title in titles)

    def _selected_columns(self, selector: Selector) -> list[Pair]:
        step, *deeper = selector.steps[1:] or ["*"]
        return [] if deeper else [each for each in self._columns if self._has_name(each, step)]

    def _selected_rows(self, step: str) -> list[Pair]:
        rows = aligned(self._old.lines, self._new.lines, self._matches.pairs)
        if step == "*":
            return rows
        if is_pattern([step]):
            return [row for row in rows if fits(step, name_in(self._pointer(row)[1:]))]
        for side in (0, 1) if self._is_reversed else (1, 0):
            if line := (self._old, self._new)[side].line(step):
                return [row for row in rows if row[side] == line]
        return []

    def _differing(self, selector: Selector) -> tuple[list[Pair], list[Pair]]:
        """Return the selected rows that may differ, and the columns; none if nothing fits."""
        step = selector.steps[0] if selector.steps else "*"
        rows, old, new = self._selected_rows(step), self._old, self._new
        if not rows and step != "*":
            return [], []
        if old.columns == new.columns:
            rows = [(o, n) for o, n in rows if not (o and n) or old.body[o] != new.body[n]]
        return rows, self._selected_columns(selector)

    def _latest(self, row: Pair) -> tuple[_Version, int]:
        """Return the later version that has a row, and its line there."""
        version, line = (self._new, row[1]) if row[1] else (self._old, row[0])
        assert line is not None
        return version, line

    def _pointer(self, row: Pair) -> str:
        version, line = self._latest(row)
        return version.named.pointers[line]

    def _records(self, row: Pair) -> tuple[dict[str, Json], ...]:
        version, line = self._latest(row)
        cells = version.cells(line)
        return (
            ({version.columns[n]: text_of(cells[n]) for n in version.key},) if version.key else ()
        )

    def _step(self, column: Pair) -> str:
        title = self._old.name(column[0]) if column[1] is None else self._new.name(column[1])
        return escape_token(str(title))

    def _row_change(self, row: Pair) -> Change:
        before = self._old.named.value(Address(row[0])) if row[0] else ABSENT
        after = self._new.named.value(Address(row[1])) if row[1] else ABSENT
        is_edit = None in row or any(c.is_edit for c in self._cell_changes(row, self._columns))
        place = row, None
        return Change(self._pointer(row), before, after, self._records(row), place, is_edit=is_edit)

    def _cell_changes(self, row: Pair, columns: list[Pair]) -> Iterator[Change]:
        olds, news = self._old.cells(row[0]), self._new.cells(row[1])
        for column in columns:
            old = olds[column[0]] if olds and column[0] is not None else None
            new = news[column[1]] if news and column[1] is not None else None
            if old == new:
                continue
            is_edit = old is None or new is None or not is_only_saved(old, new)
            if not is_edit and not (old or b"").isascii():
                continue  # Only the encoding of the file has changed.
            before = ABSENT if old is None else text_of(old)
            after = ABSENT if new is None else text_of(new)
            pointer = f"{self._pointer(row)}/{self._step(column)}"
            found = pointer, before, after, self._records(row), (row, column)
            yield Change(*found, is_edit=is_edit, address=(row[1], column[1]))

    def _column_changes(self, columns: list[Pair]) -> Iterator[Change]:
        """Yield the columns that were added, removed or renamed. Their values are their names."""
        for column in columns:
            before, after = self._old.name(column[0]), self._new.name(column[1])
            if before != after:
                source = None if None in column else f"/*/{escape_token(str(before))}"
                yield Change(f"/*/{self._step(column)}", before, after, (), (None, column), source)

    def find(self, selector: Selector) -> list[Change] | None:
        """Return each selected row or cell that differs."""
        rows, columns = self._differing(selector)
        if not columns:
            return None
        if len(selector.steps) < 2:
            return list(map(self._row_change, rows))
        return [change for row in rows for change in self._cell_changes(row, columns)]

    def changes(self, selector: Selector) -> list[Change] | None:
        """Return the changes of columns, then those of rows and cells."""
        rows, columns = self._differing(selector)
        if not columns:
            return None
        step, *rest = selector.steps or ["*"]
        is_named, is_part = not is_pattern([step]), bool(rest)
        found = list(self._column_changes(columns)) if step == "*" and self._has_both else []
        for row in rows:
            is_guess = (is_named or is_part) and self._matches.is_guess(row, is_named=is_named)
            if None not in row or (is_part and not self._has_both):
                # An empty cell comes and goes with its column.
                cells = self._cell_changes(row, columns)
                in_row = [cell for cell in cells if {cell.before, cell.after} != {ABSENT, ""}]
            elif is_part and not (is_named or is_guess):  # A column has only the rows of both.
                in_row = [self._row_change(row)._replace(is_wider=True, is_optional=True)]
            else:
                in_row = [self._row_change(row)._replace(is_wider=is_part)]
            found += [change._replace(is_guess=True) for change in in_row] if is_guess else in_row
        return found

    def earlier(self, selector: Selector) -> Selector | None:
        """Follow a new key and a renamed column. A line number says nothing about a missing row."""
        steps = list(selector.steps)
        if steps and not is_pattern(steps[:1]):
            [(line, _)] = self._selected_rows(steps[0]) or [(None, None)]
            if line:
                steps[0] = literal(self._old.named.pointer(Address(line))[1:])
            elif steps[0].startswith("#"):
                return None
        if len(steps) == 2 and not is_pattern(steps[1:]):
            olds = [old for old, _ in self._selected_columns(selector) if old is not None]
            steps[1] = step_for(self._old.columns[olds[0]]) if olds else steps[1]
        return Selector(tuple(steps), self._old_key)

    def linked(self, changes: Collection[Change]) -> list[Change]:
        """Return the other changes in the same rows, if a rule says that rows are whole."""
        if not self._rules.has_whole_rows:
            return []
        places = {change.place for change in changes}
        rows = sorted({row for row, column in places if row and column})
        others = (each for row in rows for each in self._cell_changes(row, self._columns))
        return [each for each in others if each.is_edit and each.place not in places]

    def without(self, changes: Collection[Change]) -> bytes:
        """Return the later version without some changes."""
        old, new = self._old, self._new
        if not new.text or (old.text and old.named.delimiter != new.named.delimiter):
            raise CannotWrite("the versions are not tables of one form")
        if old.has_as_row(new.columns) or new.has_as_row(old.columns):
            raise CannotWrite("the header of one version is a row of the other")
        if self._has_two_encodings and not all(str(each.before).isascii() for each in changes):
            texts, pages = in_one_encoding([old.text, new.text])
            if pages[1]:  # The old letters need UTF-8 again.
                same = self._key, self._rules, self._selectors
                recoded = TableComparison(old.text, texts[1], *same, is_reversed=self._is_reversed)
                return recoded.without(changes)
        places = {change.place for change in changes}
        columns = {column for row, column in places if row is None}
        layout = [each for each in self._columns if each[0 if each in columns else 1] is not None]
        header = old.header_line, new.header_line
        taken: defaultdict[Pair, set[Pair]] = defaultdict(set)
        if columns:
            taken[header] = columns
        for row, column in places:
            if row and (column is None or column not in columns or column in layout):
                taken[row].update([column] if column else layout)
        is_reshaped = any(None in column for column in columns)
        rows = []
        for row in (header, *aligned(old.body, new.body, self._matches.pairs)):
            if row[0] is None and (row, None) in places:
                continue
            if row in taken or (is_reshaped and row[1] and bytes.strip(new.row(row[1]))):
                rows.append(self._row_with(row, taken[row], layout))
            elif row[1]:
                rows.append(new.row(row[1]))
        text = new.table.bom + new.table.preamble + b"".join(rows)
        return text if new.text.endswith(LF) else without_ending(text)

    def _row_with(self, row: Pair, taken: set[Pair], layout: list[Pair]) -> bytes:
        """Return a row with the columns of `layout`, of which those `taken` have the old cells."""
        old, new = self._old, self._new
        (before, old_width), (after, new_width) = old.spelled(row[0]), new.spelled(row[1])
        if any(column[1] is None and column not in layout for column in taken):
            raise CannotWrite("their column is gone")
        is_ragged = old_width > len(old.columns) or new_width > len(new.columns)
        if is_ragged and row[1] and not taken.issuperset(self._edited_columns(row)):
            raise CannotWrite(f"a version of line {row[1]} has too many cells")
        cells = []
        for column in layout:
            version, index = (before, column[0]) if column in taken else (after, column[1])
            cells.append(version[index] if version and index is not None else b"")
            if column in taken and self._has_two_encodings and not cells[-1].isascii():
                raise CannotWrite("the versions have different encodings")
        width = new_width or old_width
        while width < len(new.columns) and len(cells) > width and not cells[-1]:
            cells.pop()  # A short row stays short.
        return new.named.delimiter.join(cells) + row_ending(new.row(row[1] or new.header_line))

    def _edited_columns(self, row: Pair) -> set[Pair]:
        return {change.place[1] for change in self._cell_changes(row, self._columns)}
