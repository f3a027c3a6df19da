"""Find who has resolved a conflict, and how: after it is gone, or after it has reopened."""

from collections.abc import Collection, Iterator
from functools import partial
from itertools import islice

from pyvcs.conflicts.current_content import CurrentContents
from pyvcs.conflicts.messages import conflict_location
from pyvcs.conflicts.open_conflicts import changed_conflicts, conflicts_listed_in
from pyvcs.conflicts.plan_resolutions import conflict_file_of
from pyvcs.conflicts.planned_files import CommittedFiles
from pyvcs.errors import NotFound
from pyvcs.ext.server.browse.tables import rows_below
from pyvcs.ext.server.browse.typed import table_header
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict, file_of_fingerprint
from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.table.named_rows import text_of
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes, printable
from pyvcs.replica import Replica

MAX_SEARCHED = 200
"""The latest commits among which we look for a resolution."""
MAX_QUOTED = 80
"""The most characters of a resolution in a message."""


def already_answered(replica: Replica, tip: Oid, fingerprint: str) -> NotFound | None:
    """Return the error for a conflict that a recent commit has answered, or else None."""
    file = file_of_fingerprint(fingerprint)

    def listed_in(commit: Oid) -> dict[str, OpenConflict]:
        return {each.fingerprint: each for each in conflicts_listed_in(replica.store, commit, file)}

    for oid, parent in _authored_changes(replica, tip):
        conflict = listed_in(parent).get(fingerprint)
        if conflict and fingerprint not in (later := listed_in(oid)):
            author = replica.store.commit(oid).author
            who = printable(author.name) if author else "somebody"
            if rest := [each for each in later.values() if each.hunk.id == conflict.hunk.id]:
                state, deed = "has changed", _chosen_cells(replica, conflict, rest[0], after=oid)
            else:
                state = "is no longer open"
                deed = _outcome(replica, conflict, before=parent, after=oid)
            return NotFound(
                f"the conflict about {conflict_location(conflict)} {state}: {who} {deed}",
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
    paths = {each.path for each in conflicts}
    answers: dict[OpenConflict, dict[Oid, bytes | None]] = {}
    for oid, parent in _authored_changes(replica, tip) if conflicts else ():
        before, after = store.commit(parent).tree, store.commit(oid).tree
        if paths.isdisjoint(map(subject_of, find_conflict_files(store, before, unless_in=after))):
            continue
        left = {(each.path, each.hunk.id) for each in changed_conflicts(store, oid, since=parent)}
        for old in changed_conflicts(store, parent, since=oid):
            if (old.path, old.hunk.id) in left:
                continue
            for conflict in filter(partial(_may_be_one, old), conflicts):
                later = answers.setdefault(conflict, {})
                content = _chosen(replica, old, before=parent, after=oid)
                is_outdated = any(history.is_ancestor(oid, other) for other in later)
                if content in conflict.hunk.contents and not is_outdated:
                    later[oid] = content
    reopened = {}
    for conflict, chosen in answers.items():
        commits = {content: oid for oid, content in chosen.items()}
        if all(side in commits for side in conflict.hunk.contents):
            reopened[conflict] = [commits[side] for side in conflict.hunk.contents]
    return reopened


def _may_be_one(old: OpenConflict, new: OpenConflict) -> bool:
    """Lines get another id when their conflict reopens, but they keep their base."""
    has_same_lines = old.form is ConflictForm.LINES and old.hunk.base == new.hunk.base
    return old.path == new.path and (old.hunk.id == new.hunk.id or has_same_lines)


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
    text = " ".join(text_of(content).removeprefix("\ufeff").split())
    text = printable(text if len(text) <= MAX_QUOTED else f"{text[:MAX_QUOTED]}…")
    return f"chose {text}" if conflict.form is ConflictForm.VALUES else f"chose “{text}”"


def _chosen_cells(replica: Replica, old: OpenConflict, rest: OpenConflict, *, after: Oid) -> str:
    """Say which cells of a row a commit has decided. It has written them into the base, too."""
    header = table_header(conflict_file_of(CommittedFiles(replica, after), rest), rest)
    if not (header and old.hunk.base and rest.hunk.base):
        return "resolved a part of it"
    was, now = (rows_below(header, old.path, each.hunk.base) or [header] for each in (old, rest))
    cells = zip(header.cells, was[0].cells, now[0].cells, strict=False)
    chosen = " and ".join(f"“{new}” for {name}" for name, cell, new in cells if new != cell)
    return printable(f"chose {chosen or 'a cell'}")
