"""Find list records that one side edited, while the other may have replaced them by similar ones.

Idea.        If a record has no id or name, any of its strings or numbers may be what identifies it.
             Say Ann changes the `street` of an address, and Bob changes its `floor`. She may mean
             another house, to which his edit doesn't apply. So if both sides changed a record, we
             report it unless they kept the same strings and numbers of the base. Adding a member,
             flipping a boolean or editing a nested list of records doesn't count.
             Nor do we report a record if both sides kept its *head*, and only edited details. The
             head is all scalars from the top down to the first level whose strings tell the record
             from the others in its list, and the ids and names just below. A `type` or a number
             doesn't tell records apart: it may be unique by chance, like a quantity.
Invariant.   A reported record only leads to a conflict. It never changes how items are matched.
Cost.        Linear in the size of the lists.
Not handled. A replacement that differs only in the ways that don't count, or only below the head.
             Declare the rule `strict` to catch those.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping, Sequence
from itertools import chain, repeat
from typing import TypeAlias

from pyvcs.merge.json.equality import ValueKeys, all_differ
from pyvcs.merge.json.lists.match_items import (
    ID_FIELDS,
    ListVersion,
    can_be_id,
    identity_of,
    is_record,
)
from pyvcs.merge.json.value import Json

_Level: TypeAlias = list[tuple[tuple[str, ...], Json]]
"""The scalars at one depth of a record, each with the keys above it."""

_CLASS_FIELDS = ("type", "@type", "__typename", "kind")
"""Fields that say what sort of thing a record is, but not which one."""


def lookalikes(
    keys: ValueKeys,
    *,
    base: ListVersion,
    ours: Mapping[Hashable, Json],
    theirs: Mapping[Hashable, Json],
) -> Iterator[int]:
    """Yield the indices of the records that one side edited, and the other may have replaced.

    `ours` and `theirs` have the items of the sides, by the index of their match in base.
    """
    without_id = base.without_id(range(len(base.items)))
    # If only some steps of a workflow have an `id`, the others may still have a name of their own.
    holders = Counter(identity_of(base.items[index], keys) for index in without_id)
    depths: list[int] = []
    for index in without_id:
        old = base.items[index]
        versions = old, ours.get(index, old), theirs.get(index, old)
        if not is_record(old) or not all_differ(*versions):
            continue
        if _keeps_identity(versions, keys) and holders[identity_of(old, keys)] == 1:
            continue
        in_base, in_ours, in_theirs = (set(_possible_ids(version, keys)) for version in versions)
        if in_base & in_ours == in_base & in_theirs:
            continue
        depths = depths or _head_depths(base.items)
        if len({_head(version, depths[index], keys) for version in versions}) > 1:
            yield index


def _keeps_identity(versions: tuple[Json, Json, Json], keys: ValueKeys) -> bool:
    """Return whether all versions of a record have the same id, or else the same name."""
    base, ours, theirs = (identity_of(version, keys) for version in versions)
    return base is not None and base == ours == theirs


def _possible_ids(value: Json, keys: ValueKeys) -> Iterator[Hashable]:
    """Yield strings and numbers with the keys above them, except those of nested records."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from zip(repeat(key), _possible_ids(member, keys))
    elif isinstance(value, list):
        yield from (keys.of(item) for item in value if can_be_id(item))
    elif can_be_id(value):
        yield keys.of(value)


def _head_depths(records: Sequence[Json]) -> list[int]:
    """Return how many levels tell each record from the others; all of its levels if none do.

    Two steps use the same action, so it takes their inputs, too:

    >>> steps = [{"uses": "upload", "with": {"path": path}} for path in "ab"]
    >>> _head_depths([*steps, {"uses": "build", "with": {"cores": 9}}])
    [2, 2, 1]
    """
    numbers: dict[Hashable, int] = {}

    def tops(record: Json) -> Iterator[int]:
        """Yield a number for all strings down to each level; 0 if a level adds none."""
        top = 0
        for level in _levels(record):
            ids = frozenset(
                (path, cell)
                for path, cell in level
                if isinstance(cell, str) and path[-1] not in _CLASS_FIELDS
            )
            top = numbers.setdefault((top, ids), len(numbers) + 1)
            yield top if ids else 0

    all_tops = [list(tops(record)) for record in records]
    holders = Counter(filter(None, chain.from_iterable(all_tops)))
    return [
        next((depth for depth, top in enumerate(each, 1) if holders[top] == 1), len(each))
        for each in all_tops
    ]


def _head(record: Json, depth: int, keys: ValueKeys) -> Hashable:
    """Return the scalars in the first levels of a record, and the ids and names in the next one."""
    return frozenset(
        (path, keys.of(cell))
        for above, level in zip(range(depth + 1), _levels(record), strict=False)
        for path, cell in level
        if above < depth or path[-1] in ID_FIELDS or str(path[-1]).endswith(("_id", "Id"))
    )


def _levels(record: Json) -> Iterator[_Level]:
    """Yield the scalars of a record level by level, except those of the records in its lists."""
    fields = record if isinstance(record, dict) else {"": record}  # A row has only one level.
    members: _Level = [((key,), member) for key, member in fields.items()]
    while members:
        yield [
            (path, cell)
            for path, member in members
            for cell in (member if isinstance(member, list) else [member])
            if can_be_id(cell) or not isinstance(cell, (dict, list))
        ]
        members = [
            ((*path, key), inner)
            for path, member in members
            if isinstance(member, dict)
            for key, inner in member.items()
        ]
