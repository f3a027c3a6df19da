"""Find the old name of a key that one side renamed, while the other edited its value."""

from pyvcs.conflicts.describe import ConflictDetails
from pyvcs.merge.conflicts.conflict import ConflictForm
from pyvcs.merge.conflicts.value_hunks import decode_value, document_value
from pyvcs.merge.json.address import locate
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.renamed_keys import is_edit_of_renamed_key
from pyvcs.merge.json.value import Json
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import content_at


def former_key(store: ObjectReader, details: ConflictDetails, side: int) -> str | None:
    """Return the key that the side with this index has renamed, if its commit shows that."""
    conflict, commit = details.conflict, details.sides[side].commit
    hunk = conflict.hunk
    if conflict.form is not ConflictForm.VALUES or commit is None:
        return None
    base = decode_value(hunk.base)
    if not is_edit_of_renamed_key(hunk.kind, base, [decode_value(hunk.contents[side])]):
        return None

    def members(oid: Oid) -> dict[str, Json]:
        content = content_at(store, store.commit(oid).tree, conflict.path)
        document = document_value(conflict.path, content, hunk.format)
        value = locate(document, decode_value(hunk.address)[:-1]).value
        return value if isinstance(value, dict) else {}

    after = members(commit)
    removed = {
        key
        for parent in store.commit(commit).parents
        for key, value in members(parent).items()
        if key not in after and equal_values(value, base)
    }
    return removed.pop() if len(removed) == 1 else None
