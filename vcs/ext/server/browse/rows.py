"""A conflict between rows of a table: its columns and cells, and a row that you have typed."""

from collections.abc import Sequence

from pyvcs.conflicts.describe import ConflictDetails
from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.errors import Usage
from pyvcs.ext.server.browse.tables import Row, read_table, rows_below
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.json.value import Json
from pyvcs.merge.table.dialect import dialect_of, spelled, unquoted, without_ending
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.named_rows import NamedRows, text_of
from pyvcs.merge.text.lines import CRLF, LF, is_utf8
from pyvcs.merge.values.selector import step_for


def present_header(details: ConflictDetails, stored: Row) -> Row:
    """Return the header that the table has now, if we could follow the conflict there."""
    rows = read_table(details.conflict.path, details.header)
    return rows[0] if rows else stored


def row_json(
    files: PlannedFiles, conflict: OpenConflict, *, stored: Row, present: Row
) -> dict[str, Json]:
    """Return `row_columns`, and the `cells` that you can choose one by one, if each side is a row.

    A resolution has the `stored` columns, while a card shows the `present` ones.
    """
    sides = [rows_below(stored, conflict.path, side) or [] for side in conflict.hunk.contents]
    if any(len(rows) > 1 for rows in sides):
        return {}
    positions = _positions(stored.cells, present.cells)
    rows = [row.cells for side in sides for row in side if row.cells]
    cells: list[Json] = []
    rules = rules_of_file(files.replica, files.commit, conflict.path)
    if len(rows) == len(sides) and not rules.has_whole_rows:
        titles = NamedRows(KeyedTable(stored.content), ()).columns
        for title, position, *values in zip(titles, positions, *rows, strict=False):
            if position is not None and len(set(values)) > 1:
                cells.append({"column": position, "pointer": f"/*/{step_for(title)}"})
    return {"row_columns": list(positions), "cells": cells} if rows else {}


def _positions(stored: Sequence[str], present: Sequence[str]) -> list[int | None]:
    """Return where each stored column is now, or None if it is gone.

    >>> _positions("abc", "ca"), _positions("abc", "axc")
    ([1, None, 0], [0, 1, 2])
    """

    def position(index: int, name: str) -> int | None:
        if len(stored) == len(present):
            is_renamed = name not in present and present[index] not in stored
            if is_renamed or present[index] == name:
                return index
        return present.index(name) if name in present else None

    return [position(index, name) for index, name in enumerate(stored)]


def written_rows(
    header: Row | None, conflict: OpenConflict, rows: Sequence[Json], table: bytes
) -> bytes:
    """Return the lines for some lists of values. Raises Usage."""
    lines = [_written_row(header, conflict, values, table) for values in rows]
    # If the table has no last line ending, only its last row may lack one.
    ending = CRLF if CRLF in table else LF
    ended = (line + ending if line == without_ending(line) else line for line in lines[:-1])
    return b"".join((*ended, lines[-1]))


def _written_row(header: Row | None, conflict: OpenConflict, values: Json, table: bytes) -> bytes:
    """Return a row with some values. For None, a cell stays. Raises Usage.

    A value that a side has keeps its bytes, and a new one the quotes and line ends of its cell.
    """
    hunk = conflict.hunk
    sides = [side for side in hunk.contents if without_ending(side)]
    if header is None or not sides:
        raise Usage("this conflict is not about a row", hint="send a `text`")
    if not isinstance(values, list):
        raise Usage("a row must be a list")
    if len(values) != len(header.cells) or not all(isinstance(v, str | None) for v in values):
        raise Usage(f"a row needs {len(header.cells)} strings")
    dialect = dialect_of([header.content + sides[0]])
    if any(len(dialect.rows(side)) > 1 for side in sides):
        raise Usage("this conflict is about several rows", hint="send a `text`")
    encoding = "utf-8" if is_utf8(table) else "cp1252"
    special = {each for each in "".join(map(str, values)) if not each.isascii()}
    if encoding != "utf-8" and not special <= set(text_of(table)):  # The code page is a guess.
        raise Usage(
            "this table is not in UTF-8, so you can only type characters that it has",
            hint="write that value into the file yourself",
        )
    old = dict(enumerate(dialect.spelled_cells(hunk.base)))
    cells = []
    for column, value in enumerate(values):
        versions = [dialect.spelled_cells(side)[column] for side in sides]
        # A side may have changed only the quotes of a cell.
        versions.sort(key=lambda cell: cell == old.get(column))
        typed = value.encode(encoding) if isinstance(value, str) else None
        cells.append(versions[0] if typed is None else _cell(typed, versions, dialect.delimiter))
    ending = sides[0].removeprefix(without_ending(sides[0]))
    return dialect.delimiter.join(cells) + ending


def _cell(cell: bytes, versions: Sequence[bytes], delimiter: bytes) -> bytes:
    for version in versions:
        if text_of(unquoted(version)) == text_of(cell):
            return version
    if CRLF in versions[0]:
        cell = cell.replace(CRLF, LF).replace(LF, CRLF)
    return spelled(cell, delimiter, with_quotes=versions[0].startswith(b'"'))
