"""Show a CSV or TSV file, or its changes, as a table. page/table.js draws the result."""

import re
from collections.abc import Iterable, Iterator, Sequence

from pyvcs.ext.server.browse.tables import MAX_BYTES, Row, read_table
from pyvcs.merge.display.dropped_cells import DroppedCells
from pyvcs.merge.display.table_diff import BulkChange, RowChange, TableDiff
from pyvcs.merge.json.value import Json
from pyvcs.merge.table.guess_key import guess_key
from pyvcs.merge.table.keyed_table import Column, KeyedTable
from pyvcs.merge.table.named_rows import text_of
from pyvcs.merge.table.preamble import index_of_name
from pyvcs.merge.text.lines import is_utf8
from pyvcs.queries.diff import FileDiff

MAX_CELLS = 30_000
"""The most cells to show. A browser takes seconds to lay out a larger table."""

_LINE_ENDS = {b"\n": "LF", b"\r\n": "CRLF", b"\r": "CR"}


def whole_table(path: bytes, content: bytes, declared_key: Sequence[str] = ()) -> Json:
    """Return the `columns`, the declared or guessed `key`, and the `rows`; None for other files.

    A title or comments are the text `above` them.
    """
    if not (table := _rows_if_small(path, content, declared_key)):
        return None
    header, *rows = table
    keyed = KeyedTable(content, header_with=declared_key)
    found = [index_of_name(keyed.names, name) for name in declared_key]
    key = [index for index in found if index is not None]
    if not key or None in found:
        key = list(map(keyed.names.index, guess_key(keyed)))
    return {
        **({"above": keyed.preamble.decode()} if keyed.preamble else {}),
        "columns": list(header.cells),
        "key": [header.cells[index] for index in key],
        "rows": [{"line": row.line, "cells": list(row.cells)} for row in rows],
    }


def table_changes(file: FileDiff) -> Json:
    """Return the changes of a file in the form of `diff_json`, or None if they need lines."""
    if file.before and file.after:
        diff = file.table_changes()
        return diff_json(diff) if diff and not diff.form else None
    return _added_or_deleted(file)


def diff_json(diff: TableDiff) -> Json:
    """Return all `columns` and the changed `rows`, each as it was `before` and is `after`.

    Removed columns come last. page/openapi.json describes the result as TableChanges.
    """
    old, new = diff.old, diff.new
    old_names, new_names = _titles(old), _titles(new)
    columns = list(new_names | old_names)
    rows = _first_rows(diff.rows, width=len(columns))
    listed = {cell.column for row in rows if row.sign == "~" for cell in row.cells}
    line_ends = list(_changed_line_ends(diff))
    return {
        **({"line_ends": {"changed": len(line_ends), **line_ends[0]}} if line_ends else {}),
        "columns": [
            {"before": old_names.get(each), "after": new_names.get(each), "key": each in new.key}
            for each in columns
        ],
        "rows": [
            {"before": _cells(old, row.before, columns), "after": _cells(new, row.after, columns)}
            for row in rows
        ],
        "bulk": [_bulk_json(change, diff.shared_rows, listed) for change in diff.bulk],
        "moved": list(diff.moved),
        "cut": len(rows) < len(diff.rows),
    }


def dropped_json(rows: Iterable[DroppedCells]) -> Json:
    """Return the `key` of each row in which a side drops cells, and those cells' `columns`."""
    return [
        {
            "key": [text_of(cell) for cell in key],
            "columns": [text_of(title) for title in dict.fromkeys(cell.title for cell in cells)],
        }
        for key, cells in rows
    ]


def _changed_line_ends(diff: TableDiff) -> Iterator[dict[str, Json]]:
    """Yield the cells whose lines end in another way now. Their values don't show that."""
    titles = _titles(diff.new)
    for row in diff.rewritten:
        if b'"' not in row.after:  # Only a quoted cell has lines.
            continue
        old_cells = diff.old.cells(row.before)
        for column, cell in diff.new.cells(row.after).items():
            before, after = _line_ends(old_cells.get(column, b"")), _line_ends(cell)
            if before and after and before != after:
                key: Json = [text_of(part) for part in row.key]
                yield {"column": titles[column], "key": key, "before": before, "after": after}


def _line_ends(cell: bytes) -> str:
    found = set(re.findall(rb"\r\n?|\n", cell))
    return " and ".join(name for end, name in _LINE_ENDS.items() if end in found)


def _bulk_json(change: BulkChange, shared_rows: int, listed: set[Column]) -> Json:
    return {
        "column": text_of(change.example.title),
        "changed": change.row_count,
        "of": shared_rows,
        "has_others": change.example.column in listed,
        "key": [text_of(cell) for cell in change.key],
        "before": text_of(change.example.before),
        "after": text_of(change.example.after),
    }


def _titles(table: KeyedTable) -> dict[Column, str]:
    return dict(zip(table.columns, map(text_of, table.dialect.cells(table.header)), strict=True))


def _cells(table: KeyedTable, row: bytes, columns: list[Column]) -> Json:
    return [text_of(cell) for cell in table.values(row, columns)] if row else None


def _first_rows(rows: list[RowChange], *, width: int) -> list[RowChange]:
    """Return as many rows as a page can show."""
    size = 0
    for index, row in enumerate(rows):
        size += len(row.before) + len(row.after)
        if size > MAX_BYTES or (index + 1) * width > MAX_CELLS:
            return rows[:index]
    return rows


def _added_or_deleted(file: FileDiff) -> Json:
    """Return all rows of a file that only one version has. That needs no key."""
    [(mode, _)] = filter(None, (file.before, file.after))
    if not (mode.is_file and (table := _rows_if_small(file.path, file.old() or file.new()))):
        return None
    header, *rows = table
    if header.line > 1:  # Only lines show what is above the header.
        return None
    present, missing = ("after", "before") if file.after else ("before", "after")
    return {
        "columns": [{"before": name, "after": name, "key": False} for name in header.cells],
        "rows": [{present: list(row.cells), missing: None} for row in rows],
        "bulk": [],
        "moved": [],
        "cut": False,
    }


def _rows_if_small(path: bytes, content: bytes, key: Sequence[str] = ()) -> list[Row] | None:
    """Return the header and the rows of a table, unless it is empty, too large, or not in UTF-8."""
    table = read_table(path, content, key)
    if table is None or not is_utf8(content):
        return None
    header, *rows = table
    return table if 0 < len(header.cells) * len(rows) <= MAX_CELLS else None
