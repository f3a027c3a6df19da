"""Suggest the clean merge by lines of a JSON document whose values conflict.

Lines show what values don't, such as that a key was only renamed. But they depend on the layout,
so they don't decide a merge of JSON, except in the git driver (docs/internals/guarantees.md 6).
"""

from __future__ import annotations

from pyvcs.merge.file_format import JSON_FORMATS
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merge_document import trusted_line_merge
from pyvcs.merge.result import Suggestion
from pyvcs.merge.rules.rules import merge_format

LINES = "lines"
"""The name of this suggestion."""

_WHY = "the sides changed different lines, and git would merge them"


def suggest_lines(
    path: bytes, rules: FileRules, *, base: bytes | None, ours: bytes, theirs: bytes
) -> Suggestion | None:
    """Return the one suggestion for all conflicts of a JSON document. Its value is the whole text.

    Returns None if the lines conflict, too, or if their merge would bypass a rule or lose an edit.
    """
    name = merge_format(path, rules, base, ours, theirs)
    if name not in JSON_FORMATS or base is None or rules.driver == "always-review":
        return None
    content = trusted_line_merge(name, base=base, ours=ours, theirs=theirs, rules=rules)
    return None if content is None else Suggestion(LINES, _WHY, content)
