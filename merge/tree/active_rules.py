"""Find the merge rules that apply to a merge of trees.

The rules are in `.pyvcs.toml`, which is part of the trees, so pyvcs merges this file first. If it
has a conflict, the rules of the base apply, because the sides haven't agreed on new ones. A file
that can't be read counts as empty, and the rules say why.
"""

from __future__ import annotations

from dataclasses import replace

from pyvcs.merge.json.value_rules import InvalidRules
from pyvcs.merge.rules.rules import BUILTIN, Rules
from pyvcs.merge.rules.rules_file import read_rules
from pyvcs.merge.text.merge_text import merge_text
from pyvcs.merge.tree.side import Side
from pyvcs.objects.store.object_store import ObjectReader

RULES_PATH = b".pyvcs.toml"

MAX_BYTES = 1024 * 1024
"""Largest rules file that pyvcs reads, in bytes. Larger ones are ignored."""


def rules_of(objects: ObjectReader, *, base: Side, ours: Side, theirs: Side) -> Rules:
    """Return the rules for a merge of three trees: the built-in ones if there is no rules file."""
    sides = base, ours, theirs
    if not any(side.tree.get(RULES_PATH) for side in sides):
        return BUILTIN
    content = _merged(objects, sides, RULES_PATH)
    if content is None:
        return BUILTIN
    try:
        return read_rules(content)
    except InvalidRules as error:
        return replace(BUILTIN, problem=f".pyvcs.toml: {error}")


def _merged(objects: ObjectReader, sides: tuple[Side, Side, Side], path: bytes) -> bytes | None:
    """Return the merged content of a file, or the content of the base if there is a conflict."""
    base, ours, theirs = (side.content(objects, path, MAX_BYTES) for side in sides)
    if ours == theirs or base == theirs:
        return ours
    if base == ours:
        return theirs
    if base is None or ours is None or theirs is None:
        return base
    merged = merge_text(base=base, ours=ours, theirs=theirs)
    return merged.content if merged.is_clean else base
