"""The changes between two versions of a table: of cells, rows and columns.

Idea.        Rows match as in blame. A damaged column can't help to match them, so the remaining
             ones match by the columns that are not selected.
Invariant.   A restored cell gets its old bytes. No other cell, and no line ending, changes.
Not handled. The order of rows and columns, quotes, and the lines above the header are no changes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from functools import cache, cached_property

from pyvcs.errors import CannotWrite, Usage
from pyvcs.merge.display.row_origins import RowOrigins, is_only_saved
from pyvcs.merge.json.pointer import escape_token
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.table.dialect import plain, row_ending, without_ending
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import (
    Address,
    NamedRows,
    cells_of,
    first_lines,
    key_of_table,
    rows_of,
)
from pyvcs.merge.table.saved_form import in_one_form
from pyvcs.merge.text.lines import LF, differ_in_encoding
from pyvcs.merge.values.change import Change
from pyvcs.merge.values.rematch import Record, rematch
from pyvcs.merge.values.selector import Selector, fits, is_pattern, name_in, step_for
from pyvcs.merge.versions import Versions

Pair = tuple[int | None, int | None]
"""The old and the new line of a row, or index of a column. A version that lacks it has None."""


class _Version:
    def __init__(self, text: bytes, table: KeyedTable, key: Sequence[str]) -> None:
        self.text, self.table, self.named = text, table, NamedRows(table, key)
        self.columns = self.named.columns if text else []
        rows = rows_of(table)
        self.rows = dict(zip(first_lines(rows), rows, strict=False))
        self.header_line = table.preamble.count(LF) + 1

    def cells(self, line: int | None) -> Sequence[bytes]:
        return () if line is None else cells_of(self.table, self.rows[line])

    def line(self, step: str) -> int | None:
        pointer = "/" + step.replace("~2", "*")
        if (found := self.named.find(pointer)) is None and self.named.is_repeated(step):
            raise Usage(f"{pointer} fits several rows", hint="write /#12 for the row on line 12")
        return found and found.line


class TableComparison:
    """The `Comparison` of two tables. An empty text stands for a missing file."""

    def __init__(
        self,
        old: bytes,
        new: bytes,
        key: Sequence[str],
        fields: Collection[str],
        *,
        is_declared: bool,
        is_whole: bool,
    ) -> None:
        before, after = KeyedTable(old), KeyedTable(new)
        if before.dialect.delimiter != after.dialect.delimiter:
            before = KeyedTable(old := in_one_form(Versions(old, new, old)).theirs)
        found = key_of_table(after if new else before, key)
        self._key = found._replace(is_declared=is_declared and found.is_declared)
        self._origins, self._is_whole = RowOrigins(old, new, self._key), is_whole
        self._new = _Version(new, after, found.columns)
        is_alike = before.names == after.names or not (old and new)
        self._old_index = (
            dict(enumerate(range(len(after.names)))) if is_alike else self._origins.columns
        )
        names = {after.names[n]: before.names[o] for n, o in self._old_index.items() if old and new}
        self._old_key = tuple(names.get(name, name) for name in found.columns)
        self._old = _Version(old, before, self._old_key)
        self._fields = fields
        self._row = cache(self._find_row)

    @cached_property
    def _matches(self) -> dict[int, int]:
        """The old line of each row that isn't new."""
        if not (self._old.text and self._new.text):
            return {}
        same, edited = self._origins.same, self._origins.edited
        lines = ((n, edited[n].line if n in edited else same[n]) for n in self._new.named.lines)
        return {new: old for new, old in lines if old and old > self._old.header_line}

    @cached_property
    def _columns(self) -> list[Pair]:
        """A column under another name is the old one only if it keeps most values."""
        old, new = self._old, self._new

        def is_same(before: int, after: int) -> bool:
            if old.columns[before] == new.columns[after]:
                return True
            rows = self._matches.items()
            kept = [plain(old.cells(o)[before]) == plain(new.cells(n)[after]) for n, o in rows]
            return 2 * sum(kept) > len(kept)

        indexes = self._old_index.items() if old.text and new.text else ()
        matches = {after: before for after, before in indexes if is_same(before, after)}
        return _in_order(range(len(old.columns)), range(len(new.columns)), matches)

    def _selected_columns(self, steps: Sequence[str]) -> list[Pair]:
        step, *deeper = steps or ["*"]
        versions = self._old.columns, self._new.columns
        return [
            pair
            for pair in (() if deeper else self._columns)
            if any(n is not None and fits(step, names[n]) for n, names in zip(pair, versions))
        ]

    def _rows(self, step: str) -> tuple[list[Pair], Collection[Pair]]:
        """Return the selected rows, and those of them that can't be skipped if they are new or gone."""
        if not is_pattern([step]):
            return self._row(step), self._row(step)
        matches, doubts = self._careful_matches
        rows = _in_order(self._old.named.lines, self._new.named.lines, matches)
        if step != "*":
            rows = [row for row in rows if fits(step, name_in(self._pointer(row)[1:]))]
        return rows, doubts

    def _find_row(self, step: str) -> list[Pair]:
        if line := self._new.line(step):
            return [
                ((self._old.text and self._origins.same_line(line)) or self._matches.get(line), line)
            ]
        if line := self._old.line(step):
            return [(line, next((new for new, old in self._matches.items() if old == line), None))]
        return []

    @cached_property
    def _careful_matches(self) -> tuple[dict[int, int], Collection[Pair]]:
        """The matches of rows that owe nothing to the selected columns, and the rows in doubt."""
        old, new = self._old, self._new
        shared = [pair for pair in self._columns if None not in pair]
        selected = {pair for step in self._fields for pair in self._selected_columns([step])}
        parts = [[pair for pair in shared if (pair in selected) is side] for side in (True, False)]
        key = {*self._key.columns}
        has_key = key and key <= {new.table.names[index] for _, index in parts[1]}
        if not (selected and parts[1]) or (has_key and self._key.is_declared):
            return self._matches, ()
        known = self._matches if has_key else {}

        def records(version: _Version, side: int, done: Collection[int]) -> dict[int, Record]:
            rows = ((n, version.cells(n)) for n in version.named.lines if n not in done)
            return {
                line: Record(
                    tuple([cells[pair[side]] for pair in parts[0]]),
                    tuple([plain(cells[pair[side]]) for pair in parts[1]]),
                )
                for line, cells in rows
            }

        more, doubts = rematch(records(old, 0, set(known.values())), records(new, 1, known))
        return known | more, doubts

    def _pointer(self, row: Pair) -> str:
        version, line = (self._new, row[1]) if row[1] else (self._old, row[0])
        return version.named.pointers[line]

    def _row_change(self, row: Pair) -> Change:
        before, after = (
            version.named.value(Address(line)) if line else ABSENT
            for version, line in zip((self._old, self._new), row, strict=True)
        )
        has_same_fields = None not in row and before.keys() == after.keys()
        is_edit = not has_same_fields or any(
            c.is_edit for c in self._cell_changes(row, self._columns)
        )
        return Change(
            self._pointer(row), before, after, self._records(row), (row, None), None, is_edit
        )

    def _records(self, row: Pair) -> tuple[dict, ...]:
        record = self._new.named.record(row[1]) if row[1] else self._old.named.record(row[0])
        return (record,) if record else ()

    def _cell_changes(self, row: Pair, columns: list[Pair]) -> Iterator[Change]:
        old, new = self._old.cells(row[0]), self._new.cells(row[1])
        for column in columns:
            cells = [c[n] if c and n is not None else None for c, n in zip((old, new), column)]
            if cells[0] != cells[1]:
                before, after = (ABSENT if c is None else c.decode(errors="replace") for c in cells)
                is_edit = None in cells or not is_only_saved(*cells)
                pointer = f"{self._pointer(row)}/{self._title(column)}"
                yield Change(
                    pointer, before, after, self._records(row), (row, column), None, is_edit
                )

    def _title(self, column: Pair) -> str:
        old, new = column
        return escape_token(self._old.columns[old] if new is None else self._new.columns[new])

    def _differing(self, selector: Selector) -> tuple[list[Pair], list[Pair], Collection[Pair]]:
        step, *rest = selector.steps or ["*"]
        columns = self._selected_columns(rest)
        rows, wider = self._rows(step)
        if not (rows or step == "*"):
            columns = []
        if self._old.columns == self._new.columns:
            old, new = self._old.rows, self._new.rows
            rows = [row for row in rows if old.get(row[0]) != new.get(row[1])]
        return rows, columns, wider

    def find(self, selector: Selector) -> list[Change] | None:
        """Return each selected row or cell that differs."""
        rows, columns, _ = self._differing(selector)
        if len(selector.steps) < 2:
            return list(map(self._row_change, rows)) if columns else None
        return [c for row in rows for c in self._cell_changes(row, columns)] if columns else None

    def changes(self, selector: Selector) -> list[Change] | None:
        """Return the changes of columns, then those of rows and cells."""
        rows, columns, wider = self._differing(selector)
        found = []
        for column in columns if selector.steps[:1] in ((), ("*",)) else ():
            names = [
                ABSENT if n is None else v.columns[n]
                for v, n in zip((self._old, self._new), column)
            ]
            if names[0] != names[1]:
                source = None if None in column else f"/*/{escape_token(names[0])}"
                found.append(
                    Change(f"/*/{self._title(column)}", *names, (), (None, column), source)
                )
        for row in rows:
            if None not in row:
                cells = self._cell_changes(
                    row, columns
                )  # An empty one comes and goes with its column.
                found += (cell for cell in cells if {cell.before, cell.after} != {ABSENT, ""})
            elif len(selector.steps) < 2 or row in wider:
                found.append(self._row_change(row)._replace(is_wider=len(selector.steps) > 1))
        return found if columns else None

    def earlier(self, selector: Selector) -> Selector | None:
        """Follow a new key and a renamed column. A line number says nothing about a missing row."""
        steps = list(selector.steps)
        if steps and not is_pattern(steps[:1]):
            [(line, _)] = self._row(steps[0]) or [(None, None)]
            if line:
                steps[0] = self._old.named.pointer(Address(line))[1:].replace("*", "~2")
            elif steps[0].startswith("#"):
                return None
        if len(steps) == 2 and not is_pattern(steps[1:]):
            olds = [old for old, _ in self._selected_columns(steps[1:]) if old is not None]
            steps[1] = step_for(self._old.columns[olds[0]]) if olds else steps[1]
        return Selector(tuple(steps), self._old_key)

    def linked(self, changes: Collection[Change]) -> list[Change]:
        """Return the other changes in the same rows, if a rule says that rows are whole."""
        places = {change.place for change in changes}
        rows = {row for row, column in places if row and column and self._is_whole}
        others = (each for row in rows for each in self._cell_changes(row, self._columns))
        return [each for each in others if each.place not in places]

    def without(self, changes: Collection[Change]) -> bytes:
        """Return the later version without some changes."""
        old, new = self._old, self._new
        if not new.text or (old.text and old.named.delimiter != new.named.delimiter):
            raise CannotWrite("the versions are not tables of one form")
        places = [change.place for change in changes]
        whole_rows = {place for place in places if place[1] is None}
        undone = {column for row, column in places if row is None}
        layout = [c for c in self._columns if c[0 if c in undone else 1] is not None]
        by_row: defaultdict[Pair, set[Pair]] = defaultdict(set)
        by_row[old.header_line, new.header_line] = undone
        for row, column in places:
            if row:
                by_row[row].update([column] if column else layout)
        is_reshaped = any(None in column for column in undone)
        is_foreign = differ_in_encoding([old.text, new.text])

        def written(row: Pair) -> bytes:
            if row not in by_row and not (is_reshaped and row[1]):
                return new.rows.get(row[1], b"")
            if (row, None) in whole_rows and row[0] is None:
                return b""
            taken = by_row.get(row, ())
            before = old.named.spelled_cells(row[0]) if row[0] else []
            after = new.named.spelled_cells(row[1]) if row[1] else []
            if any(column not in layout for column in taken if column not in undone):
                raise CannotWrite("its column is gone")
            if is_foreign and not all(before[n].isascii() for n, _ in taken if n is not None):
                raise CannotWrite("the versions have different encodings")
            pairs = ((before, c[0]) if c in taken else (after, c[1]) for c in layout)
            cells = [b"" if n is None or not cells else cells[n] for cells, n in pairs]
            widths = [
                len(v.table.dialect.spelled_cells(v.rows[n])) for v, n in zip((old, new), row) if n
            ]
            if None not in row and widths[1] > len(new.columns) and {*taken} != {*layout}:
                raise CannotWrite(f"line {row[1]} has too many cells")
            while (
                row[1]
                and widths[-1] < len(new.columns)
                and len(cells) > widths[-1]
                and not cells[-1]
            ):
                cells.pop()  # A short row stays short.
            ending = row_ending(new.rows.get(row[1], new.table.header))
            return new.named.delimiter.join(cells) + ending

        matches = self._careful_matches[0] | {row[1]: row[0] for row in by_row if None not in row}
        body = _in_order(old.named.lines, new.named.lines, matches)
        rows = map(written, [(old.header_line, new.header_line), *body])
        text = new.table.bom + new.table.preamble + b"".join(rows)
        return text if new.text.endswith(LF) else without_ending(text)


def _in_order(old: Sequence[int], new: Sequence[int], matches: dict[int, int]) -> list[Pair]:
    """Return the pairs in their new order, with each removed one after the one that it followed."""
    kept, below, above = set(matches.values()), defaultdict(list), -1
    for each in old:
        if each in kept:
            above = each
        else:
            below[above].append((each, None))
    pairs: list[Pair] = below.pop(-1, [])
    for each in new:
        pairs += [(matches.get(each), each), *below.get(matches.get(each), ())]
    return pairs
