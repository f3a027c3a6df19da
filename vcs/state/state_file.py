"""StateFile: the one way to read and write the small JSON files of a repository."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from pyvcs.errors import DECODE_ERRORS, Corrupt, UnsupportedFormat
from pyvcs.objects.backends.base import Backend

FORMAT = 1


@dataclass(frozen=True)
class StateFile[Value]:
    """A value under one key, as canonical JSON with a field `format`.

    `to_json` returns the other fields, and `from_json` parses them. A missing file has the value
    `empty()`. So has an unreadable one, unless there is a `repair_hint`: then reading it raises
    Corrupt with this hint, or UnsupportedFormat. `if_damaged` replaces the message of Corrupt.
    """

    key: str
    to_json: Callable[[Value], dict[str, Any]]
    from_json: Callable[[dict[str, Any]], Value]
    empty: Callable[[], Value]
    repair_hint: str | None = None
    if_damaged: str = ""

    def read(self, backend: Backend) -> Value:
        """Return the stored value."""
        return self.decode(backend.read(self.key))

    def update(self, backend: Backend, change: Callable[[Value], Value]) -> Value:
        """Replace the value atomically by `change(value)`, and return the new one.

        If another process changes it first, `change` is called again. It must not modify its
        argument. An equal value is not written.
        """
        while True:
            content = backend.read(self.key)
            old = self.decode(content)
            new = change(old)
            if new == old or backend.swap(self.key, expected=content, new=self.encode(new)):
                return new

    def write_cache(self, backend: Backend, value: Value) -> None:
        """Write a value that may be lost, without waiting for the disk."""
        backend.append(self.key, self.encode(value), at=0, durable=False)

    def encode(self, value: Value) -> bytes:
        """Return the bytes of the file."""
        document = {"format": FORMAT, **self.to_json(value)}
        return json.dumps(document, sort_keys=True, indent=1).encode() + b"\n"

    def decode(self, content: bytes | None) -> Value:
        """Return the value in the bytes of the file."""
        if content is None:
            return self.empty()
        try:
            document = json.loads(content)
            number = document["format"]
            if number == FORMAT:
                return self.from_json(document)
        except DECODE_ERRORS as error:
            if self.repair_hint is None:
                return self.empty()
            message = self.if_damaged or f"the file `{self.key}` is damaged"
            raise Corrupt(f"{message}: {error!r}", hint=self.repair_hint) from None
        if self.repair_hint is not None:
            raise UnsupportedFormat(
                f"the file `{self.key}` has format {number!r}, but this pyvcs reads {FORMAT}",
                hint="use a newer pyvcs",
            )
        return self.empty()
