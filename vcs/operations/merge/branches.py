"""Merge branches or commits into the current branch, as `pyvcs merge topic` does.

`_merge` has the steps, all in one transaction:

    1. Find the parents: your tip, and the named commits.
    2. Merge their trees in memory, and store a merge commit (steps/trial_merge.py), unless one
       parent contains all others.
    3. Move the branch to the result, and check it out (`Transaction.move_head`). If an interactive
       merge has conflicts, the branch waits for their resolution (steps/merge_in_progress.py).

outcome.py then writes markers and runs the checks. For `pyvcs merge` without
arguments, see own_heads.py.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Literal

from pyvcs.conflicts.ours.note_sides import note_merge
from pyvcs.conflicts.stop import new_conflicts
from pyvcs.errors import Refused
from pyvcs.identity import Identity
from pyvcs.merge.heads.canonical_merge import MAX_HEADS, flatten
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import warn_of_private_commits
from pyvcs.operations.merge.outcome import (
    MergeKind,
    MergeOutcome,
    checked,
    with_new_conflicts_marked,
)
from pyvcs.operations.merge.own_heads import on_no_branch, update_to_tip
from pyvcs.operations.steps.heads import publish_merge, with_heads
from pyvcs.operations.steps.merge_in_progress import begin, check_nothing_edited
from pyvcs.operations.steps.trial_merge import commit_merge, trial_merge
from pyvcs.queries.id_in_git import id_for_message
from pyvcs.queries.revision import Revision, resolve_revision, revision_text
from pyvcs.refs.names import branch_named, full_name
from pyvcs.refs.operation_log import LoggedCommand, OperationKind
from pyvcs.refs.ref import Merging, Position, Refs
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy, configured_policy
from pyvcs.transaction import Transaction, transaction

type FastForward = Literal["only", "never", "if-possible"] | None
"""git's --ff-only, --no-ff and --ff. With None, a merge fast-forwards unless it has a message."""


@dataclass(frozen=True, slots=True)
class _Request:
    """The arguments of a call to `merge`.

    With `stops_at_conflict`, a conflict pauses the merge, as in git, instead of being committed.
    """

    others: Sequence[str]
    message: str | None
    author: Identity | None
    fast_forward: FastForward
    stops_at_conflict: bool
    autostash: bool = False

    @property
    def command(self) -> str:
        """The text for the operation log."""
        return " ".join(("merge", *self.others))

    @property
    def wants_commit(self) -> bool:
        """Whether to make a merge commit even if a fast-forward is possible."""
        if self.fast_forward is None:
            return self.message is not None
        return self.fast_forward == "never"


def merge(
    replica: Replica,
    other: Revision,
    *more: Revision,
    message: str | None = None,
    author: Identity | None = None,
    markers: bool = False,
    fast_forward: FastForward = None,
    autostash: bool = False,
) -> MergeOutcome:
    """Merge branches or commits into the current branch or a detached HEAD.

    Creates a merge commit by `author`, whose first parent is the old tip. Without a `message`, it
    fast-forwards if possible.

    By default, conflicts are recorded in the merge commit, for a later commit to resolve. Pass
    `markers` for interactive use: conflicted files then get conflict markers, and the merge pauses
    as in git, unless `sync.conflicts` is `continue`. A fast-forward writes no markers. With
    `autostash`, every uncommitted edit is in the way of a pause, as for a rebase.

    Returns the kind of the merge, the new tip, and its conflicts. Before anything changes, this
    raises RevisionUnknown for an unknown name, Refused if a merge is in progress, WouldOverwrite if
    an uncommitted edit is in the way, and IdentityUnknown if the commit would have no author.
    """
    others = [revision_text("a revision", revision) for revision in (other, *more)]
    is_by_hand = markers and replica.has_worktree
    stops = is_by_hand and configured_policy(replica.config) is not ConflictPolicy.CONTINUE
    request = _Request(others, message, author, fast_forward, stops, autostash)
    with replica.ref_store.one_command():
        outcome = _merge(replica, request, OperationKind.MERGE)
        # After a fast-forward, all conflicts are other people's, and a job may read the files.
        if is_by_hand and outcome.conflicts and outcome.kind is not MergeKind.FAST_FORWARD:
            outcome = with_new_conflicts_marked(replica, outcome)
    return checked(replica, outcome)


