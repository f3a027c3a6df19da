"""Check a clean merge of a file. docs/suggestions.md lists the checks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from pyvcs.errors import INSTALL
from pyvcs.merge.file_format import format_of, is_lock_file
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.suggestions.check_changelog import changelog_faults
from pyvcs.merge.suggestions.check_lock_file import lock_file_faults
from pyvcs.merge.suggestions.names import is_changelog


def with_checks(
    path: bytes,
    merged: MergedFile,
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    rules: FileRules = NO_RULES,
) -> MergedFile:
    """Return a clean merge with a conflict for each failed check. Other merges stay as they are."""
    if not merged.is_clean or merged.content in (ours, theirs):
        return merged
    failed = failed_checks(path, merged.content, base=base, sides=(ours, theirs), rules=rules)
    return replace(merged, conflicts=failed) if failed else merged


def has_checks(path: bytes, rules: FileRules = NO_RULES) -> bool:
    """Return whether `failed_checks` may find anything in a file."""
    return is_changelog(path) or is_lock_file(path) or rules.schema is not None


def failed_checks(
    path: bytes,
    merged: bytes,
    *,
    base: bytes | None,
    sides: Sequence[bytes],
    rules: FileRules = NO_RULES,
) -> tuple[FileConflict, ...]:
    """Return a conflict of the kind CHECK for each fault that a merge has, and no side.

    Checks a schema only if `rules` have one. Raises nothing for files that it can't read.

    >>> rules = FileRules(schema=b'{"properties": {"a": {"maximum": 1}}}')
    >>> [failed] = failed_checks(b"x.json", b'{"a": 2}', base=None, sides=[b"{}"], rules=rules)
    >>> failed.pointer, failed.reason
    ('/a', 'it breaks its schema: 2 is greater than the maximum of 1 (maximum)')
    """
    faults: list[tuple[str | None, str]] = []
    if is_changelog(path):
        found = changelog_faults(base=base or b"", sides=sides, merged=merged)
        more = f" (and {len(found) - 1} more)" if found[1:] else ""
        faults += [(None, first + more) for first in found[:1]]  # one suggestion resolves them all
    if is_lock_file(path):
        faults += [(None, it) for it in lock_file_faults(path, sides=sides, merged=merged)]
    if rules.schema is not None:
        named = rules.driver if rules.driver in ("json", "jsonl", "yaml", "toml") else None
        faults += _schema_faults(rules.schema, named or format_of(path) or "json", sides, merged)
    return tuple(FileConflict(ConflictKind.CHECK, pointer, reason=why) for pointer, why in faults)


def _schema_faults(
    schema: bytes, file_format: str, sides: Sequence[bytes], merged: bytes
) -> list[tuple[str | None, str]]:
    """Return the values that break a schema. Without the library, the check itself fails."""
    try:
        from pyvcs.merge.suggestions.check_schema import schema_faults
    except ImportError:
        return [(None, f"its schema can't be checked: {INSTALL.format('schema')}")]
    broken = schema_faults(schema, file_format, sides=sides, merged=merged)
    return [(pointer, f"it breaks its schema: {why}") for pointer, why in broken]
