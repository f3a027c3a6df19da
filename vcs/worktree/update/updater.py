"""Update the files of the working tree. Every command does it here, through a transaction.

Idea.        Plan first, and refuse before anything changes. Write all new files beside their
             paths, and flush them. Record the old and new files in a journal. Then rename each new
             file to its path, if the old one hasn't changed since it was read. If the refs are not
             updated afterwards, because of an error or a crash, the journal restores the old files.
Invariant.   The content of an old file is in the store before it is replaced. Each file is either
             the old or the new one, also after a power failure. A file that can't be restored
             stays new, and the operation log keeps its old version.

`plan_update.py` makes the plans, `replace_files.py` has the system calls, and `roll_back.py`
restores the files that `journal.py` lists.
"""

import os
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from stat import S_IROTH

from pyvcs.errors import WouldOverwrite
from pyvcs.history.commit_history import CommitHistory
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.progress import Progress, Warn
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.objects.tree import check_name
from pyvcs.paths.path_text import in_quotes, some_in_quotes, some_of
from pyvcs.paths.tree_paths import base_name, folders_above, path_prefixes
from pyvcs.refs.operation_log import FileChanges, LoggedOperation
from pyvcs.refs.ref import Refs
from pyvcs.state.remote_state import recorded_heads
from pyvcs.worktree.changes import changes, edited_paths
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.git_excludes import settings_paths
from pyvcs.worktree.ignore_rules import (
    IGNORE_FILES,
    is_ignored_edit,
    local_excludes,
    worktree_ignore,
)
from pyvcs.worktree.obstacles import entered_repositories, is_open_database
from pyvcs.worktree.private_files import LastPermissions
from pyvcs.worktree.stat_cache import StatCache, is_racy
from pyvcs.worktree.update.journal import read_journal, remove_journal, write_journal
from pyvcs.worktree.update.move_paths import Moves, backwards, carry, move_paths
from pyvcs.worktree.update.permissions import steps_between
from pyvcs.worktree.update.plan_checkout import CheckoutPlan
from pyvcs.worktree.update.plan_update import UpdatePlan, UpdatePlanner
from pyvcs.worktree.update.replace_files import FileWriter, updated_files
from pyvcs.worktree.update.roll_back import roll_back
from pyvcs.worktree.update.temporary_files import remove_temporary_files
from pyvcs.worktree.update.updated_files import UpdatedFiles
from pyvcs.worktree.worktree import FileStat, Worktree, entry_of_stat, file_mode
from pyvcs.worktree.writers import Writers
lazy from pyvcs.worktree.update.check_edits import failed_check_warnings

type OnStaged = Callable[[Mapping[tuple[bytes, str], bytes]], None]
"""Gets the temporary file of each path and hex id that an update is about to put in place."""


