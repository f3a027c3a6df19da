"""If a side has saved a table in another form, write the other versions in that form, too.

Idea.        A spreadsheet in Germany saves `tea,2.50` as `tea;2,50`. That is no edit of the row.
             The form is the separator, the case of the names, and each column's decimal mark.
Invariant.   No value changes. A cell that isn't clearly a number in the old form keeps its text.
             If a new `1.250` could be a fraction or a thousand, all versions keep their form.
Cost.        A look at the first rows. Only if they have changed their form, linear in the rows.
Not handled. Other formats of dates, and separators of thousands that come or go.
"""

import re
from codecs import BOM_UTF8
from collections import Counter
from collections.abc import Collection, Container, Iterable, Mapping
from itertools import islice
from typing import NamedTuple

from pyvcs.merge.table.dialect import dialect_of, plain, row_ending, unquoted, without_ending
from pyvcs.merge.text.lines import LF
from pyvcs.merge.versions import Versions

SAMPLE_LINES = 30
"""How many lines must show a new form. If only later ones have it, they count as edited."""

_LINE = re.compile(rb"[^\n]*+\n?")
_SWAP_MARKS = bytes.maketrans(b".,", b",.")
_AMOUNT = rb"[^\w.,]{0,5}+(\d++(?>%b\d{3})*+(?:%b\d++)?)[^\w.,]{0,5}+"
_AMOUNTS = {
    b".": re.compile(_AMOUNT % (b",", rb"\.")),
    b",": re.compile(_AMOUNT % (rb"\.", b",")),
}
"""A number with its sign or currency, by its decimal mark."""


class _Form(NamedTuple):
    """What to change in a version. `names` and the `old_marks` of columns go by lower case."""

    separator: bytes
    names: Mapping[bytes, bytes]
    old_marks: Mapping[bytes, bytes]


class _Sheet:
    """One version of a table. Its `separator` is the delimiter, and any space that follows it."""

    def __init__(self, text: bytes) -> None:
        self._text = text
        self.dialect = dialect = dialect_of([text])
        self._rows = dialect.rows(text.removeprefix(BOM_UTF8))
        self._cells = list(map(dialect.spelled_cells, self._rows))
        self.names = [bytes.strip(name) for name in dialect.values(self._rows[0])]
        self.columns = [bytes.lower(name) for name in self.names]
        counts = Counter(self.columns)
        self._indexes = {name: n for n, name in enumerate(self.columns) if counts[name] == 1}
        self.separator = dialect.delimiter + (b" " if _is_spaced(self._cells[0]) else b"")

    def follows_its_header(self) -> bool:
        """Return whether most rows have the separator of the header."""
        is_spaced = self.separator != self.dialect.delimiter
        rows = [cells for cells in self._cells[1:] if any(cells)]
        alike = [cells for cells in rows if len(cells) > 1 and _is_spaced(cells) == is_spaced]
        return len(self.columns) > 1 and 2 * len(alike) >= len(rows)

    def has_row(self, columns: list[bytes]) -> bool:
        """Return whether a row below the first one has these values, in any case."""
        rows = (cells for cells in self._cells[1:] if len(cells) == len(columns))
        return any([bytes.lower(bytes.strip(unquoted(c))) for c in row] == columns for row in rows)

    def values(self, column: bytes) -> set[bytes]:
        """Return the values of a column, or none if several have its name."""
        if (index := self._indexes.get(column)) is None:
            return set()
        return {unquoted(row[index]) for row in self._cells[1:] if index < len(row)}

    def written_in(self, form: _Form) -> bytes:
        """Return the text in another form."""
        if form == _Form(self.separator, {}, {}):
            return self._text
        marks = {n: form.old_marks[c] for n, c in enumerate(self.columns) if c in form.old_marks}
        header = [
            cell.replace(name, form.names.get(bytes.lower(name), name))
            for cell, name in zip(self._cells[0], self.names, strict=True)
        ]
        rows = [self._row(header, form.separator, {})]
        rows += (self._row(cells, form.separator, marks) for cells in self._cells[1:])
        text = b"".join(new + row_ending(old) for new, old in zip(rows, self._rows, strict=True))
        text = BOM_UTF8 * self._text.startswith(BOM_UTF8) + text
        return text if self._text.endswith(LF) else without_ending(text)

    def _row(self, cells: list[bytes], separator: bytes, old_marks: Mapping[int, bytes]) -> bytes:
        old, new = self.dialect.delimiter, separator[:1]
        space = self.separator.removeprefix(old)
        cells = cells[:1] + [cell.removeprefix(space) for cell in cells[1:]]
        return separator.join(
            _rewritten(cell, old, new, old_marks.get(n)) for n, cell in enumerate(cells)
        )


