"""Find out how people have sorted some rows, so that a merge can keep them sorted.

Idea.        Try each column, and each usual way to sort it, until one fits all three versions.
Not handled. Names of days, and the months and alphabets of other languages.
"""

import re
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise
from operator import ge, itemgetter, le

CONTEXT = 8
"""How many rows above and below a change are searched for an order or a running total."""

type Row = tuple[bytes, ...]
"""The cells of a table's row, or the values of a record. A missing value is empty."""

type _Rows = Sequence[Row]
type _Key = tuple[bytes | float, ...]
type _Ranks = Mapping[bytes, int]
"""The position of each value in the order of its column."""

_DECIMAL = re.compile(rb"((?:^-)?\d+(?:\.\d+)?)")
_INTEGER = re.compile(rb"(\d+)")
_DATE = re.compile(rb"^(\d\d?)[./-](\d\d?)[./-](\d+)")
_MONTHS = b"jan feb mar apr may jun jul aug sep oct nov dec".split(b" ")
_DATE_WITH_NAME = re.compile(
    rb"(?i)^(?:(\d\d?)\W{1,2})?(%b)[a-z]*+\W{1,2}(?:(\d\d?),? )?(\d+)" % b"|".join(_MONTHS)
)


def _year_first(date: re.Match[bytes]) -> bytes:
    day, month, day_after_month, year = date.groups(b"")
    return b"%b-%d-%b" % (year, _MONTHS.index(bytes.lower(month)), day + day_after_month)


def natural_key(cell: bytes, number: re.Pattern[bytes] = _INTEGER) -> _Key:
    """Return a sort key that ignores case, and orders the numbers in a cell by their value.

    >>> natural_key(b"Room 9") < natural_key(b"room 10")
    True
    """
    parts = number.split(cell.lower())  # Text and numbers alternate.
    return tuple(float(part) if index % 2 else part for index, part in enumerate(parts))


COLLATIONS: tuple[Callable[[bytes], _Key], ...] = (
    lambda cell: natural_key(cell.replace(b",", b"."), _DECIMAL),  # -2 < 1.25 < 1.5
    natural_key,  # 1.9 < 1.10
    lambda cell: natural_key(_DATE.sub(rb"\3-\2-\1", cell)),  # 31.01.2026 < 01.02.2026
    lambda cell: natural_key(_DATE.sub(rb"\3-\1-\2", cell)),  # 12/31/2025 < 1/1/2026
    lambda cell: natural_key(_DATE_WITH_NAME.sub(_year_first, cell)),  # 19 Mar 2026 < Apr 5, 2026
    lambda cell: (bytes.lower(cell),),  # 19 < 1a
    lambda cell: (cell,),  # Z < a
)
"""The ways in which people sort a column. The first one that fits all versions applies."""


@dataclass(frozen=True, slots=True)
class RowOrder:
    """The columns by which some rows are sorted, by their index. There may be none."""

    columns: Mapping[int, _Ranks]

    def key(self, row: Row) -> list[int]:
        """Return the sort key of one of these rows. It ends at the first missing value."""
        key = []
        for column, ranks in self.columns.items():
            if column >= len(row) or row[column] not in ranks:
                break
            key.append(ranks[row[column]])
        return key


def find_order(base: _Rows, sides: Sequence[_Rows]) -> RowOrder:
    """Return the order that the base and both sides have in common.

    That is the first column that is sorted in all three. Among the rows that are equal in it, a
    later column may be sorted, and so on.
    """
    columns = {}
    old_ties, new_ties = [base], list(sides)  # runs of rows that are equal in `columns`
    for column in range(max(map(len, base), default=0)):
        if all(len(run) < 2 for run in old_ties):
            break
        old_ties, new_ties = _having(column, old_ties), _having(column, new_ties)
        varies_in_base = any(len(set(_values(column, run))) > 1 for run in old_ties)
        if varies_in_base and (ranks := _ranks(column, old_ties + new_ties)):
            columns[column] = ranks
            old_ties, new_ties = _split_by(column, old_ties), _split_by(column, new_ties)
    # The base may be too short to show an order, as when it has only a header.
    return RowOrder(columns or {0: _ranks(0, _having(0, [base, *sides]))})


def newly_sorted(base: Mapping[Hashable, Row], *sides: Mapping[Hashable, Row]) -> set[Hashable]:
    """Return the names of the old rows of each side that has sorted them by another column.

    >>> base, side = ({name: (name.encode(),) for name in names} for names in ("bca", "abc"))
    >>> len(newly_sorted(base, side)), len(newly_sorted(side, base))
    (3, 0)
    """
    names: set[Hashable] = set()
    for side in sides:
        old, new = ([side[n] for n in order if n in base and n in side] for order in (base, side))
        for column in range(max(map(len, new), default=0)):
            was_sorted, is_sorted = (_ranks(column, _having(column, [rows])) for rows in (old, new))
            if is_sorted and not was_sorted:
                names |= base.keys() & side.keys()
    return names


def _having(column: int, runs: Sequence[_Rows]) -> list[_Rows]:
    """Drop the rows that end before a column, so that one long row doesn't multiply the work."""
    return [rows for run in runs if (rows := [row for row in run if column < len(row)])]


def _split_by(column: int, runs: Sequence[_Rows]) -> list[_Rows]:
    return [list(rows) for run in runs for _, rows in groupby(run, key=itemgetter(column))]


def _values(column: int, run: _Rows) -> list[bytes]:
    return [row[column] for row in run if row[column]]


def _ranks(column: int, runs: Sequence[_Rows]) -> _Ranks:
    """Rank the values of a column. The result is empty unless all runs are sorted by it."""
    values = [_values(column, run) for run in runs]
    for collation in COLLATIONS:
        for in_order in (le, ge):
            pairs = (pair for run in values for pair in pairwise(map(collation, run)))
            if all(in_order(upper, lower) for upper, lower in pairs):
                keys = {value: collation(value) for value in set().union(*values)}
                ordered = sorted(set(keys.values()), reverse=in_order is ge)
                rank_of = {key: rank for rank, key in enumerate(ordered)}
                return {value: rank_of[key] for value, key in keys.items()}
    return {}
