"""The sides of a list whose merge is in doubt.

They differ only in what is doubtful, so taking one keeps all other changes of the other side.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence

from pyvcs.merge.json.value import Json


def with_doubtful_items(
    merged: Mapping[Hashable, Json],
    version: Mapping[Hashable, Json],
    doubtful: Collection[Hashable],
) -> list[Json]:
    """Return the merged items, with the doubtful ones as one version has them. All are by name.

    >>> with_doubtful_items({"a": 1, "new": 2, "z": 3}, {"a": 0, "old": 9}, {"old", "new"})
    [1, 9, 3]
    """
    after: defaultdict[Hashable, list[Json]] = defaultdict(list)
    last: Hashable = None
    for name, item in version.items():
        if name in doubtful:
            after[last].append(item)
        elif name in merged:
            last = name
    certain = ((name, item) for name, item in merged.items() if name not in doubtful)
    return [*after[None], *(each for name, item in certain for each in (item, *after[name]))]


def differing_orders(
    merged: Sequence[Hashable], versions: Sequence[Collection[Hashable]]
) -> list[list[int]]:
    """Return the indices of merged items in the order of base, ours and theirs, where sides differ.

    An item that a version lacks keeps its position. The result is empty if the sides agree.

    >>> differing_orders("abxc", ["abc", "abxc", "acb"])
    [[1, 3], [1, 3], [3, 1]]
    """
    at = {name: n for n, name in enumerate(merged)}
    orders = []
    for version in versions:
        own = (at[name] for name in version if name in at)
        orders.append([next(own) if name in version else at[name] for name in merged])
    slots = [n for n, (one, other) in enumerate(zip(*orders[1:], strict=True)) if one != other]
    items = {orders[1][n] for n in slots}
    return [[n for n in order if n in items] for order in orders] if items else []
