"""Frames: split a stream of bytes into messages, and the body of each into fields.

Fields are numbers, texts and bytes, little-endian, one after another. Each count is compared with a
limit and with the remaining bytes before memory is allocated.
"""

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
"""The flag in the type byte of a compressed message, whose body is a length and a zstd frame."""

COMPRESSED_FROM = 1024
"""Shorter bodies are not compressed."""

MAX_BODY = 1024 * 1024
"""The longest body of a message. Objects are split into PIECE_BYTES, refs into several messages."""

PIECE_BYTES = 64 * 1024
"""Blocks of objects are split into pieces of this size, one per message."""


def frame(code: int, body: bytes, *, compress: bool = False) -> bytes:
    """Encode a message for the wire: its type `code`, the length of its body, and the body.

    With `compress`, a long body is compressed if that makes it smaller. Raises ValueError if the
    body exceeds MAX_BODY.
    """
    if len(body) > MAX_BODY:
        raise ValueError(f"the message has {len(body)} bytes, but at most {MAX_BODY} are allowed")
    if compress and len(body) >= COMPRESSED_FROM:
        smaller = _U32.pack(len(body)) + compressed(body)
        if len(smaller) < len(body):
            return HEAD.pack(code | COMPRESSED, len(smaller)) + smaller
    return HEAD.pack(code, len(body)) + body


def _decompressed(body: bytes) -> bytes:
    """Decompress a message body, after checking that its declared size is within the limit."""
    length = int.from_bytes(body[: _U32.size], "little")
    if len(body) <= _U32.size or length > MAX_BODY:
        raise RemoteProtocolError("the other side sent a compressed message with an invalid length")
    try:
        return decompressed(body[_U32.size :], length)
    except Corrupt as error:
        raise RemoteProtocolError(f"the other side sent a damaged message: {error}") from None


class FrameReader:
    """Splits a byte stream, which may arrive in pieces of any size, into protocol messages."""

    def __init__(self) -> None:
        self._buffer = bytearray()

    def feed(self, data: bytes) -> Iterator[tuple[int, bytes]]:
        """Buffer `data`, and yield (type code, body) for each message that is now complete.

        Raises RemoteProtocolError for an invalid length.
        """
        self._buffer += data
        at = 0
        while len(self._buffer) - at >= HEAD.size:
            code, length = HEAD.unpack_from(self._buffer, at)
            if length > MAX_BODY:
                raise RemoteProtocolError(
                    f"the other side sent a message of {length} bytes;"
                    f" at most {MAX_BODY} are allowed. It begins with"
                    f" {self._buffer[at : at + 16].decode('ascii', 'replace')!r}",
                    hint="over ssh, the shell there must print nothing, as from .bashrc;"
                    " otherwise check the address, and update pyvcs on both sides",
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
        """Write an unsigned 8-bit integer."""
        self._parts.append(_U8.pack(number))

    def u16(self, number: int) -> None:
        """Write an unsigned 16-bit integer."""
        self._parts.append(_U16.pack(number))

    def u32(self, number: int) -> None:
        """Write an unsigned 32-bit integer."""
        self._parts.append(_U32.pack(number))

    def raw(self, content: bytes) -> None:
        """Write bytes as they are, without a length prefix."""
        self._parts.append(content)

    def text(self, text: str) -> None:
        """Write a length-prefixed UTF-8 string, truncated to 65,535 bytes."""
        start = text.encode("utf-8", "replace")[:0xFFFF]
        content = start.decode(errors="ignore").encode()  # The cut may be inside a character.
        self.u16(len(content))
        self._parts.append(content)

    def bytes(self) -> bytes:
        """Return all fields written so far as one message body."""
        return b"".join(self._parts)


class FieldReader:
    """Reads the fields of a message body in order. Raises RemoteProtocolError for invalid data."""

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
        """Read an unsigned 8-bit integer."""
        return self.raw(1)[0]

    def u16(self) -> int:
        """Read an unsigned 16-bit integer."""
        return int.from_bytes(self.raw(2), "little")

    def u32(self) -> int:
        """Read an unsigned 32-bit integer."""
        return int.from_bytes(self.raw(4), "little")

    def count(self, limit: int, item_bytes: int) -> int:
        """Read the 16-bit length of a list whose items each take at least `item_bytes` bytes.

        Raises RemoteProtocolError if it exceeds `limit`, or if the items can't fit in the message.
        """
        return self._checked(self.u16(), limit, item_bytes)

    def large_count(self, limit: int, item_bytes: int) -> int:
        """Read the 32-bit length of a list, with the same bounds checks as `count`."""
        return self._checked(self.u32(), limit, item_bytes)

    def _checked(self, count: int, limit: int, item_bytes: int) -> int:
        if count > limit or count * item_bytes > len(self._body) - self._at:
            raise RemoteProtocolError(
                f"the other side sent a message with {count} items;"
                f" at most {limit} are allowed, and {len(self._body) - self._at} bytes are left"
            )
        return count

    def text(self) -> str:
        """Read a length-prefixed UTF-8 string."""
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
