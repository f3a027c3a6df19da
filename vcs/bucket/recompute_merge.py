"""Recompute an automatic merge that another machine has made, from its rev (see refs/rev.py).

Several servers can share one bucket. A client may read a document from one of them, and send its
edit to another, which doesn't have the merge commit that the edit is based on.

Invariant.   The result is only stored if it has exactly the id in the rev. Otherwise, the edit
             would be applied to content that the client never saw, and could change the wrong
             values.
Cost.        One canonical merge. A rev comes from a client, so we only merge commits that could
             have been the heads of one shared branch: at most MAX_HEADS, all in its history, and
             none an ancestor of another.
"""

from dataclasses import replace

from pyvcs.errors import RevisionUnknown
from pyvcs.history.virtual_base_cache import VirtualBaseCache
from pyvcs.merge.heads.canonical_merge import MAX_HEADS, canonical_merge, flatten
from pyvcs.objects.commit import MAX_ENGINE
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.steps.heads import publish
from pyvcs.refs.rev import Rev
from pyvcs.replica import Replica


def recompute_merge(replica: Replica, rev: Rev) -> None:
    """Recreate and store an automatic merge commit that another server has computed.

    `rev` gives the id of the merge and of its parents. Does nothing unless the parents could have
    been concurrent heads of a shared branch. Raises RevisionUnknown if merging them here results in
    a different id.
    """
    if rev.engine is None or rev.engine > MAX_ENGINE or len(rev.heads) > MAX_HEADS:
        return
    store = replica.store
    heads = tuple(store.commits_of(oid for head in rev.heads for oid in store.by_prefix(head)))
    if len(heads) != len(rev.heads) or not _could_be_heads(replica, heads):
        return
    overlay = OverlayStore(store)
    virtual_bases = VirtualBaseCache(replica.backend, overlay)
    ours = canonical_merge(overlay, replica.history, heads, virtual_bases=virtual_bases)
    # Two engines agree on most merges, so servers can be upgraded one by one.
    theirs = overlay.put(replace(overlay.commit(ours), engine=rev.engine))
    if theirs != rev.oid:
        raise RevisionUnknown(
            f"the automatic merge {rev.oid.short()} has another result on this machine",
            hint="read the current version again; this can follow an upgrade",
        )
    publish(replica, overlay, theirs)
    virtual_bases.save(store.has)


def _could_be_heads(replica: Replica, commits: tuple[Oid, ...]) -> bool:
    """Return whether `commits` could have been the concurrent heads of one shared branch.

    All must be in that branch's history, and none may be an automatic merge or an ancestor of
    another.
    """
    if flatten(replica.store, replica.history, commits) != commits:
        return False
    refs = replica.refs
    return any(
        not replica.history.missing(wants=commits, haves=refs.shared(branch).oids)
        for branch in refs.tips
    )
