"""Record the last known refs of each remote, and compare local branches with them offline."""

from collections.abc import Collection, Iterable, Mapping
from contextlib import nullcontext, suppress
from dataclasses import dataclass, replace

from pyvcs.errors import Corrupt, MissingLibrary, PyvcsError, RemoteMismatch
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.git_hosts import dropped_by_host
from pyvcs.operations.remotes.pushed_branches import dropped_commits, has_rewritten
from pyvcs.operations.remotes.settings import find_remote
from pyvcs.operations.steps.heads import best_tip, choose_tip, merge_branch
from pyvcs.queries.pushed_branches import shown_pushed
from pyvcs.queries.remotes import known_states, remote_branches, upstream
from pyvcs.refs.names import REMOTES
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import Git, parse_remote
from pyvcs.state.remote_state import Negotiation, RemoteState, TagTargets


@dataclass(frozen=True, slots=True)
class AheadBehind:
    """How far a branch is ahead of and behind a remote, as of the last sync.

    `ahead` counts the commits that only the local branch has. `behind` counts those that only the
    remote has, and is None if they haven't all been fetched. `is_there` says whether the remote has
    the branch at all.
    """

    remote: str
    seen_ms: int
    is_there: bool
    ahead: int
    behind: int | None
    is_rewritten_here: bool = False
    """Whether you have rewritten your unshared branch, while the remote has the old commits."""
    is_rewritten_there: bool = False
    """Whether a forced push has rewritten the remote's branch, while you have the old commits."""
    dropped: tuple[Oid, ...] = ()
    """Local commits that a forced push removed from a git host. Syncs don't resend them."""


@dataclass(frozen=True, slots=True)
class IncompleteSync:
    """A folder or bucket remote whose last sync had to skip commits. `notes` explain why."""

    remote: str
    notes: tuple[str, ...]


def record_remote(
    replica: Replica,
    address: str,
    theirs: Refs,
    *,
    notes: Iterable[str] = (),
    negotiation: Negotiation | None = None,
    is_complete: bool = True,
    has_pushed: bool = True,
    only_named: Collection[Oid] = (),
    is_fetch: bool = False,
    names_to_push: Collection[str] | None = None,
) -> None:
    """Save `theirs` as the last known refs of the remote at `address`, updating `origin/NAME`.

    Pass `has_pushed=False` if the remote wasn't asked for its unshared (pushed) branches; their
    previous state is then kept. `only_named` are heads that the remote advertised, but that we got
    from elsewhere. They don't move `origin/NAME`.

    A push passes its `names_to_push`, and moves no other unshared branch. Otherwise your next
    `--force-with-lease` would assume that you have seen what a colleague has done to that branch.

    A full disk or a damaged object must not fail a sync or a push. But `origin/NAME` is the result
    of a fetch, so `is_fetch` raises OSError and MissingLibrary.
    """
    old = RemoteState.load(replica.backend, address) or RemoteState(0, {}, {})
    if not has_pushed:
        known = {name: Ref().moved(old.branches.get(name, ())) for name in old.pushed}
        theirs = replace(theirs, pushed=known)
    shown = shown_pushed(replica, theirs)
    pushed = {alias: Ref(theirs.pushed[name].heads) for alias, name in shown.items()}
    theirs = replace(theirs, branches={**theirs.branches, **pushed})
    # A branch that has neither heads nor deletions is one whose commits the remote has lost.
    branches = {
        name: ref.oids for name, ref in theirs.branches.items() if ref.heads or not ref.deleted
    }
    tips = {name: tip for name, tip in old.tips.items() if name in branches}
    is_git = isinstance(parse_remote(address), Git)
    # Dropped commits outlast their branch, so that no other one restores them.
    dropped = {name: oids for name, oids in old.dropped.items() if name in branches or oids}
    unseen = set() if has_pushed else set(pushed)
    if names_to_push is not None:
        unseen = (pushed.keys() & tips.keys()).difference(names_to_push)
    try:
        moved = _new_tips(replica, theirs, known=tips, only_named=only_named)
        tips |= {name: tip for name, tip in moved.items() if name not in unseen}
        if is_complete:  # Otherwise, a branch may look older than it is.
            forceable = old.branches if is_git else old.pushed
            dropped |= _dropped_since(
                replica, old, {name: tips[name] for name in tips.keys() & forceable}
            )
    except (OSError, PyvcsError) as error:
        if is_fetch and isinstance(error, OSError | MissingLibrary):
            raise
    state = RemoteState(
        seen_ms=replica.now_ms(),
        branches=branches,
        tags=tag_targets(theirs),
        notes=tuple(notes),
        negotiation=negotiation,
        is_complete=is_complete,
        tips=tips,
        pushed=frozenset(pushed),
        dropped=dropped,
    )
    with nullcontext() if is_fetch else suppress(OSError):
        state.save(replica.backend, address)


