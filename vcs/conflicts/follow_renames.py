"""Before a commit, move the conflict files of the files that a person has renamed."""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.merge.conflicts.names import moved_conflict_path, parse_conflict_name
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.replica import Replica
from pyvcs.worktree.changes import Change

MOVE_CONFLICT_FILES = "move conflict files"
"""The name of this step of a commit in the operation log."""


def follow_renames(replica: Replica, snapshot: WorktreeSnapshot, changes: Sequence[Change]) -> bool:
    """Move conflict files in the working tree after these changes, and return whether any moved."""
    ordinary = [change for change in changes if not parse_conflict_name(change.path)]
    ordinary.sort(key=lambda change: change.path)
    deleted = {
        change.path: change.before for change in ordinary if change.before and not change.found
    }
    new_paths = [change.path for change in ordinary if change.before is None]
    if not (deleted and new_paths):
        return False
    conflicts = conflicts_in_worktree(snapshot)
    left_behind = sorted({conflict.file for conflict in conflicts if conflict.path in deleted})
    if not left_behind:
        return False
    from pyvcs.conflicts.planned_files import PlannedFiles
    from pyvcs.merge.tree.detect_renames import detect_renames

    with replica.transaction("commit") as tx:
        files = PlannedFiles(replica)
        added = {path: file for path in new_paths if (file := files.file(path))}
        moves = {old: new for new, old in detect_renames(replica.store, deleted, added).items()}
        for path in left_behind:
            target = moved_conflict_path(path, moves)
            if target and not files.below(target) and (file := files.file(path)):
                files.changes[target] = file
                files.changes[path] = None
        if files.changes:
            update = replica.updater.plan_files(files.commit, files.changes)
            tx.commit(tx.refs, MOVE_CONFLICT_FILES, update)
    return bool(files.changes)
