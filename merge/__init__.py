"""Diff and three-way merge of sequences, text, JSON and trees.

Modules are imported on first use, so that commands start fast.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.merge.documents.merge_document import MergedJsonText
    from pyvcs.merge.json.json_diff import diff_json
    from pyvcs.merge.json.json_patch import Operation, PatchError, patch_json
    from pyvcs.merge.json.merge_json import MergedJson
    from pyvcs.merge.json.value import ABSENT, NotJson, Number, dump_json, parse_json
    from pyvcs.merge.json.value_merge import JsonConflict, SettledByRule
    from pyvcs.merge.json.value_rules import FileRules, InvalidRules
    from pyvcs.merge.merged_file import FileConflict, MergedFile
    from pyvcs.merge.result import Chunk, ChunkKind, ConflictKind, Merged, Suggestion
    from pyvcs.merge.rules.rules import Rules
    from pyvcs.merge.rules.rules_file import read_rules
    from pyvcs.merge.sequence.diff import Hunk, diff, patch
    from pyvcs.merge.sequence.diff3 import diff3
    from pyvcs.merge.suggestions.library import merge_file, merge_json, merge_json_text, merge_text
    from pyvcs.merge.text.conflict_markers import ConflictText, Labels, PlainText, parse_conflicts
    from pyvcs.merge.text.indent_heuristic import diff_text
    from pyvcs.merge.text.merge_text import LineConflict, MergedText

__all__ = [
    "ABSENT",
    "Chunk",
    "ChunkKind",
    "ConflictKind",
    "ConflictText",
    "FileConflict",
    "FileRules",
    "Hunk",
    "InvalidRules",
    "JsonConflict",
    "Labels",
    "LineConflict",
    "Merged",
    "MergedFile",
    "MergedJson",
    "MergedJsonText",
    "MergedText",
    "NotJson",
    "Number",
    "Operation",
    "PatchError",
    "PlainText",
    "Rules",
    "SettledByRule",
    "Suggestion",
    "diff",
    "diff3",
    "diff_json",
    "diff_text",
    "dump_json",
    "merge_file",
    "merge_json",
    "merge_json_text",
    "merge_text",
    "parse_conflicts",
    "parse_json",
    "patch",
    "patch_json",
    "read_rules",
]

_HOMES = {
    "ABSENT": "json.value",
    "Chunk": "result",
    "ChunkKind": "result",
    "ConflictKind": "result",
    "ConflictText": "text.conflict_markers",
    "FileConflict": "merged_file",
    "FileRules": "json.value_rules",
    "Hunk": "sequence.diff",
    "InvalidRules": "json.value_rules",
    "JsonConflict": "json.value_merge",
    "Labels": "text.conflict_markers",
    "LineConflict": "text.merge_text",
    "Merged": "result",
    "MergedFile": "merged_file",
    "MergedJson": "json.merge_json",
    "MergedJsonText": "documents.merge_document",
    "MergedText": "text.merge_text",
    "NotJson": "json.value",
    "Number": "json.value",
    "Operation": "json.json_patch",
    "PatchError": "json.json_patch",
    "PlainText": "text.conflict_markers",
    "Rules": "rules.rules",
    "SettledByRule": "json.value_merge",
    "Suggestion": "result",
    "diff": "sequence.diff",
    "diff3": "sequence.diff3",
    "diff_json": "json.json_diff",
    "diff_text": "text.indent_heuristic",
    "dump_json": "json.value",
    "merge_file": "suggestions.library",
    "merge_json": "suggestions.library",
    "merge_json_text": "suggestions.library",
    "merge_text": "suggestions.library",
    "parse_conflicts": "text.conflict_markers",
    "parse_json": "json.value",
    "patch": "sequence.diff",
    "patch_json": "json.json_patch",
    "read_rules": "rules.rules_file",
}


def __getattr__(name: str) -> object:
    """Import a public name on first use."""
    home = _HOMES.get(name)
    if home is None:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    value = getattr(import_module(f"{__name__}.{home}"), name)
    globals()[name] = value  # so that Python doesn't ask again
    return value


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
