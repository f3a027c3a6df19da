"""Merge a CSV or TSV file: match its rows, merge each, order and check them, and write lines.

Idea.        Three questions, each answered by itself. Which rows does the result have? Those that
             neither side removed, and those that one wrote, wherever they are. In which order? New
             rows go anywhere. Does the result break a running total that both sides keep?
Invariant.   A cell has the bytes that a side wrote. It doesn't matter who is ours.
Cost.        O(n log n) in the rows. Without a key, a merge by lines comes first.
Result.      Chunks of lines, so all that handles conflicts of lines handles these.
Source.      Dolt, which merges tables with a key by cells, and counts the rows of the others.
"""

import re
from collections import Counter
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from itertools import groupby, permutations

from pyvcs.errors import InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.diff3 import diff3_despite_moves
from pyvcs.merge.table.assumed import (
    is_cautious,
    may_merge_neighbours,
    numbered_assumptions,
    rival_rows,
)
from pyvcs.merge.table.balance import breaks_a_balance
from pyvcs.merge.table.by_content import RowsByContent
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.dialect import Cells, Dialect, dialect_of, read_rows
from pyvcs.merge.table.disputes import Dispute, doubt_deleted_moves
from pyvcs.merge.table.matched_rows import MatchedRows, MergedRows
from pyvcs.merge.table.moved_rows import spread_conflicts
from pyvcs.merge.table.row_checks import DIGIT, new_rows_with_one_number, shifts_a_grid
from pyvcs.merge.table.row_order import merge_row_order
from pyvcs.merge.table.without_key import match_without_key
from pyvcs.merge.text.conflict_markers import Style
from pyvcs.merge.text.lines import LF, merge_setting, split_lines
from pyvcs.merge.text.merge_text import diff3_of_lines, split_conflicts
from pyvcs.merge.versions import Versions

type _Chunks = Sequence[Chunk[bytes]]

_START = re.compile(rb'"?([^",;\t]*)')
"""The first cell of a line, roughly."""

_AMOUNT = re.compile(rb"(?!(?:19|20)\d\d)-?\d[\d.,]*")
"""A number that doesn't begin like a year, which is a common name for a column."""


def merge_table(
    matching: MatchedRows,
    texts: Versions[bytes],
    rules: FileRules,
    assumed: list[Assumption] | None = None,
) -> _Chunks:
    """Merge matched rows, and add to `assumed`. Raises InvalidDocument if a check objects."""
    order = order_and_check(matching)
    rivals = rival_rows(matching, order, rules)
    doubt_deleted_moves(matching, rules)
    rows = _merged_rows(matching, order)
    if not rules.is_resolution and (disputed := Dispute(matching, rows, rules).as_one_conflict()):
        if matching.rival_headers:
            raise InvalidDocument("the sides disagree about the name of a column")
        return _as_lines(disputed, texts)
    if assumed is not None:
        assumed += dict.fromkeys(numbered_assumptions(matching, rows, rules))
    return _as_lines(_chunks(matching, rows, rivals), texts)


def match_by_key(
    texts: Versions[bytes], key: Sequence[str], rules: FileRules, disputed: Collection[Cells] = ()
) -> RowsByKey:
    """Match rows by a declared key. The rules can put more rows in conflict.

    `whole` and `together` say that cells depend on each other, so a row that both sides edited is a
    conflict. Under `strict`, so is each row that only merges with an `Assumption`, or whose
    key has changed.
    """
    matching = RowsByKey(texts, key, disputed)
    if rules.has_whole_rows:
        matching.doubt(matching.edited_differently())
    if rules.has_strict_rule:
        matching.doubt(matching.with_new_keys.keys() & matching.edited_differently())
        order = merge_row_order(matching)
        matching.doubt([name for name in order if any(matching.assumed_about(name))])
    return matching


