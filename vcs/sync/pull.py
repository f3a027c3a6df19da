"""Pull: after a fetch, merge a remote's branch into the current one, or rebase onto it.

`plan_pull` decides which, so that the caller can run a hook before any branch moves.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from pyvcs.errors import Refused
from pyvcs.objects.oid import Oid
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.merge.outcome import MergeOutcome
from pyvcs.operations.remotes.git_hosts import dropped_by_host
from pyvcs.operations.remotes.pushed_branches import dropped_commits
from pyvcs.queries.commit_files import some_commits
from pyvcs.queries.remotes import DEFAULT_REMOTE, upstream
from pyvcs.refs.names import REMOTES
from pyvcs.replica import Replica
from pyvcs.state.remote import Git, Remote
from pyvcs.state.remote_state import RemoteState
from pyvcs.sync.fetch import fetched_tip
lazy from pyvcs.operations.rewrite.pick import Picks
lazy from pyvcs.operations.rewrite.rebase import rebase


@dataclass(frozen=True, slots=True, kw_only=True)
class PullPlan:
    """What a pull will do. Pass it to `pull_by_rebase` if `is_rebase`, or else `pull_by_merge`."""

    name: str
    """The fetched branch as messages call it, such as `origin/main`."""
    revision: str
    """Its tip, in a form that no local branch or tag can hide."""
    is_rebase: bool
    ff_only: bool
    dropped: tuple[Oid, ...]
    """Our commits that a forced push has removed there. The rebase leaves them out."""


def plan_pull(
    replica: Replica, remote: Remote, branch: str | None, *, rebase: bool | None, ff_only: bool
) -> PullPlan:
    """Decide how to take a fetched branch, by default the one named like the current branch.

    If `rebase` is None, the setting pull.rebase decides. Raises NotFound if the remote lacks the
    branch. Raises Refused if there is no default, or if a merge would bring back dropped commits.
    """
    if rebase is None:
        rebase = replica.config.get("pull.rebase") is True
    may_rebase = rebase and not ff_only
    branch = branch or _branch_to_pull(replica)
    tip = fetched_tip(replica, remote, branch)
    name = f"{remote.name}/{branch}" if remote.name else f"{branch} of {remote.address}"
    dropped = _dropped_there(replica, remote, branch)
    if dropped and not may_rebase:
        raise _rewritten(replica, name, tip, dropped)
    return PullPlan(
        name=name,
        revision=REMOTES + name if remote.name else str(tip),
        is_rebase=may_rebase and replica.refs.position.commit is not None,
        ff_only=ff_only,
        dropped=tuple(dropped),
    )


def pull_by_merge(replica: Replica, plan: PullPlan, *, autostash: bool = False) -> MergeOutcome:
    """Merge the fetched branch, with markers for conflicts. Raises the errors of `merge`."""
    return merge(
        replica,
        plan.revision,
        message=f"Merge {plan.name} into {replica.refs.position.branch or 'HEAD'}",
        markers=True,
        fast_forward="only" if plan.ff_only else "if-possible",
        autostash=autostash,
    )


def pull_by_rebase(replica: Replica, plan: PullPlan) -> Picks:
    """Put our unsent commits on top of the fetched branch. Raises the errors of `rebase`."""
    return rebase(replica, plan.revision, without=plan.dropped)


def _branch_to_pull(replica: Replica) -> str:
    refs = replica.refs
    hint = f"name the branch to pull, as in `pyvcs pull {DEFAULT_REMOTE} main`"
    branch = refs.require_branch(hint=hint)
    if branch in refs.unshared and not upstream(replica, branch):  # Theirs may be other work.
        raise Refused(f"{branch} is private, so no remote has it", hint=hint)
    return branch


def _dropped_there(replica: Replica, remote: Remote, branch: str) -> list[Oid]:
    """Return the commits of the current branch that a forced push has taken off theirs."""
    refs = replica.refs
    ours = refs.branch(refs.position.branch or "").oids
    state = RemoteState.load(replica.backend, remote.state_key)
    if (
        isinstance(remote, Git)
        and state
        and state.shares(branch)
        and branch == refs.position.branch
    ):
        return dropped_by_host(replica, ours=ours, theirs=state.branches[branch])
    return dropped_commits(replica, state, branch, ours=ours)


def _rewritten(replica: Replica, name: str, tip: Oid, dropped: Sequence[Oid]) -> Refused:
    # A restored backup looks the same, so only a person can say whether these commits should go.
    return Refused(
        f"{name} was rewritten, and no longer has: {some_commits(replica, dropped)}",
        hint="`pyvcs pull --rebase` gets the new version, with your other commits on top;"
        f" `pyvcs merge {tip.short()}` and `pyvcs push -f` keep both versions",
    )
