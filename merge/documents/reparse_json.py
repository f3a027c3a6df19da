"""Parse a version of strict JSON only where it differs from a version that is parsed already.

Idea.        Equal text means the same wherever a member of JSON begins. So while a container goes
             on like one of the old version, take its members from there, with their positions.
             Parse a member that differs, and then look for the old member that should follow it.
Invariant.   The value is that of `parse_value`, which also reports all errors. The versions share
             what didn't change, but no version has the same Python list or dict twice.
Cost.        A scan of each old container around a change, and parsing what differs.
Not handled. A container with many changes, or with another indentation, is parsed as a whole.
"""

import re
from bisect import bisect_left

from pyvcs.merge.documents.json_nodes import node_at
from pyvcs.merge.documents.node import Layout, Member, Node, Shape
from pyvcs.merge.documents.reparse import end_of_equal
from pyvcs.merge.json.parse_json import parse_at
from pyvcs.merge.json.value import Json

MIN_REUSED = 4_000
"""A container with fewer characters is parsed faster than it is compared."""

MAX_LEVELS = 6
"""Deeper containers are parsed as a whole, since each level may read all text below it again."""

_MIN_STEPS = 8
_CHARACTERS_PER_STEP = 2_000
"""A step reads one changed member, or one run of unchanged ones. More steps would save no time."""

_BLANKS = re.compile(r"[ \t\r\n]*+")


def reparse_json(text: str, old: Node) -> Node | None:
    """Parse a text, with the unchanged members of `old`. Return None if it is invalid."""
    try:
        node = _read_value(text, _skip(text, 0), old, path=())
    except ValueError, RecursionError:  # `parse_value` finds out what is wrong.
        return None
    return node if _skip(text, node.end) == len(text) else None


def _read_value(text: str, start: int, old: Node | None, path: tuple[str, ...]) -> Node:
    """Read the value below the keys of `path`, in which list items have an empty key."""
    if old and _is_worth_comparing(old) and len(path) < MAX_LEVELS:
        has_same_bracket = text.startswith(old.text[old.start], start)
        if has_same_bracket and (node := _ContainerReader(text, start, old, path).read()):
            return node
    value, end = parse_at(text, start, path)
    return node_at(text, value, start, end)


def _is_worth_comparing(old: Node) -> bool:
    return old.content is not None and old.end - old.start >= MIN_REUSED


class _ContainerReader:
    """Reads an object or a list beside its old version. Raises ValueError if it is invalid."""

    def __init__(self, text: str, start: int, old: Node, path: tuple[str, ...]) -> None:
        self._text = text
        self._start = start
        self._path = path

        self._old = old
        self._old_members = old.members
        self._old_names = _names(old)
        self._old_indices = {name: index for index, name in enumerate(self._old_names)}
        self._is_used = bytearray(len(self._old_names))  # Each old member serves only once.
        self._expected = 0  # The index of the old member that probably comes next.

        self._offsets: list[int] = []
        self._shapes: list[Shape] = []
        self._names: list[str] = []
        self._values: list[Json] = []

    def read(self) -> Node | None:
        """Return the container, or None if it is empty or too much of it differs."""
        text, old = self._text, self._old
        closing_bracket = old.text[old.end - 1]
        position = _skip(text, self._start + 1)
        if text.startswith(closing_bracket, position):
            return None
        for _ in range(_MIN_STEPS + (old.end - old.start) // _CHARACTERS_PER_STEP):
            if not self._take_unchanged(position):
                self._read_changed(position)
            position = _skip(text, self._start + self._offsets[-1] + self._shapes[-1].end)
            if text.startswith(closing_bracket, position):
                return self._node(end=position + 1)
            position = _skip(text, position, ",")
        return None

    def _take_unchanged(self, position: int) -> bool:
        """Add the expected members whose text is at a position. Return whether there are any."""
        members, first = self._old_members, self._expected
        if first >= len(members) or self._is_used[first]:
            return False
        old_start = members.starts[first]
        shift = position - old_start
        equal_end = end_of_equal(self._old.text, self._text, old_start, shift, self._old.end)
        # The character after a member has to be equal, too: 1 may have become 12.
        stop = bisect_left(range(len(members)), equal_end, lo=first, key=members.value_end)
        if (first_used := self._is_used.find(1, first, stop)) >= 0:
            stop = first_used
        self._offsets += [start + shift - self._start for start in members.starts[first:stop]]
        self._shapes += members.shapes[first:stop]
        self._names += self._old_names[first:stop]
        self._values += members.values[first:stop]
        self._is_used[first:stop] = b"\1" * (stop - first)
        self._expected = stop
        return stop > first

    def _read_changed(self, position: int) -> None:
        """Add the member at a position, and expect the one that followed it in the old version."""
        text = self._text
        if isinstance(self._old.value, dict):
            name, value_start = _read_key(text, position)
            old = self._use_for_comparison(self._old_indices.get(name))
            node = _read_value(text, value_start, old, (*self._path, name))
        else:
            old = self._use_for_comparison(self._expected)
            node = _read_value(text, position, old, (*self._path, ""))
            name = text[position : node.end]
        self._offsets.append(position - self._start)
        self._shapes.append(Shape.of(Member(position, node.start, node, node.end)))
        self._names.append(name)
        self._values.append(node.value)
        self._expected = self._old_indices.get(name, self._expected) + 1

    def _use_for_comparison(self, index: int | None) -> Node | None:
        """Return an old member's value and mark it as used, if it is unused and large enough."""
        if index is None or index >= len(self._old_members) or self._is_used[index]:
            return None
        node: Node = self._old_members[index].node
        if not _is_worth_comparing(node):
            return None
        self._is_used[index] = 1
        return node

    def _node(self, end: int) -> Node:
        value: Json = self._values
        if isinstance(self._old.value, dict):
            value = dict(zip(self._names, self._values, strict=True))
            if len(value) < len(self._names):
                raise ValueError("an object contains a key twice")
        layout = Layout(tuple(self._offsets), tuple(self._shapes))
        return Node(self._text, value, self._start, end, layout, is_flow=True)


def _names(container: Node) -> list[str]:
    """Return what members are found again by: the keys of an object, or the texts of items."""
    if isinstance(container.value, dict):
        return list(container.value)
    items = container.members
    return [container.text[start : items.value_end(n)] for n, start in enumerate(items.starts)]


def _read_key(text: str, start: int) -> tuple[str, int]:
    """Return the key of a member, and the start of its value."""
    if not text.startswith('"', start):
        raise ValueError("expected a key")
    key, end = parse_at(text, start, ())
    return str(key), _skip(text, _skip(text, end), ":")


def _skip(text: str, position: int, sign: str = "") -> int:
    """Return the position after a sign and the blanks behind it. Raises ValueError without it."""
    blanks = _BLANKS.match(text, position + len(sign))
    if not blanks or not text.startswith(sign, position):
        raise ValueError(f"expected {sign!r}")
    return blanks.end()
