"""Say what happened in the merge of three files, for `pyvcs merge-file` and git's driver."""

import os
from collections.abc import Iterator
lazy from textwrap import shorten

from pyvcs.cli.format.suggestion import suggestion_line
from pyvcs.merge.display.assumption_text import assumed_line
from pyvcs.merge.display.times_of_saving import later_time_advice, patterns_of_times
from pyvcs.merge.file.explain_conflict import CHANGES_OF_BOTH
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.file_format import format_of
from pyvcs.merge.result import TEXT_KINDS, ConflictKind
from pyvcs.merge.text.conflict_markers import Text
from pyvcs.paths.path_text import some_of
lazy from pyvcs.cli.format.table_changes import (
    changes_in_conflicts,
    conflicts_in_text,
    rows_in_conflicts,
)
lazy from pyvcs.conflicts.messages import conflict_sentence

_MAX_TABLE_SENTENCES = 5
_SENTENCES = {kind: f"Both sides {change}" for kind, change in CHANGES_OF_BOTH.items()} | {
    ConflictKind.CONTENTS: "Both sides changed the same lines in {}",
    ConflictKind.VALUE_DELETE: "One side changed {}, but the other deleted it",
    ConflictKind.KEY: "Both sides changed {}, and their changes may not fit together",
    ConflictKind.CHECK: "The merge of {} fails a check",
}


def note_lines(path: str, merged: MergedFile) -> Iterator[str]:
    """Yield why a file wasn't merged in its own format, and what the merge has assumed."""
    for note in filter(None, (merged.note, assumed_line(merged.assumed))):
        yield f"note: {path}: {note}"


def conflict_lines(path: str, merged: MergedFile, *, limit: int | None = None) -> Iterator[str]:
    """Yield what rules have resolved, and each conflict with its suggestion.

    Beyond the `limit`, conflicts are only counted, unless they need an explanation.
    """
    if merged.settled:
        rules = " and ".join(sorted({settled.rule for settled in merged.settled}))
        pointers = [settled.pointer or "the top" for settled in merged.settled]
        yield f"note: resolved {path} by {rules} at {some_of(pointers, limit=3)}"
    left_out = 0
    for index, conflict in enumerate(merged.conflicts):
        if limit and index >= limit and not conflict.explanation(path):
            left_out += 1
        elif conflict.kind in TEXT_KINDS and format_of(os.fsencode(path)) == "table":
            yield from _table_lines(path, merged.text)
        else:
            yield f"Conflict: {_sentence(conflict, path)}"
            if conflict.reason:
                yield f"  {conflict.reason}"
            if conflict.suggestion:
                yield f"  suggested {suggestion_line(conflict.suggestion)}"
    if left_out:
        yield f"and {left_out} more in {path}"
    for pattern in patterns_of_times((c.pointer, (c.ours, c.theirs)) for c in merged.conflicts):
        yield f"note: {later_time_advice(pattern)}"


def _sentence(conflict: FileConflict, path: str) -> str:
    """Return a sentence like `Both sides changed /price in menu.json`. Files have no authors."""
    location = f"{conflict.pointer} in {path}" if conflict.pointer else path
    if explanation := conflict.explanation(location):
        return explanation[0].upper() + explanation[1:]
    return _SENTENCES.get(conflict.kind, "Both sides changed {}").format(location)


def _table_lines(path: str, text: Text) -> Iterator[str]:
    """Yield what is at stake in a table, what each side changes, and the rows that it gives."""
    sentences = dict.fromkeys(map(conflict_sentence, conflicts_in_text(os.fsencode(path), text)))
    yield from (f"Conflict: {sentence}" for sentence in list(sentences)[:_MAX_TABLE_SENTENCES])
    for index, side in enumerate(("ours", "theirs")):
        if changes := changes_in_conflicts(text, index):
            yield f"  {side}: {some_of([shorten(line, 80) for line in changes], limit=5)}"
            yield from (f"    {line}" for line in rows_in_conflicts(text, index))
