"""Compute the status: branch, changes, conflicts, remotes."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from pyvcs.conflicts.unresolved import in_order, still_unresolved
from pyvcs.objects.conflict import Conflict  # types of results can be read
from pyvcs.objects.oid import Oid
from pyvcs.queries.log import walk
from pyvcs.queries.snapshot import WorktreeSnapshot
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.worktree.changes import Change
from pyvcs.worktree.files import is_selected
from pyvcs.worktree.stat_cache import StatCache

BISECT_KEY = "bisect"
"""The key for the state of a bisection."""


REPEATED = "a folder in too many copies"
"""Why a checkout leaves out a folder (`repeated_folders`)."""

_MAX_TRACED = 10
"""For how many unavailable files to look up the commit that they come from."""


@dataclass(frozen=True, slots=True)
class Unavailable:
    """A file or folder of the commit that can't be checked out on this system.

    `commit` is the last one that changed it; None if there are many such files.
    """

    path: bytes
    reason: str
    commit: Oid | None


@dataclass(frozen=True, slots=True)
class Status:
    """Branch, changes, conflicts and remotes of a working tree.

    `branch` is None if HEAD is detached. `tip` differs from `commit` if the branch moved, but the
    working tree did not; `waiting` is the number of new commits. `conflicts` are those of `commit`
    that are still open; `resolved` is the number of resolved ones that are not committed yet.
    `is_bisecting`: whether a bisection is running. `skipped` are new folders that commits
    skip, with the reason: they are repositories themselves, or can't be read.
    """

    branch: str | None
    commit: Oid | None
    tip: Oid | None
    heads: tuple[Oid, ...]
    changes: tuple[Change, ...]
    conflicts: tuple[Conflict, ...]
    resolved: int = 0
    is_bisecting: bool = False
    waiting: int = 0
    unavailable: tuple[Unavailable, ...] = ()
    skipped: tuple[tuple[bytes, str], ...] = ()

    @property
    def is_clean(self) -> bool:
        """Whether there is nothing to commit."""
        return not self.changes and not self.resolved


def status(replica: Replica) -> Status:
    """Return the status of a repository. Raises Refused if it has no working tree."""
    replica.recover_checkout()
    refs = replica.refs
    position = refs.position
    snapshot = WorktreeSnapshot(replica, position.commit)
    worktree, cache = snapshot.worktree, snapshot.cache
    conflicts, resolved = _conflicts(replica, position, cache, snapshot.changes)
    cache.save(replica.backend)
    return Status(
        branch=position.branch,
        commit=position.commit,
        tip=refs.tips.get(position.branch or ""),
        heads=refs.branch(position.branch or "").oids,
        changes=tuple(snapshot.changes.values()),
        conflicts=conflicts,
        resolved=resolved,
        is_bisecting=replica.backend.size(BISECT_KEY) is not None,
        waiting=count_waiting(replica, refs),
        unavailable=_unavailable(
            replica, position, worktree.refused | dict.fromkeys(cache.left_out, REPEATED)
        ),
        skipped=tuple(sorted(worktree.skipped.items())),
    )


def count_waiting(replica: Replica, refs: Refs) -> int:
    """Return how many commits of the branch the working tree doesn't have yet, without merges."""
    if not refs.is_behind:
        return 0
    heads = refs.branch(refs.position.branch or "").oids
    haves = [] if refs.position.commit is None else [refs.position.commit]
    found = replica.history.missing(wants=heads, haves=haves)
    return sum(not replica.store.commit(oid).is_automatic for oid in found)


def _unavailable(
    replica: Replica, position: Position, refused: Mapping[bytes, str]
) -> tuple[Unavailable, ...]:
    """Return the files that can't be checked out, with the last commit that changed each."""
    if not refused or position.commit is None:
        return ()
    found: list[Unavailable] = []
    for path, reason in sorted(refused.items()):
        steps = walk(replica, [position.commit], paths=[path]) if len(found) < _MAX_TRACED else ()
        commit = next((step.oid for step in steps if step.is_shown), None)
        found.append(Unavailable(path, reason, commit))
    return tuple(found)


def at_paths(status: Status, paths: Collection[bytes]) -> Status:
    """Return the status of the working tree, or only of some paths."""

    def is_meant(item: Change | Conflict | Unavailable) -> bool:
        return is_selected(item.path, paths)

    return replace(
        status,
        changes=tuple(filter(is_meant, status.changes)),
        conflicts=tuple(filter(is_meant, status.conflicts)),
        unavailable=tuple(filter(is_meant, status.unavailable)),
        skipped=tuple(item for item in status.skipped if is_selected(item[0], paths)),
    )


def _conflicts(
    replica: Replica, position: Position, cache: StatCache, found: Mapping[bytes, Change]
) -> tuple[tuple[Conflict, ...], int]:
    """Return the open conflicts, and the number of resolved ones."""
    if position.commit is None or cache.conflict_free == position.commit:
        return (), 0
    known = replica.store.commit(position.commit).conflicts
    if not known:
        cache.note_conflict_free(position.commit)
        return (), 0
    unresolved = still_unresolved(replica, position, found)
    return in_order(unresolved.values()), len(known) - len(unresolved)
