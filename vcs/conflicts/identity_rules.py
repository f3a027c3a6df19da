"""Find the `identity` rules that would have avoided many of the open conflicts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pyvcs.conflicts.file_rules import rules_of_file
from pyvcs.conflicts.line_suggestion import versions_of_writers
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.display.missing_identity import missing_identities
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.json.value import Json
from pyvcs.merge.merged_file import FileConflict
from pyvcs.replica import Replica


def identity_rules(
    replica: Replica, conflicts: Iterable[OpenConflict]
) -> dict[bytes, dict[str, str]]:
    """Return the fields that could identify records in conflict, as `{path: {pointer: field}}`."""
    by_path: dict[bytes, list[OpenConflict]] = {}
    for conflict in conflicts:
        if conflict.pointer is not None:
            by_path.setdefault(conflict.path, []).append(conflict)
    return {
        path: missing_identities(
            (FileConflict(each.kind, each.pointer, decode_value(each.hunk.base)) for each in own),
            _versions(replica, path, own),
            rules_of_file(replica, replica.refs.position.commit, path),
        )
        for path, own in by_path.items()
    }


def _versions(replica: Replica, path: bytes, conflicts: list[OpenConflict]) -> Iterator[Json]:
    """Yield the values of base, ours and theirs, as far as the history has them."""
    file = ConflictFile(ConflictForm.VALUES, tuple(each.hunk for each in conflicts))
    document = None
    for content in versions_of_writers(replica, path, file) or ():
        if document := parse_if_valid(path, content, file.format, like=document):
            yield document.value
