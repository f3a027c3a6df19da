"""Hold back the deletions of files that only this machine ignores.

If you ignore a folder and delete it, you want it gone from here. Other replicas keep a removed file
only if a committed rule ignores it, so they would lose it, too.
"""

from __future__ import annotations

from collections.abc import Collection

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.paths import is_within, path_prefixes
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.files import Worktree
from pyvcs.worktree.ignore import Ignore, worktree_ignore
from pyvcs.worktree.path_text import path_text, some_of


def is_ignored_only_here(path: bytes, *, here: Ignore, shared: Ignore) -> bool:
    """Return whether the rules of this machine ignore a file, but the committed ones don't."""
    return here.is_ignored(path, is_dir=False) and not shared.is_ignored(path, is_dir=False)


def local_deletions(
    worktree: Worktree,
    shared: Ignore,
    changes: Collection[ChangedFile],
    named: Collection[bytes] = (),
) -> set[bytes]:
    """Return the paths of the changes that delete files which are ignored here, but not `shared`.

    That includes additions which take the place of such a file, or of a folder above it.

    A person can delete them everywhere: `named` must have the file, or an ignored folder above it.
    """
    here = worktree_ignore(worktree)

    def is_local(path: bytes) -> bool:
        if not is_ignored_only_here(path, here=here, shared=shared):
            return False
        above = [name for name in named if is_within(path, name)]
        return not any(name == path or here.is_ignored(name, is_dir=True) for name in above)

    deleted = {change.path for change in changes if change.found is None}
    # To delete only a conflict file is a resolution, which must be committed.
    local = {path for path in deleted if subject_of(path) in deleted and is_local(subject_of(path))}
    if not local:
        return local
    # Whatever took their place would delete them, too, such as a symlink to another drive.
    occupied = {part for path in local for part in path_prefixes(path)}
    paths = [change.path for change in changes]
    return {path for path in paths if path in occupied or local.intersection(path_prefixes(path))}


def local_deletions_warning(paths: Collection[bytes]) -> str:
    """Return the warning that commits leave out these deletions."""
    names = some_of([path_text(path) for path in sorted(paths)])
    return (
        f"not committed: the deletion of {names}, which only this machine ignores;"
        " to delete on all machines, run `pyvcs commit -m delete PATH`"
    )
