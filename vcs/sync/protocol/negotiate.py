"""Negotiate: find the commits that both sides have. Everything above them is missing.

Idea.        The client sends a sample of its commits ("haves"): all of the newest, then fewer and
             fewer, down to the roots. The server says which ones it has. If both have synced
             before, the heads of that sync and the current ones are enough.
Invariant.   A store has a commit only with all its ancestors and everything they reach. So
             everything below a common commit is common too.
Cost.        64 commits, and about 6 more each time the history doubles, 8 bytes each, and one
             round trip. Because the sample has gaps, some objects are sent again: at most an eighth
             of what is new.
Result.      Histories that share a commit share a root. So no common commit means unrelated.
Source.      git's "skipping" negotiator and Mercurial's discovery choose samples with such gaps.
             Both ask several times instead, which costs round trips.
Not handled. More than MAX_HAVES roots or heads.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import islice

from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.sync.protocol.blocks import ShortOid
from pyvcs.sync.protocol.messages import MAX_HAVES

DENSE = 64
"""The sample contains this many of the newest commits without gaps."""

_STEP = 8
"""After those, each gap is the distance from the newest commit, divided by this."""

_MAX_HEADS = 128
_MAX_ROOTS = 256


def brief_haves(store: ObjectStore, remembered: Iterable[Oid], heads: Collection[Oid]) -> list[Oid]:
    """Return the sample for a peer that had the `remembered` commits at the last sync."""
    found = dict.fromkeys([*list(heads)[:_MAX_HEADS], *remembered])
    return [oid for oid in found if store.has(oid)][:MAX_HAVES]


def full_haves(store: ObjectStore, history: CommitHistory, heads: Collection[Oid]) -> list[Oid]:
    """Return the sample for an unknown peer. It reaches the roots."""
    graph = history.graph
    for oid in heads:
        graph.ensure(oid)
    sample = [oid for oid in map(graph.oid, _sampled(history)) if store.has(oid)]
    roots = islice(graph.roots(), _MAX_ROOTS)
    found = dict.fromkeys([*list(heads)[:_MAX_HEADS], *sample, *roots])
    return list(found)[:MAX_HAVES]


def _sampled(history: CommitHistory) -> Iterator[int]:
    """Yield positions, beginning with the newest commit, at growing distances."""
    graph = history.graph
    distance = 0
    while distance < len(graph):
        position = len(graph) - 1 - distance
        if graph.has_commit_at(position):
            yield position
        distance += 1 if distance < DENSE else distance // _STEP


def common_commits(store: ObjectStore, haves: Iterable[ShortOid]) -> dict[int, Oid]:
    """Return the haves that are commits here, by their number."""
    found: dict[int, Oid] = {}
    for number, prefix in enumerate(haves):
        oid = store.resolve_short_oid(prefix)
        if oid is not None and store.kind(oid) is Kind.COMMIT:
            found[number] = oid
    return found
