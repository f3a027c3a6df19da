"""Remove files, or stop tracking them: `pyvcs rm`. Uncommitted edits are never lost."""

import os
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from pyvcs.arguments import FilePath
from pyvcs.conflicts.open_conflicts import conflicts_about, conflicts_in_worktree, open_conflicts
from pyvcs.conflicts.returned_files import returned_files
from pyvcs.errors import PyvcsError, Refused, WouldOverwrite
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.commit import CommitOptions, commit
from pyvcs.operations.restore import Restored, describe_replaced
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.operations.steps.recording import Contents
from pyvcs.operations.update_files.update_worktree import (
    UP_TO_DATE,
    UpdateResult,
    update_worktree,
    waiting_conflicts,
)
from pyvcs.paths.path_text import in_quotes, path_argument, printable, quoted_path, some_of
from pyvcs.paths.tree_paths import folders_above, is_selected
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import LoggedCommand, command_text
from pyvcs.refs.stage import staged_files, with_staged
from pyvcs.replica import Replica
from pyvcs.state.watcher import is_watched
from pyvcs.transaction import transaction
from pyvcs.worktree.ignore_rules import Ignore, committed_ignore, worktree_ignore
from pyvcs.worktree.local_deletions import is_ignored_only_here
from pyvcs.worktree.skipped import how_to_ignore
from pyvcs.worktree.worktree import Worktree


def remove(
    replica: Replica, paths: Iterable[FilePath], *, recursive: bool = False, force: bool = False
) -> list[Restored]:
    """Delete tracked files and stage their removal, like `git rm`. Return the removed files.

    A folder requires `recursive`, and untracked files in it are kept. `undo` restores the files.

    Raises PathUnknown if a path is not tracked, and WouldOverwrite if a file has uncommitted
    changes. Nothing is removed in either case. With `force`, the changes are saved as blobs
    instead. Raises Refused if a newer version of a file is waiting to be written.
    """
    selected = replica.paths(paths)
    with transaction(replica, "rm") as tx:
        refs = tx.refs
        scan = WorktreeScan(replica, refs.index)
        wanted = set(chain(*_files_to_remove(scan, selected, recursive=recursive).values()))
        edited = set(filter(scan.is_edited, wanted))
        edited.update(
            filter(scan.worktree.look, wanted.intersection(staged_files(replica.store, refs)))
        )
        if edited and not force:
            names = ", ".join(map(in_quotes, sorted(edited)))
            raise WouldOverwrite(
                f"uncommitted edits would be lost: {names}",
                hint="commit them first with `pyvcs commit PATH`,"
                " or use `pyvcs rm --force`, which saves them to the store",
            )
        files = dict.fromkeys(sorted(wanted))
        update = replica.planner.plan_overwrite(refs.position.commit, files, discards=files)
        staged = dict.fromkeys(without_local_deletions(scan, files))
        tx.commit(with_staged(replica.store, refs, staged), command_text("rm", selected), update)
    return describe_replaced(scan, update.old_files, files)


def without_local_deletions(scan: WorktreeScan, paths: Iterable[bytes]) -> list[bytes]:
    """Return `paths` without the files that are ignored only on this machine.

    Staging their removal would delete them for everyone else; see worktree/local_deletions.py.
    """
    here = worktree_ignore(scan.worktree)
    shared = committed_ignore(scan.store, scan.cache.commit)
    return [
        path
        for path in paths
        if not is_ignored_only_here(path, scan.skips, here=here, shared=shared)
    ]


def stage_removal(replica: Replica, paths: Sequence[bytes], *, recursive: bool) -> list[bytes]:
    """Stage the removal of the files at `paths`, but keep them on disk. Return them."""
    with transaction(replica, "rm") as tx:
        scan = WorktreeScan(replica, tx.refs.index)
        files = list(chain(*_files_to_untrack(scan, paths, recursive=recursive).values()))
        refs = with_staged(replica.store, tx.refs, dict.fromkeys(files))
        tx.commit(refs, command_text("rm --cached", paths))
    return files


