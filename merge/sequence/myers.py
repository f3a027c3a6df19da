"""Myers' diff algorithm: find a short edit script from both ends, with a limit on the effort.

Idea.        A shortest script crosses the middle of the box somewhere. Search from the start and
             from the end at the same time, and keep the furthest point on each diagonal (position
             in a minus position in b). Split the box where the two searches meet. Stop an expensive
             search early, at the furthest point. Split long sequences at unique elements first.
Invariant.   On each diagonal, the forward search has the furthest point that it can reach with the
             edits so far, and the backward search the nearest. Runs are in order and never cross.
Cost.        O((n + m) * d) time for a script of d edits, O(n + m) memory. A search has at most 256
             rounds, and 16 after MAX_STEPS steps.
Result.      Runs (a, b, length) of equal elements that the script keeps.
Source.      Myers, An O(ND) Difference Algorithm and Its Variations, 1986, section 4b. The limits
             are similar to those of GNU diff and git, so that a merge sees the same hunks as git.
             The split at unique elements is from Bram Cohen's patience diff.
Not handled. A search that stopped early gives a good script, but not always a shortest one.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Sequence
from itertools import compress, count
from operator import ne
from typing import TypeAlias

Run: TypeAlias = tuple[int, int, int]
Box: TypeAlias = tuple[int, int, int, int]
"""The part a[a0:a1] and b[b0:b1], as (a0, a1, b0, b1)."""
Point: TypeAlias = tuple[int, int]

MAX_ROUNDS = 256
"""Rounds after which a search stops."""

MAX_STEPS = 4_000_000
"""Steps of a whole comparison before searches stop after CHEAP rounds."""

CHEAP = 16

LONG = 1 << 14
"""Length of both sides from which they are split into pieces, with PIECE unique elements each."""

PIECE = 256

NEAR = 8
"""How many elements before and after a split must be equal."""

FAR = 1 << 60


def shortest_edit(a: Sequence[Hashable], b: Sequence[Hashable]) -> list[Run]:
    """Return the runs of equal elements that a short edit script from a to b keeps, in order."""
    runs: list[Run] = []
    boxes = _pieces(a, b)
    steps = 0
    while boxes:
        a0, a1, b0, b1 = boxes.pop()
        head = common_prefix(a[a0:a1], b[b0:b1])
        if head:
            runs.append((a0, b0, head))
            a0, b0 = a0 + head, b0 + head
        tail = common_suffix(a[a0:a1], b[b0:b1])
        if tail:
            a1, b1 = a1 - tail, b1 - tail
            runs.append((a1, b1, tail))
        if a0 < a1 and b0 < b1:
            max_rounds = MAX_ROUNDS if steps < MAX_STEPS else CHEAP
            x, y, taken = _middle(a, b, (a0, a1, b0, b1), max_rounds)
            steps += taken
            boxes += (x, a1, y, b1), (a0, x, b0, y)
    runs.sort()
    return runs


def _pieces(a: Sequence[Hashable], b: Sequence[Hashable]) -> list[Box]:
    """Return the boxes to search: one, or for long sequences one for each piece.

    Each unique element is in the same piece on both sides, so a shortest script rarely crosses the
    border of a piece.
    """
    pieces: list[Box] = []
    i = j = 0
    if min(len(a), len(b)) > LONG:
        unique = _unique(a) & _unique(b)
        in_a, in_b = ([x for x in side if x in unique] for side in (a, b))
        moved: set[Hashable] = set()  # before the border on one side, and after it on the other
        for n in range(PIECE, len(unique), PIECE):
            moved ^= {*in_a[n - PIECE : n]} ^ {*in_b[n - PIECE : n]}
            x, y = a.index(in_a[n], i), b.index(in_b[n], j)
            if not moved and a[x - NEAR : x + NEAR] == b[y - NEAR : y + NEAR]:
                pieces.append((i, x, j, y))
                i, j = x, y
    return [*pieces, (i, len(a), j, len(b))]


def _unique(elements: Sequence[Hashable]) -> set[Hashable]:
    return {element for element, times in Counter(elements).items() if times == 1}


def rough_root(number: int) -> int:
    """Return a power of two near the square root, computed without floats.

    >>> rough_root(100), rough_root(10_000)
    (16, 128)
    """
    return 1 << (number.bit_length() + 1) // 2


def common_prefix(a: Sequence[Hashable], b: Sequence[Hashable]) -> int:
    """Return the length of the common prefix of two sequences."""
    return next(compress(count(), map(ne, a, b)), min(len(a), len(b)))


def common_suffix(a: Sequence[Hashable], b: Sequence[Hashable]) -> int:
    """Return the length of the common suffix of two sequences."""
    return common_prefix(a[::-1], b[::-1])


class _Frontier:
    """The furthest points of a search from one end, on diagonals first, first + 2, ... last."""

    __slots__ = ("first", "last", "reach")

    def __init__(self, diagonal: int, x: int) -> None:
        self.first = self.last = diagonal
        self.reach = {diagonal: x}

    def widen(self, low: int, high: int, nowhere: int) -> None:
        """Add a diagonal on each side, or drop one at the edge of the box."""
        if self.first > low:
            self.first -= 1
            self.reach[self.first - 1] = nowhere
        else:
            self.first += 1
        if self.last < high:
            self.last += 1
            self.reach[self.last + 1] = nowhere
        else:
            self.last -= 1

    def diagonals(self) -> range:
        """Return the diagonals from last to first, in the order in which git visits them."""
        return range(self.last, self.first - 1, -2)


def _middle(
    a: Sequence[Hashable], b: Sequence[Hashable], box: Box, max_rounds: int
) -> tuple[int, int, int]:
    """Return a point on a short script, to split a box there, and the steps that it took."""
    a0, a1, b0, b1 = box
    low, high = a0 - b1, a1 - b0
    front = _Frontier(a0 - b0, a0)
    back = _Frontier(a1 - b1, a1)
    odd = bool((front.first - back.first) & 1)
    steps = 0
    for _ in range(max_rounds):
        front.widen(low, high, -1)
        met = _forward(a, b, box, front, back if odd else None)
        if met is None:
            back.widen(low, high, FAR)
            met = _backward(a, b, box, back, None if odd else front)
        steps += len(front.diagonals()) + len(back.diagonals())
        if met is not None:
            return *met, steps
    return *_furthest(box, front, back), steps


def _forward(
    a: Sequence[Hashable], b: Sequence[Hashable], box: Box, front: _Frontier, back: _Frontier | None
) -> Point | None:
    """Search one round from the start, and return the point where it meets `back`, if any."""
    _, a1, _, b1 = box
    reach = front.reach
    for k in front.diagonals():
        down, right = reach[k + 1], reach[k - 1]
        x = right + 1 if right >= down else down
        y = x - k
        while x < a1 and y < b1 and a[x] == b[y]:
            x += 1
            y += 1
        reach[k] = x
        if back is not None and back.first <= k <= back.last and back.reach[k] <= x:
            return x, y
    return None


def _backward(
    a: Sequence[Hashable], b: Sequence[Hashable], box: Box, back: _Frontier, front: _Frontier | None
) -> Point | None:
    """Search one round from the end, and return the point where it meets `front`, if any."""
    a0, _, b0, _ = box
    reach = back.reach
    for k in back.diagonals():
        up, left = reach[k - 1], reach[k + 1]
        x = up if up < left else left - 1
        y = x - k
        while x > a0 and y > b0 and a[x - 1] == b[y - 1]:
            x -= 1
            y -= 1
        reach[k] = x
        if front is not None and front.first <= k <= front.last and front.reach[k] >= x:
            return x, y
    return None


def _furthest(box: Box, front: _Frontier, back: _Frontier) -> Point:
    """Return the furthest point of either search."""
    a0, a1, b0, b1 = box
    ahead = [(min(front.reach[k], a1, b1 + k), k) for k in front.diagonals()]
    behind = [(max(back.reach[k], a0, b0 + k), k) for k in back.diagonals()]
    x, k = max(ahead, key=lambda point: 2 * point[0] - point[1])
    x_back, k_back = min(behind, key=lambda point: 2 * point[0] - point[1])
    if a1 + b1 - (2 * x_back - k_back) < 2 * x - k - (a0 + b0):
        return x, x - k
    return x_back, x_back - k_back
