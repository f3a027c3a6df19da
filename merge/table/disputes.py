"""Ask about the *layout* of a table: which columns it has, and the order of its columns and rows.

No conflict of one row can show that a side has dropped a column in which the other has written.

Idea.        Merge all rows as usual, and write them once with the layout of each side. The stretch
             in which these tables differ is one conflict.
Invariant.   Both sides of that conflict have all other edits of ours and theirs.
Cost.        Linear in the rows.
"""

from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.merge_order import deleted_after_a_move, ordered_like, undoes_a_move
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.sequence.sort_order import newly_sorted
from pyvcs.merge.table.keyed_table import Column
from pyvcs.merge.table.matched_rows import MatchedRows, MergedRows
from pyvcs.merge.versions import Versions

type _Tables = Sequence[Mapping[Hashable, bytes]]


class Layout(NamedTuple):
    """The columns of a table, and the names of its rows, in order.

    A layout `is_old` if it is that of the base. Its disputed columns then have their old cells.
    """

    columns: Sequence[Column]
    names: Sequence[Hashable]
    is_old: bool = False


def doubt_deleted_moves(matching: MatchedRows, rules: FileRules) -> None:
    """Put each row in conflict that one side has moved, and the other has deleted."""
    if tables := _with_lost_moves(matching, rules, deleted_after_a_move):
        cells = ({name: matching.cells(row) for name, row in table.items()} for table in tables)
        deleted = deleted_after_a_move(tables) - newly_sorted(*cells)
        matching.doubt([name for name in deleted if not any(matching.merged(name))])


def _with_lost_moves(
    matching: MatchedRows, rules: FileRules, loses_a_move: Callable[[_Tables], object]
) -> _Tables:
    if rules.is_resolution:
        return ()
    return rules.with_lost_moves(rules.rule_for(()), matching.tables, loses_a_move)


class Dispute:
    """The layouts that the versions would give to the merged `rows`. It is false if they agree.

    If both heads `have_chosen_orders` in an earlier conflict, even the old order is a choice.

    Attributes:
        shown: The layout for a file without markers. It has each disputed column, so that no value
            is missing, and it doesn't depend on who is ours.
    """

    def __init__(
        self,
        matching: MatchedRows,
        rows: MergedRows,
        rules: FileRules,
        *,
        have_chosen_orders: bool = False,
    ) -> None:
        self._matching, self._rows = matching, rows
        kept = [name for name, row in rows.items() if any(row)]
        self._orders = Versions(kept, kept, kept)
        if have_chosen_orders or _with_lost_moves(matching, rules, partial(undoes_a_move, kept)):
            self._orders = matching.tables.map(lambda table: ordered_like(kept, table))
        self._columns, self._dropped = matching.column_orders(), matching.dropped_columns()
        names = max(self._orders.heads, key=lambda order: [max(rows[name]) for name in order])
        self.shown = Layout(max(self._columns.heads), names)

    def __bool__(self) -> bool:
        return any(self.questions())

    def questions(self) -> Iterator[Versions[Layout]]:
        """Yield each disagreement by itself. In all other respects, its layouts are `shown`."""
        shown = self.shown
        old = Layout(self._columns.base, shown.names, is_old=True)
        for dropped in sorted(filter(None, self._dropped.heads), key=sorted):
            narrow = shown._replace(columns=[c for c in shown.columns if c not in dropped])
            heads = (narrow if own == dropped else shown for own in self._dropped.heads)
            yield Versions(old, *heads)
        if self._columns.ours != self._columns.theirs:
            yield self._columns.map(lambda columns: shown._replace(columns=columns))
        if self._orders.ours != self._orders.theirs:
            yield self._orders.map(lambda names: shown._replace(names=names))

    def as_one_conflict(self) -> list[Chunk[bytes]]:
        """Return the table for a text with markers, or nothing if the sides agree.

        Markers can't nest, so this conflict also has the rows that are disputed for other reasons.
        """

        def table_of(version: int) -> list[bytes]:
            def row_of(name: Hashable) -> bytes:
                ours, theirs = self._rows[name]
                old = ours if ours == theirs else self._matching.row(name).base
                return (old, ours, theirs)[version]

            columns = [c for c in self._columns[version] if c not in self._dropped[version]]
            return self.written(Layout(columns, self._orders[version], version == 0), row_of)

        return one_conflict(Versions(*map(table_of, range(3)))) if self else []

    def written(self, layout: Layout, row_of: Callable[[Hashable], bytes]) -> list[bytes]:
        """Return the header and the rows in a layout. `row_of` gives the merged row of a name."""
        matching, (columns, names, is_old) = self._matching, layout
        rows = (matching.with_columns(n, row_of(n), columns, is_old=is_old) for n in names)
        return [matching.header_with(columns), *filter(None, rows)]


def one_conflict(tables: Versions[list[bytes]]) -> list[Chunk[bytes]]:
    """Return the rows above a conflict, the conflict, and those below; nothing if there is none."""
    if tables.ours == tables.theirs:
        return []
    start = min(common_prefix(tables.base, head) for head in tables.heads)
    tail = min(common_suffix(tables.base[start:], head[start:]) for head in tables.heads)
    above, below = tables.base[:start], tables.base[len(tables.base) - tail :]
    conflict = Chunk(ChunkKind.CONFLICT, *(tuple(t[start : len(t) - tail]) for t in tables))
    return [Chunk.unstable((), above, above), conflict, Chunk.unstable((), below, below)]
