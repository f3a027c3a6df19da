"""Write the conflicts about the layout of a table, and carry them through later merges.

Idea.        Each question has a conflict file of its own (merge/conflicts/layout_hunks.py). The
             table has all disputed columns, so its rows go on merging as if nothing were open. The
             questions merge as a set: one stays until a head answers it.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from pyvcs.merge.conflicts.conflict import ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.layout_hunks import layout_question
from pyvcs.merge.conflicts.names import short_id
from pyvcs.merge.conflicts.row_hunks import file_of_rows
from pyvcs.merge.conflicts.siblings import merge_sets
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.table.cells import RowsAndColumns
from pyvcs.merge.table.disputes import Dispute, Layout, one_conflict
from pyvcs.merge.table.matched_rows import MatchedRows
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.versions import Versions


def layout_files(
    merge: EntryMerge,
    matching: MatchedRows,
    dispute: Dispute,
    row_of: Callable[[Hashable], bytes],
    *,
    is_ended: bool,
) -> Iterator[ConflictFile]:
    """Yield a conflict file for each question of a dispute. `row_of` gives the merged rows."""
    conflicts, history = merge.conflicts, merge.conflicts.history_of(merge.path)
    for layouts in dispute.questions():
        chunks = one_conflict(layouts.map(lambda layout: dispute.written(layout, row_of)))
        if not chunks:
            continue  # Only equal rows have changed places.
        above, conflict, below = chunks
        contents = Versions(conflict.base, conflict.ours, conflict.theirs).map(b"".join)
        sides = []
        for version, source in enumerate(conflicts.sources, start=1):
            base, side = _lines_of_writer(matching, layouts, version) or (contents[version],) * 2
            origins = conflicts.writers.of_lines(source, history, base=base, side=side)
            sides.append(ConflictSide(contents[version], origins))
        shown, hidden = sides if layouts.ours == dispute.shown else sides[::-1]
        hunk_id = short_id(b"1", shown.content, hidden.content)
        kind = ConflictKind.CONTENTS
        hunk = ConflictHunk(hunk_id, kind, contents.base, (shown, hidden), shown.content)
        yield file_of_rows([*above.result, hunk, *below.result], is_ended=is_ended)


def _lines_of_writer(
    matching: MatchedRows, layouts: Versions[Layout], version: int
) -> tuple[bytes, bytes] | None:
    """Return the old and the new lines by which a head has taken a stand on some columns.

    These are its header, and the rows in which it wrote in a column that the other has dropped.
    """
    if not isinstance(matching, RowsAndColumns) or layouts.ours.columns == layouts.theirs.columns:
        return None
    in_both = set(layouts.ours.columns).intersection(layouts.theirs.columns)
    kept = set(layouts[version].columns) - in_both
    names = {name for column in kept for name in matching.at_stake.get(column, ())}
    old, new = (
        table.bom + table.header + b"".join(table.rows.get(name, b"") for name in names)
        for table in (matching.sources.base, matching.sources[version])
    )
    return old, new


def open_layouts(
    old: Versions[Sequence[ConflictFile]], new: Iterable[ConflictFile]
) -> list[ConflictFile]:
    """Return one conflict file for each question that is `new`, or that no head has answered."""
    asked = old.map(lambda files: {_topic(file) for file in files})
    still_open = merge_sets(asked)
    in_heads = sorted((*old.ours, *old.theirs), key=ConflictFile.encode)
    by_topic: dict[Hashable, ConflictFile] = {}
    for file in (*(file for file in in_heads if _topic(file) in still_open), *new):
        by_topic.setdefault(_topic(file), file)
    return list(by_topic.values())


def _topic(file: ConflictFile) -> Hashable:
    """Return what two merges agree on if they ask the same. Dropped columns have their names."""
    question = layout_question(file)
    return question if question and question.columns else file.hunks[0].id
