"""Recognize and resolve a conflict about the layout of a table: its columns, or an order.

Such a conflict spans many rows, but disputes none of their cells. So it has a conflict file of its
own, beside the one for single rows, and you can answer the two independently.

Idea.        The sides only say what the question is. An answer is applied to the table as it is
             now, however many rows were edited, deleted and added since.
"""

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from typing import NamedTuple

from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.column_change import column_change, follow_renamed_columns
from pyvcs.merge.conflicts.conflict import ConflictForm, TableCause
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.sequence.merge_order import merge_order, ordered_like
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.dialect import Rows, row_ending, without_ending
from pyvcs.merge.table.edited_rows import LETTER
from pyvcs.merge.table.keyed_table import Column, KeyedTable
from pyvcs.merge.table.merge_table import merge_without_key
from pyvcs.merge.table.row_checks import DIGIT
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.text.lines import LF
from pyvcs.merge.versions import Versions


class LayoutQuestion(NamedTuple):
    """What a conflict asks about, with the names of the `columns` if a side has dropped some."""

    cause: TableCause
    columns: frozenset[bytes] = frozenset()


def layout_question(file: ConflictFile) -> LayoutQuestion | None:
    """Return what the conflict file of a table asks, if its two sides differ only in layout."""
    if file.form is not ConflictForm.LINES or len(file.hunks) != 1 or file.max_sides != 2:
        return None
    if not all(LF in bytes.rstrip(side) for side in file.hunks[0].contents):
        return None
    sides = (KeyedTable(file.text_with_side(index)) for index in range(2))
    narrow, wide = sorted(sides, key=lambda table: len(table.columns))
    if narrow.preamble != wide.preamble or len(narrow.body) != len(wide.body):
        return None
    if narrow.columns == wide.columns:
        is_reordered = narrow.body != wide.body and Counter(narrow.body) == Counter(wide.body)
        return LayoutQuestion(TableCause.ROW_ORDER) if is_reordered else None
    shared, rows = narrow.columns, zip(narrow.body, wide.body, strict=True)
    if not set(shared) <= set(wide.columns):
        return None
    if any(narrow.values(one, shared) != wide.values(other, shared) for one, other in rows):
        return None
    dropped = frozenset(name for name, _ in set(wide.columns).difference(shared))
    return LayoutQuestion(
        TableCause.DROPPED_COLUMN if dropped else TableCause.COLUMN_ORDER, dropped
    )


def with_short_rows_filled(file: ConflictFile, content: bytes) -> bytes:
    """Give empty cells to the later rows that have the columns of a conflict's narrower side.

    Ann has removed `bin` from `day,bin,qty`, and goes on writing rows such as `5,1` while the table
    still has it. That means `5,,1`, unless its cells look more like those of the first columns.
    """
    sides = (KeyedTable(file.text_with_side(index)) for index in range(2))
    narrow, wide = sorted(sides, key=lambda table: len(table.columns))
    if not set(narrow.columns) < set(wide.columns):
        return content
    now, stored = KeyedTable(content), set(wide.body)
    follow_renamed_columns(now, wide)
    if now.columns != wide.columns:
        return content
    usual = {(c, _shape(cell)) for row in wide.body for c, cell in wide.cells(row).items()}

    def misfits(table: KeyedTable, row: bytes) -> int:
        return sum((c, _shape(v)) not in usual for c, v in table.cells(row).items() if v)

    def filled(row: bytes) -> bytes:
        is_short = len(now.dialect.spelled_cells(row)) == len(narrow.columns)
        if not is_short or row in stored or misfits(narrow, row) > misfits(wide, row):
            return row
        return _with_columns(narrow, row, wide.columns)

    rows = list(map(filled, now.body))
    return content if rows == now.body else _text_with(now, [now.header, *rows], like=content)


def _shape(cell: bytes) -> tuple[bool, bool]:
    return bool(LETTER.search(cell)), bool(DIGIT.search(cell))


def take_layout(
    file: ConflictFile, question: LayoutQuestion, content: bytes, side: int
) -> bytes | None:
    """Return a table with the layout of a side, given by its index; None if that can't fit."""
    texts = Versions(file.text_with_side(1 - side), content, file.text_with_side(side))
    rejected, now, chosen = tables = texts.map(KeyedTable)
    if question.cause is TableCause.ROW_ORDER:
        rows = _in_chosen_order(tables, is_shown=side == 0)
        return None if rows is None else _text_with(now, [now.header, *rows], like=content)
    for stored in (rejected, chosen):
        follow_renamed_columns(stored, now)
    if set(chosen.columns).difference(rejected.columns, now.columns):
        return take_by_rows(texts)  # Only the conflict still has the cells of that column.
    dropped = set(rejected.columns).difference(chosen.columns)
    columns = [column for column in now.columns if column not in dropped]
    if question.cause is TableCause.COLUMN_ORDER:
        columns = ordered_like(columns, chosen.columns)
    if columns == now.columns:
        return content
    if now.has_surplus_cells() or not columns:
        return None
    rows = [_with_columns(now, row, columns) for row in (now.header, *now.body)]
    return _text_with(now, rows, like=content)


