"""Frames: split a stream of bytes into messages, and the body of each into fields.

Fields are numbers, texts and bytes, little-endian, one after another. Each count is compared with a
limit and with the remaining bytes before memory is allocated.
"""

from __future__ import annotations

from collections.abc import Iterator
from struct import Struct

from pyvcs.errors import Corrupt, RemoteProtocolError
from pyvcs.objects.packs.block import compressed, decompressed

_U8 = Struct("<B")
_U16 = Struct("<H")
_U32 = Struct("<I")

HEAD = Struct("<BI")
"""The kind of the message, and the length of its body in bytes."""

COMPRESSED = 0x80
"""Added to the kind of a compressed message. Its body is the length, then one zstd frame."""

COMPRESSED_FROM = 1024
"""Shorter bodies are not compressed."""

MAX_BODY = 1024 * 1024
"""The longest body of a message. Objects are split into PIECE_BYTES, refs into several messages."""

PIECE_BYTES = 64 * 1024
"""The most bytes of a block that one message carries."""


def frame(code: int, body: bytes, *, compress: bool = False) -> bytes:
    """Return one frame. With `compress`, the body is compressed if that makes it smaller.

    Raises ValueError if the body is too long.
    """
    if len(body) > MAX_BODY:
        raise ValueError(f"the message has {len(body)} bytes, but at most {MAX_BODY} are allowed")
    if compress and len(body) >= COMPRESSED_FROM:
        smaller = _U32.pack(len(body)) + compressed(body)
        if len(smaller) < len(body):
            return HEAD.pack(code | COMPRESSED, len(smaller)) + smaller
    return HEAD.pack(code, len(body)) + body


def _decompressed(body: bytes) -> bytes:
    """Decompress a body, after checking the length that it gives."""
    length = int.from_bytes(body[: _U32.size], "little")
    if len(body) <= _U32.size or length > MAX_BODY:
        raise RemoteProtocolError("the other side sent a compressed message with an invalid length")
    try:
        return decompressed(body[_U32.size :], length)
    except Corrupt as error:
        raise RemoteProtocolError(f"the other side sent a damaged message: {error}") from None


class FrameReader:
    """Splits a stream into frames. It may arrive in pieces of any size."""

    def __init__(self) -> None:
        self._buffer = bytearray()

    def feed(self, data: bytes) -> Iterator[tuple[int, bytes]]:
        """Yield the frames that `data` completes, as kind and body.

        Raises RemoteProtocolError for an invalid length.
        """
        self._buffer += data
        at = 0
        while len(self._buffer) - at >= HEAD.size:
            code, length = HEAD.unpack_from(self._buffer, at)
            if length > MAX_BODY:
                raise RemoteProtocolError(
                    f"the other side sent a message of {length} bytes;"
                    f" at most {MAX_BODY} are allowed"
                )
            end = at + HEAD.size + length
            if len(self._buffer) < end:
                break
            body = bytes(self._buffer[at + HEAD.size : end])
            at = end
            if code & COMPRESSED:
                code, body = code & ~COMPRESSED, _decompressed(body)
            yield code, body
        del self._buffer[:at]


class FieldWriter:
    """Writes fields to the body of a message."""

    def __init__(self) -> None:
        self._parts: list[bytes] = []

    def u8(self, number: int) -> None:
        """Write a number of one byte."""
        self._parts.append(_U8.pack(number))

    def u16(self, number: int) -> None:
        """Write a number of two bytes."""
        self._parts.append(_U16.pack(number))

    def u32(self, number: int) -> None:
        """Write a number of four bytes."""
        self._parts.append(_U32.pack(number))

    def raw(self, content: bytes) -> None:
        """Write bytes without their length, which the reader knows."""
        self._parts.append(content)

    def text(self, text: str) -> None:
        """Write the length in bytes and a text in UTF-8, truncated to 65,535 bytes."""
        start = text.encode("utf-8", "replace")[:0xFFFF]
        content = start.decode(errors="ignore").encode()  # The cut may be inside a character.
        self.u16(len(content))
        self._parts.append(content)

    def bytes(self) -> bytes:
        """Return the body."""
        return b"".join(self._parts)


class FieldReader:
    """Reads the fields of a body. Raises RemoteProtocolError if one is invalid."""

    def __init__(self, body: bytes) -> None:
        self._body = body
        self._at = 0

    def raw(self, length: int) -> bytes:
        """Return the next `length` bytes."""
        end = self._at + length
        if end > len(self._body):
            raise RemoteProtocolError(
                f"a message of the other side ends after {len(self._body)} bytes, inside a field"
            )
        content = self._body[self._at : end]
        self._at = end
        return content

    def u8(self) -> int:
        """Return a number of one byte."""
        return self.raw(1)[0]

    def u16(self) -> int:
        """Return a number of two bytes."""
        return int.from_bytes(self.raw(2), "little")

    def u32(self) -> int:
        """Return a number of four bytes."""
        return int.from_bytes(self.raw(4), "little")

    def count(self, limit: int, item_bytes: int) -> int:
        """Return a number of two bytes: how many items follow, with at least `item_bytes` each."""
        return self._checked(self.u16(), limit, item_bytes)

    def large_count(self, limit: int, item_bytes: int) -> int:
        """Return a number of four bytes, checked like `count`."""
        return self._checked(self.u32(), limit, item_bytes)

    def _checked(self, count: int, limit: int, item_bytes: int) -> int:
        if count > limit or count * item_bytes > len(self._body) - self._at:
            raise RemoteProtocolError(
                f"the other side sent a message with {count} items;"
                f" at most {limit} are allowed, and {len(self._body) - self._at} bytes are left"
            )
        return count

    def text(self) -> str:
        """Return a text that follows its length."""
        try:
            return self.raw(self.u16()).decode()
        except UnicodeDecodeError:
            raise RemoteProtocolError("the other side sent text that is not UTF-8") from None

    def rest(self) -> bytes:
        """Return the remaining bytes."""
        return self.raw(len(self._body) - self._at)

    @property
    def is_at_end(self) -> bool:
        """Whether no bytes are left."""
        return self._at == len(self._body)

    def end(self) -> None:
        """Raise RemoteProtocolError if bytes are left."""
        if not self.is_at_end:
            raise RemoteProtocolError(
                f"the other side sent a message with {len(self._body) - self._at} extra bytes"
            )
