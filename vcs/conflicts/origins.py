"""Find the commits that caused a conflict."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cache
from itertools import islice

from pyvcs.conflicts.conflict_parts import count_lines, count_values
from pyvcs.conflicts.open_conflict import OpenConflict, label_commits
from pyvcs.merge.json.value import NotJson
from pyvcs.merge.result import TEXT_KINDS
from pyvcs.objects.commit import Commit
from pyvcs.objects.conflict import ConflictSide
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at, entry_at
from pyvcs.replica import Replica

MAX_COMMITS = 500
"""Commits to search on each side. If none of them made the change, use the head of the side."""


def origin(replica: Replica, item: OpenConflict, side: ConflictSide) -> Oid | None:
    """Return the last commit on a side, since the merge base, that changed the part in conflict.

    For the base side, return the merge base. Returns None if there is no such commit.
    """
    changing = changing_commits(replica, item, side)
    if len(changing) > 1:
        changing = [*islice(_writing(replica, item, side, changing), 1), *changing]
    return changing[0] if changing else None


def changing_commits(replica: Replica, item: OpenConflict, side: ConflictSide) -> list[Oid]:
    """Return the commits on a side that changed the file since the merge base, newest first.

    For the base side, or if there are none, return the commit that the side names, if it is one.
    """
    labelled = label_commits(replica, item.conflict, side)
    if side is not item.conflict.base and labelled:
        rest = (each for each in item.conflict.sides if each is not side)
        named = {oid for each in rest for oid in label_commits(replica, item.conflict, each)}
        others = named.difference(labelled)
        bases = replica.history.merge_bases(labelled, others) if others else ()
        newest_first = reversed(replica.history.missing(wants=labelled, haves=bases))
        latest = islice(newest_first, MAX_COMMITS)
        if found := [*_changing(replica, item.conflict.path_of(side), latest)]:
            return found
    return labelled if len(labelled) == 1 else []


def _changing(replica: Replica, path: bytes, commits: Iterator[Oid]) -> Iterator[Oid]:
    """Yield the commits that changed a path, except automatic merges."""
    for oid in commits:
        commit = replica.store.commit(oid)
        here = entry_at(replica.store, commit.tree, path)
        before = [entry_at(replica.store, tree, path) for tree in _parent_trees(replica, commit)]
        if not commit.is_automatic and here not in (before or [None]):
            yield oid


def _parent_trees(replica: Replica, commit: Commit) -> Sequence[Oid]:
    return [replica.store.commit(parent).tree for parent in commit.parents]


def _writing(
    replica: Replica, item: OpenConflict, side: ConflictSide, commits: Sequence[Oid]
) -> Iterator[Oid]:
    """Yield the commits that changed the values or lines that a side has in conflict."""
    conflict, store = item.conflict, replica.store
    if conflict.pointer is None and conflict.kind not in TEXT_KINDS:
        return
    with suppress(NotJson):
        count = (count_lines if conflict.pointer is None else count_values)(store, item, side)
        counts = cache(lambda tree: count(content_at(store, tree, conflict.path_of(side)) or b""))
        for oid in commits:
            commit = store.commit(oid)
            if counts(commit.tree) not in map(counts, _parent_trees(replica, commit)):
                yield oid
