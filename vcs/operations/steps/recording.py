"""The steps that `commit` and `add` share when they record files of the working tree."""

import functools
from collections.abc import Collection, Iterable, Mapping

from pyvcs.conflicts.open_conflicts import (
    check_no_markers,
    check_no_markers_on_disk,
    conflicts_in_worktree,
)
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.names import moved_conflict_path, parse_conflict_name, subject_of
from pyvcs.objects.store.tree_files import Changes, File
from pyvcs.paths.path_text import path_argument, some_paths
from pyvcs.queries.renames import uncommitted_renames
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.stage import staged_files
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile, ChangeKind
from pyvcs.worktree.git_excludes import content_or_empty
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.ignore_rules import Ignore, local_excludes
from pyvcs.worktree.stat_cache import StatCache
from pyvcs.worktree.unwanted_files import new_secrets
from pyvcs.worktree.worktree import Worktree, WorktreeEntry
lazy from pyvcs.conflicts.planned_files import PlannedFiles
lazy from pyvcs.merge.tree.renames.detect import detect_renames
lazy from pyvcs.worktree.filtered_content import HOW_TO_GO_ON, returned_texts

type Contents = Mapping[bytes, WorktreeEntry | File | bytes | None]
"""What to record, by path: a file of the working tree, other content, or None for a deletion."""


def warn_of_secrets(replica: Replica, scan: WorktreeScan, changes: list[ChangedFile]) -> None:
    """Warn about new files that look like secrets or were ignored, but were forced or listed.

    Listing a file is not always deliberate: the shell does it for `pyvcs commit *.pem`.
    """
    confirmed = scan.skips.named | scan.forced
    relevant = [change for change in changes if change.path in confirmed or not change.found]
    if secrets := new_secrets(scan.worktree, scan.cache, relevant):
        names = some_paths(secrets)
        replica.warn(f"this may publish passwords or private keys: {names}")
    new = (change.path for change in changes if change.before is None)
    if released := [path for path in new if scan.skips.is_released(path)]:
        replica.warn(f"this may publish files that were ignored: {some_paths(released)}")


def ignored_additions(replica: Replica, files: Iterable[bytes]) -> set[bytes]:
    """Return those `files` that are not committed, and that you mean to ignore.

    Unlike a scan, this follows an ignore file that is a symlink.
    """
    store, head, worktree = replica.store, replica.refs.position.commit, replica.worktree
    ignore = Ignore(
        lambda path: content_or_empty(worktree.absolute(path)), lambda: local_excludes(worktree)
    )
    ignored = ignore.ignored_files(files)
    return {path for path in ignored if not base_file(store, head, {}, subject_of(path))}


def check_no_filtered_text(replica: Replica, changes: Collection[ChangedFile]) -> None:
    """Raise Refused if a change brings back a text that a filter has removed."""
    if not (filters := replica.filters(replica.refs.position.commit)):
        return
    if names := some_paths(returned_texts(replica.store, filters, replica.worktree, changes)):
        raise Refused(f"a text that a filter has removed is back in {names}", hint=HOW_TO_GO_ON)


def check_no_markers_left(replica: Replica, contents: Contents, worktree: Worktree) -> None:
    """Raise Refused if the content to record for a file still has its conflict markers."""
    for path, content in contents.items():
        if isinstance(content, bytes):
            check_no_markers(replica, path, content)
        elif isinstance(content, WorktreeEntry):
            check_no_markers_on_disk(replica, worktree, content)


def check_not_stale(
    replica: Replica, contents: Contents, outcome: str, confirmed: Collection[bytes] = ()
) -> None:
    """Raise Refused if a file looks as if it was saved from a copy that lacks what has arrived.

    Call this before edits leave the checked out commit, for nothing can tell afterwards.
    """
    stale = _stale_saves(replica, contents)
    if paths := sorted(stale.keys() - confirmed):
        names = " ".join(map(path_argument, paths))
        shown = " ".join(map(path_argument, sorted({*paths, *(stale[path] for path in paths)})))
        raise Refused(
            f"{outcome}, because {_lacks_arrival(paths)}",
            hint=f"`pyvcs diff HEAD -- {shown}` shows what you would undo; put that back,"
            f" or run `pyvcs add {names}` if you mean to drop it",
            python='put these changes back, or drop them with `paths=[".", PATH]`',
        )


