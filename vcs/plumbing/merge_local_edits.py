"""Merge uncommitted edits with the commit that the working tree moves to, as `hg update` does.

An uncommitted edit can't have a stored conflict. So either all edited files merge cleanly, and stay
uncommitted on top of the new commit, or nothing changes.
"""

from __future__ import annotations

from pyvcs.merge.tree.side import MAX_MERGE_BYTES
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.draft import Draft
from pyvcs.objects.store.tree_files import Difference
from pyvcs.refs.operation_log import NO_FILES, FileChanges
from pyvcs.replica import Replica
from pyvcs.worktree.checkout import CheckoutPlan, conflicted_paths, plan_checkout
from pyvcs.worktree.merge_edit import merge_edit
from pyvcs.worktree.replace_files import Replacement
from pyvcs.worktree.stat_cache import StatCache


def plan_edit_merge(
    replica: Replica, cache: StatCache, to: Oid, known: FileChanges = NO_FILES
) -> CheckoutPlan:
    """Plan how to update the working tree from the commit of the cache to `to`, with all edits.

    `known` has files that an earlier merge replaced, with the results. They are replaced again.

    Idea.        Only files that differ between the two commits matter. If a file is equal to one of
                 them, check out the new version. Otherwise it is an edit: merge it by the usual
                 rules, with the old commit as the base and the new one as theirs.
    Result.      `in_the_way` has each edit that would be in conflict: both changed the same place,
                 one deleted the file and the other changed it, it is over 64 MiB, or it has a
                 recorded conflict, which only a commit can resolve.
    Cost.        Linear in the differences of the two commits. Keeps their edited files in memory.
    """
    draft, worktree = Draft(replica.store), replica.worktree
    conflicted = conflicted_paths(draft, cache.commit) | conflicted_paths(draft, to)

    def merged_edit(difference: Difference) -> Replacement | None:
        path, before, after = difference
        found = worktree.look(path)
        if found is None or after is None or path in conflicted:
            return None
        if found.stat.size > MAX_MERGE_BYTES:
            return None
        edited = found.mode, draft.put(worktree.content(found))
        merged = merge_edit(draft, path, base=before, ours=edited, theirs=after)
        return None if merged is None else Replacement(path, found, edited, merged)

    return plan_checkout(draft, worktree, cache, to, merged_edit, known)
