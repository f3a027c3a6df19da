"""Tell whether two trees show the same side of a conflict that both have."""

from __future__ import annotations

from pyvcs.errors import NotJson
from pyvcs.merge.documents.read_document import read_document
from pyvcs.merge.json.equality import identical_values
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.result import WHOLE_FILE_KINDS
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import content_at, file_at


def show_the_same(objects: ObjectReader, conflict: Conflict, old: Oid, new: Oid) -> bool:
    """Return whether two trees show the same value or whole file for a conflict.

    A merge of other heads may find the same conflict, but show another of its sides. Conflicts
    that hide no side, such as those with markers, always count as the same.
    """
    path, pointer = conflict.path, conflict.pointer
    if file_at(objects, old, path) == file_at(objects, new, path):
        return True
    if pointer is None:
        return conflict.kind not in WHOLE_FILE_KINDS
    try:
        documents = [read_document(path, content_at(objects, x, path) or b"") for x in (old, new)]
    except NotJson:
        return False
    return identical_values(*(resolve_pointer(each, pointer) for each in documents))
