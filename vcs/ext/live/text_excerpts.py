"""Show what an answer puts into a text, with a few lines around it, as the hunks of a diff."""

from __future__ import annotations

from collections.abc import Iterable

from pyvcs.merge.conflicts.conflict import Place
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.display.unified_diff import CONTEXT, unified_lines
from pyvcs.merge.result import Suggestion
from pyvcs.merge.text.lines import split_lines


def side_excerpt(file: ConflictFile, place: Place, content: bytes) -> list[str]:
    """Return a hunk that adds `content` between the merged lines around a place."""
    position = file.parts.index(place)
    earlier_parts = file.parts[:position]
    later_parts = file.parts[position + 1 :]
    before = _merged_lines(earlier_parts[-1:])[-CONTEXT:]
    after = _merged_lines(later_parts[:1])[:CONTEXT]
    return _as_text(unified_lines(before + after, [*before, *split_lines(content), *after]))


def suggestion_excerpt(file: ConflictFile, suggestion: Suggestion) -> list[str]:
    """Return hunks that add the suggested lines at all places of a conflict file."""
    return _as_text(unified_lines(_merged_lines(file.parts), split_lines(suggestion.value)))


def without_signs(excerpt: Iterable[str]) -> str:
    """Return an excerpt as plain text. An ellipsis stands for the lines between two hunks."""
    lines: list[str] = []
    for line in excerpt:
        if line.startswith("@@") and lines:
            lines.append("…")
        elif line.startswith((" ", "+")):
            lines.append(line[1:].partition("\n")[0])
    return "\n".join(lines)


def _merged_lines(parts: Iterable[bytes | Place]) -> list[bytes]:
    return split_lines(b"".join(part for part in parts if isinstance(part, bytes)))


def _as_text(lines: Iterable[str | bytes]) -> list[str]:
    return [line if isinstance(line, str) else line.decode(errors="replace") for line in lines]
