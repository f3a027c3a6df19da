"""Prepare three files for a merge of rows: merge their preambles, and give the tables one form.

All later steps can then rely on a header in the first row, and on one delimiter.
"""

import re
from codecs import BOM_UTF8
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.diff3 import diff3_despite_moves
from pyvcs.merge.table.dialect import Cells, dialect_of, row_ending
from pyvcs.merge.table.preamble import first_header, split_preamble
from pyvcs.merge.table.saved_form import in_one_form, share_most_names
from pyvcs.merge.text.lines import LF, merge_setting, with_line_ending
from pyvcs.merge.text.merge_text import diff3_of_lines
from pyvcs.merge.versions import Versions

_DECLARED_DELIMITER = re.compile(rb'(?:%b)?"?sep=(.)' % BOM_UTF8)


class TakenApart(NamedTuple):
    """The merged lines `above` the header, and the three `tables` from their headers on."""

    above: Sequence[Chunk[bytes]]
    tables: Versions[bytes]

    def with_preamble(self, merged: Iterable[Chunk[bytes]]) -> list[Chunk[bytes]]:
        """Return the chunks of the whole file, given those of the merged tables."""
        return [*self.above, *merged]

    def renumbered(self, assumed: Iterable[Assumption]) -> list[Assumption]:
        """Count the rows of assumptions from the top of the file, as a spreadsheet does."""
        count = sum(len(chunk.ours if chunk.is_conflict else chunk.result) for chunk in self.above)
        return [replace(each, row=each.row + count) if each.row else each for each in assumed]


def take_apart(texts: Versions[bytes], key: Sequence[str] = ()) -> TakenApart:
    """Return what `without_preambles` does, with the tables in the form that a side has saved."""
    above, tables = without_preambles(texts, key)
    saved = in_one_form(tables)
    lines = (line for chunk in above if not chunk.is_conflict for line in chunk.result)
    declared = _DECLARED_DELIMITER.match(next(lines, b""))
    if declared and saved != tables and declared[1] != dialect_of(saved).delimiter:
        return TakenApart((), texts)  # One side has declared the delimiter that the other replaced.
    return TakenApart(above, saved)


def without_preambles(texts: Versions[bytes], key: Sequence[str] = ()) -> TakenApart:
    """Merge the preambles by lines. They stay in the tables if the headers have little in common.

    What looks like a title may head the first group of rows in a table that has no header.
    """
    parts = texts.map(lambda text: split_preamble(text.removeprefix(BOM_UTF8), key))
    preambles, tables = parts.map(lambda part: part[0]), parts.map(lambda part: part[1])
    if not any(preambles) or not all(tables.heads):
        return TakenApart((), texts)
    old_names = _names(tables.base or min(tables.heads))
    if not key and not all(share_most_names(old_names, _names(side)) for side in tables.heads):
        return TakenApart((), texts)
    endings = tables.map(lambda table: row_ending(table[: table.find(LF) + 1]))
    if len(set(endings)) > 1:
        preambles = preambles.map(lambda lines: with_line_ending(lines, merge_setting(*endings)))
    bom = BOM_UTF8 * merge_setting(*(text.startswith(BOM_UTF8) for text in texts))
    merged = diff3_of_lines(preambles.map(lambda lines: lines and bom + lines), diff3_despite_moves)
    if any(chunk.is_conflict or chunk.result for chunk in merged.chunks):
        return TakenApart(merged.chunks, tables)
    return TakenApart((), tables.map(lambda table: table and bom + table))


def _names(table: bytes) -> Cells:
    return dialect_of([table]).cells(first_header(table))
