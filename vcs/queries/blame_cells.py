"""Find the commit that set each cell of a table.

Idea.        The cells of a row are one element of the search, until a commit has changed only some
             of them. Then the element is divided.
Cost.        That of blaming lines, with one more element for each commit that a row still has cells
             of. An element for each cell would cost as many times more as there are columns.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache
from typing import NamedTuple

from pyvcs.merge.display.row_origins import EditedRow
from pyvcs.merge.json.pointer import escape_token, join_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.table.named_rows import Address
from pyvcs.merge.values.selector import Selector, fits, is_pattern, name_in
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame_search import Blamed, BlameSearch, FileVersion, FileVersions, Suspects
from pyvcs.queries.table_values import TableValues
from pyvcs.replica import Replica

type _Cells = tuple[int, tuple[int, ...]]
"""The first line of a row, and the indexes of some columns. A class would double the time."""

_NO_COLUMN = -1
"""The index of a column in a version that lacks it, for a cell that has always been empty."""


class Writer(NamedTuple):
    """A commit that set the cells of a row in some `columns`, and the row's line there."""

    origin: Blamed[int]
    columns: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class BlamedRow:
    """The pointer of a row, and the writers of its cells, the latest first.

    The header and the lines above it have no pointer.
    """

    pointer: str | None
    writers: tuple[Writer, ...]


class _RowParts:
    """Groups of cells as the elements of a search."""

    cache_key = TableValues.cache_key

    def __init__(self, table: TableValues) -> None:
        self._table = table
        self.is_valid = table.is_valid

    def find_unchanged(
        self, earlier: FileVersion, later: FileVersion, suspects: Suspects[_Cells]
    ) -> list[_Cells | None]:
        origins = self._table.origins(earlier, later)
        same: Sequence[int | None] | dict[int, int | None]
        first, _ = suspects.positions[0]
        is_one_row = all(line == first for line, _ in suspects.positions)
        same = {first: origins.same_line(first)} if is_one_row else origins.same
        found = [
            (old, columns) if (old := same[line]) else None for line, columns in suspects.positions
        ]
        for index in [index for index, position in enumerate(found) if position is None]:
            line, _ = suspects.positions[index]
            if edited := origins.edited_row(line) if is_one_row else origins.edited.get(line):
                if _split_off_changed(suspects, index, edited):
                    found.append(None)
                _, columns = suspects.positions[index]
                if edited.changed.isdisjoint(columns):
                    old_columns = [origins.columns.get(column, _NO_COLUMN) for column in columns]
                    found[index] = edited.line, tuple(old_columns)
        return found


def _split_off_changed(suspects: Suspects[_Cells], index: int, row: EditedRow) -> bool:
    """If only some cells of an element have changed, make them a new last one, and return True."""
    _, columns = suspects.positions[index]
    are_changed = [column in row.changed for column in columns]
    if all(are_changed) or not any(are_changed):
        return False
    for cells in (suspects.elements, suspects.positions):
        line, columns = cells[index]
        pairs = list(zip(columns, are_changed, strict=True))
        cells[index] = line, tuple([column for column, is_changed in pairs if not is_changed])
        cells.append((line, tuple([column for column, is_changed in pairs if is_changed])))
    return True


def _blame_parts(
    versions: FileVersions, table: TableValues, commit: Oid, wanted: Iterable[_Cells]
) -> dict[int, list[tuple[tuple[int, ...], Blamed[_Cells]]]]:
    """Return, by line, the columns that one commit set, and that commit; the latest first."""
    graph = versions.replica.history.graph
    rank = cache(lambda oid: graph.rank_at(graph.ensure(oid)))
    blamed = BlameSearch(versions, _RowParts(table)).run(commit, table.newest.path, list(wanted))
    parts = defaultdict(list)
    for (line, columns), origin in blamed.items():
        parts[line].append((columns, origin))
    for row in parts.values():
        if len(row) > 1:
            row.sort(key=lambda part: rank(part[1].commit))
    return parts


