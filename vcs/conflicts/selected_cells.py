"""Select conflicts by pointer, and decide only some cells of a row that is in conflict.

Idea.        To take a side for a cell is to give that cell to the base and to all sides. If the
             sides are then equal, the conflict is resolved. Otherwise it stays open for the other
             cells, as an ordinary conflict that anybody can finish.
Not handled. A part of a value in a document, of a deleted row, or of a conflict of several rows.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache, cached_property, partial

from pyvcs.conflicts.file_rules import key_of_table, rules_of_file
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.plan_resolutions import Resolutions, conflict_file_of
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.errors import InvalidDocument, Refused, Usage
from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.row_hunks import FollowedRows, hunks_at_the_top
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.parse_json import parse_value
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.table import named_rows
from pyvcs.merge.table.dialect import spelled, unquoted, without_ending
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.text.lines import LF, is_utf8
from pyvcs.merge.values.compare import compare
from pyvcs.merge.values.selector import Selector, fits, literal
from pyvcs.worktree.marked_files import unmarked_content

type Columns = frozenset[int]
"""The selected columns in which the sides of a row differ."""

type _Steps = tuple[str, ...]


class CellValue(bytes):
    """JSON text that resolves one cell. Plain bytes would be its whole row."""


class _Table:
    """The table that a conflict file was written for."""

    def __init__(self, files: PlannedFiles, conflict: OpenConflict) -> None:
        self._files, self._path = files, conflict.path
        self._file = conflict_file_of(files, conflict)
        self._declared = key_of_table(files.replica, files.commit, conflict.path)
        self._text = self._file.text_with({})
        self._table = KeyedTable(self._text, header_with=self._declared)
        self._table.set_key(named_rows.key_of_table(self._table, self._declared).columns)
        self._dialect = self._table.dialect
        self._titles = named_rows.NamedRows(self._table, ()).columns
        self._top = hunks_at_the_top(self._file, self._declared)
        self._is_whole = rules_of_file(files.replica, files.commit, conflict.path).has_whole_rows

    @cached_property
    def _lines(self) -> dict[str, int]:
        """The line on which each conflict starts now, by its id."""
        content = _unmarked(self._files, self._path)
        lines, line = {}, 1
        for part in FollowedRows(self._file, self._path, content, self._declared).file.parts:
            if isinstance(part, ConflictHunk):
                lines[part.id] = line
            line += (part.shown if isinstance(part, ConflictHunk) else part).count(LF)
        return lines

    def fitting_rows(self, hunk: ConflictHunk, step: str) -> list[bool]:
        """Return whether a step means it, for each row that not all sides have."""
        sides = [set(self._dialect.rows(side)) if side else set() for side in hunk.contents]
        rows = set.union(*sides) - set.intersection(*sides) or set.union(*sides)
        if self.is_one_row(hunk) or (not all(hunk.contents) and len(rows) == 1):
            is_at_line = step.startswith("#") and step == f"#{self._lines.get(hunk.id)}"
            return [is_at_line or any(self._has_name(row, step) for row in (*rows, hunk.base))]
        return [self._has_name(row, step) for row in rows]

    def _has_name(self, row: bytes, step: str) -> bool:
        return fits(step, named_rows.row_name(self._table.key_of(row)))

    def is_one_row(self, hunk: ConflictHunk) -> bool:
        """Return whether each side is a version of one row, with a cell for each column."""
        sides = [self._dialect.rows(side) if side else [] for side in hunk.contents]
        widths = [[len(self._dialect.spelled_cells(row)) for row in rows] for rows in sides]
        return hunk not in self._top and all(each == [len(self._titles)] for each in widths)

    def columns(self, hunk: ConflictHunk, step: str) -> Columns:
        """Return the columns that a step means, and in which the sides differ."""
        found = (index for index, title in enumerate(self._titles) if fits(step, title))
        if not self.is_one_row(hunk):
            return frozenset(found)
        cells = list(zip(*map(self._dialect.values, hunk.contents), strict=True))
        return frozenset(index for index in found if len(set(cells[index])) > 1)

    def can_decide(self, hunk: ConflictHunk, columns: Columns) -> bool:
        """Return whether some cells of a conflict can be decided without the others."""
        return self.is_one_row(hunk) and (not self._is_whole or columns == self.columns(hunk, "*"))

    def row_with_value(self, hunk: ConflictHunk, columns: Columns, value: bytes) -> bytes:
        """Return a row with a JSON string or number in some columns."""
        parsed = parse_value(value)
        if parsed is None or isinstance(parsed, bool | dict | list):
            raise Usage("a cell takes a string or a number")
        cell = parsed.encode(errors="replace") if isinstance(parsed, str) else value.strip()
        if not cell.isascii() and not is_utf8(self._text):
            raise Refused("the table is not in UTF-8", hint="write that value into it yourself")
        cell = spelled(cell, self._dialect.delimiter)
        return self._with_cells(hunk.shown, dict.fromkeys(columns, cell))

    def decided(self, hunk: ConflictHunk, columns: Columns, chosen: bytes) -> ConflictHunk:
        """Return a conflict in which the base and all sides have some cells of the chosen row."""
        if not chosen:
            raise Refused("the row is new, so its cells have no base", hint="take a side")
        cells = list(self._table.cells(chosen).values())
        taken = {column: cells[column] for column in columns}
        return hunk.with_contents(lambda row: row and self._with_cells(row, taken))

    def _with_cells(self, row: bytes, taken: Mapping[int, bytes]) -> bytes:
        cells = list(self._table.cells(row).values())
        for column, cell in taken.items():
            if unquoted(cell) != unquoted(cells[column]):
                cells[column] = cell
        return self._dialect.delimiter.join(cells) + row.removeprefix(without_ending(row))


class SelectedConflicts:
    """The `conflicts` that some pointers select. Of those in `cells`, they select only a part.

    Without pointers, all are selected. `unfit` has the pointers that select nothing. Raises Refused
    instead if such a pointer is inside a conflict that can only be resolved as a whole.
    """

    def __init__(
        self, files: PlannedFiles, conflicts: Sequence[OpenConflict], pointers: Sequence[str]
    ) -> None:
        in_tables = (each for each in conflicts if pointers and each.form is ConflictForm.LINES)
        by_file = {each.file: each for each in in_tables if format_of(each.path) == "table"}
        self._tables = {file: _Table(files, conflict) for file, conflict in by_file.items()}
        self._files = files
        self._whole = set(() if pointers else conflicts)
        self.cells: dict[OpenConflict, Columns] = {}
        self.unfit = [pointer for pointer in pointers if not self._select(conflicts, pointer)]
        for conflict, columns in list(self.cells.items()):
            if conflict in self._whole:
                del self.cells[conflict]
            elif not self._tables[conflict.file].can_decide(conflict.hunk, columns):
                raise _only_as_a_whole(conflict)
        self.conflicts = [each for each in conflicts if each in self._whole or each in self.cells]

    def _select(self, conflicts: Sequence[OpenConflict], pointer: str) -> bool:
        steps = Selector.parse(pointer).steps
        # A conflict about the order of a list may have other conflicts inside it.
        exact = [c for c in conflicts if c.pointer is not None and literal(c.pointer) == pointer]
        exact_paths = {conflict.path for conflict in exact}
        remaining_steps = cache(partial(_remaining_steps, self._files, steps))
        whole, wider, cells = list(exact), list[OpenConflict](), {}
        for conflict in (each for each in conflicts if each.path not in exact_paths):
            if conflict.pointer is not None:
                names = tuple(split_pointer(conflict.pointer))
                for depth in range(len(names) + 1):
                    for rest in remaining_steps(conflict.path).get(names[:depth], ()):
                        if all(map(fits, rest, names[depth:], strict=False)):
                            (whole if depth + len(rest) <= len(names) else wider).append(conflict)
            elif (table := self._tables.get(conflict.file)) and len(steps) <= 2:
                fitting = table.fitting_rows(conflict.hunk, steps[0] if steps else "*")
                if len(steps) < 2 and any(fitting):
                    (whole if all(fitting) else wider).append(conflict)
                elif any(fitting) and (columns := table.columns(conflict.hunk, steps[1])):
                    if table.is_one_row(conflict.hunk):
                        cells[conflict] = columns | self.cells.get(conflict, frozenset())
                    else:
                        wider.append(conflict)
        if wider and not (whole or cells):
            raise _only_as_a_whole(wider[0])
        self._whole.update(whole)
        self.cells |= cells
        return bool(whole or cells)

    def check_whole(self) -> None:
        """Raise Usage if a row has cells in conflict that are not selected."""
        for conflict, columns in self.cells.items():
            if columns != self._tables[conflict.file].columns(conflict.hunk, "*"):
                raise Usage(
                    f"a part of a row in {conflict_location(conflict)} needs a side or a value",
                    hint="add --ours, --theirs or --value",
                    python="pass a side or a value, or select the whole row",
                )

    def with_value(self, value: bytes) -> Resolutions:
        """Return what sets the selected value or cell to some JSON text."""
        is_for_cells = self.cells or isinstance(value, CellValue)
        if is_for_cells and (self._whole or sum(map(len, self.cells.values())) > 1):
            raise Usage("a value needs one cell", hint="select it as /KEY/COLUMN")
        rows = {
            conflict: self._tables[conflict.file].row_with_value(conflict.hunk, columns, value)
            for conflict, columns in self.cells.items()
        }
        return dict.fromkeys(self.conflicts, value) | rows

    def narrow(self, chosen: Resolutions) -> tuple[Resolutions, dict[OpenConflict, ConflictHunk]]:
        """Limit resolutions to the selected cells. Also return what remains of each conflict."""
        contents, remaining = dict(chosen), {}
        for conflict, columns in self.cells.items():
            if (content := chosen.get(conflict)) is not None:
                table = self._tables[conflict.file]
                hunk = table.decided(conflict.hunk, columns, content)
                if table.columns(hunk, "*"):
                    contents[conflict], remaining[conflict] = hunk.shown, hunk
                elif content not in conflict.hunk.contents:
                    contents[conflict] = hunk.shown
        return contents, remaining


def _unmarked(files: PlannedFiles, path: bytes) -> bytes:
    replica, content = files.replica, files.read(path) or b""
    if not replica.has_worktree:
        return content
    return unmarked_content(replica.store, replica.worktree, path, content) or b""


def _remaining_steps(files: PlannedFiles, steps: _Steps, path: bytes) -> dict[_Steps, set[_Steps]]:
    """Map each path that the first steps lead to, as by a record's id, to the other steps."""
    found: dict[_Steps, set[_Steps]] = {(): {steps}}
    with suppress(InvalidDocument):
        rules = rules_of_file(files.replica, files.commit, path)
        document = compare(path, None, _unmarked(files, path), rules)
        for depth in range(1, len(steps) + 1):  # The value itself may be missing.
            is_any = steps[depth - 1] == "*"
            for value in () if is_any else document.find(Selector(steps[:depth])) or ():
                found.setdefault(tuple(split_pointer(value.pointer)), set()).add(steps[depth:])
    return found


def _only_as_a_whole(conflict: OpenConflict) -> Refused:
    return Refused(
        f"the conflict in {conflict_location(conflict)} is about more than you have selected",
        hint=f"edit the file, or resolve all of it with --id {conflict.hunk.id}",
        python="resolve it without a pointer",
    )
