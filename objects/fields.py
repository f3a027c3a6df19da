"""Encode named fields and a text: the common format of commits and tags.

Each field is `key SP value LF`. Line breaks in a value are written as `LF SP`. An empty line ends
the fields, and the rest is the text, unchanged.
"""

import re
from collections.abc import Collection, Iterable

from pyvcs.errors import InvalidObject

Field = tuple[str, bytes]

_FIELD_END = re.compile(rb"\n(?! )")


def check_extra(fields: Iterable[Field], own: Collection[str]) -> None:
    """Raise InvalidObject if extra fields are invalid, or have the name of an `own` field."""
    for key, _ in fields:
        if not (key.isascii() and key.isprintable() and key and " " not in key):
            raise InvalidObject(f"{key!r} is not a valid key: use printable ASCII without spaces")
        if key in own:
            raise InvalidObject(f"{key!r} is a field of the format, so it can't be an extra field")


def encode_fields(fields: Iterable[Field], text: bytes) -> bytes:
    """Return the bytes of fields and text."""
    lines = [key.encode("ascii") + b" " + value.replace(b"\n", b"\n ") for key, value in fields]
    return b"\n".join([*lines, b"", text])


def decode_fields(body: bytes) -> tuple[list[Field], bytes]:
    """Return the fields in order, and the text. Raises InvalidObject if the format is wrong."""
    head, separator, text = body.partition(b"\n\n")
    if not separator:
        raise InvalidObject("the fields do not end with an empty line")
    if b"\n " in head:
        return [_field(line.replace(b"\n ", b"\n")) for line in _FIELD_END.split(head)], text
    return [_field(line) for line in head.split(b"\n")], text


def _field(line: bytes) -> Field:
    key, separator, value = line.partition(b" ")
    if not separator or not key or not key.isascii():
        raise InvalidObject(f"{line[:40]!r} is not a field: expected a key, a space and a value")
    return key.decode("ascii"), value


class HeaderReader:
    """Reads fields in the order of the format. `rest` returns all others."""

    def __init__(self, fields: list[Field], what: str) -> None:
        self._fields = fields
        self._next = 0
        self._what = what

    def take(self, key: str) -> bytes | None:
        """Return the value of the next field if its name is `key`, otherwise None."""
        if self._next < len(self._fields) and self._fields[self._next][0] == key:
            self._next += 1
            return self._fields[self._next - 1][1]
        return None

    def need(self, key: str) -> bytes:
        """Return the value of the next field. Raises InvalidObject if its name is not `key`."""
        value = self.take(key)
        if value is None:
            found = self._fields[self._next][0] if self._next < len(self._fields) else "nothing"
            raise InvalidObject(f"a {self._what} must have the field {key!r} before {found!r}")
        return value

    def take_all(self, key: str) -> list[bytes]:
        """Return the values of all following fields with the name `key`."""
        start = self._next
        while self._next < len(self._fields) and self._fields[self._next][0] == key:
            self._next += 1
        return [value for _, value in self._fields[start : self._next]]

    def rest(self) -> tuple[Field, ...]:
        """Return the remaining fields, in order."""
        return tuple(self._fields[self._next :])
