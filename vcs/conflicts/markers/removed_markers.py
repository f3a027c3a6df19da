"""Find the conflicts whose markers a person has removed. A commit by hand resolves them.

Idea.        The operation log tells what pyvcs last did to a file. If it wrote markers, and they
             are gone, then somebody else removed them.
Invariant.   Only conflicts that these markers showed count. If pyvcs has touched the file since
             (`restore`, `stash`, a sync, a commit of the watcher), none does.
Not handled. An editor that never loaded the markers removes them, too, as in git.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from itertools import islice

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.paths import is_selected
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.refs.ref_codec import decode_position
from pyvcs.replica import Replica
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES, MarkedFile
from pyvcs.worktree.marked_files import conflict_files_beside

MAX_OPERATIONS = 200
"""How far back a commit reads the operation log. Older markers need `pyvcs resolve`."""

_MARKER_LINE = re.compile(rb"(?m)^[ \t]*[<|=>]{7}")


def edited_conflicts(replica: Replica, paths: Collection[bytes]) -> list[OpenConflict]:
    """Return those of the `unmarked_conflicts` that a commit by hand would resolve."""
    return [
        conflict
        for conflict in unmarked_conflicts(replica, paths)
        # A value has no pointer if the edit has left an invalid document.
        if conflict.form is ConflictForm.LINES or conflict.pointer is not None
    ]


def unmarked_conflicts(replica: Replica, paths: Collection[bytes]) -> list[OpenConflict]:
    """Return the open conflicts at or below `paths` whose markers were edited away."""
    worktree = replica.worktree
    once_marked = {note.path for note in CONFLICT_NOTES.read(replica.backend).marked_files}
    # Notes outlive their conflicts. That must not cost each later commit a scan of all files.
    in_conflict = {
        path
        for path in once_marked
        if is_selected(path, paths)
        and worktree.look(path)
        and conflict_files_beside(worktree, path)
    }
    shown = {
        note.path: note.conflict_ids
        for note in last_marked(replica, in_conflict)
        if _is_finished(replica, note)
    }
    if not shown:
        return []
    return [
        conflict
        for conflict in open_conflicts(replica)
        if conflict.hunk.id in shown.get(conflict.path, ())
    ]


def last_marked(replica: Replica, paths: Collection[bytes]) -> list[MarkedFile]:
    """Return the notes of those files in which the last thing that pyvcs did was to mark them."""
    notes = [
        note for note in CONFLICT_NOTES.read(replica.backend).marked_files if note.path in paths
    ]
    if not notes:
        return []
    by_version = {(note.path, note.after): note for note in notes}
    untouched = {note.path for note in notes}
    found = []
    for operation in islice(replica.ref_store.operations(), MAX_OPERATIONS):
        for path, file in operation.files_after().items():
            if path in untouched and file and (note := by_version.get((path, file.oid))):
                found.append(note)
            untouched.discard(path)
        if not untouched:
            break
        if "head" in operation.before:
            before = decode_position(operation.before["head"]).commit
            after = decode_position(operation.after["head"]).commit
            changes = commit_differences(replica.store, before, after)
            untouched -= {subject_of(change.path) for change in changes}
    return found


def _is_finished(replica: Replica, note: MarkedFile) -> bool:
    """Return whether a file is there, is not empty, and has no line of its markers left."""
    content = replica.worktree.read(note.path)
    if not content or not replica.store.has(note.before):
        return False
    # A text can have such lines of its own, as `=======` under a heading.
    own_lines = _MARKER_LINE.findall(replica.store.blob(note.before))
    return len(_MARKER_LINE.findall(content)) <= len(own_lines)
