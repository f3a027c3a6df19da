"""JSON values, and parsing them strictly.

Documents are JSON as in RFC 8259, in UTF-8. Duplicate keys, NaN, trailing commas and lone
surrogates are errors, because such values can't be merged reliably.

docs/formats/documents.md lists the limits.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from io import StringIO
from itertools import accumulate
from typing import Any, Final, Literal, NoReturn, TypeAlias

from pyvcs.merge.json.number import (
    MAX_NUMBER_LENGTH,
    Json,
    Number,
    NumberTooLong,
    read_float,
    read_int,
)
from pyvcs.merge.json.style import COMPACT, JsonStyle, dump_json, style_of, write_json
from pyvcs.objects.arguments import check_bytes

__all__ = [
    "ABSENT",
    "COMPACT",
    "MAX_BYTES",
    "MAX_DEPTH",
    "MAX_NUMBER_LENGTH",
    "DuplicateKey",
    "Json",
    "JsonDocument",
    "JsonStyle",
    "Missing",
    "NotJson",
    "Number",
    "SideValue",
    "dump_json",
    "parse_json",
]

MAX_DEPTH = 100
"""Levels of nesting, at most. Python's stack allows many more."""

MAX_BYTES = 64 * 1024 * 1024
"""Size of the largest document to parse as JSON. Its values need about ten times as much memory."""

MAX_KEYS_LENGTH = 10_000
"""Characters of the keys above a container, at most. The pointer of each member repeats them."""

MAX_BITS = 3_000
"""Bits of the largest integer that is accepted as a JSON number: about 900 digits."""


class Missing(Enum):
    """The type of ABSENT."""

    ABSENT = "absent"

    def __repr__(self) -> str:
        return self.name


ABSENT: Final = Missing.ABSENT
"""This version does not have the value."""

SideValue: TypeAlias = "Json | Literal[Missing.ABSENT]"

_HALF_PAIR = re.compile(rb"\\u[dD][89a-fA-F]")

_CONTAINERS = frozenset({dict, list})
_DEPTH_STEPS = dict(zip(b"[{]}", (1, 1, -1, -1), strict=True))
_NO_BRACKETS = bytes(range(256)).translate(None, b"[{]}")
_NO_SIGNS = _NO_BRACKETS.translate(None, b'"/')


class NotJson(ValueError):
    """The content is not JSON, or exceeds a limit; the message says why."""


class OverLimit(NotJson):
    """The content exceeds a limit."""


class DuplicateKey(NotJson):
    """An object has a key twice."""


@dataclass(frozen=True, slots=True)
class JsonDocument:
    """The value of a JSON text, and its style."""

    value: Json
    style: JsonStyle


def parse_json(content: bytes, *, like: JsonStyle | None = None) -> JsonDocument:
    """Parse a document. Raises NotJson if it is invalid.

    Settings of the style that the content doesn't show are taken from `like`.
    """
    check_bytes(content=content)
    value = parse_value(content)
    text = content.decode("utf-8")
    bom = text.startswith("\ufeff")
    return JsonDocument(value, style_of(text[bom:], bom=bom, like=like))


def decode_json(content: bytes) -> str:
    """Return the text of a document. Raises NotJson if it is too long, or not UTF-8."""
    if len(content) > MAX_BYTES:
        raise OverLimit(f"the document has {len(content):,} bytes, more than {MAX_BYTES:,}")
    try:
        return content.decode("utf-8")
    except UnicodeDecodeError as error:
        raise NotJson(f"not UTF-8 at byte {error.start:,}") from None


def parse_value(content: bytes) -> Json:
    """Return only the value of a document. Raises NotJson if it is invalid."""
    text = decode_json(content)
    if content.count(b"[") + content.count(b"{") > MAX_DEPTH:
        check_brackets(_outside_strings(content))
    try:
        value: Json = _DECODER.decode(text.removeprefix("\ufeff"))
    except NotJson:
        raise
    except NumberTooLong as error:
        raise OverLimit(str(error)) from None
    except ValueError as error:
        raise NotJson(f"not JSON: {error}") from None
    if len(content) > MAX_KEYS_LENGTH:
        check_depth(value)
    if b"\\u" in content and _HALF_PAIR.search(content):
        _check_strings(value)
    return value


