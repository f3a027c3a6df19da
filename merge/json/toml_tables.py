"""Find the TOML tables that consist of several members, and must not merge member by member.

`[servers.alpha]` and `[servers.alpha.tls]` are two members of a document. If they merged one by
one, a new certificate would outlive its deleted server, and a rule for the server would miss it.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from operator import eq

from pyvcs.merge.json.equality import all_differ, equal_values
from pyvcs.merge.json.rule_fit import differ_in_linked, required_rule, wrong_type
from pyvcs.merge.json.toml_keys import Keys, TomlKeys
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import FileRules, Path

type _Members = dict[str, Json]
type _Parts = dict[str, Json]
"""What each member of an object contributes to one table, by the name of that member."""


def mixed_tables(
    rules: FileRules, path: Path, *, base: _Members, ours: _Members, theirs: _Members
) -> Iterator[tuple[str, ...]]:
    """Yield the tables in the object at `path` that need a review. Other formats have none.

    Each is a tuple with the names of the members that make it up.
    """
    if rules.toml_keys is None:
        return
    toml_keys = rules.toml_keys.inside(path)
    if rules.has_declared_rules:
        yield from _tables_mixed_against_rules(rules, path, toml_keys, (base, ours, theirs))
    yield from _half_deleted_tables(toml_keys, base=base, ours=ours, theirs=theirs)


def _tables_mixed_against_rules(
    rules: FileRules, path: Path, toml_keys: TomlKeys, versions: Sequence[_Members]
) -> Iterator[tuple[str, ...]]:
    """Yield each group of members of a scattered table that a rule forbids to mix.

    `[a.b]` and `[a.c]` are two members, so the walk never visits `/a`, which may be `whole`.
    The object itself counts as a table, too, because its rule may link `a` with another key.
    """
    keys_of = {name: toml_keys.split(name) for version in versions for name in version}
    dotted = [keys for keys in keys_of.values() if len(keys) > 1]
    tables = {keys[:depth] for keys in dotted for depth in range(len(keys))}
    loaded = [toml_keys.nested(version) for version in versions] if tables else []
    for table in sorted(tables):
        base, ours, theirs = (_table_at(version, table) for version in loaded)
        if not all_differ(base, ours, theirs):
            continue
        rule = required_rule(rules, (*path, *table), {})
        needs_whole_table = rule.whole or rule.merger or wrong_type(rule, [ours])
        if table and needs_whole_table:  # The walk has applied this rule to the object itself.
            yield _members_below(keys_of, [table])
        for group in rule.together:
            scattered = _members_below(keys_of, [(*table, key) for key in group])
            if scattered and differ_in_linked(group, base, ours, theirs):
                # The other linked members are in the section that has the table's own header.
                section = [name for name, keys in keys_of.items() if keys == table]
                yield (*section, *scattered)


def _members_below(keys_of: Mapping[str, Path], tops: Sequence[Path]) -> tuple[str, ...]:
    """Return the names of the members that are at or below one of some paths."""
    return tuple(
        name for name, keys in keys_of.items() if any(keys[: len(top)] == top for top in tops)
    )


def _table_at(table: _Members, keys: Sequence[str]) -> _Members:
    """Return the table that some keys lead to, or an empty one."""
    for key in keys:
        inner = table.get(key)
        table = inner if isinstance(inner, dict) else {}
    return table


def _half_deleted_tables(
    toml_keys: TomlKeys, *, base: _Members, ours: _Members, theirs: _Members
) -> Iterator[tuple[str, ...]]:
    """Yield each table of an object that one side deleted, and the other side changed.

    A table that is a single member is left out, because that member has a conflict itself.

    >>> base, theirs = {"a": {"n": 1}}, {"a": {"n": 1}, "a.b": {"m": 2}}
    >>> list(_half_deleted_tables(TomlKeys(), base=base, ours={}, theirs=theirs))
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
            if all(_is_prefix(toml_keys, keys, parts) for parts in (old, new)):
                continue
            has_new_part = bool(new.keys() - old.keys())
            has_edited_part = any(
                not equal_values(old[name], new[name]) for name in old.keys() & new.keys()
            )
            # If the table was only renamed, a merge by lines can still take an edit there.
            was_renamed = any(equal_values(part, other) for part in old.values() for other in added)
            names = sorted(old.keys() | new.keys())
            if len(names) > 1 and (has_new_part or (has_edited_part and not was_renamed)):
                yield tuple(names)


def _is_prefix(toml_keys: TomlKeys, keys: Keys, parts: _Parts) -> bool:
    """Return whether a top-level name only begins the names of other tables, as `tool` does."""
    is_top_level = not toml_keys.table and len(keys) == 1
    return is_top_level and all(
        len(toml_keys.split(name)) > len(keys)
        and isinstance(part, dict)
        and all(map(_is_table_or_tables, part.values()))
        for name, part in parts.items()
    )


def _is_table_or_tables(value: Json) -> bool:
    return isinstance(value[0] if isinstance(value, list) and value else value, dict)


def _has_lost_a_part(toml_keys: TomlKeys, *, base: _Members, side: _Members) -> bool:
    """Return whether a member of the base is gone, or no longer has one of its tables."""
    if base.keys() - side.keys():
        return True
    changed = [name for name in base if not equal_values(base[name], side[name])]
    return any(
        _tables(toml_keys, {name: base[name]}).keys()
        - _tables(toml_keys, {name: side[name]}).keys()
        for name in changed
    )


def _tables(toml_keys: TomlKeys, members: _Members) -> dict[Keys, _Parts]:
    """Return the parts of all tables in an object, whether they have headers or dotted keys."""
    tables: defaultdict[Keys, _Parts] = defaultdict(dict)
    for name, value in members.items():
        for keys, table in _inner_tables(toml_keys.nested({name: value}), ()):
            tables[keys][name] = table
    return tables


def _inner_tables(table: _Members, keys: Keys) -> Iterator[tuple[Keys, Json]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield (*keys, key), value
            yield from _inner_tables(value, (*keys, key))


def without_rival_keys(
    rules: FileRules, merged: Json, own: Json, kept: Sequence[Path], path: Path = ()
) -> Json:
    """Return a side's `merged` value without the other side's forms of the values it has `kept`.

    Ann edits `log = "1"`, while Bob replaces it with `log.workspace = true`. His key is new, but it
    is part of the dispute, because no valid file has both. `own` is the side's own version.
    """
    if not isinstance(merged, dict):
        return merged
    old = own if isinstance(own, dict) else {}
    members = {}
    for key, member in merged.items():
        loaded = rules.loaded_path((*path, key))
        near = [at for at in kept if all(map(eq, loaded, rules.loaded_path(at)))]
        is_around = isinstance(member, dict) and all(
            len(loaded) < len(rules.loaded_path(at)) for at in near
        )
        if not near:
            members[key] = member
        elif key in old or is_around:
            members[key] = without_rival_keys(rules, member, old.get(key), near, (*path, key))
    return members
