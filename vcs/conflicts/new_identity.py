"""Make the `identity` rule that a person names for records in conflict, in pyvcs or in git."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pyvcs.errors import Refused
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.merged_file import FileConflict
from pyvcs.merge.rules.write_rules import with_rules


class Declared(NamedTuple):
    """The lists of a file that got the rule, if any, and how many of its conflicts are `left`."""

    path: bytes
    pointers: Sequence[str]
    left: int
    note: str = ""


def list_pointers(path: bytes, conflicts: Iterable[FileConflict], key: Sequence[str]) -> list[str]:
    """Return where a rule has to be for those records in conflict that have the fields in `key`."""
    if format_of(path) == "table":
        return [""]
    has_key = ValueRule(merge_key=tuple(key)).has_key_for
    pointers = set()
    for conflict in conflicts:
        pointer = re.sub(r"/[0-9]+(?![^/])", "/*", conflict.pointer or "")
        if isinstance(conflict.base, list) and any(map(has_key, conflict.base)):
            pointers.add(pointer)
        elif pointer.endswith("/*") and has_key(conflict.base):
            pointers.add(pointer.removesuffix("/*"))
    return sorted(pointers)


def with_identity(
    rules_file: bytes | None, path: bytes, pointers: Iterable[str], key: Sequence[str]
) -> bytes:
    """Return the text of `.pyvcs.toml`, with `key` as the identity of some lists of one file."""
    pattern = "/" + re.sub(r"[*?[\\]| $", r"\\\g<0>", path.decode(errors="replace"))
    identity = key[0] if len(key) == 1 else list(key)
    tables = [{"pointer": pointer, "identity": identity} for pointer in pointers]
    return with_rules(rules_file, pattern, tables, keep_other_keys=True)


def rules_in_conflict() -> Refused:
    """Return the error for a rules file that can't take a rule now."""
    return Refused(".pyvcs.toml has a conflict", hint="resolve that one first")
