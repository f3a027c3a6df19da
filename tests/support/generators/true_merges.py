"""Values with hidden identities, and the true merge of two edited copies.

A merge sees only three values, and has to find out what each side did. Here we know it: every value
keeps its identity through all edits and moves. This file shares no code with the merge.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import count, permutations
from typing import Any, NamedTuple

_IDENTITIES = count()


class Node:
    """A value with an identity. `value` is a scalar, or a dict or a list of nodes."""

    def __init__(self, plain: Any, identity: Hashable = None) -> None:
        self.identity: Hashable = next(_IDENTITIES) if identity is None else identity
        self.is_moved = False
        self.value: Any = _map(plain, lambda each: each if isinstance(each, Node) else Node(each))

    def __getitem__(self, key: str | int) -> Node:
        found: Node = self.value[key]
        return found

    def put(self, key: str, scalar: Any) -> None:
        """Set a member. If both sides add a key to one object, that is one member."""
        self.value.setdefault(key, Node(scalar, (self.identity, key))).value = scalar

    def copy(self) -> Node:
        """Return a deep copy with the same identities."""
        return Node(_map(self.value, Node.copy), self.identity)

    def plain(self) -> Any:
        """Return the value without identities."""
        return _map(self.value, Node.plain)


def _map(value: Any, change: Any) -> Any:
    if isinstance(value, dict):
        return {key: change(each) for key, each in value.items()}
    return [*map(change, value)] if isinstance(value, list) else value


class Contradiction(Exception):
    """The sides disagree, so every clean merge is wrong."""


@dataclass(frozen=True)
class Items:
    """A merged list. `before` has the pairs of indices that must be in this order."""

    items: Sequence[Any]
    before: frozenset[tuple[int, int]]


class Located(NamedTuple):
    """A node, the identity of its parent, and its key if that is an object."""

    node: Node
    parent: Hashable
    key: str | None

    @property
    def position(self) -> tuple[Hashable, str | None]:
        return self.parent, self.key


def by_identity(root: Node) -> dict[Hashable, Located]:
    """Return all nodes of a version."""
    return {each.node.identity: each for each in _walk(root)}


def _walk(node: Node, parent: Hashable = None, key: str | None = None) -> Iterator[Located]:
    yield Located(node, parent, key)
    if isinstance(node.value, dict):
        for name, member in node.value.items():
            yield from _walk(member, node.identity, name)
    elif isinstance(node.value, list):
        for item in node.value:
            yield from _walk(item, node.identity)


def _three_way[Value](base: object, ours: Value, theirs: Value) -> Value:
    if base != ours != theirs != base:
        raise Contradiction
    return theirs if ours == base else ours


def true_merge(*, base: Node, ours: Node, theirs: Node) -> Any:
    """Return the merge: a scalar, a dict of merges, or Items.

    Raises Contradiction if the sides gave one value two contents or two parents, or if one side
    deleted what the other one changed.
    """
    versions = [by_identity(root) for root in (base, ours, theirs)]
    children: dict[Hashable, list[tuple[str | None, Hashable]]] = defaultdict(list)
    for identity in versions[1] | versions[2]:
        if position := _position(*(version.get(identity) for version in versions)):
            children[position[0]].append((position[1], identity))

    def merge(identity: Hashable) -> Any:
        old, *sides = (each[identity].node if identity in each else None for each in versions)
        values = [side.value for side in sides if side]
        inside = [(key, merge(child)) for key, child in children[identity]]
        if isinstance(values[0], dict):
            members = dict(inside)
            if any(members[key] != value for key, value in inside):
                raise Contradiction
            return members
        if isinstance(values[0], list):
            before = _order([child for _, child in children[identity]], values[0], values[-1])
            return Items([value for _, value in inside], before)
        return _three_way(old.value if old else Contradiction, values[0], values[-1])

    return merge(base.identity)


def _position(
    base: Located | None, ours: Located | None, theirs: Located | None
) -> tuple[Hashable, str | None] | None:
    """Return the parent and the key of a value in the merge, or None if it is deleted."""
    if ours and theirs:
        return _three_way(base and base.position, ours.position, theirs.position)
    [kept] = filter(None, (ours, theirs))
    if base is None:
        return kept.position
    if kept.position != base.position or kept.node.plain() != base.node.plain():
        raise Contradiction
    return None


def _order(
    items: Sequence[Hashable], ours: Sequence[Node], theirs: Sequence[Node]
) -> frozenset[tuple[int, int]]:
    """Return the pairs that a side has in this order, unless the other side moved one of them."""
    pairs: set[tuple[int, int]] = set()
    for side, other in permutations((ours, theirs)):
        moved = {node.identity for node in other if node.is_moved}
        kept = [items.index(x.identity) for x in side if x.identity in {*items} - moved]
        pairs.update((first, second) for n, first in enumerate(kept) for second in kept[n + 1 :])
    return frozenset(pairs)


def fits(true: Any, value: Any) -> bool:
    """Return whether a plain value is a true merge, in one of the orders that it allows."""
    if isinstance(true, dict):
        is_alike = isinstance(value, dict) and true.keys() == value.keys()
        return is_alike and all(fits(true[key], value[key]) for key in true)
    if isinstance(true, Items):
        is_alike = isinstance(value, list) and len(value) == len(true.items)
        return is_alike and _ends_with(true, frozenset(range(len(value))), value)
    return type(true) is type(value) and true == value


def _ends_with(true: Items, left: frozenset[int], values: Sequence[Any]) -> bool:
    """Whether some order of the items that are `left` fits the end of a list."""
    return not left or any(
        fits(true.items[n], values[-len(left)])
        and not any((m, n) in true.before for m in left)
        and _ends_with(true, left - {n}, values)
        for n in left
    )
