"""Bring back the old files after an update of the working tree failed, or was killed."""

import errno
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass

from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File
from pyvcs.refs.operation_log import FileChanges, blobs_of
from pyvcs.worktree.obstacles import can_be_replaced
from pyvcs.worktree.update.journal import Journal
from pyvcs.worktree.update.plan_checkout import save_files
from pyvcs.worktree.update.plan_update import UpdatePlan, replacement_at
from pyvcs.worktree.update.replace_files import FileWriter, Replacement, updated_files
from pyvcs.worktree.worktree import Worktree, WorktreeEntry
from pyvcs.worktree.writers import Writers
lazy from pyvcs.worktree.update.merge_edit import merge_edit


@dataclass(frozen=True, slots=True)
class Leftovers:
    """The files that a rollback didn't simply restore, with versions that may be in no commit.

    Log them, so that `undo` can reach these versions, and `gc` keeps them.
    """

    merged: dict[bytes, tuple[File | None, File | None]]
    """Files that were edited since the update: before and after the merge with the old file."""
    stayed: dict[bytes, tuple[File | None, File | None]]
    """Files that could not be restored: before and after the update."""


def roll_back(
    store: ObjectStore,
    worktree: Worktree,
    journal: Journal,
    record_ignored: Callable[[UpdatePlan], object],
) -> Leftovers:
    """Restore the old files of a journal, without losing an edit that was made since.

    Such an edit is merged with the old file. A file stays as it is if that conflicts, if it is in
    use or unwritable, if the store has lost the old file, or if something else took the place of a
    removed one. Other errors, such as a full disk, are raised, and you can call this again later.

    Like any update, a rollback can remove ignore rules, so `record_ignored` gets its plan first.
    """
    leftovers = Leftovers(merged={}, stayed={})
    versions = {path: (old, new) for path, old, new in journal.files}
    # Some files turn out to be protected only when they are written. Plan again without each.
    while True:
        try:
            replacements = _plan(store, worktree, versions, leftovers)
            # After a killed `mv d moved`, the folder's ignore file goes back to `d`. An ignored
            # password file stays in `moved`, where the next commit would add it.
            record_ignored(UpdatePlan.of_edits(replacements))
            with FileWriter(store, worktree, journal.permissions) as writer:
                writer.stage(replacements, updated_files(store, replacements))
                writer.put_all(replacements)
        except OSError as error:
            path = worktree.failed_path(error)
            is_denied = isinstance(error, PermissionError) or error.errno == errno.EBUSY
            if not is_denied or path is None or path not in versions:
                raise
            leftovers.stayed[path] = versions.pop(path)
        else:
            return leftovers


def _plan(
    store: ObjectStore, worktree: Worktree, versions: FileChanges, leftovers: Leftovers
) -> list[Replacement]:
    """Return the replacements that bring back the old `versions`, and add to the `leftovers`."""
    planned: dict[bytes, Replacement] = {}
    worktree.listings.forget()
    for path, (old, new) in versions.items():
        replacement = replacement_at(worktree, path, expected=new, wanted=old)
        if replacement.before == new:
            planned[path] = replacement
        elif replacement.before == old:
            continue  # The update never got to this file.
        elif merged := _merge_later_edit(store, worktree, replacement.found, old=old, new=new):
            planned[path] = merged
            leftovers.merged.setdefault(path, (merged.before, merged.after))
        else:
            leftovers.stayed[path] = old, new

    # A file that stays may be in the way of others, so look again until all the rest can go back.
    while staying := _must_stay(store, worktree, planned.values(), leftovers.stayed):
        for replacement in staying:
            del planned[replacement.path]
            # The replacement leads back, but the log describes the update that stays in effect.
            leftovers.stayed[replacement.path] = replacement.after, replacement.before
    return list(planned.values())


def _must_stay(
    store: ObjectStore, worktree: Worktree, planned: Collection[Replacement], stayed: FileChanges
) -> list[Replacement]:
    """Return the replacements that are impossible, or would make a moved file vanish."""
    writers = Writers()
    removed_paths = {file.path for file in planned if file.after is None}
    # The journal lists a move as a removal and a creation of the same version. If `d/b` was moved
    # away, and `d` is read-only now, removing the new file would leave you with neither.
    not_returning = {old for old, new in stayed.values() if new is None}
    staying = []
    for file in planned:
        would_vanish = file.after is None and file.before in not_returning
        if would_vanish or not _is_possible(store, worktree, writers, file, removed_paths):
            staying.append(file)
    return staying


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
    overlay = OverlayStore(store)
    merged = merge_edit(overlay, worktree, edited, base=new, theirs=old)
    if merged is None:
        return None
    replacement = merged.replacement
    save_files(store, overlay, [replacement.before, replacement.after])
    return replacement


def _is_possible(
    store: ObjectStore,
    worktree: Worktree,
    writers: Writers,
    replacement: Replacement,
    removed_paths: set[bytes],
) -> bool:
    """Return whether the store has the file to write, and its path can be written."""
    if not _are_stored(store, [replacement.after]):
        return False
    if not can_be_replaced(worktree, writers, replacement.path):
        return False
    return replacement.found is not None or not worktree.is_blocked(replacement.path, removed_paths)


def _are_stored(store: ObjectStore, files: Iterable[File | None]) -> bool:
    return all(store.has(oid) for oid in blobs_of(files))
