"""Tell someone whose conflict is no longer open who has resolved it, and how."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice

from pyvcs.conflicts.current_content import CurrentContents
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.open_conflicts import conflicts_listed_in
from pyvcs.conflicts.planned_files import CommittedFiles
from pyvcs.errors import NotFound
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict, file_of_fingerprint
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes, printable
from pyvcs.replica import Replica

MAX_SEARCHED = 200
"""The latest commits among which we look for a resolution."""
MAX_QUOTED = 80
"""The most characters of a resolution in a message."""


def already_answered(replica: Replica, tip: Oid, fingerprint: str) -> NotFound | None:
    """Return the error for a conflict that a recent commit has resolved, or else None."""
    file = file_of_fingerprint(fingerprint)

    def listed_in(commit: Oid) -> dict[str, OpenConflict]:
        return {each.fingerprint: each for each in conflicts_listed_in(replica.store, commit, file)}

    for oid, parent in _authored_changes(replica, tip):
        conflict = listed_in(parent).get(fingerprint)
        if conflict and all(each.hunk.id != conflict.hunk.id for each in listed_in(oid).values()):
            author = replica.store.commit(oid).author
            who = printable(author.name) if author else "somebody"
            return NotFound(
                f"the conflict about {conflict_location(conflict)} is no longer open:"
                f" {who} {_outcome(replica, conflict, before=parent, after=oid)}",
                hint=f"commit {oid.short()} shows the change",
            )
    return None


def _authored_changes(replica: Replica, tip: Oid) -> Iterator[tuple[Oid, Oid]]:
    """Yield the latest commits that are no merges, each with its parent."""
    graph = replica.history.graph
    for oid in islice(replica.history.latest_first([tip]), MAX_SEARCHED):
        if len(parents := graph.parents(oid)) == 1:
            yield oid, parents[0]


def _outcome(replica: Replica, conflict: OpenConflict, *, before: Oid, after: Oid) -> str:
    """Say what a commit has made of a conflict, such as `kept 8080`."""
    file = CommittedFiles(replica, after).file(conflict.path)
    if file is None:
        is_renamed = conflict.form is ConflictForm.PATHS and b"" not in conflict.hunk.contents
        return "chose another name for the file" if is_renamed else "deleted the file"
    files = CommittedFiles(replica, before)  # Only its conflict file can locate the conflict.
    is_replaced = files.file(conflict.path) != file
    files.changes[conflict.path] = file
    content = CurrentContents(files).of(conflict)
    if content is None:
        return "chose the other version" if is_replaced else f"kept {in_quotes(conflict.path)}"
    if not content:
        return "deleted it"
    text = " ".join(content.decode("utf-8-sig", "replace").split())
    text = printable(text if len(text) <= MAX_QUOTED else f"{text[:MAX_QUOTED]}…")
    return f"chose {text}" if conflict.form is ConflictForm.VALUES else f"chose “{text}”"
