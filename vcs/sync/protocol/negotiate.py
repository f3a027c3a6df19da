"""Find the commits that both sides have, so that only newer ones need to be sent.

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
"""Beyond the DENSE newest commits, each gap is the distance from the newest, divided by _STEP."""

_MAX_HEADS = 128
_MAX_ROOTS = 256


def brief_haves(store: ObjectStore, remembered: Iterable[Oid], heads: Collection[Oid]) -> list[Oid]:
    """Return the commits to announce as "haves" to a remote that we have synced with before.

    Our current `heads`, plus the `remembered` commits that it had last time, are usually enough to
    find the common history.
    """
    found = dict.fromkeys([*list(heads)[:_MAX_HEADS], *remembered])
    return [oid for oid in found if store.has(oid)][:MAX_HAVES]


def full_haves(store: ObjectStore, history: CommitHistory, heads: Collection[Oid]) -> list[Oid]:
    """Return a sample of our whole history, from which a remote can find the common commits.

    It includes `heads`, the most recent commits, ever fewer older ones, and the root commits.
    """
    graph = history.graph
    for oid in heads:
        graph.ensure(oid)
    sample = [oid for oid in map(graph.oid, _sampled(history)) if store.has(oid)]
    roots = islice(graph.roots(), _MAX_ROOTS)
    found = dict.fromkeys([*list(heads)[:_MAX_HEADS], *sample, *roots])
    return list(found)[:MAX_HAVES]


def _sampled(history: CommitHistory) -> Iterator[int]:
    """Yield the commit graph positions of a sample of commits, newest first, with growing gaps."""
    graph = history.graph
    distance = 0
    while distance < len(graph):
        position = len(graph) - 1 - distance
        if graph.has_commit_at(position):
            yield position
        distance += 1 if distance < DENSE else distance // _STEP


def common_commits(store: ObjectStore, haves: Iterable[ShortOid]) -> dict[int, Oid]:
    """Return {index in `haves`: full id} for each abbreviated id that matches a local commit."""
    found: dict[int, Oid] = {}
    for number, prefix in enumerate(haves):
        oid = store.resolve_short_oid(prefix)
        if oid is not None and store.kind(oid) is Kind.COMMIT:
            found[number] = oid
    return found
