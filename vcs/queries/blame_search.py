"""The search behind blame: which commit set each element of a file, such as a line or a value.

Idea.        At first, the given commit is blamed for all elements of the file. If a parent's
             version has an element unchanged, the blame moves on to that parent, the first one if
             there are several. The remaining elements were set by the commit itself. If a parent
             lacks the file, it is searched under its earlier name. An automatic merge keeps the
             blame for elements that are not in the merge of its parents. A commit that resolves a
             conflict also passes the blame to the commits that its sides came from.
Invariant.   A commit is examined after all its descendants that are blamed for elements.
Cost.        A lookup in a tree for each commit in between, unless `Shortcuts` skips it, and a
             comparison of two versions wherever the file changed. The walk ends early at a commit
             whose blame is still in `replica.query_cache`.
Result.      The commit of each element, and the element's path and position there.
Source.      git's blame.c, where a suspect passes the blame to its parents.
Not handled. Elements that were moved or copied within a file, except items of JSON lists,
             cards under the rule `moves`, and rows of tables.
             A value that was set in an invalid version is blamed on the next valid one.
"""

from collections import deque
from collections.abc import Collection, Container, Hashable, Iterator
from dataclasses import dataclass
from heapq import heappop, heappush
from itertools import pairwise
from sys import getsizeof
from typing import NamedTuple, Protocol, cast

from pyvcs.history.path_history import name_before
from pyvcs.history.remerge import Remerger
from pyvcs.merge.conflicts.conflict import ConflictSide
from pyvcs.merge.conflicts.conflict_file import load_conflict_file
from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.damage import reading_file
from pyvcs.queries.log import WalkStep, cached_edits
from pyvcs.queries.parents import seen_parents
from pyvcs.queries.revision import commits_of_side
from pyvcs.replica import Replica

_BLAMED_BYTES = 200
"""The estimated memory for one cached element, without its two positions."""


@dataclass(frozen=True, slots=True)
class Blamed[K: Hashable]:
    """The commit that set an element, and the element's path and position there."""

    commit: Oid
    path: bytes
    position: K


@dataclass(frozen=True, slots=True)
class FileVersion:
    """One version of the file: its path and blob."""

    path: bytes
    oid: Oid


class Suspects[K: Hashable](NamedTuple):
    """Some elements, and the position of each in an older version of the file.

    A position is a line number or a pointer. An element is known by its position in the newest
    version, so `Suspects([7], [3])` says that today's line 7 was line 3.
    """

    elements: list[K]
    positions: list[K]

    def split(self, earlier: list[K | None]) -> tuple[Suspects[K], Suspects[K]]:
        """Return the elements that have an `earlier` position, with that position, and the others.

        >>> Suspects([7, 8], [3, 4]).split([2, None])
        (Suspects(elements=[7], positions=[2]), Suspects(elements=[8], positions=[4]))
        """
        changed = [index for index, position in enumerate(earlier) if position is None]
        # A commit changes few of the elements, so we copy the stretches between these as a whole.
        unchanged: Suspects[K] = Suspects([], [])
        for previous, following in pairwise([-1, *changed, len(earlier)]):
            unchanged.elements.extend(self.elements[previous + 1 : following])
            unchanged.positions.extend(cast("list[K]", earlier[previous + 1 : following]))
        elements = [self.elements[index] for index in changed]
        return unchanged, Suspects(elements, [self.positions[index] for index in changed])

    def select(self, positions: Container[K]) -> tuple[Suspects[K], Suspects[K]]:
        """Return the elements that are at one of these positions, and the others."""
        return self.split([each if each in positions else None for each in self.positions])


class Elements[K: Hashable](Protocol):
    """What the search has to know about a kind of file."""

    @property
    def cache_key(self) -> Hashable | None:
        """What the results depend on besides the history, or None if they can't be cached."""

    def is_valid(self, file: FileVersion) -> bool:
        """Return whether a version has elements. The search looks past one that doesn't parse."""

    def find_unchanged(
        self, earlier: FileVersion, later: FileVersion, suspects: Suspects[K]
    ) -> list[K | None]:
        """Return the earlier position of each element, or None if it has changed.

        If only a part of an element has changed, this may first divide it in `suspects`.
        """


