"""Find list records that one side edited, while the other may have replaced them by similar ones.

Idea.        Say Ann changes the `street` of an address without an id, and Bob changes its `floor`.
             She may mean another house, to which his edit doesn't apply. We take it for the same
             record if it keeps more unique strings (which no other record has, like a `sku`) than
             either side changed, and none passed between records. Otherwise, any string or number
             may identify it, so we report it unless both sides changed the same ones. Adding a
             member, flipping a boolean or editing a nested list of records doesn't count.
Invariant.   A reported record only leads to a conflict. It never changes how items are matched.
Cost.        Linear in the size of the lists.
Not handled. A replacement that keeps most unique strings, like a payment with a new payee but
             the same date and memo. Declare the rule `strict` to catch those.
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping
from itertools import repeat

from pyvcs.merge.json.equality import ValueKeys, all_differ
from pyvcs.merge.json.items.match_items import ListVersion, can_be_id, identity_of, is_record
from pyvcs.merge.json.items.unique_strings import UniqueStrings, strings_of
from pyvcs.merge.json.value import Json
from pyvcs.merge.versions import Versions


def maybe_replaced(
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
    unique = Versions(base.items, [*ours.values()], [*theirs.values()]).map(
        lambda items: UniqueStrings(items, keys)
    )
    for index in without_id:
        old = base.items[index]
        versions = Versions(old, ours.get(index, old), theirs.get(index, old))
        if not is_record(old) or not all_differ(*versions):
            continue
        if _keeps_identity(versions, keys) and holders[identity_of(old, keys)] == 1:
            continue
        in_base, in_ours, in_theirs = (set(_possible_ids(version, keys)) for version in versions)
        if in_base & in_ours == in_base & in_theirs:
            continue
        if not _keeps_most_unique_strings(index, versions, unique, keys):
            yield index


def _keeps_most_unique_strings(
    index: int, versions: Versions[Json], unique: Versions[UniqueStrings], keys: ValueKeys
) -> bool:
    """Return whether more unique strings of a record stay than any side has changed.

    `index` is its position in base. If a unique string has passed to or from another record, an
    edit may have to follow that string, so the answer is no.
    """
    old = strings_of(versions.base, keys)
    our_changes, their_changes = (old ^ strings_of(side, keys) for side in versions.heads)
    if unique.base.has_passed(our_changes, later=unique.ours):
        return False
    if unique.base.has_passed(their_changes, later=unique.theirs):
        return False
    own = unique.base.of(index)
    kept = own - our_changes - their_changes
    return len(kept) > max(len(own & our_changes), len(own & their_changes))


def _keeps_identity(versions: Versions[Json], keys: ValueKeys) -> bool:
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
