"""Draw histories in which a bystander merges the same edits as a resolver, but one by one.

People make three or four edits. The bystander merges two of them, and then all, and commits
something unrelated each time. So its conflicts can have other sides than those of the merge base.
"""

from collections.abc import Iterator, Sequence
from random import Random

from small_histories.actions import Action, Kind
from small_histories.steps import Step, heads_of
from small_histories.world import Turn, Verdict, World

COMMITS = 7
"""The most commits that such a history has."""


def bystander_histories(world: World, random: Random) -> Iterator[Verdict]:
    """Judge one history for each way in which someone who saw all edits can resolve the file."""
    steps = [world.root]

    def possible(kind: Kind, seen: Sequence[Step]) -> list[tuple[Turn, Action]]:
        turn = Turn(heads_of(seen), writer=len(steps), number=len(steps))
        return [(turn, action) for action in world.actions(turn) if action.kind is kind]

    def commit(kind: Kind, *seen: Step) -> Step:
        steps.append(world.take(*random.choice(possible(kind, seen))))
        return steps[-1]

    edits = [commit(Kind.EDIT, world.root), commit(Kind.EDIT, world.root)]
    for _ in range(random.choice([1, 1, 2])):
        edits.append(commit(Kind.EDIT, random.choice([world.root, *edits, *edits])))
    commit(Kind.ELSEWHERE, commit(Kind.ELSEWHERE, *edits[:2]), *edits)
    for turn, action in possible(Kind.RESOLUTION, edits):
        yield world.judge([*steps, world.take(turn, action)])