class WorktreeUpdater:
    """Applies the plans of its `planner` to one working tree, completely or not at all.

    It calls `warn` with what a person should know, such as files that the disk can't store.
    """

    def __init__(
        self,
        store: ObjectStore,
        worktree: Worktree,
        stat_cache: Callable[[Oid | None], StatCache],
        history: Callable[[], CommitHistory],
        refs: Callable[[], Refs],
        log: Callable[[], Iterable[LoggedOperation]],
        progress: Progress,
        warn: Warn,
        on_staged: OnStaged | None,
    ) -> None:
        self.planner = UpdatePlanner(store, worktree, stat_cache, history, log)
        self._store = store
        self._worktree = worktree
        self._history = history
        self._refs = refs
        self._progress = progress
        self._warn = warn
        self._on_staged = on_staged
        self._published_ns = 0  # when other programs could first see the new files

    @contextmanager
    def applying(
        self,
        plan: UpdatePlan,
        last_operation: Callable[[], int],
        log: Callable[[FileChanges], object],
    ) -> Iterator[UpdatedFiles]:
        """Change the files, and roll them back if the block fails before it has changed the refs.

        `last_operation` returns the number of the operation that made the current refs. It is
        called again after an error, to find out whether they changed. For `log`, see `recover`.

        Raises WouldOverwrite if an edit, a directory or a file in use is in the way, and
        ChangedWhileRead if a file has changed since it was planned. Raises InvalidObject if a file
        would get a name that no commit can have, such as `.pyvcs`.
        """
        _check_names(plan)
        self._check_not_in_use(plan)
        if plan.checkout is not None:
            plan.checkout.check_not_blocked(self._worktree)
            plan.checkout.save_merged_edits(self._store)
            self._worktree.arriving = plan.checkout.commit
        skips = self._record_ignored(plan)
        writer = FileWriter(self._store, self._worktree)
        updated = updated_files(self._store, plan.replacements)
        try:
            self._write_files(plan, updated, writer, last_operation())
            yield updated
        except BaseException:
            self.recover(last_operation(), log, writer.untouched)
            raise
        remove_journal(self._store)
        if skips is not None:
            with suppress(OSError):  # The update is done, and the next commit releases them, too.
                skips.release_after_update()
        self._warn_of_displaced_edits(plan)
        self._warn_of_disk_limits(plan)
        self._warn_of_failed_checks(plan)
        if plan.checkout is not None:
            self._warn_of_removed_markers(plan.checkout)
            self._save_stat_cache(plan.checkout, updated, writer.stats)

    def recover(
        self,
        last_operation: int,
        log: Callable[[FileChanges], object],
        untouched: Collection[bytes] = (),
    ) -> None:
        """Roll back an update that failed or was killed, and remove its journal.

        `log` must record the `Leftovers` in the operation log. `untouched` are paths that the
        update is known not to have written, so whatever they have now is somebody's own work.
        """
        remove_temporary_files(self._store.backend, self._worktree)
        journal = read_journal(self._store)
        # No file changes before the journal is complete. And once the refs have changed, the new
        # files are the right ones.
        if journal is not None and journal.last_operation == last_operation:
            # An editor may save exactly the content that we were about to write, which makes the
            # update fail. That file looks as if we had written it, but it must not go back.
            files = [file for file in journal.files if file.path not in untouched]
            journal = replace(journal, files=files)
            leftovers = roll_back(self._store, self._worktree, journal, self._record_ignored)
            self._carry(backwards(journal.carried))
            if versions := leftovers.merged | leftovers.stayed:
                log(versions)
            if leftovers.stayed:
                names = some_in_quotes(leftovers.stayed)
                self._warn(
                    f"could not put back {names} after an interrupted command;"
                    " `pyvcs op log` lists it as 'interrupted', and undoing that tries again"
                )
        remove_journal(self._store)

    def _check_not_in_use(self, plan: UpdatePlan) -> None:
        writers = Writers()
        for path, entry, before, after in plan.replacements:
            if entry is None or before == after:
                continue
            if is_open_database(self._worktree, path):
                raise WouldOverwrite(
                    f"{in_quotes(path)} can't be replaced, because this database is open",
                    hint="close its program (after a crash, open it once more), and try again",
                )
            # A moved file stays the same file, so its program can go on writing.
            if not plan.moves and writers.have_open(self._worktree.absolute(path)):
                raise WouldOverwrite(
                    f"{in_quotes(path)} can't be replaced, because a program has it open for"
                    " writing, and its later writes would be lost",
                    hint="close that program, and try again",
                )

    def _record_ignored(self, plan: UpdatePlan) -> SkipTracker | None:
        """Record the paths that this update may stop ignoring, so that commits skip them."""
        if not plan.replacements:
            return None
        backend = self._store.backend
        tracked = StatCache.load(backend) if plan.checkout is None else plan.checkout.cache
        return _record_paths_at_risk(self._worktree, tracked, plan)

    def _write_files(
        self, plan: UpdatePlan, updated: UpdatedFiles, writer: FileWriter, last_operation: int
    ) -> None:
        """Write the journal, and then change the files."""
        removed = (file.path for file in plan.replacements if file.found and file.after is None)
        LastPermissions(self._worktree).record_removed(removed)
        writer.permissions.follow_commits(self._store, self._steps_to_sources(plan))
        if not plan.replacements:
            return
        if plan.moves:
            write_journal(
                self._store, self._worktree, plan.replacements, last_operation, plan.carried
            )
            move_paths(self._worktree, plan.moves)
            if plan.removed:
                with writer:
                    writer.put_all(plan.removed)
            return
        with writer:
            writer.stage(plan.replacements, updated, self._progress)
            if self._on_staged:
                self._on_staged(writer.temporary_files(plan.replacements))
            write_journal(
                self._store, self._worktree, plan.replacements, last_operation, plan.carried
            )
            self._carry(plan.carried)
            self._published_ns = time.time_ns()
            writer.put_all(plan.replacements)

    def _steps_to_sources(self, plan: UpdatePlan) -> Iterator[list[Difference]]:
        """Yield the way through the history to the commits that the new files come from.

        A plan doesn't say where `restore` or a conflict has found a file. It may be any branch.
        """
        created = [file.path for file in plan.replacements if file.is_creation]
        checkout = plan.checkout
        if checkout and checkout.cache.commit and checkout.commit:
            old, new = [checkout.cache.commit], [checkout.commit]
            yield from steps_between(self._store, self._history(), old, new)
        if created and (checkout is None or any(map(parse_conflict_name, created))):
            refs = self._refs()
            current = list(filter(None, [refs.position.commit]))
            fetched = filter(self._store.has, recorded_heads(self._store.backend))
            heads = {*current, *refs.tips.values(), *fetched}
            yield from steps_between(self._store, self._history(), current, heads)

    def _carry(self, moves: Moves) -> None:
        if stayed := carry(self._worktree, moves):
            self._warn(f"could not move {some_in_quotes(stayed)} along with its folder")

    def _save_stat_cache(
        self, checkout: CheckoutPlan, updated: UpdatedFiles, written: Mapping[bytes, FileStat]
    ) -> None:
        """Turn the stat cache of the old commit into that of the new one, and save it."""
        cache = checkout.cache
        for replacement, committed in checkout.steps:
            path, entry, before, after = replacement
            if committed is None:
                cache.remove(path)
            elif entry is not None and before == after == committed:
                cache.put(path, committed, entry.stat)
            elif after == committed and path in written:
                known_ns = cache.begun if path in updated.moved else self._published_ns
                stat = self._lasting_stat(path, committed, written[path], known_ns)
                cache.put(path, committed, stat, is_safe=True)
            else:
                cache.put(path, committed, None)
        cache.commit = checkout.commit
        cache.held = checkout.held
        cache.left_out = checkout.left_out
        cache.changed = True
        cache.save(self._store.backend)

    def _lasting_stat(
        self, path: bytes, file: File, old: FileStat, known_ns: int
    ) -> FileStat | None:
        """Return the stat of a new file, if every edit since `known_ns` would have changed it.

        Renaming it has changed the `old` stat. But an edit also changes the date of the file.
        """
        if is_racy(old.modified, known_ns):
            return None
        with suppress(OSError):
            status = os.lstat(self._worktree.absolute(path))
            entry = entry_of_stat(path, status)
            # A scan has to meet a private file, to remember its permissions.
            if entry and entry.mode is file.mode and status.st_mode & S_IROTH:
                return entry.stat if entry.stat._replace(changed=old.changed) == old else None
        return None

    def _warn_of_displaced_edits(self, plan: UpdatePlan) -> None:
        for path, _, edit, after in plan.displaced:
            assert edit is not None
            verb = "removed" if after is None else "replaced"
            self._warn(f"{verb} {in_quotes(path)} (your edits: pyvcs cat {edit.oid.short()})")

    def _warn_of_disk_limits(self, plan: UpdatePlan) -> None:
        """Name the new files that the disk can't store as they are."""
        created = {file.path: file.after for file in plan.replacements if file.is_creation}
        reasons = self._worktree.refused
        refused = [path for path in reasons if path in created]
        if plan.checkout is not None:
            # Those of the old commit were named when that was checked out.
            refused = [path for path in refused if plan.checkout.cache.get(path) is None]
        if refused:
            names = some_of([f"{in_quotes(path)} ({reasons[path]})" for path in refused])
            self._warn(f"this disk can't store {names}: left out here, but kept in commits")
        links = [path for path, file in created.items() if file_mode(file) is Mode.SYMLINK]
        if links and not self._worktree.has_symlinks:
            names = some_in_quotes(links)
            self._warn(f"this disk has no symlinks: wrote the target of {names} into a plain file")

    def _warn_of_failed_checks(self, plan: UpdatePlan) -> None:
        if plan.merges:  # Most updates needn't load the checks.
            for warning in failed_check_warnings(self._store, plan.merges):
                self._warn(warning)

    def _warn_of_removed_markers(self, checkout: CheckoutPlan) -> None:
        if checkout.unmarked_paths:
            names = some_in_quotes(checkout.unmarked_paths)
            self._warn(
                f"took the markers out of {names}; for a conflict that is still open,"
                " `pyvcs resolve FILE --edit` writes them again"
            )


