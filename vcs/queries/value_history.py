"""The history of some values in a document or table: each commit that changed them, and how.

Idea.        Walk through the ancestors, and keep track of where the values are. Continue with all
             parents, because a merge may show only one of two edits, and also where the file is
             missing, because it may have been deleted by accident.
Invariant.   A commit comes before its ancestors.
Cost.        That of the file's log, which is cached, and a step of value_steps.py wherever the file
             changed.
Not handled. The history of an item of a list starts where it was last added, unless it came from
             another list under the rule `moves`.
             A value that was set in an invalid version counts for the next valid one.
"""

from collections import deque
from collections.abc import Iterator
from dataclasses import replace
from heapq import heappop, heappush
from itertools import chain
from typing import Any, NamedTuple

from pyvcs.arguments import FilePath
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.json_diff import find_previous_paths, leaf_pointers
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.json.value import ABSENT, SideValue
from pyvcs.merge.values.selector import Selector
from pyvcs.objects.oid import Oid
from pyvcs.queries.blame_search import FileVersion, FileVersions, Shortcuts
from pyvcs.queries.concurrent_edits import Found, ValueChange, in_sequence
from pyvcs.queries.log import last_commit_with
from pyvcs.queries.parents import seen_parents
from pyvcs.queries.value_steps import Edit, OneValue, SelectedValues, Step, Tracker, Values
from pyvcs.replica import Replica
lazy from pyvcs.queries.document_values import DocumentValues
lazy from pyvcs.queries.table_values import TableValues

__all__ = ["ValueChange", "changes_of", "value_history"]


def value_history(
    replica: Replica, commit: Oid, path: FilePath, pointer: str
) -> Iterator[ValueChange]:
    """Yield the changes of the values that a pointer selects in `commit`, or did; newest first.

    This follows the file through renames, and a record through sorts. Raises PathUnknown if there
    has never been such a value, and InvalidDocument if the file is no document or table.
    """
    path, versions, selector = replica.path(path), FileVersions(replica), Selector.parse(pointer)
    last = None if versions.at(commit, path) else last_commit_with(replica, [commit], path)
    values = _values_of(versions, last or commit, path)
    if (plain := values.plain_pointer(selector)) is not None:
        changes = changes_of(versions, values, commit, values.newest, values.position(plain))
    else:
        walk = _Walk(versions, SelectedValues(versions, values.rules))
        changes = (each.change for each in walk.run(commit, path, selector) if each.is_written)
    newest = next(changes, None)
    if newest is None:
        raise values.nothing_at(pointer)
    return chain([newest], changes)


def _values_of(versions: FileVersions, commit: Oid, path: bytes) -> Values[Any]:
    # Each of the two formats needs only its own parser.
    if format_of(path) == "table":
        return TableValues(versions, commit, path)
    return DocumentValues(versions, commit, path, rules_from=commit)


def changes_of[K](
    versions: FileVersions, values: Values[K], commit: Oid, file: FileVersion, position: K
) -> Iterator[ValueChange]:
    """Yield the changes of one value. `file` is the version in `commit`, or else the last one."""
    walk = _Walk(versions, OneValue(values, versions.replica.query_cache))
    found = walk.run(commit, file.path, (file, position))
    return map(_as_arrival_or_edit, in_sequence(versions.replica.history, found))


def _as_arrival_or_edit(change: ValueChange) -> ValueChange:
    """Show the move of a card as an addition with a `source`, unless it was also edited."""
    if change.source and equal_values(change.before, change.after):
        return replace(change, before=ABSENT)
    return replace(change, source=None)


class _Source[P](NamedTuple):
    """A parent, or None before the first commit; its path of the file; and the step back to it."""

    commit: Oid | None
    path: bytes
    step: Step[P]


