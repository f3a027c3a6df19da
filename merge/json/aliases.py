"""Recognize the aliases of YAML among parsed values, in which each of them is one word."""

from collections.abc import Sequence
from typing import TypeGuard

from pyvcs.merge.json.value import ABSENT, SideValue, all_values
from pyvcs.merge.result import ConflictKind

ALIAS = "\0*"
"""How the value of a YAML alias begins. No such file can contain a NUL."""

MERGE_KEY = "<<"
"""The key under which a YAML mapping inherits the members of others."""


def is_alias(value: SideValue) -> TypeGuard[str]:
    """Return whether a value stands for that of an anchor."""
    return isinstance(value, str) and value.startswith(ALIAS)


def aliases_in(value: SideValue) -> list[str]:
    """Return the aliases at any depth of a value."""
    return [part for part in all_values(value) if is_alias(part)]


def is_review_of_aliases(kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict comes from `reviews_of_aliases`. Conflicts store no reason."""
    if kind is not ConflictKind.REVIEW or base is ABSENT:
        return False
    in_base = aliases_in(base)
    is_override = isinstance(base, dict) and MERGE_KEY in base
    return is_override or any(aliases_in(side) != in_base for side in sides)


def is_review_of_stray_alias(
    kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]
) -> bool:
    """Return whether a conflict is about the copy that has replaced a new alias."""
    return kind is ConflictKind.REVIEW and is_alias(base) and all(s == sides[0] for s in sides)
