"""Find the commit that last changed a file, without looking at every commit since.

Idea.        About one commit in `STRETCH` is a *landmark*, which its id decides. The first parents
             from one landmark to the next are a *stretch*. A cache has the hashes of the paths that
             each stretch has changed, so a search skips the stretches that didn't touch its files.
Invariant.   The history of a commit never changes, so no entry gets stale. If two paths have the
             same hash, a stretch is searched in vain, and the result is the same.
Cost.        The first search through a stretch compares the trees of all its commits. Later ones
             look at the commits of about two stretches: the newest, and the one with the change.
Source.      The changed-path filters of git's commit graph, but for many commits at once.
"""

from __future__ import annotations

from array import array
from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import suppress
from itertools import islice
from zlib import crc32

from pyvcs.objects.backends.base import Backend, overwrite
from pyvcs.objects.graph.commit_graph import CommitGraph
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import differences, entries_of_many
from pyvcs.state.cache_file import read_cache, with_checksum

KEY = "changed-paths"
_MAGIC = b"pyvcsCP\x01"

STRETCH = 16
"""The average number of commits in a stretch."""

MAX_CHANGES = 10_000
"""A stretch that has changed more files is always searched, to keep the cache small."""

_MANY_PATHS = 16
"""From this number on, comparing two trees is faster than looking up each path."""

type _Stretch = tuple[bytes, bytes | None]
"""The commit at which a stretch ends, and an array of its hashes; None if they are too many."""


class LastChanges:
    """Searches the history for changes of files. Call `save` to keep what it has learned."""

    def __init__(self, backend: Backend, objects: ObjectReader, graph: CommitGraph) -> None:
        self._backend = backend
        self._objects = objects
        self._graph = graph
        self._entry_at = entries_of_many(objects)
        self._stretches: dict[bytes, _Stretch] | None = None
        self._is_changed = False

    def find(self, tip: Oid, paths: Collection[bytes]) -> Iterator[tuple[Oid, set[bytes]]]:
        """Yield the commits that last changed the files at `paths`, each with its share of them.

        Only first parents are followed, and a merge has changed all that differs from that parent.
        """
        oid, left = tip, set(paths)
        left_hashes = Counter(map(crc32, left))
        while left and (parents := self._graph.parents(oid)):
            if _is_landmark(oid) and (end := self._skip(oid, left_hashes)):
                oid = end
                continue
            if changed := self.changed(parents[0], oid, left):
                yield oid, changed
                left -= changed
                left_hashes.subtract(map(crc32, changed))
            oid = parents[0]
        if left:
            yield oid, left

    def changed(self, before: Oid, after: Oid, paths: set[bytes]) -> set[bytes]:
        """Return those of the paths at which two commits differ."""
        if len(paths) >= _MANY_PATHS:
            return paths.intersection(self._changed_paths(before, after))
        old, new = self._graph.tree(before), self._graph.tree(after)
        return {path for path in paths if self._entry_at(old, path) != self._entry_at(new, path)}

    def save(self) -> None:
        """Write the cache, if there are new stretches."""
        if self._is_changed:
            with suppress(OSError):
                overwrite(self._backend, KEY, with_checksum(_MAGIC, self._stretches))

    def _skip(self, landmark: Oid, wanted: Counter[int]) -> Oid | None:
        """Return the end of a landmark's stretch, unless it has one of the `wanted` hashes."""
        if self._stretches is None:
            self._stretches = read_cache(self._backend, KEY, _MAGIC) or {}
        if landmark not in self._stretches:
            self._stretches[bytes(landmark)] = self._read_stretch(landmark)  # `marshal` has no Oid.
            self._is_changed = True
        end, hashes = self._stretches[landmark]
        if hashes is None or any(map(wanted.get, array("I", hashes))):
            return None
        return Oid(end)

    def _read_stretch(self, landmark: Oid) -> _Stretch:
        oid = landmark
        paths: set[bytes] = set()
        while parents := self._graph.parents(oid):
            paths.update(islice(self._changed_paths(parents[0], oid), MAX_CHANGES + 1))
            oid = parents[0]
            if len(paths) > MAX_CHANGES:
                return bytes(oid), None
            if _is_landmark(oid):
                break
        return bytes(oid), array("I", map(crc32, paths)).tobytes()

    def _changed_paths(self, before: Oid, after: Oid) -> Iterator[bytes]:
        trees = self._graph.tree(before), self._graph.tree(after)
        return (each.path for each in differences(self._objects, *trees))


def _is_landmark(commit: Oid) -> bool:
    return commit[0] % STRETCH == 0
