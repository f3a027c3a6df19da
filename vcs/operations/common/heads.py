"""Compute the heads and the tip of a branch, and publish the objects that they need."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from shlex import quote

from pyvcs.errors import Refused
from pyvcs.history.remerge import record_verified
from pyvcs.merge.canonical import best_merge, canonical_merge, flatten
from pyvcs.merge.engine import is_reproducible
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.refs.ref import MAX_DELETED, Ref, Refs
from pyvcs.replica import Replica

MAX_NAMED = 64
"""Commits of a deleted branch that its deletion lists, at most."""


def with_heads(replica: Replica, refs: Refs, branch: str, heads: Collection[Oid]) -> Refs:
    """Return `refs` with new heads for a branch, and their canonical merge as its tip.

    Canonical merges among the heads are replaced by their parents first. If one of them is better
    than the merge that this replica computes, it stays the tip.
    """
    moved = refs.branch(branch).moved(_flattened(replica, heads))
    return with_ref(replica, refs, branch, moved, merges=heads)


def rewritten(replica: Replica, refs: Refs, branch: str, heads: Collection[Oid]) -> Refs:
    """Return `refs` with new heads for a branch, which need not descend from the old ones.

    Raises Refused if the branch loses a commit that another replica has had on it. The commits that
    leave get no tombstone, so a rewrite never removes anything from another replica.
    """
    replica.shared.check_rewrite(branch, old=refs.shared(branch), new_heads=heads)
    return with_heads(replica, refs, branch, heads)


def with_branch_reset(replica: Replica, refs: Refs, branch: str, target: Oid) -> Refs:
    """Return `refs` with a branch moved to a commit that a person has chosen.

    Raises Refused as `rewritten` does, and if the current branch would lose commits that aren't
    checked out yet. For example, `HEAD~1` must not also drop what a program has saved after HEAD.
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
    """Return `refs` with a branch deleted. An unshared one leaves no trace.

    The deletion lists the newest commits that only this branch has, and their parents, because a
    replica with an older state of the branch may never receive the newer commits.
    Raises Refused if the branch has more heads than a deletion can list.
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
    """Return a branch with these heads added, so that no known deletion removes them again."""
    here = _commits_here(replica, {*ref.heads, *heads})
    return ref.restored({*_flattened(replica, here), *(ref.heads.keys() - here)})


def renamed(replica: Replica, refs: Refs, old: str, new: str) -> Refs:
    """Return `refs` with a branch under an unused name. It stays shared or not, and current."""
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
    """Return `refs` with an unshared branch shared, which supersedes deletions of its name."""
    ref = refs.branch(branch)
    shared = refs.with_branch(branch, ref.restored(ref.heads), refs.tips[branch])
    return replace(shared, unshared=refs.unshared - {branch})


def with_ref(
    replica: Replica, refs: Refs, branch: str, ref: Ref, *, merges: Iterable[Oid] = ()
) -> Refs:
    """Return `refs` with a new ref for a branch, and its tip. The heads must be flattened.

    On a server, heads that merge cleanly are replaced by their server merge first. The tip that
    came with `ref`, or any of `merges`, is used if it is a better merge of the heads.

    A server with a check keeps no deletion that could take effect later, unseen by the check.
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
    """Return whether a deleted commit that we lack may turn out to descend from a head."""
    if ref.is_deleted:
        return False
    first_epoch = min(ref.heads.values())
    in_effect = (oid for oid, epoch in ref.deleted.items() if epoch >= first_epoch)
    return not all(map(replica.store.has, in_effect))


def _with_server_merge(replica: Replica, ref: Ref) -> Ref:
    """Return the ref with its heads replaced by their server merge, if they have one."""
    # Most commands have one head, and needn't load the engine.
    from pyvcs.history.virtual_base_cache import VirtualBaseCache
    from pyvcs.merge.server_merge import server_merge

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
    """Merge the heads that two replicas have of a branch, without ancestors and deleted ones.

    Commits that are not in the store stay as they are. Of their tips, the better one stays, if it
    is a merge of the resulting heads.
    """
    if ours == theirs:
        return ours
    joined = _merge_heads(replica, ours, theirs)
    return replace(joined, tip=best_tip(replica, joined.oids, [ours.tip, theirs.tip]))


def best_tip(replica: Replica, heads: Collection[Oid], tips: Iterable[Oid | None]) -> Oid | None:
    """Return the best of these tips that is here and is a merge of the heads, or None."""
    if len(heads) < 2:
        return None
    stored_tips = _commits_here(replica, filter(None, tips))
    if not stored_tips or len(_commits_here(replica, heads)) < len(heads):
        return None
    return best_merge(replica.store, heads, stored_tips)


def _merge_heads(replica: Replica, ours: Ref, theirs: Ref) -> Ref:
    """Join two refs, and drop the heads that are ancestors of others."""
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
    """Return a ref of another replica, with canonical merges replaced by the heads behind them.

    The heads of a correct replica never contain any.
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
    """Replace canonical merges by the commits that they merge, and drop ancestors of others."""
    if not any(map(replica.history.graph.is_automatic, heads)):
        return replica.history.heads(set(heads))
    return flatten(replica.store, replica.history, heads)


def choose_tip(
    replica: Replica,
    heads: tuple[Oid, ...],
    current_tip: Oid | None,
    candidates: Collection[Oid | None],
) -> Oid | None:
    """Return the tip of flattened heads: their best merge if there are several, None for none.

    Our own merge competes with the `current_tip`, and with the `candidates` of other replicas.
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
    """Store the canonical merge of flattened heads, and return it; or the only head."""
    if len(heads) == 1:
        return heads[0]
    # Most commands have one head, and needn't load the engine.
    from pyvcs.history.virtual_base_cache import VirtualBaseCache

    overlay = OverlayStore(replica.store)
    virtual_bases = VirtualBaseCache(replica.backend, overlay)
    merge = canonical_merge(overlay, replica.history, heads, virtual_bases=virtual_bases)
    publish(replica, overlay, merge)
    if not overlay.commit(merge).missed:
        record_verified(replica.backend, merge)
    virtual_bases.save(replica.store.has)
    return merge


def publish(replica: Replica, overlay: OverlayStore, commit: Oid) -> None:
    """Store a commit of an overlay with the objects it needs, and add it to the commit graph."""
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
    """Yield every commit and tag that the refs name. `gc` keeps all that they reach."""
    for ref in refs.all_refs():
        yield from ref.heads
    yield from refs.tips.values()
    if refs.position.commit is not None:
        yield refs.position.commit
    yield from filter(None, refs.stage or ())
    if refs.merging is not None:
        yield from refs.merging.commits()
    yield from {commit for commit in refs.held.values() if commit is not None}
