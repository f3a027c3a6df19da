"""Two-way diff of sequences of hashable elements."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass

from pyvcs.errors import InvalidValue
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.sequence.myers import Run


@dataclass(frozen=True, slots=True)
class Hunk[T: Hashable]:
    """A change: `removed`, at `base_start`, was replaced by `added`, at `other_start`."""

    base_start: int
    other_start: int
    removed: tuple[T, ...]
    added: tuple[T, ...]

    def __post_init__(self) -> None:
        if self.base_start < 0 or self.other_start < 0:
            raise ValueError("a hunk can't start before 0")
        if not self.removed and not self.added:
            raise ValueError("a hunk must remove or add something")


def diff[T: Hashable](base: Sequence[T], other: Sequence[T]) -> tuple[Hunk[T], ...]:
    """Return the hunks that turn base into other, in order.

    Items are compared with `==`, and must be hashable. Positions count items from 0.

    >>> diff("abcd", "abXd")
    (Hunk(base_start=2, other_start=2, removed=('c',), added=('X',)),)
    """
    return hunks_between(matched_runs(list(base), list(other)), base, other)


def hunks_between[T: Hashable](
    runs: list[Run], base: Sequence[T], other: Sequence[T]
) -> tuple[Hunk[T], ...]:
    """Return the hunks that lie between the runs of equal items of `matched_runs`."""
    hunks: list[Hunk[T]] = []
    end: Run = (len(base), len(other), 0)
    i = j = 0
    for start, other_start, length in (*runs, end):
        if i < start or j < other_start:
            hunks.append(Hunk(i, j, tuple(base[i:start]), tuple(other[j:other_start])))
        i, j = start + length, other_start + length
    return tuple(hunks)


def patch[T: Hashable](base: Sequence[T], hunks: Sequence[Hunk[T]]) -> tuple[T, ...]:
    """Apply hunks to base, and return the items: `patch(a, diff(a, b)) == tuple(b)`.

    Raises InvalidValue, a ValueError, if a hunk does not match base, or if hunks are out of order.

    >>> patch("abcd", diff("abcd", "abXd"))
    ('a', 'b', 'X', 'd')
    """
    result: list[T] = []
    done = 0
    for hunk in hunks:
        stop = hunk.base_start + len(hunk.removed)
        if hunk.base_start < done or tuple(base[hunk.base_start : stop]) != hunk.removed:
            raise InvalidValue(
                f"the hunk at {hunk.base_start} does not apply: base has other elements there"
            )
        result.extend(base[done : hunk.base_start])
        result.extend(hunk.added)
        done = stop
    result.extend(base[done:])
    return tuple(result)
