"""Begin merges, picks and rebases that stop at conflicts, and end them in every way."""

from simulation.checks.command import Outcome, check_outcome, checked, run
from simulation.conflict_files import subject_of
from simulation.contents import tokens
from simulation.shell import KILLED
from simulation.steps.files import commit, editable_tokens, replace_token
from simulation.steps.resolve import resolve, take_and_commit
from simulation.steps.stop import start_resolving
from simulation.steps.sync import sync_with
from simulation.world import World

_MAX_TRIES = 5
"""After each step, a person works at most so often on their merge."""

_KILLED_SHARE = 0.1
"""The share of the commands that `may_be_killed` gives a moment to be killed at."""


def go_on_with_merge(world: World, name: str) -> None:
    """Work on a merge in progress, which would refuse most steps. Sometimes leave it for later."""
    for _ in range(_MAX_TRIES):
        state = world.state(name)
        if state.refs.merging is None or world.chance(0.15):
            return
        ways = {resolve: 8 if state.questions else 0, _finish: 3, abort: 1, _skip: 0.7}
        [way] = world.random.choices(list(ways), list(ways.values()))
        way(world, name)


def end_merge(world: World, name: str) -> None:
    """Give up a merge in progress, for a filter or at the end of a run. That must always work."""
    if world.state(name).refs.merging:
        _abort(world, name)
    if world.state(name).refs.merging:
        world.fault("abort", "it is refused")


def _finish(world: World, name: str) -> None:
    merging = world.state(name).refs.merging
    assert merging is not None
    may_be_killed(world)
    words = world.random.choice([[merging.command, "--continue"], ["commit", "--no-edit"]])
    checked(world, name, *words)


def _skip(world: World, name: str) -> None:
    """Drop the commit at which a pick has stopped. That asks to remove what it has added."""
    before, versions = world.state(name), world.versions
    merging = before.refs.merging
    assert merging is not None
    if not (merging.todo and merging.draft):
        return
    may_be_killed(world)
    outcome = run(world, name, merging.command, "--skip")
    if outcome.is_logged:
        for oid in (merging.draft, merging.todo[0]):
            for parent in versions.commits[oid].parents:
                world.model.removed |= versions[oid].held - versions[parent].held
                world.model.copied |= versions[parent].held - versions[oid].held
        _note_discarded(world, outcome)
    check_outcome(world, name, outcome)


def abort(world: World, name: str) -> None:
    may_be_killed(world)
    _abort(world, name)


def _abort(world: World, name: str) -> None:
    """Give up a merge. Only the edits of files in conflict may go, and no branch may move."""
    outcome = run(world, name, "merge", "--abort")
    before, after = outcome.before, outcome.after
    if outcome.is_logged:
        assert before.refs.merging is not None
        _note_discarded(world, outcome)
        is_back = after.refs.position.commit == before.refs.merging.before
        if after.refs.merging or not is_back or after.refs.tips != before.refs.tips:
            world.fault("abort", after.differences(before))
    check_outcome(world, name, outcome, leaves=True)


def _note_discarded(world: World, outcome: Outcome) -> None:
    """Tell the model that a person has given up their edits of the files in conflict.

    Another edit may only go if the command says how to get it back.
    """
    before, done = outcome.before, outcome.done
    for path in before.edited_paths:
        is_named = done.code == KILLED or f"'{path}' (your edits: pyvcs cat" in done.err
        if is_named or subject_of(path) in before.committed.paths_in_conflict:
            world.model.removed |= tokens(before.text(path)) & before.uncommitted


def may_be_killed(world: World) -> None:
    if world.chance(_KILLED_SHARE):
        world.kill_at = world.random.randint(1, world.random.choice([12, 30, 70]))


def collide_in_many_picks(world: World, name: str) -> None:
    """Change the same values in several commits of two branches, and rebase or pick them all."""
    state = world.state(name)
    branch = state.refs.position.branch
    choices = sorted(editable_tokens(state))
    if branch is None or not choices or not state.is_clean or state.refs.merging:
        return
    changed = world.random.sample(choices, min(3, len(choices)))
    topic = f"topic{world.random.getrandbits(32)}"
    checked(world, name, "switch", "-c", topic)
    for token in changed:
        replace_token(world, name, token)
        commit(world, name)
    checked(world, name, "switch", branch, leaves=True)
    for token in world.random.sample(changed, min(2, len(changed))):
        replace_token(world, name, token)
    commit(world, name)
    if world.chance(0.5):
        checked(world, name, "cherry-pick", f"{branch}..{topic}")
    else:
        checked(world, name, "switch", topic, leaves=True)
        checked(world, name, "rebase", branch)
        go_on_with_merge(world, name)
        checked(world, name, "switch", branch, leaves=True)
        checked(world, name, "merge", topic)


def merge_in_two_ways(world: World, name: str) -> None:
    """Let two people merge each other's change, and keep different sides. Then both get a third.

    Their trees now look as if each had removed one side, so only their merges show the dispute.
    """
    people = [name, *world.random.sample([each for each in world.names if each != name], 2)]
    ann, bob, cid = people
    for person in people:
        start_resolving(world, person)
        go_on_with_merge(world, person)
    for person in (bob, cid, bob):
        sync_with(world, person, ann, f"../{ann}", way=["--no-stop-on-conflict"])
    states = [world.state(person) for person in people]
    if not (common := set.intersection(*map(editable_tokens, states))):
        return
    token = world.random.choice(sorted(common))
    for person in people:
        replace_token(world, person, token)
        commit(world, person)
    sync_with(world, ann, bob, f"../{bob}", way=["--pull"])
    sync_with(world, bob, ann, f"../{ann}", way=["--pull"])
    for person, option in ((ann, "--side=1"), (bob, "--side=2")):
        if questions := world.state(person).questions:
            take_and_commit(world, person, questions[0], option)
        sync_with(world, person, cid, f"../{cid}", way=["--pull", "--no-stop-on-conflict"])
    sync_with(world, ann, bob, f"../{bob}", way=[])