def _record_paths_at_risk(
    worktree: Worktree, tracked: StatCache, plan: UpdatePlan
) -> SkipTracker | None:
    """Record all that an update may stop ignoring, before it changes a file.

    If a colleague renames a folder, its ignore file moves, but your ignored password file stays.
    A nested git repository is at risk, too, when a committed file arrives in its top folder.

    Afterwards, call `release_after_update` on the result. It is None if nothing is at risk.
    If the update fails, the next commit releases what is still ignored.
    """
    written = (file.path for file in plan.replacements if file.after is not None)
    at_risk = entered_repositories(worktree, tracked, written)
    at_risk.update(plan.checkout.untracked_paths if plan.checkout else ())
    may_change_rules = bool(plan.moves or plan.carried) or _writes_ignore_file(worktree, plan)
    moved_edits = _new_paths_of_private_edits(worktree, plan)
    if not (at_risk or may_change_rules or moved_edits):
        return None
    skips = SkipTracker(worktree)
    for path in moved_edits:
        skips.hold_edit(path)
    if may_change_rules or moved_edits:
        found = changes(Worktree(worktree.root, worktree.repository_folder), tracked, skips)
        ignore = worktree_ignore(worktree)
        deleted = (change.path for change in found if change.found is None)
        # This records more than needed, since `local_deletions` asks the shared rules later.
        skips.deletions = {path for path in deleted if ignore.is_ignored(path, is_dir=False)}
        for path in edited_paths(tracked, found):
            if is_ignored_edit(worktree, ignore, path):
                skips.hold_edit(subject_of(path))
        skips.save()
        noted = skips.noted
        at_risk |= noted | _moved(noted, [*plan.moves, *plan.carried])
        at_risk |= {new for old, new in plan.carried if not noted.isdisjoint(folders_above(old))}
    skips.keep_out(at_risk)
    return skips


