"""Load merge rules from a file, with JSON Schemas from the same folder or below."""

from __future__ import annotations

import os

from pyvcs.merge.rules.rules import Rules
from pyvcs.merge.rules.rules_file import read_rules


def rules_at(path: str) -> Rules:
    """Return the rules in a file. Raises InvalidRules, or OSError if it can't be read."""
    folder = os.path.dirname(path)

    def load(schema: bytes) -> bytes | None:
        name = os.fsdecode(schema)
        if os.path.isabs(name) or os.pardir in name.split("/"):
            return None
        place = os.path.join(folder, name)
        return _content(place) if os.path.isfile(place) else None

    return read_rules(_content(path), load)


def _content(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()
