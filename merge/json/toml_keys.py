"""Translate the names in a TOML document into the keys that `tomllib` loads.

The value of a document follows its text, so `[a.b]` is one member with the name `a.b`. People who
write rules think of the table `b` inside the table `a`. But `["a.b"]` has that name, too, and is a
single key. So the keys of a name depend on how the file spells it in that table.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

type Keys = tuple[str, ...]


class MemberKeys(NamedTuple):
    """The `keys` in the name of a member, and those that lead to the `table` that has it."""

    table: Keys
    keys: Keys


@dataclass(frozen=True, slots=True)
class TomlKeys:
    """The keys of one file, as seen from one `table` of it: by default, from its top.

    `splits` maps a table and a dotted name in it to the keys. Any other name splits at each dot.
    """

    splits: Mapping[tuple[Keys, str], Keys] = field(default_factory=dict, hash=False)
    table: Keys = ()

    @classmethod
    def of(cls, members: Iterable[MemberKeys]) -> TomlKeys:
        """Return the keys of a file whose versions have these members.

        If versions or items of a list spell a name both with and without quotes, it is split.
        """
        found = set(members)
        # Register each quoted key by itself, too, so that `split_path` doesn't split it again.
        found |= {
            MemberKeys((*table, *keys[:depth]), (key,))
            for table, keys in found
            for depth, key in enumerate(keys)
            if "." in key
        }
        longest_last = sorted(found, key=lambda member: (len(member.keys), member))
        return cls({(_without_indices(at), ".".join(keys)): keys for at, keys in longest_last})

    def inside(self, path: Iterable[str | int]) -> TomlKeys:
        """Return the keys as seen from the value that some names and indices lead to."""
        return replace(self, table=_without_indices((*self.table, *self.split_path(path))))

    def split(self, name: str) -> Keys:
        """Return the keys in the name of a member of this table.

        >>> keys = TomlKeys.of([MemberKeys(table=("hosts",), keys=("a.org", "port"))])
        >>> keys.inside(["hosts"]).split("a.org.port"), keys.split("a.org.port")
        (('a.org', 'port'), ('a', 'org', 'port'))
        """
        return self.split_path([name])

    def split_path(self, path: Iterable[str | int]) -> Keys:
        """Return the keys and indices in a path of names and indices that starts at this table."""
        keys: Keys = ()
        for name in map(str, path):
            if "." in name:
                table = _without_indices((*self.table, *keys))
                keys += self.splits.get((table, name), tuple(name.split(".")))
            else:
                keys += (name,)
        return keys

    def nested(self, value: Any) -> Any:
        """Return a copy of this table's value in which each key has its own table.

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
            member = value[name]
            is_container = isinstance(member, (dict, list))
            table[last] = self.inside([name]).nested(member) if is_container else member
        return root


def _without_indices(keys: Keys) -> Keys:
    """Leave out the steps that may be indices, because an item has another one in each version."""
    return tuple(key for key in keys if not (key.isascii() and key.isdecimal()))
