"""Check a clean merge of a file. docs/reference/merging.md lists the checks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pyvcs.merge.file_format import is_lock_file
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.suggestions.names import is_changelog

if TYPE_CHECKING:
    from pyvcs.merge.documents.document import Document


def with_checks(
    path: bytes,
    merged: MergedFile,
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
) -> MergedFile:
    """Return a clean merge with a conflict for each failed check. Other merges stay as they are."""
    if not merged.is_clean or merged.content in (ours, theirs):
        return merged
    failed = failed_checks(
        path, merged.content, base=base, sides=(ours, theirs), parsed=merged.parsed
    )
    return replace(merged, conflicts=failed) if failed else merged


def has_checks(path: bytes) -> bool:
    """Return whether `failed_checks` may find anything in a file."""
    return is_changelog(path) or is_lock_file(path)


def failed_checks(
    path: bytes,
    merged: bytes,
    *,
    base: bytes | None,
    sides: Sequence[bytes],
    parsed: Sequence[Document] = (),
) -> tuple[FileConflict, ...]:
    """Return a conflict of the kind CHECK for each fault that a merge has, and no side.

    Versions that are `parsed` already save time. Raises nothing for files that it can't read.
    """
    reasons: list[str] = []
    if is_changelog(path):
        # The git driver starts anew for each file, and few files need either of these checks.
        from pyvcs.merge.suggestions.check_changelog import changelog_faults

        faults = changelog_faults(base=base or b"", sides=sides, merged=merged)
        if len(faults) > 1:  # one suggestion resolves them all
            reasons.append(f"{faults[0]} (and {len(faults) - 1} more)")
        else:
            reasons.extend(faults)
    if is_lock_file(path):
        from pyvcs.merge.suggestions.check_lock_file import lock_file_faults

        reasons.extend(lock_file_faults(path, sides=sides, merged=merged, parsed=parsed))
    return tuple(FileConflict(ConflictKind.CHECK, None, reason=reason) for reason in reasons)
