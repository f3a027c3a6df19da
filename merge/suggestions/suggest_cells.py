"""Suggest the merge by cells of a table that has no declared key, by guessing one.

A declared key is trusted, and a guessed one is not. So there is no suggestion at any sign that the
rows depend on each other, or that another column is the real key.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.guess_key import guess_key
from pyvcs.merge.file_format import is_binary
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import Suggestion
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.dialect import Table
from pyvcs.merge.table.keyed_table import KeyedTable
from pyvcs.merge.table.merge_table import merge_table
from pyvcs.merge.versions import Versions

CELLS = "cells"
"""The name of this suggestion."""


class MergedCells(NamedTuple):
    """A guessed key, and the table that merges cleanly by it."""

    key: tuple[str, ...]
    content: bytes

    @property
    def suggestion(self) -> Suggestion:
        """The one suggestion for all conflicts of the table. Its value is the whole text."""
        columns = " with ".join(map(repr, self.key))
        why = f"if {columns} identifies the rows, no cell has two different changes"
        return Suggestion(CELLS, why, self.content)


def merge_cells(path: bytes, rules: FileRules, texts: Versions[bytes]) -> MergedCells | None:
    """Merge a table by a guessed key. Return None if that conflicts, or would bypass a rule."""
    has_rules = rules.has_declared_rules or rules.driver == "always-review"
    if has_rules or merge_format(path, rules) != "table" or any(map(is_binary, texts)):
        return None
    return _merge_by_guess(texts)


def _merge_by_guess(texts: Versions[bytes]) -> MergedCells | None:
    if not all(texts.heads) or not (key := guess_key(*filter(None, texts))):
        return None
    try:
        merge = RowsByKey(texts, key)
        chunks = merge_table(merge, texts)
    except InvalidDocument:
        return None
    if any(chunk.is_conflict for chunk in chunks) or _is_doubtful(merge):
        return None
    return MergedCells(key, b"".join(line for chunk in chunks for line in chunk.result))


def _is_doubtful(merge: RowsByKey) -> bool:
    base, ours, theirs = merge.sources

    def values(table: KeyedTable, rows: Sequence[bytes]) -> Table:
        return [table.values(row, merge.old_columns) for row in rows]

    if merge.is_renumbered:
        return True
    mine, yours = (
        values(side, [side.rows[name] for name in side.rows.keys() - {*base.rows, *other.rows}])
        for side, other in ((ours, theirs), (theirs, ours))
    )
    return bool(mine and yours) and _share_an_id(values(base, base.body), mine, yours)


def _share_an_id(base: Table, mine: Table, yours: Table) -> bool:
    """Return whether new rows of both sides share one or all values, which old rows seldom do."""
    for part in (slice(None), *(slice(index, index + 1) for index in range(len(mine[0])))):
        if any(map(any, {row[part] for row in mine} & {row[part] for row in yours})):
            old = [row[part] for row in base if any(row[part])]
            if old and 20 * len(set(old)) >= 19 * len(old):
                return True
    return False
