"""Find the `identity` rules that would have avoided open conflicts, and those that failed to."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pyvcs.conflicts.file_rules import key_of_table, rules_of_file
from pyvcs.conflicts.line_suggestion import merged_cells, versions_of_writers
from pyvcs.errors import InvalidDocument
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile, parse_conflict_file
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.display.missing_identity import missing_identities
from pyvcs.merge.documents.read_document import parse_if_valid
from pyvcs.merge.json.value import Json
from pyvcs.merge.merged_file import FileConflict
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.table.by_key import RowsByKey
from pyvcs.merge.table.merge_table import order_and_check
from pyvcs.merge.versions import Versions
from pyvcs.replica import Replica


def identity_rules(
    replica: Replica, conflicts: Collection[OpenConflict]
) -> dict[bytes, Mapping[str, Sequence[str]]]:
    """Return the fields that could identify records in conflict, as `{path: {pointer: field}}`."""
    by_path: dict[bytes, list[OpenConflict]] = {}
    for conflict in conflicts:
        if conflict.pointer is not None:
            by_path.setdefault(conflict.path, []).append(conflict)
    commit = replica.refs.position.commit
    of_tables: dict[bytes, Mapping[str, Sequence[str]]] = {
        path: {"": cells.identity}
        for path, file in _table_conflicts(replica, conflicts)
        if (cells := merged_cells(replica, commit, path, file, file.text_with({})))
    }
    return of_tables | {
        path: missing_identities(
            map(_with_values, own),
            _versions(replica, path, own),
            rules_of_file(replica, commit, path),
        )
        for path, own in by_path.items()
    }


def _with_values(conflict: OpenConflict) -> FileConflict:
    hunk = conflict.hunk
    base, first, last = map(decode_value, (hunk.base, hunk.contents[0], hunk.contents[-1]))
    return FileConflict(conflict.kind, conflict.pointer, base, first, last)


def unused_keys(replica: Replica, conflicts: Iterable[OpenConflict]) -> dict[bytes, str]:
    """Return why the declared keys of tables couldn't apply. Conflict files store no reasons."""
    reasons = {}
    for path, file in _table_conflicts(replica, conflicts):
        if key := key_of_table(replica, replica.refs.position.commit, path):
            base = file.text_with({hunk.id: hunk.base for hunk in file.hunks})
            texts = Versions(base, file.text_with_side(0), file.text_with_side(1))
            try:
                order_and_check(RowsByKey(texts, key))
            except InvalidDocument as error:
                reasons[path] = str(error)
    return reasons


def _table_conflicts(
    replica: Replica, conflicts: Iterable[OpenConflict]
) -> Iterator[tuple[bytes, ConflictFile]]:
    """Yield the path and the conflict file of each table whose content is in conflict."""
    forms = ConflictForm.LINES, ConflictForm.FILES
    for path, name in sorted({(each.path, each.file) for each in conflicts if each.form in forms}):
        rules = rules_of_file(replica, replica.refs.position.commit, path)
        content = replica.worktree.read(name) if merge_format(path, rules) == "table" else None
        if content and (file := parse_conflict_file(name, content)):
            yield path, file


def _versions(replica: Replica, path: bytes, conflicts: list[OpenConflict]) -> Iterator[Json]:
    """Yield the values of base, ours and theirs, as far as the history has them."""
    file = ConflictFile(ConflictForm.VALUES, tuple(each.hunk for each in conflicts))
    document = None
    for content in versions_of_writers(replica, path, file) or ():
        if document := parse_if_valid(path, content, file.format, like=document):
            yield document.value