def blame_rows(replica: Replica, commit: Oid, path: bytes, lines: Sequence[int]) -> list[BlamedRow]:
    """Return the writers of the row that each of some lines belongs to."""
    versions = FileVersions(replica)
    table = TableValues(versions, commit, path)
    rows = table.rows(table.newest)
    starts = [rows.start_of(line) for line in lines]
    all_columns = tuple(range(len(rows.columns)))
    parts = _blame_parts(versions, table, commit, ((line, all_columns) for line in {*starts}))

    @cache
    def names(columns: tuple[int, ...]) -> tuple[str, ...]:
        return tuple(rows.columns[index] for index in sorted(columns))

    blamed = []
    for line, start in zip(lines, starts, strict=True):
        writers: dict[Oid, tuple[Blamed[int], tuple[int, ...]]] = {}
        for columns, origin in parts[start]:
            old_start, _ = origin.position
            first = Blamed(origin.commit, origin.path, old_start + line - start), ()
            known, others = writers.get(origin.commit, first)
            writers[origin.commit] = known, others + columns
        found = tuple([Writer(origin, names(columns)) for origin, columns in writers.values()])
        blamed.append(BlamedRow(rows.pointers.get(start), found))
    return blamed


def blame_cells(
    replica: Replica, commit: Oid, path: bytes, selector: Selector
) -> list[tuple[str, Json, Blamed[str]]]:
    """Return the selected cells, or rows and their cells, as `blame_values` does."""
    versions = FileVersions(replica)
    table = TableValues(versions, commit, path)
    rows = table.rows(table.newest)
    row_step, *column_steps = selector.steps or ["*"]
    column_step, *too_deep = column_steps or ["*"]
    pointers = _selected_rows(table, row_step)
    columns = tuple(index for index, name in enumerate(rows.columns) if fits(column_step, name))
    if selector.steps and (too_deep or not (pointers and columns)):
        raise table.nothing_at(selector.pointer)
    parts = _blame_parts(versions, table, commit, ((line, columns) for line in pointers))

    sources = _Sources(versions, table, (origin for row in parts.values() for _, origin in row))
    found: list[tuple[str, Json, Blamed[str]]] = []
    for line, row_pointer in pointers.items():
        row = rows.value(Address(line))
        assert isinstance(row, dict)
        if not column_steps:
            _, latest = parts[line][0]
            found.append((row_pointer, row, sources.row(latest)))
        origins = {
            index: sources.cell(origin, number, rows.columns[index])
            for indexes, origin in parts[line]
            for number, index in enumerate(indexes)
        }
        for index in columns:
            name = rows.columns[index]
            found.append((f"{row_pointer}/{escape_token(name)}", row[name], origins[index]))
    return found


def _selected_rows(table: TableValues, step: str) -> dict[int, str]:
    """Return the pointers of the rows that a step means, by their first lines."""
    rows = table.rows(table.newest)
    if is_pattern([step]):
        return {line: row for line, row in rows.pointers.items() if fits(step, name_in(row[1:]))}
    address = table.position(join_pointer([name_in(step)]))
    return {} if isinstance(address, str) else {address.line: rows.pointer(address)}


class _Sources:
    """The pointers that cells had in the commits that set them. Reads each version once."""

    def __init__(
        self, versions: FileVersions, table: TableValues, origins: Iterable[Blamed[_Cells]]
    ) -> None:
        lines = defaultdict(set)
        for origin in origins:
            line, _ = origin.position
            lines[origin.commit, origin.path].add(line)
        self._rows: dict[tuple[Oid, int], str] = {}
        self._columns: dict[Oid, dict[int, str]] = {}
        for (commit, path), wanted in lines.items():
            file = versions.at(commit, path)
            assert file is not None
            rows = table.rows(file)
            self._columns[commit] = dict(enumerate(rows.columns))
            for line, pointer in rows.pointers_of(wanted).items():
                self._rows[commit, line] = pointer

    def row(self, origin: Blamed[_Cells]) -> Blamed[str]:
        line, _ = origin.position
        return Blamed(origin.commit, origin.path, self._rows[origin.commit, line])

    def cell(self, origin: Blamed[_Cells], number: int, name: str) -> Blamed[str]:
        """Return the origin of one cell of a group. It keeps its `name` if its column is newer."""
        line, columns = origin.position
        name = self._columns[origin.commit].get(columns[number], name)
        pointer = f"{self._rows[origin.commit, line]}/{escape_token(name)}"
        return Blamed(origin.commit, origin.path, pointer)
