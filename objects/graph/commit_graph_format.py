"""The format of the commit graph: lines of 96 bytes, each with a checksum of everything before it.

The file is a cache, and never leaves this machine. After a header, each commit has one line, at a
position after those of its parents. Its third and later parents are in lines directly before it, so
a file that is cut off has no incomplete commit. Lines are valid up to the first wrong checksum.
Only this module knows the layout; `commit_graph` gives the lines their meaning.
"""

from collections.abc import Callable, Iterator, Sequence
from math import ceil
from struct import Struct
from zlib import crc32

from pyvcs.errors import Corrupt
from pyvcs.objects.backends.base import View
from pyvcs.objects.commit import CommitFacts
from pyvcs.objects.oid import OID_BYTES, Oid

VERSION = 2
"""The version in the header. A file of any other version is rebuilt."""

LINE = 96
"""Length in bytes of the header and of every line."""

MAX_POSITION = 2**32 - 2
"""The largest position of a parent. The next number means "no parent"."""

MAX_GENERATION = 2**32 - 1
"""The largest generation number. It can't be reached, as there are fewer positions."""

type Data = View | bytearray

_MAGIC = b"pyvcs commit-graph\n"
_NO_PARENT = 2**32 - 1
_FURTHER = 2**31  # in the number of parents: this line has further parents of the next commit
_AUTOMATIC = 2**30  # there too: the commit is an automatic merge
_COUNT = _AUTOMATIC - 1
_PER_LINE = 22  # parents in a line of further parents

_HEADER = Struct("<32sI56x")
_COMMIT = Struct("<32s32sQIIIII")  # oid, tree, clock (two), generation, two parents, their number
_MORE = Struct("<22II")  # parents, and how many of them count
_GENERATION = Struct("<76xI16x")  # only this field of a commit
_MILLISECONDS = Struct("<64xQ24x")  # only the first part of its clock
_CHECKSUM = Struct("<I")
_BODY = LINE - _CHECKSUM.size

# A crc that is followed by itself always leads to the same state, whatever came before. So it is
# multiplied by an odd number.
_MIX = 0x9E3779B1
_UNMIX = pow(_MIX, -1, 2**32)
_32_BITS = 2**32 - 1

_parents_from = Struct("<III").unpack_from
_u32_from = Struct("<I").unpack_from
_clock_from = Struct("<QII").unpack_from
_new = bytes.__new__  # without a check: an oid from the file always has the right length
# Where the fields of position 0 start.
_TREE_AT = LINE + OID_BYTES
_CLOCK_AT = _TREE_AT + OID_BYTES
_GENERATION_AT = _CLOCK_AT + 12
_PARENTS_AT = _GENERATION_AT + 4
_COUNT_AT = _PARENTS_AT + 8
_KIND = _COUNT_AT - LINE + 3  # the byte of a line that has the highest bit of the number


def header() -> bytes:
    """Return the first line of a file, with its checksum."""
    return with_checksums([_HEADER.pack(_MAGIC, VERSION)], 0)


def lines_of_commit(
    oid: bytes, facts: CommitFacts, *, parents: Sequence[int], generation: int
) -> list[bytes]:
    """Return the lines of one commit without checksums, its own line last.

    `parents` are positions. One line has room for two parents. Further lines before it have 22 more
    each, so a file that is cut between two lines never has half a commit. Raises ValueError for a
    number that is too large, but Corrupt for a generation, which comes from the file.
    """
    if generation > MAX_GENERATION:
        raise _corrupt("has an impossible generation")
    if max(parents, default=0) > MAX_POSITION:
        raise ValueError(f"the parents {parents} do not fit in the commit graph")
    lines = []
    for start in range(2, len(parents), _PER_LINE):
        in_line = parents[start : start + _PER_LINE]
        padding = [_NO_PARENT] * (_PER_LINE - len(in_line))
        lines.append(_MORE.pack(*in_line, *padding, _FURTHER | len(in_line)))
    first, second = (*parents, _NO_PARENT, _NO_PARENT)[:2]
    number = len(parents) | (_AUTOMATIC if facts.is_automatic else 0)
    lines.append(_COMMIT.pack(oid, facts.tree, *facts.clock, generation, first, second, number))
    return lines


def with_checksums(lines: Sequence[bytes], before: int) -> bytes:
    """Return the lines with checksums. `before` is the `checksum` of the file before them."""
    pieces = []
    for line in lines:
        before = crc32(line, before)
        mixed = _CHECKSUM.pack(before * _MIX & _32_BITS)
        before = crc32(mixed, before)
        pieces += [line, mixed]
    return b"".join(pieces)


def checksum(data: Data) -> int:
    """Return the crc32 of all bytes of an intact file, computed from its last line."""
    last = bytes(data[-_CHECKSUM.size :])
    return crc32(last, _CHECKSUM.unpack(last)[0] * _UNMIX & _32_BITS)


