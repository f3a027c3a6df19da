"""Find the placeholders among your files, and keep an old version from becoming one."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from pyvcs.errors import ContentAbsent
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.placeholder import PLACEHOLDER_BYTES, parse_placeholder
from pyvcs.objects.store.tree_files import File
from pyvcs.path_text import path_argument, some_in_quotes
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.erasures import evicted_blobs, listed_blobs
from pyvcs.refs.ref import ERASED_BRANCH
from pyvcs.replica import Replica


def find_placeholders(replica: Replica, scan: WorktreeScan | None = None) -> list[bytes]:
    """Return the paths of the working files that are placeholders, committed or not, sorted.

    If you have a `scan` already, pass it to save a second one.
    """
    store = replica.store
    listed = listed_blobs(store, replica.refs.branch(ERASED_BRANCH).oids)
    return sorted(
        _placeholders_of(replica, listed | store.erased | store.evicted | store.lost, scan)
    )


def committed_placeholders(replica: Replica, blobs: Collection[Oid]) -> dict[bytes, Oid]:
    """Return the placeholders for `blobs` at the paths where the current commit has that blob.

    Any other may be text from a peer, who names a private file so that your next commit shares it.
    """
    if not blobs or not replica.has_worktree:
        return {}
    scan = WorktreeScan(replica, replica.refs.position.commit)
    return {
        path: blob
        for path, blob in _placeholders_of(replica, blobs, scan).items()
        if (committed := scan.cache.get(path)) is not None and committed.oid == blob
    }


def _placeholders_of(
    replica: Replica, blobs: Collection[Oid], scan: WorktreeScan | None = None
) -> dict[bytes, Oid]:
    """Return the working files that are placeholders for one of `blobs`: the blob of each path."""
    if not blobs or not replica.has_worktree:
        return {}
    scan = scan or WorktreeScan(replica, replica.refs.position.commit)
    worktree = scan.worktree

    # Only the disk can tell: a placeholder stays one when its content turns up in the store.
    def blob_named_by(path: bytes) -> Oid | None:
        entry = worktree.look(path)
        if entry is None or entry.stat.size != PLACEHOLDER_BYTES:
            return None
        try:
            return parse_placeholder(worktree.content(entry))
        except OSError:  # an unreadable file must not hide the others
            return None

    committed = {path for path, cached in scan.cache.items() if cached.oid in blobs}
    named = {path: blob_named_by(path) for path in committed.union(scan.changes)}
    return {path: blob for path, blob in named.items() if blob is not None and blob in blobs}


def check_no_new_placeholder(
    replica: Replica,
    changes: Iterable[tuple[bytes, File | None, File | None]],
    *,
    hint: str | None = None,
    is_committed: bool = True,
) -> None:
    """Raise ContentAbsent if `changes` (path, before, after) bring back an erased version.

    Once committed, its placeholder would replace the good file on other machines, too. A
    placeholder that is there already may stay, or move to a free path. An evicted version may come
    to a free path, too, if the change `is_committed`: then a sync fetches its content.
    """
    store = replica.store
    changes = list(changes)
    old_blobs = {before.oid for _, before, _ in changes if before is not None}
    evicted = evicted_blobs(store, replica.refs)
    allowed = old_blobs.union(evicted if is_committed else ())
    refused: dict[bytes, Oid] = {}
    for path, before, after in changes:
        if after is None or not store.is_stub(after.oid):
            continue
        replaces_content = before is not None and not store.is_stub(before.oid)
        if replaces_content or after.oid not in allowed:
            refused[path] = after.oid
    if not refused:
        return
    log = f"`pyvcs log -- {path_argument(next(iter(refused)))}`"
    if evicted.issuperset(refused.values()):
        advice = (
            f"to fetch it, find its commit with {log}, run `pyvcs switch --detach COMMIT` and"
            " `pyvcs sync`, and switch back"
        )
    else:
        advice = f"{log} lists other versions"
    names = some_in_quotes(refused)
    raise ContentAbsent(
        f"nothing was changed, because that version of {names} was erased", hint=hint or advice
    )
