"""Choose the branches that our own sync doesn't send, because of their conflicts.

A peer that fetches from us gets them anyway: only a private branch is hidden from others.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from pyvcs.conflicts.stop import Stop
from pyvcs.operations.follow.update_worktree import find_stop
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.sync.transfer.merge_refs import wants_of, without_tag_heads


def deferred_branches(
    replica: Replica, *, ours: Refs, theirs: Refs, stop_on_conflict: bool
) -> dict[str, Stop]:
    """Return the offered branches that differ from theirs, but must not be sent, and why."""
    deferred = {}
    for name, ref in sorted(ours.branches.items()):
        if ref.is_deleted or ref == theirs.branch(name):
            continue
        tip = ref.tip or ref.oids[0]
        if stop := find_stop(replica, name, tip, stop_on_conflict=stop_on_conflict):
            deferred[name] = stop
    return deferred


def sendable_refs(replica: Replica, *, ours: Refs, theirs: Refs, deferred: Collection[str]) -> Refs:
    """Return our offered refs without the deferred branches, and without tags that may leak them.

    While a branch is deferred, a tag is only sent if they have its commit, or get it with a branch.
    """
    if not deferred:
        return ours
    for name in deferred:
        ours = ours.with_branch(name, Ref(), None)
    store = replica.store
    heads = (head for tag in ours.tags.values() for head in tag.heads)
    tagged = {head: commit for head in heads for commit in store.commits_of([head])}
    will_have = store.commits_of(wants_of(theirs) | wants_of(replace(ours, tags={})))
    lacking = set(replica.history.missing(wants=set(tagged.values()), haves=will_have))
    return without_tag_heads(ours, {head for head, commit in tagged.items() if commit in lacking})
