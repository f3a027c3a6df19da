"""Restore files of the working tree from a commit."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, commit_differences
from pyvcs.plumbing.change_files import change_files, logged_command
from pyvcs.plumbing.revision import resolve_revision
from pyvcs.plumbing.worktree_snapshot import WorktreeSnapshot, unknown_path
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.worktree.files import is_below, is_selected


@dataclass(frozen=True, slots=True)
class Restored:
    """A restored or removed file. `kept` is the blob with the edits that were there, if any."""

    path: bytes
    kept: Oid | None
    removed: bool


def restore(
    replica: Replica, paths: Collection[bytes], *, revision: str = "HEAD"
) -> list[Restored]:
    """Restore the files at or below `paths` from a revision, and return those that changed.

    Uncommitted content is saved to the store first, as `kept`. New files are removed only if
    `paths` names them. Raises PathUnknown if a path exists neither in the revision nor in the
    working tree.
    """
    with replica.locked("restore"):
        refs = replica.refs
        source = resolve_revision(replica, refs, revision)
        snapshot = WorktreeSnapshot(replica, refs.position.commit)
        files = _files_to_restore(replica, snapshot, source, paths)
        command = logged_command("restore", paths)
        before = change_files(replica, refs, _without_marks(replica, refs, paths), command, files)
    changed = {path: file for path, file in before.items() if file != files[path]}
    return restored(snapshot, changed, files)


def restored(
    snapshot: WorktreeSnapshot,
    before: Mapping[bytes, File | None],
    after: Mapping[bytes, File | None],
) -> list[Restored]:
    """Return what replaced the files `before`. Edits are kept, unless the commit has them."""
    made = []
    for path, file in before.items():
        known = snapshot.cache.get(path)
        committed = None if known is None else (known.mode, known.oid)
        kept = file[1] if file is not None and file != committed else None
        made.append(Restored(path, kept, after[path] is None))
    return made


def _without_marks(replica: Replica, refs: Refs, paths: Collection[bytes]) -> Refs:
    """Return the refs after reopening resolved conflicts below some paths."""
    marks = refs.position.resolved
    places = {oid: replica.store.conflict(oid).path for oid in marks}
    kept = tuple(oid for oid in marks if not is_selected(places[oid], paths))
    return replace(refs, position=replace(refs.position, resolved=kept))


def _files_to_restore(
    replica: Replica, snapshot: WorktreeSnapshot, source: Oid, paths: Collection[bytes]
) -> dict[bytes, File | None]:
    """Return the files of a commit at the paths that differ there, by path."""
    target = {path: change.before for path, change in snapshot.changes.items()}
    commit = snapshot.cache.commit
    target |= {path: after for path, _, after in commit_differences(replica.store, commit, source)}
    wanted = {}
    for asked in paths:
        matches = [path for path in target if is_below(path, asked)]
        if not matches and not snapshot.is_committed(asked):
            raise unknown_path(asked)
        for path in matches:
            change = snapshot.changes.get(path)
            is_new = change is not None and change.before is None and target[path] is None
            if not is_new or path == asked:
                wanted[path] = target[path]
    return dict(sorted(wanted.items()))
