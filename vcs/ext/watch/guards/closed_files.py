"""Tell the other machines that a committed file or folder has become private.

Most private files begin with the usual mode, and the watcher is faster than your `chmod`. No commit
would list them afterwards, so the watcher makes an empty one; see history/private_paths.py.
"""

import os
from collections.abc import Iterator

from pyvcs.history.private_paths import private_fields
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.paths.tree_paths import join, path_prefixes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.state.private_folders import default_mode
from pyvcs.transaction import transaction
from pyvcs.worktree.private_files import private_among
from pyvcs.worktree.stat_scan import unpack


def commit_closed_files(replica: Replica, scan: WorktreeScan) -> None:
    """List the committed paths that are private here, unless they arrive like that already."""
    worktree = scan.worktree
    closed = [
        path
        for path in private_among(worktree, _rescanned_paths(replica, scan))
        if path  # The working tree itself is only closed when a machine joins.
        if not (parse_conflict_name(path) or worktree.is_private(path))
    ]
    if not closed:
        return
    # A service may have another umask than you. What it has written then only looks private.
    usual = default_mode(os.fsdecode(worktree.repository_folder))
    paths = set(private_among(worktree, closed, usual)).intersection(closed)
    if not paths:
        return
    # The message names no file, for a filter would leave that name in the history.
    edit = NewEdit("Make files private", {}, extra=private_fields(paths), may_change_nothing=True)
    with transaction(replica, "commit") as tx:
        commit_one(replica, tx, edit)


def _rescanned_paths(replica: Replica, scan: WorktreeScan) -> Iterator[bytes]:
    """Yield the committed folders that may have changed since the last call, and their files."""
    quiet, rows = replica.quiet_folders, scan.cache.packed()
    rescanned = None if quiet is None else quiet.take_rescanned()
    for folder in {b"", *(prefix for each in rows for prefix in path_prefixes(each))}:
        if rescanned is None or scan.worktree.absolute(folder) in rescanned:
            yield from filter(None, [folder])
            if folder in rows:
                yield from (join(folder, name) for name in unpack(rows[folder]))
