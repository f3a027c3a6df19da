"""Detect renames among changed files, to show them to people. Checks all files, unlike merges.

Not handled. Copies.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from pyvcs.merge.tree.detect_renames import detect_renames
from pyvcs.objects.oid import Oid
from pyvcs.plumbing.diff import FileDiff


def with_renames(files: Iterable[FileDiff]) -> list[FileDiff]:
    """Return the changes sorted by path, with each renamed file as one change with a source."""
    found = list(files)
    gone = {file.path: file for file in found if file.after is None}
    came = {file.path: file for file in sorted(found, key=_path) if file.before is None}
    if not gone or not came:
        return found
    source_of = detect_renames(
        _Contents([*gone.values(), *came.values()]),
        {path: file.before for path, file in gone.items() if file.before is not None},
        {path: file.after for path, file in came.items() if file.after is not None},
    )
    sources = set(source_of.values())
    whole = [
        _renamed(file, gone[source_of[file.path]]) if file.path in source_of else file
        for file in found
        if file.path not in sources or file.path not in gone
    ]
    return sorted(whole, key=_path)


def _path(file: FileDiff) -> bytes:
    return file.path


def _renamed(file: FileDiff, source: FileDiff) -> FileDiff:
    return replace(
        file,
        before=source.before,
        old=source.old,
        size_before=source.size_before,
        source=source.path,
    )


class _Contents:
    """The contents of added and removed files by oid. Reads them when needed."""

    def __init__(self, files: Iterable[FileDiff]) -> None:
        self._files: dict[Oid, FileDiff] = {}
        for file in files:
            side = file.before or file.after
            if side is not None:
                self._files[side[1]] = file

    def blob_up_to(self, oid: Oid, max_bytes: int) -> bytes | None:
        """Return the content of a file, or None if it is larger."""
        file = self._files[oid]
        is_gone = file.after is None
        if (file.size_before if is_gone else file.size_after) > max_bytes:
            return None
        return file.old() if is_gone else file.new()
