"""Remember the conflicts that your own merge or pick has marked, so that your syncs wait.

Such a merge is *unfinished* as long as one of these conflicts is in the commit of the working tree,
and its files have uncommitted changes: first the markers, and then your resolution. So `commit`,
`undo` and `restore` end it without knowing of it.

The merge of a sync is your own, too, if you ask for markers while one side is your unsent work.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES


def record_marked(replica: Replica, marked: Iterable[OpenConflict]) -> None:
    """Record that these conflicts of your own merge or pick get markers."""
    ids = _ids([*_recorded(replica), *marked])
    CONFLICT_NOTES.update(replica.backend, lambda notes: replace(notes, unfinished=ids))


def forget_abandoned(replica: Replica) -> None:
    """Forget the conflicts whose markers you have dropped, so later edits defer no branch."""
    if not _recorded(replica):
        return
    with replica.transaction("sync"):  # A merge may be about to write its markers.
        ids = _ids(_unfinished(replica))
        CONFLICT_NOTES.update(replica.backend, lambda notes: replace(notes, unfinished=ids))


def has_unfinished_merge(replica: Replica) -> bool:
    """Return whether you are still resolving a conflict of your own merge or pick."""
    return bool(_unfinished(replica))


def unfinished_paths(replica: Replica, branch: str) -> tuple[bytes, ...]:
    """Return the files of an unfinished merge whose conflicts are in the tip of a branch."""
    unfinished = _unfinished(replica)
    refs = replica.refs
    if not unfinished or branch not in refs.tips:
        return ()
    at_tip = conflicts_without_pointers(replica, refs.tips[branch])
    ids = _ids(at_tip)
    paths = {conflict.path for conflict in unfinished if conflict.hunk.id in ids}
    if branch == refs.position.branch:  # Received commits may have changed a conflict, and its id.
        in_conflict = {conflict.path for conflict in at_tip}
        paths |= {conflict.path for conflict in unfinished} & in_conflict
    return tuple(sorted(paths))


def _unfinished(replica: Replica) -> list[OpenConflict]:
    recorded = _recorded(replica)
    if not recorded:
        return []
    edited = WorktreeScan(replica, replica.refs.position.commit).changes
    return [conflict for conflict in recorded if conflict.path in edited or conflict.file in edited]


def _recorded(replica: Replica) -> list[OpenConflict]:
    """Return the recorded conflicts that the commit of the working tree still has."""
    ids = CONFLICT_NOTES.read(replica.backend).unfinished if replica.has_worktree else frozenset()
    if not ids:
        return []
    commit = replica.refs.position.commit
    if commit is None or not replica.store.has(commit):
        return []
    return [
        conflict
        for conflict in conflicts_without_pointers(replica, commit)
        if conflict.hunk.id in ids
    ]


def _ids(some: Iterable[OpenConflict]) -> frozenset[str]:
    return frozenset(conflict.hunk.id for conflict in some)
