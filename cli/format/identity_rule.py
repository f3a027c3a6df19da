"""Format the hint that proposes `identity` rules, so that you can paste them into `.pyvcs.toml`."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence

_RULE = "  [[file]]\n  path = {}\n  [[file.place]]\n  pointer = {}\n  identity = {}"


def identity_rule_hints(
    fields: Mapping[bytes, Mapping[str, Sequence[str]]], steps: str, *, has_rules_file: bool
) -> list[str]:
    """Return the lines of the hint for `{path: {pointer: field}}`. `steps` says what to do."""
    lines = []
    for path, by_pointer in fields.items():
        pattern = "/" + re.sub(r"[*?[\\]", r"\\\g<0>", path.decode(errors="surrogateescape"))
        for pointer, field in by_pointer.items():
            texts = [json.dumps(text, ensure_ascii=False) for text in (pattern, pointer, field)]
            if all(map(str.isprintable, texts)):
                lines += _RULE.format(*texts).splitlines()
    if not lines:
        return []
    header = [] if has_rules_file else ["  version = 1  # only once, at the top"]
    return [f"hint: if this field identifies the records, {steps}:", *header, *lines]
