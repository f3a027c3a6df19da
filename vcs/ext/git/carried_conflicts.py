"""Carry open conflicts through the commits of git, which knows none."""

from __future__ import annotations

from collections.abc import Hashable
from functools import cache, partial
from itertools import combinations

from pyvcs.conflicts.edited_files import EditedFiles
from pyvcs.conflicts.unresolved import store_open_conflicts
from pyvcs.merge.result import TEXT_KINDS, ConflictKind
from pyvcs.merge.tree.path_conflicts import shown_paths
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at, differences
from pyvcs.replica import Replica


def unresolved_by(replica: Replica, commit: Commit) -> tuple[Oid, ...]:
    """Return the conflicts of the parents that a commit of git leaves open.

    A conflict without markers or a value is resolved if its file was changed, and one between two
    names if one of them is gone. A merge keeps what one of its parents resolved.
    """
    if not any(replica.store.commit(parent).conflicts for parent in commit.parents):
        return ()
    left = cache(partial(_left_open, replica, commit.tree))
    found = {key: oid for parent in commit.parents for key, oid in left(parent).items()}
    for ours, theirs in combinations(commit.parents, 2):
        for base in replica.history.merge_bases([ours], [theirs]):
            for key in (left(ours).keys() ^ left(theirs).keys()) & left(base).keys():
                found.pop(key, None)
    return tuple(sorted(set(found.values())))


def _left_open(replica: Replica, tree: Oid, ancestor: Oid) -> dict[Hashable, Oid]:
    """Return the conflicts of an ancestor that are open in a tree, by place and sides."""
    store, old = replica.store, replica.store.commit(ancestor)
    if not old.conflicts:
        return {}
    changed = {path: new for path, _, new in differences(store, old.tree, tree)}
    edited = EditedFiles(store, old, changed, partial(content_at, store, tree))
    done = {
        oid
        for oid, conflict in edited.conflicts.items()
        if conflict.pointer is None
        and conflict.kind not in (*TEXT_KINDS, ConflictKind.RENAME_RENAME)
        and not shown_paths(conflict).isdisjoint(changed)
    }
    conflicts = {oid: store.conflict(oid) for oid in store_open_conflicts(replica, edited, done)}
    return {
        (
            conflict.kind,
            conflict.path,
            conflict.pointer,
            frozenset(side.oid for side in conflict.sides),
        ): oid
        for oid, conflict in conflicts.items()
    }