def check_assumptions(matching: MatchedRows, rules: FileRules) -> None:
    """Raise InvalidDocument if a merge of single rows would assume what it must not."""
    if list(matching.new_rows_beside_changes()):
        raise InvalidDocument("a new row may have the old order of columns")
    if is_cautious(rules):
        order = merge_row_order(matching)
        assumed = numbered_assumptions(matching, _merged_rows(matching, order), rules)
        if (rules.has_strict_rule and any(assumed)) or rival_rows(matching, order, rules):
            raise InvalidDocument("the rules forbid an assumption")


def merge_without_key(
    texts: Versions[bytes],
    rules: FileRules,
    style: Style = "diff3",
    assumed: list[Assumption] | None = None,
) -> _Chunks:
    r"""Merge a table without a declared key by lines, and if they conflict, by rows if safe.

    `style` is that of the markers, which decides how finely a conflict of lines can be split.
    Assumptions are added to `assumed`. If the rules forbid one, the lines stay in conflict.

    >>> old = b"id,name\n1,ash\n"
    >>> texts = Versions(base=old, ours=old + b"3,oak\n", theirs=old + b"2,elm\n")
    >>> merge_without_key(texts, FileRules())[-1].result[-2:]
    (b'2,elm\n', b'3,oak\n')
    """
    by_lines = diff3_of_lines(texts, diff3_despite_moves)
    do_lines_fit = by_lines.is_clean and not _may_change_columns(by_lines.chunks, texts)
    if do_lines_fit and not _may_miscount(by_lines.chunks):
        return by_lines.chunks
    texts = _texts_of(by_lines.chunks)  # If a side converted the line endings, all have these now.
    dialect = dialect_of(texts)
    if not do_lines_fit and may_merge_neighbours(rules):
        with suppress(InvalidDocument):
            matching = match_without_key(texts, dialect, rules)
            check_assumptions(matching, rules)
            return merge_table(matching, texts, rules, assumed)
    if by_lines.is_clean:
        texts = _with_merged_header(texts, by_lines.chunks, dialect)
    rows = read_rows(texts, dialect)
    if rows is None:
        chunks = _doubt_rows_with_old_width(by_lines.chunks, texts)
        return split_conflicts(spread_conflicts(chunks, dialect), style)
    if by_lines.is_clean:
        matching = RowsByContent(rows, dialect, lines_conflict=False)
        return _recounted(by_lines.chunks, matching, texts, rules)
    # A check has objected. We prefer conflicts of whole rows, as a row can have several lines.
    by_rows = diff3_despite_moves(base=rows.base, ours=rows.ours, theirs=rows.theirs)
    if by_rows.is_clean:
        return split_conflicts(spread_conflicts(by_lines.chunks, dialect), style)
    return split_conflicts(_as_lines(spread_conflicts(by_rows.chunks, dialect), texts), style)


def _recounted(
    by_lines: _Chunks, matching: RowsByContent, texts: Versions[bytes], rules: FileRules
) -> _Chunks:
    """Keep a clean merge by lines, unless it doubles a row or an id, or brings back a deleted row.

    Git would accept this merge, so we don't look for rows that depend on each other.
    """
    counts = _counted(by_lines)
    if shifts_a_grid(matching) and counts.total() == len(split_lines(texts.base)):
        return by_lines
    matching.oppose(new_rows_with_one_number(matching))
    matching.doubt(list(matching.new_rows_beside_changes()))
    order = merge_row_order(matching)
    doubt_deleted_moves(matching, rules)
    rows = _merged_rows(matching, order)
    disputed = Dispute(matching, rows, rules).as_one_conflict()
    by_rows = _as_lines(disputed or _chunks(matching, rows), texts)
    if any(chunk.is_conflict for chunk in by_rows) or _counted(by_rows) != counts:
        return by_rows
    return by_lines


