"""Find out what a merge commit has assumed.

Idea.        Assumptions are not stored. They follow from the parents of the commit, so we merge
             those again.
Cost.        One merge, unless the result is in `replica.query_cache`. The code that makes a merge
             commit puts it there. Nothing but speed depends on that cache.
"""

from contextlib import suppress

from pyvcs.arguments import path_str
from pyvcs.errors import PyvcsError
from pyvcs.history.remerge import parents_in_merge_order
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import differences
from pyvcs.replica import Replica
lazy from pyvcs.history.virtual_base_cache import VirtualBaseCache
lazy from pyvcs.merge.heads.virtual_bases import merge_commits

_BYTES_PER_ENTRY = 300
"""Roughly what an assumption takes in memory, or an entry of the cache without any."""


def assumed_by(replica: Replica, commit: Oid) -> tuple[Assumption, ...]:
    """Return what the merge in a commit has assumed.

    That is nothing if the commit is not a merge, or if its parents can't be merged here, for
    example because their files are damaged.
    """
    if len(replica.store.commit(commit).parents) < 2:
        return ()
    assumed: tuple[Assumption, ...] | None = replica.query_cache.get(("assumed", commit))
    if assumed is None:
        with suppress(PyvcsError):
            assumed = _merge_again(replica, commit)
            cache_assumed(replica, commit, assumed)
    return assumed or ()


def cache_assumed(replica: Replica, merge: Oid, assumed: tuple[Assumption, ...]) -> None:
    """Remember what a merge commit has assumed, so that `assumed_by` needn't merge again."""
    size = _BYTES_PER_ENTRY * (1 + len(assumed))
    replica.query_cache.put(("assumed", merge), assumed, size=size)


def _merge_again(replica: Replica, oid: Oid) -> tuple[Assumption, ...]:
    overlay = OverlayStore(replica.store)
    commit = replica.store.commit(oid)
    parents = parents_in_merge_order(replica.history, commit)
    virtual_bases = VirtualBaseCache(replica.backend, overlay)
    merged = merge_commits(overlay, replica.history, parents, virtual_bases=virtual_bases)
    if not merged.assumed:
        return ()
    # If the commit has another version of a file, a person or git has decided, and we haven't.
    # But someone who resolves a conflict has not looked at the rest of its file.
    changed = {each.path for each in differences(overlay, merged.tree, commit.tree)}
    resolved = {subject_of(path) for path in changed if subject_of(path) != path}
    decided = set(map(path_str, changed - resolved))
    return tuple(each for each in merged.assumed if each.path not in decided)
