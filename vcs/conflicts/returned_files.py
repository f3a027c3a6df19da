"""Find ignored files that seem to be tracked again after someone ran `pyvcs rm --cached`.

Suppose that Ann ignores a file and stops tracking it, while Bob is offline and commits an edit of
it. When they sync, his edit conflicts with her removal, so the file is back on the branch. On Ann's
machine, her untracked copy now blocks the update of that path. Running `rm --cached` again solves
both problems.
"""

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.result import ConflictKind
from pyvcs.objects.store.tree_files import file_at
from pyvcs.replica import Replica
from pyvcs.worktree.ignore_rules import committed_ignore


def returned_files(replica: Replica) -> list[bytes]:
    """Return the ignored files that seem to be tracked again after `pyvcs rm --cached`.

    This happens when one person untracks a file while another commits an edit to it. The file is
    then both committed and ignored, and either has a modify/delete conflict or could not be updated
    in the working tree.
    """
    store = replica.store
    refs = replica.refs
    tip = refs.position.commit if refs.merging else refs.current_tip
    if tip is None or not replica.has_worktree:
        return []
    paths = {subject_of(path) for path in refs.held}  # Conflict files are held, too.
    for conflict in conflicts_without_pointers(replica, tip):
        if conflict.kind is ConflictKind.MODIFY_DELETE:
            paths.add(conflict.path)
    ignore = committed_ignore(store, tip)
    tree = store.commit(tip).tree
    return [
        path
        for path in sorted(paths)
        if ignore.is_ignored(path, is_dir=False) and file_at(store, tree, path)
    ]
