"""Find the new entries of a list or a map that have missed the other side's migration.

Idea.        A *migration* gives a field to several entries, so that all have it, or takes a field
             from several, so that none has it. A rename does both. Or it gives a field another
             type in several entries, so that none has the old type. If the other side has meanwhile
             added an entry in the old form, the merge asks for a review. A new field that is empty
             in all entries says no more than a missing one, so it needs none.
             In a *grid*, a list of equally long lists, a migration gives all rows another length.
Cost.        Linear in the entries, and only where a side has added an object or a row.
Not handled. A migration with exceptions, a new unit of a field, and entries in other lists.
"""

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence
from functools import cache
from itertools import permutations
from typing import Any, NamedTuple

from pyvcs.merge.json.aliases import ALIAS
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, Number, SideValue, members_of
from pyvcs.merge.json.value_conflict import ValueConflict, below
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind

type _Field = tuple[str, ...]
"""The keys that lead to a member of an entry, or of an object inside it."""
type _TypedField = tuple[_Field, str]
_TYPE_NAMES: Mapping[type, str] = {
    dict: "an object",
    list: "a list",
    str: "a string",
    bool: "a boolean",
    **dict.fromkeys((int, float, Number), "a number"),
}
_MAX_NAMED_FIELDS = 5


class Miss(NamedTuple):
    """The fields that a new entry is `lacking`, and those that are `left` only in it.

    It also lacks the `empty` fields, which have no value in any entry. Its `old_types` are
    fields with a type that they no longer have in any other entry. A row of a grid has no fields,
    but it `has_old_columns`.
    """

    lacking: Collection[_Field]
    left: Collection[_Field]
    empty: Collection[_Field] = ()
    old_types: Collection[_TypedField] = ()
    has_old_columns: bool = False

    @property
    def phrase(self) -> str:
        """The fields that need a review, as the end of "one side added /team ..."; or else ""."""
        if self.has_old_columns:
            return "with the old columns, which have changed in the other rows"
        phrases = []
        if lacking := self.lacking or (() if self.left or self.old_types else self.empty):
            phrases.append(f"without {_named(lacking, 'or')}, which the other entries now have")
        if self.left:
            phrases.append(
                f"with {_named(self.left, 'and')}, which the other entries no longer have"
            )
        if self.old_types:
            field, old_type = min(self.old_types)
            name = "/".join(field)
            phrases.append(f"with {old_type} in {name!r}, where the others have another type")
        return ", and ".join(phrases)


_OLD_COLUMNS = Miss(lacking=(), left=(), has_old_columns=True)


def _named(fields: Collection[_Field], conjunction: str) -> str:
    """List the outermost of some fields, on one line."""
    outermost = sorted((len(each), each) for each in fields if each[:-1] not in fields)
    names = [repr("/".join(field)) for _, field in outermost[:_MAX_NAMED_FIELDS]]
    if len(outermost) > len(names):
        names.append(f"{len(outermost) - len(names)} more")
    return f" {conjunction} ".join(filter(None, (", ".join(names[:-1]), names[-1])))


def missed_migrations(*versions: Mapping[Any, Json]) -> dict[Hashable, Miss]:
    """Return the new entries in the old form by name.

    >>> old, new = {"a": {}, "b": {}}, {"a": {"tax": 0}, "b": {"tax": 1}}
    >>> missed_migrations(old, new, old | {"c": {}})["c"].phrase
    "without 'tax', which the other entries now have"
    """
    base, *sides = versions
    missed: dict[Hashable, Miss] = {}
    for side, other in permutations(sides):
        added = [n for n in other.keys() - base.keys() - side.keys() if isinstance(other[n], dict)]
        if not added:
            continue
        given, taken, old_types = _migration(base, side, other)
        filled = {field for field in given if any(_has_value(e, field) for e in side.values())}
        for name in added if given or taken or old_types else ():
            types = _types(other[name])
            miss = Miss(
                lacking=filled - types.keys(),
                left=taken & types.keys(),
                empty=given - filled - types.keys(),
                old_types=old_types & types.items(),
            )
            if any(miss):
                missed[name] = miss
    return missed


def missed_in_list(*versions: Mapping[Hashable, Json]) -> dict[Hashable, Miss]:
    """Do the same for the items of a list, which may be the rows of a grid."""
    base, *sides = versions
    missed = missed_migrations(*versions)
    old_width = _width(base)
    for side, other in permutations(sides) if old_width else ():
        if len(side) < 2 or _width(side) in (0, old_width):
            continue
        other_width = _width(other)
        if other_width and any(other.get(name) == row for name, row in side.items()):
            continue  # Both sides have changed the columns in the same way.
        for name in other.keys() - base.keys() - side.keys():
            row = other[name]
            if isinstance(row, list) and len(row) == (other_width or old_width):
                missed[name] = _OLD_COLUMNS
    return missed


def _width(rows: Mapping[Hashable, Json]) -> int:
    """Return the length of each row of a grid, or 0 for any other list."""
    widths = {len(row) if isinstance(row, list) else 0 for row in rows.values()}
    return widths.pop() if len(widths) == 1 else 0


def missed_in_objects(
    merge: ValueMerge, path: Path, *versions: Mapping[str, Json]
) -> dict[Hashable, Miss]:
    """Do the same for members. In TOML, `[plans.a]` is a sibling of `[plans.b]`, not of `[tax]`."""
    if merge.rules.toml_keys is None:
        return missed_migrations(*versions)
    tables: dict[Path, list[dict[str, Json]]] = defaultdict(lambda: [{}, {}, {}])
    for index, version in enumerate(versions):
        for key, member in version.items():
            tables[merge.rules.loaded_path((*path, key))[:-1]][index][key] = member
    return dict(each for table in tables.values() for each in missed_migrations(*table).items())


