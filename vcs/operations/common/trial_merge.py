"""Merge commits in memory, so that the caller can inspect the result before committing it."""

from __future__ import annotations

from dataclasses import dataclass

from pyvcs.history.virtual_base_cache import VirtualBaseCache
from pyvcs.identity import Identity
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.canonical import MAX_HEADS
from pyvcs.merge.virtual_bases import merge_commits
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.common.heads import publish
from pyvcs.operations.common.new_commit import CommitInfo, new_commit
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class TrialMerge:
    """An uncommitted merge of `parents`. Its `tree` exists only in memory, in `objects`."""

    parents: tuple[Oid, ...]
    tree: Oid
    objects: OverlayStore


def trial_merge(replica: Replica, parents: tuple[Oid, ...]) -> TrialMerge:
    """Merge commits in memory. The tree doesn't depend on their order, or on who merges them."""
    objects = OverlayStore(replica.store)
    cache = VirtualBaseCache(replica.backend, objects)
    merged = merge_commits(objects, replica.history, sorted(parents), virtual_bases=cache)
    cache.save(replica.store.has)
    replica.assumptions.remember(parents, merged.assumed)
    return TrialMerge(parents, merged.tree, objects)


def assumed_by(replica: Replica, commit: Oid) -> tuple[Assumption, ...]:
    """Return what the merge of a commit's parents assumes. Merge them again if that is unknown."""
    parents = sorted(replica.store.commit(commit).parents)[:MAX_HEADS]
    known = replica.assumptions.get(parents) if len(parents) > 1 else ()
    if known is not None:
        return known
    return merge_commits(OverlayStore(replica.store), replica.history, parents).assumed


def commit_trial(replica: Replica, trial: TrialMerge, info: CommitInfo) -> Oid:
    """Store an in-memory merge as a commit, and return its id. No branch moves."""
    oid = trial.objects.put(new_commit(replica, info, trial.tree))
    publish(replica, trial.objects, oid)
    return oid


def commit_merge(replica: Replica, trial: TrialMerge, message: str, author: Identity | None) -> Oid:
    """Store an in-memory merge as a commit by `author`, by default the configured user."""
    info = CommitInfo(trial.parents, message, author or replica.identity())
    return commit_trial(replica, trial, info)
