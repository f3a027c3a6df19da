"""Judge what you get by taking one side in all conflicts of a merge.

The result is *bad* if it has a value twice or only a part of it, lacks a value that both sides
have, or lacks a change of the side that you took. It may lack changes of the other side, and its
lists may have any order. This file shares no code with the merge.

The result has no identities, and equal values can stand for each other. So it is good if any way
to give it the identities of the sides is good.
"""

from collections import defaultdict
from collections.abc import Hashable
from typing import Any

from support.generators.true_merges import Located, Node, by_identity

type _Ways = set[frozenset[Hashable]]
"""Each way to read a plain value is the set of the identities in it."""


def is_good_side(result: Any, *, base: Node, taken: Node, other: Node) -> bool:
    """Return whether a plain value is a good result of taking a side."""
    judge = _Judge(base=base, taken=taken, other=other)
    return any(judge.required <= way for way in judge.ways_to_read(result, base.identity))


class _Judge:
    def __init__(self, *, base: Node, taken: Node, other: Node) -> None:
        self._base, self._taken, self._other = map(by_identity, (base, taken, other))
        self.required = {
            identity
            for identity, located in self._taken.items()
            if identity in self._other or self._is_changed(located)
        }
        deleted = self._base.keys() - self._taken.keys()
        self._allowed_at: dict[tuple[Hashable, str | None], set[Hashable]] = defaultdict(set)
        for identity in (self._taken.keys() | self._other.keys()) - deleted:
            for position in self._positions(identity):
                self._allowed_at[position].add(identity)

    def ways_to_read(self, value: Any, identity: Hashable) -> _Ways:
        """Return the ways in which a plain value can be the node with this identity."""
        nodes = [side[identity].node for side in (self._taken, self._other) if identity in side]
        if type(value) not in {type(node.value) for node in nodes}:
            return set()
        if not isinstance(value, dict | list):
            return {frozenset([identity])} if value in self._scalars(identity, nodes) else set()
        ways = {frozenset([identity])}
        for key, inner in value.items() if isinstance(value, dict) else ((None, x) for x in value):
            inner_ways = self._ways_to_read_child(inner, parent=identity, key=key)
            ways = {way | more for way in ways for more in inner_ways if way.isdisjoint(more)}
            if not ways:
                return set()
        parts = set.intersection(*map(_children, nodes))
        return {way for way in ways if parts <= way}

    def _ways_to_read_child(self, value: Any, *, parent: Hashable, key: str | None) -> _Ways:
        children = self._allowed_at[parent, key]
        return {way for child in children for way in self.ways_to_read(value, child)}

    def _scalars(self, identity: Hashable, nodes: list[Node]) -> list[Any]:
        """Return what a scalar may be: as a side has it, unless the taken side changed it."""
        old, taken = self._base.get(identity), self._taken.get(identity)
        if taken and (old is None or old.node.value != taken.node.value):
            return [taken.node.value]
        return [node.value for node in nodes]

    def _positions(self, identity: Hashable) -> list[tuple[Hashable, str | None]]:
        """Return where a value may be: where a side has it, unless the taken side moved it."""
        old, taken = self._base.get(identity), self._taken.get(identity)
        if taken and old and taken.position != old.position:
            return [taken.position]
        return [each.position for each in (taken, self._other.get(identity)) if each]

    def _is_changed(self, located: Located) -> bool:
        old = self._base.get(located.node.identity)
        if old is None or old.position != located.position:
            return True
        return bool(old.node.plain() != located.node.plain())


def _children(node: Node) -> set[Hashable]:
    children = node.value.values() if isinstance(node.value, dict) else node.value
    return {child.identity for child in children}
