"""Take one side of each conflict in a file that the driver has merged."""

from dataclasses import replace

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_document import document_with
from pyvcs.merge.file.merge_file import is_valid_result
from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_conflict import take
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import ConflictKind, SideName, Suggestion

_POSITION = {"ours": 0, "theirs": 1}
"""Where each side is among the sides of a conflict."""


def take_side(
    path: bytes, merged: MergedFile, rules: FileRules, side: SideName, *, ours: bytes, theirs: bytes
) -> tuple[MergedFile, tuple[FileConflict, ...]]:
    """Return the file with one side of all its conflicts, and the conflicts that this resolves.

    As after `accept_suggestions`, the `suggestion` of each says what was taken and dropped; ABSENT
    is a deletion. Nothing is resolved in a binary file, or if the result would be invalid.
    """
    if merged.value_conflicts:
        content = _with_values(path, merged, side, like=ours if side == "ours" else theirs)
    else:
        content = _with_lines(merged, side)
    if content is None or not is_valid_result(path, rules, content, ours=ours, theirs=theirs):
        return merged, ()
    resolved = tuple(
        replace(conflict, suggestion=_choice(merged, conflict, side, content))
        for conflict in merged.conflicts
    )
    return replace(merged, content=content, conflicts=()), resolved


def _with_values(path: bytes, merged: MergedFile, side: SideName, *, like: bytes) -> bytes | None:
    """Return the document with the values of a side, or None if it can't be written."""
    choices = [(conflict, conflict.sides[_POSITION[side]]) for conflict in merged.value_conflicts]
    value = take(merged.value, choices)
    if value is ABSENT:
        return None
    try:
        return document_with(path, merged.content, value, like=[like])
    except InvalidDocument:
        return None


def _with_lines(merged: MergedFile, side: SideName) -> bytes | None:
    """Return the text with the lines of a side, or None if no lines are in conflict."""
    if all(isinstance(part, bytes) for part in merged.text):
        return None
    return b"".join(
        part if isinstance(part, bytes) else part.contents[_POSITION[side]] for part in merged.text
    )


def _choice(merged: MergedFile, conflict: FileConflict, side: SideName, new: bytes) -> Suggestion:
    """Describe what a side takes and drops in a conflict. `new` is the resolved file."""
    taken = _POSITION[side]
    other = 1 - taken
    if not merged.value_conflicts:
        blocks = (part for part in merged.text if not isinstance(part, bytes))
        lines = (block.contents[other].decode(errors="replace") or ABSENT for block in blocks)
        return Suggestion("side", "your choice", new, tuple(lines))
    values = (conflict.ours, conflict.theirs)
    dropped = () if conflict.kind is ConflictKind.ORDER else (values[other],)
    return Suggestion("side", "your choice", values[taken], dropped)
