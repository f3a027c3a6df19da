"""Keep ignored files out of commits when their ignore rule stops matching without your consent.

If you remove an ignore rule yourself, you want its files to be committed. But a rule also stops
matching if an update of the working tree removes it, as after a sync, or if a folder is renamed.
Its files are then *formerly ignored*, and commits skip them until you name them explicitly.
Other guards `hold` a file in the same way, if they can recognize it only once: a copy of an ignored
file is still private after an edit.

Idea.        Before an update, we record all ignored paths as formerly ignored. Afterwards, we
             remove those from the record that a rule still ignores. So if a path is no longer
             ignored, has not moved, and is not in the record, you must have removed its rule.
             To detect moves, each scan also notes the topmost ignored paths, each with the inode
             and birth of the nearest folder. If these and the name turn up at another path, the
             folder was moved. We can't use a file's own inode, because editors replace files when
             they save. The name alone is ambiguous: `.venv` has a `lib`, too.
             Some moves make a copy, as on overlayfs. Then the old folder is gone, and the new one
             was created after it, or something in it, was last modified.
             A watcher also follows the ignored files themselves: see ignored_moves.py.
Invariant.   A formerly ignored path stays in the record until you commit it by name, or a rule
             ignores it again. That holds even while its file is missing, or if the disk changes its
             inodes.
Cost.        An ignored folder takes one entry, and two system calls. A scan only writes the record
             if it has changed.
Not handled. A folder without committed files that is renamed before any scan. Without a watcher,
             the files of an ignored folder count as new if you rename that folder, as in git.
"""

import os
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress
from functools import cached_property
from itertools import chain
from operator import or_, sub

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.paths.tree_paths import base_name, folder_of, folders_above, is_within, path_prefixes
from pyvcs.worktree.birth import birth_ns
from pyvcs.worktree.ignore_rules import Ignore, IgnoreRule, worktree_ignore
from pyvcs.worktree.ignored_files import IgnoredFiles
from pyvcs.worktree.ignored_folders import statuses_in
from pyvcs.worktree.ignored_moves import IgnoredMoves
from pyvcs.worktree.skip_record import RECORD, KeptOut, Locations, Record
from pyvcs.worktree.skipped import Hold, Notes, SkipReason
from pyvcs.worktree.stat_scan import scan
from pyvcs.worktree.worktree import Numbers, Worktree

_MAX_OUTDATED = 10_000
"""With more outdated inodes, a scan forgets them, since some machines never commit."""

_NO_INODE = 0
"""Some disks report this for every folder."""


