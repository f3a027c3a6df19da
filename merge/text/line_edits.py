"""Merge edits of neighbouring lines: the first step of the rules `words` and `sentences`.

Idea.        diff3 needs an unchanged line between two edits, but the lines of a list are
             independent. So apply each edit that overlaps no other one, and leave only the rest to
             a finer merge. That merge can't do it all, because the items of a list begin alike: a
             diff by words would match the `- [ ]` of one task with that of another.
Invariant.   An edit of a line that the other side kept stays in this line.
Cost.        Two diffs of each side.
Result.      The same text if ours and theirs are swapped.
Not handled. Moves, as in diff3.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, pairwise
from typing import NamedTuple

from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text.lines import split_lines

BLANKS = " \t\r\n"
LINE = re.compile(r"[^\n]*\n|[^\n]+")
CHECKBOX = re.compile(r"^([-*+>0-9.) \t]*+)\[[^\]0-9]\](?![^ \t\r\n])")
"""The start of a task, such as `- [x]` or `1. [ ]`. The group is what comes before the box."""
_EMPTY_ITEM = re.compile(r"[ \t]*+[-*+]? ?(?:\[ \])?[ \t\r\n]*+")
_HEADING = re.compile(r"#{1,6}(?=[ \t])")
_HEADING_LEVELS = 6
_UNDERLINE = re.compile(r"(?:==++|--++)[ \t\r\n]*+")
"""Makes the line above it a heading: of level 1 with `=`, and of level 2 with `-`."""
_NO_TITLE = re.compile(r"[ \t>|]|(?:[-*+]|[0-9]++[.)]|#++)[ \t]|```|~~~")
"""The start of a line below which `---` is only a horizontal rule."""

type MergeStrings = Callable[[str, str, str], str | None]
"""Takes base, ours and theirs. Returns the merged text, or None for a conflict."""


class TextEdit(NamedTuple):
    """A range of the base, in characters, and the text that replaces it."""

    start: int
    end: int
    text: str


def changed_tokens(token: re.Pattern[str], base: str, side: str) -> Iterator[TextEdit]:
    """Yield the edits that turn the base into a side, by whole tokens."""
    return token_edits(token.findall(base), token.findall(side))


def token_edits(old: list[str], new: list[str]) -> Iterator[TextEdit]:
    """Yield the edits that turn the old tokens into the new ones."""
    offsets = [0, *accumulate(map(len, old))]
    old_done = new_done = 0
    for old_start, new_start, length in (*matched_runs(old, new), (len(old), len(new), 0)):
        if old_done < old_start or new_done < new_start:
            yield TextEdit(offsets[old_done], offsets[old_start], "".join(new[new_done:new_start]))
        old_done = old_start + length
        new_done = new_start + length


def apply_edits(base: str, edits: list[TextEdit]) -> str:
    """Return the base with edits that are sorted, and don't overlap."""
    parts: list[str] = []
    done = 0
    for edit in edits:
        parts += [base[done : edit.start], edit.text]
        done = edit.end
    return "".join(parts) + base[done:]


def merge_decoded(
    merge: MergeStrings, *, base: list[bytes], ours: list[bytes], theirs: list[bytes]
) -> list[bytes] | None:
    """Merge lines of bytes as strings. Bytes that are not UTF-8 stay as they are."""
    texts = [b"".join(lines).decode(errors="surrogateescape") for lines in (base, ours, theirs)]
    merged = merge(*texts)
    return None if merged is None else split_lines(merged.encode(errors="surrogateescape"))


