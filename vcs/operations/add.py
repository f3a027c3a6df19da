"""Stage and unstage changes: `add` and `reset PATH`. refs/stage.py has the staging area itself."""

import os
from collections.abc import Callable, Collection, Sequence

from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.conflicts.removed_markers import edited_conflicts
from pyvcs.conflicts.stop import conflicts_of_merge
from pyvcs.errors import PathUnknown, Refused, Usage
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.reset import check_tracks_no_local_only
from pyvcs.operations.steps.commit_selection import (
    changes_at,
    check_confirmed,
    check_no_new_conflict,
    narrowed,
    tracked_changes,
    unconfirmed_paths,
)
from pyvcs.operations.steps.new_commit import store_files
from pyvcs.operations.steps.recording import (
    Contents,
    check_no_filtered_text,
    check_no_markers_left,
    confirm_stale_saves,
    follow_renames,
    ignored_additions,
    update_cache,
    warn_of_secrets,
)
from pyvcs.operations.watched.accepted_links import held_behind_links
from pyvcs.operations.watched.released_paths import record_release, related_names
from pyvcs.paths.path_text import in_quotes, some_in_quotes, some_paths
from pyvcs.paths.tree_paths import is_selected, path_prefixes, with_folders
from pyvcs.queries.commit_files import find_entry
from pyvcs.queries.pathspec import parse_pathspec
from pyvcs.queries.patterns import expand_to_record, expand_tracked, expanded_by_shell
from pyvcs.queries.revision import resolve_commit
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import command_text
from pyvcs.refs.stage import staged_files, with_staged
from pyvcs.replica import Replica
from pyvcs.state.programs import hook_variable
from pyvcs.state.watcher import WATCHER, is_watched
from pyvcs.transaction import recover_checkout, transaction
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.skip_record import record_forced
from pyvcs.worktree.skipped import skipped_summaries
lazy from pyvcs.operations.commit import commit_worktree
lazy from pyvcs.operations.resolve.in_worktree import resolve


def add(
    replica: Replica,
    paths: Sequence[bytes],
    *,
    new_files: bool = True,
    force: bool = False,
    choose: Callable[[list[ChangedFile]], Contents] | None = None,
    only_values: bool = False,
) -> Sequence[OpenConflict]:
    """Stage the changes at or below `paths`, and return the conflicts this marks as resolved.

    `force` also stages ignored files listed in `paths`, and new files that normally need
    confirmation, such as private keys. The `choose` callback can select parts of the changes, as in
    `git add -p`. In a watched folder, the watcher then sends the paths that it has held back.
    If it chooses `only_values`, the rest of a file is neither resolved nor released.

    Raises PathUnknown if a path doesn't exist or is ignored. The errors of `resolve` and
    `prepare_commit` can also occur.
    """
    recover_checkout(replica)
    typed = paths
    if force:
        _check_no_pattern(replica, typed)
    paths = expand_to_record(replica, typed, new_files=new_files)
    named = set(paths) - expanded_by_shell(replica, typed)
    forced = unconfirmed_paths(replica, paths, named) if force else {}
    scan = WorktreeScan(replica, replica.refs.index, named, forced)
    if not choose:  # A person may take minutes, and must get the version that was shown.
        scan.worktree.bytes_to_keep = 64 * 1024 * 1024
    # A formatter adds each file of the commit by name, but has decided none of their conflicts.
    decided = () if replica.is_in_pre_commit else typed
    in_conflict = _files_to_resolve(replica, scan, paths, named=decided)
    if only_values and in_conflict:
        raise Refused(
            f"you can't stage a part of {in_quotes(min(in_conflict))}, which is in conflict",
            hint="decide them with `pyvcs resolve --pointer` first",
        )
    seen = in_conflict | with_folders(scan.changes)
    unseen = [path for path in paths if path not in seen and not _is_tracked_or_empty(scan, path)]
    ignored = _ignored_files(scan, unseen, force=force)
    if only_values and ignored:
        raise Usage(
            f"only one version has the file {in_quotes(min(ignored))}, so you can't select a part",
            hint="leave out --pointer",
        )
    changes, skipped, _ = changes_at(replica, scan, paths)
    check_no_new_conflict(changes, resolved=in_conflict)
    if new_files:
        check_confirmed(replica, paths, named, skipped, staging=True)
        overridden = {path for file in ignored for path in path_prefixes(file)}
        not_staged = {path: reason for path, reason in skipped.items() if path not in overridden}
        for summary in skipped_summaries(not_staged):
            replica.warn(f"not staged: {summary}")
    if not (choose or replica.is_in_pre_commit):
        confirm_stale_saves(replica, scan, named.intersection(typed))
    with replica.ref_store.one_command(command_text("add", typed)):
        resolved: Sequence[OpenConflict] = ()
        if links := set(held_behind_links(scan, [change.path for change in changes]).values()):
            _commit_links(replica, links)
        if in_conflict:
            resolved = resolve(replica, *sorted(in_conflict)).done
        if links or in_conflict:
            scan = WorktreeScan(replica, replica.refs.index, named, forced)
            changes = changes_at(replica, scan, paths).changes
        if not new_files:
            tracked = tracked_changes(scan)
            changes = narrowed(
                changes, lambda path: path in tracked or scan.cache.tracks_subject_of(path)
            )
        contents = choose(changes) if choose else {each.path: each.found for each in changes}
        if not force:
            check_no_filtered_text(replica, [each for each in changes if each.path in contents])
        _stage_contents(replica, scan, {**contents, **ignored})
    if force:
        staged = (
            path for path in staged_files(replica.store, replica.refs) if is_selected(path, paths)
        )
        record_forced(replica.backend, ignored_additions(replica, staged))
    if not hook_variable("PYVCS_HOOK", replica.directory):
        _tell_watcher(replica, scan, releases=not only_values)
    return resolved


