"""The hunks of a unified diff, as git and `patch` read them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pyvcs.merge.display.indent_heuristic import apply_indent_heuristic
from pyvcs.merge.sequence.diff import Hunk, diff

CONTEXT = 3
"""Lines shown before and after a change."""


def unified_lines(
    old: Sequence[bytes], new: Sequence[bytes], *, ignore_space: bool = False
) -> Iterator[str | bytes]:
    """Yield the hunks of a unified diff, with CONTEXT lines around each change."""
    hunks = _diff_ignoring_space(old, new) if ignore_space else diff(old, new)
    for group in _groups(apply_indent_heuristic(old, new, hunks)):
        old_start = max(0, group[0].base_start - CONTEXT)
        new_start = max(0, group[0].other_start - CONTEXT)
        last = group[-1]
        old_end = min(len(old), last.base_start + len(last.removed) + CONTEXT)
        new_end = min(len(new), last.other_start + len(last.added) + CONTEXT)
        yield f"@@ -{_range(old_start, old_end)} +{_range(new_start, new_end)} @@\n"
        position = old_start
        for hunk in group:
            yield from (_line(b" ", line) for line in old[position : hunk.base_start])
            yield from (_line(b"-", line) for line in hunk.removed)
            yield from (_line(b"+", line) for line in hunk.added)
            position = hunk.base_start + len(hunk.removed)
        yield from (_line(b" ", line) for line in old[position:old_end])


def _diff_ignoring_space(old: Sequence[bytes], new: Sequence[bytes]) -> list[Hunk[bytes]]:
    """Return the hunks of lines that differ in more than white space."""
    bare = [[line.translate(None, b" \t\r\n\f\v") for line in side] for side in (old, new)]
    return [
        replace(
            hunk,
            removed=tuple(old[hunk.base_start : hunk.base_start + len(hunk.removed)]),
            added=tuple(new[hunk.other_start : hunk.other_start + len(hunk.added)]),
        )
        for hunk in diff(*bare)
    ]


def _groups(hunks: Sequence[Hunk[bytes]]) -> Iterator[list[Hunk[bytes]]]:
    """Group hunks whose contexts touch."""
    group: list[Hunk[bytes]] = []
    for hunk in hunks:
        if group:
            end = group[-1].base_start + len(group[-1].removed)
            if hunk.base_start - end > 2 * CONTEXT:
                yield group
                group = []
        group.append(hunk)
    if group:
        yield group


def _range(start: int, end: int) -> str:
    length = end - start
    first = start + 1 if length else start
    return f"{first}" if length == 1 else f"{first},{length}"


def _line(sign: bytes, line: bytes) -> bytes:
    end = b"" if line.endswith(b"\n") else b"\n\\ No newline at end of file\n"
    return sign + line + end
