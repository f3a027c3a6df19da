"""Find the columns of a table that a program may have damaged when it saved the file.

Cost.        Every commit of a table pays for this, so a large one is compared in full only if a
             sample of its changed rows shows damage.
Not handled. Tables that `diff` shows by lines: those without a key, or with a new delimiter.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Sequence
from functools import cache
from itertools import filterfalse, islice

from pyvcs.merge.display.like_changes import may_be_damage, patterns_of_saving
from pyvcs.merge.display.table_diff import (
    MIN_BULK_ROWS,
    BulkChange,
    CellChange,
    cells_by_column,
    compare_tables,
)
from pyvcs.merge.table.guess_key import key_for_diff
from pyvcs.merge.table.keyed_table import KeyedTable

MAX_SAMPLE_ROWS = 2_000
"""Enough that the samples of 100,000 rows still overlap after a sort."""


def damaged_columns(before: bytes, after: bytes, key: Sequence[str] = ()) -> list[BulkChange]:
    r"""Return the columns in which many cells, or most, have only changed their spelling.

    A few cells of a column are enough if many cells of the table have changed in the same way.

    >>> [column] = damaged_columns(b"id,zip\na,008\nb,012\nc,7\n", b"id,zip\na,8\nb,12\nc,9\n")
    >>> column.row_count
    2
    """
    old, new = (KeyedTable(text, header_with=key) for text in (before, after))
    gone, added = _changed_rows(old, new), _changed_rows(new, old)
    if not _are_many(min(len(gone), len(added)), len(new.body)):
        return []
    if len(new.body) > MAX_SAMPLE_ROWS:
        samples = old.header + b"".join(gone), new.header + b"".join(added)
        if not _compare(*samples, key or key_for_diff(KeyedTable(samples[0]))):
            return []
    return _compare(before, after, key)


def _changed_rows(table: KeyedTable, other: KeyedTable) -> list[bytes]:
    return list(islice(filterfalse(set(other.body).__contains__, table.body), MAX_SAMPLE_ROWS))


def _are_many(count: int, row_count: int) -> bool:
    return count >= MIN_BULK_ROWS or (count > 1 and 2 * count > row_count)


def _compare(before: bytes, after: bytes, key: Sequence[str]) -> list[BulkChange]:
    if (diff := compare_tables(before, after, key)) is None:
        return []
    columns = list(cells_by_column(diff).values())
    suspects = [[each for each in cells if _may_be_damage(each[1])] for cells in columns]

    @cache
    def widespread() -> set[Hashable]:
        counts = Counter(p for cells in suspects for _, cell in cells for p in _patterns(cell))
        return {pattern for pattern, count in counts.items() if count >= MIN_BULK_ROWS}

    found = []
    for cells, damaged in zip(columns, suspects, strict=True):
        edit_count = len(cells) - len(damaged)
        is_evident = len(damaged) > edit_count and _are_many(len(damaged), diff.shared_rows)
        # Where pandas has cleared `NA` for North America, it has also cleared Namibia's code.
        are_like_others = (widespread().intersection(_patterns(cell)) for _, cell in damaged)
        if is_evident or (len(damaged) >= edit_count and all(are_like_others)):
            found.append(BulkChange(len(damaged), *damaged[0]))
    return found


def _may_be_damage(cell: CellChange) -> bool:
    return may_be_damage(cell.before, cell.after)


def _patterns(cell: CellChange) -> list[Hashable]:
    return patterns_of_saving(cell.before, cell.after)