def must_untrack_now(replica: Replica, paths: Sequence[bytes]) -> bool:
    """Return whether `rm --cached` must commit the removal at once, instead of staging it.

    Staging is not enough in a folder that uses `pyvcs watch`, which ignores the staging area. Nor
    is it enough if a file has a conflict, or if a merge has brought back an ignored file.
    """
    if replica.is_in_pre_commit:  # The commit that is under way takes the removal.
        return False
    commit = replica.refs.position.commit
    return bool(
        is_watched(replica.backend)
        or any(is_selected(path, paths) for path in returned_files(replica))
        or (commit and conflicts_about(replica.store, commit, paths))
        or waiting_conflicts(replica, paths)
        or open_conflicts(replica, paths=paths, with_pointers=False)
    )


@dataclass(frozen=True, slots=True)
class Untracked:
    """The result of `untrack`: the new commit, and any resulting update of the working tree."""

    commit: Oid
    update: UpdateResult = UP_TO_DATE


def untrack(replica: Replica, paths: Iterable[FilePath], *, recursive: bool = False) -> Untracked:
    """Commit the removal of the files at `paths`, but keep them on disk.

    Any conflicts in these files are resolved, without changing the files' contents.

    The files must be covered by a committed ignore rule. Otherwise, other replicas would delete
    their copies, and the next commit would add the files again. Raises Refused if there is no such
    rule, or during a merge.
    """
    replica.refs.check_not_merging()
    selected = replica.paths(paths)
    message = f"Stop tracking {some_of([quoted_path(path or b'.') for path in selected])}"
    scan = WorktreeScan(replica, replica.refs.position.commit)
    conflict_files = {
        conflict.file
        for conflict in conflicts_in_worktree(scan, with_pointers=False)
        if is_selected(conflict.path, selected)
    }
    uncommitted = set(filter(scan.is_edited, conflict_files))
    with replica.ref_store.one_command():
        has_returned = any(is_selected(path, selected) for path in returned_files(replica))
        if has_returned or waiting_conflicts(replica, selected):
            untracked = _untrack_at_tip(replica, message, selected, recursive=recursive)
        else:
            untracked = _untrack_here(replica, message, selected, recursive=recursive)
        _remove_conflict_files(replica, conflict_files, uncommitted)
    return untracked


def _untrack_here(
    replica: Replica, message: str, paths: Collection[bytes], *, recursive: bool
) -> Untracked:
    """Stop tracking `paths` with a new commit on top of HEAD."""

    def only_removals(_changes: object) -> Contents:
        scan = WorktreeScan(replica, replica.refs.position.commit)
        files = _files_to_untrack(scan, paths, recursive=recursive)
        removals = _checked_removals(replica, scan.cache.commit, files)
        conflict_files = [file for file in scan.committed(b"") if subject_of(file) in removals]
        return removals | dict.fromkeys(conflict_files)

    options = CommitOptions(choose=only_removals, skip_unconfirmed=True)
    return Untracked(commit(replica, options, lambda _plan: message))


def _untrack_at_tip(
    replica: Replica, message: str, paths: Collection[bytes], *, recursive: bool
) -> Untracked:
    """Stop tracking `paths` with a new commit on the branch's tip, and update the working tree.

    This is used when a removal on top of HEAD would conflict with newer commits on the branch.
    """

    tip = replica.refs.current_tip
    assert tip is not None
    tracked = [change.path for change in commit_differences(replica.store, None, tip)]
    subjects = sorted({subject_of(file) for file in tracked})
    files = _by_path(subjects, paths, unknown_path, recursive=recursive)
    removals = _checked_removals(replica, tip, files)
    with_conflict_files = {file: None for file in tracked if subject_of(file) in removals}
    with transaction(replica, "rm") as tx:
        edit = NewEdit(message, with_conflict_files, onto=tip)
        oid = commit_one(replica, tx, edit, command=LoggedCommand("rm --cached"))
    return Untracked(oid, update_worktree(replica))