class _Walk[P]:
    """One walk back through the history. The `tracker` says what a position is."""

    def __init__(self, versions: FileVersions, tracker: Tracker[P]) -> None:
        self._versions, self._tracker = versions, tracker
        self._graph = versions.replica.history.graph
        self._pending: dict[Oid, tuple[bytes, P]] = {}
        self._heap: list[tuple[tuple[object, ...], Oid]] = []

    def run(self, commit: Oid, path: bytes, position: P) -> Iterator[Found]:
        """Yield each value that differs between a commit and one of its parents."""
        shortcuts = Shortcuts(self._versions)
        self._queue(commit, path, position)
        while self._heap:
            _, commit = heappop(self._heap)
            path, position = self._pending.pop(commit)
            # While another branch waits, the order of arrival decides between their positions.
            if not self._heap:
                if (further := shortcuts.skip(commit, path)) is None:
                    return
                commit = further
            file = self._versions.at(commit, path)
            sources = list(self._sources(commit, path, file, position))
            yield from self._changes(commit, path, file, position, sources)
            for parent, old_path, step in sources:
                if parent is not None and step.position is not None:
                    self._queue(parent, old_path, step.position)

    def _queue(self, commit: Oid, path: bytes, position: P) -> None:
        known = self._pending.get(commit)
        if known is None:
            heappush(self._heap, (self._graph.rank_at(self._graph.ensure(commit)), commit))
        # One side of a merge may have lost track of a value that the other has renamed.
        if known is None or (known != (path, position) and self._is_missing(commit, *known)):
            self._pending[commit] = path, position

    def _is_missing(self, commit: Oid, path: bytes, position: P) -> bool:
        return self._versions.at(commit, path) is None or self._tracker.is_missing(position)

    def _step(
        self, old: FileVersion | None, new: FileVersion | None, position: P
    ) -> Step[P] | None:
        is_same = (old and old.oid) == (new and new.oid)
        return Step(position, ()) if is_same else self._tracker.step(old, new, position)

    def _sources(
        self, commit: Oid, path: bytes, file: FileVersion | None, position: P
    ) -> Iterator[_Source[P]]:
        """Yield the parents of a commit, and look past those whose file doesn't parse."""
        versions = self._versions
        queue, seen = deque([(commit, path)]), set[Oid | None]()
        while queue:
            child, name = queue.popleft()
            for parent in self._parents(child, name, file, position):
                if parent in seen:
                    continue
                seen.add(parent)
                old = versions.at(parent, name) if parent else None
                if parent and not old and versions.at(child, name):
                    old = versions.before(parent, child, name)
                old_path = old.path if old else name
                if (step := self._step(old, file, position)) is not None:
                    yield _Source(parent, old_path, step)
                elif parent is not None:
                    queue.append((parent, old_path))

    def _parents(
        self, commit: Oid, path: bytes, file: FileVersion | None, position: P
    ) -> tuple[Oid | None, ...]:
        """Return the parents that readers saw, and a save whose value has lost a conflict."""
        parents = self._graph.parents(commit)
        seen = seen_parents(self._versions.replica, commit)
        if seen != parents and (saved := self._versions.at(parents[1], path)) not in (None, file):
            has_conflict = self._versions.sides(commit, path, unless_in=parents[0])
            if has_conflict and (step := self._step(saved, file, position)) and step.edits:
                return parents
        return seen or (None,)

    def _changes(
        self,
        commit: Oid,
        path: bytes,
        file: FileVersion | None,
        position: P,
        sources: list[_Source[P]],
    ) -> Iterator[Found]:
        by_pointer: dict[str, list[Edit]] = {}
        for source in sources:
            for edit in source.step.edits:
                by_pointer.setdefault(edit.pointer, []).append(edit)
        if not by_pointer:
            return
        if len(sources) == 1:
            yield from (Found(ValueChange(commit, path, *edit)) for edit in sources[0].step.edits)
            return
        if self._graph.is_automatic(commit):  # Any peer can hide a change in such a merge.
            step = self._step(self._versions.expected(commit, path), file, position)
            for edit in step.edits if step else ():
                by_pointer.pop(edit.pointer, None)
                yield Found(ValueChange(commit, path, *edit))
        for edits in by_pointer.values():
            olds, new = [edit.before for edit in edits], edits[0].after
            is_written = len(edits) >= len(sources) and _is_a_change(olds, new)
            yield Found(ValueChange(commit, path, *edits[0]), is_written)


def _is_a_change(olds: list[SideValue], new: SideValue) -> bool:
    """Return whether a merge wrote a value, and didn't just combine those of its parents."""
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