def _object(pairs: list[tuple[str, Json]]) -> dict[str, Json]:
    members = dict(pairs)
    if len(members) != len(pairs):
        seen = set()
        for key, _ in pairs:
            if key in seen:
                raise DuplicateKey(f"an object contains the key {key!r} twice")
            seen.add(key)
    return members


def _refuse(name: str) -> NoReturn:
    raise NotJson(f"{name} is not a JSON value")


_DECODER = json.JSONDecoder(
    object_pairs_hook=_object, parse_int=read_int, parse_float=read_float, parse_constant=_refuse
)


def _outside_strings(content: bytes) -> bytes:
    """Return the brackets that the decoder reaches: those outside strings, up to a comment."""
    signs = content.replace(b"\\\\", b"").replace(b'\\"', b"").translate(None, _NO_SIGNS)
    return b"".join(signs.replace(b'""', b"").split(b'"')[::2]).partition(b"/")[0]


def check_brackets(text: bytes) -> None:
    """Raise OverLimit if more than MAX_DEPTH brackets are open at once.

    Call this before a recursive parser. Its RecursionError depends on the version of Python and on
    the stack of the caller, so it must never make a document invalid.
    """
    steps = map(_DEPTH_STEPS.__getitem__, text.translate(None, _NO_BRACKETS))
    check_level(max(accumulate(steps), default=0))


def check_size(size: int) -> int:
    """Return the size of a text that is being written. Raises OverLimit above MAX_BYTES.

    A merge can multiply the sizes of its versions: one side indents, and the other one adds lines.
    """
    if size > MAX_BYTES:
        raise OverLimit(f"the result would have more than {MAX_BYTES:,} bytes")
    return size


def dump_document(value: Json, style: JsonStyle) -> bytes:
    """Write a value like `dump_json`. Raises OverLimit as soon as the text is too long."""
    out = StringIO()

    def put(text: str) -> None:
        check_size(out.tell() + len(text))
        out.write(text)

    write_json(put, value, style)
    return out.getvalue().encode()


def check_level(depth: int) -> None:
    """Raise OverLimit if a depth is above MAX_DEPTH."""
    if depth > MAX_DEPTH:
        raise OverLimit(f"nested deeper than {MAX_DEPTH}")


def check_depth(value: Json) -> None:
    """Raise OverLimit if a container is below MAX_DEPTH levels, or MAX_KEYS_LENGTH of keys."""
    if type(value) in _CONTAINERS:
        _check_container(value, 1, 0)


def _check_container(container: Any, depth: int, keys_length: int) -> None:
    check_level(depth)
    if keys_length > MAX_KEYS_LENGTH:
        raise OverLimit(f"the keys above a value have more than {MAX_KEYS_LENGTH:,} characters")
    if type(container) is dict:
        for key, item in container.items():
            if type(item) in _CONTAINERS:
                _check_container(item, depth + 1, keys_length + len(key))
    else:
        for item in container:
            if type(item) in _CONTAINERS:
                _check_container(item, depth + 1, keys_length)


def _check_strings(value: Json) -> None:
    for item in all_values(value):
        for text in item if isinstance(item, dict) else [item]:
            if isinstance(text, str):
                try:
                    text.encode()
                except UnicodeEncodeError:
                    raise NotJson(f"{text!r} contains a lone surrogate") from None


def all_values(value: SideValue) -> Iterator[SideValue]:
    """Yield a value and all values within it."""
    rest = [value]
    while rest:
        item = rest.pop()
        yield item
        if isinstance(item, dict):
            rest.extend(item.values())
        elif isinstance(item, list):
            rest.extend(item)
