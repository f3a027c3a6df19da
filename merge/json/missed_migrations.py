"""Find the new entries of a list or a map that have missed the other side's migration.

Idea.        A *migration* gives a field to several entries, so that all have it, or takes a field
             from several, so that none has it. A rename does both. If the other side has meanwhile
             added an entry in the old form, the merge asks for a review. A new field that is empty
             in all entries says no more than a missing one, so it needs none.
Cost.        Linear in the entries, and only where a side has added an object.
Not handled. A migration with exceptions, a new type or unit of a field, and entries in other lists.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from itertools import permutations
from typing import Any, TypeAlias

from pyvcs.merge.assumptions import AssumptionKind
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_merge import ValueMerge
from pyvcs.merge.json.value_rules import Path
from pyvcs.merge.result import ConflictKind

_Field: TypeAlias = tuple[str, ...]
"""The keys that lead to a member of an entry, or of an object inside it."""
_Miss: TypeAlias = tuple[AssumptionKind, _Field, bool]
"""What is wrong with an entry, in which field, and whether that is new and empty everywhere."""


def missed_migrations(*versions: Mapping[Any, Json]) -> dict[Hashable, _Miss]:
    """Return the new entries in the old form by name, each with the first field that shows it.

    >>> old, new = {"a": {}, "b": {}}, {"a": {"tax": 0}, "b": {"tax": 1}}
    >>> missed_migrations(old, new, old | {"c": {}})
    {'c': ('entry-without-new-field', ('tax',), False)}
    """
    base, *sides = versions
    missed: dict[Hashable, _Miss] = {}
    for side, other in permutations(sides):
        added = [n for n in other.keys() - base.keys() - side.keys() if isinstance(other[n], dict)]
        given, taken = _migration(base, side, other) if added else (set(), set())
        filled = {field for field in given if any(_has_value(e, field) for e in side.values())}
        for name in added if given or taken else ():
            fields = set(_fields(other[name]))
            if lacking := filled - fields:
                missed[name] = "entry-without-new-field", min(lacking), False
            elif left := taken & fields:
                missed[name] = "entry-with-removed-field", min(left), False
            elif empty := given - fields:
                missed[name] = "entry-without-new-field", min(empty), True
    return missed


def missed_in_objects(
    merge: ValueMerge, path: Path, *versions: Mapping[str, Json]
) -> dict[Hashable, _Miss]:
    """Do the same for members. In TOML, `[plans.a]` is a sibling of `[plans.b]`, not of `[tax]`."""
    if merge.rules.toml_keys is None:
        return missed_migrations(*versions)
    tables: dict[Path, list[dict[str, Json]]] = defaultdict(lambda: [{}, {}, {}])
    for index, version in enumerate(versions):
        for key, member in version.items():
            tables[merge.rules.loaded_path((*path, key))[:-1]][index][key] = member
    return dict(each for table in tables.values() for each in missed_migrations(*table).items())


def report_missed(merge: ValueMerge, path: Path, entry: Json, miss: _Miss) -> None:
    """Ask for a review whose sides both keep the entry. A live document only assumes it fits.

    A conflict can't name the field, so the assumption does.
    """
    kind, field, is_empty = miss
    is_strict = merge.rules.has_strict_items(path, length=0)
    if is_strict or not (is_empty or merge.rules.is_live):
        merge.add_conflict(ConflictKind.REVIEW, path, ABSENT, entry, entry)
    if not is_strict:
        merge.record_assumed(kind, path, "/".join(field))


def is_review_of_new_entry(kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict comes from `report_missed`. Conflicts don't store their reason."""
    first = sides[0]
    is_new_entry = base is ABSENT and isinstance(first, dict)
    return kind is ConflictKind.REVIEW and is_new_entry and all(side == first for side in sides)


def new_entry_sentence(*, who: str, location: str) -> str:
    """Explain the review of an entry that has missed a migration."""
    return (
        f"{who} added {location}, while the other changed which fields the entries have;"
        " check the fields of the new entry"
    )


def _migration(
    base: Mapping[Any, Json], side: Mapping[Any, Json], other: Mapping[Any, Json]
) -> tuple[set[_Field], set[_Field]]:
    """Return the fields that only `side` gave to all entries, and those that it took from all."""
    gains: Counter[_Field] = Counter()
    losses: Counter[_Field] = Counter()
    for name in base.keys() & side.keys() & other.keys():
        if isinstance(side[name], dict) and base[name] != side[name]:
            old, new, others = (set(_fields(version[name])) for version in (base, side, other))
            gains.update(new - old - others)
            losses.update((old & others) - new)
    given, taken = ({field for field, n in each.items() if n > 1} for each in (gains, losses))
    for entry in side.values():
        if isinstance(entry, dict) and (given or taken):
            fields = set(_fields(entry))
            given &= fields
            taken -= fields
    return given, taken


def _has_value(entry: Json, field: _Field) -> bool:
    for key in field:
        entry = entry.get(key) if isinstance(entry, dict) else None
    return entry not in (None, "", [], {})


def _fields(value: Json, above: _Field = ()) -> Iterator[_Field]:
    if isinstance(value, dict):
        for key, member in value.items():
            yield (*above, key)
            yield from _fields(member, (*above, key))
