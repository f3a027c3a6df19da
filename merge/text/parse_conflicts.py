"""Parse text with conflict markers, also if a conflict has more than two sides.

The label of a marker names the commits that a side comes from, each with its author:
`51a08bd55234 Ada + 57e46153212c Bob`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from typing import NamedTuple, TypeAlias

from pyvcs.objects.arguments import check_bytes


@dataclass(frozen=True, slots=True)
class PlainText:
    """Text outside of conflicts."""

    content: bytes


@dataclass(frozen=True, slots=True)
class ConflictText:
    """A conflict between markers.

    `base` is None in style merge. `others` are further sides, between ours and theirs.
    """

    base: bytes | None
    ours: bytes
    theirs: bytes
    others: tuple[bytes, ...] = ()


Piece: TypeAlias = PlainText | ConflictText


class Side(NamedTuple):
    """One side of a conflict: the label of its marker, and its lines."""

    label: bytes
    lines: tuple[bytes, ...]


class Block(NamedTuple):
    """A conflict between markers, with any number of sides. Style merge has no base."""

    base: Side | None
    sides: tuple[Side, ...]

    def side_of(self, label: bytes) -> Side | None:
        """Return the side that comes from the commits in a label, or from one of them."""
        wanted = set(commits_in(label))
        found = [side for side in self.sides if not wanted.isdisjoint(commits_in(side.label))]
        return min(found, key=lambda side: len(wanted ^ {*commits_in(side.label)}), default=None)


def commits_in(label: bytes) -> list[bytes]:
    """Return the commits that the label of a marker names.

    >>> commits_in(b"51a08bd55234 Ada Byron + 57e46153212c")
    [b'51a08bd55234', b'57e46153212c']
    """
    return [part.strip(b" ").partition(b" ")[0] for part in label.split(b"+")]


def has_markers(content: bytes, commits: Collection[bytes]) -> bool:
    """Return whether a text contains a marker that names one of these commits, even if indented."""
    labels = re.findall(rb"(?m)^[ \t]*[<=>]{7,} ([^\r\n]*)", content) if commits else ()
    return any(commit in commits for label in labels for commit in commits_in(label))


def parse_conflicts(content: bytes) -> tuple[Piece, ...]:
    r"""Return the pieces of a text with markers, in order.

    The longest opening marker sets the length of markers, because `render` makes them longer than
    any in the content. A text without a complete conflict is one PlainText.

    >>> parse_conflicts(b"<<<<<<< ours\na\n=======\nb\n>>>>>>> theirs\n")
    (ConflictText(base=None, ours=b'a\n', theirs=b'b\n', others=()),)
    """
    check_bytes(content=content)
    openings = re.findall(rb"^(<{7,})(?: [^\r\n]*)?\r?$", content, re.MULTILINE)
    pieces: list[Piece] = []
    done = 0
    for start, end, conflict in _conflicts(content, max(map(len, openings), default=7)):
        if done < start:
            pieces.append(PlainText(content[done:start]))
        ours, *others, theirs = (b"".join(side.lines) for side in conflict.sides)
        base = None if conflict.base is None else b"".join(conflict.base.lines)
        pieces.append(ConflictText(base, ours, theirs, tuple(others)))
        done = end
    if done < len(content):
        pieces.append(PlainText(content[done:]))
    return tuple(pieces)


def find_conflicts(content: bytes, commits: Collection[bytes]) -> Iterator[tuple[int, int, Block]]:
    """Yield start, end and sides of each conflict in which two sides name one of these commits.

    If a conflict contains another one, only the outer one counts.
    """
    lengths = {len(run) for run in re.findall(rb"^<{7,}", content, re.MULTILINE)}
    found = [
        (start, end, block)
        for length in lengths
        for start, end, block in _conflicts(content, length)
        if sum(any(x in commits for x in commits_in(side.label)) for side in block.sides) > 1
    ]
    done = 0
    for start, end, block in sorted(found, key=lambda place: place[0]):
        if start >= done:
            yield start, end, block
            done = end


def _parse_conflict(text: bytes) -> Block:
    """Parse a complete conflict, as `_conflicts` finds it."""
    length = len(text) - len(text.lstrip(b"<"))
    marker = rb"^([<|=>])\1{%d}(?: ([^\r\n]*))?\r?(?:\n|\Z)" % (length - 1)
    parts = iter(re.split(marker, text, flags=re.MULTILINE)[1:])
    base = None
    sides: list[Side] = []
    for sign, label, content in zip(parts, parts, parts, strict=True):
        side = Side(label or b"", tuple(line + b"\n" for line in content.split(b"\n")[:-1]))
        if sign == b"|":
            base = side
        elif sign == b">":  # this label belongs to the side above it
            sides[-1] = Side(side.label, sides[-1].lines)
        else:
            sides.append(side)
    return Block(base, tuple(sides))


def _conflicts(content: bytes, length: int) -> Iterator[tuple[int, int, Block]]:
    """Yield start, end and sides of each conflict whose markers have this length.

    A side consists of lines that are not markers, so matching takes linear time.
    """
    label = rb"(?: [^\r\n]*)?\r?"
    lines = rb"\n(?:(?!(?:<|\||=|>){%d})[^\n]*\n)*+" % length
    pattern = re.compile(
        rb"^<{%d}" % length + label + lines
        + rb"(?:\|{%d}" % length + label + lines + rb")?"
        + rb"(?:={%d} [^\r\n]*\r?" % length + lines + rb")*+"
        + rb"={%d}\r?" % length + lines
        + rb">{%d}" % length + label + rb"(?:\n|\Z)",
        re.MULTILINE,
    )  # fmt: skip
    for found in pattern.finditer(content):
        yield *found.span(), _parse_conflict(found[0])
