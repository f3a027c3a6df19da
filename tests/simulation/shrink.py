"""Shrink a run with a fault to the few steps that cause it."""

from collections.abc import Collection, Iterator, Sequence

from simulation.play import Step, play


def shrink(
    seed: int, planned: Sequence[Step], ignored: Collection[str] = (), folder: str | None = None
) -> list[Step]:
    """Return few of the planned steps with the same kind of fault, or all if there is none."""
    steps = list(planned)
    first = play(seed, steps, ignored=ignored, folder=folder)
    del steps[first.steps :]
    for unwanted in _groups(steps) if first.kind else ():
        shorter = [step for step in steps if step not in unwanted]
        if shorter != steps:
            again = play(seed, shorter, ignored=ignored, folder=folder)
            if again.kind == first.kind:
                steps[:] = shorter[: again.steps]
    return steps


def _groups(steps: list[Step]) -> Iterator[list[Step]]:
    """Yield steps to try without: by action, by replica, then ever fewer. `steps` may shrink."""
    for action in dict.fromkeys(step.action for step in steps):
        yield [step for step in steps[:-1] if step.action is action]
    for name in sorted({step.name for step in steps}):
        yield [step for step in steps if step.name == name]
    for size in (16, 8, 4, 2, 1, 1):
        yield from [steps[max(end - size, 0) : end] for end in range(len(steps), 0, -size)]
