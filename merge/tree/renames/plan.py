"""Plan a merge with renames: bring the three versions of each file to one path.

Idea.        Take all files that move from their paths, and only then put each one down at its new
             path. If another file has that path, put it beside that file. Then merge path by path,
             as if no file had been renamed. If the sides chose different names, the file gets one
             of them, and a conflict has both.
Invariant.   A path holds the versions of one file, and each file is at exactly one path.
Cost.        Linear in the files that move.
Source.      git merge-ort.c (`process_renames`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pyvcs.merge.conflicts.names import aside_path
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.directory_cache import DirectoryCache, Entries
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.merge.tree.renames.moves import Moves
from pyvcs.merge.versions import Versions
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths import base_name, folders_above

BASE, OURS, THEIRS = range(3)
"""The sides as indices into (base, ours, theirs)."""


class FileVersion(NamedTuple):
    """A file on one side, with its path there."""

    path: bytes
    entry: TreeEntry


class FileVersions(NamedTuple):
    """The three versions of one file."""

    base: FileVersion | None = None
    ours: FileVersion | None = None
    theirs: FileVersion | None = None


class Claim(NamedTuple):
    """The path that a file should get, and the side that asks for it."""

    path: bytes
    side: int


class RenamePlan:
    """The paths at which a merge uses other versions than the three trees have there.

    Attributes:
        placed: The versions to merge at each of these paths.
        names_by_folder: The names that lead to these paths, so that the merge visits them.
        claims: What each moved file asked for, by the path where it is placed.
        moved: For base, ours and theirs, the new paths by old path.
    """

    def __init__(self, folders: DirectoryCache, roots: Sequence[Entries]) -> None:
        self._folders = folders
        self._roots = roots
        self.placed: dict[bytes, FileVersions] = {}
        self.names_by_folder: dict[bytes, set[bytes]] = {}
        self.claims: dict[bytes, Claim] = {}
        self.moved: tuple[dict[bytes, bytes], ...] = ({}, {}, {})

    def versions_at(self, path: bytes) -> FileVersions:
        """Return the versions to merge at a path."""
        if path in self.placed:
            return self.placed[path]
        entries = [self._folders.file_at(root, path) for root in self._roots]
        return FileVersions(*(FileVersion(path, entry) if entry else None for entry in entries))

    def entries_at(self, path: bytes) -> Versions[TreeEntry | None]:
        """Return the entries to merge at a path, with the name that they have there."""
        name = base_name(path)
        versions = Versions(*self.versions_at(path))
        return versions.map(lambda version: version.entry._replace(name=name) if version else None)

    def path_after_moves(self, side: int, path: bytes) -> bytes:
        """Return where the file is placed that a side, or else the base, has at a path."""
        if path in self.moved[side]:
            return self.moved[side][path]
        return path if self.versions_at(path)[side] else self.moved[BASE].get(path, path)

    def visit(self, path: bytes) -> None:
        """Let the merge look at a path, even if only one side has changed its folder."""
        self._place(path, self.versions_at(path))

    def settle(self, path: bytes, entry: TreeEntry | None) -> None:
        """Give both sides the same file at a path, or none, so that the merge takes it."""
        version = entry and FileVersion(path, entry)
        self._place(path, FileVersions(None, version, version))

    def wanted_path(self, path: bytes) -> bytes:
        """Return the path that the file which is placed at `path` should get, if that is free."""
        return self.claims[path].path if path in self.claims else path

    def move_files(self, conflicts: NewConflicts, *, ours: Moves, theirs: Moves) -> None:
        """Place the files that move, and add the conflicts between their paths."""
        files = [
            self._take_renamed(old, ours=ours.get(old), theirs=theirs.get(old))
            for old in sorted({*ours, *theirs})
        ]
        for file in files:
            self._put_down(file, conflicts)

    def move_versions(self, side: int, moves: Mapping[bytes, bytes]) -> None:
        """Move files of one side only. A file stays if this side has another at its new path."""
        waiting = dict(sorted(moves.items()))
        # One move can free the target of another, so repeat until no file can move.
        while free := [old for old, new in waiting.items() if not self.versions_at(new)[side]]:
            for old in free:
                new = waiting.pop(old)
                if not self.versions_at(new)[side]:
                    self._set(side, new, self._take(side, old))

    def _take_renamed(
        self, old: bytes, *, ours: bytes | None, theirs: bytes | None
    ) -> FileVersions:
        """Take the versions of a file from their paths, given the new path on each side, if any."""
        base = self._take(BASE, old)

        def take(side: int, new: bytes | None) -> FileVersion | None:
            if new is not None:
                return self._take(side, new)
            stayed = self.versions_at(old)[side]
            if base and stayed and stayed.entry.mode.is_file != base.entry.mode.is_file:
                # A symlink in place of a file is another file. This one may be at the new path.
                return self._take(side, ours or theirs or old)
            return self._take(side, old)

        return FileVersions(base, take(OURS, ours), take(THEIRS, theirs))

    def _put_down(self, file: FileVersions, conflicts: NewConflicts) -> None:
        """Put a file at its new path, or beside the file that has this path."""
        old = file.base.path if file.base else b""
        wanted = {side: version.path for side in (OURS, THEIRS) if (version := file[side])}
        if not wanted:
            return
        claims = [Claim(path, side) for side, path in wanted.items()]
        # A new name wins over the old one. Of two new names, the greater wins, whoever chose it.
        claim = max(claims, key=lambda claim: (claim.path != old, claim.path))
        path = claim.path
        if any(self.versions_at(path)):
            oldest = next(version for version in file if version)
            path = aside_path(path, oldest.entry.oid, lambda free: any(self.versions_at(free)))
        self.claims[path] = claim
        self._note_move(file, path)
        # The old path comes first: a side that has kept it may have another file at the new one.
        paths = {version.path for version in file if version}
        conflicts.note_rename(path, sorted(paths, key=lambda known: (known != old, known)))
        is_deleted = file.base is not None and len(wanted) == 1
        has_two_names = len(set(wanted.values()) - {old}) == 2
        if is_deleted:  # without a base, the file counts as added, so the merge keeps it
            file = file._replace(base=None)
        self._place(path, file)
        if is_deleted or has_two_names:
            conflicts.add_paths(
                path,
                ConflictKind.RENAME_DELETE if is_deleted else ConflictKind.RENAME_RENAME,
                base=old,
                ours=wanted.get(OURS, b""),
                theirs=wanted.get(THEIRS, b""),
                shown=claim.path,
            )

    def _note_move(self, file: FileVersions, path: bytes) -> None:
        for side, version in enumerate(file):
            if version and version.path != path:
                self.moved[side][version.path] = path
            # A side that renamed or deleted the file may have left its conflict files behind.
            if file.base and not self._folders.entry_at(self._roots[side], file.base.path):
                self.moved[side][file.base.path] = path

    def _take(self, side: int, path: bytes) -> FileVersion | None:
        """Remove the version that a side has at a path from the plan, and return it."""
        version = self.versions_at(path)[side]
        self._set(side, path, None)
        return version

    def _set(self, side: int, path: bytes, version: FileVersion | None) -> None:
        versions = list(self.versions_at(path))
        versions[side] = version
        self._place(path, FileVersions(*versions))

    def _place(self, path: bytes, versions: FileVersions) -> None:
        self.placed[path] = versions
        for folder in folders_above(path):
            self.names_by_folder.setdefault(folder, set()).add(base_name(path))
            path = folder
