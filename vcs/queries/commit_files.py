"""Find files and folders in a commit."""

from __future__ import annotations

from pyvcs.errors import PathUnknown
from pyvcs.objects.arguments import path_text
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.objects.tree import TreeEntry
from pyvcs.replica import Replica
from pyvcs.worktree.path_text import in_quotes
from pyvcs.worktree.repeated_folders import listed_files


def entry_in(replica: Replica, commit: Oid, path: bytes) -> TreeEntry:
    """Return the entry at a path in a commit. Raises PathUnknown if there is none."""
    entry = entry_at(replica.store, replica.store.commit(commit).tree, path)
    if entry is None:
        raise PathUnknown(
            f"{commit.short()} has no file {in_quotes(path)}",
            hint="are the path and the revision right?",
        )
    return entry


def file_in(replica: Replica, commit: Oid, path: bytes) -> Oid:
    """Return the blob of the file at a path in a commit. Raises PathUnknown if there is none."""
    entry = entry_in(replica, commit, path)
    if entry.mode is Mode.TREE:
        raise PathUnknown(f"{in_quotes(path)} is a folder in {commit.short()}, not a file")
    return entry.oid


def list_files(replica: Replica, commit: Oid, folder: bytes = b"") -> list[str]:
    """Return the paths of all files in a folder and below it, sorted. Raises PathUnknown."""
    entry = entry_in(replica, commit, folder)
    if entry.mode is not Mode.TREE:
        raise PathUnknown(f"{in_quotes(folder)} is a file in {commit.short()}, not a folder")
    prefix = folder + b"/" if folder else b""
    return sorted(path_text(path) for path, _ in listed_files(replica.store, entry.oid, prefix))
