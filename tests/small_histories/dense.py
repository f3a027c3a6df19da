"""Draw a history in which people often act on the same open conflict.

Machines that sync at random rarely resolve one conflict twice. Here the first two commits are
concurrent, the third sees both, and many later ones start from the same merge as a recent one.
"""

from collections.abc import Iterator, Sequence
from random import Random

from small_histories.actions import Action, Kind
from small_histories.steps import Step, heads_of, history_of
from small_histories.world import Turn, Verdict, World


def dense_history(world: World, random: Random, *, commits: int) -> Iterator[Verdict]:
    """Judge each merge that a writer sees, until one has a grave fault."""
    return world.judge_each(_histories(world, random, commits))


def _histories(world: World, random: Random, commits: int) -> Iterator[list[Step]]:
    """Yield what each writer knows before their commit, and at last all steps."""
    steps = [world.root]
    latest_by_writer: dict[int, Step] = {}
    while len(steps) <= commits:
        parents = _draw_parents(steps, random)
        known = history_of(parents)
        yield [step for step in steps if step in known]
        # Writers know their own work, so a new one has to step in if these parents lack it.
        writers = [writer for writer, latest in latest_by_writer.items() if latest in known]
        writer = random.choice(writers or [len(latest_by_writer)])
        turn = Turn(parents, writer=writer, number=len(steps))
        steps.append(world.take(turn, _draw_action(world, turn, random)))
        latest_by_writer[writer] = steps[-1]
    yield steps


def _draw_parents(steps: Sequence[Step], random: Random) -> tuple[Step, ...]:
    root, *commits = steps
    if len(commits) < 2:
        return (root,)
    if len(commits) == 2:
        return heads_of(steps)
    if random.random() < 0.45:
        return random.choice(commits[-3:]).parents
    seen = random.sample(commits[-4:], random.choice([1, 2, 2]))
    return heads_of([step for step in steps if step in seen])


def _draw_action(world: World, turn: Turn, random: Random) -> Action:
    possible = list(world.actions(turn))
    weights = {Kind.RESOLUTION: 6, Kind.EDIT: 3.5, Kind.ELSEWHERE: 0.5 if turn.number > 2 else 0}
    [kind] = random.choices(list(weights), list(weights.values()))
    edits = [action for action in possible if action.kind is Kind.EDIT]
    actions = [action for action in possible if action.kind is kind] or edits
    # The square root makes rare actions, such as deletions, more frequent.
    [action] = random.choices(actions, [action.weight**0.5 for action in actions])
    return action
