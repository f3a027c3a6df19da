"""The style of a JSON document: detecting it, and writing values in it."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from json.encoder import encode_basestring, encode_basestring_ascii
from math import isfinite

from pyvcs.merge.json.number import Json, Number

_STRING = r'"(?:[^"\\]|\\.)*+"'
_FIRST_PLACE = re.compile(r"[ \t\r\n]*+[\[{]([ \t\r\n]*+)(?![\]} \t\r\n])")
_FIRST_KEY = re.compile(
    r"[^\"{]*+(?:" + _STRING + r"[^\"{]*+)*?\{\s*+" + _STRING + r"(\s*:\s*)", re.ASCII
)
# Compiled when a document needs them, because compiling takes longer than most merges.
_FIRST_COMMA = r"(?:[^\",]|" + _STRING + r")*+,([ \t]*)"
_SCALAR_LIST = _STRING + r"|\[([ \t\r\n]*+)(?:" + _STRING + r"|[-a-zA-Z0-9.+]++)(,[ \t]*)?"
_SLASH = r"(?<!\\)(?:\\\\)*+\\/"


@dataclass(frozen=True, slots=True, order=True)
class JsonStyle:
    r"""The style of a document. `indent` is the white space of one level, or None on one line.

    `inline_lists` is the separator in lists of scalars, if an indented document writes them on one
    line.
    """

    indent: str | None = None
    item_separator: str = ", "
    key_separator: str = ": "
    newline: str = "\n"
    ending: str = ""
    bom: bool = False
    ascii_only: bool = False
    escaped_slashes: bool = False
    inline_lists: str | None = None


USUAL = JsonStyle()
"""The style of `json.dumps`: on one line, with a space after each comma and colon."""

COMPACT = JsonStyle(item_separator=",", key_separator=":")
"""No white space, for the values of conflicts."""


def style_of(text: str, *, bom: bool, like: JsonStyle | None) -> JsonStyle:
    """Return the style of a valid text. `like` provides settings that the text doesn't show."""
    unseen = like or USUAL
    body = text.rstrip(" \t\r\n")
    gap = _FIRST_PLACE.match(body)
    indent = unseen.indent if gap is None else None
    if gap and "\n" in gap[1]:
        indent = gap[1].rpartition("\n")[2]
        last = body.rpartition("\n")[0].rpartition("\n")[2]
        if last[: len(last) - len(last.lstrip(" \t"))] == unseen.indent:
            indent = unseen.indent  # only the first line is indented in another way
    key = _FIRST_KEY.match(body)
    comma = re.match(_FIRST_COMMA, body) if indent is None else None
    if indent is not None:
        separator = ","
    elif comma is not None:
        separator = "," + comma[1]
    elif like is None and key is not None and key[1] == ":":
        separator = ","  # without a space after colons, there is usually none after commas
    else:
        separator = (unseen if unseen.indent is None else USUAL).item_separator
    is_plain = body.isascii() and "\\u" not in body
    return JsonStyle(
        indent=indent,
        item_separator=separator,
        key_separator=key[1].replace("\r", "").replace("\n", "") if key else unseen.key_separator,
        newline=("\r\n" if "\r\n" in text else "\n") if "\n" in text else unseen.newline,
        ending=text[len(body) :],
        bom=bom,
        ascii_only=unseen.ascii_only if is_plain else body.isascii(),
        escaped_slashes=_escapes_slashes(body) if "/" in body else unseen.escaped_slashes,
        inline_lists=_inline_lists(body) if indent is not None else None,
    )


def _escapes_slashes(body: str) -> bool:
    return "\\/" in body and re.search(_SLASH, body) is not None


def _inline_lists(body: str) -> str | None:
    """Return the separator of the first list of scalars, if it is on one line.

    Strings end on the line where they start, so one line is enough to tell if a bracket is in a
    string.
    """
    outside, bracket = 0, body.find("[")
    while bracket >= 0:
        start = max(outside, body.rfind("\n", outside, bracket) + 1)
        for found in re.compile(_SCALAR_LIST).finditer(body, start):
            if found[1] is not None:
                return None if "\n" in found[1] else found[2] or ", "
            if found.end() > bracket:
                break
        else:
            return None
        outside = found.end() if found.start() < bracket else bracket + 1
        bracket = body.find("[", outside)
    return None


def dump_json(value: Json, style: JsonStyle = COMPACT) -> bytes:
    """Write a value as JSON. Keys keep their order, and numbers their format.

    Raises ValueError if a value is not JSON.
    """
    out: list[str] = []
    write_json(out.append, value, style)
    return "".join(out).encode()


def write_json(put: Callable[[str], object], value: Json, style: JsonStyle) -> None:
    """Pass the text of `dump_json` to `put`, piece by piece."""
    plain = encode_basestring_ascii if style.ascii_only else encode_basestring
    quote = (lambda text: plain(text).replace("/", "\\/")) if style.escaped_slashes else plain
    put("\ufeff" if style.bom else "")
    _write(put, value, style, quote, style.newline)
    put(style.ending)


def _write(
    put: Callable[[str], object],
    value: Json,
    style: JsonStyle,
    quote: Callable[[str], str],
    line: str,
) -> None:
    """Write a value with `put`, piece by piece; `line` is a newline and the indentation."""
    if not isinstance(value, (dict, list)) or not value:
        put(_scalar(value, quote))
        return
    if style.indent is None:
        start, between, stop, inner = "", style.item_separator, "", line
    elif style.inline_lists is not None and isinstance(value, list) and _is_flat(value):
        start, between, stop, inner = "", style.inline_lists, "", line
    else:
        inner = line + style.indent
        start, between, stop = inner, style.item_separator + inner, line
    put("{" if isinstance(value, dict) else "[")
    if isinstance(value, dict):
        for key, item in value.items():
            put(start + quote(key) + style.key_separator)
            _write(put, item, style, quote, inner)
            start = between
    else:
        for item in value:
            put(start)
            _write(put, item, style, quote, inner)
            start = between
    put(stop + ("}" if isinstance(value, dict) else "]"))


def _is_flat(value: list[Json]) -> bool:
    """Whether a list has only scalars."""
    return not any(isinstance(item, (dict, list)) for item in value)


def _scalar(value: Json, quote: Callable[[str], str]) -> str:
    """Write a scalar, or an empty container."""
    if isinstance(value, str):
        return quote(value)
    if value is None:
        return "null"
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, Number):
        return value.spelling
    if isinstance(value, dict):
        return "{}"
    if isinstance(value, list):
        return "[]"
    if isinstance(value, float) and isfinite(value):
        return float.__repr__(value)
    if isinstance(value, int):
        return int.__repr__(value)
    raise ValueError(f"{value!r:.60} is not a JSON value")
