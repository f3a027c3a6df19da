"""Merge the unresolved conflicts that `merge_siblings` can't handle.

`merge_siblings` needs to know what each version of the file contains at a conflict. That is unknown
if the file is deleted, invalid or too large, or if the conflict is about the order of a list. In
those cases, `merge_unlocated` decides which conflicts stay open, and `compare_resolutions` detects
that two people have resolved one in different ways.
"""

from collections.abc import Iterable

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.siblings import merge_sets
from pyvcs.merge.conflicts.take_sides import indices_in, lookalikes_in, take_sides
from pyvcs.merge.conflicts.value_hunks import (
    KINDS_THAT_HIDE_NOTHING,
    decode_value,
    hides_sides,
    is_about_an_item,
    leaves_of,
    shared_by_lookalikes,
)
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.json.value import SideValue
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.merge_entries import EntryMerge, FileEntries
from pyvcs.merge.tree.unresolved.document import OpenDocument
from pyvcs.merge.tree.unresolved.open_file import INNER_FORMS, OpenFile, Question
from pyvcs.merge.versions import Versions
from pyvcs.objects.tree import TreeEntry


def merge_unlocated(
    versions: Versions[OpenFile], forms: Iterable[ConflictForm], *, merged_text: bytes
) -> list[ConflictFile]:
    """Decide which old conflicts stay open, when their position in the file is unknown.

    Returns both heads' conflict files of the given `forms`, with the resolved conflicts removed.

    Idea.        A conflict counts as resolved if the base lists it, and one of the heads doesn't.
    Invariant.   A line or scalar that is in conflict in both heads is never lost. For example, a
                 virtual merge base can list the conflicts "a or x" and "b or x", although each head
                 only ever had one of them. Both look resolved, but nobody rejected x, so they stay.
    Not handled. If one head resolves a conflict while the other changes it, the conflict stays
                 open, and still offers the rejected side.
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
    """Split all sides of the given conflicts into single lines or scalar values."""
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
    """Adjust the merge base so that two different resolutions of a conflict conflict again.

    Suppose the base has an unresolved conflict between tea and soup, with tea in the file. Ann
    chooses tea, and Bob soup. Her file looks unchanged, so his choice would win silently. To make
    both choices count as changes, this returns `entries` with the base reset to its content from
    before the conflict.

    A conflict over list order has no earlier content to reset to, so it is reopened directly if the
    heads order the items differently. So is one about look-alikes if Ann kept both items and Bob
    only one. Compared with the reset base, her second item would look new, and silently stay.
    """
    if entries.base is None:
        return entries
    if hunk.kind is ConflictKind.ORDER:
        ours, theirs = (_relative_order(merge, entry, hunk) for entry in entries.heads)
        if ours and theirs and ours != theirs:
            merge.conflicts.add_values(merge.path, [hunk])
        return entries
    if shared_by_lookalikes(hunk):
        kept = (lookalikes_in(_value_at(merge, entry, hunk), hunk) for entry in entries.heads)
        fewer, more = sorted(kept, key=len)
        if fewer < more:
            merge.conflicts.add_values(merge.path, [hunk])
    elif hunk.base and hides_sides(hunk) and is_about_an_item(hunk):
        near = [_document(merge, entry, hunk).contents_near(hunk) for entry in entries.heads]
        if sum(hunk.base in items for items in near) == 1:  # That choice would be no change.
            if not any(hunk.shown in items for items in near):
                return entries
            merge.conflicts.add_values(merge.path, [hunk])
    shown = merge.objects.blob_up_to(entries.base.oid, MAX_MERGE_BYTES)
    before = None if shown is None else take_sides(file, merge.path, shown, {hunk.id: hunk.base})
    if before is None:
        return entries
    return entries._replace(base=entries.base._replace(oid=merge.objects.put(before)))


def _relative_order(merge: EntryMerge, entry: TreeEntry | None, hunk: ConflictHunk) -> list[int]:
    """Return the order of the conflicting list items in one version, or [] if any is missing."""
    indices = indices_in(_value_at(merge, entry, hunk), hunk.shown) or []
    return sorted(range(len(indices)), key=indices.__getitem__)


def _document(merge: EntryMerge, entry: TreeEntry | None, hunk: ConflictHunk) -> OpenDocument:
    content = entry and merge.objects.blob_up_to(entry.oid, MAX_MERGE_BYTES)
    return OpenDocument(merge.path, content or b"", hunk.format)


def _value_at(merge: EntryMerge, entry: TreeEntry | None, hunk: ConflictHunk) -> SideValue:
    """Return the value that one version of a document has at a conflict, or ABSENT."""
    return _document(merge, entry, hunk).locate(hunk).value
