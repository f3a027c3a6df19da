"""A document as a tree of values with their positions in the text.

The readers of all formats return this tree, and `write_document` writes a merged value with it.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from pyvcs.merge.json.value import Json, members_of

COMMENT_AFTER_ITEM = re.compile(r"[ \t]*+,?+[ \t]*+#[^\n]*+|")
"""The end of a member between brackets in TOML and YAML: its comment, if it has one."""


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


type Content = Layout | Callable[[Node], Layout] | None


class Node(NamedTuple):
    """A value and its position: `text[start:end]`.

    Attributes:
        content: Where its members are, or a function that finds them; None if it has none.
        is_flow: Whether a container is written between brackets, with commas between its members.
        column: Otherwise each member starts on a new line, in this column.
        scope: Equal for two values if nothing between them changes the meaning of later text, as
            an anchor of YAML does.
        is_stream: Whether the members are the documents of a YAML file.
    """

    text: str
    value: Json
    start: int
    end: int
    content: Content = None
    is_flow: bool = False
    column: int = 0
    scope: bytes = b""
    is_stream: bool = False

    @property
    def is_block(self) -> bool:
        """Whether this is a container without brackets, whose members each start a line."""
        return self.content is not None and not self.is_flow

    @property
    def members(self) -> Members:
        """The members of a container, in the order of `value`."""
        layout = self.content(self) if callable(self.content) else self.content
        return Members(layout or Layout((), ()), self)

    def members_by_step(self) -> Iterator[tuple[str | int, Member]]:
        """Yield the members with their keys or indices. A value that is no container has none."""
        if isinstance(self.value, dict | list):
            for (step, _), member in zip(members_of(self.value), self.members, strict=True):
                yield step, member


class Shape(NamedTuple):
    """A member without its value, and with positions from its start. Many have the same shape."""

    label_end: int
    value_start: int
    value_end: int
    end: int
    content: Content
    is_flow: bool = True
    column: int = 0
    scope: bytes = b""

    @classmethod
    def of(cls, member: Member) -> Shape:
        """Return the shape of a member."""
        start, label_end, node, end = member
        return cls(
            label_end - start,
            node.start - start,
            node.end - start,
            end - start,
            node.content,
            node.is_flow,
            node.column,
            node.scope,
        )

    def member(self, text: str, at: int, value: Json) -> Member:
        """Return the member that starts at a position."""
        label_end, start, stop, end, content, is_flow, column, scope = self
        node = Node(text, value, at + start, at + stop, content, is_flow, column, scope)
        return Member(at, at + label_end, node, at + end)


type NewShape = Callable[..., Shape]
"""`Shape`, or a reader's `cache(Shape)`, which makes the equal shapes of a text only once."""


class Layout(NamedTuple):
    """The content of a container: where its members start, from its own start, and their shapes.

    It needs far less memory than the members, and fits the container wherever that has moved.
    """

    offsets: tuple[int, ...]
    shapes: tuple[Shape, ...]


class Members(Sequence[Member]):
    """The members of a layout. Each one is made when it is asked for, and isn't kept.

    To go through many members, use the columns `starts`, `shapes` and `values`, which are faster.
    """

    def __init__(self, layout: Layout, container: Node) -> None:
        self._text = container.text
        self.shapes = layout.shapes
        self.starts = [container.start + offset for offset in layout.offsets]
        value: Any = container.value
        self.values: list[Json] = list(value.values()) if isinstance(value, dict) else value

    def __len__(self) -> int:
        return len(self.shapes)

    def __getitem__(self, index: Any) -> Any:
        if isinstance(index, slice):
            return [self[position] for position in range(len(self))[index]]
        return self.shapes[index].member(self._text, self.starts[index], self.values[index])

    def value_end(self, index: int) -> int:
        """Return where the value of a member ends."""
        return self.starts[index] + self.shapes[index].value_end

    def end(self, index: int) -> int:
        """Return where a member ends, with the comment on its line."""
        return self.starts[index] + self.shapes[index].end


class LayoutBuilder:
    """Collects the members of a container while a reader finds them, without making `Member`s.

    `start` is the position of the container.

    Attributes:
        values: The values of the members so far.
        end: Where the last member ends, or `start` if there is none yet.
    """

    __slots__ = ("_new_shape", "_offsets", "_shapes", "_start", "end", "values")

    def __init__(self, start: int, new_shape: NewShape = Shape) -> None:
        self._start = start
        self._new_shape = new_shape
        self._offsets: list[int] = []
        self._shapes: list[Shape] = []
        self.values: list[Json] = []
        self.end = start

    def add(self, start: int, label_end: int, node: Node, end: int) -> None:
        """Append a member. The arguments are the fields of a `Member`."""
        _, value, value_start, value_end, content, is_flow, column, scope, _ = node
        shape = self._new_shape(
            label_end - start,
            value_start - start,
            value_end - start,
            end - start,
            content,
            is_flow,
            column,
            scope,
        )
        self._shapes.append(shape)
        self._offsets.append(start - self._start)
        self.values.append(value)
        self.end = end

    def layout(self) -> Layout | None:
        """Return the content of the container; None if it has no members."""
        return Layout(tuple(self._offsets), tuple(self._shapes)) if self._shapes else None


def layout_of(members: Iterable[Member], start: int, new_shape: NewShape = Shape) -> Layout | None:
    """Return the content of a container that starts at a position; None if it has no members."""
    builder = LayoutBuilder(start, new_shape)
    for member in members:
        builder.add(*member)
    return builder.layout()


def stream_of(documents: Sequence[Node]) -> Node:
    """Return a list of the documents of a YAML file."""
    members = tuple(Member(node.start, node.start, node, node.end) for node in documents)
    values = [node.value for node in documents]
    text = documents[0].text
    start = members[0].start
    end = members[-1].end
    return Node(text, values, start, end, layout_of(members, start), is_stream=True)


def column_of(text: str, position: int) -> int:
    """Return the column of a position, starting from 0."""
    return position - text.rfind("\n", 0, position) - 1


def table(text: str, members: dict[str, Member], end: int, new_shape: NewShape) -> Node:
    """Return a mapping with these members, each on a new line. An empty one ends at `end`."""
    if not members:
        return Node(text, {}, end, end)
    in_order = tuple(members.values())
    value: dict[str, Json] = {name: member.node.value for name, member in members.items()}
    start = in_order[0].start
    content = layout_of(in_order, start, new_shape)
    return Node(text, value, start, in_order[-1].end, content, column=column_of(text, start))