def order_and_check(matching: MatchedRows) -> list[Hashable]:
    """Return the names of all rows in order. Raises InvalidDocument for a wrong running total."""
    order = merge_row_order(matching)
    if breaks_a_balance(matching, order):
        raise InvalidDocument("a running total would be wrong")
    return order


def _merged_rows(matching: MatchedRows, order: list[Hashable]) -> MergedRows:
    return {name: matching.merged(name) for name in order}


def _chunks(
    matching: MatchedRows, merged: MergedRows, rivals: Collection[Hashable] = ()
) -> Iterator[Chunk[bytes]]:
    """Yield a chunk for each conflict, and one for the merged rows between them."""
    runs = _runs_of_rivals(matching, merged, rivals) if rivals else {}
    settled = [] if matching.rival_headers else [matching.header]
    if matching.rival_headers:
        yield Chunk(ChunkKind.CONFLICT, *((header,) for header in matching.rival_headers))
    for name, (ours, theirs) in merged.items():
        if name in runs:
            conflict = runs[name]
        elif name in rivals:
            continue  # The first row of its run has it.
        elif ours != theirs:
            rows = Versions(base=matching.row(name).base, ours=ours, theirs=theirs)
            conflict = rows.map(lambda row: [row] if row else [])
        else:
            settled += [ours] if ours else []
            continue
        yield Chunk.unstable((), settled, settled)
        kind = ChunkKind.BOTH if conflict.ours == conflict.theirs else ChunkKind.CONFLICT
        yield Chunk(kind, *map(tuple, conflict))
        settled = []
    yield Chunk.unstable((), settled, settled)


def _runs_of_rivals(
    matching: MatchedRows, order: Iterable[Hashable], rivals: Collection[Hashable]
) -> dict[Hashable, Versions[list[bytes]]]:
    """Return the three versions of each run of adjacent `rival_rows`, by its first row's name.

    A run is one conflict, as in git: each side has its own rows, in its own order.
    """
    first_of: dict[Hashable, Hashable] = {}
    for are_rivals, names in groupby(order, key=rivals.__contains__):
        if are_rivals:
            run = list(names)
            first_of.update(dict.fromkeys(run, run[0]))
    runs = {first: Versions[list[bytes]]([], [], []) for first in first_of.values()}
    for version, table in enumerate(matching.tables):
        for name, row in table.items():
            if name in first_of:
                runs[first_of[name]][version].append(row)
    return runs


def _texts_of(chunks: _Chunks) -> Versions[bytes]:
    return Versions(
        base=b"".join(line for chunk in chunks for line in chunk.base),
        ours=b"".join(line for chunk in chunks for line in chunk.ours),
        theirs=b"".join(line for chunk in chunks for line in chunk.theirs),
    )


def _may_change_columns(clean: _Chunks, texts: Versions[bytes]) -> bool:
    """Return whether a side has changed the header, or the order or number of cells in rows.

    Another number in the first row is no new name: that table has no header.
    """
    dialect = dialect_of(texts)
    headers = {dialect.cells(dialect.first_row(text)) for text in texts if text}
    if len(set(map(len, headers))) > 1:
        return True
    changed_names = (names for names in zip(*headers, strict=True) if len(set(names)) > 1)
    if not all(_AMOUNT.fullmatch(name) for names in changed_names for name in names):
        return True
    changed = [chunk for chunk in clean if chunk.kind is not ChunkKind.STABLE]
    old = {dialect.cells(line) for chunk in changed for line in chunk.base}
    new = {dialect.cells(line) for chunk in changed for line in chunk.result}
    before, after = ({(*sorted(row),) for row in rows} for rows in (old - new, new - old))
    # Below a title, a new column shows only in the width of the rows.
    widths = (
        [{len(dialect.cells(line)) for line in lines} for lines in (chunk.base, chunk.result)]
        for chunk in changed
        if min(len(chunk.base), len(chunk.result)) > 1
    )
    is_reshaped = any(one.isdisjoint(other) for one, other in widths)
    return is_reshaped or not before.isdisjoint(after)