def _rewritten(cell: bytes, old: bytes, new: bytes, old_mark: bytes | None) -> bytes:
    """Return a cell for the `new` delimiter. It loses quotes that only the `old` one needed."""
    is_quoted, has_old_delimiter = unquoted(cell) != cell, old in cell
    if old_mark and _AMOUNTS[old_mark].fullmatch(unquoted(cell)):
        cell = cell.translate(_SWAP_MARKS)
    if not is_quoted:
        return b'"%b"' % cell.replace(b'"', b'""') if new in cell else cell
    value = unquoted(cell)
    return value if has_old_delimiter and not re.search(rb'["\r\n%b]' % new, value) else cell


def in_one_form(texts: Versions[bytes]) -> Versions[bytes]:
    r"""Return three tables in the form to which a side has changed. They have no preambles.

    >>> old = b"item,price\ntea,2.50\n"
    >>> in_one_form(Versions(old, b"item;price\ntea;2,50\n", old + b"oil; cold,7.25\n")).theirs
    b'item;price\ntea;2,50\n"oil; cold";7,25\n'
    """
    if not all(texts):
        return texts
    samples = texts.map(lambda text: _Sheet(_first_lines(text)))
    if not any(_has_new_form(samples.base, s) for s in samples.heads):
        return texts
    sheets = texts.map(_Sheet)
    base = sheets.base
    separators = {side.separator for side in sheets.heads} - {base.separator}
    if len(separators) > 1 or not all(map(_Sheet.follows_its_header, sheets)):
        return texts
    if not all(_has_header_of(base, side) for side in sheets.heads):
        return texts
    separator = max(separators, default=base.separator)
    names = [_recased(base, side) for side in sheets.heads]
    marks = [_replaced_marks(base, side) for side in sheets.heads]
    if any(ours | theirs != theirs | ours for ours, theirs in (names, marks)):
        return texts  # The sides disagree about a column.
    all_names, all_marks = names[0] | names[1], marks[0] | marks[1]
    for side, done in zip(sheets.heads, marks, strict=True):
        if all_marks != done and _has_unclear_number(base, side, separator, all_marks, done):
            return texts

    def rewritten(sheet: _Sheet, done: Container[bytes]) -> bytes:
        old_marks = {column: mark for column, mark in all_marks.items() if column not in done}
        for old, new in _successors(base, sheet):  # A column under a new name has old fractions.
            if old in old_marks and _has_marks(base.values(old) & sheet.values(new)):
                old_marks[new] = old_marks[old]
        return sheet.written_in(_Form(separator, all_names, old_marks))

    return Versions(*map(rewritten, sheets, [(), *marks]))


def share_most_names(old: Iterable[bytes], new: Iterable[bytes]) -> bool:
    """Return whether two rows can be versions of one header."""
    before, after = (
        {bytes.lower(bytes.strip(name)) for name in names} - {b""} for names in (old, new)
    )
    return 2 * len(before & after) >= min(len(before), len(after)) > 0


def _has_header_of(base: _Sheet, side: _Sheet) -> bool:
    """Return False if the first rows look like data: one has moved, or has lost a fraction."""
    if base.columns == side.columns:
        return True
    lost = set(base.columns) - set(side.columns)
    if _has_marks(lost) or base.has_row(side.columns) or side.has_row(base.columns):
        return False
    return share_most_names(base.columns, side.columns)


