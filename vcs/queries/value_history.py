"""The history of one value in a document or table: each commit that changed it, and how.

Idea.        Blame the value. Follow it into the parents of that commit, and blame it again there.
             A missing value is blamed like any other, which finds the commit that removed it.
Invariant.   A commit comes before its ancestors.
Cost.        That of blame, over the whole life of the value.
Not handled. The history of an item of a list starts where it was last added.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from heapq import heappop, heappush
from itertools import chain
from typing import Any, NamedTuple, Protocol

from pyvcs.arguments import FilePath
from pyvcs.errors import PathUnknown
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.json_diff import find_previous_paths, leaf_pointers
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame_search import (
    Blamed,
    BlameSearch,
    Elements,
    FileVersion,
    FileVersions,
    Suspects,
)
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class ValueChange:
    """How a commit changed a value. `before` or `after` is ABSENT if it added or removed it.

    `path` and `pointer` say where the value was in that commit. `records` has the ids and names of
    the records that it is in, outermost first. `source` is the former pointer of a value that only
    moved; a history lists no such change.
    """

    commit: Oid
    path: bytes
    pointer: str
    before: SideValue
    after: SideValue
    records: tuple[dict[str, Json], ...]
    source: str | None = None


class Values[K: Hashable](Elements[K], Protocol):
    """The values in the versions of a file. See document_values.py and table_values.py."""

    newest: FileVersion

    def position(self, pointer: str) -> K:
        """Return the position of a pointer in the newest version."""

    def nothing_at(self, pointer: str) -> PathUnknown:
        """Return the error for a pointer that leads nowhere."""

    def value(self, file: FileVersion, position: K) -> SideValue:
        """Return the value at a position, or ABSENT."""

    def pointer(self, file: FileVersion, position: K) -> str:
        """Return the pointer of a position."""

    def records(self, file: FileVersion, position: K) -> tuple[dict[str, Json], ...]:
        """Return the ids and names of the records that a position is in."""

    def follow(self, earlier: FileVersion, later: FileVersion, position: K) -> K | None:
        """Return the earlier position of a value, even if it has changed, or None."""


class _Origin[K: Hashable](NamedTuple):
    """A source of a commit, and where the value is or would be there."""

    commit: Oid
    file: FileVersion
    position: K


def value_history(
    replica: Replica, commit: Oid, path: FilePath, pointer: str
) -> Iterator[ValueChange]:
    """Yield the changes of the value that is at a pointer in `commit`, or was there; newest first.

    This follows the file through renames, and a record through sorts. Raises PathUnknown if there
    has never been such a value, and InvalidDocument if the file is no document or table.
    """
    path, versions = replica.path(path), FileVersions(replica)
    values = _values_of(versions, commit, path)
    changes = changes_of(versions, values, Blamed(commit, path, values.position(pointer)))
    newest = next(changes, None)
    if newest is None:
        raise values.nothing_at(pointer)
    return chain([newest], changes)


def _values_of(versions: FileVersions, commit: Oid, path: bytes) -> Values[Any]:
    # Each of the two formats needs only its own parser.
    if format_of(path) == "table":
        from pyvcs.queries.table_values import TableValues

        return TableValues(versions, commit, path)
    from pyvcs.queries.document_values import DocumentValues

    return DocumentValues(versions, commit, path, rules_from=commit)


def changes_of[K: Hashable](
    versions: FileVersions, values: Values[K], start: Blamed[K]
) -> Iterator[ValueChange]:
    """Yield the changes of the value at a position in a commit, newest first."""
    graph = versions.replica.history.graph
    found: dict[Oid, Blamed[K]] = {}
    heap: list[tuple[tuple[object, ...], Oid]] = []

    def queue_last_change(commit: Oid, path: bytes, position: K) -> None:
        blamed = BlameSearch(versions, values).run(commit, path, [position])[position]
        if blamed.commit not in found:
            found[blamed.commit] = blamed
            heappush(heap, (graph.rank_at(graph.ensure(blamed.commit)), blamed.commit))

    queue_last_change(start.commit, start.path, start.position)
    while heap:
        _, commit = heappop(heap)
        blamed = found[commit]
        file = versions.at(commit, blamed.path)
        assert file is not None
        search = BlameSearch(versions, values)
        origins = [
            _Origin(source, earlier, position)
            for source, earlier in search.earlier_versions(commit, file.path)
            if (position := values.follow(earlier, file, blamed.position)) is not None
        ]
        after = values.value(file, blamed.position)
        olds = [values.value(origin.file, origin.position) for origin in origins]
        suspect = Suspects([blamed.position], [blamed.position])
        if _is_a_change(olds, after) or search.beyond_merge(commit, file.path, suspect):
            yield _change(values, _Origin(commit, file, blamed.position), origins)
        for origin in origins:
            queue_last_change(origin.commit, origin.file.path, origin.position)


def _change[K: Hashable](
    values: Values[K], new: _Origin[K], origins: list[_Origin[K]]
) -> ValueChange:
    """Return the change since the first of the `origins` that has another value."""
    after = values.value(new.file, new.position)
    before: SideValue = ABSENT
    holder = new
    for origin in origins:
        if not equal_values(old := values.value(origin.file, origin.position), after):
            before = old
            holder = origin if after is ABSENT else new
            break
    pointer = values.pointer(new.file, new.position)
    records = values.records(holder.file, holder.position)
    return ValueChange(new.commit, new.file.path, pointer, before, after, records)


def _is_a_change(olds: list[SideValue], new: SideValue) -> bool:
    """Return whether a commit wrote a value, and didn't just combine those of its sources."""
    if new is ABSENT:
        return any(old is not ABSENT for old in olds)
    present = [old for old in olds if old is not ABSENT]
    if len(present) < 2 or not isinstance(new, dict | list):
        return True
    written = set(leaf_pointers(new, ""))
    for old in present:
        written.difference_update(find_previous_paths(old, new, written))
    in_all = set.intersection(*(set(leaf_pointers(old, "")) for old in present))
    has_dropped = isinstance(new, dict) and any(resolve_pointer(new, p) is ABSENT for p in in_all)
    return bool(written) or has_dropped
