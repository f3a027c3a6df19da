"""Write a git pack, for `git index-pack`.

Idea.        Most objects are an earlier version of the same path with a few changes. So each one is
             written as a delta against the last one at its path, if that makes it much smaller.
Source.      gitformat-pack(5): a header with the number of objects; for each object, its kind and
             size in 7-bit groups and a zlib stream; and the SHA-1 of all this.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterable
from hashlib import file_digest, sha1
from io import BufferedRandom
from struct import pack
from typing import NamedTuple

from pyvcs.git.git_objects import Sha, name_of

_KINDS = {"commit": 1, "tree": 2, "blob": 3, "tag": 4}
_DELTA = 6

_MAX_STEPS = 50
"""Deltas to apply for one object, as in git."""

_MAX_BYTES = 32 * 1024 * 1024
"""Size of the last versions that are kept in memory, and of the largest object with a delta."""

_ANCHOR, _WINDOW = 64, 64 * 1024
"""How many equal bytes end a change, and how far to look for them."""


class _Version(NamedTuple):
    """An object in the pack: where it begins, the deltas to apply for it, and its content."""

    offset: int
    steps: int
    content: bytes


_NONE = _Version(0, _MAX_STEPS, b"")


class PackStream:
    """A pack that is written to an empty file. Call `finish` after the last object."""

    def __init__(self, file: BufferedRandom) -> None:
        self.file = file
        self.count = 0
        self.has_deltas = False
        self._last: dict[tuple[str, bytes | None], _Version] = {}
        self._last_bytes = 0
        file.write(self._head())

    def _head(self) -> bytes:
        return b"PACK" + pack(">II", 2, self.count)

    def add(self, kind: str, content: bytes, path: bytes | None = None) -> Sha:
        """Add an object, and return its hash. `path` is where its next version may be."""
        offset, steps = self.file.tell(), 0
        before = self._last.get((kind, path), _NONE)
        changes = delta(before.content, content) if before.steps < _MAX_STEPS else content
        if len(changes) < len(content) // 2:
            steps = before.steps + 1
            head = _head(_DELTA, len(changes)) + _distance(offset - before.offset)
            self._write(head, [changes])
            self.has_deltas = True
        else:
            self._write(_head(_KINDS[kind], len(content)), [content])
        if path is not None:
            self._last_bytes += len(content) - len(before.content)
            if self._last_bytes > _MAX_BYTES:
                self._last.clear()
                self._last_bytes = len(content)
            self._last[kind, path] = _Version(offset, steps, content)
        return name_of(kind, content)

    def add_file(self, size: int, content: Iterable[bytes], path: bytes) -> Sha:
        """Add a file of `size` bytes, and return its hash. A very large one is never in memory."""
        if size <= _MAX_BYTES:
            return self.add("blob", b"".join(content), path)
        digest = sha1(b"blob %d\0" % size, usedforsecurity=False)

        def pieces() -> Iterable[bytes]:
            for piece in content:
                digest.update(piece)
                yield piece

        self._write(_head(_KINDS["blob"], size), pieces())
        return digest.hexdigest()

    def _write(self, head: bytes, content: Iterable[bytes]) -> None:
        self.file.write(head)
        packer = zlib.compressobj()
        for piece in content:
            self.file.write(packer.compress(piece))
        self.file.write(packer.flush())
        self.count += 1

    def finish(self) -> None:
        """Complete the pack, and go back to the beginning of the file."""
        self.file.seek(0)
        self.file.write(self._head())
        self.file.seek(0)
        self.file.write(file_digest(self.file, "sha1").digest())  # this reads to the end
        self.file.seek(0)


def delta(base: bytes, content: bytes) -> bytes:
    """Return the instructions that make `content` from `base`: bytes to copy, and new ones.

    After a change, it tries longer and longer steps until the next bytes are in `base` again. Then
    it goes back to the end of the change. So content without anything in common takes few attempts.
    """
    parts = [_groups(len(base)), _groups(len(content))]
    at = done = 0
    while done < len(content):
        same = _equal_bytes(base, at, content, done)
        parts += _copy(at, same)
        at, done = at + same, done + same
        found, end, step = -1, done, 4
        while found < 0 and end + step + _ANCHOR <= len(content):
            end += step
            step += step // 2
            found = base.find(content[end : end + _ANCHOR], at, at + _WINDOW)
        if found < 0:
            found, end = at, len(content)
        else:
            while end > done and found > at and base[found - 1] == content[end - 1]:
                found, end = found - 1, end - 1
        parts += [bytes([len(new)]) + new for new in _pieces(content, done, end)]
        at, done = found, end
    return b"".join(parts)


def _equal_bytes(ours: bytes, at: int, theirs: bytes, begin: int) -> int:
    """Return how many bytes are equal from these positions on."""
    most = min(len(ours) - at, len(theirs) - begin)
    same, step = 0, _ANCHOR
    while step:
        end = same + step
        if end <= most and ours[at + same : at + end] == theirs[begin + same : begin + end]:
            same, step = end, step * 2
        else:
            step //= 2
    return same


def _copy(at: int, size: int) -> list[bytes]:
    """Return the instructions to copy bytes of the base. Each omits the bytes that are zero."""
    most = 0xFFFFFF
    parts = []
    for begin in range(at, at + size, most):
        length = min(most, at + size - begin)
        numbers = begin.to_bytes(4, "little") + length.to_bytes(3, "little")
        flags = sum(1 << bit for bit, number in enumerate(numbers) if number)
        parts.append(bytes([0x80 | flags]) + numbers.replace(b"\0", b""))
    return parts


def _pieces(content: bytes, begin: int, end: int) -> list[bytes]:
    """Return a part of the content in pieces for instructions, which hold up to 127 bytes."""
    return [content[at : min(at + 127, end)] for at in range(begin, end, 127)]


def _head(kind: int, size: int) -> bytes:
    first = kind << 4 | size & 15
    return bytes([first | 0x80]) + _groups(size >> 4) if size > 15 else bytes([first])


def _groups(number: int) -> bytes:
    """Return a number in groups of 7 bits, lowest first. All but the last have the highest bit."""
    groups = bytearray()
    while number > 0x7F:
        groups.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes([*groups, number])


def _distance(number: int) -> bytes:
    """Return the distance to a base: 7 bits each, highest first, all but the last less by one."""
    groups = [number & 0x7F]
    while number := number >> 7:
        number -= 1
        groups.append(number & 0x7F | 0x80)
    return bytes(reversed(groups))
