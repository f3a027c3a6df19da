"""The journal lists the files that a command is replacing, so that they can be rolled back.

It is written before the first file changes, and removed after the refs have changed.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from pyvcs.errors import InvalidObject
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import Difference, File
from pyvcs.objects.tree import check_path
from pyvcs.paths.tree_paths import base_name, folder_of, path_prefixes
from pyvcs.refs.operation_log import blobs_of
from pyvcs.state.cache_file import read_cache, with_checksum
from pyvcs.state.location import REPLACED_KEY
from pyvcs.state.permissions import Permissions
from pyvcs.worktree.update.move_paths import Moves
from pyvcs.worktree.update.replace_files import Replacement
from pyvcs.worktree.worktree import Worktree

_MAGIC = b"pyvcsRF\x04"

type _EncodedFile = tuple[str, bytes]
"""The letter of a mode, and an oid."""


@dataclass(frozen=True, slots=True)
class Journal:
    """The old and new files of an update, and the number of the last operation before it."""

    last_operation: int
    files: Sequence[Difference]
    permissions: Mapping[bytes, Permissions]
    """Those of the removed files and of their folders, which a rollback must create again."""
    carried: Moves = ()
    """The ignored files that move with their folder. The journals of 1.0.0rc6 lack them."""


def write_journal(
    store: ObjectStore,
    worktree: Worktree,
    replacements: Sequence[Replacement],
    last_operation: int,
    carried: Moves = (),
) -> None:
    """Record the files that are about to change, and flush the record to disk."""
    rows = [
        (path, _encode(before), _encode(after))
        for path, _, before, after in replacements
        if before != after
    ]
    removed = [file.path for file in replacements if file.found and file.after is None]
    permissions = {}
    for path in {part for file in removed for part in path_prefixes(file)}:
        if status := worktree.listed_status(path):
            permissions[path] = status.st_mode, status.st_uid, status.st_gid
    record = last_operation, rows, permissions, *carried
    store.backend.append(REPLACED_KEY, with_checksum(_MAGIC, record), at=0)


def read_journal(store: ObjectStore) -> Journal | None:
    """Return the journal, or None if it is missing, incomplete or in another format."""
    record = read_cache(store.backend, REPLACED_KEY, _MAGIC)
    if record is None:
        return None
    last_operation, rows, encoded_permissions, *moves = record
    files = [
        Difference(path, _decode(before), _decode(after))
        for path, before, after in rows
        if _is_in_worktree(path)
    ]
    permissions = {path: Permissions(*numbers) for path, numbers in encoded_permissions.items()}
    carried = [move for move in moves if all(map(_is_in_a_subfolder, move))]
    return Journal(last_operation, files, permissions, carried)


def remove_journal(store: ObjectStore) -> None:
    """Remove the journal. After this, the update can't be rolled back."""
    store.backend.delete(REPLACED_KEY)


def replaced_oids(store: ObjectStore) -> list[Oid]:
    """Return the old and new blobs of a command that was killed. `gc` keeps them."""
    journal = read_journal(store)
    if journal is None:
        return []
    return blobs_of(file for _, before, after in journal.files for file in (before, after))


def _is_in_worktree(path: bytes) -> bool:
    """Return whether a commit could have this path. A rollback must not even read `../notes`."""
    try:
        check_path(path)
    except InvalidObject:
        return False
    return True


def _is_in_a_subfolder(path: bytes) -> bool:
    """Return whether a path may have moved with its folder. Its own name may be `.git`."""
    return _is_in_worktree(folder_of(path)) and base_name(path) not in (b"", b".", b"..")


def _encode(file: File | None) -> _EncodedFile | None:
    if file is None:
        return None
    mode, oid = file
    return mode.value, bytes(oid)


def _decode(encoded: _EncodedFile | None) -> File | None:
    if encoded is None:
        return None
    mode, oid = encoded
    return File(Mode(mode), Oid(oid))
