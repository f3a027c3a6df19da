"""Find the parts in which two large texts differ, without splitting them into lines.

Most commits change a few lines of a large file. Splitting and hashing all its lines would take far
longer than comparing the changed ones. A merge must not use this module: the lines that match
within parts are not always those that match in the whole texts.

Idea.        Cut off the equal ends. Look for a few lines near the middle that each text has only
             once, cut there, and go on in both halves. Those lines may have moved, so equal text
             only stays cut out if it is longer than the changes on one of its sides.
Invariant.   Parts are whole lines, in order. The text around them is equal in both versions.
Cost.        O(n log k) for n bytes and k changes, nearly all of it in methods of `bytes`.
Source.      Cutting at unique lines is from Bram Cohen's patience diff.
Not handled. Where nearly every line has changed, a part stays large.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from pyvcs.merge.sequence.myers import Box, Point
from pyvcs.merge.text.lines import LF

LARGE_BYTES = 64 * 1024
"""Smaller texts are compared as a whole, and their lines match exactly as in a merge."""

MARGIN = 256
"""The equal bytes that a part keeps at each end, so that its hunks can slide."""

MIN_BYTES_TO_CUT = 2048
"""Matching the lines of a shorter stretch is quicker than looking for a place to cut it."""

ANCHOR_BYTES = 64
"""We cut at unique lines that together are at least this long. One line is rarely unique."""

_ANCHOR_PLACES = (8, 7, 9, 6, 10, 5, 11, 4, 12)
"""Where to look for such lines, in sixteenths of a stretch. The middle is the best place."""


class Part(NamedTuple):
    """Some lines of two versions of a text. Lines and bytes count from 0."""

    old: bytes
    new: bytes
    old_lines: range
    new_lines: range
    old_bytes: range

    @classmethod
    def at(cls, old: bytes, new: bytes, *, lines: Point = (0, 0), offset: int = 0) -> Part:
        """Return a part that starts at these old and new `lines`, `offset` bytes into the old text.

        >>> Part.at(b"", b"last", lines=(4, 7)).new_lines
        range(7, 8)
        """
        old_start, new_start = lines
        old_lines = range(old_start, old_start + count_lines(old))
        new_lines = range(new_start, new_start + count_lines(new))
        return cls(old, new, old_lines, new_lines, range(offset, offset + len(old)))


def count_lines(text: bytes) -> int:
    """Return how many lines a text has. The last one needs no line ending."""
    has_open_line = bool(text) and not text.endswith(LF)
    return text.count(LF) + has_open_line


def are_large(old: bytes, new: bytes) -> bool:
    """Return whether two texts are worth cutting into parts."""
    return min(len(old), len(new)) >= LARGE_BYTES


def changed_parts(old: bytes, new: bytes) -> Iterator[Part]:
    r"""Yield parts that together have all differences. Small texts are one part.

    >>> old = b"".join(b"line %d\n" % number for number in range(10_000))
    >>> new = old.replace(b"line 5000\n", b"")
    >>> [(part.old_lines, part.new_lines) for part in changed_parts(old, new)]
    [(range(4974, 5027), range(4974, 5026))]
    """
    if not are_large(old, new):
        yield Part.at(old, new)
        return
    previous = Part.at(b"", b"")
    whole = (0, len(old), 0, len(new))
    for a0, a1, b0, b1 in _join_close(_differences(old, new, whole)):
        start = max(previous.old_bytes.stop, _line_start(old, max(0, a0 - MARGIN)))
        end = _line_start(old, a1 + MARGIN) if a1 + MARGIN < len(old) else len(old)
        skipped = old.count(LF, previous.old_bytes.stop, start)
        previous = Part.at(
            old[start:end],
            new[b0 - (a0 - start) : b1 + (end - a1)],
            lines=(previous.old_lines.stop + skipped, previous.new_lines.stop + skipped),
            offset=start,
        )
        yield previous


def _differences(old: bytes, new: bytes, box: Box) -> Iterator[Box]:
    """Yield the stretches of bytes within a box that differ. They begin and end with lines."""
    a0, a1, b0, b1 = box = _without_equal_ends(old, new, box)
    if cut := _find_cut(old, new, box):
        x, y = cut
        yield from _differences(old, new, (a0, x, b0, y))
        yield from _differences(old, new, (x, a1, y, b1))
    elif a0 < a1 or b0 < b1:
        yield box


def _find_cut(old: bytes, new: bytes, box: Box) -> Point | None:
    """Return where some lines begin that both versions have exactly once within a box."""
    a0, a1, b0, b1 = box
    if min(a1 - a0, b1 - b0) < MIN_BYTES_TO_CUT:
        return None
    for place in _ANCHOR_PLACES:
        start = old.find(LF, a0 + (a1 - a0) * place // 16, a1)
        end = old.find(LF, start + ANCHOR_BYTES, a1) if start >= 0 else -1
        if end < 0:
            continue
        anchor = old[start : end + 1]  # With the newline before it, it only matches whole lines.
        in_new = _only_position(anchor, new, b0, b1)
        if in_new is not None and _only_position(anchor, old, a0, a1) is not None:
            return start + 1, in_new + 1
    return None


def _only_position(anchor: bytes, text: bytes, start: int, end: int) -> int | None:
    position = text.find(anchor, start, end)
    return position if position >= 0 and text.find(anchor, position + 1, end) < 0 else None


def _without_equal_ends(old: bytes, new: bytes, box: Box) -> Box:
    """Shrink a box by the equal lines at its start and at its end."""
    a0, a1, b0, b1 = box
    view = memoryview(old)  # Its slices copy nothing.

    def is_equal_from_start(near: int, far: int) -> bool:
        return new.startswith(view[a0 + near : a0 + far], b0 + near)

    def is_equal_from_end(near: int, far: int) -> bool:
        return new.startswith(view[a1 - far : a1 - near], b1 - far)

    shorter = min(a1 - a0, b1 - b0)
    head = _line_start(old, a0 + _count_equal(is_equal_from_start, shorter)) - a0
    newline = old.find(LF, a1 - _count_equal(is_equal_from_end, shorter - head), a1)
    tail = a1 - (newline + 1) if newline >= 0 else 0
    return a0 + head, a1 - tail, b0 + head, b1 - tail


def _count_equal(is_equal: Callable[[int, int], bool], limit: int) -> int:
    """Return how many bytes at one end are equal, by a binary search up to `limit`.

    `is_equal` compares the bytes between two distances from that end.
    """
    equal = 0
    while equal < limit:
        middle = (equal + limit + 1) // 2
        if is_equal(equal, middle):
            equal = middle
        else:
            limit = middle - 1
    return equal


def _line_start(text: bytes, position: int) -> int:
    return text.rfind(LF, 0, position) + 1


def _join_close(boxes: Iterable[Box]) -> list[Box]:
    """Join boxes if little lies between them, since a better match may cross it."""
    joined: list[Box] = []
    for box in boxes:
        _, a1, _, b1 = grown = box
        while (index := _find_close(joined, grown)) is not None:
            a0, _, b0, _ = joined[index]
            grown = (a0, a1, b0, b1)
            del joined[index:]
        joined.append(grown)
    return joined


def _find_close(earlier: list[Box], box: Box) -> int | None:
    """Return the index of the last earlier box such that both reach across the gap between them.

    It needn't be the neighbour. If we cut within a block that was moved and edited, the small boxes
    of those edits lie between two large ones, which remove and add all that the block moved past.
    """
    start, _, _, _ = box
    for index in reversed(range(len(earlier))):
        _, end, _, _ = earlier[index]
        if start - end > _reach(box):
            break
        if start - end <= _reach(earlier[index]):
            return index
    return None


def _reach(box: Box) -> int:
    """Return the widest gap that a box may be joined across: its own size, or two margins."""
    a0, a1, b0, b1 = box
    return max(a1 - a0, b1 - b0, 2 * MARGIN)
