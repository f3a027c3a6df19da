"""The last step of a sync: bring the working tree to the new tip of its branch.

If that tip has a conflict, the `ConflictPolicy` decides: `continue` writes the conflict files,
`stop` changes no file, and `resolve` begins a merge if your own work causes the conflict.
"""

from typing import NamedTuple

from pyvcs.conflicts.stop import stop_at_unsent
from pyvcs.errors import CannotSign, IdentityUnknown, WouldOverwrite
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.update_files.update_worktree import UP_TO_DATE, UpdateResult, update_worktree
from pyvcs.queries.renames import stored_renames
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.sync.results import wording
from pyvcs.sync.results.outcome import Refusal, StepResult, Unmerged
lazy from pyvcs.operations.merge.branches import merge_other_heads, merge_pulled
lazy from pyvcs.operations.update_files.list_held import held_warning


class FileUpdate(NamedTuple):
    """The result of updating the working tree at the end of a sync.

    `update` describes the changes. `refusal` is the error if a necessary merge couldn't start.
    """

    update: UpdateResult = UP_TO_DATE
    refusal: Refusal | None = None


def update_files(
    replica: Replica, pulled: StepResult, conflicts: ConflictPolicy, *, hold: bool
) -> FileUpdate:
    """Update the working tree to the tip of its branch after a pull.

    If `conflicts` is RESOLVE and local work conflicts with the pulled commits, start a merge for
    the user to finish instead. With `hold`, files that can't be updated are left for later.
    """
    refs = replica.refs
    branch = refs.position.branch or ""
    if conflicts is ConflictPolicy.RESOLVE and refs.merging is None:
        try:
            if update := _begin_merge(replica, pulled.of(Unmerged).get(branch)):
                return FileUpdate(update)
        except (WouldOverwrite, IdentityUnknown, CannotSign) as error:
            # The rest of the sync needs its report.
            return FileUpdate(refusal=wording.not_merged(branch, error))
    update = update_worktree(replica, conflicts, hold=hold)
    if hold and replica.refs.held.keys() - refs.held.keys():  # A watcher says it only once.
        replica.warn(held_note(replica))
    return FileUpdate(update)


def _begin_merge(replica: Replica, unmerged: Unmerged | None) -> UpdateResult | None:
    """Start a merge for the user to resolve, if local work conflicts with pulled commits.

    `unmerged` gives the conflicting remote commit if this sync found one. Otherwise, look for a
    conflict with commits that arrived earlier. Returns None if no merge is needed.
    """
    refs = replica.refs
    tip = refs.current_tip
    if not (unmerged or (tip and refs.is_behind and stop_at_unsent(replica, tip))):
        return None
    merged = merge_pulled(replica, unmerged.tip) if unmerged else merge_other_heads(replica)
    if merged is None:
        return None
    differences = commit_differences(replica.store, refs.position.commit, merged.tip)
    changed = {path: (old, new) for path, old, new in differences}
    renames = stored_renames(replica, changed)
    return UpdateResult(merged.tip, changed=changed, renames=renames, marked=merged.marked)


def held_note(replica: Replica) -> str:
    """Return a warning that lists the working tree files that couldn't be updated yet.

    Call it only if there is at least one.
    """
    return held_warning(replica)
