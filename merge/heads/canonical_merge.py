"""Canonical merge: a merge commit computed from a set of heads alone."""

from collections.abc import Callable, Collection, Iterable

from pyvcs.merge.engine_version import ENGINE
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
lazy from pyvcs.merge.assumptions import Assumption
lazy from pyvcs.merge.heads.virtual_bases import History, VirtualBases, merge_commits
lazy from pyvcs.merge.tree.side import MergeStore

MAX_HEADS = 100
"""The most heads that a canonical merge combines."""

MESSAGE = "Merge of concurrent heads\n"


def flatten(objects: ObjectReader, history: History, heads: Collection[Oid]) -> tuple[Oid, ...]:
    """Return the real heads behind `heads`, sorted: canonical merges are replaced by their parents.

    Idea.        Replace each canonical merge by its parents until none is left, then drop every
                 commit that is an ancestor of another. Merges of other engines are replaced, too,
                 so the heads of a branch never depend on who merged them.
    Result.      The same for all sets of heads that merge the same commits. So replicas that merge
                 at the same time never merge each other's merges.
    Cost.        Linear in the canonical merges it replaces, plus one walk for the ancestors.
    """
    real: set[Oid] = set()
    waiting, seen = list(heads), set(heads)
    while waiting:
        oid = waiting.pop()
        commit = objects.commit(oid)
        if commit.is_canonical:
            waiting += set(commit.parents) - seen
            seen.update(commit.parents)
        else:
            real.add(oid)
    return history.heads(real)


def merged_heads(objects: ObjectReader, heads: Collection[Oid]) -> tuple[Oid, ...]:
    """Return the sorted heads that the tip of a branch merges: all, or the MAX_HEADS oldest.

    It takes the oldest so that the tip doesn't change when others push more heads.
    """
    if len(heads) <= MAX_HEADS:
        return tuple(sorted(heads))
    oldest = sorted(heads, key=lambda oid: (objects.commit(oid).clock, oid))
    return tuple(sorted(oldest[:MAX_HEADS]))


def canonical_merge(
    objects: MergeStore,
    history: History,
    heads: Collection[Oid],
    *,
    virtual_bases: VirtualBases | None = None,
    on_assumed: Callable[[Oid, tuple[Assumption, ...]], None] | None = None,
) -> Oid:
    """Return the tip of a branch with these heads: its only head, or their canonical merge.

    Idea.        Flatten the heads and sort them by oid. Merge the first two, then merge the result
                 with each further head, always with the merge bases of the two as the base.
    Invariant.   The result depends only on the heads, not on clocks, names, settings or the order
                 in which commits arrived. Equal heads give equal bytes on every replica with this
                 engine. For the others, see `best_merge`.
    Cost.        One merge of trees for each head and each virtual base. If replicas edit at the
                 same time again and again, each merge needs a new virtual base over the older ones;
                 only those are computed that neither the history nor `virtual_bases` has.
    Result.      The oid of a commit, which is in `objects`. If it is a merge, `on_assumed` gets
                 it, together with what the merge has assumed.
    Source.      Virtual bases: git merge-recursive. docs/internals/ideas.md explains why heads are
                 flattened.
    """
    real = merged_heads(objects, flatten(objects, history, heads))
    if len(real) == 1:
        return real[0]
    merged = merge_commits(objects, history, real, virtual_bases=virtual_bases)
    parents = [objects.commit(oid) for oid in real]
    latest = max(parent.committed for parent in parents)
    merge = objects.put(
        Commit(
            tree=merged.tree,
            parents=real,
            message=MESSAGE,
            authored=latest,
            committed=latest,
            clock=max(parent.clock for parent in parents),
            engine=ENGINE,
        )
    )
    if on_assumed:
        on_assumed(merge, merged.assumed)
    return merge


def best_merge(objects: ObjectReader, heads: Collection[Oid], merges: Iterable[Oid]) -> Oid | None:
    """Return the canonical merge of exactly these flattened heads that has the highest rank.

    Idea.        Replicas with other engines compute different merges. Each offers its tip beside
                 the heads. The rank is the engine, then the oid. Up to 0.10.0, a merge could have
                 `missed` blobs, and then ranks below the others of its engine.
    Invariant.   The heads never change, and the result is a maximum. So no order of syncs can loop.
                 If the better merge became a head, replicas in a ring could merge for ever.
    Result.      One of `merges`, which must be commits; None if none is a merge of these heads.
    """
    parents = merged_heads(objects, heads)
    commits = [objects.commit(oid) for oid in parents]
    latest_time = max(commit.committed for commit in commits)
    latest_clock = max(commit.clock for commit in commits)
    ranks = {}
    for oid in merges:
        merge = objects.commit(oid)
        is_dated_by_heads = merge.committed == latest_time and merge.clock == latest_clock
        if merge.engine is not None and merge.parents == parents and is_dated_by_heads:
            ranks[oid] = merge.engine, -merge.missed, oid
    return max(ranks, key=lambda oid: ranks[oid], default=None)