class SkipTracker:
    """The `record` as one scan finds it, and what that scan learns, until it is saved.

    A person wants to commit the `named` paths. To name a folder above a formerly ignored path, as
    in `pyvcs commit .`, doesn't release it. Nor does naming a folder that has committed files.
    """

    def __init__(self, worktree: Worktree, named: Collection[bytes] = ()) -> None:
        self._worktree = worktree
        self._backend = DirectoryBackend(os.fsdecode(worktree.repository_folder))
        self.named = frozenset(named)
        self.new_named: Collection[bytes] = ()
        """Those of them that have no committed files."""
        self.record = RECORD.read(self._backend)
        self.deletions: set[bytes] = set()
        """The deletions to record, with any new files in their place."""
        self.named_projects = {path for path in self.named if path and worktree.has_git(path)}
        self._notes, self._outdated = Notes(git_projects=self.named_projects), Notes()
        self._formerly_ignored: set[bytes] = set()
        self._reasons: dict[bytes, SkipReason] = {}
        self._released: set[bytes] = set()
        self._inodes: dict[bytes, int] = {}
        self._file_rules: dict[bytes, IgnoreRule] = {}
        self._file_stats: dict[bytes, Numbers] = {}
        self._folder_births: dict[bytes, int] = {}
        """This has each folder that is noted, or has a noted file."""
        self._folder_inodes: dict[bytes, int] = {}
        self._kept, self._seen = self.record.kept, self.record.locations
        self._moves = IgnoredMoves(worktree, self._backend, self._seen.inodes, self._seen.births)
        self._has_moved: dict[bytes, bool] = {}

    # -- during a scan ---------------------------------------------------------------------------

    def note(self, path: bytes, *, is_dir: bool) -> None:
        """Note where an ignored file or folder is, to recognize it after a move."""
        self._inodes[path] = self._nearest_inode(path, is_dir=is_dir)
        folder = path if is_dir else folder_of(path)
        if folder and folder not in self._folder_births:  # The top folder is never another one.
            self._folder_births[folder] = birth_ns(self._worktree.absolute(folder))

    def note_files(self, ignored: IgnoredFiles) -> None:
        """Note all the files that a rule ignores, at one step for each folder."""
        for folder, files in ignored.by_folder.items():
            self.note(next(iter(files.rules)), is_dir=False)
            self._inodes |= dict.fromkeys(files.rules, self._folder_inodes[folder])
            self._file_rules |= files.rules
            self._file_stats |= files.stats

    def hides(self, path: bytes, *, is_dir: bool) -> bool:
        """Return whether a new file or folder stays out without a rule, and note it if so."""
        nearest = self._nearest_formerly_ignored(path, is_dir=is_dir)
        if nearest is None or self.is_released(path):
            return False
        if path in self.named or self._is_copy_in_named_folder(path):
            self._released.add(path)
            return False
        # The two differ if the folder has committed files. People then name or rename it like any
        # other folder, so each of your own files in it needs an entry, too.
        self._formerly_ignored |= {nearest, path}
        self.note(nearest, is_dir=is_dir or nearest != path)
        self.note(path, is_dir=is_dir)
        leads_to_named = any(is_within(name, path) for name in self.named)
        return not leads_to_named

    def _is_copy_in_named_folder(self, path: bytes) -> bool:
        """Return whether you have named the copy of a whole folder, whose files are held singly."""
        if self.reason(path) is not SkipReason.COPY:
            return False
        return any(is_within(path, folder) for folder in self.new_named)

    def hold(self, path: bytes, reason: SkipReason) -> None:
        """Keep a new file out until you name it or delete it, however you edit it."""
        self._formerly_ignored.add(path)
        self._reasons[path] = reason
        self.note(path, is_dir=False)

    def hold_edit(self, path: bytes) -> None:
        """Keep the edits of a committed file from a watcher, until you name it or ignore it."""
        self.hold(path, SkipReason.FORMERLY_IGNORED)

    def holds_edit(self, path: bytes) -> bool:
        """Return whether `hold_edit` has recorded a file, and nothing has released it.

        An ignored file that was moved or copied over a committed one is held like such an edit.
        """
        is_edit = self._kept.reasons.get(path) not in (None, SkipReason.FILTERED)
        return self._moves.has_moved_to(path) or (is_edit and path in self._kept.paths)

    def reason(self, path: bytes) -> SkipReason:
        """Return why a path that the record `hides` stays out."""
        return self._kept.reasons.get(path, SkipReason.FORMERLY_IGNORED)

    def is_released(self, path: bytes) -> bool:
        """Return whether the record would hide a path, had you not named it or its folder."""
        return not self._released.isdisjoint(path_prefixes(path))

    def _nearest_formerly_ignored(self, path: bytes, *, is_dir: bool) -> bytes | None:
        if not (self._kept.paths or self._seen.inodes):
            return None
        if self._is_formerly_ignored(path, is_dir=is_dir):
            return path
        folders = filter(None, folders_above(path))
        return next(
            (folder for folder in folders if self._is_formerly_ignored(folder, is_dir=True)), None
        )

    def _is_formerly_ignored(self, path: bytes, *, is_dir: bool) -> bool:
        if path in self._kept.paths:
            return True
        if path not in self._has_moved:
            self._has_moved[path] = self._has_moved_with_folder(path, is_dir=is_dir)
            if self._moves.has_moved_to(path, also_by_name=True):
                self._has_moved[path] = True
                if not is_dir:  # Its name is free again once it is gone, as that of a copy.
                    self._reasons[path] = SkipReason.FORMERLY_IGNORED
        return self._has_moved[path]

    def _has_moved_with_folder(self, path: bytes, *, is_dir: bool) -> bool:
        namesakes = self._seen.paths_by_name.get(base_name(path))
        if namesakes is None:
            return False
        inode = self._nearest_inode(path, is_dir=is_dir)
        if self._seen.inodes.get(path) == inode:
            return False
        folder = path if is_dir else folder_of(path)
        birth = birth_ns(self._worktree.absolute(folder))
        for old in namesakes.get(inode, ()) if inode != _NO_INODE else ():
            old_birth = self._seen.folder_births.get(old if is_dir else folder_of(old))
            if not (birth and old_birth) or birth == old_birth:
                return True
        old_folders = (folder_of(old) for paths in namesakes.values() for old in paths)
        if all(map(self._worktree.is_folder, old_folders)):
            return False
        # The file itself may have been saved since the move, so its neighbors count, too.
        inside = (status for _, status in statuses_in(self._worktree, folder))
        statuses = chain([self._worktree.listed_status(folder)], inside)
        return any(status and status.st_mtime_ns < birth for status in statuses)

    def _nearest_inode(self, path: bytes, *, is_dir: bool) -> int:
        folder = path if is_dir else folder_of(path)
        if folder not in self._folder_inodes:
            try:
                self._folder_inodes[folder] = os.lstat(self._worktree.absolute(folder)).st_ino
            except OSError:
                self._folder_inodes[folder] = _NO_INODE
        return self._folder_inodes[folder]

    # -- after a scan ----------------------------------------------------------------------------

    @property
    def noted(self) -> set[bytes]:
        """The topmost paths that the scan has found to be ignored or formerly ignored."""
        return set(self._inodes)

    @cached_property
    def rules(self) -> dict[bytes, IgnoreRule]:
        """The rule of each `noted` path that is still ignored."""
        ignore, folders = worktree_ignore(self._worktree), self._folder_births
        others = self._inodes.keys() - self._file_rules.keys()
        found = ((path, ignore.rule_for(path, is_dir=path in folders)) for path in others)
        return self._file_rules | {path: rule for path, rule in found if rule}

    def take_notes(self, hold: Hold) -> None:
        """Add the notes of a guard to what `save` will write."""
        for path in hold.followed:
            self.note(path, is_dir=self._worktree.is_folder(path))
        for path in hold.kept_out:
            self.hold(path, hold.reason)
        self.deletions |= hold.notes.deletions
        self._notes = self._notes.combined(or_, hold.notes)
        self._outdated = self._outdated.combined(or_, hold.outdated)

    def save(self, *, follows_moves: bool = False) -> None:
        """Add what the scan has learned to the record, and drop the deletions that were undone.

        Only a commit removes other entries: during a move, a scan may see a folder at neither path.
        A watcher also `follows_moves`, so that it recognizes the `noted` paths after any move.
        """
        outdated = self._seen.inodes.keys() - self._inodes.keys()
        forgotten = outdated if len(outdated) > _MAX_OUTDATED else self._found_elsewhere(outdated)
        restored = set(filter(self._worktree.look, self.record.notes.deletions - self.deletions))
        added = self._notes._replace(deletions=self.deletions)
        dropped = self._outdated._replace(deletions=restored)

        def updated(record: Record) -> Record:
            kept, seen, notes, is_new = record
            seen = Locations(
                {**_without(seen.inodes, forgotten), **self._inodes},
                {**seen.folder_births, **self._folder_births},
                {} if follows_moves else seen.births,
            )
            kept = KeptOut(kept.paths | self._formerly_ignored, {**kept.reasons, **self._reasons})
            notes = notes.combined(sub, dropped).combined(or_, added)
            return Record(kept, _pruned(seen, ()) if forgotten else seen, notes, is_new)

        if updated(self.record) != self.record:
            RECORD.update(self._backend, updated)
        if follows_moves:  # Only now, because it forgets the moves that we have recorded.
            self._moves.follow(self._inodes, self.rules, self._file_stats)

    def _found_elsewhere(self, paths: set[bytes]) -> set[bytes]:
        """Return those recorded paths whose file or folder the scan has found at another path.

        If one comes back to its old path, that is a move, too: its rule may be gone by then.
        """
        if not paths:
            return set()
        found = {(inode, base_name(path)) for path, inode in self._inodes.items()}
        return {path for path in paths if (self._seen.inodes[path], base_name(path)) in found}

    def forget_after_commit(
        self, committed: Iterable[bytes], uncommitted: Collection[bytes], edited: Collection[bytes]
    ) -> None:
        """Release what is named, `committed` or ignored again, and forget what is not found.

        `uncommitted` are the changes that the commit left behind. You may have named one of them,
        and then declined it in `commit --patch`, so it stays out. Some of them are `edited` files,
        which only a watcher notes.
        The repository must be locked, or this could release what an update has just recorded.
        """
        outdated = self._seen.inodes.keys() - self._inodes.keys() - set(edited)
        named = self.named.difference(uncommitted)
        shared = set(committed).difference(uncommitted)
        declined = set(filter(self.is_released, uncommitted))
        unseen = self._kept.reasons.keys() - self._inodes.keys()
        gone = set(filter(self._worktree.is_free, unseen)).difference(map(subject_of, uncommitted))
        # A path that is on disk, and no longer new, has been committed or ignored.
        not_new = set(self.record.notes.ignored_outside).difference(
            *map(path_prefixes, uncommitted)
        )
        ended = Notes(
            deletions=self.record.notes.deletions - self.deletions.union(uncommitted),
            forced=set(filter(self._worktree.is_free, self.record.notes.forced)),
            large=self.record.notes.large - self._notes.large,
            ignored_outside={path for path in not_new if not self._worktree.is_free(path)},
        )

        def updated(record: Record) -> Record:
            kept, seen, notes, _ = record
            released = named.union(shared, filter(self.is_released, kept.paths))
            paths = (kept.paths - released - self._ignored(kept.paths) - gone) | declined
            kept = KeptOut(paths, _without(kept.reasons, kept.reasons.keys() - paths))
            seen = _pruned(seen, outdated - paths)
            return Record(kept, seen, notes.combined(sub, ended), is_new=False)

        RECORD.update(self._backend, updated)
        for path in named:
            self._moves.has_moved_to(path)
        with suppress(OSError):  # At worst, you have to name a file again.
            self._moves.forget_found()

    # -- around an update ------------------------------------------------------------------------

    def keep_out(self, paths: Collection[bytes]) -> None:
        """Before an update, record the paths that it may stop ignoring."""
        self._update_kept(lambda kept: kept.union(paths))

    def release_after_update(self) -> None:
        """Release what a rule ignores now, and what `keep_out` has added without need."""
        self._worktree.listings.forget()
        ignore = worktree_ignore(self._worktree)

        def still_kept(kept: frozenset[bytes]) -> frozenset[bytes]:
            kept -= self._ignored(kept)
            added = kept - self._kept.paths
            return kept - {
                path for path in added if not has_unignored_file(self._worktree, ignore, path)
            }

        self._update_kept(still_kept)

    def _ignored(self, paths: Collection[bytes]) -> set[bytes]:
        ignore = worktree_ignore(self._worktree)
        is_folder = self._worktree.is_folder
        return {path for path in paths if ignore.is_ignored(path, is_dir=is_folder(path))}

    def _update_kept(self, change: Callable[[frozenset[bytes]], frozenset[bytes]]) -> None:
        def updated(record: Record) -> Record:
            return record._replace(kept=KeptOut(change(record.kept.paths), record.kept.reasons))

        RECORD.update(self._backend, updated)


def has_unignored_file(worktree: Worktree, ignore: Ignore, path: bytes) -> bool:
    """Return whether there is a file at or below a path that no rule ignores."""
    if not worktree.is_folder(path):
        return worktree.look(path) is not None and not ignore.is_ignored(path, is_dir=False)
    files = scan(worktree, lambda folder: not ignore.is_ignored(folder, is_dir=True), path)
    return any(not ignore.is_ignored(file.path, is_dir=False) for file in files)


def _pruned(seen: Locations, paths: Collection[bytes]) -> Locations:
    """Return the locations without some `paths`, and without the folders that no other needs."""
    inodes = _without(seen.inodes, paths)
    needless = seen.folder_births.keys() - {*inodes, *map(folder_of, inodes)}
    return Locations(inodes, _without(seen.folder_births, needless), _without(seen.births, paths))


def _without[Value](
    inodes: Mapping[bytes, Value], paths: Collection[bytes]
) -> Mapping[bytes, Value]:
    if not paths:
        return inodes
    return {path: inode for path, inode in inodes.items() if path not in paths}