def valid_length(data: Data) -> int:
    """Return how many bytes at the start are intact lines of this version.

    An intact file takes one pass of crc32. Only a damaged file is checked line by line.
    """
    end = len(data) - len(data) % LINE
    if end == 0 or data[:LINE] != header():
        return 0
    view = memoryview(data)
    if _has_checksum(view, end, crc32(view[: end - _CHECKSUM.size])):
        return end
    valid = 0
    crc = 0
    while valid < end:
        crc = crc32(view[valid : valid + _BODY], crc)
        if not _has_checksum(view, valid + LINE, crc):
            break
        crc = crc32(view[valid + _BODY : valid + LINE], crc)
        valid += LINE
    return valid


def _has_checksum(data: memoryview, end: int, crc: int) -> bool:
    return bool(_CHECKSUM.unpack_from(data, end - _CHECKSUM.size)[0] == crc * _MIX & _32_BITS)


def tree_at(data: Data, position: int) -> Oid:
    """Return the tree of the commit at a position."""
    start = _TREE_AT + position * LINE
    return _new(Oid, data[start : start + OID_BYTES])


def rank_at(data: Data, position: int) -> tuple[int, int, int, bytes, int]:
    """Return what sorts commits by clock, then generation, the latest first; ends in `position`."""
    milliseconds, counter, generation = _clock_from(data, _CLOCK_AT + position * LINE)
    start = LINE + position * LINE
    oid = bytes(data[start : start + OID_BYTES])
    return -milliseconds, -counter, -generation, oid, position


def generation_at(data: Data, position: int) -> int:
    """Return the generation number at a position. It is 1 for a root."""
    generation: int = _u32_from(data, _GENERATION_AT + position * LINE)[0]
    return generation


def roots_in(data: Data) -> Iterator[int]:
    """Yield the positions of all commits without parents."""
    generations = _GENERATION.iter_unpack(memoryview(data)[LINE:])
    for position, (generation,) in enumerate(generations):
        if generation == 1 and is_commit_at_offset(data, LINE + position * LINE):
            yield position


def positions_since(data: Data, milliseconds: int) -> Iterator[int]:
    """Yield the positions of all commits whose clock has at least these milliseconds."""
    for position, (clock,) in enumerate(_MILLISECONDS.iter_unpack(memoryview(data)[LINE:])):
        if clock >= milliseconds and is_commit_at_offset(data, LINE + position * LINE):
            yield position


def is_automatic_at(data: Data, position: int) -> bool:
    """Return whether the commit at a position is an automatic merge."""
    return bool(_u32_from(data, _COUNT_AT + position * LINE)[0] & _AUTOMATIC)


def is_commit_at_offset(data: Data, start: int) -> bool:
    """Return whether the line at this byte has a commit, not further parents."""
    return start % LINE == 0 and data[start + _KIND] < 0x80


def positions_of_commits(data: Data) -> dict[bytes, int]:
    """Return the position of every commit, by its oid in bytes."""
    raw = bytes(data)
    return {
        raw[start : start + OID_BYTES]: start // LINE - 1
        for start in range(LINE, len(raw), LINE)
        if raw[start + _KIND] < 0x80
    }


def parents_at(data: Data, position: int) -> tuple[int, ...]:
    """Return the positions of the parents, in the order of the commit.

    Raises Corrupt unless they come earlier. Another replica may have written the file, and a walk
    must not leave it, or run in circles.
    """
    first, second, count = _parents_from(data, _PARENTS_AT + position * LINE)
    count &= _COUNT
    parents = (first, second)[:count]
    if count > 2:
        parents += _further_parents(data, position, count - 2)
    if parents and max(parents) >= position:
        raise _corrupt("has impossible parents")
    return parents


def parents_in(data: Data) -> Callable[[int], tuple[int, ...]]:
    """Return a faster `parents_at` for walks, which handles most commits in one call."""

    def parents(position: int) -> tuple[int, ...]:
        first, second, count = _parents_from(data, _PARENTS_AT + position * LINE)
        if count == 1 and first < position:
            return (first,)
        if count == 2 and first < position and second < position:
            return (first, second)
        return parents_at(data, position)

    return parents


def _corrupt(what: str) -> Corrupt:
    return Corrupt(f"the commit graph {what}", hint="`pyvcs gc` rebuilds it")


def _further_parents(data: Data, position: int, count: int) -> tuple[int, ...]:
    start = position - ceil(count / _PER_LINE)
    if start < 0:
        raise _corrupt("has impossible parents")
    parents: list[int] = []
    for line in range(start, position):
        *in_line, used = _MORE.unpack_from(data, LINE + line * LINE)
        parents += in_line[: used & _COUNT]
    return tuple(parents)