def merge_line_edits(*, base: str, ours: str, theirs: str, resolve: MergeStrings) -> str | None:
    r"""Apply the edits of both sides by whole lines; return None for a conflict.

    `resolve` merges the lines that both sides changed. If they added lines at one position, it gets
    an empty base. All lines that it gets have a line ending.

    >>> merge_line_edits(base="a\nb\n", ours="A\nb\n", theirs="a\n", resolve=lambda *_: None)
    'A\n'
    """
    newline = "\r\n" if "\r\n" in ours or "\r\n" in theirs else "\n"
    is_ended = _merge_final_newline(base=base, ours=ours, theirs=theirs)
    base, ours, theirs = (_end_last_line(text, newline) for text in (base, ours, theirs))
    our_edits, their_edits = set(_line_edits(base, ours)), set(_line_edits(base, theirs))
    groups = _group_overlapping(our_edits | their_edits)
    around_new_lines = {group.edits[0] for group in groups if group.is_edit_around_insertions}
    for edits in (our_edits, their_edits):
        for edit in edits & around_new_lines:
            edits.remove(edit)
            edits.update(_split_into_tasks(base, edit))
    merged = merge_edits(base=base, ours=our_edits, theirs=their_edits, resolve=resolve)
    if merged is None or repeats(lines_with_text, merged, ours=ours, theirs=theirs):
        return None
    if set(lines_with_text(ours)).intersection(lines_with_text(theirs)) - {*LINE.findall(merged)}:
        return None  # Both sides have written a line, and a finer merge has changed it.
    return merged if is_ended else merged.removesuffix(newline)


def merge_edits(
    *, base: str, ours: set[TextEdit], theirs: set[TextEdit], resolve: MergeStrings
) -> str | None:
    """Apply the edits of both sides, and let `resolve` merge each range where they overlap."""
    merged: list[TextEdit] = []
    for group in _group_overlapping(ours | theirs):
        if len(group.edits) == 1:
            merged += group.edits
            continue
        old = base[group.start : group.end]
        resolved = resolve(old, group.apply(old, ours), group.apply(old, theirs))
        if resolved is None:
            return None
        merged.append(TextEdit(group.start, group.end, resolved))
    return apply_edits(base, merged)


def repeats(find: Callable[[str], Iterable[str]], merged: str, *, ours: str, theirs: str) -> bool:
    """Return whether a merged text repeats what `find` finds, and more often than each side."""
    written = Counter(find(ours)) | Counter(find(theirs))
    return any(count > max(1, written[each]) for each, count in Counter(find(merged)).items())


def without_tick(line: str) -> str:
    """Return a task with an empty box, and any other line as it is."""
    return CHECKBOX.sub(r"\1[ ]", line)


def has_text(line: str) -> bool:
    """Return False for a blank line, and for the empty item that an editor adds after Enter."""
    return not _EMPTY_ITEM.fullmatch(line)


def depths_of(lines: Sequence[str]) -> list[int]:
    """Return the indentation of each line, or a negative number for a heading.

    A line is under the nearest line above it that has a lower depth.

    >>> depths_of(["# Trip", "## Bags", "- [ ] pack", "  - socks", "Food", "----"])
    [-6, -5, 0, 2, -5, 0]
    """
    depths = []
    in_front_matter = bool(lines) and lines[0].strip(BLANKS) == "---"
    for line, below in pairwise([*lines, ""]):
        is_underlined = _UNDERLINE.fullmatch(below) and not in_front_matter
        in_front_matter &= below.strip(BLANKS) != "---"
        if heading := _HEADING.match(line):
            depths.append(len(heading[0]) - _HEADING_LEVELS - 1)
        elif is_underlined and _may_be_title(line):
            depths.append(-_HEADING_LEVELS if below.startswith("=") else 1 - _HEADING_LEVELS)
        else:
            indentation = line.removesuffix(line.lstrip(" \t"))
            depths.append(len(indentation.expandtabs(4)))
    return depths


def _may_be_title(line: str) -> bool:
    return has_text(line) and not (_NO_TITLE.match(line) or _UNDERLINE.fullmatch(line))


@dataclass(slots=True)
class _Group:
    """Sorted edits that overlap, and the range of the base that they cover."""

    start: int
    end: int
    edits: list[TextEdit]

    @property
    def is_edit_around_insertions(self) -> bool:
        """Whether the first edit overlaps others, and all of those only add text."""
        return len(self.edits) > 1 and all(edit.start == edit.end for edit in self.edits[1:])

    def apply(self, old: str, side: set[TextEdit]) -> str:
        """Return the old text of this range with the edits of one side."""
        own = [edit for edit in self.edits if edit in side]
        shifted = [TextEdit(start - self.start, end - self.start, text) for start, end, text in own]
        return apply_edits(old, shifted)