def _new_paths_of_private_edits(worktree: Worktree, plan: UpdatePlan) -> set[bytes]:
    """Return the paths to which an incoming rename may move an edit that a watcher skips.

    The merge doesn't say which edit has moved where, so all that move in this update count.
    """
    if plan.checkout is None:
        return set()
    merged = plan.checkout.merged_edits
    old = {subject_of(path) for path, (before, after) in merged.items() if before and not after}
    new = {subject_of(path) for path, (before, after) in merged.items() if after and not before}
    if not (old and new):
        return set()
    ignore, skips = worktree_ignore(worktree), SkipTracker(worktree)
    if not any(is_ignored_edit(worktree, ignore, path) or skips.holds_edit(path) for path in old):
        return set()
    return {path for path in new if worktree.look(path) is None}


def _writes_ignore_file(worktree: Worktree, plan: UpdatePlan) -> bool:
    # A repository of dotfiles may track an excludes file under any name, or git's setting for it.
    local_paths = {*map(os.path.realpath, local_excludes(worktree)), *settings_paths(worktree.root)}
    names = {*IGNORE_FILES, *map(os.path.basename, local_paths)}
    return any(base_name(file.path) in names for file in plan.replacements)


def _moved(paths: Iterable[bytes], moves: Sequence[tuple[bytes, bytes]]) -> set[bytes]:
    """Return the new names of those paths that move."""
    targets = dict(moves)
    return {
        targets[source] + path.removeprefix(source)
        for path in paths
        for source in path_prefixes(path)
        if source in targets
    }


def _check_names(plan: UpdatePlan) -> None:
    """Check the paths to write here, since not all of them come from trees, which are checked."""
    # A peer's conflict file can name a path in `.pyvcs`, and taking that side would write there.
    paths = [file.path for file in plan.replacements if file.after is not None]
    for name in sorted({name for path in paths for name in path.split(b"/")}):
        check_name(name)
