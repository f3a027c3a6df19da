"""Let a new conflict in a text or a binary file take the place of the one that it continues.

Idea.        One side of a merge has a conflict that hides some content. The other side never had
             that conflict, and has changed this very content. So the merge asks again, with the
             newer content, and the old question can go.
Invariant.   Content only goes if somebody who had it in their file replaced it. If both sides have
             new conflicts in a file, a merge may have hidden it instead, so everything stays.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pyvcs.merge.conflicts.conflict import Form, Place
from pyvcs.merge.conflicts.conflict_file import load_conflict_file
from pyvcs.merge.conflicts.find_files import find_conflict_files
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.tree.new_conflicts import NewConflicts
from pyvcs.merge.tree.side import MergeStore
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, apply_changes


def without_outdated(
    objects: MergeStore, new: NewConflicts, subjects: Collection[bytes], *, base: Oid, merged: Oid
) -> Oid:
    """Return the merged tree without the conflicts that the `new` ones replace.

    `subjects` are the files to which exactly one side has added conflict files.
    """
    if not subjects or not new.paths:
        return merged
    changes: dict[bytes, File | None] = {}
    for path, entry in find_conflict_files(objects, merged, unless_in=base).items():
        subject = subject_of(path)
        file = load_conflict_file(objects, path, entry.oid) if subject in subjects else None
        if file is None:
            continue
        if file.form is Form.COPY and entry.oid == new.bases_of_copies.get(subject):
            changes[path] = None
        elif file.form is Form.LINES:
            outdated = _outdated(old=file.places, new=new.places_in_lines.get(subject, ()))
            rest = file.without(outdated)
            if not rest.places:
                changes[path] = None
            elif outdated:
                changes[path] = Mode.FILE, objects.put(rest.encode())
    return apply_changes(objects, objects, merged, changes) if changes else merged


def _outdated(*, old: Sequence[Place], new: Sequence[Place]) -> set[str]:
    """Return the ids of the old places whose hidden side is the base of a new one.

    Their shown side has to be a side of the new place, so that only the hidden one has changed.
    """
    ids_by_contents: dict[tuple[bytes, ...], list[str]] = {}
    for place in old:
        ids_by_contents.setdefault(place.contents, []).append(place.id)
    outdated = set()
    for place in new:
        hidden = place.base
        for shown in place.contents:
            ids = ids_by_contents.get((shown, hidden), [])
            if len(ids) == 1:  # among equal places, nobody can tell which one was changed
                outdated.update(ids)
    return outdated
