"""Load YAML as a program does: an alias is the value of its anchor, and `<<` adds members."""

import re
from dataclasses import dataclass

import yaml  # noqa: TID254 - only a command that reads YAML loads this module

from pyvcs.errors import CannotWrite, InvalidDocument, OverLimit
from pyvcs.merge.documents.node import Node
from pyvcs.merge.documents.read_yaml import Event, Reader, check_directives
from pyvcs.merge.json.aliases import MERGE_KEY
from pyvcs.merge.json.value import Json, check_depth, check_level

type Span = tuple[int, int]

MAX_ALIASED_VALUES = 1_000_000
"""How many values the aliases of a file may stand for. Thirty lines can stand for a billion."""


def load_yaml(text: str) -> Json:
    """Return the data of a valid text. Raises OverLimit if its aliases stand for too much.

    >>> load_yaml("a: &a {x: 1, y: 1}\\nb: {<<: *a, y: 2}")["b"] == load_yaml("{x: 1, y: 2}")
    True
    """
    data = _Loader(text).document().value
    check_depth(data)
    return data


def load_yaml_data(text: str) -> Json:
    """Like `load_yaml`, for any text, and faster if it has no aliases. Raises InvalidDocument."""
    check_directives(text)
    if not re.search(r"(?m)^[ \t]*[^# \t\n]", text):
        return None  # It has only comments.
    return load_yaml(text) if "&" in text and "*" in text else _PlainLoader(text).document().value


class _PlainLoader(Reader):
    """Makes no node for each value, which is three times as fast."""

    def _value(self, event: Event, depth: int) -> Node:
        return Node(self._text, self._data(event, depth), 0, 0)

    def _data(self, event: Event, depth: int) -> Json:
        if type(event) is yaml.ScalarEvent:
            is_plain = not event.style and event.tag is None
            return self._plain_scalar(event.value) if is_plain else str(event.value)
        if type(event) is yaml.AliasEvent:
            raise InvalidDocument(f"the alias *{event.anchor} has no anchor")
        check_level(depth + 1)
        if type(event) is yaml.SequenceStartEvent:
            items = []
            while type(event := self._next()) is not yaml.SequenceEndEvent:
                items.append(self._data(event, depth + 1))
            return items
        members: dict[str, Json] = {}
        while type(key := self._next()) is not yaml.MappingEndEvent:
            if type(key) is not yaml.ScalarEvent or key.value in members:
                line = key.start_mark.line + 1
                raise InvalidDocument(f"the key on line {line:,} is repeated, or is not a scalar")
            members[key.value] = self._data(self._next(), depth + 1)
        return _with_inherited(members)


@dataclass(frozen=True, slots=True, eq=False)
class Anchor:
    """An anchor: the word for an `alias` of it, and its loaded value. It equals only itself."""

    alias: str
    value: Json


def anchors_by_span(text: str) -> dict[Span, Anchor]:
    """Return the anchor that each anchored value and each alias has, by their positions.

    Raises CannotWrite if the aliases stand for too much.
    """
    loader = _Loader(text)
    try:
        check_depth(loader.document().value)
    except OverLimit as error:
        raise CannotWrite(f"a side has changed aliases, and {error}") from None
    return loader.by_span


def anchors_in(text: str) -> set[str]:
    """Return the names of the anchors of a valid text.

    >>> anchors_in("a: &a 1\\nb: tea &cake")
    {'a'}
    """
    reader = _AnchorReader(text)
    reader.document()
    return reader.names


class _AnchorReader(Reader):
    def __init__(self, text: str) -> None:
        super().__init__(text)
        self.names: set[str] = set()

    def _value(self, event: Event, depth: int) -> Node:
        if event.anchor:
            self.names.add(event.anchor)
        return super()._value(event, depth)


class _Loader(Reader):
    """Reads scalars as the merge does, so that the two kinds of values can be compared."""

    def __init__(self, text: str) -> None:
        super().__init__(text)
        self.by_span: dict[Span, Anchor] = {}
        self._anchored: dict[str | None, tuple[Anchor, int]] = {}
        """The latest anchor of each name, and how many values it consists of."""
        self._written = 0
        self._aliased = 0

    def _value(self, event: Event, depth: int) -> Node:
        before = self._written + self._aliased
        node = super()._value(event, depth)
        self._written += 1
        value, span = node.value, (node.start, node.end)
        if not isinstance(event, yaml.AliasEvent):
            value = _with_inherited(value)
            if event.anchor:
                anchor = self.by_span[span] = Anchor(self._alias(event.anchor), value)
                self._anchored[event.anchor] = anchor, self._written + self._aliased - before
        elif event.anchor in self._anchored:  # An alias inside its own anchor stays a word.
            self.by_span[span], size = self._anchored[event.anchor]
            value = self.by_span[span].value
            self._aliased += size
            if self._aliased > MAX_ALIASED_VALUES:
                raise OverLimit(f"they stand for more than {MAX_ALIASED_VALUES:,} values")
        return node._replace(value=value)


def _with_inherited(value: Json) -> Json:
    """Replace `<<` by the members that it adds. Earlier mappings override later ones."""
    if not isinstance(value, dict) or MERGE_KEY not in value:
        return value
    own = dict(value)
    parents = own.pop(MERGE_KEY)
    inherited: dict[str, Json] = {}
    for parent in parents if isinstance(parents, list) else [parents]:
        if not isinstance(parent, dict):
            return value
        inherited |= {key: member for key, member in parent.items() if key not in inherited}
    return inherited | own
