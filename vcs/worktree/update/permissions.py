"""Decide who may read each file and folder that an update writes. Commits don't record that.

Idea.        A new version of a file gets the mode, the group and the access control list of the
             old one. What comes back gets the permissions that we last saw, if they kept anyone
             out. A renamed file or folder keeps those of its old name, whether that is here or
             not. We look for renames in each commit on the way, and in the update as a whole.
             A file that leaves a closed folder gets mode 600, unless a folder above its new path
             is closed. A conflict file gets no more than the file that it is about.
Invariant.   Nothing becomes more readable than it was on this machine. What has no past here gets
             what its folder gives to any new file, unless it `is_private`.
Cost.        If any path was restricted, each commit on the way is compared with its parent.
Not handled. A commit that renames a file, and rewrites so much that it is no longer similar.
"""

import os
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cache, cached_property, partial
from stat import S_IRWXG, S_IRWXO, S_ISDIR, S_IWUSR, S_IXGRP, S_IXOTH

from pyvcs.errors import PyvcsError
from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.conflicts.names import (
    MAX_NAME,
    may_be_shortened,
    parse_conflict_name,
    path_before_aside,
)
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import Difference, File, commit_differences
from pyvcs.paths.tree_paths import folder_of, folders_above, is_within, join, path_prefixes
from pyvcs.state.access_lists import denies_someone
from pyvcs.state.permissions import OWNER_ONLY_FILE, OWNER_ONLY_FOLDER, Permissions
from pyvcs.worktree.private_files import LastPermissions, is_closed, permissions_reader, usual_mode
from pyvcs.worktree.update.updated_files import UpdatedFiles
from pyvcs.worktree.worktree import Worktree
lazy from pyvcs.merge.tree.renames.detect import detect_renames
lazy from pyvcs.merge.tree.renames.similarity import MAX_BYTES, Spans, similarity, spans_of

_MIN_SHORTENED = MAX_NAME - len(" (aside 3f2a9c1e00)")
_EMPTY = oid_of(encode(b""))


