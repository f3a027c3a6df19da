"""Find the placeholders among your files, and keep an old version from becoming one."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.errors import ContentAbsent
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.placeholder import PLACEHOLDER_BYTES, parse_placeholder
from pyvcs.objects.store.tree_files import File
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.erasures import listed_blobs
from pyvcs.refs.ref import ERASED_BRANCH
from pyvcs.replica import Replica
from pyvcs.worktree.path_text import in_quotes, path_argument, some_of


def find_placeholders(replica: Replica, scan: WorktreeScan | None = None) -> list[bytes]:
    """Return the paths of the working files that are placeholders, committed or not, sorted.

    If you have a `scan` already, pass it to save a second one.
    """
    store = replica.store
    refs = replica.refs
    absent = listed_blobs(store, refs.branch(ERASED_BRANCH).oids) | store.erased | store.lost
    if not absent or not replica.has_worktree:
        return []
    scan = scan or WorktreeScan(replica, refs.position.commit)
    worktree = scan.worktree

    # Only the disk can tell: a placeholder stays one when its content turns up in the store.
    def is_placeholder(path: bytes) -> bool:
        entry = worktree.look(path)
        if entry is None or entry.stat.size != PLACEHOLDER_BYTES:
            return False
        try:
            return parse_placeholder(worktree.content(entry)) in absent
        except OSError:  # an unreadable file must not hide the others
            return False

    committed = {path for path, cached in scan.cache.items() if cached.oid in absent}
    return sorted(filter(is_placeholder, committed.union(scan.changes)))


def check_no_new_placeholder(
    store: ObjectReader,
    changes: Iterable[tuple[bytes, File | None, File | None]],
    *,
    hint: str | None = None,
) -> None:
    """Raise ContentAbsent if `changes` (path, before, after) bring back an erased version.

    Once committed, its placeholder would replace the good file on other machines, too. A
    placeholder that is there already may stay, or move to a free path.
    """
    changes = list(changes)
    old_blobs = {before.oid for _, before, _ in changes if before is not None}
    paths = []
    for path, before, after in changes:
        if after is None or not store.is_stub(after.oid):
            continue
        replaces_content = before is not None and not store.is_stub(before.oid)
        if replaces_content or after.oid not in old_blobs:
            paths.append(path)
    if paths:
        names = some_of([in_quotes(path) for path in paths])
        raise ContentAbsent(
            f"nothing was changed, because that version of {names} was erased",
            hint=hint or f"`pyvcs log -- {path_argument(paths[0])}` lists other versions",
        )
