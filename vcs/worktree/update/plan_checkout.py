"""Decide path by path how to get from one commit to another without losing edits.

A file is replaced only if it matches one of the two commits, because other content is not
committed. Files that are equal in both commits stay as they are, edited or not. For an edited file
that the new commit changes, `OnEdit` says what happens. Deleting or moving a file is an edit, too.

Conflict markers that pyvcs wrote don't count as an edit. They are removed if their file or one of
its conflict files is added, changed or deleted.

Commands don't call this module. They choose a policy of `UpdatePlanner` (plan_update.py).
"""

import functools
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from itertools import chain
from typing import TYPE_CHECKING, NamedTuple

from pyvcs.errors import WouldOverwrite
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader, ObjectStore
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.objects.tree import folded
from pyvcs.paths.path_text import some_in_quotes
from pyvcs.paths.tree_paths import folder_of, is_within
from pyvcs.refs.operation_log import FileChanges, blobs_of
from pyvcs.refs.ref import Held
from pyvcs.worktree.changes import changes, version_of
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.held_files import WorktreeBase, base_differences
from pyvcs.worktree.ignore_rules import committed_ignore, worktree_ignore
from pyvcs.worktree.local_deletions import is_ignored_only_here
from pyvcs.worktree.marked_files import file_has_markers, unmarked_content
from pyvcs.worktree.obstacles import local_only_test
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.update.replace_files import Replacement
from pyvcs.worktree.update.untracked_files import untracked_files
from pyvcs.worktree.worktree import Worktree, WorktreeEntry, file_mode
lazy from pyvcs.merge.rules.rules import Rules
lazy from pyvcs.worktree.update.merge_edit import merge_edit, rules_for_edits

if TYPE_CHECKING:
    from pyvcs.merge.assumptions import Assumption


class OnEdit(Enum):
    """What happens to an edited file that the new commit changes, too."""

    BLOCK = auto()
    """It blocks the checkout."""
    MERGE = auto()
    """It is merged with the new commit, as `hg update` does, and stays uncommitted. It still blocks
    if both changed the same part, if one deleted it, or if it is over 64 MiB."""
    MERGE_INCOMING = auto()
    """As MERGE, for commits that nobody here has chosen. A file that commits leave out, such as an
    ignored one, blocks them even if it is equal to theirs."""


class CheckoutStep(NamedTuple):
    """A file to check out: how to replace it, and its version in the new commit.

    The file that is written differs from the `committed` one if it contains an uncommitted edit.
    """

    replacement: Replacement
    committed: File | None


@dataclass(frozen=True, slots=True)
class CheckoutPlan:
    """How to move the working tree to another commit, and what becomes of uncommitted work."""

    commit: Oid | None
    """The commit that is checked out afterwards."""
    held: Held
    """The paths that are on other commits afterwards."""
    left_out: tuple[bytes, ...]
    """The folders of the new commit that are too large to check out (`repeated_folders`)."""
    steps: tuple[CheckoutStep, ...]

    blocking_paths: tuple[bytes, ...]
    """Uncommitted work that would be lost. If there is any, the plan must not be applied."""
    merged_edits: FileChanges
    """Edited files before and after they are merged with the new commit. They stay uncommitted."""
    assumed: tuple[Assumption, ...]
    """What the merges of the `merged_edits` have assumed."""
    redundant_edits: FileChanges
    """Edited files that already are as they should be. They are logged, so `undo` leaves them."""
    unmarked_paths: tuple[bytes, ...]
    """Those of the `merged_edits` that lose their conflict markers."""
    resolved_by_both: tuple[bytes, ...]
    """Conflict files that you and the new commit changed alike, usually by deleting them. The two
    resolutions may still differ."""
    untracked_paths: tuple[bytes, ...]
    """The files that stay after a `rm --cached`, although the new commit doesn't ignore them."""
    arriving: Callable[[], Sequence[Oid]]
    """Returns the commits that lead from the old commit to the new one, parents first."""

    overlay: OverlayStore
    """Has the content of the `merged_edits`, until that is saved."""
    cache: StatCache
    """The stat cache of the old commit."""

    def check_not_blocked(self, worktree: Worktree) -> None:
        """Raise WouldOverwrite if the checkout would lose uncommitted work."""
        if self.blocking_paths:
            raise _would_overwrite(worktree, self.cache, self.blocking_paths)

    def save_merged_edits(self, store: ObjectStore) -> None:
        """Save both versions of each merged file, so that it can be written and restored."""
        if self.merged_edits:
            save_files(store, self.overlay, chain.from_iterable(self.merged_edits.values()))


