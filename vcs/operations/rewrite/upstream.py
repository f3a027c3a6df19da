"""Find the commits whose patches the new base of a rebase already has.

Idea.        Two commits are candidates if they add and remove the same lines in the same files,
             much as with git's patch ids. A pick then decides whether they make the same change.
Cost.        One comparison of trees for each commit. Files are only read if the paths are the same.
"""

from collections import Counter, defaultdict
from collections.abc import Collection
from functools import cache, partial

from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.rewrite.pick import patch_of, pick
from pyvcs.replica import Replica


def already_upstream(replica: Replica, commits: Collection[Oid], *, base: Oid) -> list[Oid]:
    """Return the `commits` whose changes are already in the history of `base`, parents first.

    Each upstream commit matches at most one of them. So if you make a change, revert it and make it
    again, a rebase still keeps the last commit.
    """
    if not commits:
        return []
    by_paths = defaultdict(list)
    for oid in replica.history.missing(wants=[base], haves=commits):
        if paths := _changed_paths(replica, oid):
            by_paths[paths].append(oid)
    patch_id = cache(partial(_patch_id, replica))
    found = []
    for oid in replica.history.missing(wants=commits, haves=[base]):
        candidates = by_paths[_changed_paths(replica, oid)] if oid in commits else []
        for candidate in candidates:
            if patch_id(candidate) == patch_id(oid) and _is_copy(replica, candidate, of=oid):
                candidates.remove(candidate)
                found.append(oid)
                break
    return found


def _changed_paths(replica: Replica, oid: Oid) -> frozenset[bytes]:
    """Return the paths that a commit changes; none for a merge or a first commit."""
    parents = replica.store.commit(oid).parents
    changes = commit_differences(replica.store, parents[0], oid) if len(parents) == 1 else ()
    return frozenset(change.path for change in changes)


def _patch_id(replica: Replica, oid: Oid) -> int:
    """Return a hash of the lines that a commit adds and removes."""
    store = replica.store
    [parent] = store.commit(oid).parents
    lines: Counter[bytes] = Counter()
    for _, before, after in commit_differences(store, parent, oid):
        lines.update(_lines(replica, after.oid) if after else ())
        lines.subtract(_lines(replica, before.oid) if before else ())
    return hash(frozenset((line, count) for line, count in lines.items() if count))


def _lines(replica: Replica, blob: Oid) -> list[bytes]:
    """Return the lines of a file; none if it is too large to merge."""
    return (replica.store.blob_up_to(blob, MAX_MERGE_BYTES) or b"").splitlines()


def _is_copy(replica: Replica, candidate: Oid, *, of: Oid) -> bool:
    """Return whether the commit `candidate` makes the same change as the commit `of`.

    Cherry-picking `of` onto the candidate's parent must reproduce the candidate, and cherry-picking
    it onto the candidate must change nothing. The second test matters for values that merge as
    counters: two people's increments look identical, but both must count.
    """
    commit, patch = replica.store.commit(candidate), patch_of(replica, of)
    results = (pick(replica, patch, onto=onto) for onto in (commit.parents, (candidate,)))
    return all(result.content.tree == commit.tree for result in results)
