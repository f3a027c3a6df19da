"""Merge commits in memory, so that the caller can inspect the result before committing it."""

from dataclasses import dataclass

from pyvcs.history.virtual_base_cache import VirtualBaseCache
from pyvcs.identity import Identity
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.heads.virtual_bases import merge_commits
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.steps.heads import publish, published_merge
from pyvcs.operations.steps.new_commit import CommitInfo, new_commit
from pyvcs.queries.assumed import assumed_by, cache_assumed
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class TrialMerge:
    """An uncommitted merge of `parents`. Its `tree` may exist only in memory, in `objects`."""

    parents: tuple[Oid, ...]
    tree: Oid
    objects: OverlayStore
    assumed: tuple[Assumption, ...]


def trial_merge(replica: Replica, parents: tuple[Oid, ...]) -> TrialMerge:
    """Merge commits in memory. The tree doesn't depend on their order, or on who merges them."""
    objects = OverlayStore(replica.store)
    if merge := published_merge(replica, parents):  # as when a sync has just found a conflict
        return TrialMerge(parents, objects.commit(merge).tree, objects, assumed_by(replica, merge))
    cache = VirtualBaseCache(replica.backend, objects)
    merged = merge_commits(objects, replica.history, sorted(parents), virtual_bases=cache)
    cache.save(replica.store.has)
    return TrialMerge(parents, merged.tree, objects, merged.assumed)


def commit_trial(replica: Replica, trial: TrialMerge, info: CommitInfo) -> Oid:
    """Store an in-memory merge as a commit, and return its id. No branch moves."""
    oid = trial.objects.put(new_commit(replica, info, trial.tree, unstored=trial.objects))
    publish(replica, trial.objects, oid)
    cache_assumed(replica, oid, trial.assumed)
    return oid


def commit_merge(replica: Replica, trial: TrialMerge, message: str, author: Identity | None) -> Oid:
    """Store an in-memory merge as a commit by `author`, by default the configured user.

    If the transaction goes on to commit, the user is told what the merge has assumed.
    """
    info = CommitInfo(trial.parents, message, author or replica.identity())
    merge = commit_trial(replica, trial, info)
    replica.note_assumed(trial.assumed, merge=merge)
    return merge
