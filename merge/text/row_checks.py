"""Find signs that the rows of a table depend on each other, for merge_rows.py.

Each check stands alone, and only looks at rows, never at the names of columns. They miss rows
that refer to others, and an order whose meaning no column shows.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple, TypeAlias

Cells: TypeAlias = tuple[bytes, ...]
Table: TypeAlias = Sequence[Cells]

_NUMBER = re.compile(rb"(\d+(?:\.\d+)?)")
_AMOUNT = re.compile(rb"\D{0,4}(\d[\d.,' ]{0,30}?)(?:[.,](\d\d?))?\D{0,4}")


def is_most(count: int, total: int) -> bool:
    """Return whether something is the rule in a table. Real tables have exceptions to all rules."""
    return 4 * count >= 3 * total


def rivals(
    cells: Callable[[bytes], Cells], base: Sequence[bytes], ours: set[bytes], theirs: set[bytes]
) -> set[bytes]:
    """Return those rows that the sides have removed or added which may be about the same thing.

    They are equal, or share an id: a value in a column where most rows of base differ. All cells
    after the first also count as one column, because each side may give one event its own id.
    """
    found = {row for row in ours & theirs if any(cells(row))}
    single_columns = (slice(index, index + 1) for index in range(len(cells(base[0]))))
    for column in (slice(1, None), *single_columns):
        our_ids, their_ids = ({cells(row)[column] for row in rows} for rows in (ours, theirs))
        if shared := set(filter(any, our_ids & their_ids)):
            ids = [value for row in base if any(value := cells(row)[column])]
            if is_most(len(set(ids)), len(ids)):
                found.update(row for row in ours | theirs if cells(row)[column] in shared)
    return found


def is_renumbered(base: Table, side: Table) -> bool:
    """Return whether a side gave the first cell of one row to another, known by its second cell.

    >>> is_renumbered([(b"1", b"dig"), (b"2", b"pour")], [(b"1", b"pour")])
    True
    """
    before, after = ({row[:2] for row in table} for table in (base, side))
    numbers, names = {row[:1] for row in before - after}, {row[1:] for row in before - after}
    return any(row[:1] in numbers and row[1:] in names for row in after - before)


def has_running_total(table: Table) -> bool:
    """Return whether a column is like a balance: it changes by an amount that the rows state.

    >>> has_running_total([(b"9", b"9"), (b"-2,50", b"6,50"), (b"3", b"9,50")])
    True
    """
    amounts = [[_cents(cell) for cell in row] for row in table]
    for column in range(max(map(len, table), default=0)):
        steps = []
        for upper, lower in pairwise(row for row in amounts if column < len(row)):
            step = abs(upper[column] - lower[column])
            others = upper[:column] + upper[column + 1 :] + lower[:column] + lower[column + 1 :]
            if step and (step in others or -step in others):
                steps.append(step)
        # If all steps are equal, it is a serial number, and the amount is there by chance.
        if len(set(steps)) > 1 and is_most(len(steps), len(table) - 1):
            return True
    return False


def _cents(cell: bytes) -> int:
    """Return an amount such as `-1.200,5 €` or `($1,200.50)` in hundredths; 0 for other cells."""
    match = _AMOUNT.fullmatch(cell)
    if match is None:
        return 0
    cents = int(re.sub(rb"\D", b"", match[1]) + (match[2] or b"").ljust(2, b"0"))
    return -cents if b"-" in cell or b"(" in cell else cents


def keeps_groups(merged: Table, sides: Sequence[Table]) -> bool:
    """Return whether each row is in a group in which a side has it."""
    return {pair for side in sides for pair in _groups(side)}.issuperset(_groups(merged))


def _groups(table: Table) -> Iterator[tuple[Cells, Cells]]:
    """Yield each row after the head of its group, or after () if it has none.

    A row that begins with empty cells continues one that has fewer. A comment, a row with one
    cell and a row after a blank line are headings, as where a file has several tables.
    """
    heads: list[tuple[int, Cells]] = [(-2, ())]
    for above, row in pairwise([(b"start",), *table]):
        if not any(row):
            continue
        is_heading = not any(above) or row[0].startswith(b"#") or not any(row[1:])
        depth = -1 if is_heading else next(index for index, cell in enumerate(row) if cell)
        while heads[-1][0] >= depth:
            heads.pop()
        yield row if is_heading else heads[-1][1], row
        heads.append((depth, row))


class Order(NamedTuple):
    """A column by which rows are sorted. Rows without a value in it may be anywhere."""

    column: int
    is_descending: bool

    def key(self, row: Cells) -> list[bytes | float]:
        """Return what a row is sorted by."""
        return sort_key(row[self.column] if self.column < len(row) else b"")

    def holds_in(self, table: Table) -> bool:
        """Return whether a table is sorted in this way."""
        rows = reversed(table) if self.is_descending else table
        keys = (key for key in map(self.key, rows) if key != [b""])
        return all(upper <= lower for upper, lower in pairwise(keys))


def order_of(base: Table, sides: Sequence[Table]) -> Order | None:
    """Return the first column by which all versions are sorted. A constant one doesn't count."""
    for column in range(max(map(len, base), default=0)):
        if len({row[column] for row in base if column < len(row)}) > 1:
            for order in (Order(column, is_descending=False), Order(column, is_descending=True)):
                if all(map(order.holds_in, (base, *sides))):
                    return order
    return None


def sort_key(cell: bytes) -> list[bytes | float]:
    """Order the numbers in a cell by their value.

    >>> sort_key(b"9.5 kg") < sort_key(b"10 kg"), sort_key(b"9/30") < sort_key(b"10/1")
    (True, True)
    """
    return [float(part) if index % 2 else part for index, part in enumerate(_NUMBER.split(cell))]
