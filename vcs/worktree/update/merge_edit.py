"""Merge one edited file of the working tree with another version of it."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from pyvcs.objects.store.object_store import ObjectReader, ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths import base_name
from pyvcs.refs.operation_log import blobs_of
from pyvcs.worktree.files import Worktree, WorktreeEntry, file_mode
from pyvcs.worktree.marked_files import file_has_markers, unmarked_content
from pyvcs.worktree.update.replace_files import Replacement

if TYPE_CHECKING:
    from pyvcs.merge.json.value_rules import FileRules


def merge_edit(
    overlay: OverlayStore,
    worktree: Worktree,
    edited: WorktreeEntry,
    *,
    base: File | None,
    theirs: File,
    rules: FileRules | None = None,
) -> Replacement | None:
    """Merge an edited file with `theirs`, and put both that file and the result into `overlay`.

    Returns None if there is a conflict, if the file is too large, or if it has edits between
    conflict markers. Without `rules`, the built-in ones apply.
    """
    from pyvcs.merge.conflicts.origins import Source
    from pyvcs.merge.file_format import MAX_MERGE_BYTES
    from pyvcs.merge.rules.rules import BUILTIN, rules_for_path
    from pyvcs.merge.tree.merge_entries import EntryMerge
    from pyvcs.merge.tree.new_conflicts import NewConflicts
    from pyvcs.merge.tree.side import SideSources

    if edited.stat.size > MAX_MERGE_BYTES:
        return None
    committed_mode, _ = base or theirs
    edited = worktree.with_mode(edited, committed_mode)
    content = worktree.content(edited)
    unmarked = unmarked_content(overlay, worktree, edited.path, content)
    if unmarked is None:
        return None
    on_disk = File(edited.mode, overlay.put(content))
    ours = File(edited.mode, overlay.put(unmarked))
    name = base_name(edited.path)
    base_entry = None if base is None else TreeEntry(name, *base)
    rules = rules or rules_for_path(BUILTIN, edited.path)
    conflicts = NewConflicts(overlay, SideSources(Source(), Source()))
    merge = EntryMerge(overlay, conflicts, edited.path, rules)
    merged = merge.merge(
        base=base_entry, ours=TreeEntry(name, *ours), theirs=TreeEntry(name, *theirs)
    )
    if conflicts.paths or merged is None:
        return None
    return Replacement(edited.path, edited, on_disk, File(merged.mode, merged.oid))


def remove_markers(
    overlay: OverlayStore, worktree: Worktree, difference: Difference
) -> Replacement | None:
    """Apply a difference to a file with conflict markers, and remove them, without a merge.

    Returns None if the file has no markers, if it has edits between them, or if both you and the
    difference have changed it otherwise.
    """
    path, base, theirs = difference
    entry = worktree.look(path, file_mode(base))
    if entry is None or not file_has_markers(worktree, path):
        return None
    content = worktree.content(entry)
    unmarked = unmarked_content(overlay, worktree, path, content)
    if unmarked is None:
        return None
    on_disk = File(entry.mode, overlay.put(content))
    ours = File(entry.mode, overlay.put(unmarked))
    if ours == base:
        return Replacement(path, entry, on_disk, theirs)
    if theirs == base:
        return Replacement(path, entry, on_disk, ours)
    return None


def save_files(store: ObjectStore, overlay: ObjectReader, files: Iterable[File | None]) -> None:
    """Copy the content of some files from an overlay into the store."""
    with StoreWriter(store) as writer:
        for oid in blobs_of(files):
            writer.put(overlay.blob(oid))
        writer.publish()