def _has_unclear_number(
    base: _Sheet, side: _Sheet, separator: bytes, replaced: Container[bytes], done: Container[bytes]
) -> bool:
    """Return whether a side has written a number like 1.250 where nothing shows its decimal mark.

    The mark is `replaced` in some columns, of which this side has `done` some itself.
    """
    for column in side.columns:
        old, new = base.values(column), side.values(column)
        if column in replaced:
            is_clear = column in done or side.separator != separator or _has_marks(old & new)
        else:
            is_clear = _has_marks(old)
        unclear = () if is_clear else new - old
        if any(_has_marks([cell]) and not _clear_marks([cell]) for cell in unclear):
            return True
    return False


def _has_marks(cells: Collection[bytes]) -> bool:
    return any(_fractions(cells, mark) for mark in _AMOUNTS)


def _clear_marks(cells: Iterable[bytes]) -> set[bytes]:
    """Return the decimal marks of those numbers that can be read in only one way."""
    readings = ([mark for mark, amount in _AMOUNTS.items() if amount.fullmatch(c)] for c in cells)
    return {marks[0] for marks in readings if len(marks) == 1}


def _first_lines(text: bytes) -> bytes:
    return b"".join(line[0] for line in islice(_LINE.finditer(text), SAMPLE_LINES))


def _is_spaced(cells: list[bytes]) -> bool:
    filled = [cell for cell in cells[1:] if cell]
    return bool(filled) and all(cell.startswith(b" ") for cell in filled)


def _has_new_form(base: _Sheet, side: _Sheet) -> bool:
    return base.separator != side.separator or bool(
        _recased(base, side) or _replaced_marks(base, side)
    )


def _recased(base: _Sheet, side: _Sheet) -> dict[bytes, bytes]:
    """Return the names that a side writes in another case. `t` and `T` may be different things."""
    old, new = (dict(zip(sheet.columns, sheet.names, strict=True)) for sheet in (base, side))
    if len(old) < len(base.columns) or len(new) < len(side.columns):
        return {}
    return {c: name for c, name in new.items() if old.get(c, name) != name and len(name) > 1}


def _replaced_marks(base: _Sheet, side: _Sheet) -> dict[bytes, bytes]:
    """Return the old decimal mark of each column in which a side has replaced it everywhere.

    A lone change from 1.200 to 1,200 is an edit, unless the delimiter has changed, too.
    """
    has_new_delimiter = base.dialect.delimiter != side.dialect.delimiter
    replaced = {}
    for column, successor in _successors(base, side):
        old, new = base.values(column), side.values(successor)
        for mark, other in ((b".", b","), (b",", b".")) if old != new else ():
            before, after = _fractions(old, mark), _fractions(new, other, with_whole=True)
            is_everywhere = _fractions(new, other) and not _fractions(old & new, mark)
            if has_new_delimiter and column == successor:
                # The side may have edited all numbers, but 2,9 is no thousand.
                implies_points = base.dialect.delimiter == other == b"," and not _has_marks(old)
                had_mark = implies_points or _clear_marks(old) == {mark}
                is_shown = (had_mark and _clear_marks(new) == {other}) or bool(before & after)
            else:
                is_shown = len(before & after) >= max(2, len(before) / 2)
            if is_everywhere and is_shown:
                replaced[column] = mark
    return replaced


def _successors(base: _Sheet, side: _Sheet) -> list[tuple[bytes, bytes]]:
    """Pair each old column with itself, or if it is gone, with a new one in its place."""
    shared = set(base.columns) & set(side.columns)
    in_place = zip(base.columns, side.columns, strict=False)
    renamed = dict(pair for pair in in_place if shared.isdisjoint(pair))
    return [(column, renamed.get(column, column)) for column in base.columns]


def _fractions(cells: Iterable[bytes], mark: bytes, *, with_whole: bool = False) -> set[bytes]:
    """Return the numbers among some cells that have this decimal mark, all in one spelling."""
    found = (_AMOUNTS[mark].fullmatch(cell) for cell in cells if with_whole or mark in cell)
    thousands = mark.translate(_SWAP_MARKS)
    return {plain(each[1].replace(thousands, b"").replace(mark, b".")) for each in found if each}
