"""Find the rows that two versions of a table share, wherever they stand. This is for `blame`.

Idea.        A row is unchanged if `table_diff` would list no change for it: the old version has a
             row with the same value in each of the new columns. That includes the key, so we need
             not know which column it is.
Cost.        A diff of the rows. Only those that differ are split into cells.
"""

from __future__ import annotations

from collections import defaultdict, deque

from pyvcs.merge.display.table_diff import splits_differently
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.table.dialect import Rows
from pyvcs.merge.table.keyed_table import KeyedTable, match_rows
from pyvcs.merge.text.lines import LF


def lines_of_unchanged_rows(before: bytes, after: bytes) -> dict[int, int]:
    r"""Map the line numbers of each unchanged row from `after` to `before`. They count from 1.

    >>> lines_of_unchanged_rows(b"id,n\na,1\nb,2\nc,3\n", b'id,n\nc,3\nb,5\n"a",1\n')
    {1: 1, 2: 4, 4: 2}
    """
    if not before:
        return {}
    old, new = KeyedTable(before), KeyedTable(after)
    old_rows, new_rows = [old.header, *old.body], [new.header, *new.body]
    old_text = _old_text_of_rewritten_rows(old, new)
    old_index = _old_indexes(old_rows, [old_text.get(row, row) for row in new_rows])
    old_lines = _line_numbers(old_rows)
    numbers: dict[int, int] = {}
    for index, lines in enumerate(_line_numbers(new_rows)):
        if index in old_index:
            # The old row is longer if a removed column had line breaks.
            numbers.update(zip(lines, old_lines[old_index[index]], strict=False))
    return numbers


def _old_text_of_rewritten_rows(old: KeyedTable, new: KeyedTable) -> dict[bytes, bytes]:
    """Map new rows to old ones with the same values, but other quotes, endings or columns."""
    old_rows, new_rows = set(old.body), set(new.body)
    if old.header == new.header:  # Otherwise, it takes all values to recognize a renamed column.
        old.body = [row for row in old.body if row not in new_rows]
        new.body = [row for row in new.body if row not in old_rows]
    if splits_differently(old, new):
        return {}
    match_rows(old, new)
    old_text = {}
    if old.dialect.values(old.header) == new.dialect.values(new.header):
        old_text[new.header] = old.header
    for name, row in new.rows.items():
        if row in old_rows or name not in old.rows:
            continue
        if old.values(old.rows[name], new.columns) == new.values(row, new.columns):
            old_text[row] = old.rows[name]
    return old_text


def _old_indexes(old: Rows, new: Rows) -> dict[int, int]:
    """Map new rows to equal old ones. Among several copies, those that haven't moved come first."""
    old_index = {
        new_start + offset: old_start + offset
        for old_start, new_start, length in matched_runs(list(old), list(new))
        for offset in range(length)
    }
    unmatched: defaultdict[bytes, deque[int]] = defaultdict(deque)
    for index in sorted(set(range(len(old))).difference(old_index.values())):
        unmatched[old[index]].append(index)
    for index, row in enumerate(new):
        if index not in old_index and unmatched[row]:
            old_index[index] = unmatched[row].popleft()
    return old_index


def _line_numbers(rows: Rows) -> list[range]:
    """Return the lines of each row. A row has several if a cell has a line break."""
    ranges = []
    start = 1
    for row in rows:
        end = start + row.count(LF)
        ranges.append(range(start, end))
        start = end
    return ranges
