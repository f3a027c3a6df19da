"""Move, delete and merge branches, and store the merge commits that this requires.

Unlike in git, a branch can have several *heads*, when replicas commit to it concurrently. Its *tip*
is then their automatic ("canonical") merge, which every replica computes identically. Heads are
kept *flattened*: none is such a merge, and none is an ancestor of another.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import partial
from shlex import quote

from pyvcs.errors import Refused
from pyvcs.history.remerge import record_verified
from pyvcs.merge.engine_version import is_reproducible
from pyvcs.merge.heads.canonical_merge import best_merge, canonical_merge, flatten
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.refs.ref import MAX_DELETED, Ref, Refs
from pyvcs.replica import Replica
lazy from pyvcs.history.virtual_base_cache import VirtualBaseCache
lazy from pyvcs.merge.heads.server_merge import server_merge
lazy from pyvcs.queries.assumed import cache_assumed

MAX_NAMED = 64
"""How many of a branch's newest commits are recorded as deleted when the branch is deleted."""


def with_heads(replica: Replica, refs: Refs, branch: str, heads: Collection[Oid]) -> Refs:
    """Return `refs` with the branch set to `heads`. Several heads are merged to form its tip.

    An automatic merge in `heads` is replaced by the commits that it merges. It is still used as the
    tip if it outranks our own merge, for example because a newer pyvcs computed it.
    """
    moved = refs.branch(branch).moved(_flattened(replica, heads))
    return with_ref(replica, refs, branch, moved, merges=heads)


def rewritten(replica: Replica, refs: Refs, branch: str, heads: Collection[Oid]) -> Refs:
    """Return `refs` with the history of a branch rewritten to `heads`, as by an amend or reset.

    Raises Refused if that drops a commit that another replica has had on this branch. Dropped
    commits are not recorded as deleted, so a rewrite never removes anything from another replica.
    """
    replica.shared.check_rewrite(branch, old=refs.shared(branch), new_heads=heads)
    return with_heads(replica, refs, branch, heads)


def with_branch_reset(replica: Replica, refs: Refs, branch: str, target: Oid) -> Refs:
    """Return `refs` with a branch moved to `target`, for `reset` and `switch -C`.

    Raises Refused if the branch would lose shared commits, or if the current branch would lose
    commits that are not checked out yet. For example, a reset to `HEAD~1` must not also drop a
    commit that a program has added after HEAD.
    """
    moved = rewritten(replica, refs, branch, [target])
    if replica.has_worktree and branch == refs.position.branch:
        kept_or_seen = [target, refs.position.commit or target]
        unseen = replica.history.missing(wants=refs.branch(branch).oids, haves=kept_or_seen)
        if unseen:
            newest = unseen[-1]
            subject = replica.store.commit(newest).shown_subject
            raise Refused(
                f"{branch} would lose {newest.short()} ({subject}),"
                " which your files don't show yet",
                hint="`pyvcs merge` updates your files; then `pyvcs revert COMMIT` undoes a commit",
            )
    return moved


def without_branch(replica: Replica, refs: Refs, branch: str) -> Refs:
    """Return `refs` with a branch deleted.

    A shared branch leaves a record of its deleted commits, which syncs pass on. Besides the heads,
    it lists the branch's recent commits and their parents, so that a replica with an older state of
    the branch also recognizes the deletion. An unshared branch needs no record.

    Raises Refused if the branch has more heads than the record can list.
    """
    if branch in refs.unshared:
        return refs.with_branch(branch, refs.shared(branch), None)
    ref = refs.branch(branch)
    _check_deletable(branch, ref)
    other_tips = [
        tip for name, tip in refs.tips.items() if name != branch and name not in refs.unshared
    ]
    own_commits = replica.history.missing(wants=ref.oids, haves=other_tips)[-MAX_NAMED:]
    parents = [parent for oid in own_commits for parent in replica.history.graph.parents(oid)]
    deleted = dict.fromkeys([*ref.oids, *own_commits, *parents])
    return refs.with_branch(branch, ref.moved([], deleted=list(deleted)[:MAX_DELETED]), None)


def _check_deletable(branch: str, ref: Ref) -> None:
    if len(ref.heads) > MAX_DELETED:
        raise Refused(
            f"{branch} has {len(ref.heads):,} heads; at most {MAX_DELETED:,} can be deleted",
            hint=f"merge them first: `pyvcs switch {quote(branch)}`, then `pyvcs merge`",
        )


def restored(replica: Replica, ref: Ref, heads: Collection[Oid]) -> Ref:
    """Return `ref` with `heads` added back, overriding any earlier deletion of those commits."""
    here = _commits_here(replica, {*ref.heads, *heads})
    return ref.restored({*_flattened(replica, here), *(ref.heads.keys() - here)})