def _in_chosen_order(tables: Versions[KeyedTable], *, is_shown: bool) -> Rows | None:
    """Return our rows in their order instead of that of the base. Later moves stay."""
    stored = [[table.header, *table.body] for table in (tables.base, tables.theirs)]
    present = [tables.ours.header, *tables.ours.body]
    try:
        if change := column_change(stored[0], present):
            stored, present = [list(map(change.narrowed, rows)) for rows in stored], change.new_rows
    except InvalidDocument:
        return None
    names = RowsByContent(Versions(stored[0], present, stored[1]), tables.ours.dialect).tables
    rejected, now, chosen = names.map(list)
    if ordered_like(now, rejected) == now:
        order: Sequence[Hashable] = ordered_like(now, chosen)
    elif is_shown:
        order = now
    else:
        order = merge_order(
            base=rejected, ours=now, theirs=chosen, kept=names.ours, ranks=(len, len)
        ).items
    rows = dict(zip(now, tables.ours.body, strict=True))
    return [rows[name] for name in order]


def _text_with(table: KeyedTable, rows: Iterable[bytes], *, like: bytes) -> bytes:
    """Return a table with another header and other rows. It ends as the text `like` does."""
    text = b"".join((table.bom, table.preamble, *rows))
    return text if like.endswith(LF) else without_ending(text)


def _with_columns(table: KeyedTable, row: bytes, columns: Sequence[Column]) -> bytes:
    if not bytes.strip(row):
        return row
    cells = table.cells(row)
    return table.dialect.delimiter.join(cells.get(c, b"") for c in columns) + row_ending(row)


def take_by_rows(texts: Versions[bytes]) -> bytes | None:
    """Merge the change from the rejected base to their side into our table, or return None.

    By lines, a row that was added since would keep the old columns.
    """
    apart = take_apart(texts)
    merged = merge_without_key(_without_deleted_rows(apart.tables), FileRules(is_resolution=True))
    chunks = apart.with_preamble(merged)
    if any(chunk.is_conflict for chunk in chunks):
        return None
    return b"".join(line for chunk in chunks for line in chunk.result)


def _without_deleted_rows(texts: Versions[bytes]) -> Versions[bytes]:
    """Remove the rows that we have deleted since, if the sides only gave them other columns.

    Otherwise, a cell that only the chosen side has would look like an edit of a deleted row.
    """
    rejected, now, chosen = ([table.header, *table.body] for table in texts.map(KeyedTable))
    try:
        to_chosen = column_change(rejected, chosen)
        to_now = column_change(rejected, now)
    except InvalidDocument:
        return texts
    if to_chosen is None or to_now is not None:
        return texts
    deleted = _deleted_rows(rejected, now)
    in_chosen: dict[bytes, list[int]] = {}
    for index, row in enumerate(to_chosen.new_rows):
        in_chosen.setdefault(row, []).append(index)
    pairs = {}
    for index, row in enumerate(to_chosen.old_rows):
        if copies := in_chosen.get(row):
            pairs[index] = copies.pop(0)
    gone = deleted & pairs.keys()
    if not gone:
        return texts
    return Versions(
        base=_without_rows(texts.base, gone),
        ours=texts.ours,
        theirs=_without_rows(texts.theirs, {pairs[index] for index in gone}),
    )


def _deleted_rows(old: Rows, new: Rows) -> set[int]:
    """Return the indexes of the old rows that are gone, even if another row is in their place."""
    matching = RowsByContent(Versions(old, new, old), KeyedTable(old[0]).dialect)
    before, after, _ = matching.tables
    return {
        index
        for index, (name, row) in enumerate(before.items(), start=1)
        if name not in after or not matching.may_be_one_row(row, after[name])
    }


def _without_rows(text: bytes, indexes: set[int]) -> bytes:
    table = KeyedTable(text)
    rows = (row for index, row in enumerate((table.header, *table.body)) if index not in indexes)
    return _text_with(table, rows, like=text)
