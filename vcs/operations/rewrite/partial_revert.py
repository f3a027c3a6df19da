"""Choose the part of a commit that a revert undoes: some files, or one value.

Idea.        A revert merges the way from a commit back to its parent. For a part, that way ends at
             the commit's own tree, with only this part as the parent had it.
Invariant.   Everything else is equal at both ends of the way, so the merge leaves it alone.
             That includes the files that an earlier revert has undone.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import NamedTuple, Protocol

from pyvcs.errors import PathUnknown, Refused
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import (
    Changes,
    File,
    apply_changes,
    commit_differences,
    differences,
    file_at,
)
from pyvcs.operations.rewrite.earlier_reverts import Place, Undone, revert_record, undone_places
from pyvcs.operations.rewrite.pick import Patch
from pyvcs.paths.path_text import in_quotes, printable, some_in_quotes
from pyvcs.queries.diff import FileDiff, diff_commits, with_renames
from pyvcs.queries.pathspec import Pathspec, parse_pathspec
from pyvcs.queries.value_history import ValueChange
from pyvcs.queries.without_change import current_rules, without_change
from pyvcs.replica import Replica


class Undo(NamedTuple):
    """The files of a commit that differ without a part of it, and where that part is."""

    changes: Changes
    places: list[Place]


class Part(Protocol):
    """A part of the changes of a commit."""

    @property
    def name(self) -> str:
        """How the message of the revert refers to it."""

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return how to undo this part, for a revert on `tip`. New files go in `overlay`."""


@dataclass(frozen=True, slots=True)
class Files:
    """The changes of some files or folders. Either name of a renamed file selects the rename."""

    paths: Collection[bytes]
    may_be_patterns: bool = False

    @property
    def name(self) -> str:
        """The paths."""
        return some_in_quotes([path or b"." for path in self.paths])

    def undo(
        self,
        replica: Replica,
        _overlay: OverlayStore,
        commit: Oid,
        parent: Oid | None,
        _tip: Oid,
        /,
    ) -> Undo:
        """Return the old files. Raises PathUnknown for a path that the commit didn't change."""
        changed = with_renames(diff_commits(replica, parent, commit))
        selected: list[FileDiff] = []
        for path in self.paths:
            pathspec = Pathspec([path])
            if self.may_be_patterns:
                pathspec = parse_pathspec(replica, [path], commit, parent)
            found = [file for file in changed if _is_selected(file, pathspec)]
            if not found:
                names = some_in_quotes([file.path for file in changed]) if changed else "no file"
                raise PathUnknown(
                    f"{commit.short()} didn't change {in_quotes(path)}; it changed {names}",
                    hint=f"use the paths that `pyvcs show --stat {commit.short()}` lists",
                    python="use the paths that `changes` returns for this commit",
                )
            selected += found
        removed: dict[bytes, File | None] = dict.fromkeys(file.path for file in selected)
        changes = removed | {file.source or file.path: file.before for file in selected}
        return Undo(changes, [Place(path) for path in changes])


def _is_selected(file: FileDiff, pathspec: Pathspec) -> bool:
    names = [file.path, file.source or file.path]
    return any(pathspec.selects(name) or pathspec.selects(subject_of(name)) for name in names)


@dataclass(frozen=True, slots=True)
class Value:
    """The change of one value, with plain numbers."""

    change: ValueChange

    @property
    def name(self) -> str:
        """The path and the pointer."""
        return f"{in_quotes(self.change.path)} at {printable(self.change.pointer)}"

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, tip: Oid, /
    ) -> Undo:
        """Return the file with the old value. Raises the errors of `without_change`."""
        path, graph = self.change.path, replica.history.graph
        content, pointers = without_change(replica, self.change, parent, tip)
        file = file_at(replica.store, graph.tree(commit), path)
        assert file is not None
        restored = File(file.mode, overlay.put(content))
        if parent is not None and restored == file_at(replica.store, graph.tree(parent), path):
            pointers = [""]
        return Undo({path: restored}, [Place(path, pointer) for pointer in pointers])


def revert_patch(
    replica: Replica, commit: Oid, parent: Oid | None, part: Part | None, *, tip: Oid
) -> Patch | None:
    """Return the patch that reverts a commit or a part of it, or None if `tip` has done that.

    Raises Refused if a counter could be subtracted twice, or if an old file needs the position of
    a new one that is not in the part.
    """
    parents = () if parent is None else (parent,)
    subject = f'Revert "{replica.store.commit(commit).shown_subject}"'
    undone = undone_places(replica, commit, parent, tip=tip)
    if part is None and not undone:
        message = f"{subject}\n\n{revert_record(replica, commit, parent, None)}"
        return Patch(commit, before=(commit,), after=parents, message=message)
    overlay = OverlayStore(replica.store)
    if part is None:
        old = {path: before for path, before, _ in commit_differences(overlay, parent, commit)}
        undo = Undo(old, [Place(path) for path in old])
    else:
        undo = part.undo(replica, overlay, commit, parent, tip)
    places = _still_to_undo(replica, commit, undo.places, undone, tip)
    if not places:
        return None
    tree = replica.history.graph.tree(commit)
    changes = {place.path: undo.changes[place.path] for place in places}
    result = apply_changes(overlay, overlay, tree, changes)
    if others := [path for path, _, _ in differences(overlay, tree, result) if path not in changes]:
        raise Refused(
            f"to revert {some_in_quotes(changes)} would also delete {some_in_quotes(others)}",
            hint="name both paths",
        )
    if part is not None:
        subject += f" in {part.name}"
    message = f"{subject}\n\n{revert_record(replica, commit, parent, places)}"
    return Patch(commit, (commit,), parents, message, after_tree=(overlay, result))


def _still_to_undo(
    replica: Replica, commit: Oid, places: list[Place], undone: list[Undone], tip: Oid
) -> list[Place]:
    """Return the places that are not yet undone. Raises Refused if a counter may be in between."""
    by_path: dict[bytes, list[Undone]] = {}
    for each in undone:
        by_path.setdefault(each.place.path, []).append(each)
    remaining = [
        place
        for place in places
        if not any(
            each.is_certain and each.place.contains(place) for each in by_path.get(place.path, ())
        )
    ]
    open_paths = {place.path for place in remaining}
    for place in places:
        for each in by_path.get(place.path, ()) if place.path in open_paths else ():
            # Any other value that is undone twice is just the same change on both sides of a merge.
            overlaps = place.contains(each.place) or each.place.contains(place)
            if overlaps and current_rules(replica, commit, place.path, tip).has_counters:
                revert = each.revert
                raise Refused(
                    f"{revert.short()} has already reverted a part of {commit.short()} in"
                    f" {in_quotes(place.path)}, so a counter could be subtracted twice",
                    hint=f"run `pyvcs revert {revert.short()}` first",
                    python=f"revert {revert.short()} first, or the other changes one by one",
                )
    return remaining
