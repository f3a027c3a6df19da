"""Draw the graph next to a log: commits as points, with lines to their parents.

Idea.        Each commit that is still to come has one lane. Draw a commit in its lane, which
             continues to the first parent that has no lane yet. One more row draws the lines to the
             other parents: into their lanes, or into new ones. If a line would only lead to a lane
             on its right, the right lane joins this one instead.
Invariant.   No two lanes wait for the same commit. All lines in a row start at the same commit, or
             there is only one, which ends at it, so no lines can be confused. A lane that a line
             crosses is drawn without a gap. A commit without children is never directly below a
             commit without parents.
Cost.        O(lanes) for each commit. The drawing never looks ahead, so it can be a stream.
Result.      The rows to print before each commit, and before each further line of its text.
Source.      The lanes are those of `git log --graph`.
Not handled. Lanes don't move to the left when the lane next to them ends.

::

    o      E, a merge of C and D
    ├─╮
    │ *    D
    * │    C
    ├─╯
    *      B
"""

from collections.abc import Collection, Hashable, Sequence
from dataclasses import dataclass

_JOINTS = {
    "down left right": "┬",
    "right": "─",
    "left": "╴",
    "up down right": "├",
    "up down left": "┤",
    "up down left right": "┼",
    "up right": "╰",
    "up left": "╯",
    "up left right": "┴",
    "down right": "╭",
    "down left": "╮",
    "up down": "│",
}
"""The characters for lines, by the directions in which they have an arm."""


@dataclass(frozen=True, slots=True)
class Rows:
    """The rows before a commit, and the prefix of its further lines of text.

    Each lane is two characters wide.
    """

    first: tuple[str, ...]
    others: str


class GraphDrawing[N: Hashable]:
    """Draws a graph. Call `draw` once for each commit, children before parents."""

    def __init__(self) -> None:
        self._lanes: list[N | None] = []
        self._ended: int | None = None  # the lane that ended in the row before

    def draw(self, node: N, parents: Sequence[N], *, mark: str = "*") -> Rows:
        """Draw a commit as `mark`, and the lines to its parents."""
        lane = self._lane_of(node)
        if lane is None:
            lane = self._free_lane(0, self._ended)
        self._lanes[lane] = node
        rows = [self._straight_row(lane, mark)]
        self._ended = None
        used_above = [awaited is not None for awaited in self._lanes]
        targets = self._pass_to_parents(lane, parents)
        if targets - {lane}:
            rows.append(self._joining_row(lane, targets, used_above))
        elif not targets:
            self._ended = lane
        while self._lanes and self._lanes[-1] is None:
            self._lanes.pop()
        return Rows(tuple(row.rstrip() + " " for row in rows), self._straight_row(None, ""))

    def _lane_of(self, node: N) -> int | None:
        return self._lanes.index(node) if node in self._lanes else None

    def _free_lane(self, start: int, avoid: int | None = None) -> int:
        """Return the first free lane from `start` on, except `avoid`."""
        lane = start
        while lane == avoid or (lane < len(self._lanes) and self._lanes[lane] is not None):
            lane += 1
        self._lanes += [None] * (lane + 1 - len(self._lanes))
        return lane

    def _pass_to_parents(self, lane: int, parents: Sequence[N]) -> set[int]:
        """Return the lanes of the parents. The first parent without a lane continues this one."""
        self._lanes[lane] = None
        parent_lane = self._lane_of(parents[0]) if len(parents) == 1 else None
        if parent_lane is not None and parent_lane > lane:
            # The only parent has a lane further right, which moves into this one.
            self._lanes[lane] = parents[0]
            self._lanes[parent_lane] = None
            return {lane, parent_lane}
        targets = set()
        for parent in parents:
            target = self._lane_of(parent)
            if target is None:
                target = self._free_lane(lane)
                self._lanes[target] = parent
            targets.add(target)
        return targets

    def _straight_row(self, lane: int | None, mark: str) -> str:
        """Return a row without lines between lanes."""
        down = _JOINTS["up down"]
        cells = (down if awaited is not None else " " for awaited in self._lanes)
        return "".join(f"{mark if column == lane else cell} " for column, cell in enumerate(cells))

    def _joining_row(self, lane: int, targets: Collection[int], used_above: Sequence[bool]) -> str:
        """Return a row with lines from one lane to others."""
        leftmost = min(lane, *targets)
        rightmost = max(lane, *targets)
        row = ""
        for column, awaited in enumerate(self._lanes):
            up = column < len(used_above) and used_above[column]
            is_crossed = leftmost <= column <= rightmost
            if column == lane or column in targets:
                arms = {
                    "up": up,
                    "down": awaited is not None,
                    "left": column > leftmost,
                    "right": column < rightmost,
                }
                row += _JOINTS[" ".join(arm for arm, is_drawn in arms.items() if is_drawn)]
            else:
                across = "─" if is_crossed else " "
                row += _JOINTS["up down"] if up else across
            row += "─" if is_crossed and column < rightmost else " "
        return row
