"""The history of one value in a document: each commit that changed it, and the new value."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from heapq import heappop, heappush

from pyvcs.errors import ContentAbsent, InvalidObject, PathUnknown
from pyvcs.ext.live.document_version import read_version
from pyvcs.history.path_history import name_before
from pyvcs.merge.json.json_diff import find_previous_paths
from pyvcs.merge.json.value import Json
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame import blame_values
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class ValueVersion:
    """A commit that set a value, and the value."""

    oid: Oid
    value: Json


def value_history(
    replica: Replica, commit: Oid, path: bytes, pointer: str
) -> Iterator[ValueVersion]:
    """Yield the commits that set the value at a pointer, newest first.

    This follows the file through renames, and the value through moves in its list. Each step runs
    `blame`, then continues with the parents of the commit it found. Raises PathUnknown.
    """
    heap: list[tuple[int, Oid, bytes, str]] = []
    seen: set[Oid] = set()

    def search(start: Oid, name: bytes, place: str) -> None:
        _, _, found = blame_values(replica, name, place, start)[0]
        if found.commit not in seen:
            seen.add(found.commit)
            position = replica.history.graph.ensure(found.commit)
            heappush(heap, (-position, found.commit, found.path, found.place))

    search(commit, path, pointer)
    while heap:
        _, oid, name, place = heappop(heap)
        value = blame_values(replica, name, place, oid)[0][1]
        yield ValueVersion(oid, value)
        for parent, earlier, before in _earlier(replica, oid, name, place):
            search(parent, earlier, before)


def _earlier(
    replica: Replica, oid: Oid, name: bytes, place: str
) -> Iterator[tuple[Oid, bytes, str]]:
    """Yield the parents that have the value, maybe edited, with its path and pointer there."""
    graph = replica.history.graph
    after = read_version(replica, oid, name)
    for parent in graph.parents(oid):
        earlier = name_before(replica.store, graph, parent, oid, name)
        if earlier is None:
            continue
        try:
            before = read_version(replica, parent, earlier)
        except (ContentAbsent, InvalidObject, PathUnknown):
            continue
        found = find_previous_paths(before.value, after.value, [place], changed_too=True)
        if not before.is_text and place in found:
            yield parent, earlier, found[place]
