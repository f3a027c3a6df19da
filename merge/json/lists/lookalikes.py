"""Find list records that one side edited, while the other may have replaced them by similar ones.

Idea.        If a record has no id or name, any of its strings or numbers may be what identifies it.
             Say Ann changes the `street` of an address, and Bob changes its `floor`. She may mean
             another house, to which his edit doesn't apply. So if both sides changed a record, we
             report it unless they kept the same strings and numbers of the base. Adding a member,
             flipping a boolean or editing a nested list of records doesn't count.
             Nor do we report a large record that keeps many strings that no other record has.
Invariant.   A reported record only leads to a conflict. It never changes how items are matched.
Cost.        Linear in the size of the lists.
Not handled. A replacement that differs only in the ways that don't count, or that keeps that many
             unique strings. Declare the rule `strict` to catch those.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping
from itertools import repeat

from pyvcs.merge.json.equality import ValueKeys, all_differ
from pyvcs.merge.json.lists.match_items import ListVersion, can_be_id, identity_of, is_record
from pyvcs.merge.json.lists.unique_strings import FieldString, UniqueStrings, strings_of
from pyvcs.merge.json.value import Json

MIN_UNIQUE_STRINGS = 10
"""How many unique strings identify a record. A payment can keep a few, but have a new payee."""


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
    unique: UniqueStrings | None = None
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
        unique = unique or UniqueStrings(base.items, keys)  # Most merges never need them.
        if not _keeps_unique_strings(unique.of(index), versions, keys):
            yield index


def _keeps_identity(versions: tuple[Json, Json, Json], keys: ValueKeys) -> bool:
    """Return whether all versions of a record have the same id, or else the same name."""
    base, ours, theirs = (identity_of(version, keys) for version in versions)
    return base is not None and base == ours == theirs


def _keeps_unique_strings(
    unique: set[FieldString], versions: tuple[Json, Json, Json], keys: ValueKeys
) -> bool:
    """Return whether all versions of a record have enough of its `unique` strings.

    Each field and each string counts once, or else a user's many permissions would be enough.
    """
    kept = unique.intersection(*(strings_of(side, keys) for side in versions[1:]))
    fields = {field for field, _ in kept}
    strings = {string for _, string in kept}
    return min(len(fields), len(strings)) >= MIN_UNIQUE_STRINGS


def _possible_ids(value: Json, keys: ValueKeys) -> Iterator[Hashable]:
    """Yield strings and numbers with the keys above them, except those of nested records."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from zip(repeat(key), _possible_ids(member, keys))
    elif isinstance(value, list):
        yield from (keys.of(item) for item in value if can_be_id(item))
    elif can_be_id(value):
        yield keys.of(value)
