"""Let a merge commit name the files whose conflicts it has resolved.

A later merge must know what people have decided about (merge/tree/open/resolutions.py). The parent
of an ordinary commit shows that. A merge that was resolved before it was committed has no parent
with its conflicts, so they can only be found by merging its parents again. That is slow, and the
field `resolved` says for which files it is worthwhile.
"""

from __future__ import annotations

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
