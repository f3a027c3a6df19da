"""Move inserted or deleted lines to the position where the diff is easiest to read.

Idea.        If `def f` is inserted before `def g`, a diff may also show it as the end of one
             function and the beginning of another. Of all equivalent positions, choose the one
             whose edges split the text best: before a line with little indentation, and after a
             blank line.
Invariant.   Hunks still produce the same text, and never reach the next hunk.
Cost.        Linear in the lines that hunks move past.
Result.      Hunks.
Source.      Michael Haggerty's diff-slider-tools had the idea to use indentation, and git's indent
             heuristic comes from it. The weights here are our own.
Not handled. Hunks that both remove and add lines stay where they are.
"""

from __future__ import annotations

from collections.abc import Sequence

from pyvcs.merge.sequence.diff import Hunk, diff
from pyvcs.merge.sequence.myers import common_prefix, common_suffix
from pyvcs.merge.text.lines import split_lines
from pyvcs.objects.arguments import check_bytes

TAB = 8
PER_COLUMN, NOT_BEHIND_BLANK, BEFORE_BLANK = 10, 5, 15
"""Costs of a split: for each column of indentation of the line after it, if no blank line is before
it, and if a blank line is after it."""

MAX_SLIDE = 100
"""How many lines a hunk moves at most, in each direction."""


def diff_text(base: bytes, other: bytes) -> tuple[Hunk[bytes], ...]:
    """Return the hunks that turn base into other, at the positions that are easiest to read.

    `patch` applies them: `b"".join(patch(split_lines(base), hunks)) == other`.

    >>> diff_text(b"f:\\n  x\\n\\ng:\\n  x\\n", b"f:\\n  x\\n\\nh:\\n  x\\n\\ng:\\n  x\\n")[0].added
    (b'h:\\n', b'  x\\n', b'\\n')
    """
    check_bytes(base=base, other=other)
    before, after = split_lines(base), split_lines(other)
    return apply_indent_heuristic(before, after, diff(before, after))


def apply_indent_heuristic(
    base: Sequence[bytes], other: Sequence[bytes], hunks: Sequence[Hunk[bytes]]
) -> tuple[Hunk[bytes], ...]:
    """Return the hunks, each moved to the position where it is easiest to read."""
    placed: list[Hunk[bytes]] = []
    for n, hunk in enumerate(hunks):
        if hunk.removed and hunk.added:
            placed.append(hunk)
            continue
        lines = base if hunk.removed else other
        start = hunk.base_start if hunk.removed else hunk.other_start
        size = len(hunk.removed) + len(hunk.added)
        lowest = placed[-1].base_start + len(placed[-1].removed) if placed else -1
        highest = hunks[n + 1].base_start if n + 1 < len(hunks) else len(base) + 1
        stop = hunk.base_start + len(hunk.removed)
        end = start + size
        room = min(hunk.base_start - lowest - 1, start, MAX_SLIDE)
        up = common_suffix(lines[start - room : start], lines[end - room : end])
        room = min(highest - stop - 1, MAX_SLIDE)
        down = common_prefix(lines[start : start + room], lines[end : end + room])
        if not up and not down:
            placed.append(hunk)
            continue
        at = min(
            range(start - up, start + down + 1),
            key=lambda place: (_cost(lines, place) + _cost(lines, place + size), -place),
        )
        moved = tuple(lines[at : at + size])
        removed, added = (moved, ()) if hunk.removed else ((), moved)
        shift = at - start
        placed.append(Hunk(hunk.base_start + shift, hunk.other_start + shift, removed, added))
    return tuple(placed)


def _cost(lines: Sequence[bytes], place: int) -> int:
    """Return the cost of a split before a line. Lower is better."""
    if place >= len(lines):
        return 0
    behind_blank = place == 0 or not lines[place - 1].strip()
    before_blank = not lines[place].strip()
    following = next((n for n in range(place, len(lines)) if lines[n].strip()), None)
    columns = 0 if following is None else _indentation(lines[following])
    return (
        PER_COLUMN * columns
        + (0 if behind_blank else NOT_BEHIND_BLANK)
        + (BEFORE_BLANK if before_blank else 0)
    )


def _indentation(line: bytes) -> int:
    """Return the columns of indentation of a line."""
    text = line.expandtabs(TAB)
    return len(text) - len(text.lstrip(b" "))
