"""Keep a deletion out of commits if only this machine ignores the deleted file.

Suppose that you add a tracked folder to `.pyvcs/exclude`, and delete it. You only want it gone from
this machine. But if the deletion were committed, the other replicas would delete the folder, too,
because they only keep a removed file if a committed rule ignores it. To delete it everywhere, name
it in `pyvcs add PATH`. The same record keeps the deletions that have waited behind a symlink.
"""

from collections.abc import Collection

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.paths.tree_paths import is_within, path_prefixes
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.ignore_rules import Ignore, worktree_ignore
from pyvcs.worktree.worktree import Worktree


def is_ignored_only_here(path: bytes, skips: SkipTracker, *, here: Ignore, shared: Ignore) -> bool:
    """Return whether this machine ignores a deleted file, or did so, but no committed rule does."""
    is_ignored = path in skips.record.notes.deletions or here.is_ignored(path, is_dir=False)
    return is_ignored and not shared.is_ignored(path, is_dir=False)


def local_deletions(
    worktree: Worktree, shared: Ignore, changes: Collection[ChangedFile], skips: SkipTracker
) -> set[bytes]:
    """Return the paths of the changes that delete files which are ignored here, but not `shared`.

    That includes additions which take the place of such a file, or of a folder above it.

    To delete them everywhere, a person names the file, or a folder above it. A folder counts only
    if it is ignored, or if it is gone and all its deletions are local. Otherwise, it may just have
    been renamed.
    """
    here = worktree_ignore(worktree)
    deleted = {change.path for change in changes if change.found is None}
    # To delete only a conflict file is a resolution, which must be committed.
    local = {
        path
        for path in deleted
        if subject_of(path) in deleted
        and is_ignored_only_here(subject_of(path), skips, here=here, shared=shared)
    }
    if not local:
        return local
    others = deleted - local
    for name in filter(None, skips.named):
        is_gone = worktree.is_free(name) and not any(is_within(path, name) for path in others)
        if name in local or is_gone or here.is_ignored(name, is_dir=True):
            local = {path for path in local if not is_within(subject_of(path), name)}
    # Whatever took their place would delete them, too, such as a symlink to another drive.
    occupied = {part for path in local for part in path_prefixes(path)}
    paths = [change.path for change in changes]
    return {path for path in paths if path in occupied or local.intersection(path_prefixes(path))}
