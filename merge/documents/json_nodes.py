"""Find the positions of JSON values, with the scanner of the standard library.

A container is scanned only when its members are needed, and a merge needs few of them.
"""

import re
from json import scanner
from json.decoder import JSONDecoder
from typing import Any, Final

from pyvcs.merge.documents.node import Layout, Node, Shape
from pyvcs.merge.json.value import Json

_BEFORE_ITEM = re.compile(r"[ \t\r\n,]*+()")
_BEFORE_VALUE = re.compile(r'[ \t\r\n,]*+("(?>[^"\\]++|\\.)*+"[ \t\r\n]*+:[ \t\r\n]*+)')
_BLOCK_COMMENTS = r"(?>[ \t]*+/\*(?>[^*\n]|\*(?!/))*+\*/)"
_COMMENTS_ON_LINE = re.compile(
    rf"(?>{_BLOCK_COMMENTS}*+[ \t]*+,)?+{_BLOCK_COMMENTS}*+[ \t]*+(?://[^\n]*+|(?<=/)(?=\n))"
    rf"|{_BLOCK_COMMENTS}*+"
)
"""The comments of a member: those that end its line, or else those before its comma or bracket."""

_make_scanner: Any = scanner.make_scanner
_scan: Final = _make_scanner(JSONDecoder(parse_int=len, parse_float=len, object_hook=len))
"""Finds the end of a value. With `len`, it calls no Python code, and keeps no objects."""

_MIN_KEPT = 1_000
"""The layout of a shorter container is soon found again, and may need more memory than its text."""


def node_at(text: str, value: Json, start: int, end: int, plain: str | None = None) -> Node:
    """Return a value with its position. If the text has comments, `plain` has blanks for them."""
    has_members = value and isinstance(value, (dict, list))
    return Node(text, value, start, end, _LazyLayout(plain) if has_members else None, is_flow=True)


class _LazyLayout:
    """The content of a container. A large one is scanned once, for all versions that share it."""

    __slots__ = ("_layout", "_plain")

    def __init__(self, plain: str | None) -> None:
        self._plain = plain
        self._layout: Layout | None = None

    def __call__(self, container: Node) -> Layout:
        layout = self._layout or _layout(self._plain, container)
        if container.end - container.start >= _MIN_KEPT:
            self._layout = layout
        return layout


def _layout(plain: str | None, container: Node) -> Layout:
    """Find the members of an object or a list."""
    text = container.text
    value = container.value
    assert isinstance(value, (dict, list))
    label_pattern = _BEFORE_VALUE if isinstance(value, dict) else _BEFORE_ITEM
    offsets, shapes = [], []
    end = container.start + 1
    for item in value.values() if isinstance(value, dict) else value:
        label = label_pattern.match(plain or text, end)
        assert label is not None
        start, value_start = label.span(1)
        end = value_end = _scan(plain or text, value_start)[1]
        if plain:  # only then can it have comments
            comments = _COMMENTS_ON_LINE.match(text, end)
            end = comments.end() if comments else end
        content = _LazyLayout(plain) if item and isinstance(item, (dict, list)) else None
        width = value_start - start
        offsets.append(start - container.start)
        shapes.append(Shape(width, width, value_end - start, end - start, content))
    return Layout(tuple(offsets), tuple(shapes))
