"""Diff and three-way merge of sequences, text, JSON and trees.

Modules are imported on first use, so that commands start fast.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyvcs.errors import InvalidRules, NotJson, PatchError
    from pyvcs.merge.documents.merge_document import MergedJsonText
    from pyvcs.merge.json.json_diff import diff_json
    from pyvcs.merge.json.json_patch import Operation, patch_json
    from pyvcs.merge.json.merge_json import MergedJson
    from pyvcs.merge.json.value import ABSENT, Number, dump_json, parse_json
    from pyvcs.merge.json.value_merge import JsonConflict, SettledByRule
    from pyvcs.merge.json.value_rules import FileRules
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
    "ABSENT": "merge.json.value",
    "Chunk": "merge.result",
    "ChunkKind": "merge.result",
    "ConflictKind": "merge.result",
    "ConflictText": "merge.text.conflict_markers",
    "FileConflict": "merge.merged_file",
    "FileRules": "merge.json.value_rules",
    "Hunk": "merge.sequence.diff",
    "InvalidRules": "errors",
    "JsonConflict": "merge.json.value_merge",
    "Labels": "merge.text.conflict_markers",
    "LineConflict": "merge.text.merge_text",
    "Merged": "merge.result",
    "MergedFile": "merge.merged_file",
    "MergedJson": "merge.json.merge_json",
    "MergedJsonText": "merge.documents.merge_document",
    "MergedText": "merge.text.merge_text",
    "NotJson": "errors",
    "Number": "merge.json.value",
    "Operation": "merge.json.json_patch",
    "PatchError": "errors",
    "PlainText": "merge.text.conflict_markers",
    "Rules": "merge.rules.rules",
    "SettledByRule": "merge.json.value_merge",
    "Suggestion": "merge.result",
    "diff": "merge.sequence.diff",
    "diff3": "merge.sequence.diff3",
    "diff_json": "merge.json.json_diff",
    "diff_text": "merge.text.indent_heuristic",
    "dump_json": "merge.json.value",
    "merge_file": "merge.suggestions.library",
    "merge_json": "merge.suggestions.library",
    "merge_json_text": "merge.suggestions.library",
    "merge_text": "merge.suggestions.library",
    "parse_conflicts": "merge.text.conflict_markers",
    "parse_json": "merge.json.value",
    "patch": "merge.sequence.diff",
    "patch_json": "merge.json.json_patch",
    "read_rules": "merge.rules.rules_file",
}


def __getattr__(name: str) -> object:
    """Import a public name on first use."""
    home = _HOMES.get(name)
    if home is None:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    value = getattr(import_module(f"pyvcs.{home}"), name)
    globals()[name] = value  # so that Python doesn't ask again
    return value


def __dir__() -> list[str]:
    """Return only the public names."""
    return __all__