class NewPermissions:
    """The permissions that paths will have. It remembers what it has found on disk.

    For a rollback, `recorded` has those of the paths that the update has removed.
    """

    def __init__(
        self, worktree: Worktree, recorded: Mapping[bytes, Permissions] | None = None
    ) -> None:
        self._worktree = worktree
        self._recorded = recorded or {}
        self._last = LastPermissions(worktree)
        self._current = permissions_reader(worktree)
        self._renamed: dict[bytes, Permissions | None] = {}  # by the new path
        self._has_unrecognizable_file = cache(self._find_unrecognizable_file)

    def follow_commits(self, store: ObjectStore, steps: Iterable[list[Difference]]) -> None:
        """Follow the renames in each step through the history, and remember the new names."""
        if self._last.is_empty:
            return
        with suppress(PyvcsError, OSError):  # A damaged old commit must not stop the update.
            for files in steps:
                changed = {path: (before, after) for path, before, after in files}
                self.follow_renames(store, UpdatedFiles(store, changed))
            self._last.record_renamed(
                {
                    path: self._known(path, is_folder=S_ISDIR(brought.mode))
                    for path, brought in self._renamed.items()
                    if brought
                }
            )

    def follow_renames(self, store: ObjectStore, update: UpdatedFiles) -> None:
        """Let files and folders take their permissions along. Call this before any has changed."""
        sources = self._find_sources(store, update)
        for path, source in sources.items():
            left = self._folders_left(source, path)
            for old, new in zip(folders_above(source), folders_above(path), strict=False):
                if old in left and not self._now(new, is_folder=True):
                    self._bring(new, self._known(old, is_folder=True))
        # Two files may swap their names, so look at all of them first.
        brought = {path: self._of_source(source, path) for path, source in sources.items()}
        for path, permissions in brought.items():
            self._bring(path, permissions)

    def _bring(self, path: bytes, permissions: Permissions | None) -> None:
        if permissions:
            earlier = _if_kind(self._renamed.get(path), is_folder=S_ISDIR(permissions.mode))
            self._renamed[path] = _narrowest([earlier, permissions])

    def of_file(self, path: bytes) -> Permissions | None:
        """Return the permissions of a file, or None for the default ones."""
        if earlier := self._before_the_update(path, is_folder=False):
            return earlier
        own = self._now(path, is_folder=False)
        moved = _if_kind(self._renamed.get(path), is_folder=False)
        if own is None:
            own = self._for_new(path, is_folder=False)
        elif _is_restricted(moved):
            own = _narrowest([own, moved])
        if own is None and self._may_lack_name_of_subject(path):
            return OWNER_ONLY_FILE  # The name doesn't tell which file's content this is.
        # A conflict file quotes its subject, and a file that is renamed aside is a version of it.
        limit = None
        if name := parse_conflict_name(path):
            limit = self.of_file(name.subject)
        elif own is None and (old_path := path_before_aside(path)):
            limit = self.of_file(old_path)
        if limit is None:
            return own
        mode = limit.mode if own is None else limit.mode & own.mode
        return limit._replace(mode=mode | S_IWUSR)  # You can delete it, even if that is read-only.

    def are_kept(self, source: bytes, path: bytes) -> bool:
        """Return whether a file may keep the permissions that it has if it is renamed to `path`."""
        return self.of_file(path) == self._now(source, is_folder=False)

    def of_folder(self, path: bytes) -> Permissions | None:
        """Return the permissions of a folder, or None for the default ones."""
        return (
            self._before_the_update(path, is_folder=True)
            or self._now(path, is_folder=True)
            or self._for_new(path, is_folder=True)
        )

    def _may_lack_name_of_subject(self, path: bytes) -> bool:
        if not (parse_conflict_name(path) or path_before_aside(path)):
            return False
        return may_be_shortened(path) or self._has_unrecognizable_file(folder_of(path))

    def _find_unrecognizable_file(self, folder: bytes) -> bool:
        """Return whether a folder has a restricted file with a long name that isn't UTF-8.

        A shortened name lacks all invalid bytes, so its length doesn't show that it was cut.
        """
        try:
            names = os.listdir(self._worktree.absolute(folder))
        except OSError:
            return False
        return any(
            _is_restricted(self._now(join(folder, name), is_folder=False))
            for name in names
            if len(name) > _MIN_SHORTENED and name.decode(errors="ignore").encode() != name
        )

    def _before_the_update(self, path: bytes, *, is_folder: bool) -> Permissions | None:
        """Return what a rollback restores. Only `LastPermissions` knows the access lists."""
        recorded = _if_kind(self._recorded.get(path), is_folder=is_folder)
        return recorded and (self._last.of(path) or recorded)

    def _now(self, path: bytes, *, is_folder: bool) -> Permissions | None:
        return _if_kind(self._current(path), is_folder=is_folder)

    def _known(self, path: bytes, *, is_folder: bool) -> Permissions | None:
        """Return what a path has or last had here, or what a rename has brought to it."""
        last = self._last.of(path)
        own = self._now(path, is_folder=is_folder) or _if_kind(last, is_folder=is_folder)
        return _narrowest([own, _if_kind(self._renamed.get(path), is_folder=is_folder)])

    def _for_new(self, path: bytes, *, is_folder: bool) -> Permissions | None:
        """Return the permissions for a free path."""
        known = self._known(path, is_folder=is_folder)
        if self._worktree.is_private(path) and not (known and is_closed(known, self._usual_mode)):
            return OWNER_ONLY_FOLDER if is_folder else OWNER_ONLY_FILE
        return known

    @cached_property
    def _usual_mode(self) -> int:
        return usual_mode(self._worktree)

    def _of_source(self, source: bytes, path: bytes) -> Permissions | None:
        """Return the permissions that a file brings along from the path that it is renamed from."""
        own = self._known(source, is_folder=False)
        for folder in reversed(self._folders_left(source, path)):
            old = self._known(folder, is_folder=True)
            if sys.platform == "win32" and old and not (own and own.access_lists):
                # It has only inherited its list, and would get that of its new folder instead.
                own = (own or OWNER_ONLY_FILE)._replace(access_lists=old.access_lists)
            if old is None or (old.mode & S_IXOTH and not denies_someone(old.access_lists)):
                continue
            # A group may need the file's own bits, so the folder that we create for it counts, too.
            of_folder = self.of_folder if old.mode & S_IXGRP else partial(self._now, is_folder=True)
            barriers = filter(None, [own, *map(of_folder, folders_above(path))])
            if not any(_keeps_out_as_many(barrier, old) for barrier in barriers):
                return OWNER_ONLY_FILE
        return own

    def _folders_left(self, source: bytes, path: bytes) -> list[bytes]:
        """Return the restricted folders that a file leaves when it is renamed."""
        left = (each for each in path_prefixes(folder_of(source)) if not is_within(path, each))
        return [each for each in left if _is_restricted(self._known(each, is_folder=True))]

    def _is_protected(self, path: bytes) -> bool:
        own = self._known(path, is_folder=False)
        return _is_restricted(own) or bool(self._folders_left(path, b""))

    def _may_be_source(self, file: Difference) -> bool:
        """All empty files are equal, so only a restricted one that is removed counts."""
        if file.before is None:
            return False
        if file.before.oid != _EMPTY:
            return True
        return not file.after and _is_restricted(self._known(file.path, is_folder=False))

    def _readers_of(self, file: Difference) -> tuple[int, int]:
        known = self._known(file.path, is_folder=False)
        return _readers(known) if known else (S_IRWXO, S_IRWXG)

    def _is_readable_by_others(self, file: Difference) -> bool:
        return any(self._readers_of(file))

    def _find_sources(self, store: ObjectStore, update: UpdatedFiles) -> dict[bytes, bytes]:
        """Return the renames, and the old path of each other file that gets private content."""
        changed = [Difference(path, *versions) for path, versions in update.changed.items()]
        creates_files = not all(file.before for file in changed)
        arriving = {
            file.path: _content(file.after)
            for file in changed
            if file.after and _content(file.after) != _content(file.before)
        }
        wanted = set(arriving.values())
        candidates = (
            file
            for file in changed
            if creates_files or _content(file.before) in wanted or (arriving and not file.after)
        )
        leaving = list(filter(self._may_be_source, candidates))
        removed = {file.path: file.before for file in leaving if file.before and not file.after}
        protected = [file for file in leaving if self._is_protected(file.path)]
        protected.sort(key=self._readers_of, reverse=True)  # Of equal files, the last one counts.
        by_content = {_content(version): path for path, version in removed.items()}
        by_content |= {_content(file.before): file.path for file in protected}
        sources = {path: by_content[each] for path, each in arriving.items() if each in by_content}
        gone = {file.path: removed[file.path] for file in protected if file.path in removed}
        if gone:
            sources |= update.renames
        for source in sources.values():
            gone.pop(source, None)
        if gone:
            edited = (
                file for file in changed if file.path in arriving and file.path not in sources
            )
            with suppress(PyvcsError):
                sources |= _moved_onto(store, gone, filter(self._is_readable_by_others, edited))
        return sources


