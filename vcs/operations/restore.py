"""Restore files from the staging area or a commit. Replaced edits can be brought back."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from pyvcs.arguments import FilePath
from pyvcs.conflicts.removed_markers import edited_conflicts
from pyvcs.conflicts.stop import draft_conflicts
from pyvcs.errors import PathUnknown
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences
from pyvcs.path_text import (
    in_quotes,
    path_argument,
)
from pyvcs.paths import is_within
from pyvcs.queries.commit_files import find_entry
from pyvcs.queries.log import last_commit_with
from pyvcs.queries.revision import Revision, resolve_revision, revision_text
from pyvcs.queries.taken_changes import compared_commit
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import command_text
from pyvcs.refs.stage import staged_files, with_staged
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction
from pyvcs.worktree.held_files import base_file, tied_among


@dataclass(frozen=True, slots=True)
class Restored:
    """A restored or removed file. `kept` is the blob with the edits that were there, if any."""

    path: bytes
    kept: Oid | None
    removed: bool


def restore(
    replica: Replica,
    paths: Iterable[FilePath],
    *,
    revision: Revision | None = None,
    stages: bool = False,
) -> list[Restored]:
    """Restore the files at or below `paths` from a revision, and return those that changed.

    Uncommitted content is saved to the store first, as `kept`. New files are removed only if
    `paths` names them. Raises PathUnknown if a path exists neither in the revision nor in the
    working tree. The default is the `compared_commit`, which also restores the conflict files of a
    file. A held file is released. During a merge in progress, a file gets its markers back, since
    the draft shows only one side, which may be theirs. `stages` also stages the files.
    """
    selected = replica.paths(paths)
    with replica.ref_store.one_command(), replica.transaction("restore") as tx:
        file_paths, restored = _restore(
            replica, tx, selected, revision, removes=True, stages=stages
        )
        if revision is None and (conflicts := draft_conflicts(replica)):
            # This import loads the merge engine.
            from pyvcs.conflicts.local_markers import write_markers

            conflicts = tuple(each for each in conflicts if replica.worktree.look(each.file))
            write_markers(replica, tx, [each for each in conflicts if each.path in file_paths])
    return restored


def overlay(
    replica: Replica, paths: Sequence[bytes], revision: Oid | None, *, stages: bool = False
) -> list[Restored]:
    """Restore files as `git checkout` does: like `restore`, but remove none, and write no markers.

    Raises PathUnknown unless the revision has each path.
    """
    with replica.transaction("restore") as tx:
        _, restored = _restore(
            replica, tx, replica.paths(paths), revision, removes=False, stages=stages
        )
    return restored


def _restore(
    replica: Replica,
    tx: Transaction,
    paths: Sequence[bytes],
    revision: Revision | None,
    *,
    removes: bool,
    stages: bool,
) -> tuple[Collection[bytes], list[Restored]]:
    """Write the files of a revision. Return all their paths, and the files that changed."""
    refs = tx.refs
    base = refs.index if stages else compared_commit(replica)
    name = (base or "HEAD") if revision is None else revision
    source = resolve_revision(replica, refs, revision_text("revision", name))
    scan = WorktreeScan(replica, base)
    files = _files_to_restore(replica, scan, source, paths)
    released = _held_to_restore(scan, paths)
    # A held file is on an older commit. It is either released and restored, or left alone.
    files = {path: file for path, file in files.items() if path not in refs.held}
    files |= {path: base_file(replica.store, source, {}, path) for path in sorted(released)}
    if not removes:
        _check_in_commit(replica, source, paths)
        released -= {path for path, file in files.items() if file is None}
        files = {path: file for path, file in files.items() if file is not None}
    held = {path: commit for path, commit in refs.held.items() if path not in released}
    update = replica.planner.plan_overwrite(refs.position.commit, files)
    if stages or (revision is None and base != refs.index):  # That takes back an `rm` or `mv`.
        refs = with_staged(replica.store, refs, files)
    tx.commit(replace(refs, held=held), command_text("restore", paths), update)
    changed = {path: file for path, file in update.old_files.items() if file != files[path]}
    return files.keys(), describe_replaced(scan, changed, files)


def _check_in_commit(replica: Replica, commit: Oid, paths: Iterable[bytes]) -> None:
    for path in paths:
        if path and find_entry(replica, commit, path) is None:
            raise PathUnknown(
                f"{in_quotes(path)} is not in {commit.short()}",
                hint=f"`pyvcs rm --force -- {path_argument(path)}` removes it",
            )


def describe_replaced(
    scan: WorktreeScan,
    before: Mapping[bytes, File | None],
    after: Mapping[bytes, File | None],
) -> list[Restored]:
    """Describe each replaced file, with the blob of its old content if that was uncommitted."""
    replaced = []
    for path, file in before.items():
        known = scan.cache.get(path)
        committed = None if known is None else (known.mode, known.oid)
        kept = None if file is None or file == committed else file.oid
        replaced.append(Restored(path, kept, after[path] is None))
    return replaced


def _held_to_restore(scan: WorktreeScan, paths: Collection[bytes]) -> set[bytes]:
    """Return the held paths that `restore` releases. Your own new file must be named itself."""
    chosen = set(paths).intersection(scan.cache.held)
    for path in scan.cache.held:
        is_new_file = not scan.is_committed(path) and not scan.worktree.is_free(path)
        if not is_new_file and any(is_within(subject_of(path), asked) for asked in paths):
            chosen.add(path)
    return tied_among(scan.cache.held, chosen)


def _files_to_restore(
    replica: Replica, scan: WorktreeScan, source: Oid, paths: Collection[bytes]
) -> dict[bytes, File | None]:
    """Return the versions in `source` of the files at `paths` that may differ on disk."""
    # A file may differ because it is edited, or because `source` is not the checked out commit.
    target = {path: change.before for path, change in scan.changes.items()}
    commit = scan.cache.commit
    target |= {path: after for path, _, after in commit_differences(replica.store, commit, source)}
    wanted = {}
    for asked in paths:
        matches = [path for path in target if is_within(path, asked)]
        is_held = any(is_within(path, asked) for path in scan.cache.held)
        if not (matches or is_held or scan.is_committed(asked)):
            raise _nothing_to_restore(replica, source, asked)
        for path in matches:
            change = scan.changes.get(path)
            is_new = change is not None and change.before is None and target[path] is None
            if not is_new or path == asked:
                wanted[path] = target[path]
    if source == commit:  # a file that loses its resolution is in conflict again
        wanted |= {
            path: file for path, file in target.items() if file and subject_of(path) in paths
        }
        # If you have left only the shown side between the markers, the file is unchanged. It is
        # still restored, so that the next commit no longer takes it for your resolution.
        for conflict in edited_conflicts(replica, paths):
            if scan.is_committed(conflict.path):
                wanted[conflict.path] = base_file(replica.store, commit, {}, conflict.path)
    return dict(sorted(wanted.items()))


def _nothing_to_restore(replica: Replica, source: Oid, path: bytes) -> PathUnknown:
    """Return the error for a path that `source` lacks, with the way to its last version."""
    if source == replica.refs.index and path in staged_files(replica.store, replica.refs):
        return PathUnknown(
            f"the removal of {in_quotes(path)} is staged",
            hint=f"`pyvcs checkout HEAD -- {path_argument(path)}` brings it back",
        )
    commit = last_commit_with(replica, [source], path)
    if commit is None:
        return unknown_path(path)
    command = f"pyvcs restore --source {commit.short()} -- {path_argument(path)}"
    return PathUnknown(
        f"{in_quotes(path)} is not in {source.short()}, because a commit deleted or moved it",
        hint=f"`{command}` brings back its last version",
    )
