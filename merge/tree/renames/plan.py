"""Plan a merge with renames: bring the three versions of each file to one path.

Idea.        First remove all renamed files from their paths, and only then place each at its new
             path. If that path is taken, use a generated name in the same folder. Then merge path
             by path, as if no file had been renamed. If the sides chose different names, the file
             gets one of them, and a conflict lists both.
Invariant.   A path holds the versions of one file, and each file is at exactly one path.
Cost.        Linear in the files that move.
Source.      git merge-ort.c (`process_renames`).
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pyvcs.merge.conflicts.names import aside_path
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.tree.directory_cache import DirectoryCache, Entries
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.merge.tree.renames.moves import Moves
from pyvcs.merge.versions import Versions
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths.tree_paths import base_name, folders_above

BASE, OURS, THEIRS = range(3)
"""The sides as indices into (base, ours, theirs)."""


class FileVersion(NamedTuple):
    """A file's path and tree entry in one of base, ours and theirs."""

    path: bytes
    entry: TreeEntry


class FileVersions(NamedTuple):
    """The three versions of one file."""

    base: FileVersion | None = None
    ours: FileVersion | None = None
    theirs: FileVersion | None = None


class Claim(NamedTuple):
    """The intended path of a renamed file, and the side (OURS or THEIRS) that chose it."""

    path: bytes
    side: int


class RenamePlan:
    """Lines up the three versions of each renamed file, so a merge can work path by path.

    If we renamed a.txt to b.txt, the plan presents the base's and their a.txt at b.txt as well.
    Paths that the plan doesn't override are read from the three trees.

    Attributes:
        placed: The versions to merge at each overridden path.
        names_by_folder: For each folder, the entries that the merge must visit to reach the
            overridden paths.
        claims: The intended path of each renamed file, keyed by its actual path in the plan. The
            two differ if the intended path was taken.
        moved: An {old path: new path} mapping for each of base, ours and theirs.
    """

    def __init__(self, folders: DirectoryCache, roots: Sequence[Entries]) -> None:
        self._folders = folders
        self._roots = roots
        self.placed: dict[bytes, FileVersions] = {}
        self.names_by_folder: dict[bytes, set[bytes]] = {}
        self.claims: dict[bytes, Claim] = {}
        self.moved: tuple[dict[bytes, bytes], ...] = ({}, {}, {})

    def versions_at(self, path: bytes) -> FileVersions:
        """Return the base, our and their version of the file at `path`, after renames."""
        if path in self.placed:
            return self.placed[path]
        entries = [self._folders.file_at(root, path) for root in self._roots]
        return FileVersions(*(FileVersion(path, entry) if entry else None for entry in entries))

    def entries_at(self, path: bytes) -> Versions[TreeEntry | None]:
        """Return the three tree entries to merge at `path`, all renamed to its base name."""
        name = base_name(path)
        versions = Versions(*self.versions_at(path))
        return versions.map(lambda version: version.entry._replace(name=name) if version else None)

    def path_after_moves(self, side: int, path: bytes) -> bytes:
        """Translate a file's path on one side into its path after the planned renames.

        If that side has no file at `path`, it is treated as a path in the merge base.
        """
        if path in self.moved[side]:
            return self.moved[side][path]
        return path if self.versions_at(path)[side] else self.moved[BASE].get(path, path)

    def visit(self, path: bytes) -> None:
        """Force the merge to examine `path`, even if only one side changed its folder."""
        self._place(path, self.versions_at(path))

    def settle(self, path: bytes, entry: TreeEntry | None) -> None:
        """Set the merge result for `path` to `entry`, or to no file if `entry` is None."""
        version = entry and FileVersion(path, entry)
        self._place(path, FileVersions(None, version, version))

    def wanted_path(self, path: bytes) -> bytes:
        """Return the path that the file at `path` would have if there were no name collision."""
        return self.claims[path].path if path in self.claims else path

    def move_files(self, conflicts: NewConflicts, *, ours: Moves, theirs: Moves) -> None:
        """Apply both sides' renames, and record rename/rename and rename/delete conflicts."""
        files = [
            self._take_renamed(old, ours=ours.get(old), theirs=theirs.get(old))
            for old in sorted({*ours, *theirs})
        ]
        for file in files:
            self._put_down(file, conflicts)

    def move_versions(self, side: int, moves: Mapping[bytes, bytes]) -> None:
        """Apply {old path: new path} moves to one side, skipping those whose target is taken."""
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
        """Remove a renamed file's three versions from their current paths, and return them.

        `ours` and `theirs` are the file's new path on each side, or None if it wasn't renamed
        there.
        """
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
        """Place a renamed file at its new path, or under a generated name if that is taken.

        Records a conflict if the sides chose different names, or one of them deleted the file.
        """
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
