"""Find our side of each conflict that an update brings, by comparing it with our earlier files.

A stored conflict is the same for everyone, so it doesn't label its sides as ours and theirs.
"""

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import MAX_BYTES, ConflictFile, load_conflict_file
from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import parse_conflict_name, path_before_aside, subject_of
from pyvcs.merge.conflicts.row_hunks import FollowedRows
from pyvcs.merge.display.side_in_file import Match, sides_in_file
from pyvcs.merge.file_format import format_of
from pyvcs.merge.rules.rules import declared_key, rules_for_path
from pyvcs.merge.tree.directory_cache import is_folder
from pyvcs.merge.tree.renames.detect import detect_renames
from pyvcs.merge.tree.renames.in_history import follow_files
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File, entry_at, file_at
from pyvcs.objects.tree import folded
from pyvcs.paths.tree_paths import base_name, folder_of, join
from pyvcs.refs.operation_log import FileChanges


class OurFiles:
    """A view of the working tree's files before and after an update.

    `changes` maps each updated path to its old and new version. Other files are read from `commit`.
    `arriving` returns the incoming commits, parents first, which are used to follow renames.
    """

    def __init__(
        self,
        store: ObjectStore,
        commit: Oid | None,
        changes: FileChanges,
        arriving: Callable[[], Sequence[Oid]] = tuple,
    ) -> None:
        self._store = store
        self._arriving = arriving
        self._changes = changes
        self.commit = commit

    def old(self, path: bytes) -> File | None:
        """Return a file as it was before the changes."""
        if path in self._changes:
            return self._changes[path][0]
        if self.commit is None:
            return None
        return file_at(self._store, self._store.commit(self.commit).tree, path)

    def new(self, path: bytes) -> File | None:
        """Return a file as it is after the changes."""
        return self._changes[path][1] if path in self._changes else self.old(path)

    @cached_property
    def old_conflict_files(self) -> Mapping[bytes, ConflictFile]:
        """The conflict files that existed before the update, by path."""
        if self.commit is None:
            return self._load({path: self.old(path) for path in self._changes})
        committed = find_conflict_files(self._store, self._store.commit(self.commit).tree)
        return self._load({path: self.old(path) for path in (*committed, *self._changes)})

    @cached_property
    def new_conflict_files(self) -> Mapping[bytes, ConflictFile]:
        """The conflict files that the update adds or changes, by path."""
        return self._load({path: self.new(path) for path in self._changes})

    def sides_we_had(self, conflict_path: bytes) -> dict[str, list[Match]]:
        """Check which sides in a new conflict file match what we had before the update.

        Returns a mapping from conflict id to a list with YES, MAYBE or NO for each side.
        """
        file = self.new_conflict_files[conflict_path]
        path = subject_of(conflict_path)
        if file.form is ConflictForm.COPY:
            return {hunk.id: self._versions_we_had(hunk, path) for hunk in file.hunks}
        if file.form is ConflictForm.PATHS:
            return {hunk.id: self._paths_we_had(hunk, path) for hunk in file.hunks}
        blob = self._our_blob(path)
        content = None if blob is None else self._store.blob_up_to(blob, MAX_BYTES)
        if content is None:
            return {}
        if by_key := self._rows_we_had(file, path, content):
            return by_key
        matches = sides_in_file(file, path, content)
        if file.form is ConflictForm.LINES and format_of(path) == "table":
            # Each side has the undisputed cells of the other, so our own row may equal neither.
            for hunk in file.hunks:
                is_about_cells = hunk.base and all(hunk.contents)
                if is_about_cells and set(matches.get(hunk.id, ())) <= {Match.NO}:
                    matches[hunk.id] = [Match.MAYBE] * len(hunk.sides)
        return matches

    def _rows_we_had(
        self, file: ConflictFile, path: bytes, content: bytes
    ) -> dict[str, list[Match]]:
        """Compare only the conflicting cells of a keyed table, as the others are merged already."""
        if self.commit is None or file.form is not ConflictForm.LINES:
            return {}
        rules = rules_in(self._store, self._store.commit(self.commit).tree)
        if not (key := declared_key(path, rules_for_path(rules, path))):
            return {}
        shown_by_a_merge = {
            row.hunk.shown
            for name, old in self.old_conflict_files.items()
            if subject_of(name) == self._our_path(path)
            for row in FollowedRows(old, path, content, key).rows.values()
        }
        matches = {}
        for hunk_id, row in FollowedRows(file, path, content, key).rows.items():
            is_own = row.now != row.hunk.base and row.now not in shown_by_a_merge
            sides = row.hunk.contents
            matches[hunk_id] = [Match.YES.only_if(is_own and side == row.now) for side in sides]
        return matches

    def earlier_conflicts(self, path: bytes) -> list[ConflictHunk]:
        """Return the conflicts that a file had before the update, following any rename."""
        return self._old_conflicts.get(self._our_path(path), [])

    @cached_property
    def _old_conflicts(self) -> dict[bytes, list[ConflictHunk]]:
        by_path: dict[bytes, list[ConflictHunk]] = {}
        for path, file in self.old_conflict_files.items():
            by_path.setdefault(subject_of(path), []).extend(file.hunks)
        return by_path

    def _versions_we_had(self, copy: ConflictHunk, path: bytes) -> list[Match]:
        # If the file has a new name, our version was in a file that is gone.
        blob = self._our_blob(path)
        our_blobs = {blob} if blob else {gone for _, gone in self._gone.values()}
        return [
            Match.YES.only_if(file is not None and file.oid in our_blobs)
            for file in map(self.new, copy.contents)
        ]

    def _paths_we_had(self, hunk: ConflictHunk, path: bytes) -> list[Match]:
        our_path = self._our_path(path)
        if not our_path and not hunk.base:  # Another file has stepped aside, maybe for ours.
            return [
                Match.YES.only_if(side == path and self._had_name_of(path))
                for side in hunk.contents
            ]
        if not our_path and any(self.old(side) for side in (hunk.base, *hunk.contents) if side):
            return []  # We have not deleted it, but it is too different to be recognised.
        # If we lacked the file, or had another version of it, the side may be somebody else's.
        is_same_file = bool(our_path) and self.old(our_path) == self.new(path)
        match = Match.YES if is_same_file else Match.MAYBE
        return [match.only_if(side == our_path) for side in hunk.contents]

    def _had_name_of(self, aside: bytes) -> bool:
        """Return whether the file or folder that kept its name in a name collision is ours.

        `aside` is the path of the file that had to be renamed, like `plan (aside 3f2a9c1e00).txt`.
        """
        if self.commit is None:
            return False
        folder = folder_of(aside)
        parent = entry_at(self._store, self._store.commit(self.commit).tree, folder)
        if parent is None or not is_folder(parent):
            return False
        name = folded(base_name(path_before_aside(aside) or aside))
        return any(
            folded(entry.name) == name and join(folder, entry.name) not in self._changes
            for entry in self._store.tree(parent.oid)
        )

    def _our_blob(self, path: bytes) -> Oid | None:
        our_path = self._our_path(path)
        file = self.old(our_path) if our_path else None
        return None if file is None else file.oid

    def _our_path(self, path: bytes) -> bytes:
        """Return the path that a file had before the update, or b"" if we didn't have it."""
        return path if self.old(path) else self._renamed_from.get(path, b"")

    @cached_property
    def _renamed_from(self) -> Mapping[bytes, bytes]:
        renames = dict(detect_renames(self._store, self._gone, self._added))
        for path in self._added:
            former = path_before_aside(path)
            if former in self._gone and self.new(former) is None:  # however much it has changed
                renames.setdefault(path, former)
        # One commit may have moved a file, and another one rewritten it. The merge has followed it.
        unexplained = self._gone.keys() - renames.values()
        if unexplained and (commits := self._arriving()):
            followed = follow_files(OverlayStore(self._store), unexplained, commits)
            for old, new in sorted(followed.items()):
                if new in self._added:
                    renames.setdefault(new, old)
        return renames

    @cached_property
    def _added(self) -> dict[bytes, File]:
        return {
            path: new
            for path, (old, new) in sorted(self._changes.items())
            if new and not old and not parse_conflict_name(path)
        }

    @cached_property
    def _gone(self) -> dict[bytes, File]:
        stepped_aside = set(map(path_before_aside, self._added))
        return {
            path: old
            for path, (old, new) in sorted(self._changes.items())
            if old and (not new or path in stepped_aside) and not parse_conflict_name(path)
        }

    def _load(self, files: Mapping[bytes, File | None]) -> dict[bytes, ConflictFile]:
        blobs = {path: file.oid for path, file in files.items() if file}
        loaded = {path: load_conflict_file(self._store, path, oid) for path, oid in blobs.items()}
        return {path: file for path, file in loaded.items() if file}
