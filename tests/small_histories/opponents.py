"""Draw histories in which two people resolve one conflict, and each then receives another edit.

People make three to six edits, of which the last one or two arrive late. The opponents resolve a
conflict between the others in different ways. Each then merges a late edit, and commits something
unrelated. That merge can give a choice another form: a list that was one side as a whole may now
have a conflict in a single item, and a file that was kept may have one in its lines.
"""

from collections.abc import Iterator, Sequence
from itertools import combinations
from random import Random

from small_histories.actions import Action, Kind
from small_histories.steps import Step, heads_of
from small_histories.view import View
from small_histories.world import Turn, Verdict, World

COMMITS = 10
"""The most commits that such a history has."""


def opponent_histories(world: World, random: Random) -> Iterator[Verdict]:
    """Judge one such history, or none if the early edits leave nothing to disagree about."""
    steps = [world.root]

    def turn_after(seen: Sequence[Step]) -> Turn:
        return Turn(heads_of(seen), writer=len(steps), number=len(steps))

    def possible(kind: Kind, seen: Sequence[Step]) -> list[Action]:
        return [action for action in world.actions(turn_after(seen)) if action.kind is kind]

    def commit(action: Action, seen: Sequence[Step]) -> Step:
        steps.append(world.take(turn_after(seen), action))
        return steps[-1]

    def edit(seen: Sequence[Step]) -> Step:
        return commit(random.choice(possible(Kind.EDIT, seen)), seen)

    def further_edits(count: int) -> list[Step]:
        return [edit(random.sample(steps, random.choice([1, 1, 2]))) for _ in range(count)]

    early = [edit([world.root]), edit([world.root]), *further_edits(random.randint(0, 2))]
    pairs = _opposed_pairs(world.tip(early).view, possible(Kind.RESOLUTION, early))
    if not pairs:
        return
    late = further_edits(random.randint(1, 2))
    for resolution in [commit(choice, early) for choice in random.choice(pairs)]:
        seen = [resolution, random.choice(late)]
        [unrelated] = possible(Kind.ELSEWHERE, seen)
        commit(unrelated, seen)
    yield world.judge(steps)


def _opposed_pairs(view: View, resolutions: Sequence[Action]) -> list[tuple[Action, Action]]:
    """Return the pairs of resolutions that close the same hunks."""
    return [
        (one, other)
        for one, other in combinations(resolutions, 2)
        if View(view.shape, one.files).hunks == View(view.shape, other.files).hunks
    ]
