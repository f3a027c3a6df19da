"""Merge one file with single steps of the engine."""

from __future__ import annotations

from pyvcs.merge.documents.merge_document import merge_by_value
from pyvcs.merge.driver import merge_file
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.merged_file import MergedFile, trivial_merge
from pyvcs.merge.suggestions.checks import with_checks
from pyvcs.merge.suggestions.suggest_file import with_suggestions


def merge_json_text(
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    rules: FileRules = NO_RULES,
    syntax: str = "json",
) -> MergedFile:
    """Merge by value. Raises NotJson where the merge of a file would fall back to lines."""
    content = trivial_merge(base, ours, theirs, rules)
    if content is not None:
        return MergedFile(content, (), "same")
    return merge_by_value(syntax, base=base, ours=ours, theirs=theirs, rules=rules).file


def merge_and_suggest(path: str, *, base: bytes | None, ours: bytes, theirs: bytes) -> MergedFile:
    """Merge, check and suggest, as the merge driver for git does."""
    merged = merge_file(path, base=base, ours=ours, theirs=theirs)
    checked = with_checks(path.encode(), merged, base=base, ours=ours, theirs=theirs)
    return with_suggestions(path.encode(), checked, base=base, ours=ours, theirs=theirs)
