"""Find the records that only look like the same record in all versions of a list.

Idea.        Without an id or a name, any string or number of a record may be what identifies it.
             If only one side kept such a value, the sides may be speaking of different records.
             A new member, a flipped flag or an edit in a nested list of records raises no doubt.
Invariant.   A doubt only gives a conflict. It never picks another matching.
Cost.        Linear in the size of the lists.
Not handled. Records that differ only in the ways that raise no doubt. The rule `strict` does that.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping
from itertools import repeat

from pyvcs.merge.json.equality import ValueKeys, all_differ
from pyvcs.merge.json.lists.match_items import ListVersion, can_be_id, identity_of
from pyvcs.merge.json.value import Json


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
    for index in without_id:
        old = base.items[index]
        versions = old, ours.get(index, old), theirs.get(index, old)
        if not _is_record(old) or not all_differ(*versions):
            continue
        if _keeps_identity(versions, keys) and holders[identity_of(old, keys)] == 1:
            continue
        in_base, in_ours, in_theirs = (set(_possible_ids(version, keys)) for version in versions)
        if in_base & in_ours != in_base & in_theirs:
            yield index


def _keeps_identity(versions: tuple[Json, Json, Json], keys: ValueKeys) -> bool:
    """Return whether all versions of a record have the same id, or else the same name."""
    base, ours, theirs = (identity_of(version, keys) for version in versions)
    return base is not None and base == ours == theirs


def _is_record(item: Json) -> bool:
    """Return whether an item is an object or the row of a table. Numbers alone are a vector."""
    if isinstance(item, list):
        return any(isinstance(cell, (str, bool)) for cell in item)
    return isinstance(item, dict)


def _possible_ids(value: Json, keys: ValueKeys) -> Iterator[Hashable]:
    """Yield strings and numbers with the keys above them, except those of nested records."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from zip(repeat(key), _possible_ids(member, keys))
    elif isinstance(value, list):
        yield from (keys.of(item) for item in value if can_be_id(item))
    elif can_be_id(value):
        yield keys.of(value)
