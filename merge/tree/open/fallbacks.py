"""Merge the open hunks to which the rule of siblings can't be applied.

That rule needs to know which side each version of the file shows at a hunk. It can't know that if
the file is deleted, invalid or too large, or if the hunk is about an order. Then `merge_unlocated`
decides which hunks stay open, and `compare_resolutions` notices if two people have resolved one
in different ways.
"""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.siblings import merge_sets
from pyvcs.merge.conflicts.take_sides import order_in, take_sides
from pyvcs.merge.conflicts.value_hunks import (
    KINDS_THAT_HIDE_NOTHING,
    decode_value,
    document_value,
    leaves_of,
)
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.merge_entries import EntryMerge, FileEntries
from pyvcs.merge.tree.open.open_file import INNER_FORMS, OpenFile, Question
from pyvcs.merge.versions import Versions
from pyvcs.objects.tree import TreeEntry


def merge_unlocated(
    versions: Versions[OpenFile], forms: Iterable[ConflictForm], *, merged_text: bytes
) -> list[ConflictFile]:
    """Return the conflict files of some forms that the heads have, without the resolved hunks.

    Idea.        Whole hunks merge as a set, instead of their sides. So a hunk is resolved if the
                 base has it, and a head doesn't.
    Invariant.   A line or scalar that both heads list stays listed, or is in the file. A virtual
                 base can have the hunks {a, x} and {b, x}, while each head only ever had one of
                 them. Both then look resolved, although nobody rejected x.
    Not handled. A rejected side stays if the other head has changed its hunk.
    """
    live = merge_sets(versions.map(lambda version: version.questions))
    ours = versions.ours.hunks(*INNER_FORMS)
    theirs = versions.theirs.hunks(*INNER_FORMS)
    still_listed = _pieces(hunk for hunk in ours + theirs if Question.of(hunk) in live)
    missing = (_pieces(ours) & _pieces(theirs)) - still_listed - set(merged_text.splitlines())

    def is_resolved(hunk: ConflictHunk) -> bool:
        return Question.of(hunk) not in live and missing.isdisjoint(_pieces([hunk]))

    files = [
        file.without({hunk.id for hunk in file.hunks if is_resolved(hunk)})
        for form in forms
        for head in versions.heads
        for file in head.files(form).values()
    ]
    return [file for file in files if file.hunks]


def _pieces(hunks: Iterable[ConflictHunk]) -> set[bytes]:
    """Return the lines or the scalars in the sides of some hunks."""
    pieces: set[bytes] = set()
    for hunk in hunks:
        for side in hunk.contents:
            if not hunk.address:
                pieces.update(bytes.splitlines(side))
            elif hunk.kind not in KINDS_THAT_HIDE_NOTHING:
                pieces.update(scalar for _, scalar in leaves_of(decode_value(side)))
    return pieces - {b""}


def compare_resolutions(
    merge: EntryMerge, entries: FileEntries, file: ConflictFile, hunk: ConflictHunk
) -> FileEntries:
    """Return the versions to merge, so that two resolutions of a hunk conflict if they disagree.

    This is for hunks that `merge_siblings` doesn't get. The base has the side that was shown, so
    keeping that side looks like no change, and the other resolution would win silently. So the base
    gets back what it had before the conflict. An order had nothing, so it is opened again directly.
    """
    if entries.base is None:
        return entries
    if hunk.kind is ConflictKind.ORDER:
        ours, theirs = (_relative_order(merge, entry, hunk) for entry in entries.heads)
        if ours and theirs and ours != theirs:
            merge.conflicts.add_values(merge.path, [hunk])
        return entries
    shown = merge.objects.blob_up_to(entries.base.oid, MAX_MERGE_BYTES)
    before = None if shown is None else take_sides(file, merge.path, shown, {hunk.id: hunk.base})
    if before is None:
        return entries
    return entries._replace(base=entries.base._replace(oid=merge.objects.put(before)))


def _relative_order(merge: EntryMerge, entry: TreeEntry | None, hunk: ConflictHunk) -> list[int]:
    """Return how a version orders the items of a hunk; nothing if one of them is missing."""
    if entry is None:
        return []
    content = merge.objects.blob_up_to(entry.oid, MAX_MERGE_BYTES)
    document = document_value(merge.path, content, hunk.format)
    indices = order_in(document, hunk, hunk.shown) or []
    return sorted(range(len(indices)), key=indices.__getitem__)
