"""Recognize the edited files that only pyvcs has written since the watcher last looked at them.

A sync merges what arrives into a file with uncommitted edits. While somebody else is typing in that
file, every sync does so, and the file would never seem to settle.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from itertools import islice, takewhile

from pyvcs.errors import PyvcsError
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile, oid_if_readable

MAX_OPERATIONS = 200
"""How far to look back in the operation log."""


def only_merged_into(
    replica: Replica, changes: Iterable[ChangedFile], before: Iterable[ChangedFile], *, since: int
) -> set[ChangedFile]:
    """Return the `changes` that differ from those `before` only by what syncs have merged in.

    `since` is the number of the last operation before that earlier poll.
    """
    earlier = {change.path: change for change in before}
    differing = [change for change in changes if earlier.get(change.path, change) != change]
    if not differing or replica.refs.operation == since:
        return set()
    with suppress(PyvcsError, OSError):  # A damaged log must not stop commits.
        log = islice(replica.ref_store.operations(), MAX_OPERATIONS)
        newer = takewhile(lambda operation: operation.number > since, log)
        updates = [operation for operation in newer if operation.kind is OperationKind.FOLLOW]
        return {
            change
            for change in differing
            if _is_explained(replica, earlier[change.path], change, updates)
        }
    return set()


def _is_explained(
    replica: Replica, old: ChangedFile, new: ChangedFile, updates: list[LoggedOperation]
) -> bool:
    """Return whether the updates, newest first, lead from one state of a file to the other."""
    if old.found is None or new.found is None:
        return False
    content = now = oid_if_readable(replica.worktree, new.found)
    for update in updates:
        found, written = update.files_before().get(new.path), update.files_after().get(new.path)
        if found and written:
            if written.oid != content:
                return False
            content = found.oid
    if content is None or content == now:
        return False
    # A poll doesn't keep the content. The size shows a download that had gone on before the sync.
    return replica.store.blob_size(content) == old.found.stat.size
