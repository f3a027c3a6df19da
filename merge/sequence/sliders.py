"""Change compaction: move changes with several equivalent positions ("sliders") to one of them.

Idea.        If `x y` became `x y x y`, either pair may count as the new one. Move a change up as
             far as possible, then down, and join it with the changes that it reaches. It stops at
             the lowest position next to a change of the other sequence, or else at the bottom.
Invariant.   Both sides keep the same number of elements, with the same values.
Cost.        Linear in the number of changes, and in the distance that they move.
Result.      The changes of one side as (kept, size): the number of kept elements before the change,
             and the number of changed ones.
Source.      git's rule, from its tests of compacted changes, so that a merge sees the same hunks.
Not handled. Changes of the two sides are not moved together.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from operator import itemgetter
from typing import TypeAlias

Change: TypeAlias = tuple[int, int]


def compact_changes(
    elements: Sequence[object], changes: Sequence[Change], other_changes: Collection[int]
) -> list[Change]:
    """Return the changes of `elements`, each moved to its final position.

    `other_changes` are the numbers of kept elements before each change of the other side.
    """
    slide = _Slide(elements, changes)
    for n in _movable(elements, changes):
        if n >= slide.following:
            slide.settle(n, other_changes)
    return [*slide.settled, *changes[slide.following :]]


def _movable(elements: Sequence[object], changes: Sequence[Change]) -> Iterator[int]:
    """Yield the indices of the changes that can move. Most cannot."""
    changed = 0
    for n, (kept, size) in enumerate(changes):
        start = kept + changed
        changed += size
        end = kept + changed
        is_up = start > 0 and elements[start - 1] == elements[end - 1]
        if is_up or (end < len(elements) and elements[start] == elements[end]):
            yield n


class _Slide:
    """The changes with a final position, the next change, and the one that is moving."""

    def __init__(self, elements: Sequence[object], changes: Sequence[Change]) -> None:
        self.elements = elements
        self.changes = changes
        self.settled: list[Change] = []
        self.following = 0
        """Index of the first change that is neither final nor joined with the moving one."""
        self.changed = 0
        """Number of elements in final changes."""
        self.kept = self.size = 0

    def settle(self, n: int, other_changes: Collection[int]) -> None:
        """Move a change to its final position. The changes before it stay."""
        staying = self.changes[self.following : n]
        self.settled += staying
        self.changed += sum(map(itemgetter(1), staying))
        self.kept, self.size = self.changes[n]
        self.following = n + 1
        last = self._up_and_down(other_changes)
        while last is not None and self.kept > last:
            self._up()
        self.settled.append((self.kept, self.size))
        self.changed += self.size

    def _up_and_down(self, other_changes: Collection[int]) -> int | None:
        """Move up and down until no change joins; return the lowest position next to a change."""
        while True:
            size, last = self.size, None
            while self._up():
                pass
            if self.kept in other_changes:
                last = self.kept
            while self._down():
                if self.kept in other_changes:
                    last = self.kept
            if size == self.size:
                return last

    def _up(self) -> bool:
        start = self.kept + self.changed
        if not self.kept or self.elements[start - 1] != self.elements[start + self.size - 1]:
            return False
        self.kept -= 1
        if self.settled and self.settled[-1][0] == self.kept:
            size = self.settled.pop()[1]
            self.size += size
            self.changed -= size
        return True

    def _down(self) -> bool:
        start = self.kept + self.changed
        end = start + self.size
        if end >= len(self.elements) or self.elements[start] != self.elements[end]:
            return False
        self.kept += 1
        if self.following < len(self.changes) and self.changes[self.following][0] == self.kept:
            self.size += self.changes[self.following][1]
            self.following += 1
        return True