def _dropped_since(
    replica: Replica, old: RemoteState, tips: Mapping[str, Oid]
) -> dict[str, tuple[Oid, ...]]:
    """Return, for each remote branch that has moved, all commits removed by forced pushes so far.

    Recording only the old tips is not enough: `gc` may delete them while their ancestors are still
    on a local branch.
    """
    only_in = replica.shared.compare.only_in
    return {
        name: only_in([old.tips[name], *old.dropped.get(name, ())], [tips[name]])
        for name in old.tips.keys() & tips.keys()
        if old.tips[name] != tips[name]
    }


def _new_tips(
    replica: Replica, theirs: Refs, *, known: Mapping[str, Oid], only_named: Collection[Oid]
) -> dict[str, Oid]:
    """Return the new value of `origin/NAME` for each remote branch that may have moved.

    A branch is skipped unless we have sent or received all its heads. A head that the remote has
    merely advertised could be the id of one of our private commits.
    """
    moved = {
        name: ref
        for name, ref in theirs.branches.items()
        if ref.heads and ref.oids != (known.get(name),)
    }
    heads = replica.store.commits_of(oid for ref in moved.values() for oid in ref.heads)
    shared = set(replica.shared.among(heads)).difference(only_named)
    our_tips = replica.refs.tips
    tips = {}
    for name, ref in moved.items():
        if shared.issuperset(ref.heads):
            flat = merge_branch(replica, Ref(), ref).oids
            checked = best_tip(replica, flat, [our_tips.get(name), known.get(name)])
            if tip := choose_tip(replica, flat, checked, [ref.tip]):
                tips[name] = tip
    return tips


def check_related(replica: Replica, revisions: Iterable[str]) -> None:
    """Raise RemoteMismatch if a revision like `origin/main` has no common history with HEAD.

    A fetch normally rejects an unrelated project, but can't detect one before your first commit.
    """
    ours = replica.refs.position.commit
    fetched = remote_branches(replica)
    for revision in revisions:
        theirs = fetched.get(revision.removeprefix(REMOTES))
        if ours and theirs and not replica.history.merge_bases([ours], [theirs]):
            raise RemoteMismatch(
                f"{revision} has no commit in common with yours",
                hint="if they belong together anyway, add `--allow-unrelated-histories`",
            )


def tag_targets(refs: Refs) -> TagTargets:
    """Return what each tag that is not deleted points to."""
    return {name: tag.oids for name, tag in refs.tags.items() if not tag.is_deleted}


def remote_warnings(replica: Replica, name: str) -> list[str]:
    """Return warnings about a remote as of the last sync or clone: skipped files, lost commits."""
    state = RemoteState.load(replica.backend, find_remote(replica, name).state_key)
    if state is None:
        return []
    warnings = list(state.notes)
    lost_branches = [branch for branch, heads in state.branches.items() if not heads]
    if lost_branches:
        warnings.append(lost_there(lost_branches))
    return warnings


