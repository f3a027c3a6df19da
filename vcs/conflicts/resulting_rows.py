"""Find the rows that a resolution has left in a table, so that a person can check them.

A side keeps the other's edits of the same row. So `500,g` against `0.6,kg` can give `500,kg`.
"""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from pyvcs.conflicts.file_rules import key_of_table
from pyvcs.conflicts.plan_resolutions import conflict_file_of
from pyvcs.conflicts.planned_files import PlannedFiles
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.row_hunks import FollowedRows, header_of


class ResultingRows(NamedTuple):
    """The `header` of a table, and the `rows` at its resolved conflicts."""

    header: bytes
    rows: list[bytes]


def conflict_files_of_tables(
    files: PlannedFiles, conflicts: Iterable[OpenConflict]
) -> dict[bytes, ConflictFile]:
    """Return the conflict files, by their paths, that list some conflicts in the rows of tables."""
    one_each = {conflict.file: conflict for conflict in conflicts if conflict.find_cause}
    return {path: conflict_file_of(files, conflict) for path, conflict in one_each.items()}


def resulting_rows(
    files: PlannedFiles, resolved: Iterable[OpenConflict], stored: Mapping[bytes, ConflictFile]
) -> dict[bytes, ResultingRows]:
    """Return these rows by path. `stored` has the conflict files from before the resolution."""
    followed: dict[bytes, FollowedRows] = {}
    results: dict[bytes, ResultingRows] = {}
    for conflict in resolved:
        path = conflict.path
        if conflict.file not in stored:
            continue
        if conflict.file not in followed:
            key = key_of_table(files.replica, files.commit, path)
            table = FollowedRows(stored[conflict.file], path, files.read(path) or b"", key)
            followed[conflict.file] = table
            if table.now:
                results.setdefault(path, ResultingRows(header_of(table.file, key), []))
        if row := followed[conflict.file].now.get(conflict.hunk.id):
            results[path].rows.append(row)
    return {path: result for path, result in results.items() if result.rows}
