"""Check that private commits stay at home, and that shared ones leave only with their branch.

The model learns what is shared from the steps, not from the record of pyvcs.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial

from pyvcs.objects.oid import Oid
from pyvcs.queries.commit_files import has_object
from pyvcs.replica import Replica
from simulation.checks.left_out import check_left_out
from simulation.shell import KILLED, Done
from simulation.versions import State, ancestors
from simulation.world import World

_MAX_NAMED = 20
"""A warning names so many commits."""


def on_branch(world: World, state: State, branch: str) -> set[Oid]:
    """Return the commits of people on a branch; none if it is private."""
    refs, versions = state.refs, world.versions
    heads = () if branch in refs.private else refs.branch(branch).oids
    return {oid for oid in ancestors(versions, heads) if not versions.commits[oid].is_automatic}


def on_shared_branches(world: World, state: State) -> set[Oid]:
    return set().union(*(on_branch(world, state, branch) for branch in state.refs.tips))


@contextmanager
def exchanging(world: World, *names: str, new: str | None = None) -> Iterator[None]:
    """Check that these replicas, and a `new` one, get only what was on a shared branch."""
    model, commits = world.model, world.versions.commits
    for name in names:
        state = world.state(name)
        model.offered |= on_shared_branches(world, state)
    private = [oid for oid in commits.keys() - model.offered if not commits[oid].is_automatic]
    before = {name: _stored(name, private) for name in names}
    yield
    for name in (*names, *filter(None, [new])):
        check_left_out(world, name)
        if leaked := _stored(name, private) - before.get(name, set()):
            world.fault("leak", f"{name} got {min(leaked).short()}")


def _stored(name: str, commits: Sequence[Oid]) -> set[Oid]:
    with Replica.open(name, search=False) as replica:
        return set(filter(partial(has_object, replica), commits))


def note_received(world: World, name: str, before: State, after: State) -> None:
    """Note what a replica received, and check that it has lost only what a person removed."""
    had, has = (on_shared_branches(world, state) for state in (before, after))
    known = world.model.known.setdefault(name, set())
    if gone := had - has - world.model.dropped:
        world.fault("lost-commit", f"{name} lost {min(gone).short()}")
    known |= has - had
    for branch in before.refs.tips:
        lost = on_branch(world, before, branch) - on_branch(world, after, branch)
        if lost and branch not in world.model.rewound:
            world.fault("lost-commit", f"{name} lost {min(lost).short()} of {branch}")


def check_removals(
    world: World, name: str, words: Sequence[str], done: Done, before: State, after: State
) -> None:
    """Check what a command took from the shared branches of its own replica."""
    model = world.model
    gone = on_shared_branches(world, before) - on_shared_branches(world, after)
    if words[0] == "sync":
        note_received(world, name, before, after)
        unnamed = [oid for oid in gone if oid.short() not in done.err]
        if unnamed and len(gone) <= _MAX_NAMED and done.code != KILLED and " more" not in done.err:
            world.fault("silent-removal", f"{words[0]}: {unnamed[0].short()}")
        return
    note_dropped(world, before, after)
    is_allowed = "-D" in words or _undid_a_sync(words, done)
    for branch in after.refs.private - before.refs.private:  # the others keep what they got
        gone -= on_branch(world, before, branch)
    if words[0] == "undo" and (merging := after.refs.merging) and merging.draft:
        gone -= ancestors(world.versions, [merging.draft])  # They are being merged again.
    if not is_allowed and (shared := gone & model.known.get(name, set())):
        world.fault("unforced-removal", f"{' '.join(words)}: {min(shared).short()}")


def note_dropped(world: World, before: State, after: State) -> None:
    """Note the commits that a person took from a shared branch. They may leave it everywhere."""
    for branch in before.refs.tips:
        world.model.dropped |= on_branch(world, before, branch) - on_branch(world, after, branch)


def _undid_a_sync(words: Sequence[str], done: Done) -> bool:
    """Return whether an undo forgot what was received, and told the person so."""
    is_told = done.code == KILLED or "brings it back; to get it back now" in done.err
    return words[0] == "undo" and is_told