def confirm_stale_saves(replica: Replica, scan: WorktreeScan, named: Collection[bytes]) -> None:
    """Let commits take the `named` files although they are stale, and warn of that."""
    saves: dict[bytes, WorktreeEntry | None]
    saves = {path: entry for path in named if (entry := scan.worktree.look(path))}
    for path in (*scan.changes, *staged_files(replica.store, replica.refs)) if saves else ():
        if not (parse_conflict_name(path) or scan.worktree.look(path)):
            saves[path] = None  # A named file may have been renamed from there.
    if stale := _stale_saves(replica, saves):
        replica.arrivals().forget(stale.values())
        replica.warn(_lacks_arrival(sorted(stale)))


def _stale_saves(replica: Replica, saves: Contents) -> dict[bytes, bytes]:
    """Return the committed path of each stale save, by the path that it has now."""
    renames = functools.cache(
        lambda: uncommitted_renames(replica, _added_and_deleted(replica, saves))
    )
    stale = replica.arrivals().stale_saves(saves, renames)
    return {path: renames().get(path, path) for path in stale}


def _added_and_deleted(replica: Replica, saves: Contents) -> list[ChangedFile]:
    refs, changes = replica.refs, []
    for path, save in saves.items():
        before = base_file(replica.store, refs.position.commit, refs.held, path)
        if before and save is None:
            changes.append(ChangedFile(path, ChangeKind.DELETED, before, None))
        elif not before and (entry := replica.worktree.look(path)):
            changes.append(ChangedFile(path, ChangeKind.ADDED, None, entry))
    return changes


def _lacks_arrival(paths: Collection[bytes]) -> str:
    return (
        f"your save of {some_paths(paths)} undoes the changes that had last arrived there,"
        " as if your editor had an old copy"
    )


def update_cache(cache: StatCache, recorded: Mapping[bytes, object], files: Changes) -> None:
    """Update the stat cache for files that were just committed or staged.

    Size and timestamps are cached only for files whose recorded content was read from disk.
    """
    for path, source in recorded.items():
        file = files[path]
        if file is None:
            cache.remove(path)
        else:
            cache.put(path, file, source.stat if isinstance(source, WorktreeEntry) else None)


def follow_renames(replica: Replica, scan: WorktreeScan, changes: Iterable[ChangedFile]) -> Changes:
    """Plan to move the conflict files of each renamed file, so that they stay beside it.

    Returns {new path: file, old path: None} for each one. If the new name answers a conflict, its
    file is only removed. The working tree is not changed, but blobs may be stored, so the caller
    must hold the repository lock.
    """
    ordinary = [change for change in changes if not parse_conflict_name(change.path)]
    ordinary.sort(key=lambda change: change.path)
    deleted = {
        change.path: change.before for change in ordinary if change.before and not change.found
    }
    new_paths = [change.path for change in ordinary if change.before is None]
    if not (deleted and new_paths):
        return {}
    conflicts = conflicts_in_worktree(scan)
    left_behind = {conflict.file: conflict for conflict in conflicts if conflict.path in deleted}
    answered: dict[bytes, File | None] = {  # These have come along, as with their folder.
        conflict.file: None
        for conflict in conflicts
        if conflict.hunk.is_answered_by_path(conflict.path) and conflict.path in new_paths
    }
    if not left_behind:
        return answered
    files = PlannedFiles(replica)
    added = {path: file for path in new_paths if (file := files.file(path))}
    moves = {old: new for new, old in detect_renames(replica.store, deleted, added).items()}
    for path, conflict in sorted(left_behind.items()):
        target = moved_conflict_path(path, moves)
        if target and conflict.hunk.is_answered_by_path(moves[conflict.path]):
            files.changes[path] = None
        elif target and not files.below(target) and (file := files.file(path)):
            files.changes[target] = file
            files.changes[path] = None
    return files.changes | answered