def lost_there(names: Iterable[str]) -> str:
    """Return the warning that a remote has lost commits of these branches or tags."""
    return (
        f"the other side had lost commits of {', '.join(names)}: a sync from a replica that has"
        " them restores them, or `pyvcs fsck --repair --from REPOSITORY` there"
    )


def compare_with_remotes(replica: Replica, branch: str, ours: tuple[Oid, ...]) -> list[AheadBehind]:
    """Return how far a branch is ahead of and behind each known remote, sorted by name.

    An unshared branch is only compared with its upstream.
    """
    is_shared = branch not in replica.refs.unshared
    comparisons = []
    for name, state in known_states(replica).items():
        if not is_shared and name != upstream(replica, branch):
            continue
        comparison = _compare(replica, name, state, branch, ours)
        if not is_shared:
            comparison = _with_rewrites(replica, comparison, state, branch)
        elif comparison.is_there and isinstance(find_remote(replica, name), Git):
            dropped = dropped_by_host(replica, ours=ours, theirs=state.branches[branch])
            comparison = replace(comparison, dropped=tuple(dropped))
        if not state.is_complete:  # The skipped commits may be on any branch.
            comparison = replace(comparison, behind=None)
        comparisons.append(comparison)
    return comparisons


def _with_rewrites(
    replica: Replica, comparison: AheadBehind, remote: RemoteState, branch: str
) -> AheadBehind:
    if comparison.behind and branch in remote.pushed:
        with suppress(Corrupt):  # A status must work without an operation log, too.
            if has_rewritten(replica, branch, remote.branches[branch]):
                return replace(comparison, is_rewritten_here=True)
    dropped = dropped_commits(replica, remote, branch, ours=replica.refs.branch(branch).oids)
    return replace(comparison, is_rewritten_there=bool(dropped))


def has_unsent_commits(replica: Replica, remote: str) -> bool:
    """Return whether a shared branch has commits that a remote lacked at the last sync."""
    state = RemoteState.load(replica.backend, find_remote(replica, remote).state_key)
    refs = replica.refs
    if state is None:
        return bool(refs.shared_heads())
    return any(
        _compare(replica, remote, state, branch, refs.shared(branch).oids).ahead > 0
        for branch in refs.branches
    )


def incomplete_syncs(replica: Replica) -> list[IncompleteSync]:
    """Return the remotes whose last sync had to skip commits, sorted by name."""
    states = known_states(replica).items()
    return [IncompleteSync(name, state.notes) for name, state in states if not state.is_complete]


def _compare(
    replica: Replica, name: str, remote: RemoteState, branch: str, ours: tuple[Oid, ...]
) -> AheadBehind:
    theirs = remote.branches.get(branch)
    if theirs == ours:
        return AheadBehind(name, remote.seen_ms, is_there=True, ahead=0, behind=0)
    if not theirs:  # It lacks the branch, but its other branches may have some of the commits.
        heads = {oid for oids in remote.branches.values() for oid in oids}
        ahead = _count(replica, ours, heads)
        return AheadBehind(name, remote.seen_ms, is_there=False, ahead=ahead, behind=0)
    here = {oid for oid in theirs if replica.store.has(oid)}
    behind = _count(replica, theirs, ours) if len(here) == len(theirs) else None
    ahead = _count(replica, ours, here)
    return AheadBehind(name, remote.seen_ms, is_there=True, ahead=ahead, behind=behind)


def _count(replica: Replica, wants: tuple[Oid, ...], haves: set[Oid] | tuple[Oid, ...]) -> int:
    """Count the commits reachable from `wants` but not from `haves`, except automatic merges."""
    known = [oid for oid in haves if replica.store.has(oid)]
    missing = replica.history.missing(wants=wants, haves=known)
    return sum(1 for oid in missing if not replica.history.graph.is_automatic(oid))
