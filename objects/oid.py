"""Object ids: the BLAKE3-256 hash of an object's canonical bytes."""

from typing import Self

from pyvcs.errors import InvalidObject

OID_BYTES = 32
"""Length of an oid in bytes; as text, it has 64 hex digits."""


class Oid(bytes):
    """An object id: 32 bytes, hashable and ordered like bytes. As text, it is 64 hex digits.

    >>> Oid.from_hex("00" * 31 + "ff")
    Oid('00000000…')
    >>> str(Oid(bytes(32))) == "0" * 64
    True
    """

    __slots__ = ()

    def __new__(cls, raw: bytes) -> Self:
        """Return an oid from its 32 bytes. Raises InvalidObject for other lengths."""
        if len(raw) != OID_BYTES:
            raise InvalidObject(
                f"an oid must have {OID_BYTES} bytes, not {len(raw)}",
                hint="Oid.from_hex reads hex digits",
            )
        return bytes.__new__(cls, raw)

    @classmethod
    def from_hex(cls, text: str) -> Self:
        """Return an oid from its 64 hex digits. Raises InvalidObject for anything else."""
        try:
            return cls(bytes.fromhex(text) if text.isalnum() else b"")
        except ValueError:
            raise InvalidObject(f"{text!r} is not 64 hex digits") from None

    def short(self, digits: int = 12) -> str:
        """Return the first hex digits, for messages."""
        return self.hex()[:digits]

    def __str__(self) -> str:
        return self.hex()

    def __repr__(self) -> str:
        return f"Oid('{self.hex()[:8]}…')"
