"""Parse JSON strictly, and note the style that it is written in.

Documents are JSON as in RFC 8259, in UTF-8. Duplicate keys, NaN, trailing commas and lone
surrogates are errors, because such values can't be merged reliably. So is a document that exceeds
a limit in value.py.
"""

import json
import re
from itertools import accumulate
from typing import NoReturn

from pyvcs.errors import DuplicateKey, InvalidDocument, NumberTooLong, OverLimit
from pyvcs.merge.json.value import (
    MAX_BYTES,
    MAX_DEPTH,
    MAX_KEYS_LENGTH,
    Json,
    Number,
    all_values,
    check_depth,
    check_level,
)
from pyvcs.merge.json.write_json import USUAL, JsonStyle

_PLAIN = re.compile(r"(?:0|-?[1-9][0-9]{0,14})|-?(?:0|[1-9][0-9]{0,14})\.[0-9]{1,15}")
"""Numbers that mean the same in JSON, in TOML and in all versions of YAML."""

_ESCAPED_SURROGATE = re.compile(rb"\\u[dD][89a-fA-F]")
_BACKSLASH_OR_PAIR = re.compile(rb"\\(?:\\|u[dD][89abAB]..\\u[dD][c-fC-F]..)")

_MANY_BRACKETS = re.compile(rb"(?>[^\[{]*+[\[{]){%d}" % (MAX_DEPTH + 1))
"""Enough opening brackets to exceed the limit. Unlike a count, a match stops when it has them."""

_DEPTH_STEPS = dict(zip(b"[{]}", (1, 1, -1, -1), strict=True))
_NO_BRACKETS = bytes(range(256)).translate(None, b"[{]}")
_NO_SIGNS = _NO_BRACKETS.translate(None, b'"/')

_STRING = r'"(?>[^"\\]++|\\.)*+"'
_SPACE_BEFORE_FIRST_MEMBER = re.compile(r"[ \t\r\n]*+[\[{]([ \t\r\n]*+)(?![\]} \t\r\n])")
_FIRST_KEY = re.compile(
    r"[^\"{]*+(?:" + _STRING + r"[^\"{]*+)*?\{\s*+" + _STRING + r"(\s*:\s*)", re.ASCII
)
_FIRST_COMMA = re.compile(r"(?>[^\",]|" + _STRING + r")*+,([ \t]*)")
_STRING_OR_SCALAR_LIST = re.compile(
    rf"{_STRING}|\[(?P<space>[ \t\r\n]*+)(?:{_STRING}|[-a-zA-Z0-9.+]++)(?P<separator>,[ \t]*)?"
)


def decode_json(content: bytes) -> str:
    """Return the text of a document. Raises InvalidDocument if it is too long, or not UTF-8."""
    if len(content) > MAX_BYTES:
        raise OverLimit(f"the document has {len(content):,} bytes, more than {MAX_BYTES:,}")
    try:
        return content.decode("utf-8")
    except UnicodeDecodeError as error:
        raise InvalidDocument(f"not UTF-8 at byte {error.start:,}") from None


def parse_value(content: bytes) -> Json:
    r"""Return the value of a document.

    Raises InvalidDocument if the content is invalid, has a key twice, or is nested more than 100
    levels deep.

    >>> parse_value(b'{\n  "price": 4\n}\n')
    {'price': 4}
    """
    text = decode_json(content)
    check_nesting(content)
    value = _decode(text, content)
    if len(content) > MAX_KEYS_LENGTH:
        check_depth(value)
    return value


def parse_wrapped(content: bytes, *, levels: int) -> Json:
    """Parse JSON that holds values of documents, up to `levels` deep. It may have any size.

    The limits of a document apply to each of these values, and the caller has to check them.
    """
    check_brackets(b"]" * levels + _outside_strings(content))
    return _decode(content.decode(), content)


def _decode(text: str, content: bytes) -> Json:
    try:
        value: Json = _DECODER.decode(text.removeprefix("\ufeff"))
    except InvalidDocument:
        raise
    except NumberTooLong as error:
        raise OverLimit(str(error)) from None
    except ValueError as error:
        raise InvalidDocument(f"not JSON: {error}") from None
    if _has_lone_surrogate(content):
        _check_strings(value)
    return value


def parse_at(text: str, start: int, path: tuple[str, ...]) -> tuple[Json, int]:
    """Return the value that starts at a position, and its end. Raises ValueError if it is invalid.

    The keys above the value, its `path`, count towards the limits. After a RecursionError, only
    `check_nesting` can tell whether the text is to blame.
    """
    value, end = _DECODER.raw_decode(text, start)
    check_depth(value, path)
    if _has_lone_surrogate(text[start:end].encode()):
        _check_strings(value)
    return value, end


def _has_lone_surrogate(content: bytes) -> bool:
    r"""Return whether valid JSON escapes half of a character. A whole one is often an emoji.

    >>> _has_lone_surrogate(rb'"\ud83d\ude00 \\ud83d"'), _has_lone_surrogate(rb'"\\ud83d\ude00"')
    (False, True)
    """
    return b"\\u" in content and bool(
        _ESCAPED_SURROGATE.search(_BACKSLASH_OR_PAIR.sub(b"", content))
    )


def _check_strings(value: Json) -> None:
    for item in all_values(value):
        for text in item if isinstance(item, dict) else [item]:
            if isinstance(text, str):
                try:
                    text.encode()
                except UnicodeEncodeError:
                    raise InvalidDocument(f"{text!r} contains a lone surrogate") from None


