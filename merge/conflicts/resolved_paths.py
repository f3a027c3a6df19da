"""Record in a merge commit which files had conflicts that its author resolved.

A later merge must know which conflicts were resolved (merge/tree/unresolved/resolutions.py).
For an ordinary commit, that is easy to see: its parent has a conflict file that the commit removes
or changes. But if you resolve a merge before you commit it, no parent has its conflict files, and
the only way to find them is to merge the parents again. That is slow, so the commit lists the files
in its `resolved` fields, and a later merge repeats the work only if these files matter to it.
"""

from collections.abc import Collection
from dataclasses import replace

from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.commit import RESOLVED, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader


def with_resolved_paths(
    objects: ObjectReader, merge: Commit, *, conflicted: Oid, earlier: Collection[bytes] = ()
) -> Commit:
    """Return a person's new merge commit, with a field `resolved` for each file that it resolves.

    `conflicted` is the tree that the person started from. A file counts as resolved if the commit
    removes or changes one of its conflict files there. `earlier` are the files that were resolved
    before that, by a merge that this one replaces. Only trees are read.
    """
    closed = find_conflict_files(objects, conflicted, unless_in=merge.tree)
    paths = sorted({*earlier, *map(subject_of, closed)})
    return replace(merge, extra=(*merge.extra, *((RESOLVED, path) for path in paths)))
