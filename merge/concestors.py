r"""Merge bases: the best common ancestors of two sets of commits.

::

    A <- B <- C       parents are on the left; the merge base of C and D is B. A is a common
          \           ancestor, too, but B descends from it
           D

    A <- B <- D       a criss-cross: D and E both merged B and C,
     \    \ /         so B and C are both merge bases of D and E
      \    X
       \  / \
        C <- E
"""

from collections.abc import Callable, Collection, Sequence
from heapq import heapify, heappop, heappush

# Colours are bits, so that `|` adds one. No colour that is added changes a stale node.
_OURS = 0b001
_THEIRS = 0b010
_BOTH = 0b011
_STALE = 0b111


def merge_bases(
    parents: Callable[[int], Sequence[int]], ours: Collection[int], theirs: Collection[int]
) -> list[int]:
    """Return the merge bases of two sets of heads: the heads of their common ancestors.

    A set counts as the merge of its members: its ancestors are those of all of them, as in `git
    merge-base A B C`, which compares A with the set of B and C. Nodes are positions: every parent
    is a smaller number than its child.

    Idea.        From the side with the newest node, walk down depth first to the newest node of the
                 other side. If it gets there, and the other side has only this node, this is the
                 merge base. Otherwise, paint nodes OURS from one side and THEIRS from the other,
                 newest first. A node with both colours is a merge base, its ancestors are STALE.
    Invariant.   Nodes leave the frontier from newest to oldest. So all painted descendants of a
                 node left before it, and its colours are final. Merge bases need no second check,
                 and only the frontier needs colours.
    Cost.        Walking down takes O(V + E) time and O(V) memory for the V nodes that are newer
                 than all of the other side. Painting takes O((V + E) log W) time and O(W) memory
                 for the nodes from there to the oldest merge base, where W is the size of the
                 largest frontier. The walk ends when only one colour is left.
    Result.      Newest first; [] if the histories have no common root; several in a criss-cross.
    Source.      git commit-reach.c, paint_down_to_common, and its generation numbers in
                 Documentation/technical/commit-graph. Without generation numbers, git orders the
                 frontier by date, and has to reduce the results afterwards.
    """
    if max(ours, default=-1) > max(theirs, default=-1):
        ours, theirs = theirs, ours  # from here on, theirs has the newest node
    if not ours:
        return []
    floor = max(ours)
    is_single_node = len(ours) == 1
    reached = _descend(parents, theirs, floor=floor, stop_there=is_single_node)
    if is_single_node and floor in reached:
        return [floor]  # ours is an ancestor of theirs
    colours = dict.fromkeys(ours, _OURS)
    for node in reached:
        colours[node] = colours.get(node, 0) | _THEIRS
    return _paint(parents, colours)


def _paint(parents: Callable[[int], Sequence[int]], colours: dict[int, int]) -> list[int]:
    """Paint the ancestors of coloured nodes, and return the merge bases: the first in both colours.

    `colours` is the frontier, and is used up.
    """
    heap = [-node for node in colours]
    heapify(heap)
    count = [0] * 8  # how many nodes of each colour are in the frontier
    for colour in colours.values():
        count[colour] += 1
    bases = []
    while count[_BOTH] or (count[_OURS] and count[_THEIRS]):
        node = -heappop(heap)
        colour = colours.pop(node)
        count[colour] -= 1
        if colour == _BOTH:
            bases.append(node)
            colour = _STALE
        if not heap:
            break  # with only one colour left, the sides can't meet any more
        next_in_line = -heap[0]
        next_parents = parents(node)
        # An only parent that is newer than the whole frontier would be popped next: skip the heap.
        while len(next_parents) == 1 and next_parents[0] > next_in_line:
            next_parents = parents(next_parents[0])
        for parent in next_parents:
            old = colours.get(parent, 0)
            if not old:
                heappush(heap, -parent)
            new = old | colour
            if new != old:
                colours[parent] = new
                count[old] -= 1  # nodes without a colour are in count[0], which is never read
                count[new] += 1
    return bases


def _descend(
    parents: Callable[[int], Sequence[int]],
    starts: Collection[int],
    floor: int,
    *,
    stop_there: bool,
) -> set[int]:
    """Return the first nodes at or below `floor` on the paths from `starts`.

    With `stop_there`, stop as soon as a path reaches `floor` itself.
    """
    seen: set[int] = set()
    landed: set[int] = set()
    stack = list(starts)
    while stack:
        node = stack.pop()
        while node > floor and node not in seen:
            next_parents = parents(node)
            if not next_parents:
                break
            if len(next_parents) > 1:
                seen.add(node)
                stack += next_parents[1:]
            elif stack:  # otherwise no path is left that could come here again
                seen.add(node)
            node = next_parents[0]
        if node <= floor:
            landed.add(node)
            if stop_there and node == floor:
                break
    return landed
