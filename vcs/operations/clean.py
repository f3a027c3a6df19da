"""Remove untracked files from the working tree: `pyvcs clean`."""

from collections.abc import Sequence

from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.operations.restore import Restored
from pyvcs.paths.tree_paths import folder_of
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.queries.taken_changes import taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.transaction import transaction


def clean(replica: Replica, patterns: Sequence[bytes], *, folders: bool) -> list[Restored]:
    """Delete untracked files that match `patterns`, and return them. `undo` can restore them."""
    with transaction(replica, "clean") as tx:
        files = dict.fromkeys(files_to_clean(replica, patterns, folders=folders))
        if not files:
            return []
        update = replica.planner.plan_overwrite(tx.refs.position.commit, files)
        tx.commit(tx.refs, "clean", update)
    return [Restored(path, old.oid, removed=True) for path, old in update.old_files.items() if old]


def files_to_clean(replica: Replica, patterns: Sequence[bytes], *, folders: bool) -> list[bytes]:
    """Return the untracked files matching `patterns` that `pyvcs clean` would delete.

    With `folders`, untracked folders are searched as well, as in `git clean -d`. Conflicted files
    are never included, nor are files that commits skip, such as a new private key.
    """
    scan = WorktreeScan(replica, replica.refs.index)
    in_conflict = {subject_of(path) for path in scan.changes if parse_conflict_name(path)}
    new = [change.path for change in taken_changes(replica, scan).changes if change.before is None]
    if not folders:
        new = [
            path
            for path in new
            if folder_of(path) in patterns or scan.is_committed(folder_of(path))
        ]
    pathspec = parse_pathspec(replica, patterns)
    return [path for path in new if pathspec.selects(path) and subject_of(path) not in in_conflict]
