"""Find out where conflict files go when a person commits the rename of their file."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.merge.conflicts.names import moved_conflict_path, parse_conflict_name
from pyvcs.objects.store.tree_files import Changes
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile


def follow_renames(
    replica: Replica, snapshot: WorktreeSnapshot, changes: Iterable[ChangedFile]
) -> Changes:
    """Plan the moves that keep conflict files beside the files that `changes` rename.

    Return each conflict file under its new path, and None under its old one. This changes no
    working file, but saves some to the store, so the repository must be locked.
    """
    ordinary = [change for change in changes if not parse_conflict_name(change.path)]
    ordinary.sort(key=lambda change: change.path)
    deleted = {
        change.path: change.before for change in ordinary if change.before and not change.found
    }
    new_paths = [change.path for change in ordinary if change.before is None]
    if not (deleted and new_paths):
        return {}
    conflicts = conflicts_in_worktree(snapshot)
    left_behind = sorted({conflict.file for conflict in conflicts if conflict.path in deleted})
    if not left_behind:
        return {}
    from pyvcs.conflicts.planned_files import PlannedFiles
    from pyvcs.merge.tree.detect_renames import detect_renames

    files = PlannedFiles(replica)
    added = {path: file for path in new_paths if (file := files.file(path))}
    moves = {old: new for new, old in detect_renames(replica.store, deleted, added).items()}
    for path in left_behind:
        target = moved_conflict_path(path, moves)
        if target and not files.below(target) and (file := files.file(path)):
            files.changes[target] = file
            files.changes[path] = None
    return files.changes
