"""Find the stored conflicts in which several sides changed counters. They get no suggestion.

A merge knows this of its own conflicts (`FileConflict.has_rival_increments`). A conflict file
doesn't store it, so it has to come from the rules of a commit.
"""

from __future__ import annotations

from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.value_hunks import decode_value
from pyvcs.merge.driver import is_document_with_counters
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.rule_fit import has_rival_increments
from pyvcs.merge.json.value_rules import FileRules


def may_add_up(conflict: OpenConflict, rules: FileRules) -> bool:
    """Return whether several sides of a conflict may have changed counters."""
    if conflict.form is ConflictForm.LINES:
        return is_document_with_counters(conflict.path, rules)
    if conflict.pointer is None or not rules.has_counters:
        return False
    base, *sides = map(decode_value, (conflict.hunk.base, *conflict.hunk.contents))
    path = tuple(split_pointer(conflict.pointer))
    return has_rival_increments(rules, path, conflict.kind, base, sides)
