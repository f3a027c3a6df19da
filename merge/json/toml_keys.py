"""Translate the names in a TOML document into the keys that `tomllib` loads.

The value of a document follows its text, so `[a.b]` is one member with the name `a.b`. People who
write rules think of the table `b` inside the table `a`.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, slots=True)
class TomlKeys:
    """The keys of one file. Names have no quotes, so `with_dots` lists the keys not to split."""

    with_dots: frozenset[str] = frozenset()

    def split(self, name: str) -> tuple[str, ...]:
        """Return the keys in the name of a member.

        >>> TomlKeys(frozenset({"a.org"})).split("hosts.a.org.port")
        ('hosts', 'a.org', 'port')
        """
        keys = []
        rest = f"{name}."
        while rest:
            quoted = (key for key in self.with_dots if rest.startswith(f"{key}."))
            key = max(quoted, key=len, default=rest.partition(".")[0])
            keys.append(key)
            rest = rest.removeprefix(f"{key}.")
        return tuple(keys)

    def nested(self, value: Any) -> Any:
        """Return a copy of a value in which each key has its own table.

        >>> TomlKeys().nested({"a.b": {"n": 1}, "a": {"m": 2}})
        {'a': {'m': 2, 'b': {'n': 1}}}
        """
        if isinstance(value, list):
            return [self.nested(item) for item in value]
        if not isinstance(value, dict):
            return value
        root: dict[str, Any] = {}
        for name in sorted(value):  # A table comes before those inside it.
            *parents, last = self.split(name)
            table = root
            for key in parents:
                inner = table.setdefault(key, {})
                table = inner if isinstance(inner, dict) else {}
            table[last] = self.nested(value[name])
        return root
