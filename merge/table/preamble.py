"""Find the header of a table. The *preamble* is all that stands above it.

Idea.        Empty rows, comments and `sep=;` are never the header. Nor is a title: a few rows with
             far fewer values than the row of names below them. A declared key settles any doubt.
Cost.        Only the top of a text is read.
Not handled. Without a key, a title with as many cells as the table counts as the header.
"""

import re
from codecs import BOM_UTF8
from collections.abc import Sequence
from itertools import islice

from pyvcs.merge.table.dialect import Cells, dialect_of

MAX_TITLE_ROWS = 10
"""A longer title counts as part of the table. Comments and empty lines above it have no limit."""

_NEVER_A_HEADER = re.compile(rb'(?>(?:"?sep=.|"?#[^\n]*+)?[ \t,;"\r]*+\n)*+')
_LINE = re.compile(rb"[^\n]*+\n?")
_NUMBER_BUT_NO_YEAR = re.compile(rb"(?![12]\d{3}\Z)\W{0,4}\d[\d\W]*+")


def split_preamble(text: bytes, key: Sequence[str] = ()) -> tuple[bytes, bytes]:
    r"""Return the lines above the header, and the table. A byte order mark stays at the start.

    >>> split_preamble(b"Stock in May,\n\nitem,count\ntea,4\n")
    (b'Stock in May,\n\n', b'item,count\ntea,4\n')
    >>> split_preamble(b"Staff,2026\nid,name\n", key=["id"])
    (b'Staff,2026\n', b'id,name\n')
    """
    top = len(BOM_UTF8) if text.startswith(BOM_UTF8) else 0
    skipped = _NEVER_A_HEADER.match(text, top)
    assert skipped is not None
    start = skipped.end()
    if start == len(text):  # All lines look like comments, as in a table of colours.
        start = top
    elif start > top:
        start -= len(_header_with_hash(text[top:start], next(_LINE.finditer(text, start))[0]))
    lines = [line[0] for line in islice(_LINE.finditer(text, start), MAX_TITLE_ROWS + 2)]
    start += sum(map(len, lines[: _index_of_header([*filter(None, lines)], key)]))
    return (text[:start], text[start:]) if start > top else (b"", text)


def first_header(text: bytes, key: Sequence[str] = ()) -> bytes:
    """Return the header of a table, with its line ending."""
    _, table = split_preamble(text, key)
    return dialect_of([table]).first_row(table)


def index_of_name(names: Sequence[str], name: str) -> int | None:
    """Return the index of a column. Case only counts if it tells two columns apart.

    >>> index_of_name(["ID", "t", "T"], "id"), index_of_name(["ID", "t", "T"], "T")
    (0, 2)
    """
    if name in names:
        return names.index(name)
    found = [index for index, own in enumerate(names) if _folded(own) == _folded(name)]
    return found[0] if len(found) == 1 else None


def _folded(name: str) -> bytes:
    """Lower only ASCII letters, because the Unicode tables differ between versions of Python."""
    return bytes.lower(name.encode(errors="replace"))


def _header_with_hash(skipped: bytes, below: bytes) -> bytes:
    """Return the end of the skipped lines that is part of the table, as `#,name` or `#id,name` is.

    Such lines have the cells of the line `below`. A comment that has a comma by chance doesn't
    space it like the table.
    """
    dialect = dialect_of([below])
    width, spaced = len(dialect.cells(below)), dialect.delimiter + b" "
    lines = _LINE.findall(skipped)[:-1]
    start = len(lines)
    for index in reversed(range(len(lines))):
        line = lines[index]
        cells = dialect.cells(line)
        if not any(cells):
            continue
        is_prose = spaced in line and spaced not in below
        if len(cells) != width or _count_values(cells) < 2 or is_prose:
            break
        start = index
    return b"".join(lines[start:])


def _index_of_header(lines: Sequence[bytes], key: Sequence[str]) -> int:
    rows = [dialect_of([line]).cells(line) for line in lines]
    candidates = range(min(len(rows), MAX_TITLE_ROWS + 1))
    guess = next((n for n in candidates if n and _is_below_a_title(lines, rows, n)), 0)
    with_key = (n for n in (guess, *candidates) if rows and _has_columns(rows[n], key))
    return next(with_key, guess)


def _has_columns(row: Cells, key: Sequence[str]) -> bool:
    names = [cell.decode(errors="replace") for cell in row] if key else []
    return all(index_of_name(names, name) is not None for name in key)


def _is_below_a_title(lines: Sequence[bytes], rows: Sequence[Cells], index: int) -> bool:
    """Return whether a row looks like a header, and the rows above it don't."""
    names, above = [cell for cell in rows[index] if cell], rows[:index]
    widest = max(map(_count_values, above))
    is_set_apart = not any(above[-1])
    if len(names) < max(2, widest + 1 if is_set_apart else 2 * widest):
        return False
    if len(set(names)) < len(names) or any(map(_NUMBER_BUT_NO_YEAR.fullmatch, names)):
        return False
    if any(line.count(b'"') % 2 for line in lines[:index]):  # A cell goes on in the next line.
        return False
    if not is_set_apart and not above[0][0] and widest == 1 and len(names) == 2:
        return False  # pandas writes `,count` above a series.
    # In a table with one column, a comma is just punctuation, as in `Lee, Ann`.
    has_one_column = all(len(row) == 1 for row in above) and not is_set_apart
    is_narrow_below = any(len(row) == 1 and row[0] for row in rows[index + 1 : index + 2])
    return not (has_one_column and (b", " in lines[index] or is_narrow_below))


def _count_values(row: Cells) -> int:
    return len(row) - row.count(b"")