def _commit_links(replica: Replica, links: Collection[bytes]) -> None:
    """Commit the symlinks behind which newer files wait. Only a commit can move those aside."""
    commit_worktree(replica, f"Replace {some_paths(sorted(links))} by a symlink", links)


def _tell_watcher(replica: Replica, scan: WorktreeScan, *, releases: bool) -> None:
    """Release the named paths from the watcher's list. Warn if that was not your purpose."""
    skips, named = scan.skips, scan.skips.named if releases else ()
    needed_name = scan.overruled or skips.named_projects or any(map(skips.is_released, named))
    # An ordinary `add` in an ordinary repository writes no record.
    if needed_name or is_watched(replica.backend):
        record_release(replica, named)
        watcher = WATCHER.read(replica.backend)
        if watcher.commits and not (needed_name or related_names(named, watcher.skipped)):
            replica.warn("the watcher of this folder commits all changes, whether staged or not")


def _check_no_pattern(replica: Replica, paths: Sequence[bytes]) -> None:
    """Raise Usage for a pattern, which would miss the ignored files that `--force` is meant for."""
    for path in paths:
        if parse_pathspec(replica, [path]).patterns:
            raise Usage(
                f"--force needs the names of files, but {in_quotes(path)} is a pattern",
                hint="leave out the quotes, so that your shell expands it",
            )


def _files_to_resolve(
    replica: Replica, scan: WorktreeScan, paths: Sequence[bytes], *, named: Sequence[bytes]
) -> set[bytes]:
    """Return the conflicted files that `pyvcs add PATHS` should mark as resolved.

    A file listed explicitly always counts. Adding a folder resolves only the conflicts of the merge
    in progress, and those whose markers the user has removed. Other conflicts may have arrived
    through a sync, so the user may not have seen them yet.
    """
    files = {conflict.path for conflict in conflicts_in_worktree(scan, with_pointers=False)}
    edited = [conflict.path for conflict in edited_conflicts(replica, paths)]
    return files & {*conflicts_of_merge(replica, paths), *edited, *named}