class BlameSearch[K: Hashable]:
    """One walk back through history, which passes the blame from commits to their parents."""

    def __init__(
        self, versions: FileVersions, elements: Elements[K], *, skips: bool = True
    ) -> None:
        self._shortcuts = Shortcuts(versions) if skips else None
        self._graph = versions.replica.history.graph
        self._query_cache = versions.replica.query_cache
        self._versions = versions
        self._elements = elements
        self._pending: dict[Oid, dict[bytes, Suspects[K]]] = {}
        """The elements to examine, by commit, and by the path of the file in that commit."""
        self._heap: list[int] = []
        """The positions of these commits in the graph, negated so that descendants come first."""
        self._result: dict[K, Blamed[K]] = {}

    def run(self, commit: Oid, path: bytes, elements: Collection[K]) -> dict[K, Blamed[K]]:
        """Return the commit that set each element of the file at `path` in `commit`."""
        commit = self._skip(commit, path)  # Later walks find the cached result only there.
        self._pass_to(commit, path, Suspects(list(elements), list(elements)))
        while self._heap:
            oid = self._graph.oid(-heappop(self._heap))
            for path_there, suspects in self._pending.pop(oid).items():
                if (further := self._skip(oid, path_there)) != oid:
                    self._pass_to(further, path_there, suspects)
                else:
                    self._examine(oid, path_there, suspects)
        if self._elements.cache_key is not None:
            self._cache_result(commit, path)
        return self._result

    def _skip(self, commit: Oid, path: bytes) -> Oid:
        return (self._shortcuts and self._shortcuts.skip(commit, path)) or commit

    def _cached(self, commit: Oid, path: bytes) -> dict[K, Blamed[K]]:
        """Return the results of earlier walks from a commit, by line number or by pointer."""
        return self._query_cache.get(("blame", self._elements.cache_key, commit, path)) or {}

    def _cache_result(self, commit: Oid, path: bytes) -> None:
        """Add our result to those of earlier walks, which may have blamed other elements."""
        results = self._cached(commit, path) | self._result
        size = sum(_BLAMED_BYTES + 2 * getsizeof(each) for each in (path, *results))
        self._query_cache.put(("blame", self._elements.cache_key, commit, path), results, size=size)

    def _examine(self, commit: Oid, path: bytes, suspects: Suspects[K]) -> None:
        """Blame each element on this commit, or pass it to an ancestor that already had it."""
        if cached := self._cached(commit, path):
            known, suspects = suspects.select(cached)
            for element, position in zip(known.elements, known.positions, strict=True):
                self._result[element] = cached[position]
        if suspects.elements and (beyond := self._beyond_merge(commit, path, suspects)):
            own, suspects = suspects.select(beyond)
            self._record(commit, path, own)
        if not suspects.elements:
            return
        parent = self._versions.parent_with_same(commit, path)
        if parent is not None:
            self._pass_to(parent, path, suspects)
        else:
            self._record(commit, path, self._pass_unchanged(commit, path, suspects))

    def _beyond_merge(self, commit: Oid, path: bytes, suspects: Suspects[K]) -> set[K]:
        """Return the positions in an automatic merge that the merge of its parents doesn't have."""
        versions = self._versions
        if not self._graph.is_automatic(commit):
            return set()
        current = versions.at(commit, path)
        assert current is not None
        if all(versions.at(parent, path) == current for parent in self._graph.parents(commit)):
            return set()
        expected = versions.expected(commit, path)
        if expected == current:
            return set()
        if expected is None:
            return set(suspects.positions)
        _, changed = suspects.split(self._elements.find_unchanged(expected, current, suspects))
        return set(changed.positions)

    def _pass_unchanged(self, commit: Oid, path: bytes, suspects: Suspects[K]) -> Suspects[K]:
        """Pass each element to the first source of the commit that has it. Return the others."""
        current = self._versions.at(commit, path)
        assert current is not None
        for source, earlier in self._earlier_versions(commit, path):
            if earlier.oid == current.oid:
                passed, suspects = suspects, Suspects([], [])
            else:
                positions = self._elements.find_unchanged(earlier, current, suspects)
                passed, suspects = suspects.split(positions)
            self._pass_to(source, earlier.path, passed)
            if not suspects.elements:
                break
        return suspects

    def _earlier_versions(self, commit: Oid, path: bytes) -> Iterator[tuple[Oid, FileVersion]]:
        """Yield the sources of a commit with their files, and look past files that don't parse.

        Otherwise, the commit that adds a missing quote would be blamed for every value.
        """
        queue = deque([(commit, path)])
        seen: set[Oid] = set()
        while queue:
            later, later_path = queue.popleft()
            for source in self._versions.sources(later, later_path):
                earlier = self._versions.before(source, later, later_path)
                if earlier is None or source in seen:
                    continue
                seen.add(source)
                if self._elements.is_valid(earlier):
                    yield source, earlier
                else:
                    queue.append((source, earlier.path))

    def _pass_to(self, commit: Oid, path: bytes, suspects: Suspects[K]) -> None:
        """Queue elements for a commit. The caller must not use `suspects` afterwards."""
        if not suspects.elements:
            return
        if commit not in self._pending:
            self._pending[commit] = {}
            heappush(self._heap, -self._graph.ensure(commit))
        by_path = self._pending[commit]
        if path not in by_path:
            by_path[path] = suspects
            return
        by_path[path].elements.extend(suspects.elements)
        by_path[path].positions.extend(suspects.positions)

    def _record(self, commit: Oid, path: bytes, suspects: Suspects[K]) -> None:
        for element, position in zip(suspects.elements, suspects.positions, strict=True):
            self._result[element] = Blamed(commit, path, position)


