"""Abort a merge or a pull: undo commands, back to the one that brought the open conflicts.

Nothing records that a merge is in progress, so the operation log has to tell. Each command is
undone by itself: `redo` brings it back, and after a crash, a second abort does the rest.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import TypeAlias

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers, open_conflicts
from pyvcs.errors import Refused
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.objects.oid import Oid
from pyvcs.operations.undo import UndoResult, check_can_undo, commands_in_effect, undo_last_command
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.replica import Replica

_Command: TypeAlias = Sequence[LoggedOperation]
"""The operations of one command, oldest first."""


def abort_merge(replica: Replica) -> list[UndoResult]:
    """Undo the merge or sync that brought a conflict, and later syncs, markers and resolutions.

    A marked file loses the edits that you made since, as in git. `redo` gives them back.

    Returns the undone commands, newest first. Raises Refused if there is no conflict, if any other
    command or someone else's push came since, or if the merge commit is shared. Also raises the
    errors of `undo`.
    """
    with replica.transaction("merge --abort") as tx:
        committed = _conflicted_paths(replica, tx.refs.position.commit)
        paths = committed | {each.path for each in open_conflicts(replica, with_pointers=False)}
        if not paths:
            raise Refused("there is no merge to abort", hint="`pyvcs undo` undoes the last command")
        commands = _commands_to_undo(replica, paths)
        if not commands:
            raise Refused(
                "cannot abort: that would undo more than a merge or a pull",
                hint="`pyvcs op log` lists your commands, and `pyvcs undo` undoes one at a time",
            )
        check_can_undo(replica, commands[-1])
        return [undo_last_command(replica, tx, discard=committed) for _ in commands]


def _commands_to_undo(replica: Replica, paths: set[bytes]) -> list[_Command]:
    """Return the commands back to the first that brought a conflict to `paths`, newest first."""
    commands = []
    count = 0
    for command in _abortable_commands(replica):
        commands.append(command)
        checkouts = [checkout for step in command if (checkout := step.checkout())]
        if not checkouts:
            continue
        before, _ = checkouts[0]
        _, after = checkouts[-1]
        brought = _newly_conflicted(replica, before=before, after=after) | _conflicted_edits(
            command
        )
        if brought & paths:
            count = len(commands)
        paths = paths - (brought - _conflicted_paths(replica, before))
        if not paths:
            break
    return commands[:count]


def _abortable_commands(replica: Replica) -> Iterator[_Command]:
    """Yield the latest commands that only synced or resolved, and then at most one merge."""
    branch = replica.refs.position.branch or ""
    for command in commands_in_effect(replica):
        if any(step.is_push for step in command):
            return  # You can repeat your own pull, but whoever pushed may not come back.
        # Our own push logs only that it shares the branch. We may undo that unless it was sent.
        steps = [step for step in command if step.command != f"branch --share {branch}"]
        if len(steps) < len(command) and replica.shared.among(replica.refs.branch(branch).oids):
            return
        if not _only_syncs_or_resolves(steps):
            if _name(command[0]) == "merge":
                yield command
            return
        yield command


def _only_syncs_or_resolves(command: _Command) -> bool:
    others = [
        step for step in command if step.kind not in (OperationKind.SYNC, OperationKind.FOLLOW)
    ]
    is_sync = len(others) < len(command)
    for step in others:
        if "tips" in step.after:
            return False
        # Besides, a sync only shares branches and writes markers. `sync --reset` drops edits.
        if is_sync and step.kind is OperationKind.OTHER:
            continue
        if _name(step) not in ("resolve", "merge", "mark"):
            return False
    return True


def _name(step: LoggedOperation) -> str:
    """Return the name of a command. A new OperationKind would look like damage to pyvcs 0.6.0."""
    return step.command.partition(" ")[0]


def _conflicted_paths(replica: Replica, commit: Oid | None) -> set[bytes]:
    if commit is None:
        return set()
    return {conflict.path for conflict in conflicts_without_pointers(replica, commit)}


def _newly_conflicted(replica: Replica, *, before: Oid, after: Oid) -> set[bytes]:
    """Return the files with new conflicts. One that only moved with its file is not new."""
    old = conflicts_without_pointers(replica, before)
    new = conflicts_without_pointers(replica, after)
    added = Counter(map(_sides, new)) - Counter(map(_sides, old))
    return {conflict.path for conflict in new if _sides(conflict) in added}


def _sides(conflict: OpenConflict) -> frozenset[bytes]:
    return frozenset(conflict.hunk.contents)


def _conflicted_edits(command: _Command) -> set[bytes]:
    """Return the files whose uncommitted edits got a conflict file."""
    created = (path for step in command for path, file in step.files_before().items() if not file)
    return {subject_of(path) for path in created if parse_conflict_name(path)}
