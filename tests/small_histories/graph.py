"""The questions that a merge asks about the history, answered from sets of ancestors."""

from collections.abc import Collection, Iterable

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader


class Graph:
    """The commit graph of a small store."""

    def __init__(self, objects: ObjectReader) -> None:
        self._objects = objects
        self._ancestors: dict[Oid, set[Oid]] = {}

    def heads(self, commits: Collection[Oid]) -> tuple[Oid, ...]:
        parents = {parent for oid in commits for parent in self._objects.commit(oid).parents}
        return tuple(sorted(set(commits) - self._reachable(parents)))

    def merge_bases(self, ours: Collection[Oid], theirs: Collection[Oid]) -> tuple[Oid, ...]:
        return self.heads(self._reachable(ours) & self._reachable(theirs))

    def missing(self, *, wants: Iterable[Oid], haves: Iterable[Oid]) -> list[Oid]:
        """Return the commits that only `wants` lead to, parents first."""
        missing = self._reachable(wants) - self._reachable(haves)
        return sorted(missing, key=lambda oid: (len(self._ancestors[oid]), oid))

    def _reachable(self, commits: Iterable[Oid]) -> set[Oid]:
        found: set[Oid] = set()
        for oid in commits:
            if oid not in self._ancestors:
                self._ancestors[oid] = {oid} | self._reachable(self._objects.commit(oid).parents)
            found |= self._ancestors[oid]
        return found
