"""List the places of conflict files, each with the pointer that its address leads to now."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from pyvcs.merge.conflicts.conflict import Form, Place, StoredConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.conflicts.value_places import decode_value, document_value
from pyvcs.merge.json.address import Addresses
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT


def list_conflicts(
    files: Mapping[bytes, ConflictFile | None], read: Callable[[bytes], bytes | None]
) -> tuple[StoredConflict, ...]:
    """Return the conflicts in some conflict files, sorted by path. Files that are None are skipped.

    `read` returns the content that a document has now, or None if it is missing.
    """
    conflicts = []
    for path, file in files.items():
        if file is None:
            continue
        subject = subject_of(path)
        content = read(subject) if file.form is Form.VALUES else None
        addresses = Addresses(document_value(subject, content, file.format))
        for place in file.places:
            pointer = _pointer(addresses, place)
            conflicts.append(StoredConflict(subject, path, file.form, place, pointer))
    return tuple(sorted(conflicts, key=lambda conflict: (conflict.path, conflict.file)))


def _pointer(addresses: Addresses, place: Place) -> str | None:
    if not place.address:
        return None
    location = addresses.locate(decode_value(place.address))
    return None if location.value is ABSENT else join_pointer(location.path)
