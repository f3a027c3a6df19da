"""Restore files from the staging area or a commit. `undo` recovers the overwritten edits."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from pyvcs.arguments import FilePath
from pyvcs.conflicts.removed_markers import edited_conflicts
from pyvcs.conflicts.stop import draft_conflicts
from pyvcs.errors import PathUnknown, WouldOverwrite
from pyvcs.history.later_names import name_in
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.codec import encode, oid_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.paths.tree_paths import folders_above, is_selected, is_within, with_folders
from pyvcs.queries.commit_files import find_entry
from pyvcs.queries.log import last_commit_with
from pyvcs.queries.revision import Revision, resolve_revision, revision_text
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.operation_log import command_text
from pyvcs.refs.stage import staged_files, with_staged
from pyvcs.replica import Replica
from pyvcs.transaction import Transaction, transaction
from pyvcs.worktree.held_files import base_file, tied_among
from pyvcs.worktree.linked_content import links_to_moved_files
lazy from pyvcs.conflicts.local_markers import write_markers

_BLANK = {oid_of(encode(text)) for text in (b"", b"\n", b"\r\n", b"\xef\xbb\xbf")}
"""What an editor leaves of a file that you have emptied."""


@dataclass(frozen=True, slots=True)
class Restored:
    """A file that was overwritten or removed, for example by `restore` or `rm`.

    If it had uncommitted changes, `kept` is the id of the blob in which they were saved.
    """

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

    The default source is the index if the user works with `add`, and otherwise HEAD. With `stages`,
    the files are also staged. Overwritten edits are first saved as blobs (`Restored.kept`). An
    untracked file is deleted only if it is itself listed in `paths`.

    Restoring a file from the default source also undoes an uncommitted conflict resolution. During
    a merge, the conflict markers are written again. A file that a sync had to leave at an old
    version is brought up to date. A file that a commit has deleted comes back as a new file.

    Raises PathUnknown for any other path that the revision lacks, except a new, uncommitted file.
    """
    selected = replica.paths(paths)
    with replica.ref_store.one_command(), transaction(replica, "restore") as tx:
        file_paths, restored = _restore(
            replica, tx, selected, revision, removes=True, stages=stages
        )
        if revision is None and (conflicts := draft_conflicts(replica)):

            def is_reopened(conflict: OpenConflict) -> bool:
                # If you took the side that the file showed, only its conflict file has changed.
                is_changed = conflict.path in file_paths or conflict.file in file_paths
                is_named = is_selected(conflict.path, selected)
                return is_changed and is_named and bool(replica.worktree.look(conflict.file))

            write_markers(replica, tx, list(filter(is_reopened, conflicts)))
    return restored


def overlay(
    replica: Replica, paths: Sequence[bytes], revision: Oid | None, *, stages: bool = False
) -> list[Restored]:
    """Restore files like `restore`, but never delete a file or write conflict markers.

    This is how `git checkout PATH` behaves. Raises PathUnknown if a path is not in the revision.
    """
    with transaction(replica, "restore") as tx:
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
    """Restore `paths` from a revision. Return the paths considered, and the files that changed."""
    refs = tx.refs
    name = (refs.index or "HEAD") if revision is None else revision
    source = resolve_revision(replica, refs, revision_text("revision", name))
    scan = WorktreeScan(replica, refs.index)
    files = _files_to_restore(replica, scan, source, paths, revives=removes and revision is None)
    released = _held_to_restore(scan, paths)
    # A held file is on an older commit. It is either released and restored, or left alone.
    files = {path: file for path, file in files.items() if path not in refs.held}
    files |= {path: base_file(replica.store, source, {}, path) for path in sorted(released)}
    if removes:
        _check_existed_then(replica, source, filter(scan.is_committed, paths))
    else:
        _check_in_commit(replica, source, paths)
        released -= {path for path, file in files.items() if file is None}
        files = {path: file for path, file in files.items() if file is not None}
    _check_not_behind_link(scan, files)
    held = {path: commit for path, commit in refs.held.items() if path not in released}
    named = [path for path in files if is_selected(path, paths)]
    update = replica.planner.plan_overwrite(refs.position.commit, files, discards=named)
    if stages:
        refs = with_staged(replica.store, refs, files)
    tx.commit(replace(refs, held=held), command_text("restore", paths), update)
    changed = {path: file for path, file in update.old_files.items() if file != files[path]}
    return files.keys(), describe_replaced(scan, changed, files)


def _check_not_behind_link(scan: WorktreeScan, files: Mapping[bytes, File | None]) -> None:
    """Raise WouldOverwrite if a symlink has replaced a folder in which to restore a file.

    If you only moved the link out of the way, you would delete the other files of that folder.
    """
    written = [path for path, file in files.items() if file]
    links = links_to_moved_files(scan.worktree, scan.cache, written, scan.is_committed)
    if link := min(links - files.keys(), default=None):
        raise WouldOverwrite(
            f"nothing was restored, because a symlink has replaced the folder {in_quotes(link)}",
            hint=f"`pyvcs restore {path_argument(link)}` replaces the link by all committed files,"
            " and leaves your moved folder as it is",
        )


