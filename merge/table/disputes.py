"""Ask about a change that no conflict of one row can show, such as a dropped column or a move.

Idea.        Write the merged table once for each version, with the disputed columns and moves as
             that version has them. The rows in which these tables differ are one conflict.
Invariant.   Both sides of that conflict have all other edits of ours and theirs.
Cost.        Linear in the rows.
"""

from __future__ import annotations

from itertools import takewhile

from pyvcs.merge.json.value_conflict import with_disputed
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.merge_order import deleted_after_a_move, ordered_like, undoes_a_move
from pyvcs.merge.sequence.sort_order import newly_sorted
from pyvcs.merge.table.matched_rows import MatchedRows, MergedRows
from pyvcs.merge.versions import Versions


def dispute(matching: MatchedRows, rows: MergedRows, rules: FileRules) -> list[Chunk[bytes]]:
    """Return the merged rows with that conflict, or nothing if the table needs none."""
    if rules.is_resolution:  # A person has just chosen the columns.
        return []
    kept = [name for name, row in rows.items() if any(row)]
    keeps_moves = rules.keeps_moves(rules.rule_for(()))
    deleted = deleted_after_a_move(matching.tables).difference(kept) if keeps_moves else set()
    if deleted:
        cells = ({name: matching.cells(row) for name, row in t.items()} for t in matching.tables)
        deleted -= newly_sorted(*cells)
    has_rival_orders = keeps_moves and undoes_a_move(kept, matching.tables)
    if not (matching.disputed_columns or deleted or has_rival_orders):
        return []

    def table_of(version: int) -> list[bytes]:
        table = matching.tables[version]
        names = dict.fromkeys(ordered_like(kept, table) if has_rival_orders else kept)
        own = {}
        for name in with_disputed(names, dict.fromkeys(table), deleted):
            ours, theirs = matching.row(name).heads if name in deleted else rows[name]
            own[name] = ours if ours == theirs else (matching.row(name).base, ours, theirs)[version]
        return matching.with_own_columns(version, own)

    return _as_one_conflict(Versions(*map(table_of, range(3))))


def _as_one_conflict(tables: Versions[list[bytes]]) -> list[Chunk[bytes]]:
    if tables.ours == tables.theirs:
        return []
    above = _equal_start(tables)
    below = _equal_start(tables.map(lambda rows: rows[len(above) :][::-1]))[::-1]
    middle = tables.map(lambda rows: tuple(rows[len(above) : len(rows) - len(below)]))
    conflict = Chunk(ChunkKind.CONFLICT, *middle)
    return [Chunk.unstable((), above, above), conflict, Chunk.unstable((), below, below)]


def _equal_start(tables: Versions[list[bytes]]) -> list[bytes]:
    equal = takewhile(lambda rows: len(set(rows)) == 1, zip(*tables, strict=False))
    return [row for row, *_ in equal]
