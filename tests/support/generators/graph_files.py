"""Commits for a commit graph to know, and the file that it writes of them."""

from collections.abc import Iterable
from hashlib import sha256

from pyvcs.errors import ObjectMissing
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.clock import MAX_MILLISECONDS
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.graph.commit_graph import KEY, CommitGraph
from pyvcs.objects.oid import Oid


def name(number: int) -> Oid:
    return Oid(sha256(b"%d" % number).digest())


class Commits:
    """The commits of a history: what a store would load, and how often it did."""

    def __init__(self, history: dict[int, tuple[int, ...]]) -> None:
        self.parents = {name(n): tuple(map(name, parents)) for n, parents in history.items()}
        self.trees = {name(n): name(-n - 1) for n in history}
        self.clocks = {name(n): (MAX_MILLISECONDS - 7 * n, n % 3 * 10**9) for n in history}
        self.loaded: list[Oid] = []

    def load(self, oid: Oid) -> CommitFacts:
        if oid not in self.parents:
            raise ObjectMissing(f"no commit {oid}")
        self.loaded.append(oid)
        return self._kept(oid)

    def _kept(self, oid: Oid) -> CommitFacts:
        clock = self.clocks[oid]
        return CommitFacts(self.parents[oid], self.trees[oid], clock, not clock[1])

    def facts(self, oids: Iterable[Oid] | None = None) -> dict[Oid, object]:
        """What a graph keeps of these commits, by default of all, and their generations."""
        generation: dict[Oid, int] = {}
        for oid, parents in self.parents.items():
            generation[oid] = 1 + max((generation[each] for each in parents), default=0)
        return {
            oid: (*self._kept(oid), generation[oid])
            for oid in (self.parents if oids is None else oids)
        }

    def facts_in(self, graph: CommitGraph, oids: Iterable[Oid] | None = None) -> dict[Oid, object]:
        """The same as a graph knows it, by the positions that it gives to commits."""
        found: dict[Oid, object] = {}
        for oid in self.parents if oids is None else oids:
            position = graph.ensure(oid)
            milliseconds, counter, generation, *rest = graph.rank_at(position)
            assert rest == [oid, position]
            facts = graph.parents(oid), graph.tree(oid), (-milliseconds, -counter)
            assert graph.position(oid) == position
            assert all(parent < position for parent in graph.parent_positions(position))
            found[graph.oid(position)] = (*facts, graph.is_automatic(oid), -generation)
        return found


KITE = {0: (), 1: (0,), 2: (1,), 3: (1,), 4: (2, 3)}
OCTOPUS = {**dict.fromkeys(range(40), ()), 40: tuple(range(40)), 41: (40, 7, 3), 42: (41, 40)}


def stored_graph(history: dict[int, tuple[int, ...]]) -> tuple[Commits, bytes]:
    """Return commits and the file of a graph that has them all."""
    commits, backend = Commits(history), MemoryBackend()
    CommitGraph(backend, commits.load).extend(commits.parents)
    stored = backend.read(KEY)
    assert stored is not None
    return commits, stored
