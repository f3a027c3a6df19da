"""Find list records that one side edited, while the other may have replaced them by similar ones.

Idea.        If a record has no id or name, any of its strings or numbers may be what identifies it.
             Say Ann changes the `street` of an address, and Bob changes its `floor`. She may mean
             another house, to which his edit doesn't apply. So if both sides changed a record, we
             report it unless they kept the same strings and numbers of the base. Adding a member,
             flipping a boolean or editing a nested list of records doesn't count.
             Nested settings are an exception. A workflow's step {"uses": "setup", "with": {...}}
             is known by its action, so edits under `with` can merge. We call the part that
             identifies a record its *head*, and report no record whose head both sides left alone.
             The head has all scalars down to the first level whose strings tell the record from
             the others in its list, and the ids and names on the level below that.
Invariant.   A reported record only leads to a conflict. It never changes how items are matched.
Cost.        Linear in the size of the lists.
Not handled. A replacement that differs only in the ways that don't count, or only below the head.
             Declare the rule `strict` to catch those.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping, Sequence
from itertools import chain, islice, repeat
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

_ID_SUFFIXES = ("_id", "Id", "ID")
"""The endings of fields that refer to something by its id, such as `user_id`."""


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
        depths = depths or _head_depths(base.items)  # Most merges never need them.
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
    serials: dict[Hashable, int] = {}
    fingerprints = [_fingerprints(record, serials) for record in records]
    holders = Counter(chain.from_iterable(fingerprints))

    def head_depth(of_record: list[int | None]) -> int:
        for depth, fingerprint in enumerate(of_record, start=1):
            if fingerprint is not None and holders[fingerprint] == 1:
                return depth
        return len(of_record)

    return list(map(head_depth, fingerprints))


def _fingerprints(record: Json, serials: dict[Hashable, int]) -> list[int | None]:
    """Return a number for each level, which stands for the strings on that level and above it.

    Records that share `serials` get equal numbers for equal strings. A level without strings gets
    None. A `type` or a quantity doesn't count, because it may be unique by chance.
    """
    fingerprints: list[int | None] = []
    serial = None
    for level in _levels(record):
        strings = frozenset(
            (path, cell)
            for path, cell in level
            if isinstance(cell, str) and path[-1] not in _CLASS_FIELDS
        )
        serial = serials.setdefault((serial, strings), len(serials))
        fingerprints.append(serial if strings else None)
    return fingerprints


def _head(record: Json, depth: int, keys: ValueKeys) -> Hashable:
    """Return the scalars in the first levels of a record, and the ids and names in the next one."""
    levels = _levels(record)
    head = list(chain.from_iterable(islice(levels, depth)))
    head += [(path, cell) for path, cell in next(levels, []) if _is_id_or_name(path[-1])]
    return frozenset((path, keys.of(cell)) for path, cell in head)


def _is_id_or_name(field: str) -> bool:
    return field in ID_FIELDS or field.endswith(_ID_SUFFIXES)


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
