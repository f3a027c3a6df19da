"""Bring back the old files after an update of the working tree failed, or was killed."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.objects.store.draft import Draft
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import File
from pyvcs.refs.operation_log import FileChanges, blobs_of
from pyvcs.worktree.files import Worktree, WorktreeEntry
from pyvcs.worktree.journal import Journal
from pyvcs.worktree.merge_edit import merge_edit, save_files
from pyvcs.worktree.plan_update import plan_replacement
from pyvcs.worktree.replace_files import FileWriter, Replacement


def roll_back(store: ObjectStore, worktree: Worktree, journal: Journal) -> FileChanges:
    """Restore the old files of a journal, without losing an edit that was made since.

    Such an edit is merged with the old file. A file stays as it is if that conflicts, if the store
    has lost the old file, or if something else took the place of a removed one.

    Returns the files that were merged or that stayed, each with two versions that may be in no
    commit. Log them, so that `gc` keeps these versions.
    """
    to_log: dict[bytes, tuple[File | None, File | None]] = {}
    planned: dict[bytes, Replacement] = {}
    worktree.listings.forget()
    for path, old, new in journal.files:
        replacement = plan_replacement(worktree, path, expected=new, wanted=old)
        if replacement.before == new:
            planned[path] = replacement
        elif replacement.before == old:
            continue  # The update never got to this file.
        elif merged := _merge_later_edit(store, worktree, replacement.found, old=old, new=new):
            planned[path] = merged
            to_log[path] = merged.before, merged.after
        else:
            to_log[path] = old, new

    removed_paths = {path for path, replacement in planned.items() if replacement.after is None}
    possible = []
    for path, replacement in planned.items():
        if _is_possible(store, worktree, replacement, removed_paths):
            possible.append(replacement)
        else:
            to_log[path] = replacement.after, replacement.before  # The update stays in effect.

    with FileWriter(store, worktree) as writer:
        writer.stage(possible)
        writer.put_all(possible)
    return to_log


def _merge_later_edit(
    store: ObjectStore,
    worktree: Worktree,
    edited: WorktreeEntry | None,
    *,
    old: File | None,
    new: File | None,
) -> Replacement | None:
    """Apply an edit of the new file to the old one, and save both the edit and the result.

    Returns None if one of the three versions is missing, or if there is a conflict.
    """
    if edited is None or old is None or new is None:
        return None
    if not _are_stored(store, [new, old]):
        return None
    draft = Draft(store)
    merged = merge_edit(draft, worktree, edited, base=new, theirs=old)
    if merged is not None:
        save_files(store, draft, [merged.before, merged.after])
    return merged


def _is_possible(
    store: ObjectStore, worktree: Worktree, replacement: Replacement, removed_paths: set[bytes]
) -> bool:
    """Return whether the store has the file to write, and nothing else has taken its place."""
    if not _are_stored(store, [replacement.after]):
        return False
    return replacement.found is not None or not worktree.is_blocked(replacement.path, removed_paths)


def _are_stored(store: ObjectStore, files: Iterable[File | None]) -> bool:
    return all(store.has(oid) for oid in blobs_of(files))