def renamed(replica: Replica, refs: Refs, old: str, new: str) -> Refs:
    """Return `refs` with the branch `old` renamed to `new`, which must not exist yet."""
    moved = refs
    if old in refs.tips:
        heads = (*refs.branch(old).oids, refs.tips[old])
        moved = without_branch(replica, with_heads(replica, refs, new, heads), old)
    if old in refs.unshared:
        moved = replace(moved, unshared=moved.unshared | {new})
    if refs.position.branch == old:
        moved = replace(moved, position=replace(refs.position, branch=new))
    return moved


def with_shared(refs: Refs, branch: str) -> Refs:
    """Return `refs` with a branch marked as shared, so that syncs send it.

    If a shared branch of the same name was deleted earlier, that deletion doesn't affect this one.
    """
    ref = refs.branch(branch)
    shared = refs.with_branch(branch, ref.restored(ref.heads), refs.tips[branch])
    return replace(shared, unshared=refs.unshared - {branch})


def with_ref(
    replica: Replica, refs: Refs, branch: str, ref: Ref, *, merges: Iterable[Oid] = ()
) -> Refs:
    """Return `refs` with a branch set to `ref`, and with its tip recomputed.

    The heads of `ref` must not include automatic merges, or ancestors of each other. If there are
    several, the tip is their best merge (see `best_tip`) among our own, `ref.tip` and `merges`.

    A server first replaces the heads that merge cleanly by one merge commit. If it validates
    pushes, it also overrides deletions of commits that it hasn't received: they could otherwise
    remove a head later, without being validated.
    """
    candidates = [*merges, ref.tip]
    ref = replace(ref, tip=None)
    if replica.makes_server_merges and len(ref.heads) > 1:
        ref = _with_server_merge(replica, ref)
    if replica.approve_refs is not None and _has_pending_deletion(replica, ref):
        ref = ref.restored(ref.heads)
    tip = choose_tip(replica, ref.oids, refs.tips.get(branch), candidates)
    return refs.with_branch(branch, ref, tip)


def _has_pending_deletion(replica: Replica, ref: Ref) -> bool:
    """Return whether `ref` records the deletion of a commit that we haven't received yet.

    Deleting a commit also deletes its ancestors, so its arrival could remove a current head.
    """
    if ref.is_deleted:
        return False
    first_epoch = min(ref.heads.values())
    in_effect = (oid for oid, epoch in ref.deleted.items() if epoch >= first_epoch)
    return not all(map(replica.store.has, in_effect))


def _with_server_merge(replica: Replica, ref: Ref) -> Ref:
    """Return `ref` with the heads that merge without conflicts replaced by one merge commit."""
    overlay = OverlayStore(replica.store)
    virtual_bases = VirtualBaseCache(replica.backend, overlay)
    merge = server_merge(overlay, replica.history, ref.oids, virtual_bases=virtual_bases)
    if merge is None:
        return ref
    publish(replica, overlay, merge)
    record_verified(replica.backend, merge)
    virtual_bases.save(replica.store.has)
    return ref.moved({merge, *ref.heads}.difference(replica.store.commit(merge).parents))


def merge_branch(replica: Replica, ours: Ref, theirs: Ref) -> Ref:
    """Combine two replicas' states of the same branch.

    The result has the heads of both, except those that were deleted or are ancestors of other
    heads. Heads that are not stored here are kept. If either side's tip merges exactly the
    resulting heads, the better such tip is kept as well.
    """
    if ours == theirs:
        return ours
    joined = _merge_heads(replica, ours, theirs)
    return replace(joined, tip=best_tip(replica, joined.oids, [ours.tip, theirs.tip]))


def best_tip(replica: Replica, heads: Collection[Oid], tips: Iterable[Oid | None]) -> Oid | None:
    """Return the best of `tips` that is a stored automatic merge of exactly `heads`, or None.

    A merge by a newer merge engine is preferred.
    """
    if len(heads) < 2:
        return None
    stored_tips = _commits_here(replica, filter(None, tips))
    if not stored_tips or len(_commits_here(replica, heads)) < len(heads):
        return None
    return best_merge(replica.store, heads, stored_tips)


def _merge_heads(replica: Replica, ours: Ref, theirs: Ref) -> Ref:
    """Combine the heads of two states of a branch, dropping deleted and superseded ones."""
    theirs = _with_flattened_heads(replica, theirs)
    stored = _commits_here(replica, {*ours.heads, *theirs.heads, *ours.deleted, *theirs.deleted})

    def ancestors(commits: Collection[Oid], of: Collection[Oid]) -> Collection[Oid]:
        wants = stored.intersection(commits)
        haves = stored.intersection(of)
        if not haves:
            return ()
        return wants.difference(replica.history.missing(wants=wants, haves=haves))

    joined = ours.join(theirs, ancestors=ancestors)
    absent = joined.heads.keys() - stored
    heads = absent.union(_flattened(replica, stored & joined.heads.keys()))
    if len(heads) == len(joined.heads):
        return joined
    latest = max(joined.heads.values())  # maybe of an ancestor; it applies to descendants, too
    return replace(joined, heads=dict.fromkeys(heads, latest))


