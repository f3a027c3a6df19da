"""Write a git pack, for `git index-pack`. Objects are whole: `git pack-objects` finds the deltas.

Source.      gitformat-pack(5): a header with the number of objects; for each object, its kind and
             size in 7-bit groups and a zlib stream; and the SHA-1 of all this.
"""

import zlib
from collections.abc import Iterable
from hashlib import file_digest
from io import BufferedRandom
from struct import pack

from pyvcs.git.git_objects import ObjectHash, Sha

_KINDS = {"commit": 1, "tree": 2, "blob": 3, "tag": 4}
_LEVEL = 1  # git compresses everything again
_NAME_BYTES = 16  # git groups objects by this many at the end of their names


class PackStream:
    """A pack that is written to an empty file. Call `finish` after the last object."""

    def __init__(self, file: BufferedRandom) -> None:
        self.file = file
        self._lines: list[bytes] = []
        file.write(self._header())

    @property
    def count(self) -> int:
        """The number of objects."""
        return len(self._lines)

    def listing(self) -> bytes:
        """Return the input of `git pack-objects`: hash and name of each object, newest first."""
        return b"".join(reversed(self._lines))

    def _header(self) -> bytes:
        return b"PACK" + pack(">II", 2, self.count)

    def add(self, kind: str, content: bytes) -> Sha:
        """Add an object, and return its hash."""
        return self.add_stream(kind, len(content), [content])

    def add_stream(self, kind: str, size: int, content: Iterable[bytes], name: bytes = b"") -> Sha:
        """Add an object of `size` bytes that need not fit in memory, and return its hash.

        Objects of the same `name` are probably similar.
        """
        digest = ObjectHash(kind, size)
        compressor = zlib.compressobj(_LEVEL)
        self.file.write(_object_header(_KINDS[kind], size))
        for piece in content:
            digest.update(piece)
            self.file.write(compressor.compress(piece))
        self.file.write(compressor.flush())
        sha = digest.sha()
        self._lines.append(b"%s %s\n" % (sha.encode(), name[-_NAME_BYTES:].replace(b"\n", b"")))
        return sha

    def finish(self) -> None:
        """Complete the pack, and go back to the beginning of the file."""
        self.file.seek(0)
        self.file.write(self._header())
        self.file.seek(0)
        self.file.write(file_digest(self.file, "sha1").digest())  # this reads to the end
        self.file.seek(0)


def _object_header(kind: int, size: int) -> bytes:
    """Return the kind with 4 bits of the size, then 7 bits a byte. The highest bit means "more"."""
    header = bytearray([kind << 4 | size & 15])
    size >>= 4
    while size:
        header[-1] |= 0x80
        header.append(size & 0x7F)
        size >>= 7
    return bytes(header)