def plan_checkout(
    overlay: OverlayStore,
    worktree: Worktree,
    cache: StatCache,
    target: WorktreeBase,
    on_edit: OnEdit,
    known: FileChanges,
    arriving: Callable[[], Sequence[Oid]],
) -> CheckoutPlan:
    """Plan how to get from the cache's commit to `target`. Merged files go into `overlay`.

    `known` has edits whose result is known already, as versions before and after. A file that is
    the first version becomes the second, without a merge.
    """
    return _CheckoutPlanner(overlay, worktree, cache, target, on_edit, known, arriving).plan()


class _CheckoutPlanner:
    """Decides path by path what one checkout does. Call `plan` once.

    As in a merge, *base* is a file in the old commit, *ours* is the one on disk, and *theirs* is
    the one in the new commit.
    """

    def __init__(
        self,
        overlay: OverlayStore,
        worktree: Worktree,
        cache: StatCache,
        target: WorktreeBase,
        on_edit: OnEdit,
        known: FileChanges,
        arriving: Callable[[], Sequence[Oid]],
    ) -> None:
        self._arriving = arriving
        self._overlay = overlay
        self._worktree = worktree
        self._cache = cache
        self._target = target
        self._on_edit = on_edit
        self._known_edits = known
        self._differences, self._left_out = base_differences(
            overlay, cache.base, target, cache.left_out
        )

        results = {path: after for path, _, after in self._differences}
        results |= {path: after for path, (_, after) in known.items()}
        self._removed_paths = {path for path, after in results.items() if after is None}
        # If the known edits change a file and its conflict file, neither may change alone.
        in_conflict = {subject_of(path) for path in known if parse_conflict_name(path)}
        self._required_edits = in_conflict.intersection(known)
        self._ignore_here = worktree_ignore(worktree)
        self._ignore_afterwards = committed_ignore(overlay, target.commit)
        # The disk is asked once for each folder, and not for each of its files. To cache methods
        # instead would make a reference cycle, which keeps the store in memory after it is closed.
        self._is_respelled_folder = functools.cache(
            functools.partial(_has_uncommitted_spelling, worktree, cache)
        )
        self._is_new_folder = functools.cache(
            functools.partial(_can_create_folder, worktree, self._removed_paths)
        )

        self._steps: list[CheckoutStep] = []
        self._blocking_paths: list[bytes] = []
        self._merged_edits: dict[bytes, tuple[File | None, File | None]] = {}
        self._redundant_edits: dict[bytes, tuple[File | None, File | None]] = {}
        self._unmarked_paths: list[bytes] = []
        self._untracked_paths: list[bytes] = []
        self._assumed: list[Assumption] = []

    def plan(self) -> CheckoutPlan:
        """Look at every path that the checkout may change, and return the plan."""
        for difference in _with_respelled(self._worktree, self._differences):
            self._plan_changed_file(difference)
        for unchanged in self._affected_unchanged_files():
            self._plan_unchanged_file(unchanged)
        return CheckoutPlan(
            commit=self._target.commit,
            held=self._target.held,
            left_out=self._left_out,
            steps=tuple(self._steps),
            blocking_paths=tuple(self._blocking_paths),
            merged_edits=self._merged_edits,
            assumed=tuple(self._assumed),
            redundant_edits=self._redundant_edits,
            unmarked_paths=tuple(self._unmarked_paths),
            resolved_by_both=tuple(filter(self._is_tracked_conflict_file, self._redundant_edits)),
            untracked_paths=tuple(self._untracked_paths),
            arriving=self._arriving,
            overlay=self._overlay,
            cache=self._cache,
        )

    def _plan_changed_file(self, difference: Difference) -> None:
        """Plan a path at which the two commits differ."""
        path, base, theirs = difference
        if path not in self._known_edits:
            folder = folder_of(path)
            if theirs is not None and self._is_respelled_folder(folder):
                self._blocking_paths.append(path)
                return
            if base is None and self._is_new_folder(folder):
                self._steps.append(CheckoutStep(Replacement.creating(path, theirs), theirs))
                return

        unedited = self._replace_unedited(difference)
        if known := self._replace_as_known(path):
            self._add_merged_edit(known, committed=theirs)
        elif path in self._required_edits:
            self._blocking_paths.append(path)
        elif unedited is not None:
            self._steps.append(CheckoutStep(unedited, theirs))
            if unedited.before == theirs:
                self._redundant_edits[path] = theirs, theirs
        elif unmarked := _remove_markers(self._overlay, self._worktree, difference):
            self._add_merged_edit(unmarked, committed=theirs)
        elif merged := self._replace_by_merging(difference):
            self._add_merged_edit(merged, committed=theirs)
        else:
            self._blocking_paths.append(path)

    def _affected_unchanged_files(self) -> Iterator[Difference]:
        """Yield the files that are equal in both commits, but may have to change on disk.

        They have a known edit, or they may have markers while their conflict files change. A new
        conflict file counts, too, so that a checkout and its `undo` affect the same files.
        """
        changed = {difference.path for difference in self._differences}
        subjects = {subject_of(path) for path in changed}
        for path in sorted(subjects.union(self._known_edits) - changed):
            cached = self._cache.get(path)
            committed = None if cached is None else cached.file
            yield Difference(path, committed, committed)

    def _plan_unchanged_file(self, unchanged: Difference) -> None:
        """Plan a path at which the two commits agree. Usually, its file stays as it is."""
        path, _, committed = unchanged
        is_required = path in self._required_edits
        edit = self._replace_as_known(path)
        if edit is None and not is_required:
            edit = _remove_markers(self._overlay, self._worktree, unchanged)
        if edit is not None:
            self._add_merged_edit(edit, committed=committed)
            return
        if path in self._known_edits:
            # The known edit doesn't apply, but the file may be its result already: after a merge,
            # you take the markers out by hand, and then run `undo`. Unless we log this file, `redo`
            # writes the markers again.
            _, result = self._known_edits[path]
            entry = self._worktree.look(path)
            if entry is not None and version_of(self._worktree, entry, result) == result:
                self._redundant_edits[path] = result, result
        # Markers that could not be removed contain an edit, which needs its conflict file.
        if is_required or self._has_uncommitted_markers(path, committed):
            self._blocking_paths.append(path)

    def _add_merged_edit(self, edit: Replacement, *, committed: File | None) -> None:
        self._steps.append(CheckoutStep(edit, committed))
        self._merged_edits[edit.path] = edit.before, edit.after
        if edit.path not in self._known_edits and file_has_markers(self._worktree, edit.path):
            self._unmarked_paths.append(edit.path)

    # -- ways to replace a file; each returns None if it doesn't apply ---------------------------

    def _replace_as_known(self, path: bytes) -> Replacement | None:
        """Use the result of a known edit, if the file is still the version that it starts from."""
        if path not in self._known_edits:
            return None
        expected, result = self._known_edits[path]
        entry = self._worktree.look(path)
        ours = None if entry is None else version_of(self._worktree, entry, expected)
        replacement = Replacement(path, entry, expected, result)
        if replacement.is_creation and self._is_blocked(path):
            return None
        return replacement if ours == expected else None

    def _replace_unedited(self, difference: Difference) -> Replacement | None:
        """Take the file of the new commit, if that loses neither an edit nor a deletion."""
        path, base, theirs = difference
        entry = self._worktree.look(path, file_mode(base))
        if entry is None:
            return self._replace_missing(difference)
        ours = self._version_on_disk(entry, base, theirs)
        if theirs is None and self._stays_as_ignored(path):
            if not self._ignore_afterwards.is_ignored(path, is_dir=False):
                self._untracked_paths.append(path)
            return Replacement(path, entry, ours, ours)
        is_incoming = self._on_edit is OnEdit.MERGE_INCOMING
        if is_incoming and base is None and self._is_local_only_if_equal(path):
            return None  # Even if it is equal now, commits would publish your later edits.
        if ours in (base, theirs):
            return Replacement(path, entry, ours, theirs)
        return None

    def _replace_by_merging(self, difference: Difference) -> Replacement | None:
        """Merge an edited file with that of the new commit, if this is allowed and clean."""
        if self._on_edit is OnEdit.BLOCK:
            return None
        path, base, theirs = difference
        ours = self._worktree.look(path)
        if ours is None or theirs is None or parse_conflict_name(path):
            return None
        if base is None and self._is_local_only(path):
            return None  # after a merge, the next commit would publish it
        merged = merge_edit(
            self._overlay, self._worktree, ours, base=base, theirs=theirs, rules=self._rules
        )
        if merged is None:
            return None
        self._assumed += merged.assumed
        return merged.replacement

    # -- details ---------------------------------------------------------------------------------

    def _replace_missing(self, difference: Difference) -> Replacement | None:
        """Plan a path without a file. Returns None if you deleted it, or its path is taken."""
        path, base, theirs = difference
        if self._worktree.is_submodule(path):
            return Replacement(path, None, None, None)  # Submodules are left to git.
        if theirs is not None and self._is_blocked(path):
            return None
        is_deleted = base is not None and self._worktree.is_deleted(path, base)
        # If you ignore a file and delete it to make room, you don't dispute the edits of others.
        if is_deleted and theirs is not None and not self._is_ignored_only_here(path):
            return None
        return Replacement.creating(path, theirs)

    def _is_tracked_conflict_file(self, path: bytes) -> bool:
        """Return whether this is a conflict file, unless the new commit stops tracking its file."""
        if not parse_conflict_name(path):
            return False
        subject = subject_of(path)
        return not (subject in self._removed_paths and self._stays_as_ignored(subject))

    def _is_ignored_only_here(self, path: bytes) -> bool:
        if parse_conflict_name(path):
            return False
        return is_ignored_only_here(
            path, self._skips, here=self._ignore_here, shared=self._ignore_afterwards
        )

    def _version_on_disk(self, entry: WorktreeEntry, *expected: File | None) -> File:
        """Return mode and oid of a file, as `version_of` does, but with the help of the cache."""
        cached = self._cache.get(entry.path)
        if cached is not None and cached.stat == entry.stat:
            return cached.file
        file = version_of(self._worktree, entry, *expected)
        if cached is not None and cached.file == file:
            self._cache.put(entry.path, file, entry.stat)
        return file

    def _has_uncommitted_markers(self, path: bytes, committed: File | None) -> bool:
        entry = self._worktree.look(path, file_mode(committed))
        if entry is None or not file_has_markers(self._worktree, path):
            return False
        # If the commit itself has the markers, they are no edit, and must not block a sync or undo.
        return self._version_on_disk(entry, committed) != committed

    def _stays_as_ignored(self, path: bytes) -> bool:
        """Return whether to keep a file that the new commit removes.

        If that commit also ignores it, or the one that removed it did, someone stopped tracking it,
        but you still need it. It does go if it comes back in another spelling: a commit may rename
        `readme.md` to `README.md` and ignore the old name, and some disks can't have both.

        The conflict file of a tracked file goes, too, or else its conflict would open again.
        """
        if self._cache.tracks_subject_of(path):
            return False
        is_ignored = self._ignore_afterwards.is_ignored(path, is_dir=False)
        is_untracked = is_ignored or path in self._untracked_on_the_way
        return is_untracked and folded(path) not in self._folded_written_paths

    @functools.cached_property
    def _untracked_on_the_way(self) -> set[bytes]:
        return untracked_files(self._overlay, self._arriving(), self._removed_paths)

    @functools.cached_property
    def _folded_written_paths(self) -> set[str]:
        return {folded(path) for path, _, theirs in self._differences if theirs is not None}

    @functools.cached_property
    def _skips(self) -> SkipTracker:
        return SkipTracker(self._worktree)

    @functools.cached_property
    def _is_local_only(self) -> Callable[[bytes], bool]:
        return local_only_test(self._worktree, self._cache)

    @functools.cached_property
    def _is_local_only_if_equal(self) -> Callable[[bytes], bool]:
        return local_only_test(self._worktree, self._cache, arriving=self._ignore_afterwards)

    def _is_blocked(self, path: bytes) -> bool:
        return self._worktree.is_blocked(path, self._removed_paths)

    @functools.cached_property
    def _rules(self) -> Rules:
        assert self._target.commit is not None
        return rules_for_edits(self._overlay, before=self._cache.commit, after=self._target.commit)


