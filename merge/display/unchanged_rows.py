"""Find the rows that two versions of a table share, wherever they stand. This is for `blame`.

Idea.        A row is unchanged if `table_diff` would list no change for it: the old version has a
             row with the same value in each of the new columns. That includes the key, so we need
             not know which column it is.
Cost.        A diff of the changed parts. Only rows that differ are split into cells.
Not handled. Below a stray quote in a large table, a row of several lines may count as several rows.
"""

from __future__ import annotations

from collections import defaultdict, deque
from itertools import pairwise

from pyvcs.merge.display.bit_vector_lcs import quick_matched_runs
from pyvcs.merge.display.changed_parts import Part, changed_parts, count_lines
from pyvcs.merge.display.table_diff import splits_differently
from pyvcs.merge.table.dialect import Rows
from pyvcs.merge.table.keyed_table import KeyedTable, match_rows
from pyvcs.merge.table.preamble import split_preamble
from pyvcs.merge.text.lines import LF, split_lines


def old_line_numbers(before: bytes, after: bytes) -> list[int | None]:
    r"""Return the number in `before` of each line of `after`, or None if its row has changed.

    Lines count from 1. So that their numbers can index the result, it starts with a None.

    >>> old_line_numbers(b"id,n\na,1\nb,2\nc,3\n", b'id,n\nc,3\nb,5\n"a",1\n')
    [None, 1, 4, None, 2]
    """
    parts = _changed_rows(before, after)
    numbers: list[int | None] = [None]
    done = 0
    for part in parts:
        numbers += range(done + 1, part.old_lines.start + 1)
        numbers += [None] * len(part.new_lines)
        done = part.old_lines.stop
    remaining = count_lines(before[parts[-1].old_bytes.stop :])
    numbers += range(done + 1, done + remaining + 1)

    # A row may have moved from one part to another, so we compare all parts as one table.
    old, new = b"".join(part.old for part in parts), b"".join(part.new for part in parts)
    old_numbers = [index + 1 for part in parts for index in part.old_lines]
    new_numbers = [index + 1 for part in parts for index in part.new_lines]
    for new_index, old_index in _lines_of_unchanged_rows(old, new).items():
        numbers[new_numbers[new_index]] = old_numbers[old_index]
    return numbers


def _changed_rows(before: bytes, after: bytes) -> list[Part]:
    """Return the header and the changed parts, or else the whole tables as one part.

    All rows count if the header has changed, or if a part may begin or end within a quoted cell.
    """
    preamble, _ = split_preamble(before)
    header = before[: before.find(LF, len(preamble)) + 1]
    parts = list(changed_parts(before, after))
    if parts and preamble and parts[0].old_bytes.start < len(header):
        return [Part.at(before, after)]
    if not parts or parts[0].old_lines.start > 0:
        parts.insert(0, Part.at(header, header))
    cuts = [cut for part in parts for cut in (part.old_bytes.start, part.old_bytes.stop)]
    quotes = [before.count(b'"', start, end) for start, end in pairwise(cuts)]
    quotes += [text.count(b'"') for text in (header, *(part.new for part in parts))]
    has_whole_rows = all(count % 2 == 0 for count in quotes)
    return parts if has_whole_rows and after.startswith(header) else [Part.at(before, after)]


def _lines_of_unchanged_rows(before: bytes, after: bytes) -> dict[int, int]:
    """Map the indexes of the lines of each unchanged row from `after` to `before`."""
    if not before:
        return {}
    old, new = KeyedTable(before), KeyedTable(after)
    old_rows, new_rows = ([*split_lines(t.preamble), t.header, *t.body] for t in (old, new))
    old_text = _old_text_of_rewritten_rows(old, new)
    old_index = _old_indexes(old_rows, [old_text.get(row, row) for row in new_rows])
    old_lines = _line_indexes(old_rows)
    indexes: dict[int, int] = {}
    for index, lines in enumerate(_line_indexes(new_rows)):
        if index in old_index:
            # The old row is longer if a removed column had line breaks.
            indexes.update(zip(lines, old_lines[old_index[index]], strict=False))
    return indexes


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
    runs = quick_matched_runs(list(old), list(new))
    old_index = {
        new_start + offset: old_start + offset
        for old_start, new_start, length in runs
        for offset in range(length)
    }
    unmatched: defaultdict[bytes, deque[int]] = defaultdict(deque)
    for index in sorted(set(range(len(old))).difference(old_index.values())):
        unmatched[old[index]].append(index)
    for index, row in enumerate(new):
        if index not in old_index and unmatched[row]:
            old_index[index] = unmatched[row].popleft()
    return old_index


def _line_indexes(rows: Rows) -> list[range]:
    """Return the lines of each row. A row has several if a cell has a line break."""
    ranges = []
    start = 0
    for row in rows:
        end = start + row.count(LF)
        ranges.append(range(start, end))
        start = end
    return ranges
