"""`pyvcs undo`, `redo` and `op`: the operation log."""

from itertools import islice

import click

from pyvcs.cli.format.json import operation_shape
from pyvcs.cli.format.text import when_text
from pyvcs.cli.output import info, with_shown_ids, write, write_data, write_json
from pyvcs.cli.parser.groups import Group
from pyvcs.cli.parser.parameters import CommandWithCount, number
from pyvcs.cli.session import Session
from pyvcs.objects.oid import Oid
from pyvcs.operations.undo import operation_log, redo, restore_operation, undo
from pyvcs.queries.id_in_git import shown_id
from pyvcs.refs.operation_log import LoggedOperation, OperationKind
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica


@click.command("undo")
@click.pass_obj
def undo_command(session: Session) -> None:
    """Undo the last command that changed branches, tags or files.

    Repeat it to go further back, or run `pyvcs redo` to go forward again. If you undo a commit, its
    changes stay in your files. If you undo a sync, the next sync brings the same commits back.

    You can't undo a commit that you have shared, or one that a program or a server has saved. Use
    `pyvcs revert` for those.

    \b
    Example:
      pyvcs undo
    """
    before = session.replica.refs
    undone = undo(session.replica, keep_saves=True)
    operation = undone.main_operation
    write_data(f"Undid {_describe(operation)}")
    if _position_text(undone.refs) != _position_text(before):
        _print_position(session.replica, undone.refs)
    if operation.kind is OperationKind.SYNC:
        sync = (
            "only a sync with the replica that pushed it" if operation.is_push else "the next sync"
        )
        info(f"hint: {sync} brings it back; to get it back now, run `pyvcs redo`")
        info("hint: once it is back, `pyvcs revert COMMIT` undoes a change for everybody")


def _describe(operation: LoggedOperation) -> str:
    """Return the number, the time and the command of an operation, in one line."""
    command = _command_text(operation)
    return f"operation {operation.number} of {when_text(operation.milliseconds)}: {command}"


def _command_text(operation: LoggedOperation) -> str:
    """Return what an operation did, in one line."""
    if operation.kind is OperationKind.FOLLOW:
        return "update your files"
    command = operation.command.partition("\n")[0]
    if operation.kind is OperationKind.COMMIT:
        return command  # It repeats what the user wrote, such as a commit message.
    return with_shown_ids(command)


def _print_position(replica: Replica, refs: Refs) -> None:
    """Print the current branch and its commit, if there is a working tree."""
    if replica.root is not None:
        write(f"Now on {_position_text(refs)}")


def _position_text(refs: Refs) -> str:
    position = refs.position
    tip = refs.tips.get(position.branch or "", position.commit)  # the files may be behind it
    branch = position.branch or "no branch"
    if tip is None:
        return f"{branch}, which has no commits"
    return f"{branch} at {tip.short()}"


@click.command("redo")
@click.pass_obj
def redo_command(session: Session) -> None:
    """Redo what the last `pyvcs undo` undid.

    You can't redo after another command has changed something.

    \b
    Example:
      pyvcs undo && pyvcs redo
    """
    before = session.replica.refs
    redone = redo(session.replica)
    write_data(f"Redid {_describe(redone.main_operation)}")
    if _position_text(redone.refs) != _position_text(before):
        _print_position(session.replica, redone.refs)


@click.group("op", cls=Group)
def op_command() -> None:
    """List past operations, or go back to one.

    \b
    Example:
      pyvcs op log -n 5
    """


@op_command.command("log", cls=CommandWithCount)
@click.option("-n", "--max-count", type=number(0), metavar="N", help="Show at most N operations.")
@click.option("--json", "as_json", is_flag=True, help="Print one JSON object per line.")
@click.pass_obj
def log_command(session: Session, max_count: int | None, as_json: bool) -> None:
    """List operations: number, time, command, and what changed."""
    for operation in islice(operation_log(session.replica), max_count):
        if as_json:
            write_json(operation_shape(operation), line=True)
            continue
        when = when_text(operation.milliseconds)
        write_data(f"{operation.number}  {when}  {_command_text(operation)}")
        for line in _moves(session.replica, operation):
            write(f"      {line}")


@op_command.command("restore")
@click.argument("number", type=number(0))
@click.pass_obj
def restore_command(session: Session, number: int) -> None:
    """Restore branches, tags and files as they were after NUMBER.

    Like restoring a backup, this also drops what programs or pages have saved since. `pyvcs undo`
    brings it back.
    """
    refs = restore_operation(session.replica, number)
    _print_position(session.replica, refs)


def _moves(replica: Replica, operation: LoggedOperation) -> list[str]:
    """Return a line like `main 480a34a1 -> 93c1b2e4` for each branch whose tip changed."""
    tips_before = operation.before.get("tips", {})
    tips_after = operation.after.get("tips", {})
    lines = []
    for branch in sorted({*tips_before, *tips_after}):
        tips = tips_before.get(branch), tips_after.get(branch)
        before, after = (shown_id(replica, Oid.from_hex(tip)) if tip else "nothing" for tip in tips)
        lines.append(f"{branch} {before[:8]} -> {after[:8]}")
    return lines