def _merge(replica: Replica, request: _Request, log_as: OperationKind) -> MergeOutcome:
    """Commit the merge, and update the files and the refs."""
    with transaction(replica, "merge") as tx:
        refs = tx.refs
        ours = _our_tip(refs)
        theirs = [oid for name in request.others for oid in _heads_of(replica, refs, name)]
        if ours is not None and _contains_all(replica, ours, theirs):
            return _already_merged(replica, tx, request, ours)

        parents = _merge_parents(replica, refs, ours, request.others)
        kind, commit = _join(replica, request, parents, into=refs.position.branch or "HEAD")
        # No ref changes yet. A draft needs `moved` only for the warning at the end.
        moved, tip = _advance(replica, refs, theirs if commit is None else [*theirs, commit])

        if commit is not None and request.stops_at_conflict and new_conflicts(replica, commit):
            if request.autostash:
                check_nothing_edited(replica)
            outcome = _begin(replica, tx, commit, request.command)
        else:
            here = refs.position
            logged = LoggedCommand(request.command, log_as)
            edits = tx.move_head(moved, Position(here.branch, tip), logged)
            note_merge(
                replica, ours=ours, theirs=theirs, before=here.commit, after=tip, edits=edits
            )
            outcome = MergeOutcome.at(replica, kind, before=ours, tip=tip)
    if branch := refs.position.branch:
        warn_of_private_commits(replica, branch, before=refs, after=moved, named=request.others)
    return outcome


def _our_tip(refs: Refs) -> Oid | None:
    """Return the commit to merge into, or None if the current branch has no commits yet."""
    if refs.position.branch is not None:
        return refs.tips.get(refs.position.branch)
    if refs.position.commit is None:
        raise on_no_branch()
    return refs.position.commit


def _heads_of(replica: Replica, refs: Refs, revision: str) -> tuple[Oid, ...]:
    """Resolve a revision to its commit. For a branch, return its heads as well as its tip."""
    commit = resolve_revision(replica, refs, revision)
    branch = branch_named(refs, revision)
    if branch is None:
        return (commit,)
    return (*refs.branch(branch).oids, commit)


def _contains_all(replica: Replica, tip: Oid, commits: Collection[Oid]) -> bool:
    """Return whether all `commits` are already merged into `tip`.

    An automatic merge has no changes of its own, so it counts as merged if its parents are.
    """
    heads = flatten(replica.store, replica.history, commits)
    return all(replica.history.is_ancestor(head, tip) for head in heads)


def _already_merged(replica: Replica, tx: Transaction, request: _Request, tip: Oid) -> MergeOutcome:
    """Handle a merge with nothing new to merge: just update the working tree if it is outdated."""
    if branch := tx.refs.position.branch:
        return update_to_tip(
            replica, tx, branch, request.command, author=request.author, merge_edits=False
        )
    return MergeOutcome.at(replica, MergeKind.UP_TO_DATE, before=tip, tip=tip)


def _merge_parents(
    replica: Replica, refs: Refs, ours: Oid | None, others: Sequence[str]
) -> tuple[Oid, ...]:
    """Return the parents for a merge commit: `ours`, then the commits of `others`.

    A commit of `others` is omitted if it is an ancestor of another parent.
    """
    first = () if ours is None else (ours,)
    named = dict.fromkeys(resolve_revision(replica, refs, revision) for revision in others)
    heads = replica.history.heads({*first, *named})
    return (*first, *(oid for oid in named if oid in heads and oid != ours))


