"""Read YAML as values with their positions, from the events of PyYAML, and write its scalars.

The result is the same for YAML 1.1 and 1.2: a plain scalar is null, a boolean or a number
only if all versions of YAML agree. Otherwise it stays text (`no`, `010`, `1e3`). An alias is the
text `*name` after a NUL, which no YAML text can contain. If the name has several anchors, a number
between NULs at the end says which one it is. A file with several documents is a list.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable
from hashlib import blake2b
from typing import Any, TypeAlias

from pyvcs.errors import CannotWrite, InvalidDocument, NotJson, OverLimit
from pyvcs.merge.documents.document import node_format
from pyvcs.merge.documents.duplicate_keys import numbered
from pyvcs.merge.documents.node import Member, Node, Shape, column_of, layout_of, stream_of
from pyvcs.merge.json.value import (
    Json,
    JsonStyle,
    check_level,
    check_size,
    dump_json,
    number_or_text,
)
from pyvcs.merge.sequence.matching import matched_runs

_BLOCK = re.compile(
    r"(?P<style>(?>[&!][^ \t\n]*+[ \t\n]++)*+[|>])(?P<flags>[-+1-9]*)(?P<comment>.*)"
    r"(?P<body>(?> *+\n)*+(?P<margin> *)(?s:.*))"
)
_WORD = re.compile(r"[^ \t\n]+")

Event: TypeAlias = Any  # PyYAML has classes for events, but no common one

MAX_DIRECTIVES_LENGTH = 10_000
"""Characters of all `%TAG` lines. libyaml searches them, and copies one, for every tag."""

_DIRECTIVE = re.compile(r"%TAG[ \t][^\n]*")
_PLAIN: dict[str, Json] = {
    **dict.fromkeys(("", "~", "null", "Null", "NULL")),
    **dict.fromkeys(("true", "True", "TRUE"), True),
    **dict.fromkeys(("false", "False", "FALSE"), False),
}
_REST_OF_LINE = re.compile(r"[ \t]*(?:#[^\n]*)?")
_LINE = re.compile(r"( *)([^\n]*)\n?")
_DASH = re.compile(r"-(?=[ \t\n]|\Z)")
_ALIAS = "\0*"
# Without quotes, these are numbers, dates or booleans in some version of YAML.
_MAYBE_TYPED = re.compile(
    r'(?i)"(?:[-+]?[0-9.][\w:+ -]*(?:\.[\w:+ -]*)?|y|n|yes|no|on|off)"', re.ASCII
)
_ALIAS_IN_JSON = re.compile(r'"\\u0000(\*[^"\\]*)(?:\\u0000[0-9]+\\u0000)?"')
# Each alternative starts with its sign, so that the search skips all other characters.
_MARK = re.compile(
    r"#(?<!\S#)[^\n]*|&(?<=[\s\[{,]&)[^\s,\[\]{}&=]+|!(?<=[\s\[{,]!)[^\s,\[\]{}&=]+", re.ASCII
)


def _format_block(value: str, like: str, indent: str) -> str | None:
    r"""Return a string in the style of the block scalar `like`; None if that is no block scalar.

    `indent` reaches to the key or the dash of the value. The header only changes if the string
    needs another one. The caller parses the result again: a block can't hold every character.

    >>> _format_block("a\nb", "| # why\n    old", "")
    '|- # why\n    a\n    b'
    """
    old = _BLOCK.match(like)
    if old is None or not value.strip(" \t\n"):
        return None
    width = int(old["flags"].strip("+-") or 0) or len(old["margin"]) - len(indent)
    width = width if width > 0 else 2
    margin = indent + " " * width
    text = value.removesuffix("\n")
    if old["style"].endswith(">"):
        text = _fold(text, old["body"])
    check_size(len(margin) * text.count("\n"))
    lines = "".join(f"\n{margin}{line}" if line else "\n" for line in text.split("\n"))
    return old["style"] + _flags(value, old["flags"], width) + old["comment"] + lines


def _flags(value: str, old: str, width: int) -> str:
    """Return the indicators for the indentation and for the line breaks at the end (chomping)."""
    has_width = old.strip("+-") or value.lstrip("\n")[0] in " \t"
    keeps_breaks = "+" in old or value.endswith("\n\n")
    chomping = "-" if not value.endswith("\n") else "+" if keeps_breaks else ""
    flags = (str(width) if has_width else "") + chomping
    return old if sorted(old) == sorted(flags) else flags


def _fold(text: str, body: str) -> str:
    """Return the lines of a folded block, which break at the same words as those of `body`.

    In such a block, a line break means a space, except around a line that is indented further.
    """
    old, new = _WORD.findall(body), _WORD.findall(text)
    ends = {n for n, gap in enumerate(_WORD.split(body)) if gap.count("\n") == 1}
    breaks: set[int] = set()  # the words that begin a line
    before = -1
    for i, j, length in matched_runs(old, new):
        # If words were only inserted at a break, it is already before them.
        breaks.update(j + n for n in range(i == before, length + 1) if i + n in ends)
        before = i + length
    gaps = _WORD.split(text)
    is_indented = False
    for n, gap in enumerate(gaps[:-1]):
        if "\n" in gap or not n:
            was_indented, is_indented = is_indented, gap[-1:] in (" ", "\t")
            if n and not was_indented and not is_indented:
                gaps[n] += "\n"
        elif gap == " " and n in breaks and not is_indented:
            gaps[n] = "\n"
    return "".join(gap + word for gap, word in zip(gaps, [*new, ""], strict=True))


def read_yaml(text: str) -> Node:
    """Parse a text. Raises NotJson if it is not YAML, or exceeds a limit."""
    _check_directives(text)
    return _Reader(text).document()


def _check_directives(text: str) -> None:
    if sum(map(len, _DIRECTIVE.findall(text))) > MAX_DIRECTIVES_LENGTH:
        raise OverLimit(f"the %TAG lines have more than {MAX_DIRECTIVES_LENGTH:,} characters")


def has_libyaml() -> bool:
    """Return whether PyYAML has its parser in C.

    The one in Python reads some files differently, so no canonical merge may depend on it.
    """
    import yaml

    return bool(yaml.__with_libyaml__)


def _not_yaml(error: Exception) -> InvalidDocument:
    return InvalidDocument(f"not YAML: {str(error).replace(chr(10), ' ')}")


class _Reader:
    """Builds the tree of a text from its events."""

    def __init__(self, text: str) -> None:
        import yaml  # only for merges of YAML

        self._text = text
        self._yaml = yaml
        loader = yaml.CSafeLoader if has_libyaml() else yaml.SafeLoader
        try:
            self._next: Callable[[], Event] = loader(text).get_event
        except yaml.YAMLError as error:  # the parser in Python checks all characters at once
            raise _not_yaml(error) from None
        self._anchors: Counter[str] = Counter()
        self._scope = b""
        """A hash of the tag directives of this document, and of its anchors so far."""
        self._keys: dict[str, str] = {}  # one string for all equal keys
        self._shapes: dict[Shape, Shape] = {}

    def document(self) -> Node:
        """Read the text. Raises InvalidDocument if it is not YAML."""
        try:
            return self._stream()
        except self._yaml.YAMLError as error:
            raise _not_yaml(error) from None

    def _stream(self) -> Node:
        """Read all YAML documents of the text."""
        documents: list[Node] = []
        while not isinstance(event := self._next(), self._yaml.StreamEndEvent):
            if isinstance(event, self._yaml.DocumentStartEvent):
                self._anchors.clear()
                self._scope = repr(event.tags).encode()
                documents.append(self._value(self._next(), 0))
        if not documents:
            raise InvalidDocument("the file has no YAML document")
        return documents[0] if len(documents) == 1 else stream_of(documents)

    def _value(self, event: Event, depth: int) -> Node:
        """Return the value that starts with an event."""
        start, end, scope = event.start_mark.index, event.end_mark.index, self._scope
        if event.anchor:
            if isinstance(event, self._yaml.AliasEvent):
                if event.anchor not in self._anchors:
                    raise InvalidDocument(f"the alias *{event.anchor} has no anchor")
                count = self._anchors[event.anchor]
                which = f"\0{count}\0" if count > 1 else ""
                return Node(self._text, _ALIAS + event.anchor + which, start, end, scope=scope)
            self._anchors[event.anchor] += 1
            self._scope = blake2b(scope + event.anchor.encode(), digest_size=16).digest()
        if isinstance(event, self._yaml.ScalarEvent):
            end = self._scalar_end(event, start, end)
            return Node(self._text, _scalar(event), start, end, scope=scope)
        check_level(depth + 1)
        if isinstance(event, self._yaml.MappingStartEvent):
            return self._mapping(event, depth + 1, scope)
        return self._sequence(event, depth + 1, scope)

    def _mapping(self, opening: Event, depth: int, scope: bytes) -> Node:
        names: list[str] = []
        members: list[Member] = []
        while not isinstance(event := self._next(), self._yaml.MappingEndEvent):
            key = self._value(event, depth)
            name = key.value if isinstance(key.value, str) else self._text[key.start : key.end]
            if key.content or self._text[key.start : key.start + 1] in ("?", ""):
                raise InvalidDocument("a key is not a scalar")
            node = self._value(self._next(), depth)
            names.append(self._keys.setdefault(name, name))
            members.append(Member(key.start, key.end, node, self._member_end(opening, node)))
        value = numbered(zip(names, (member.node.value for member in members), strict=True))
        return self._container(value, members, opening, event, scope)

    def _sequence(self, opening: Event, depth: int, scope: bytes) -> Node:
        value: list[Json] = []
        members: list[Member] = []
        place = opening.start_mark.index
        while not isinstance(event := self._next(), self._yaml.SequenceEndEvent):
            node = self._value(event, depth)
            start = label_end = node.start
            if not opening.flow_style:
                start = self._dash(place)
                label_end = start + 1
            value.append(node.value)
            members.append(Member(start, label_end, node, self._member_end(opening, node)))
            place = members[-1].end
        return self._container(value, members, opening, event, scope)

    def _container(
        self, value: Json, members: list[Member], opening: Event, closing: Event, scope: bytes
    ) -> Node:
        start, end = opening.start_mark.index, closing.end_mark.index
        if not opening.flow_style and members:
            end = members[-1].end
        column = column_of(self._text, members[0].start) if members else 0
        flow = bool(opening.flow_style)
        content = layout_of(members, start, self._shapes)
        return Node(self._text, value, start, end, content, flow, column, scope)

    def _dash(self, place: int) -> int:
        """Return the position of the next dash in a block sequence, after comments and spaces."""
        for line in _LINE.finditer(self._text, place):
            if _DASH.match(line[2]):
                return line.start(2)
            if line[2] and line[2][0] not in "#&!":
                break
        raise InvalidDocument("an item has no dash")

    def _member_end(self, opening: Event, node: Node) -> int:
        """Return the end of a member, with a comment on its last line unless it is in brackets."""
        if opening.flow_style or (node.content and not node.is_flow):
            return node.end
        rest = _REST_OF_LINE.match(self._text, node.end)
        assert rest is not None
        return rest.end()

    def _scalar_end(self, event: Event, start: int, end: int) -> int:
        """Return the end of a scalar; for a block scalar, that of its last line."""
        if event.style not in ("|", ">"):
            return end
        if "+" in self._text[start:end].partition("\n")[0]:  # keeps blank lines at the end
            return end - self._text[start:end].endswith("\n")
        last = start + len(self._text[start:end].rstrip(" \n"))
        return last + len(self._text[last:end].partition("\n")[0])


def _scalar(event: Event) -> Json:
    value: str = event.value
    if event.style or event.tag is not None:
        return value
    return _PLAIN[value] if value in _PLAIN else number_or_text(value)


def _yaml_trivia(text: str) -> Counter[str]:
    """Count comments, anchors and tags, which values don't contain."""
    return Counter(mark.rstrip(" \t") for mark in _MARK.findall(text))


def _format_yaml_value(value: Json, like: str, indent: str = "") -> str:
    """Format a value with the same quotes or block style as its neighbour, if possible.

    A new list or mapping is written like JSON, on one line. The caller parses the result again.
    """
    if isinstance(value, str) and value.startswith(_ALIAS):
        return value.split("\0")[1]
    block = _format_block(value, like, indent) if isinstance(value, str) else None
    if block and _reads_as(f"{indent}- {block}\n", [value]):
        return block
    if isinstance(value, str) and "\n" not in value:
        if like.startswith("'"):
            return "'" + value.replace("'", "''") + "'"
        if not like.startswith('"') and _reads_as(f"- {value}", [value]):
            return value
    text = dump_json(value, JsonStyle()).decode()
    if isinstance(value, (dict, list)) and _MAYBE_TYPED.search(text):
        raise CannotWrite("the value doesn't say whether 1.5 had quotes")
    return _ALIAS_IN_JSON.sub(r"\1", text)


def _reads_as(text: str, value: Json) -> bool:
    """Return whether a text is YAML with this value."""
    try:
        return read_yaml(text).value == value
    except NotJson:
        return False


YAML = node_format("yaml", read_yaml, _yaml_trivia, _format_yaml_value, _check_directives)
