"""Find the TOML tables that one side deleted, while the other side changed a part of them.

`[servers.alpha]` and `[servers.alpha.tls]` are two members of a document. If they merged one by
one, a new certificate would outlive its deleted server.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import TypeAlias

from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.toml_keys import Keys, TomlKeys
from pyvcs.merge.json.value import Json

_Parts: TypeAlias = dict[str, Json]
"""What each member of an object contributes to one table, by the name of that member."""


def half_deleted_tables(
    toml_keys: TomlKeys,
    *,
    base: Mapping[str, Json],
    ours: Mapping[str, Json],
    theirs: Mapping[str, Json],
) -> Iterator[tuple[str, ...]]:
    """Yield each table of an object that one side deleted, and the other side changed.

    Each is a tuple with the names of the members that make it up.
    A table that is a single member is left out, because that member has a conflict itself.

    >>> base, theirs = {"a": {"n": 1}}, {"a": {"n": 1}, "a.b": {"m": 2}}
    >>> list(half_deleted_tables(TomlKeys(), base=base, ours={}, theirs=theirs))
    [('a', 'a.b')]
    """
    if not any("." in name for name in (*base, *ours, *theirs)):
        return
    for deleter, editor in ((ours, theirs), (theirs, ours)):
        if not _has_lost_a_part(toml_keys, base=base, side=deleter):
            continue  # Most merges end here, which saves reading all tables.
        old_tables, kept, edited = (_tables(toml_keys, each) for each in (base, deleter, editor))
        added = [part for keys in kept.keys() - old_tables.keys() for part in kept[keys].values()]
        for keys in sorted((old_tables.keys() & edited.keys()) - kept.keys()):
            old, new = old_tables[keys], edited[keys]
            has_new_part = bool(new.keys() - old.keys())
            has_edited_part = any(
                not equal_values(old[name], new[name]) for name in old.keys() & new.keys()
            )
            # If the table was only renamed, a merge by lines can still take an edit there.
            was_renamed = any(equal_values(part, other) for part in old.values() for other in added)
            names = sorted(old.keys() | new.keys())
            if len(names) > 1 and (has_new_part or (has_edited_part and not was_renamed)):
                yield tuple(names)


def _has_lost_a_part(
    toml_keys: TomlKeys, *, base: Mapping[str, Json], side: Mapping[str, Json]
) -> bool:
    """Return whether a member of the base is gone, or no longer has one of its tables."""
    if base.keys() - side.keys():
        return True
    changed = [name for name in base if not equal_values(base[name], side[name])]
    return any(
        _tables(toml_keys, {name: base[name]}).keys()
        - _tables(toml_keys, {name: side[name]}).keys()
        for name in changed
    )


def _tables(toml_keys: TomlKeys, members: Mapping[str, Json]) -> dict[Keys, _Parts]:
    """Return the parts of all tables in an object, whether they have headers or dotted keys."""
    tables: defaultdict[Keys, _Parts] = defaultdict(dict)
    for name, value in members.items():
        for keys, table in _inner_tables(toml_keys.nested({name: value}), ()):
            tables[keys][name] = table
    return tables


def _inner_tables(table: Mapping[str, Json], keys: Keys) -> Iterator[tuple[Keys, Json]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield (*keys, key), value
            yield from _inner_tables(value, (*keys, key))
