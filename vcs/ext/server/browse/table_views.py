"""Show a CSV or TSV file, or its changes, as a table. page/table.js draws the result."""

from __future__ import annotations

from codecs import BOM_UTF8
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from pyvcs.ext.server.browse.tables import Row, read_table
from pyvcs.merge.display.unified_diff import CONTEXT
from pyvcs.merge.json.value import Json
from pyvcs.merge.sequence.diff import diff
from pyvcs.queries.diff import FileDiff

MAX_CELLS = 30_000
"""The most cells to show. A browser takes seconds to lay out a larger table."""

_ALL_CELLS = slice(None)
_FIRST_CELL = slice(1)


def whole_table(path: bytes, content: bytes) -> Json:
    """Return the `columns` and `rows` of a file, or None if it can't be shown as a table."""
    rows = read_table(path, content)
    return None if rows is None else _table_json(rows[0], [_row_json(row) for row in rows[1:]])


def table_changes(file: FileDiff) -> Json:
    """Return the `columns` of a table, and its changed `rows` with a few others around them.

    Returns None if cells can't show the whole change: if it affects the names of the columns,
    quotes, line endings or the byte order mark.
    """
    if not all(mode.is_file for mode, _ in filter(None, (file.before, file.after))):
        return None
    before, after = file.old(), file.new()
    old = read_table(file.source or file.path, before) if file.before else []
    new = read_table(file.path, after) if file.after else []
    if old is None or new is None:
        return None
    has_same_mark = before.startswith(BOM_UTF8) == after.startswith(BOM_UTF8)
    if old and new and (old[0] != new[0] or not has_same_mark):
        return None
    pairs = list(_pair_rows(old[1:], new[1:]))
    if any(pair.is_reformatted for pair in pairs):
        return None
    return _table_json((new or old)[0], list(_changes_with_context(pairs)))


@dataclass(frozen=True, slots=True)
class _Pair:
    """A row before and after a change. An added row has no `old`, and a removed one no `new`."""

    old: Row | None
    new: Row | None

    @property
    def is_changed(self) -> bool:
        return self.old is None or self.new is None or self.old.text != self.new.text

    @property
    def is_reformatted(self) -> bool:
        """Whether the row has another line ending, or other quotes around an unchanged cell."""
        if self.old is None or self.new is None or not self.is_changed:
            return False
        old, new = _quoting(self.old), _quoting(self.new)
        is_requoted = any(old[cell] != new[cell] for cell in old.keys() & new.keys())
        return is_requoted or _line_ending(self.old) != _line_ending(self.new)


def _quoting(row: Row) -> dict[tuple[int, str], bool]:
    """Map each cell, given by its column and its value, to whether the file has it in quotes."""
    quoting = {}
    position = 0
    for column, cell in enumerate(row.cells):
        is_quoted = row.text.startswith('"', position)
        quoting[column, cell] = is_quoted
        written = '"' + cell.replace('"', '""') + '"' if is_quoted else cell
        position += len(written) + 1
    return quoting


def _line_ending(row: Row) -> str:
    return row.text.removeprefix(row.text.rstrip("\r\n"))


def _pair_rows(
    old: list[Row], new: list[Row], keys: Sequence[slice] = (_ALL_CELLS, _FIRST_CELL)
) -> Iterator[_Pair]:
    """Pair equal rows, then those between them by their first cell, and the rest by position."""
    if not keys:
        if len(old) == len(new):
            yield from map(_Pair, old, new)
        else:
            yield from (_Pair(row, None) for row in old)
            yield from (_Pair(None, row) for row in new)
        return
    key, *weaker_keys = keys
    old_end = new_end = 0
    for hunk in diff([row.cells[key] for row in old], [row.cells[key] for row in new]):
        old_start, new_start = hunk.base_start, hunk.other_start
        yield from map(_Pair, old[old_end:old_start], new[new_end:new_start])
        old_end, new_end = old_start + len(hunk.removed), new_start + len(hunk.added)
        yield from _pair_rows(old[old_start:old_end], new[new_start:new_end], weaker_keys)
    yield from map(_Pair, old[old_end:], new[new_end:])


def _changes_with_context(pairs: list[_Pair]) -> Iterator[Json]:
    """Yield the rows of a diff. A gap stands for unchanged rows that are far from any change."""
    changed = [n for n, pair in enumerate(pairs) if pair.is_changed]
    shown = {near for n in changed for near in range(n - CONTEXT, n + CONTEXT + 1)}
    for n, pair in enumerate(pairs):
        if n not in shown:
            if n == 0 or n - 1 in shown:
                yield {"kind": "gap", "cells": []}
        elif pair.new and not pair.is_changed:
            yield _row_json(pair.new)
        else:
            if pair.old:
                yield _changed_row("removed", pair.old, other=pair.new)
            if pair.new:
                yield _changed_row("added", pair.new, other=pair.old)


def _changed_row(kind: str, row: Row, *, other: Row | None) -> Json:
    cells = zip(row.cells, other.cells if other else (), strict=False)
    changed: list[Json] = [n for n, (cell, other_cell) in enumerate(cells) if cell != other_cell]
    return {**_row_json(row), "kind": kind, "changed": changed}


def _row_json(row: Row) -> dict[str, Json]:
    return {"line": row.line, "cells": list(row.cells)}


def _table_json(header: Row, rows: list[Json]) -> Json:
    if not rows or len(header.cells) * len(rows) > MAX_CELLS:
        return None
    return {"columns": list(header.cells), "rows": rows}