def _group_overlapping(edits: set[TextEdit]) -> list[_Group]:
    """Return the edits in groups. Two insertions at one position overlap, too."""
    groups: list[_Group] = []
    for edit in sorted(edits):
        last = groups[-1] if groups else None
        if last and (edit.start < last.end or edit.end == last.start):
            last.end = max(last.end, edit.end)
            last.edits.append(edit)
        else:
            groups.append(_Group(edit.start, edit.end, [edit]))
    return groups


def _line_edits(base: str, side: str) -> Iterator[TextEdit]:
    """Yield the edits that turn the base into a side, by whole lines."""
    for edit in changed_tokens(LINE, base, side):
        yield from _split_at_ticks(base, edit)


def _split_at_ticks(base: str, edit: TextEdit) -> Iterator[TextEdit]:
    """Make each tick an edit of its own, so that a new task fits between two ticked ones."""
    old = LINE.findall(base[edit.start : edit.end])
    new = LINE.findall(edit.text)
    offsets = list(accumulate(map(len, old), initial=edit.start))
    runs = matched_runs([*map(without_tick, old)], [*map(without_tick, new)])
    old_done = new_done = 0
    for old_start, new_start, length in (*runs, (len(old), len(new), 0)):
        if old_done < old_start or new_done < new_start:
            yield TextEdit(offsets[old_done], offsets[old_start], "".join(new[new_done:new_start]))
        old_done = old_start + length
        new_done = new_start + length
        for index, line in enumerate(new[new_start:new_done], old_start):
            yield TextEdit(offsets[index], offsets[index + 1], line)


def _split_into_tasks(base: str, edit: TextEdit) -> list[TextEdit]:
    """Split an edit that rewords or deletes several tasks, so that a new one fits between them."""
    old = LINE.findall(base[edit.start : edit.end])
    new = LINE.findall(edit.text) or [""] * len(old)
    if len(old) != len(new) or not all(map(CHECKBOX.match, old)):
        return [edit]
    offsets = list(accumulate(map(len, old), initial=edit.start))
    return list(map(TextEdit, offsets, offsets[1:], new))


def _merge_final_newline(*, base: str, ours: str, theirs: str) -> bool:
    """Return whether the merged text ends with a line ending. An empty side has no say."""
    are_ended = [side.endswith("\n") for side in (ours, theirs) if side]
    return all(are_ended) if base.endswith("\n") else any(are_ended)


def _end_last_line(text: str, newline: str) -> str:
    return text + newline if text and not text.endswith("\n") else text


def lines_with_text(text: str) -> list[str]:
    """Return the lines of a text, without blank lines and empty items."""
    return [line for line in LINE.findall(text) if has_text(line)]


class InsertedPart(NamedTuple):
    """A part of two insertions: the lines that only one has, and then those that both have."""

    first: str
    second: str
    shared: str

    @property
    def text(self) -> str:
        """The lines of both insertions. Those that they share, like a heading, are there once."""
        return self.first + self.second + self.shared


def align_insertions(ours: str, theirs: str) -> Iterator[InsertedPart]:
    """Split two insertions after each run of shared lines. The last part has the rest, if any."""
    # The sides are sorted, so that swapping them gives the same result.
    first, second = map(LINE.findall, sorted([ours, theirs], key=_insertion_order))
    first_done = second_done = 0
    for first_start, second_start, length in matched_runs(first, second):
        shared = "".join(first[first_start : first_start + length])
        if not shared.strip(BLANKS):
            continue  # matching a blank line would mix two unrelated paragraphs
        only_first = "".join(first[first_done:first_start])
        only_second = "".join(second[second_done:second_start])
        yield InsertedPart(only_first, only_second, shared)
        first_done = first_start + length
        second_done = second_start + length
    yield InsertedPart("".join(first[first_done:]), "".join(second[second_done:]), "")


def _insertion_order(text: str) -> tuple[int, int, bool, str]:
    """Return a sort key. What continues a section, an item or a paragraph comes before a new one.

    Otherwise, your new task would be under the heading that I added at the same position.
    """
    lines = LINE.findall(text)
    with_depths = zip(lines, depths_of(lines), strict=True)
    depths = [depth for line, depth in with_depths if has_text(line)] or [0]
    begins_paragraph = text.startswith(("\n", "\r\n"))
    return -min(depths), -depths[0], begins_paragraph, text
