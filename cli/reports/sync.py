"""Report what was sent, received or refused, for `sync`, `fetch`, `pull` and `push`."""

from collections.abc import Sequence

from pyvcs.cli.format.json import JsonObject, oid_shape
from pyvcs.cli.format.text import FIX_UPSTREAM, counted, is_pull_only
from pyvcs.cli.output import info, write
from pyvcs.cli.session import Session
from pyvcs.paths.path_text import some_of
from pyvcs.refs.ref import BranchUpdate
from pyvcs.state.remote import Remote
from pyvcs.sync.results.outcome import Refusal, StepResult, TagUpdate


def print_refusals(session: Session, *refusals: Refusal) -> None:
    """Say why one side did not take the refs of the other."""
    for refusal in refusals:
        info(f"error: {refusal.message}")
        if hint := FIX_UPSTREAM if is_pull_only(session.replica) else refusal.hint:
            info(f"hint: {hint}")


def received_shape(received: StepResult) -> JsonObject:
    """Return what one side received as JSON: commits, and changed branches and tags."""
    return {
        "commits": received.commits,  #: the number of commits
        "moved": [  #: the branches that have changed
            {
                "branch": move.branch,
                "before": oid_shape(move.before),
                "after": oid_shape(move.after),
                "heads": [str(oid) for oid in move.heads],
            }
            for move in received.moved
        ],
        #: the lists `new`, `moved` and `deleted`
        "tags": {change.value: list(received.names(change)) for change in TagUpdate},
    }


def print_transfer(received: StepResult, *, verb: str, where: str, prefix: str = "") -> None:
    """Print the commits, branches and tags that one side has received. `prefix` is for branches."""
    if received.commits:
        write(f"{verb} {counted(received.commits, 'commit')} {where}")
    else:
        write(f"{verb} {where}")
    for move in received.moved:
        write(f"  {prefix}{_move_line(move)}")
    for change in TagUpdate:
        if names := received.names(change):
            write(f"  {change.value} {'tag' if len(names) == 1 else 'tags'}: {some_of(names)}")


def _move_line(move: BranchUpdate) -> str:
    if move.after is None:
        return f"{move.branch}: deleted"
    before = "new" if move.before is None else move.before.short()
    return f"{move.branch}: {before} -> {move.after.short()}"


def step_shape(remote: Remote, key: str, result: StepResult, notes: Sequence[str]) -> JsonObject:
    """Return a fetch or push as JSON. `key` is "fetched" or "pushed"."""
    has_skipped = key == "fetched" and result.skipped  # A push doesn't need those files.
    return {
        "remote": remote.name_or_address,
        key: received_shape(result),
        #: false if something was skipped or rejected
        "complete": not (result.lost or has_skipped or result.refusal),
        "notes": list(notes),  #: warnings for people
    }