def _remove_markers(
    overlay: OverlayStore, worktree: Worktree, difference: Difference
) -> Replacement | None:
    """Apply a difference to a file with conflict markers, and remove them, without a merge.

    Returns None if the file has no markers, if it has edits between them, or if both you and the
    difference have changed it otherwise.
    """
    path, base, theirs = difference
    entry = worktree.look(path, file_mode(base))
    if entry is None or not file_has_markers(worktree, path):
        return None
    content = worktree.content(entry)
    unmarked = unmarked_content(overlay, worktree, path, content)
    if unmarked is None:
        return None
    on_disk = File(entry.mode, overlay.put(content))
    ours = File(entry.mode, overlay.put(unmarked))
    if ours == base:
        return Replacement(path, entry, on_disk, theirs)
    if theirs == base:
        return Replacement(path, entry, on_disk, ours)
    return None


def save_files(store: ObjectStore, overlay: ObjectReader, files: Iterable[File | None]) -> None:
    """Copy the content of some files from an overlay into the store."""
    with StoreWriter(store) as writer:
        for oid in blobs_of(files):
            writer.put(overlay.blob(oid))
        writer.publish()


def _can_create_folder(worktree: Worktree, removed_paths: set[bytes], folder: bytes) -> bool:
    return worktree.is_free(folder) and not worktree.is_blocked(folder, removed_paths)


