"""Merge one edited file of the working tree with another version of it.

This loads the merge engine. Most checkouts meet no edit, so they import it only if they do.
"""

from typing import NamedTuple

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.conflicts.origins import Source
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.merge.heads.virtual_bases import side_of
from pyvcs.merge.rules.rules import BUILTIN, Rules, rules_for_path
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.merge.tree.side import EMPTY_SIDE, SideSources, rules_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths.tree_paths import base_name
from pyvcs.worktree.marked_files import unmarked_content
from pyvcs.worktree.update.replace_files import Replacement
from pyvcs.worktree.worktree import Worktree, WorktreeEntry


class MergedEdit(NamedTuple):
    """How to replace an edited file by its merge, and what that merge has assumed."""

    replacement: Replacement
    assumed: tuple[Assumption, ...]


def merge_edit(
    overlay: OverlayStore,
    worktree: Worktree,
    edited: WorktreeEntry,
    *,
    base: File | None,
    theirs: File,
    rules: Rules = BUILTIN,
) -> MergedEdit | None:
    """Merge an edited file with `theirs`, and put both that file and the result into `overlay`.

    Returns None if there is a conflict, if the file is too large, or if it has edits between
    conflict markers. Without `rules`, the built-in ones apply.
    """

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
    conflicts = NewConflicts(overlay, SideSources(Source(), Source()))
    merge = EntryMerge(overlay, conflicts, edited.path, rules_for_path(rules, edited.path))
    merged = merge.merge(
        base=base_entry, ours=TreeEntry(name, *ours), theirs=TreeEntry(name, *theirs)
    )
    if conflicts.paths or merged is None:
        return None
    replacement = Replacement(edited.path, edited, on_disk, File(merged.mode, merged.oid))
    return MergedEdit(replacement, tuple(conflicts.assumed))


def rules_for_edits(overlay: OverlayStore, *, before: Oid | None, after: Oid) -> Rules:
    """Return the rules that would apply if edits of `before` were committed, and met `after`."""
    old = side_of(overlay, before) if before else EMPTY_SIDE
    return rules_of(overlay, base=old, ours=old, theirs=side_of(overlay, after))
