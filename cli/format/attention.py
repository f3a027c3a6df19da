"""What needs a person's attention in a repository that others sync with."""

from __future__ import annotations

from collections.abc import Iterator

from pyvcs.cli.format.text import (
    conflict_line,
    counted,
    orphaned_line,
    some_paths,
    waiting_line,
)
from pyvcs.conflicts.unresolved import sorted_conflicts
from pyvcs.plumbing.update_worktree import edits_in_the_way
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica

_MAX_CONFLICTS = 20
"""The most conflicts of one branch to list."""


def attention_lines(replica: Replica) -> list[str]:
    """Return a line for each open conflict, and one if the files are behind their branch."""
    refs = replica.refs
    return [*dict.fromkeys(_conflict_lines(replica, refs)), *_file_lines(replica, refs)]


def _conflict_lines(replica: Replica, refs: Refs) -> Iterator[str]:
    for branch, tip in sorted(refs.tips.items()):
        oids = () if tip is None else replica.store.commit(tip).conflicts
        for conflict in sorted_conflicts(replica.store, oids[:_MAX_CONFLICTS]):
            yield f"conflict on {branch}: {conflict_line(conflict)}"
        if len(oids) > _MAX_CONFLICTS:
            yield f"{counted(len(oids), 'conflict')} on {branch}; `pyvcs conflicts` lists them"


def _file_lines(replica: Replica, refs: Refs) -> Iterator[str]:
    branch = refs.position.branch
    if branch is not None and refs.is_orphaned:
        yield orphaned_line(branch)
    if branch is None or not replica.has_worktree or not refs.is_behind:
        return
    in_the_way = edits_in_the_way(replica, refs)
    because = f" Edits in {some_paths(in_the_way)} are in the way." if in_the_way else ""
    yield f"{waiting_line(branch, 0)}.{because}"