def _read_int(spelling: str) -> int | Number:
    """Parse an integer."""
    return int(spelling) if len(spelling) < 16 and spelling != "-0" else Number(spelling)


def _read_float(spelling: str) -> float | Number:
    """Parse a number with a fraction or an exponent."""
    if len(spelling) < 24 and "e" not in spelling and "E" not in spelling and spelling != "-0.0":
        value = float(spelling)
        if repr(value) == spelling:
            return value
    return Number(spelling)


def number_or_text(scalar: str) -> float | Number | str:
    """Return a scalar without quotes as a number, if all formats agree that it is one.

    >>> number_or_text("3.10"), number_or_text("010"), number_or_text("1.2.3")
    (Number(spelling='3.10'), '010', '1.2.3')
    """
    if not _PLAIN.fullmatch(scalar):
        return scalar
    return _read_float(scalar) if "." in scalar else int(scalar)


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
    raise InvalidDocument(f"{name} is not a JSON value")


_DECODER = json.JSONDecoder(
    object_pairs_hook=_object, parse_int=_read_int, parse_float=_read_float, parse_constant=_refuse
)


def check_nesting(content: bytes) -> None:
    """Raise OverLimit if a JSON text is nested so deeply that the decoder must not read it."""
    if _MANY_BRACKETS.match(content):
        check_brackets(_outside_strings(content))


def _outside_strings(content: bytes) -> bytes:
    """Return the brackets that the decoder reaches: those outside strings, up to a comment."""
    without_escapes = content.replace(b"\\\\", b"").replace(b'\\"', b"")
    signs = without_escapes.translate(None, _NO_SIGNS)  # Brackets, quotes and slashes remain.
    # Most strings are empty now. Removing them first keeps the list of pieces short.
    pieces = signs.replace(b'""', b"").split(b'"')
    between_strings = b"".join(pieces[::2])
    return between_strings.partition(b"/")[0]


def check_brackets(text: bytes) -> None:
    """Raise OverLimit if more than MAX_DEPTH brackets are open at once.

    Call this before a recursive parser. Its RecursionError depends on the version of Python and on
    the stack of the caller, so it must never make a document invalid.
    """
    steps = map(_DEPTH_STEPS.__getitem__, text.translate(None, _NO_BRACKETS))
    check_level(max(accumulate(steps), default=0))


def style_of(text: str, *, bom: bool, like: JsonStyle | None) -> JsonStyle:
    """Return the style of a valid text. `like` provides settings that the text doesn't show."""
    default = like or USUAL
    body = text.rstrip(" \t\r\n")
    indent = _indent_of(body, default.indent)
    key = _FIRST_KEY.match(body)
    if indent is not None:
        separator = ","
    elif comma := _FIRST_COMMA.match(body):
        separator = "," + comma[1]
    elif like is None and key is not None and key[1] == ":":
        separator = ","  # Without a space after colons, there is usually none after commas.
    elif default.indent is None:
        separator = default.item_separator
    else:
        separator = USUAL.item_separator
    # A search for one character is far faster than one for two, and mostly decides.
    newline = "\r\n" if "\r" in text and "\r\n" in text else "\n"
    has_unicode = not body.isascii() or ("\\" in body and "\\u" in body)
    return JsonStyle(
        indent=indent,
        item_separator=separator,
        key_separator=key[1].replace("\r", "").replace("\n", "") if key else default.key_separator,
        newline=newline if "\n" in text else default.newline,
        ending=text[len(body) :],
        bom=bom,
        ascii_only=body.isascii() if has_unicode else default.ascii_only,
        escaped_slashes=_escapes_slashes(body) if "/" in body else default.escaped_slashes,
        inline_lists=_inline_lists(body) if indent is not None else None,
    )


def _indent_of(body: str, default: str | None) -> str | None:
    """Return the white space of one level, or None if the first member doesn't begin a line."""
    space = _SPACE_BEFORE_FIRST_MEMBER.match(body)
    if space is None:
        return default  # The document is a scalar, or an empty container.
    if "\n" not in space[1]:
        return None
    last_break = body.rfind("\n")
    last_inner_line = body[body.rfind("\n", 0, last_break) + 1 : last_break]
    last_indent = last_inner_line.removesuffix(last_inner_line.lstrip(" \t"))
    if last_indent == default:
        return default  # A first line that is indented in another way doesn't change the style.
    return space[1].rpartition("\n")[2]


def _escapes_slashes(body: str) -> bool:
    return "\\" in body and "\\/" in body and "\\/" in body.replace("\\\\", "")


def _inline_lists(body: str) -> str | None:
    """Return the separator of the first list of scalars, if it is on one line."""
    opening = _first_scalar_list(body)
    if opening is None or "\n" in opening["space"]:
        return None
    return opening["separator"] or ", "


def _first_scalar_list(body: str) -> re.Match[str] | None:
    """Find the first bracket that is outside of strings, and is followed by a scalar.

    Strings end on the line where they start, so the search can skip lines without a bracket.
    """
    position = 0  # It is never inside a string.
    while (bracket := body.find("[", position)) >= 0:
        line_start = body.rfind("\n", position, bracket) + 1
        position = max(position, line_start)
        while position <= bracket:
            token = _STRING_OR_SCALAR_LIST.search(body, position)
            if token is None:
                return None
            is_list = token["space"] is not None
            if is_list:
                return token
            position = token.end()
    return None