def _has_uncommitted_spelling(worktree: Worktree, cache: StatCache, folder: bytes) -> bool:
    """Return whether you renamed a folder, or one above it, as from `docs` to `Docs`.

    The disk can't have both, so the checkout would undo that. It may change a spelling that is
    committed, or that of a folder without files.
    """
    clash = worktree.clash(folder)
    if clash is None:
        return False
    if cache.holds_folder(clash.existing):
        return False
    return bool(worktree.all_files(clash.existing))


def _with_respelled(worktree: Worktree, differences: Sequence[Difference]) -> Iterator[Difference]:
    """Yield the differences. A new path gets the base of a removed one that is the same on disk.

    This happens if a commit changes only the Unicode composition of a name.
    """
    removed = {
        worktree.spelling(path): base for path, base, theirs in differences if theirs is None
    }
    for difference in differences:
        if removed and difference.before is None:
            yield difference._replace(before=removed.get(worktree.spelling(difference.path)))
        else:
            yield difference


def _would_overwrite(
    worktree: Worktree, cache: StatCache, paths: Sequence[bytes]
) -> WouldOverwrite:
    """Return the error for files in the way: edits to commit, or local-only files to move away."""
    is_local_only = local_only_test(worktree, cache)
    edited = [change.path for change in changes(worktree, cache) if not is_local_only(change.path)]
    paths = list(dict.fromkeys(worktree.on_disk(path) or path for path in paths))
    local_only = [
        path
        for path in paths
        if not any(is_within(edit, path) or is_within(path, edit) for edit in edited)
    ]
    if local_only:
        ignore = worktree_ignore(worktree)
        are_ignored = all(
            ignore.is_ignored(path, is_dir=worktree.is_folder(path)) for path in local_only
        )
        kind = "ignored files" if are_ignored else "files that you don't track"
        return WouldOverwrite(
            f"{kind} would be overwritten: {some_in_quotes(local_only, limit=10)}",
            hint="move them away, and try again",
        )
    # If your file `notes` is where `notes/monday` should go, it is `notes` that you have to move.
    yours = (next((edit for edit in edited if is_within(path, edit)), path) for path in paths)
    return changes_in_the_way(worktree, cache, list(dict.fromkeys(yours)))


def changes_in_the_way(
    worktree: Worktree, cache: StatCache, paths: Sequence[bytes]
) -> WouldOverwrite:
    """Return the error for uncommitted changes at `paths` that a command would overwrite.

    Its hint never offers `commit -A` or `stash -u`. They take all new files, and the working tree
    may be a home folder.
    """
    new = [path for path in paths if cache.get(path) is None]
    if any(file_has_markers(worktree, path) for path in paths):
        step = "finish your edits, remove the markers, commit"
    elif not new:
        step = "commit or stash them with `pyvcs commit -a` or `pyvcs stash`"
    else:
        paths = new  # Moving a tracked file away would only be another change.
        step = "move them away"
        # A first commit would start an unrelated history, and a folder may hold anything.
        if cache.commit is not None and not any(map(worktree.is_folder, new)):
            step += ", or commit only them with `pyvcs commit PATH`"
    return WouldOverwrite(
        f"uncommitted changes would be overwritten: {some_in_quotes(paths, limit=10)}",
        hint=f"{step}, and try again",
    )
