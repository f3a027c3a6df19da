"""Choose the part of a commit that a revert undoes: some files, or one value.

Idea.        A revert merges the way from a commit back to its parent. For a part, that way ends at
             the commit's own tree, with only this part as the parent had it.
Invariant.   Everything else is equal at both ends of the way, so the merge leaves it alone.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Protocol

from pyvcs.errors import PathUnknown, Refused
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import Changes, File, apply_changes, differences, file_at
from pyvcs.path_text import in_quotes, printable, some_in_quotes
from pyvcs.queries.diff import FileDiff, diff_commits, with_renames
from pyvcs.queries.pathspec import Pathspec, parse_pathspec
from pyvcs.queries.value_history import ValueChange, without_change
from pyvcs.replica import Replica


class Part(Protocol):
    """A part of the changes of a commit."""

    @property
    def name(self) -> str:
        """How the message of the revert refers to it."""

    def undo(
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, /
    ) -> Changes:
        """Return the files of `commit` that differ without this part. New ones go in `overlay`."""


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
        self, replica: Replica, _overlay: OverlayStore, commit: Oid, parent: Oid | None, /
    ) -> Changes:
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
        return removed | {file.source or file.path: file.before for file in selected}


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
        self, replica: Replica, overlay: OverlayStore, commit: Oid, parent: Oid | None, /
    ) -> Changes:
        """Return the file with the old value. Raises the errors of `without_change`."""
        content = without_change(replica, self.change, parent)
        file = file_at(replica.store, replica.history.graph.tree(commit), self.change.path)
        assert file is not None
        return {self.change.path: File(file.mode, overlay.put(content))}


def tree_without(
    replica: Replica, part: Part, commit: Oid, parent: Oid | None, overlay: OverlayStore
) -> Oid:
    """Return the tree of a commit without a part of its changes.

    Raises Refused if an old file needs the position of a new one that is not in the part.
    """
    tree = replica.history.graph.tree(commit)
    changes = part.undo(replica, overlay, commit, parent)
    result = apply_changes(overlay, overlay, tree, changes)
    if others := [path for path, _, _ in differences(overlay, tree, result) if path not in changes]:
        raise Refused(
            f"to revert {part.name} would also delete {some_in_quotes(others)}",
            hint="name both paths",
        )
    return result
