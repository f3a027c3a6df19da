"""Find the open conflicts of the checked out commit."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING

from pyvcs.errors import Refused
from pyvcs.objects.commit import Commit
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.refs.ref import Position
from pyvcs.replica import Replica
from pyvcs.worktree.changes import Change
from pyvcs.worktree.path_text import in_quotes

if TYPE_CHECKING:
    from pyvcs.conflicts.edited_files import EditedFiles, Taken


def sorted_conflicts(objects: ObjectReader, oids: Iterable[Oid]) -> tuple[Conflict, ...]:
    """Load conflicts, sorted by path and by position in the file."""
    return in_order(map(objects.conflict, oids))


def in_order(conflicts: Iterable[Conflict]) -> tuple[Conflict, ...]:
    """Return conflicts sorted by path, then by position in the file."""
    return tuple(sorted(conflicts, key=lambda conflict: (conflict.path, conflict.pointer or "")))


def still_unresolved(
    replica: Replica, position: Position, changed: Mapping[bytes, Change]
) -> dict[Oid, Conflict]:
    """Return the open conflicts of the checked out commit, after changes in the working tree.

    Those that `resolve` marked as resolved are not open. The conflicts of a renamed file are
    reported at its new path. Pointers lead into the committed document.
    """
    if position.commit is None:
        return {}
    return _in_worktree(replica, position.commit, changed).still_open(position.resolved)


def unresolved_in_commit(
    replica: Replica, position: Position, changed: Mapping[bytes, Change]
) -> tuple[Oid, ...]:
    """Store the conflicts that stay open in a commit of these changes, and return their oids."""
    if position.commit is None:
        return ()
    return store_open_conflicts(
        replica, _in_worktree(replica, position.commit, changed), position.resolved
    )


def check_whole_renames(
    replica: Replica, commit: Oid, changed: Mapping[bytes, Change], chosen: Collection[bytes]
) -> None:
    """Raise Refused if a commit of some paths has only one name of a renamed file in conflict.

    Its conflicts can't stay with the file then.
    """
    for old, new in _in_worktree(replica, commit, changed).renamed.items():
        if (old in chosen) != (new in chosen):
            raise Refused(
                f"{in_quotes(old)} has an open conflict, and was renamed to {in_quotes(new)}",
                hint="commit both paths together",
            )


def _in_worktree(replica: Replica, commit: Oid, changed: Mapping[bytes, Change]) -> EditedFiles:
    from pyvcs.conflicts.edited_files import EditedFiles

    files = {path: change.found for path, change in changed.items()}
    return EditedFiles(replica.store, replica.store.commit(commit), files, replica.worktree.read)


def unresolved_after(
    replica: Replica,
    parent: Commit,
    contents: Mapping[bytes, bytes | None],
    resolved: Collection[str],
    taken: Taken | None,
) -> tuple[Oid, ...]:
    """Return the conflicts of a commit that stay open after writing these files.

    These are the conflicts that the new content does not resolve, unless their pointer is in
    `resolved` ("" for a conflict of the whole file), or their side is `taken`.
    """
    from pyvcs.conflicts.edited_files import EditedFiles

    files = dict(contents)
    if taken is not None:
        blob = replica.store.blob
        files |= {path: file and blob(file[1]) for path, file in taken.files.items()}
    edited = EditedFiles(replica.store, parent, files, files.get)
    done = {
        oid
        for oid, conflict in edited.conflicts.items()
        if conflict.path in contents and (conflict.pointer or "") in resolved
    }
    return store_open_conflicts(
        replica, edited, done | ({taken.conflict} if taken and taken.conflict else set())
    )


def store_open_conflicts(
    replica: Replica, edited: EditedFiles, resolved: Collection[Oid]
) -> tuple[Oid, ...]:
    """Store the conflicts that stay open in one pack, and return their sorted oids."""
    with StoreWriter(replica.store) as writer:
        oids = set(map(writer.put, edited.after_edits(writer, resolved)))
        writer.publish()
    return tuple(sorted(oids))