def steps_between(
    store: ObjectStore, history: CommitHistory, old: Collection[Oid], new: Collection[Oid]
) -> Iterator[list[Difference]]:
    """Yield the changes of each commit, back from `old` to a common ancestor, and on to `new`."""
    for commit in reversed(history.missing(wants=old, haves=new)):
        for files in _changes_of(store, commit):
            yield [Difference(path, after, before) for path, before, after in files]
    for commit in history.missing(wants=new, haves=old):
        yield from _changes_of(store, commit)


def _changes_of(store: ObjectStore, commit: Oid) -> list[list[Difference]]:
    """Return the changes from each parent. Of a merge, only those that may be its own renames.

    It repeats the renames of its parents, and you may have opened such a file since.
    """
    parents = store.commit(commit).parents
    changes = [list(commit_differences(store, parent, commit)) for parent in parents]
    if len(parents) < 2:
        return changes
    new = set.intersection(*({file.path for file in each if not file.before} for each in changes))
    return [[file for file in each if file.path in new or not file.after] for each in changes]


def _moved_onto(
    store: ObjectStore, removed: Mapping[bytes, File], edited: Iterable[Difference]
) -> dict[bytes, bytes]:
    """Return the old path of each file that is more like a removed one than like its last version.

    So `.env.example` stays open if one commit edits it and removes the similar `.env`.
    """

    def spans(file: File) -> Spans:
        return spans_of(store.blob_up_to(file.oid, MAX_BYTES) or b"")

    versions = {path: (before, after) for path, before, after in edited if before and after}
    renames = detect_renames(store, removed, {path: new for path, (_, new) in versions.items()})
    sources = {}
    for path, source in renames.items():
        old, new = map(spans, versions[path])
        if similarity(spans(removed[source]), new) > similarity(old, new):
            sources[path] = source
    return sources


def _content(file: File | None) -> tuple[Oid, bool] | None:
    """Return a key that stays the same if a file becomes executable."""
    return file and (file.oid, file.mode.is_file)


def _readers(permissions: Permissions) -> tuple[int, int]:
    """Return a key that is smaller for permissions that let fewer accounts in."""
    return permissions.mode & S_IRWXO, permissions.mode & S_IRWXG


def _keeps_out_as_many(barrier: Permissions, folder: Permissions) -> bool:
    """Return whether a file or folder keeps out all accounts that a closed `folder` does."""
    if barrier.mode & S_IRWXO:
        return barrier == folder
    is_same_group = (barrier.group, barrier.access_lists) == (folder.group, folder.access_lists)
    return not barrier.mode & S_IRWXG or (is_same_group and bool(folder.mode & S_IXGRP))


def _narrowest(candidates: Iterable[Permissions | None]) -> Permissions | None:
    """Of equal modes, which all are on Windows, prefer one with an access list."""
    present = filter(None, candidates)
    return min(present, key=lambda each: (_readers(each), not each.access_lists), default=None)


def _is_restricted(permissions: Permissions | None) -> bool:
    return permissions is not None and permissions.is_restricted


def _if_kind(permissions: Permissions | None, *, is_folder: bool) -> Permissions | None:
    return permissions if permissions and S_ISDIR(permissions.mode) == is_folder else None
