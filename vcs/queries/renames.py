"""Find the renames in a list of changes, to show them to people.

Nothing is read or loaded unless files were both deleted and added. If a file can't be read, no
renames are found: the list is still true without them.
"""

from collections.abc import Collection, Iterable

from pyvcs.errors import PyvcsError
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import Difference
from pyvcs.refs.operation_log import FileChanges
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
lazy from pyvcs.merge.tree.renames.detect import detect_renames
lazy from pyvcs.merge.tree.renames.similarity import MAX_BYTES
lazy from pyvcs.queries.diff import diff_changes


def uncommitted_renames(replica: Replica, changes: Collection[ChangedFile]) -> dict[bytes, bytes]:
    """Return the old path of each file that was moved in the working tree, by its new path."""
    deleted = [change for change in changes if change.found is None]
    added = [change for change in changes if change.before is None]
    if not deleted or not added:
        return {}
    try:
        # A large file is renamed only with equal content, so don't hash a new video in vain.
        sizes = {replica.store.blob_size(old.before.oid) for old in deleted if old.before}
        candidates = [
            new
            for new in added
            if new.found and (new.found.stat.size <= MAX_BYTES or new.found.stat.size in sizes)
        ]
        files = diff_changes(replica, [*deleted, *candidates])
    except PyvcsError, OSError:
        return {}
    return {file.path: file.source for file in files if file.source is not None}


def stored_renames(replica: Replica, changes: FileChanges) -> dict[bytes, bytes]:
    """Return the old paths by new path, for changes whose versions are in the store."""
    differences = (Difference(path, before, after) for path, (before, after) in changes.items())
    try:
        return renames_among(replica.store, differences)
    except PyvcsError, OSError:
        return {}


def renames_among(objects: ObjectReader, changes: Iterable[Difference]) -> dict[bytes, bytes]:
    """Return the old paths by new path. Unlike the others, this raises if it can't read a file."""
    changes = list(changes)
    deleted = {path: before for path, before, after in changes if before and not after}
    added = {path: after for path, before, after in changes if after and not before}
    if not deleted or not added:
        return {}
    return detect_renames(objects, deleted, added)