def _remove_conflict_files(
    replica: Replica, paths: Collection[bytes], uncommitted: Collection[bytes]
) -> None:
    """Delete the conflict files at `paths` from the working tree.

    Those in `uncommitted` may contain the only copy of an edit, so the user is told where they were
    saved.
    """
    if paths := [path for path in sorted(paths) if replica.worktree.look(path)]:
        with transaction(replica, "rm") as tx:
            update = replica.planner.plan_overwrite(tx.refs.position.commit, dict.fromkeys(paths))
            edits = [file for file in update.replacements if file.path in uncommitted]
            tx.commit(tx.refs, command_text("rm", paths), replace(update, displaced=edits))


def _checked_removals(
    replica: Replica, commit: Oid | None, files: Mapping[bytes, list[bytes]]
) -> dict[bytes, None]:
    """Return {file: None} for the files to untrack. Raises Refused unless `commit` ignores them.

    `files` maps each path that the user gave to the files at or below it.
    """
    removals = {file: None for below in files.values() for file in below}
    # An ignore file that is removed, too, protects nothing.
    shared = committed_ignore(replica.store, commit, removals)
    for path, below in files.items():
        _check_can_untrack(replica.worktree, shared, path, below)
    return removals


def _check_can_untrack(
    worktree: Worktree, shared: Ignore, path: bytes, files: Collection[bytes]
) -> None:
    """Raise Refused unless the committed ignore rules, `shared`, cover all `files`.

    Without such a rule, other replicas would delete their copies. `path` is used for the hint.
    """
    for file in files:
        if shared.is_ignored(file, is_dir=False):
            continue
        folder, _, name = (path or file).rpartition(b"/")
        line = "/" + re.sub(r"[*?\[\\]| $", r"\\\g<0>", printable(os.fsdecode(name)))
        ignore_file = worktree.ignore_file(folder)
        raise Refused(
            f"no committed rule ignores {in_quotes(file)}, so other machines would delete it",
            hint=f"add the line `{line}` to {in_quotes(ignore_file)},"
            f" run `pyvcs commit {path_argument(ignore_file)}`, and try again",
        )


def _files_to_remove(
    scan: WorktreeScan, paths: Collection[bytes], *, recursive: bool
) -> dict[bytes, list[bytes]]:
    """Return the tracked files at or below each path. A folder requires `recursive`."""
    return _by_path(scan.committed(*paths), paths, scan.unknown, recursive=recursive)


def _files_to_untrack(
    scan: WorktreeScan, paths: Collection[bytes], *, recursive: bool
) -> dict[bytes, list[bytes]]:
    """Do the same for files that you want to keep, so no hint may advise deleting them."""
    try:
        return _files_to_remove(scan, paths, recursive=recursive)
    except WouldOverwrite as error:
        error.set_hint(f"to keep it out of commits, {how_to_ignore(scan.worktree.ignore_file())}")
        raise


def _by_path(
    files: Iterable[bytes],
    paths: Collection[bytes],
    unknown: Callable[[bytes], PyvcsError],
    *,
    recursive: bool,
) -> dict[bytes, list[bytes]]:
    """Return the files that each path selects. Raises the `unknown` error if there are none."""
    selected: dict[bytes, list[bytes]] = {path: [] for path in paths}
    for file in files:
        for path in selected.keys() & (file, *folders_above(file)):
            selected[path].append(file)
    for path, below in selected.items():
        if not below:
            raise unknown(path)
        if path not in below and not recursive:
            what = in_quotes(path) if path else "the working tree"
            raise Refused(f"{what} is a folder", hint="add `-r` to include the files in it")
    return selected