class Shortcuts:
    """Lets one walk skip the commits that the log of its file leaves out. That log is cached."""

    def __init__(self, versions: FileVersions) -> None:
        self._versions = versions
        self._edit: int | None = None
        """The position in the graph of the last edit that the log has found."""

    def skip(self, commit: Oid, path: bytes) -> Oid | None:
        """Return `commit`, or an ancestor with the same file; None if there never was a file."""
        replica = self._versions.replica
        position_of = replica.history.graph.ensure
        # Where branches overlap, the log has no shortcut to its edit. Don't search for it again.
        is_searched = self._edit is not None and position_of(commit) >= self._edit
        if is_searched or self._versions.parent_with_same(commit, path) is None:
            return commit
        for each in cached_edits(replica, self._versions.remerger, [commit], path):
            if isinstance(each, WalkStep):
                self._edit = position_of(each.oid)
                return commit
            [commit] = each.tips  # All lines of history lead to a cut.
            if each.is_selected:  # A segment that we leave at its first step is never cached.
                return commit
        return None


class FileVersions:
    """Finds versions of a file without reading commits. One query shares it among its searches."""

    def __init__(self, replica: Replica) -> None:
        self.replica = replica
        self._store = replica.store
        self._graph = replica.history.graph
        self.remerger = Remerger(replica.store, replica.history, replica.backend)

    def read(self, file: FileVersion) -> bytes:
        """Return the content of a version."""
        with reading_file(file.path):
            return self.remerger.objects.blob(file.oid)

    def at(self, commit: Oid, path: bytes) -> FileVersion | None:
        """Return the file at a path in a commit."""
        return self._file(self._graph.tree(commit), path)

    def expected(self, merge: Oid, path: bytes) -> FileVersion | None:
        """Return the file at a path in the merge of the parents of an automatic merge."""
        return self._file(self.remerger.expected_tree(merge, path), path)

    def _file(self, tree: Oid, path: bytes) -> FileVersion | None:
        entry = self.remerger.entry_at(tree, path)
        return None if entry is None or entry.mode is Mode.TREE else FileVersion(path, entry.oid)

    def parent_with_same(self, commit: Oid, path: bytes) -> Oid | None:
        """Return the first parent that has the same file at the same path, or None."""
        current = self.at(commit, path)
        for parent in seen_parents(self.replica, commit):
            if self.at(parent, path) == current:
                return parent
        return None

    def sources(self, commit: Oid, path: bytes) -> Iterator[Oid]:
        """Yield the parents, then the ancestors whose conflicts in a file this commit resolved."""
        yield from seen_parents(self.replica, commit)
        for parent in self._graph.parents(commit):
            still_open = self.sides(commit, path, unless_in=parent)
            for side in sorted(self.sides(parent, path, unless_in=commit) - still_open):
                for source in commits_of_side(self.replica, side):
                    if self.replica.history.is_ancestor(source, parent):
                        yield source

    def sides(self, commit: Oid, path: bytes, *, unless_in: Oid) -> set[ConflictSide]:
        """Return the sides in those conflict files of a file that differ in another commit."""
        tree_of = self._graph.tree
        changed = find_conflict_files(self._store, tree_of(commit), unless_in=tree_of(unless_in))
        sides: set[ConflictSide] = set()
        for conflict_path, entry in changed.items():
            if subject_of(conflict_path) != path:
                continue
            if file := load_conflict_file(self._store, conflict_path, entry.oid):
                sides.update(side for hunk in file.hunks for side in hunk.sides)
        return sides

    def before(self, parent: Oid, commit: Oid, path: bytes) -> FileVersion | None:
        """Return a parent's version of the file at a path in a commit, under any name."""
        name = name_before(self._store, self._graph, parent, commit, path)
        return None if name is None else self.at(parent, name)
