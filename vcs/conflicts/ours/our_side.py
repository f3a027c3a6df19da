"""Look up which side of a conflict is ours. `note_sides.py` noted it when the conflict arrived."""

from collections.abc import Collection

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, OpenConflict
from pyvcs.merge.conflicts.names import short_id
from pyvcs.objects.store.tree_files import File
from pyvcs.paths.path_text import path_text
from pyvcs.replica import Replica
from pyvcs.worktree.changes import version_of
from pyvcs.worktree.conflict_notes import CONFLICT_NOTES


def our_sides(replica: Replica, conflicts: Collection[OpenConflict]) -> list[int | None]:
    """Return for each conflict the index of our side in `hunk.sides`, or None if none is ours."""
    if not conflicts or not replica.has_worktree:
        return [None] * len(conflicts)
    our_keys = keys_of_our_sides(replica)
    indices = []
    for conflict in conflicts:
        entry = replica.worktree.look(conflict.path) if conflict.form is ConflictForm.COPY else None
        shown_file = None if entry is None else version_of(replica.worktree, entry)
        keys = side_keys(conflict.hunk, shown_file)
        noted = our_keys.intersection(keys)
        indices.append(keys.index(noted.pop()) if len(noted) == 1 else None)
    return indices


def whose_versions(
    replica: Replica, conflicts: Collection[OpenConflict]
) -> dict[OpenConflict, str]:
    """Return a message for each conflict copy, telling the user which file has their version.

    A file that can't be merged keeps one version, and the other is saved as a copy beside it.
    Conflicts in which neither version is known to be the user's are left out.
    """
    copies = [conflict for conflict in conflicts if conflict.form is ConflictForm.COPY]
    sentences = {}
    for copy, ours in zip(copies, our_sides(replica, copies), strict=True):
        if ours is not None:
            shown, other = ("your", "theirs") if ours == 0 else ("their", "yours")
            path, file = path_text(copy.path), path_text(copy.file)
            sentences[copy] = f"{path} got {shown} version, and {file} has {other}"
    return sentences


def keys_of_our_sides(replica: Replica) -> set[str]:
    """Return the identifiers of the conflict sides that were recorded as the local user's.

    Sides are recorded per branch. If the current branch has no record of a side, for example
    because the branch is new, the records of other branches apply.
    """
    notes = CONFLICT_NOTES.read(replica.backend).sides
    branch = replica.refs.position.branch
    not_ours_here = {note.key for note in notes if note.branch == branch and not note.is_ours}
    return {note.key for note in notes if note.is_ours} - not_ours_here


def side_keys(hunk: ConflictHunk, shown_file: File | None) -> list[str]:
    """Return an identifier for each side of a conflict, stable if sides are added or reordered.

    For a conflict between a file and its conflict copy, pass the file's current version as
    `shown_file`; otherwise pass None. The two versions are then identified by their blobs, so
    editing the file changes its identifier.
    """
    if shown_file is not None:
        _, blob = shown_file
        return [short_id(hunk.shown, blob_id.encode()) for blob_id in (short_id(blob), hunk.id)]
    keys = []
    for side in hunk.sides:
        sources = [origin.commit or origin.replica for origin in side.origins]
        keys.append(short_id(hunk.address, hunk.base, side.content, *map(str.encode, sources)))
    return keys
