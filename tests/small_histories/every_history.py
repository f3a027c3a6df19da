"""Build every history up to a size. Each commit has another writer."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations

from small_histories.actions import Action, Kind
from small_histories.faults import GRAVE
from small_histories.steps import Step, heads_of
from small_histories.world import Turn, Verdict, World


@dataclass(frozen=True, order=True)
class _Rank:
    """The order in which commits are added. It skips most histories that mirror another one."""

    parents: tuple[int, ...] = ()
    """Their numbers, the latest first."""
    action: int = 0


def every_history(world: World, max_commits: int) -> Iterator[Verdict]:
    """Judge each history that has several heads, and at most `max_commits` after the root."""
    return _continuations(world, [world.root], _Rank(), max_commits)


def _continuations(
    world: World, steps: Sequence[Step], last: _Rank, max_commits: int
) -> Iterator[Verdict]:
    if len(steps) > max_commits:
        return
    for turn in _turns(world, steps, max_commits):
        parents = tuple(steps.index(parent) for parent in reversed(turn.parents))
        if parents < last.parents:
            continue
        for index, action in enumerate(world.actions(turn)):
            rank = _Rank(parents, index)
            if rank < last or _is_idle(world, turn, action):
                continue
            longer = [*steps, world.take(turn, action)]
            if len(heads_of(longer)) > 1:
                verdict = world.judge(longer)
                yield verdict
                if verdict.faults & GRAVE:
                    continue
            yield from _continuations(world, longer, rank, max_commits)


def _turns(world: World, steps: Sequence[Step], max_commits: int) -> Iterator[Turn]:
    """Yield a turn for each set of steps of which none knew another."""
    number = len(steps)
    for size in range(1, number + 1):
        for parents in combinations(steps, size):
            if heads_of(parents) != parents:
                continue
            if world.core and number == 2 and parents == (steps[1],):
                continue  # this is a shorter history with another root
            if number == max_commits and parents == heads_of(steps):
                continue  # nothing would be left to merge
            yield Turn(parents, writer=number, number=number)


def _is_idle(world: World, turn: Turn, action: Action) -> bool:
    """Return whether an edit elsewhere would only repeat the root, or another such edit."""
    if action.kind is not Kind.ELSEWHERE or len(turn.parents) > 1:
        return False
    [parent] = turn.parents
    return parent is world.root or parent.kind is Kind.ELSEWHERE
