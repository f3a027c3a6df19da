"""The history of one value in a document or table: each commit that changed it, and how.

Idea.        Blame the value. Follow it into the parents of that commit, and blame it again there.
             A missing value is blamed like any other, which finds the commit that removed it.
Invariant.   A commit comes before its ancestors.
Cost.        That of blame, over the whole life of the value.
Not handled. The history of an item of a list starts where it was last added.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from heapq import heappop, heappush
from itertools import chain
from typing import Any, Generic, NamedTuple, Protocol

from pyvcs.arguments import FilePath
from pyvcs.errors import PathUnknown, Refused
from pyvcs.merge.documents.json_file import plain_value
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.json_diff import find_previous_paths, leaf_pointers
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.objects.oid import Oid
from pyvcs.path_text import in_quotes, printable
from pyvcs.queries.blame_search import (
    Blamed,
    BlameSearch,
    Elements,
    FileVersion,
    FileVersions,
    K,
    Suspects,
)
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class ValueChange:
    """How a commit changed a value. `before` or `after` is ABSENT if it added or removed it.

    `path` and `pointer` say where the value was in that commit. `records` has the ids and names of
    the records that it is in, outermost first.
    """

    commit: Oid
    path: bytes
    pointer: str
    before: SideValue
    after: SideValue
    records: tuple[dict[str, Json], ...]


class Values(Elements[K], Protocol[K]):
    """The values in the versions of a file. See document_values.py and table_values.py."""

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

    def restored(
        self, file: FileVersion, position: K, old: tuple[FileVersion, K] | None
    ) -> bytes | None:
        """Return the content of a version with one value as it was at an `old` position.

        Without that, the value is removed. Returns None if other values would have to change, too.
        """


class _Origin(NamedTuple, Generic[K]):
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
    values = _values_of(versions, commit, path, rules_from=commit)
    changes = changes_of(versions, values, Blamed(commit, path, values.position(pointer)))
    newest = next(changes, None)
    if newest is None:
        raise values.nothing_at(pointer)
    return chain([newest], changes)


def without_change(replica: Replica, change: ValueChange, parent: Oid | None) -> bytes:
    """Return the content of a file in the commit of a change, with that value as in `parent`.

    Raises PathUnknown if the commit made no such change; in another commit, the same index may
    mean another record. Raises Refused if the value can't be restored alone, like a cell of a
    deleted row.
    """
    commit, path, pointer = change.commit, change.path, change.pointer
    versions = FileVersions(replica)
    # The history that had this change knew records by later rules, or by another guessed key.
    tip, key = replica.refs.current_tip or commit, [*change.records[0]] if change.records else []
    values = _values_of(versions, commit, path, rules_from=tip, key=key)
    file, position = versions.at(commit, path), values.position(pointer)
    assert file is not None
    earlier = None if parent is None else versions.before(parent, commit, path)
    old = None
    before: SideValue = ABSENT
    after = values.value(file, position)
    if earlier and (found := values.follow(earlier, file, position)) is not None:
        before = values.value(earlier, found)
        old = None if before is ABSENT else (earlier, found)
    where = f"{in_quotes(path)} at {printable(pointer)}"
    is_meant = [*map(plain_value, (before, after))] == [change.before, change.after]
    if equal_values(before, after) or not is_meant:
        raise PathUnknown(
            f"{commit.short()} didn't make this change of {where}",
            python="pass a commit and its change as `history` returns them",
        )
    content = values.restored(file, position, old)
    if content is None:
        raise Refused(
            f"the change of {where} can't be reverted alone",
            python="revert the change of the value around it, or pass the file in `paths`",
        )
    return content


def _values_of(
    versions: FileVersions, commit: Oid, path: bytes, *, rules_from: Oid, key: Sequence[str] = ()
) -> Values[Any]:
    # Each of the two formats needs only its own parser.
    if format_of(path) == "table":
        from pyvcs.queries.table_values import TableValues

        return TableValues(versions, commit, path, key)
    from pyvcs.queries.document_values import DocumentValues

    return DocumentValues(versions, commit, path, rules_from=rules_from)


def changes_of(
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


def _change(values: Values[K], new: _Origin[K], origins: list[_Origin[K]]) -> ValueChange:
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