def _join(
    replica: Replica, request: _Request, parents: tuple[Oid, ...], *, into: str
) -> tuple[MergeKind, Oid | None]:
    """Decide how to merge `parents`, and return the kind of merge and the new merge commit.

    The commit is None for a fast-forward.
    """
    is_ahead = any(_contains_all(replica, parent, parents) for parent in parents)
    if len(parents) == 1 or (is_ahead and not request.wants_commit):
        return MergeKind.FAST_FORWARD, None
    if request.fast_forward == "only":
        raise Refused(f"cannot fast-forward {into}: the histories have diverged")
    trial = trial_merge(replica, parents)
    names = (_name_for_message(replica, revision) for revision in request.others)
    message = request.message or f"Merge {', '.join(names)} into {into}"
    return MergeKind.AUTHORED, commit_merge(replica, trial, message, request.author)


def _name_for_message(replica: Replica, revision: str) -> str:
    """Return how to refer to `revision` in a merge message.

    A name is kept as typed. A commit id is translated to its git id, if a remote is a git host.
    """
    commit = resolve_revision(replica, replica.refs, revision)
    if full_name(replica.refs, revision) is None and str(commit).startswith(revision):
        return id_for_message(replica, commit)[: len(revision)]
    return revision


def _advance(replica: Replica, refs: Refs, commits: Collection[Oid]) -> tuple[Refs, Oid]:
    """Add `commits` to the current branch, and return the new refs and the tip to check out.

    The tip is the commit that contains all the others, or else their automatic merge. If HEAD is
    detached, the refs stay as they are.
    """
    if branch := refs.position.branch:
        moved = with_heads(replica, refs, branch, {*refs.branch(branch).oids, *commits})
        return moved, moved.tips[branch]
    assert refs.position.commit is not None
    newest = replica.history.heads({refs.position.commit, *commits})
    if len(newest) == 1:
        return refs, newest[0]
    return refs, publish_merge(replica, flatten(replica.store, replica.history, newest))


def _begin(replica: Replica, tx: Transaction, draft: Oid, command: str) -> MergeOutcome:
    """Check out the conflicted merge commit `draft` for the user to resolve. No branch moves."""
    ours, *theirs = replica.store.commit(draft).parents
    merging = Merging("merge", before=tx.refs.position.commit or ours, draft=draft)
    begin(replica, tx, merging, command, ours=ours, theirs=theirs)
    return MergeOutcome.at(replica, MergeKind.IN_PROGRESS, before=ours, tip=draft)


# -- the merges that `pyvcs sync` begins -----------------------------------------------------------


def merge_pulled(replica: Replica, theirs: Oid) -> MergeOutcome:
    """Merge a remote's tip of the current branch, after `pyvcs sync` found that it conflicts.

    The merge pauses for the user to resolve the conflict. See `merge` for the result and errors.
    """
    message = concurrent_merge_message(replica.refs.position.branch)
    request = _Request([str(theirs)], message, None, "if-possible", stops_at_conflict=True)
    # If the merge is clean after all, `undo` must know that it has brought the commits of others.
    merged = _merge(replica, request, OperationKind.SYNC)
    return checked(replica, with_new_conflicts_marked(replica, merged))


def merge_other_heads(replica: Replica) -> MergeOutcome | None:
    """Start an interactive merge if HEAD conflicts with concurrent commits on the same branch.

    This happens when you commit after a sync has moved the branch without updating your files.
    Returns None, and changes nothing, if there is no conflict, or if HEAD is not one of the
    branch's heads. See `merge` for the errors.
    """
    with transaction(replica, "merge") as tx:
        branch, ours = tx.refs.position.branch, tx.refs.position.commit
        heads = tx.refs.branch(branch or "").oids
        if ours is None or ours not in heads or not 1 < len(heads) <= MAX_HEADS:
            return None
        theirs = publish_merge(replica, tuple(head for head in heads if head != ours))
        trial = trial_merge(replica, (ours, theirs))
        draft = commit_merge(replica, trial, concurrent_merge_message(branch), None)
        if not new_conflicts(replica, draft):
            return None
        merged = _begin(replica, tx, draft, "merge")
    return checked(replica, with_new_conflicts_marked(replica, merged))


def concurrent_merge_message(branch: str | None) -> str:
    """Return the default commit message for merging concurrent commits on the same branch."""
    return f"Merge concurrent changes on {branch or 'no branch'}"
