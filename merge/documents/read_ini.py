"""Read INI files, Java properties and environment files as values with their positions.

The value has one member for each key above the sections, and one for each section::

    debug = 1           {"debug": "1", "[mail]": {"host": "example.org"}}
    [mail]
    host = example.org

All values are strings. A value continues on the next line if that is indented more than its key, or
if there is a backslash at the end. Comments and blank lines inside it belong to it. Quoted text of
several lines, such as a key in an environment file, is invalid: its lines look like other keys.
"""

from __future__ import annotations

import re
from collections import Counter

from pyvcs.errors import InvalidDocument
from pyvcs.merge.documents.document import node_format
from pyvcs.merge.documents.duplicate_keys import numbered
from pyvcs.merge.documents.node import Member, Node, Shape, table
from pyvcs.merge.json.value import Json

_BLANK = re.compile(r"(?:[ \t]*(?:[#;!][^\n]*)?\n)*(?:[ \t]*[#;!][^\n]*\Z|[ \t]+\Z)?")
_HEADER = re.compile(r"(\[[^\]\n]+\])[^\n]*")
_PAIR = re.compile(
    r"([ \t]*)([^\s=:\[][^=:\n]*)[=:][ \t]*+(?!(?:\"[^\"\n]*|'[^'\n]*)(?:\n|\Z))"
    r"((?:[^\n]*\\\n)*[^\n]*(?:\n(?>[ \t]*(?:[#;][^\n]*)?\n)*+\1[ \t]+[^\s#;][^\n]*)*)",
    re.ASCII,
)
_COMMENT = re.compile(r"(?m)^[ \t]*[#;!][^\n]*")


def read_ini(text: str) -> Node:
    """Parse a text. Raises InvalidDocument for invalid lines."""
    top: list[tuple[str, Member]] = []
    shapes: dict[Shape, Shape] = {}
    place = 0
    while (place := _end(_BLANK, text, place)) < len(text):
        header = _HEADER.match(text, place)
        section: list[tuple[str, Member]] = []
        if header is None:
            place = _read_pairs(text, place, top)
            continue
        place = _read_pairs(text, header.end(), section)
        first: dict[bytes, str] = {}  # programs that know sections ignore the case of keys
        section = [(first.setdefault(_lower(key.encode()), key), each) for key, each in section]
        node = table(text, numbered(section), header.end(), shapes)
        top.append((header[1], Member(header.start(), header.end(), node, node.end)))
    return table(text, numbered(top), 0, shapes)


def _read_pairs(text: str, start: int, members: list[tuple[str, Member]]) -> int:
    """Read the keys up to the next section, and return the start of that section."""
    place = _end(_BLANK, text, start + text.startswith("\n", start))
    while place < len(text) and not _HEADER.match(text, place):
        pair = _PAIR.match(text, place)
        if pair is None:
            raise InvalidDocument(
                f"line {text.count(chr(10), 0, place) + 1} is not a key with a value"
            )
        node, label = Node(text, pair[3], pair.start(3), pair.end()), pair[2].rstrip(" \t")
        # a shell reads `export HOST=a`, and allows no blank before the sign
        name = label.removeprefix("export ") if label == pair[2] else label
        label_end = pair.start(2) + len(label)
        members.append((name, Member(pair.start(2), label_end, node, node.end)))
        place = _end(_BLANK, text, pair.end() + text.startswith("\n", pair.end()))
    return place


def _lower(key: bytes) -> bytes:
    return key.lower()


def _end(pattern: re.Pattern[str], text: str, place: int) -> int:
    """Return the end of a pattern's match at a position."""
    found = pattern.match(text, place)
    return found.end() if found else place


def _ini_comments(text: str) -> Counter[str]:
    """Count the comments, which values don't contain."""
    return Counter(comment.strip(" \t") for comment in _COMMENT.findall(text))


def _format_ini_value(value: Json, _like: str, _indent: str) -> str:
    """Return a value as it is written."""
    return str(value)


INI = node_format("ini", read_ini, _ini_comments, _format_ini_value)