def report_missed(merge: ValueMerge, path: Path, entry: Json, miss: Miss) -> None:
    """Ask for a review whose sides both keep the entry. A live document only assumes it fits."""
    needs_review = (miss.lacking or miss.left or miss.old_types) and not merge.rules.is_live
    # The values of an old row would stand in the wrong columns, so it can't be assumed to fit.
    if needs_review or miss.has_old_columns or merge.rules.has_strict_items(path, length=0):
        review = ValueConflict((), ConflictKind.REVIEW, ABSENT, (entry, entry))
        merge.conflicts += below(path, [review._replace(missed_fields=miss.phrase)])
    elif miss.left and not miss.lacking:
        merge.record_assumed("entry-with-removed-field", path, "/".join(min(miss.left)))
    elif miss.old_types and not miss.lacking:
        field, old_type = min(miss.old_types)
        merge.record_assumed("entry-with-removed-field", path, f"{'/'.join(field)} as {old_type}")
    else:
        field = min(miss.lacking or miss.empty)
        merge.record_assumed("entry-without-new-field", path, "/".join(field))


def is_review_of_new_entry(kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict comes from `report_missed`. Conflicts don't store their reason."""
    first = sides[0]
    is_new_entry = base is ABSENT and isinstance(first, (dict, list))
    return kind is ConflictKind.REVIEW and is_new_entry and all(side == first for side in sides)


def misses_in(document: Json, entries: Mapping[str, Json]) -> dict[str, Miss]:
    """Work out what some new entries have missed, since a conflict file doesn't store that.

    They are given by their pointers, and compared with the other entries around them.

    >>> plans = {"a": {"cost": 1}, "b": {"cost": 2}, "c": {"price": 3}}
    >>> miss = misses_in(plans, {"/c": plans["c"]})["/c"]
    >>> miss.lacking, miss.left
    ({('cost',)}, {('price',)})
    """

    @cache
    def fields_of_others(parent: str, prefix: str) -> tuple[set[_Field], set[_TypedField]] | None:
        """Return the fields that all other entries have, and those of any, with their types."""
        container: Any = resolve_pointer(document, parent)
        members = members_of(container)
        others = {parent + join_pointer([step]): member for step, member in members}
        others = {at: v for at, v in others.items() if isinstance(v, dict) and at not in entries}
        # In TOML, `[plans.a]` is a sibling of `[plans.b]`, not of `[tax]`.
        siblings = [entry for at, entry in others.items() if at.rpartition(".")[0] == prefix]
        types = [_types(e) for e in (siblings if len(siblings) > 1 else others.values())]
        if not types:
            return None
        return set(types[0]).intersection(*types), {each for t in types for each in t.items()}

    misses = {}
    for pointer, entry in entries.items():
        parent, prefix = pointer.rpartition("/")[0], pointer.rpartition(".")[0]
        if isinstance(entry, list):
            misses[pointer] = _OLD_COLUMNS
        elif pointer and (others := fields_of_others(parent, prefix)):
            (in_all, typed), types = others, _types(entry)
            in_any, with_type = {field for field, _ in typed}, {f for f, name in typed if name}
            old_types = {(f, name) for f, name in types.items() - typed if name and f in with_type}
            misses[pointer] = Miss(in_all - types.keys(), types.keys() - in_any, (), old_types)
    return misses


def _migration(
    base: Mapping[Any, Json], side: Mapping[Any, Json], other: Mapping[Any, Json]
) -> tuple[set[_Field], set[_Field], set[_TypedField]]:
    """Return the fields that only `side` gave to all entries, took from all, and retyped in all."""
    edited = [
        name
        for name in base.keys() & side.keys() & other.keys()
        if base[name] is not side[name]
        if isinstance(side[name], dict) and base[name] != side[name]
    ]
    if len(edited) < 2:  # A change of one entry says nothing about the others.
        return set(), set(), set()
    gains: Counter[_Field] = Counter()
    losses: Counter[_Field] = Counter()
    retyped: Counter[_TypedField] = Counter()
    for name in edited:
        old, new = _types(base[name]), _types(side[name])
        if old == new:  # Most edits change only values.
            continue
        others = _types(other[name])
        gains.update(new.keys() - old.keys() - others.keys())
        losses.update((old.keys() & others.keys()) - new.keys())
        lost_types = (old.items() & others.items()) - new.items()
        retyped.update((field, was) for field, was in lost_types if was and new.get(field))
    given, taken = ({field for field, n in each.items() if n > 1} for each in (gains, losses))
    old_types = {each for each, n in retyped.items() if n > 1}
    # A field that had several types may allow them all, as `environment` does in a Compose file.
    for entry in base.values() if old_types else ():
        types = _types(entry)
        old_types = {(field, was) for field, was in old_types if types.get(field, "") in (was, "")}
    for entry in side.values():
        if isinstance(entry, dict) and (given or taken or old_types):
            types = _types(entry)
            given &= types.keys()
            taken -= types.keys()
            old_types -= types.items()
    return given, taken, old_types


def _has_value(entry: Json, field: _Field) -> bool:
    for key in field:
        entry = entry.get(key) if isinstance(entry, dict) else None
    return entry not in (None, "", [], {})


def _types(value: Json, above: _Field = ()) -> dict[_Field, str]:
    """Return each field with the name of its type, or "" if it may stand for any, as null does."""
    types: dict[_Field, str] = {}
    for key, member in value.items() if isinstance(value, dict) else ():
        is_untyped = type(member) is str and member[: len(ALIAS)] in ("", ALIAS)
        types[(*above, key)] = "" if is_untyped else _TYPE_NAMES.get(type(member), "")
        if isinstance(member, dict):
            types |= _types(member, (*above, key))
    return types
