"""Tell the reader what to do about conflicts, and offer only the ways that are open to them."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pyvcs.conflicts.our_side import our_sides
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.replica import Replica
from pyvcs.worktree.marked_files import file_has_markers


def conflict_hints(
    replica: Replica, conflicts: Collection[OpenConflict], *, then: Sequence[str] = ()
) -> list[str]:
    """Return one or two lines of hints for conflicts in the working tree, the shortest way first.

    `then` has the command's own hints, such as how to continue. They replace the second line.
    """
    if not conflicts or not replica.has_worktree:
        return list(then)
    take_side = f"take one with {_command_to_take_a_side(replica, conflicts)}"
    edit = _how_to_edit(replica, conflicts)
    if edit is None:
        return [f"hint: `pyvcs conflicts` shows all sides; {take_side}, and commit", *then]
    if then:
        return [f"hint: {edit}; `pyvcs conflicts` shows other ways", *then]
    return [f"hint: {edit}", f"hint: or see all sides with `pyvcs conflicts`, and {take_side}"]


def _how_to_edit(replica: Replica, conflicts: Collection[OpenConflict]) -> str | None:
    """Return how to resolve conflicts in an editor, or None if the reader gets no markers."""
    from pyvcs.conflicts.local_markers import can_mark, paths_to_mark  # loads the merge engine

    paths = {conflict.path for conflict in conflicts}
    if any(file_has_markers(replica.worktree, path) for path in paths):
        return "edit each file until its markers are gone, and commit"
    to_mark = paths_to_mark(replica, conflicts)
    ours = [conflict for conflict in conflicts if conflict.path in to_mark]
    if replica.refs.position.branch is not None and can_mark(replica, ours):
        return "run `pyvcs merge` to get markers, edit until they are gone, and commit"
    return None


def _command_to_take_a_side(replica: Replica, conflicts: Collection[OpenConflict]) -> str:
    from pyvcs.conflicts.resolutions import missing_sides

    ours = dict(zip(conflicts, our_sides(replica, conflicts), strict=True))
    if missing_sides(ours, "theirs"):
        return "`pyvcs resolve FILE --side N`"
    return "`pyvcs resolve FILE --ours` or `--theirs`"
