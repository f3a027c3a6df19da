"""Find the local work that makes a machine differ from the others, if it only pulls."""

from __future__ import annotations

from pyvcs.errors import Refused
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.operations.status import status
from pyvcs.path_text import path_text, some_of
from pyvcs.queries.vanished_content import vanished_content
from pyvcs.replica import Replica


def local_work_warnings(replica: Replica) -> list[str]:
    """Return warnings for edits of tracked files, their conflicts, and commits that no remote has.

    New files get none, because a host may have its own, such as a key. Raises Refused if most files
    have vanished: don't sync then.
    """
    current = status(replica)
    vanished = vanished_content(replica, current.changes)
    if vanished.is_most_files:
        raise Refused(
            f"stopped, because {vanished.sentence}",
            hint="to get them back, connect their drive, or run `pyvcs restore .`",
        )
    if current.branch is not None and current.is_private:
        return [f"{current.branch} is private, so no updates come; `pyvcs switch BRANCH` goes back"]
    warnings = []
    if current.branch is None:
        warnings.append(
            "you are not on a branch, so no updates come; `pyvcs sync --reset` goes back"
        )
    edited = {
        path_text(subject_of(change.path))
        for change in current.changes
        if change.before is not None or parse_conflict_name(change.path)
    }
    if edited:  # A plain `diff` would also print new files, such as the host's settings.
        warnings.append(
            f"edited here, and not sent: {some_of(sorted(edited))};"
            " `pyvcs diff FILE` shows the edits, and `pyvcs sync --reset` drops them"
        )
    if current.remotes and all(remote.ahead for remote in current.remotes):
        warnings.append(
            f"{current.branch} has commits that were not sent; `pyvcs sync --reset` drops them"
        )
    return warnings