def _doubt_rows_with_old_width(chunks: _Chunks, texts: Versions[bytes]) -> _Chunks:
    """Put a side's new lines in conflict if the other gave the header and a row another width."""
    dialect = dialect_of(texts)
    old, *new = (len(dialect.cells(dialect.first_row(text))) for text in texts)

    def count(chunk: Chunk[bytes], width: int) -> int:
        return [len(dialect.cells(line)) for line in chunk.result if line.strip()].count(width)

    result = list(chunks)
    kinds = permutations((ChunkKind.OURS, ChunkKind.THEIRS))
    for width, (own, other) in zip(new, kinds, strict=True):
        if width != old and sum(count(chunk, width) for chunk in chunks if chunk.kind is own) > 1:
            for index, chunk in enumerate(chunks):
                if chunk.kind is other and count(chunk, old):
                    result[index] = replace(chunk, kind=ChunkKind.CONFLICT)
    return result


def _may_miscount(chunks: _Chunks) -> bool:
    """Return whether both sides removed or added some line, or started a line with one new number.

    Only then can a merge by lines have a row or an id twice, or bring back a deleted row.
    """
    changed = [chunk for chunk in chunks if chunk.kind is not ChunkKind.STABLE]
    ours = {bytes.rstrip(line) for chunk in changed for line in {*chunk.base} ^ {*chunk.ours}}
    theirs = {bytes.rstrip(line) for chunk in changed for line in {*chunk.base} ^ {*chunk.theirs}}
    old = {line for chunk in changed for line in map(bytes.rstrip, chunk.base)}
    old_starts, our_starts, their_starts = (
        {_START.findall(line)[0] for line in lines} for lines in (old, ours, theirs)
    )
    return not ours.isdisjoint(theirs) or any(
        map(DIGIT.search, our_starts & their_starts - old_starts)
    )


def _with_merged_header(
    texts: Versions[bytes], clean: _Chunks, dialect: Dialect
) -> Versions[bytes]:
    """If a side has only renamed columns, give all versions its header."""
    headers = texts.map(dialect.first_row)
    merged = dialect.first_row(b"".join(line for chunk in clean for line in chunk.result))
    has_one_width = len({len(dialect.cells(header)) for header in headers}) == 1
    # In a table without a header, the first row may have moved.
    is_moved = any(
        header != headers.base and (headers.base in text or header in texts.base)
        for text, header in zip(texts.heads, headers.heads, strict=True)
    )
    if is_moved or not has_one_width or not all(map(bytes.startswith, texts, headers)):
        return texts
    return Versions(*(merged + text[len(old) :] for text, old in zip(texts, headers, strict=True)))


def _counted(chunks: _Chunks) -> Counter[bytes]:
    return Counter(line for chunk in chunks for line in chunk.result)


def _as_lines(chunks: Iterable[Chunk[bytes]], texts: Versions[bytes]) -> _Chunks:
    """Split chunks of rows into lines, and remove the final newline where the texts had none."""
    *others, last = (chunk for chunk in chunks if chunk.is_conflict or chunk.result)
    has_newline = [text.endswith(LF) for text in texts]
    if not last.is_conflict:
        has_newline = [merge_setting(*has_newline)] * 3
    return [*(_split_chunk(chunk, [True] * 3) for chunk in others), _split_chunk(last, has_newline)]


def _split_chunk(chunk: Chunk[bytes], has_newline: Sequence[bool]) -> Chunk[bytes]:
    lines_of = cache(split_lines)  # Outside a conflict, both sides have the same text.
    versions = []
    for rows, is_ended in zip((chunk.base, chunk.ours, chunk.theirs), has_newline, strict=True):
        text = b"".join(rows)
        if not is_ended:
            text = text.removesuffix(LF).removesuffix(b"\r")
        versions.append(tuple(lines_of(text)))
    return Chunk(chunk.kind, *versions)
