"""Check that fetch, pull and push do what they were asked to, and nothing else."""

from collections.abc import Collection

from pyvcs.cli.exit_codes import DONE
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import TAG_PREFIX
from simulation.checks.command import Outcome
from simulation.checks.sharing import (
    by_people,
    check_pushed_branches_stay,
    may_hold_back,
    on_branch,
    on_pushed_branch,
    stored,
)
from simulation.shell import KILLED
from simulation.versions import State
from simulation.world import World

FORCE = "--force-with-lease"


def commits_of(world: World, state: State, ref: str) -> set[Oid]:
    """Return the commits of people that a branch or `tag:NAME` reaches, shared or not."""
    if ref.startswith(TAG_PREFIX):
        return by_people(world, (world.versions.tagged[oid] for oid in state.refs.shared(ref).oids))
    return by_people(world, state.refs.branch(ref).oids)


def served_branches(world: World, theirs: State) -> dict[str, set[Oid]]:
    """Return the commits of the shared and pushed branches of a remote, by the names you fetch."""
    shared = theirs.refs.tips.keys() - theirs.refs.unshared
    served = {branch: on_branch(world, theirs, branch) for branch in shared}
    for branch in theirs.refs.pushed:
        commits = on_pushed_branch(world, theirs, branch)
        if branch not in shared:
            served[branch] = commits
        elif not commits <= served[branch]:
            served[f"{branch}.pushed"] = commits
    return served


def stays_at_remote(ref: str, *, ours: State, theirs: State) -> bool:
    """Return whether a push of this name shares nothing: it is a tag, or neither side shares it."""
    is_unshared = ref in ours.refs.unshared and theirs.refs.shared(ref).is_deleted
    return is_unshared or ref.startswith(TAG_PREFIX)


def check_fetched(world: World, name: str, remote: str, theirs: State) -> None:
    """Check that REMOTE/NAME exists for exactly the branches they serve, with their commits."""
    found = {
        ref: by_people(world, [tip])
        for ref, tip in world.remote_branches(name).items()
        if ref.startswith(f"{remote}/")
    }
    served = served_branches(world, theirs)
    expected = {f"{remote}/{branch}": commits for branch, commits in served.items()}
    if may_hold_back(theirs):
        allowed = set().union(*served.values())
        expected = {ref: commits & allowed for ref, commits in found.items()}
    if wrong := sorted(ref for ref in {*found, *expected} if found.get(ref) != expected.get(ref)):
        world.fault("wrong-fetch", wrong)


def check_pulled(world: World, outcome: Outcome, theirs: State, branch: str | None) -> None:
    """Check that a pull has brought their `branch` into the current one, and moved no other."""
    before, after = outcome.before.refs, outcome.after.refs
    moved = {name for name, _ in before.tips.items() ^ after.tips.items()}
    if moved - {before.position.branch} or before.unshared != after.unshared:
        world.fault("wrong-fetch", f"pull changed {sorted(moved)}, or what is shared")
    has_new_markers = outcome.after.with_markers and not outcome.before.with_markers
    if "--ff-only" in outcome.words and has_new_markers:
        world.fault("stray-markers", f"{sorted(outcome.after.with_markers)} after a fast-forward")
    if outcome.done.code != DONE or may_hold_back(theirs):
        return
    had, has = (by_people(world, filter(None, [each.current_tip])) for each in (before, after))
    incoming = served_branches(world, theirs).get(branch or "", set())
    if not incoming or not incoming <= has:
        world.fault("wrong-pull", f"commits of {branch} are missing")
    if "--ff-only" in outcome.words and has != had | incoming:
        world.fault("wrong-pull", "--ff-only has made or dropped a commit")


def check_only_named_change(
    world: World, outcome: Outcome, named: Collection[str], *, before: State, after: State
) -> None:
    """Check that a push has changed only the named refs of a remote, and none if it has failed."""
    may_change = named if outcome.has_run or outcome.done.code == KILLED else ()
    for ref in sorted({*before.refs.names(), *after.refs.names()}.difference(may_change)):
        if before.refs.shared(ref).oids != after.refs.shared(ref).oids:
            world.fault("wrong-push", f"{' '.join(outcome.words)} changed {ref}")
    check_pushed_branches_stay(world, before, after, named=may_change)
    if shared := outcome.before.refs.unshared - outcome.after.refs.unshared:
        world.fault("leak", f"{' '.join(outcome.words)} shared {sorted(shared)}")


def check_pushed(
    world: World,
    name: str,
    outcome: Outcome,
    named: Collection[str],
    *,
    before: State,
    after: State,
) -> None:
    """Check that a push fails if it is behind, and that the remote has the named refs otherwise."""
    ours = {ref: commits_of(world, outcome.before, ref) for ref in named}
    unshared = {
        ref
        for ref in outcome.before.refs.unshared.intersection(named)
        if stays_at_remote(ref, ours=outcome.before, theirs=before)
    }
    behind = [ref for ref in named if on_branch(world, before, ref) - ours[ref]]
    for ref in sorted(unshared):
        replaceable = world.model.had[name][ref] if FORCE in outcome.words else ours[ref]
        if on_pushed_branch(world, before, ref) - replaceable:
            behind.append(ref)
    # A merge of the server has no work of its own, but only a fetch can tell us that.
    heads = {oid for ref in named for oid in before.refs.shared(ref).oids}
    heads |= {oid for ref in unshared for oid in before.refs.pushed_branch(ref).oids}
    if not behind and "so pull first" in outcome.done.err and stored(name, heads) == heads:
        world.fault("wrong-push", f"it is not behind: {outcome.done.err}")
    if not outcome.has_run or may_hold_back(before):
        return
    if behind:
        world.fault("wrong-push", f"it is behind on {behind}")
    for ref in sorted(unshared):
        if on_pushed_branch(world, after, ref) != ours[ref] or on_branch(world, after, ref):
            world.fault("wrong-push", f"{ref} has not arrived, or is shared: {outcome.done.err}")
    for ref in sorted(set(named) - unshared):
        if ref in after.refs.unshared or commits_of(world, after, ref) != ours[ref]:
            world.fault("wrong-push", f"{ref} has not arrived, or is unshared: {outcome.done.err}")
        world.model.note_sent(name, ref, ours[ref])
