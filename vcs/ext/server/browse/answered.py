"""Find who has resolved a conflict, and how: after it is gone, or after it has reopened."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import islice

from pyvcs.conflicts.current_content import CurrentContents
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.open_conflicts import changed_conflicts, conflicts_listed_in
from pyvcs.conflicts.planned_files import CommittedFiles
from pyvcs.errors import NotFound
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict, file_of_fingerprint
from pyvcs.merge.conflicts.find_files import find_conflict_files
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


def rival_answers(
    replica: Replica, tip: Oid, conflicts: Collection[OpenConflict]
) -> dict[OpenConflict, list[Oid]]:
    """Return the commit that chose each side, for the conflicts that such choices have reopened.

    A conflict file can't tell: a choice of what the file has already doesn't change that file.
    """
    store, history = replica.store, replica.history
    wanted = {(each.path, each.hunk.id): each for each in conflicts}
    files = {each.file for each in conflicts}
    answers: dict[OpenConflict, dict[Oid, bytes | None]] = {}
    for oid, parent in _authored_changes(replica, tip) if conflicts else ():
        before, after = store.commit(parent).tree, store.commit(oid).tree
        if files.isdisjoint(find_conflict_files(store, before, unless_in=after)):
            continue
        left = {(each.path, each.hunk.id) for each in changed_conflicts(store, oid, since=parent)}
        for old in changed_conflicts(store, parent, since=oid):
            name = old.path, old.hunk.id
            if name in wanted and name not in left:
                later = answers.setdefault(wanted[name], {})
                if not any(history.is_ancestor(oid, other) for other in later):
                    later[oid] = _chosen(replica, old, before=parent, after=oid)
    reopened = {}
    for conflict, chosen in answers.items():
        commits = {content: oid for oid, content in chosen.items()}
        if all(side in commits for side in conflict.hunk.contents):
            reopened[conflict] = [commits[side] for side in conflict.hunk.contents]
    return reopened


def _chosen(replica: Replica, conflict: OpenConflict, *, before: Oid, after: Oid) -> bytes | None:
    """Return the value, lines or path that a commit has given a conflict, if we can tell."""
    resolved = CommittedFiles(replica, after)
    if conflict.form is ConflictForm.PATHS:
        return next((path for path in conflict.hunk.contents if path and resolved.file(path)), b"")
    files = CommittedFiles(replica, before)  # Only its conflict file can locate the conflict.
    files.changes[conflict.path] = resolved.file(conflict.path)
    return CurrentContents(files).of(conflict)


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
    is_replaced = CommittedFiles(replica, before).file(conflict.path) != file
    content = _chosen(replica, conflict, before=before, after=after)
    if content is None or conflict.form is ConflictForm.PATHS:
        return "chose the other version" if is_replaced else f"kept {in_quotes(conflict.path)}"
    if not content:
        return "deleted it"
    text = " ".join(content.decode("utf-8-sig", "replace").split())
    text = printable(text if len(text) <= MAX_QUOTED else f"{text[:MAX_QUOTED]}…")
    return f"chose {text}" if conflict.form is ConflictForm.VALUES else f"chose “{text}”"
