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
    best = None
    most_ruled_out = 0
    for node in candidates:
        # Whatever the test shows, it rules out at least this many candidates.
        ruled_out = min(weights[node], count - weights[node])
        if ruled_out > most_ruled_out and node != bad and node not in skipped:
            best = node
            most_ruled_out = ruled_out
    return Choice(tuple(candidates), best)


def ancestor_counts(
    parents_of: Callable[[int], Sequence[int]], nodes: Sequence[int]
) -> dict[int, int]:
    """Return for each node how many of the nodes are its ancestors, including itself.

    `nodes` are sorted, parents first.
    """
    inside = set(nodes)
    parents = {node: [parent for parent in parents_of(node) if parent in inside] for node in nodes}
    unvisited_children = dict.fromkeys(nodes, 0)
    for node in nodes:
        for parent in parents[node]:
            unvisited_children[parent] += 1
    counts: dict[int, int] = {}
    ancestor_bits: dict[int, int] = {}
    for number, node in enumerate(nodes):
        bits = 1 << number
        for parent in parents[node]:
            bits |= ancestor_bits[parent]
            unvisited_children[parent] -= 1
            if not unvisited_children[parent]:
                del ancestor_bits[parent]  # not needed any more: only keep the frontier
        counts[node] = bits.bit_count()
        if unvisited_children[node]:
            ancestor_bits[node] = bits
    return counts
