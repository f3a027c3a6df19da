"""Bisection: choose the commit to test next, to find the first bad one in the fewest steps.

Idea.        The candidates are the ancestors of the bad commit that are not ancestors of a good
             one. Testing a commit leaves either the candidates that are its ancestors, or all
             others. Test the commit for which the smaller of these two parts is largest.
Invariant.   The first bad commit is among the candidates, if the bad commit descends from every
             good one, and all commits after the first bad one are bad.
Cost.        Each candidate's ancestors are the bits of one number: O(n * n / 64) time, and O(n)
             bits for each commit of the frontier.
Result.      The candidates, parents first, and the commit to test. Ties go to the older commit.
Source.      git bisect.c, do_find_bisection, which counts the ancestors of merges by walking.
Not handled. Commits next to a skipped one are likely to be skipped, too.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from pyvcs.objects.graph.walk import missing


@dataclass(frozen=True, slots=True)
class Choice:
    """The candidates for the first bad commit, parents first, and the one to test (None: done)."""

    candidates: tuple[int, ...]
    best: int | None


def choose(
    parents_of: Callable[[int], Sequence[int]],
    *,
    bad: int,
    good: Collection[int],
    skipped: Collection[int] = (),
) -> Choice:
    """Return which commit to test next. Commits are positions: parents have smaller numbers."""
    candidates = missing(parents_of, wants=[bad], haves=good)
    weights = ancestor_counts(parents_of, candidates)
    count = len(candidates)
    best, most = None, 0
    for node in candidates:
        halves = min(weights[node], count - weights[node])
        if halves > most and node != bad and node not in skipped:
            best, most = node, halves
    return Choice(tuple(candidates), best)


def ancestor_counts(
    parents_of: Callable[[int], Sequence[int]], nodes: Sequence[int]
) -> dict[int, int]:
    """Return for each node how many of the nodes are its ancestors, including itself.

    `nodes` are sorted, parents first.
    """
    inside = set(nodes)
    parents = {node: [p for p in parents_of(node) if p in inside] for node in nodes}
    children = dict.fromkeys(nodes, 0)
    for node in nodes:
        for parent in parents[node]:
            children[parent] += 1
    counts: dict[int, int] = {}
    reached: dict[int, int] = {}
    for number, node in enumerate(nodes):
        bits = 1 << number
        for parent in parents[node]:
            bits |= reached[parent]
            children[parent] -= 1
            if not children[parent]:
                del reached[parent]  # not needed any more: only keep the frontier
        counts[node] = bits.bit_count()
        if children[node]:
            reached[node] = bits
    return counts