def _with_flattened_heads(replica: Replica, ref: Ref) -> Ref:
    """Return a received ref with each automatic merge among its heads replaced by its parents.

    Only a faulty replica sends an automatic merge as a head.
    """
    heads: dict[Oid, int] = {}
    for oid, epoch in ref.heads.items():
        replacements = _flattened(replica, [oid]) if _commits_here(replica, [oid]) else (oid,)
        for head in replacements:
            heads[head] = max(epoch, heads.get(head, 0))
    return replace(ref, heads=heads)


def _commits_here(replica: Replica, oids: Iterable[Oid]) -> set[Oid]:
    store = replica.store
    return {oid for oid in oids if store.has(oid) and store.kind(oid) is Kind.COMMIT}


def _flattened(replica: Replica, heads: Collection[Oid]) -> tuple[Oid, ...]:
    """Replace automatic merges by the commits they merge, then drop ancestors of other heads."""
    if not any(map(replica.history.graph.is_automatic, heads)):
        return replica.history.heads(set(heads))
    return flatten(replica.store, replica.history, heads)


def choose_tip(
    replica: Replica,
    heads: tuple[Oid, ...],
    current_tip: Oid | None,
    candidates: Collection[Oid | None],
) -> Oid | None:
    """Return the tip for a branch with these heads: None, the only head, or their merge.

    Replicas with different pyvcs versions can merge the same heads differently. So `best_tip`
    chooses among our own merge, the `current_tip`, and the `candidates` from other replicas.
    """
    if len(heads) < 2:
        replica.history.graph.extend(heads)
        return heads[0] if heads else None
    store = replica.store
    own = best_tip(replica, heads, [current_tip])  # if it still fits, we need not merge again
    if own is None or not is_reproducible(store.commit(own)):
        own = publish_merge(replica, heads)
    best = best_tip(replica, heads, [own, current_tip, *candidates]) or own
    replica.history.graph.extend([best])
    # Two reproducible merges of the same heads must be equal. If they aren't, we trust ours.
    if is_reproducible(store.commit(own)) and is_reproducible(store.commit(best)):
        return own
    return best


def publish_merge(replica: Replica, heads: tuple[Oid, ...]) -> Oid:
    """Compute, store and return the automatic merge of `heads`. A single head is returned as is."""
    if len(heads) == 1:
        return heads[0]
    overlay = OverlayStore(replica.store)
    virtual_bases = VirtualBaseCache(replica.backend, overlay)
    remember = partial(cache_assumed, replica)
    merge = canonical_merge(
        overlay, replica.history, heads, virtual_bases=virtual_bases, on_assumed=remember
    )
    publish(replica, overlay, merge)
    # If a head is an automatic merge, or an ancestor of another, other commits have been merged.
    if (parents := replica.store.commit(merge).parents) == tuple(sorted(heads)):
        replica.query_cache.put(("published merge", parents), merge, size=100 * len(parents))
    record_verified(replica.backend, merge)
    virtual_bases.save(replica.store.has)
    return merge


def published_merge(replica: Replica, parents: Iterable[Oid]) -> Oid | None:
    """Return the merge with exactly these parents, if `publish_merge` has lately computed it."""
    merge: Oid | None = replica.query_cache.get(("published merge", tuple(sorted(parents))))
    return merge if merge and replica.store.has(merge) else None


def publish(replica: Replica, overlay: OverlayStore, commit: Oid) -> None:
    """Copy a commit and its objects from the in-memory `overlay` into the repository."""
    with StoreWriter(replica.store) as writer:
        overlay.keep(commit, writer)
        writer.publish()
    replica.history.graph.extend([commit])


def publish_object(replica: Replica, value: codec.Object) -> Oid:
    """Store one object in its own pack, and return its oid."""
    with StoreWriter(replica.store) as writer:
        oid = writer.put(value)
        writer.publish()
    return oid


def reachable_heads(refs: Refs) -> Iterable[Oid]:
    """Yield every commit and tag object that `refs` points to: the roots for garbage collection."""
    for ref in refs.all_refs():
        yield from ref.heads
    yield from refs.tips.values()
    if refs.position.commit is not None:
        yield refs.position.commit
    yield from filter(None, refs.stage or ())
    if refs.merging is not None:
        yield from refs.merging.commits()
    yield from {commit for commit in refs.held.values() if commit is not None}
