"""Check a clean merge of a file. See "Lock files" in docs/reference/merging.md."""

from collections.abc import Sequence
from dataclasses import replace

from pyvcs.merge.file.merged_file import FileConflict, MergedFile
from pyvcs.merge.file_format import is_lock_file
from pyvcs.merge.result import ConflictKind
lazy from pyvcs.merge.documents.document import Document
lazy from pyvcs.merge.suggestions.check_lock_file import lock_file_faults


def with_checks(path: bytes, merged: MergedFile, *, ours: bytes, theirs: bytes) -> MergedFile:
    """Return a clean merge with a conflict for each failed check. Other merges stay as they are."""
    if not merged.is_clean or merged.content in (ours, theirs):
        return merged
    failed = failed_checks(path, merged.content, sides=(ours, theirs), parsed=merged.parsed)
    return replace(merged, conflicts=failed) if failed else merged


def failed_checks(
    path: bytes, merged: bytes, *, sides: Sequence[bytes], parsed: Sequence[Document] = ()
) -> tuple[FileConflict, ...]:
    """Return a conflict of the kind CHECK for each fault that a merge has, and no side.

    Versions that are `parsed` already save time. Raises nothing for files that it can't read.
    """
    if not is_lock_file(path):
        return ()
    reasons = lock_file_faults(path, sides=sides, merged=merged, parsed=parsed)
    return tuple(FileConflict(ConflictKind.CHECK, None, reason=reason) for reason in reasons)
