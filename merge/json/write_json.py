"""Write values as JSON in a given style. Keys keep their order, and numbers their spelling."""

from collections.abc import Callable
from dataclasses import dataclass
from io import StringIO
from json.encoder import encode_basestring, encode_basestring_ascii
from math import isfinite

from pyvcs.errors import OverLimit
from pyvcs.merge.json.value import MAX_BYTES, Json, Number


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


def dump_json(value: Json, style: JsonStyle = COMPACT) -> bytes:
    """Return a value as JSON in UTF-8. Keys keep their order, and numbers their format.

    `style` is the white space, by default none; `style_of` returns that of a document. Raises
    ValueError if a value is not JSON.

    >>> dump_json({"name": "Soup", "sizes": [1, 2]})
    b'{"name":"Soup","sizes":[1,2]}'
    """
    out: list[str] = []
    write_json(out.append, value, style)
    return "".join(out).encode()


def dump_document(value: Json, style: JsonStyle) -> bytes:
    """Write a value like `dump_json`. Raises OverLimit as soon as the text is too long."""
    out = StringIO()

    def put(text: str) -> None:
        check_size(out.tell() + len(text))
        out.write(text)

    write_json(put, value, style)
    return out.getvalue().encode()


def check_size(size: int) -> int:
    """Return the size of a text that is being written. Raises OverLimit above MAX_BYTES.

    A merge can multiply the sizes of its versions: one side indents, and the other one adds lines.
    """
    if size > MAX_BYTES:
        raise OverLimit(f"the result would have more than {MAX_BYTES:,} bytes")
    return size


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
    before_item = after_items = ""
    inner_line = line
    if style.indent is None:
        separator = style.item_separator
    elif style.inline_lists is not None and isinstance(value, list) and _is_flat(value):
        separator = style.inline_lists
    else:
        inner_line = line + style.indent
        before_item = inner_line
        separator = style.item_separator + inner_line
        after_items = line
    put("{" if isinstance(value, dict) else "[")
    if isinstance(value, dict):
        for key, item in value.items():
            put(before_item + quote(key) + style.key_separator)
            _write(put, item, style, quote, inner_line)
            before_item = separator
    else:
        for item in value:
            put(before_item)
            _write(put, item, style, quote, inner_line)
            before_item = separator
    put(after_items + ("}" if isinstance(value, dict) else "]"))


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
