"""Plan the answers to conflicts in the files of a commit, without a working tree."""

from __future__ import annotations

from functools import cached_property

from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.damage import reading_file
from pyvcs.objects.store.tree_files import File, entry_at, file_at
from pyvcs.replica import Replica
from pyvcs.worktree.repeated_folders import listed_files


class CommittedFiles(PlannedFiles):
    """The files of a commit with planned changes: reads return the planned content."""

    def __init__(self, replica: Replica, commit: Oid) -> None:
        super().__init__(replica)
        self.commit = commit
        self._tree = replica.store.commit(commit).tree

    def read(self, path: bytes) -> bytes | None:
        """Return the content of a small file, or None if there is no regular file."""
        file = self.file(path)
        if file is None:
            return None
        mode, oid = file
        with reading_file(path):
            return self.replica.store.blob(oid) if mode.is_file else None

    def check_not_ignored(self, path: bytes) -> None:
        """Accept every path, because a commit has no ignored files."""

    @cached_property
    def _uncommitted(self) -> set[bytes]:
        return set()

    def _original_file(self, path: bytes) -> File | None:
        return file_at(self.replica.store, self._tree, path)

    def _original_paths(self, path: bytes) -> list[bytes]:
        entry = entry_at(self.replica.store, self._tree, path)
        if entry is None:
            return []
        if entry.mode is not Mode.TREE:
            return [path]
        return [below for below, _ in listed_files(self.replica.store, entry.oid, path + b"/")]
