"""Write conflicts with conflict markers. `parse_conflicts` reads them back.

Idea.        Markers are lines of one repeated character: `<` opens ours, `|` the base (styles diff3
             and zdiff3), `=` theirs, and `>` closes. They have seven characters, as in git, or more
             if the content itself contains lines that look like markers. If a side already has a
             conflict, each version in it becomes a side, between `=` and a label, so that markers
             never nest.
Invariant.   No line of the content starts with a marker of the same length.
Cost.        Linear in the content.
Source.      The layout is that of git merge-file (git-merge-file documentation, 2.39).
Not handled. A side without a final newline gets one if a marker must follow.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import chain

from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.text.line_endings import LF, line_ending
from pyvcs.merge.text.parse_conflicts import (
    ShownConflict,
    Side,
    base_version,
    find_conflicts,
    is_conflict,
    versions,
)
from pyvcs.objects.quick_stdlib.dataclasses import dataclass

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Literal, TypeAlias

Style: TypeAlias = "Literal['merge', 'diff3', 'zdiff3']"

STYLES: tuple[Style, ...] = ("merge", "diff3", "zdiff3")
"""merge shows both sides; diff3 also the base; zdiff3 moves lines that both sides start or end with
out of the conflict."""

MAX_MARKER_BYTES = 64 * 1024 * 1024
"""Size of all markers in a text. One long line of `=` makes each of them that long."""

MARKER_LENGTH = 7
"""Default length of a marker. Markers are longer if the content contains markers."""

_SIGNS = (b"<", b"|", b"=", b">")
_QUOTED = rb"(?m)^(<+|\|+|=+|>+)"


@dataclass(frozen=True, slots=True)
class Labels:
    """Labels of conflict markers. Each is one line of text, or empty."""

    base: str = "base"
    ours: str = "ours"
    theirs: str = "theirs"

    def __post_init__(self) -> None:
        for label in (self.base, self.ours, self.theirs):
            if "\n" in label or "\r" in label:
                raise ValueError(f"the label of a marker must be one line: {label!r}")

    def as_bytes(self) -> tuple[bytes, bytes, bytes]:
        """Return the labels of base, ours and theirs as bytes."""
        base, ours, theirs = (
            label.encode("utf-8", "surrogateescape")
            for label in (self.base, self.ours, self.theirs)
        )
        return base, ours, theirs


def render(
    chunks: Iterable[Chunk[bytes]],
    *,
    labels: Labels,
    style: Style = "diff3",
    min_length: int = MARKER_LENGTH,
) -> bytes:
    """Return chunks of lines as one text, with conflicts between markers.

    Markers have `min_length` characters (at least 1), or more if the content contains markers.
    Raises ValueError if they would have more than MAX_MARKER_BYTES together.
    """
    if min_length < 1:
        raise ValueError(f"the length of a marker must be at least 1, not {min_length}")
    chunks = tuple(chunks)
    if not any(chunk.is_conflict for chunk in chunks):
        return b"".join(chain.from_iterable(chunk.result for chunk in chunks))
    pieces = [_conflict(chunk, labels) if chunk.is_conflict else chunk.result for chunk in chunks]
    length = marker_length(chain.from_iterable(map(_quotable, pieces)), min_length)
    if 4 * length * sum(chunk.is_conflict for chunk in chunks) > MAX_MARKER_BYTES:
        raise ValueError(f"the conflict markers would have more than {MAX_MARKER_BYTES:,} bytes")
    out: list[bytes] = []
    for piece in pieces:
        if isinstance(piece, ShownConflict):
            write_conflict(out, piece, style, length)
        else:
            out.extend(piece)
    return b"".join(out)


def take_side(content: bytes, *, ours: bytes, theirs: bytes, taken: str) -> bytes:
    """Return a text in which conflicts between ours and theirs are resolved for one side.

    `ours` and `theirs` are the labels of the sides. `taken` is "base", "ours", "theirs" or "both"
    (first ours, then theirs). In a conflict with more than two sides, taking ours or theirs only
    removes the other one of the two.
    """
    out: list[bytes] = []
    done = 0
    for start, end, conflict in find_conflicts(content, (ours, theirs)):
        mine, others = ([s for s in conflict.sides if s.comes_from(x)] for x in (ours, theirs))
        if not mine or not others:
            continue
        out.append(content[done:start])
        done = end
        kept = {"ours": mine, "theirs": others}.get(taken, conflict.sides)
        left = [side for side in conflict.sides if side in kept or side not in (*mine, *others)]
        if taken == "base":
            out += conflict.version()
        elif taken == "both":
            out += chain(*(side.lines for side in dict.fromkeys((*mine, *conflict.sides))))
        elif len(left) > 1:
            length = end - start - len(content[start:end].lstrip(b"<"))
            write_conflict(out, ShownConflict(conflict.base, tuple(left)), "diff3", length)
        else:
            out += left[0].lines
    return b"".join([*out, content[done:]])


def _conflict(chunk: Chunk[bytes], labels: Labels) -> ShownConflict:
    base_label, our_label, their_label = labels.as_bytes()
    labels_of: dict[tuple[bytes, ...], dict[bytes, None]] = {}
    for side in (*versions(chunk.ours, our_label), *versions(chunk.theirs, their_label)):
        labels_of.setdefault(side.lines, {}).update(dict.fromkeys(side.label.split(b" ")))
    sides = tuple(Side(b" ".join(labels), lines) for lines, labels in labels_of.items())
    return ShownConflict(Side(base_label, base_version(chunk.base)), sides)


def _quotable(piece: ShownConflict | Sequence[bytes]) -> Iterable[bytes]:
    """Yield the lines that may look like markers, except those of conflicts from before."""
    if isinstance(piece, ShownConflict):
        return chain(piece.version(), *(side.lines for side in piece.sides))
    text = b"".join(piece)
    if _SIGNS[0] * MARKER_LENGTH not in text:
        return (text,)
    return (line for line in piece if not is_conflict(line))


def marker_length(contents: Iterable[bytes], min_length: int = MARKER_LENGTH) -> int:
    """Return a marker length that is longer than any similar line in the contents."""
    content = b"\n".join(contents)
    if not any(sign * min_length in content for sign in _SIGNS):
        return min_length
    import re  # slow to import, and most texts don't need it: so everywhere in this file

    lengths = map(len, re.findall(_QUOTED, content))
    return max((min_length, *(length + 1 for length in lengths if length >= min_length)))


def write_conflict(out: list[bytes], conflict: ShownConflict, style: Style, length: int) -> None:
    """Append a conflict with its markers to the lines of a text."""
    first, *others = conflict.sides
    last = others.pop() if others else first
    ours, theirs = first.lines, last.lines
    head = tail = 0
    if style != "diff3" and not others:
        head = common_prefix(ours, theirs)
        tail = common_suffix(ours[head:], theirs[head:])
    lines = chain(conflict.version(), *(side.lines for side in conflict.sides))
    end = line_ending(b"".join(lines)) or LF
    out.extend(ours[:head])
    out.append(_marker(b"<", length, first.label, end))
    _write_side(out, ours[head : len(ours) - tail], end)
    if style != "merge" and conflict.base is not None:
        out.append(_marker(b"|", length, conflict.base.label, end))
        _write_side(out, conflict.base.lines, end)
    for side in others:
        out.append(_marker(b"=", length, side.label, end))
        _write_side(out, side.lines, end)
    out.append(_marker(b"=", length, b"", end))
    _write_side(out, theirs[head : len(theirs) - tail], end)
    out.append(_marker(b">", length, last.label, end))
    out.extend(ours[len(ours) - tail :])


def _write_side(out: list[bytes], lines: Sequence[bytes], end: bytes) -> None:
    out.extend(lines)
    if lines and not lines[-1].endswith(b"\n"):
        out.append(end)


def _marker(sign: bytes, length: int, label: bytes, end: bytes) -> bytes:
    return sign * length + (b" " + label if label else b"") + end
