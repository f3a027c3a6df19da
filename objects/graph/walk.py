r"""Walks over a history: ancestors, heads, logs, missing commits.

A node is a position: a number that is larger than those of its parents, as in the commit graph. So
a walk can stop early, and never needs a clock. `parents_of` returns the parents of a node.

A node is one of its own ancestors, as in git.

::

    0 <- 1 <- 2 <- 4          parents point left
          \         \
           3 <------- 5

    ancestors of 5: 5, 4, 3, 2, 1, 0    heads of {1, 3, 4}: 3, 4
    missing, wants {5}, haves {2}: 3, 4, 5
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from heapq import heapify, heappop, heappush
from typing import Any

type ParentsOf = Callable[[int], Sequence[int]]

_WANTED = 1
_HAD = 2


def is_ancestor(parents_of: ParentsOf, ancestor: int, descendant: int) -> bool:
    """Return whether `descendant` is `ancestor` or descends from it."""
    seen = {descendant}
    stack = [descendant]
    while stack:
        node = stack.pop()
        if node == ancestor:
            return True
        for parent in parents_of(node):
            if parent >= ancestor and parent not in seen:
                seen.add(parent)
                stack.append(parent)
    return False


def heads(parents_of: ParentsOf, nodes: Iterable[int]) -> list[int]:
    """Return the nodes that are not ancestors of another one, sorted."""
    candidates = set(nodes)
    floor = min(candidates, default=0)
    ancestors: set[int] = set()
    seen: set[int] = set()
    stack = [parent for node in candidates for parent in parents_of(node)]
    while stack and len(ancestors) < len(candidates) - 1:  # the last one must be a head
        node = stack.pop()
        if node < floor or node in seen:
            continue
        seen.add(node)
        if node in candidates:
            ancestors.add(node)
        stack.extend(parents_of(node))
    return sorted(candidates - ancestors)


def latest_first(
    parents_of: ParentsOf, rank: Callable[[int], tuple[Any, ...]], tips: Iterable[int]
) -> Iterator[int]:
    """Yield the tips and their ancestors, in the order of a log.

    The candidates are the tips, and the parents of the nodes that were yielded. The one with the
    smallest `rank` comes next. The last item of a rank must be the node itself. `parents_of` is
    called for a node only after it was yielded.
    """
    seen = set(tips)
    heap = [rank(tip) for tip in seen]
    heapify(heap)
    while heap:
        node = heappop(heap)[-1]
        yield node
        parents = parents_of(node)
        while not heap and len(parents) == 1 and parents[0] not in seen:  # nothing to put in order
            (node,) = parents
            seen.add(node)
            yield node
            parents = parents_of(node)
        for parent in parents:
            if parent not in seen:
                seen.add(parent)
                heappush(heap, rank(parent))


def topological_order(parents_of: ParentsOf, tips: Sequence[int]) -> Iterator[int]:
    """Yield the ancestors of the tips, children before parents, one branch at a time.

    Idea.        A stack holds the nodes that are ready. If a node makes several parents ready, the
                 last is on top. So a merged branch comes before the branch it was merged into.
    Invariant.   A node is ready when all its children were yielded. They have larger positions, so
                 the walk that counts children has seen them when it reaches the node.
    Cost.        O((V + E) log W). The counting walk only goes as far as needed, so this is a
                 stream.
    Source.      The incremental topological walk in git's revision.c, which uses generation
                 numbers.
    """
    children: dict[int, int] = {}  # For each node, how many of its children are still to come.
    heap = [-tip for tip in set(tips)]  # Positions are negated, so that the largest comes first.
    heapify(heap)
    queued = set(heap)

    def count_children_above(position: int) -> None:
        """Count each node above a position as a child of its parents, unless it was counted."""
        while heap and -heap[0] > position:
            for parent in parents_of(-heappop(heap)):
                children[parent] = children.get(parent, 0) + 1
                if -parent not in queued:
                    queued.add(-parent)
                    heappush(heap, -parent)

    for tip in tips:
        count_children_above(tip)
    ready = [tip for tip in dict.fromkeys(tips) if tip not in children][::-1]
    while ready:
        node = ready.pop()
        yield node
        for parent in parents_of(node):
            count_children_above(parent)
            children[parent] -= 1
            if not children[parent]:
                del children[parent]
                ready.append(parent)


def missing(parents_of: ParentsOf, *, wants: Collection[int], haves: Collection[int]) -> list[int]:
    """Return the nodes of `wants` that a peer with `haves` lacks, parents before children.

    Idea.        Mark nodes as HAD from the haves and as WANTED from the wants, newest first. HAD
                 replaces WANTED. A node that is still WANTED when it leaves the frontier is
                 missing.
    Invariant.   A node leaves the frontier after all its marked descendants. So its mark is final,
                 and it never returns.
    Cost.        Time O((V + E) log W) for the V nodes above the lowest missing one, and the W nodes
                 of the widest frontier.
    Source.      The same marks as in `merge_bases`. In git: `rev-list wants --not haves`.
    """
    colours = dict.fromkeys(wants, _WANTED) | dict.fromkeys(haves, _HAD)
    heap = [-node for node in colours]
    heapify(heap)
    wanted_count = list(colours.values()).count(_WANTED)
    result = []
    while wanted_count:
        node = -heappop(heap)
        colour = colours.pop(node)
        if colour == _WANTED:
            wanted_count -= 1
            result.append(node)
        for parent in parents_of(node):
            parent_colour = colours.get(parent)
            if parent_colour is None:
                heappush(heap, -parent)
                colours[parent] = colour
                if colour == _WANTED:
                    wanted_count += 1
            elif parent_colour == _WANTED and colour == _HAD:
                colours[parent] = _HAD
                wanted_count -= 1
    result.reverse()
    return result
