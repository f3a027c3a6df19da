"""Take one side of each conflict in a file that the driver has merged."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.read_document import document_with
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.json.value_conflict import take
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import TEXT_KINDS, ConflictKind, SideName, Suggestion


def take_side(
    path: bytes, merged: MergedFile, side: SideName, *, ours: bytes, theirs: bytes
) -> tuple[MergedFile, tuple[FileConflict, ...]]:
    """Return the file and its resolved conflicts, as `accept_suggestions` does: all, or none."""
    index = ("ours", "theirs").index(side)
    if merged.value_conflicts:
        value = take(merged.value, [(each, each.sides[index]) for each in merged.value_conflicts])
        if value is ABSENT:
            return merged, ()
        try:
            content = document_with(path, merged.content, value, like=[(ours, theirs)[index]])
        except InvalidDocument:
            return merged, ()
        sides = [(each.ours, each.theirs) for each in merged.conflicts]
        choices = [(pair[index], [pair[1 - index]]) for pair in sides]
    elif merged.conflicts[0].kind in TEXT_KINDS:
        text = merged.text
        content = b"".join(one if isinstance(one, bytes) else one.contents[index] for one in text)
        lines = [one.contents[1 - index] for one in text if not isinstance(one, bytes)]
        choices = [(content, [each.decode(errors="replace") for each in lines])]
    else:
        return merged, ()
    resolved = tuple(
        replace(conflict, suggestion=_as_suggestion(conflict, *choice))
        for conflict, choice in zip(merged.conflicts, choices, strict=True)
    )
    return replace(merged, content=content, conflicts=()), resolved


def _as_suggestion(conflict: FileConflict, value: object, dropped: Sequence[object]) -> Suggestion:
    if conflict.kind is ConflictKind.ORDER:
        return Suggestion("side", "its order; all items stay", value)
    why = "it deletes the value" if value is ABSENT else "your choice"
    return Suggestion("side", why, value, tuple(each for each in dropped if each is not ABSENT))