def _check_existed_then(replica: Replica, source: Oid, paths: Iterable[bytes]) -> None:
    """Raise PathUnknown if a committed file or folder has no version in `source` to restore.

    git deletes such a path. But our `log` follows renames, so it offers commits in which a file had
    another name, and `pyvcs watch` would send the deletion to every machine within seconds.
    """
    head = replica.refs.position.commit
    for path in filter(None, paths):
        if head and find_entry(replica, head, path) and not find_entry(replica, source, path):
            raise PathUnknown(
                f"{in_quotes(path)} is not in {source.short()}, so nothing was restored",
                hint="if it was renamed since, restore its old name;"
                " `pyvcs log --name-status --diff-filter=R` lists the renames",
            )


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
    """Build a `Restored` for each overwritten file, noting the blob with any uncommitted edits."""
    replaced = []
    for path, file in before.items():
        known = scan.cache.get(path)
        committed = None if known is None else (known.mode, known.oid)
        kept = None if file is None or file == committed else file.oid
        replaced.append(Restored(path, kept, after[path] is None))
    return replaced


def _held_to_restore(scan: WorktreeScan, paths: Collection[bytes]) -> set[bytes]:
    """Return the files at `paths` that a sync left outdated, and that `restore` now updates.

    If an untracked file occupies such a path, it is overwritten only if it is itself in `paths`.
    """
    chosen = set(paths).intersection(scan.cache.held)
    for path in scan.cache.held:
        is_new_file = not scan.is_committed(path) and not scan.worktree.is_free(path)
        if not is_new_file and any(is_within(subject_of(path), asked) for asked in paths):
            chosen.add(path)
    return tied_among(scan.cache.held, chosen)


def _files_to_restore(
    replica: Replica, scan: WorktreeScan, source: Oid, paths: Collection[bytes], *, revives: bool
) -> dict[bytes, File | None]:
    """Return {path: version in `source`} for the files that `restore` may have to overwrite."""
    # A file may differ because it is edited, or because `source` is not the checked out commit.
    target = {path: change.before for path, change in scan.changes.items()}
    commit = scan.cache.commit
    target |= {path: after for path, _, after in commit_differences(replica.store, commit, source)}
    known = with_folders([*target, *scan.cache.held])
    wanted: dict[bytes, File | None] = {}
    for asked in paths:
        if not (asked in known or scan.is_committed(asked)):
            wanted[asked] = _deleted_file(replica, source, asked, revives=revives)
    named = set(paths)
    for path, file in target.items():
        change = scan.changes.get(path)
        is_new = change is not None and change.before is None and file is None
        if path in named or not (is_new or named.isdisjoint(folders_above(path))):
            wanted[path] = file
    if source == commit:  # a file that loses its resolution is in conflict again
        wanted |= {
            path: file for path, file in target.items() if file and subject_of(path) in named
        }
        # If you have left only the shown side between the markers, the file is unchanged. It is
        # still restored, so that the next commit no longer takes it for your resolution.
        for conflict in edited_conflicts(replica, paths):
            if scan.is_committed(conflict.path):
                wanted[conflict.path] = base_file(replica.store, commit, {}, conflict.path)
    return dict(sorted(wanted.items()))


def _deleted_file(replica: Replica, source: Oid, path: bytes, *, revives: bool) -> File:
    """Return the last version with content of a file that `source` lacks.

    Raises PathUnknown for a folder, a renamed file or a taken path, and always unless it `revives`.
    """
    store = replica.store
    if source == replica.refs.index and path in staged_files(store, replica.refs):
        raise PathUnknown(
            f"the removal of {in_quotes(path)} is staged",
            hint=f"`pyvcs checkout HEAD -- {path_argument(path)}` brings it back",
        )
    commit = last_commit_with(replica, [source], path)
    if commit is None:
        error = unknown_path(path)
        error.set_hint("`pyvcs log --oneline --diff-filter=D --name-only` lists deleted files")
        raise error
    hint = f"`pyvcs restore --source {commit.short()} -- {path_argument(path)}` brings it back"
    name = name_in(store, replica.history, path, source=commit, target=source) or path
    if find_entry(replica, source, name):
        raise PathUnknown(f"{in_quotes(path)} was renamed to {in_quotes(name)}", hint=hint)
    last = last_commit_with(replica, [source], name, skipped=_BLANK)
    file = base_file(store, last, {}, name) or base_file(store, commit, {}, path)
    if not (file and revives and replica.worktree.is_free(path)):  # It may be ignored now.
        raise PathUnknown(f"a commit has deleted or moved {in_quotes(path)}", hint=hint)
    return file