def _is_tracked_or_empty(scan: WorktreeScan, path: bytes) -> bool:
    """Return whether `path` is or contains a tracked file, or is an empty folder."""
    if not path or scan.is_committed(path):
        return True
    return scan.worktree.is_folder(path) and not os.listdir(scan.worktree.absolute(path))


def _ignored_files(scan: WorktreeScan, paths: Sequence[bytes], *, force: bool) -> Contents:
    """Return the ignored files at `paths`, so that `add --force` can stage them.

    Raises PathUnknown if a path is not a file, or if `force` is false.
    """
    files = {}
    for path in paths:
        if scan.worktree.is_free(path):
            raise unknown_path(path)
        entry = scan.worktree.look(path)
        if entry is None or not force:
            raise PathUnknown(
                f"{in_quotes(path)} has no file to stage",
                hint="`pyvcs status --ignored` lists what is left out; -f adds an ignored file",
            )
        files[path] = scan.worktree.with_mode(entry, committed=None)
    return files


def _stage_contents(replica: Replica, scan: WorktreeScan, contents: Contents) -> None:
    """Write `contents` to the staging area, after checking for secrets and conflict markers.

    `scan` must have compared the working tree with the index, not with HEAD.
    """
    changes = [change for path, change in scan.changes.items() if path in contents]
    warn_of_secrets(replica, scan, changes)
    with transaction(replica, "add") as tx:
        if tx.refs.index != scan.cache.commit:
            raise Refused("another command has changed what is staged", hint="try again")
        check_no_markers_left(replica, contents, scan.worktree)
        moves = follow_renames(replica, scan, changes)
        files = store_files(replica, tx.refs.index, {**contents, **moves}, scan.worktree)
        update = replica.planner.plan_overwrite(tx.refs.position.commit, moves) if moves else None
        tx.commit(with_staged(replica.store, tx.refs, files), "add", update, replaces_staged=True)
        update_cache(scan.cache, {**contents, **moves}, files)
        scan.cache.commit = tx.refs.index
        scan.cache.save(replica.backend)


def unstage(replica: Replica, paths: Sequence[bytes], source: Oid | None = None) -> None:
    """Reset the staged versions of `paths` to `source` (default: HEAD), like `git reset PATH`.

    The working tree is not changed. Raises PathUnknown for an unknown path. Raises Refused if the
    merge in progress has a conflict in one of the files, or if the reset would start tracking an
    ignored file that is not listed in `paths`.
    """
    with transaction(replica, "reset") as tx:
        refs = tx.refs
        pathspec = parse_pathspec(replica, paths, source)
        paths = expand_tracked(replica, paths, refs.index, source or refs.position.commit)
        if unmerged := conflicts_of_merge(replica, paths):
            raise Refused(
                f"the merge has stopped at {some_in_quotes(unmerged)}, so it can't be unstaged",
                hint="edit it, and add it again",
            )
        if source is not None:
            head = refs.position.commit
            check_tracks_no_local_only(replica, current=head, target=source, pathspec=pathspec)
        source = source or (refs.position.commit and resolve_commit(replica))
        _check_known(replica, paths, [source, refs.index])
        differences = commit_differences(replica.store, refs.index, source)
        named = set(paths)
        files = {
            path: file for path, _, file in differences if is_selected(subject_of(path), named)
        }
        tx.commit(with_staged(replica.store, refs, files), command_text("reset", paths))


def _check_known(replica: Replica, paths: Sequence[bytes], commits: Sequence[Oid | None]) -> None:
    """Raise PathUnknown for a path that is neither in one of the commits nor on disk.

    A pre-commit hook keeps a file out whether or not it exists today, as in git.
    """
    if replica.is_in_pre_commit:
        return
    for path in filter(None, paths):
        is_tracked = any(commit and find_entry(replica, commit, path) for commit in commits)
        if not is_tracked and replica.worktree.is_free(path):
            raise unknown_path(path)
