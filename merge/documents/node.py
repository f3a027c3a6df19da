"""A document as a tree of values with their positions in the text.

The readers of all formats return this tree, and `write_document` writes a merged value with it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple, TypeAlias

from pyvcs.merge.json.value import Json


class Member(NamedTuple):
    """A member of a container: a label, a value, and maybe a comment on the same line.

    The label is the key of a mapping, or the dash of a list item: `text[start:label_end]`. It is
    empty between brackets, where items have none. `end` is the end of the comment, or else of
    `node`. A comma may come before the comment.
    """

    start: int
    label_end: int
    node: Node
    end: int


Members: TypeAlias = tuple[Member, ...]
Content: TypeAlias = Members | Callable[["Node"], Iterable[Member]]


class Node(NamedTuple):
    """A value and its position: `text[start:end]`.

    `is_flow`: a container is written between brackets, with commas between its members. Otherwise,
    each member starts on a new line, at `column`. `content` are the members, or a function that
    parses them when they are needed. With `is_stream`, they are the documents of a YAML file.
    """

    text: str
    value: Json
    start: int
    end: int
    content: Content = ()
    is_flow: bool = False
    column: int = 0
    is_stream: bool = False

    @property
    def members(self) -> Members:
        """The members of a container, in the order of `value`."""
        return tuple(self.each_member())

    def each_member(self) -> Iterable[Member]:
        """Return the members one by one, without keeping them."""
        return self.content if isinstance(self.content, tuple) else self.content(self)


def stream_of(documents: Sequence[Node]) -> Node:
    """Return a list of the documents of a YAML file."""
    members = tuple(Member(each.start, each.start, each, each.end) for each in documents)
    values = [each.value for each in documents]
    text, start, end = documents[0].text, members[0].start, members[-1].end
    return Node(text, values, start, end, members, is_stream=True)


def column_of(text: str, place: int) -> int:
    """Return the column of a position, starting from 0."""
    return place - text.rfind("\n", 0, place) - 1


def table(text: str, members: dict[str, Member], end: int) -> Node:
    """Return a mapping with these members, each on a new line. An empty one ends at `end`."""
    if not members:
        return Node(text, {}, end, end)
    found = tuple(members.values())
    value: dict[str, Json] = {name: member.node.value for name, member in members.items()}
    start = found[0].start
    return Node(text, value, start, found[-1].end, found, column=column_of(text, start))
