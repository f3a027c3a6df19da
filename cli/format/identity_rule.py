"""Format the hint that proposes a field for `pyvcs resolve --identity`."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence

from pyvcs.path_text import key_text, path_argument


def identity_rule_hints(proposed: Mapping[bytes, Sequence[Sequence[str]]]) -> list[str]:
    """Return a line for each key that is proposed for a file."""
    lines = []
    for path, keys in proposed.items():
        for key in keys:
            options = " ".join(f"--identity {shlex.quote(name)}" for name in key)
            lines.append(
                f"hint: if {key_text(key)} identifies the records,"
                f" `pyvcs resolve {path_argument(path)} {options}` merges by it from now on"
            )
    return list(filter(str.isprintable, lines))
