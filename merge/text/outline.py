"""Keep each line of a note under its headings and items, for the drivers `sentences` and `words`.

Idea.        Two edits can change each other's meaning without touching: you add a task to a
             section, and I delete its heading. So give each line a path, which names the headings
             and items above it. An unchanged line that has the same path on both sides separates
             the edits above it from those below. If the edits between two such lines merge so that
             a line gets another path than a side gave it, they all become one conflict.
Invariant.   Every other chunk stays as it is.
Cost.        A diff of the base with each side and with the result.
Result.      The same chunks if ours and theirs are swapped, except that their sides swap.
Not handled. Headings that are underlined. A line that both sides moved can be there twice.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from typing import NamedTuple, TypeAlias

from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text.line_edits import BLANKS, depth_of, has_text, without_tick

_TOP = ""
"""Stands for the note itself, which all lines are under."""

_FENCE = re.compile(r"`{3,}+(?!.*`)|~{3,}")
"""Opens a block of code. With further backticks in its line, it would be inline code."""


class _Line(NamedTuple):
    """A line without its indentation and its tick. The `path` begins with the outermost parent."""

    path: tuple[str, ...]
    text: str


_Outline: TypeAlias = list[list[_Line]]
"""The lines of one version, chunk by chunk. Blank lines are left out."""


def keep_lines_under_parents(
    chunks: Sequence[Chunk[bytes]], resolved: Sequence[Chunk[bytes]], *, edited_parent_is_same: bool
) -> Iterator[Chunk[bytes]]:
    """Yield the resolved chunks, but a conflict where they put a line under another parent.

    `chunks` come from diff3, and `resolved` are the same ones after a finer merge of each conflict.

    A heading or item with a new text is still the same parent if it has kept a line under it.
    Otherwise it may be another one, as when `- book flight` replaces `- buy milk`. With
    `edited_parent_is_same`, it counts as the same one then, too.
    """
    ours = _outline(chunk.ours for chunk in chunks)
    theirs = _outline(chunk.theirs for chunk in chunks)
    groups = _independent_groups(chunks, ours=ours, theirs=theirs)
    if not any(_has_edits_of_both(chunks[group]) for group in groups):
        yield from resolved  # Most merges end here, which saves the diffs.
        return
    base = _outline(chunk.base for chunk in chunks)
    results = [_outline(lines) for lines in _results(resolved)]
    old_texts = _find_old_texts(
        base, [ours, theirs], results, edited_parent_is_same=edited_parent_is_same
    )
    ours, theirs, *results = map(old_texts.restore, (ours, theirs, *results))
    for group in _independent_groups(chunks, ours=ours, theirs=theirs):
        old = _count_by_parents(base[group])
        placed = (_count_by_parents(ours[group]) - old) | (_count_by_parents(theirs[group]) - old)
        if any(
            _misplaces(_count_by_parents(result[group]), old=old, placed=placed)
            for result in results
        ):
            yield from _as_one_conflict(chunks[group])
        else:
            yield from resolved[group]


def _results(chunks: Sequence[Chunk[bytes]]) -> set[tuple[tuple[bytes, ...], ...]]:
    """Return the lines of each chunk if you take ours in all conflicts, and if you take theirs."""
    return {
        tuple(chunk.ours if chunk.is_conflict else chunk.result for chunk in chunks),
        tuple(chunk.theirs if chunk.is_conflict else chunk.result for chunk in chunks),
    }


def _independent_groups(
    chunks: Sequence[Chunk[bytes]], *, ours: _Outline, theirs: _Outline
) -> Iterator[slice]:
    """Split the chunks after each stable one at whose end both sides have the same parents."""
    start = 0
    for index, chunk in enumerate(chunks):
        # One side can have no lines in a stable chunk, if it has put a block of code around them.
        has_stable_text = chunk.kind is ChunkKind.STABLE and ours[index] and theirs[index]
        if has_stable_text and ours[index][-1] == theirs[index][-1]:
            yield slice(start, index + 1)
            start = index + 1
    yield slice(start, len(chunks))


def _has_edits_of_both(chunks: Sequence[Chunk[bytes]]) -> bool:
    kinds = {chunk.kind for chunk in chunks}
    return ChunkKind.CONFLICT in kinds or {ChunkKind.OURS, ChunkKind.THEIRS} <= kinds


def _count_by_parents(outline: _Outline) -> Counter[_Line]:
    """Count the lines. Ignore the headings of a sub-item, so that it can move with its item."""
    counts: Counter[_Line] = Counter()
    for path, text in chain.from_iterable(outline):
        items = tuple(parent for parent in path if depth_of(parent) >= 0)
        counts[_Line(items or path, text)] += 1
    return counts


def _misplaces(result: Counter[_Line], *, old: Counter[_Line], placed: Counter[_Line]) -> bool:
    """Return whether a line that a side added or moved ends up under another parent."""
    missing = placed - (result - old)
    texts = Counter(line.text for line in result.elements())
    return any(texts[line.text] > result[line] for line in missing)


def _as_one_conflict(chunks: Sequence[Chunk[bytes]]) -> Iterator[Chunk[bytes]]:
    """Join the chunks from the first change to the last one, unless only one side made them."""
    changed = [index for index, chunk in enumerate(chunks) if chunk.kind is not ChunkKind.STABLE]
    if not changed:
        yield from chunks
        return
    joined = chunks[changed[0] : changed[-1] + 1]
    yield from chunks[: changed[0]]
    yield Chunk.unstable(
        [line for chunk in joined for line in chunk.base],
        [line for chunk in joined for line in chunk.ours],
        [line for chunk in joined for line in chunk.theirs],
    )
    yield from chunks[changed[-1] + 1 :]


# -- reading an outline ------------------------------------------------------------------------


def _outline(chunks: Iterable[Sequence[bytes]]) -> _Outline:
    """Return the lines of a version with their paths."""
    reader = _OutlineReader()
    return [list(reader.read(chunk)) for chunk in chunks]


class _OutlineReader:
    """Reads the lines of a note from the top, and remembers what the next one can be under."""

    def __init__(self) -> None:
        self._depths: list[int] = []
        self._parents: list[str] = []
        self._open_fence = ""

    def read(self, lines: Iterable[bytes]) -> Iterator[_Line]:
        """Yield the next lines with their paths. A block of code counts as its first line."""
        for encoded in lines:
            line = encoded.decode(errors="surrogateescape").removeprefix("\ufeff")
            text = without_tick(line).strip(BLANKS)
            if self._open_fence:  # In a block of code, `# install` is no heading.
                if text.startswith(self._open_fence):
                    self._open_fence = ""
            elif has_text(line):
                if fence := _FENCE.match(text):
                    self._open_fence = fence[0]
                yield self._place(text, depth_of(line))

    def _place(self, text: str, depth: int) -> _Line:
        while self._depths and self._depths[-1] >= depth:
            self._depths.pop()
            self._parents.pop()
        path = tuple(self._parents)
        self._depths.append(depth)
        self._parents.append(text)
        return _Line(path, text)


# -- recognising lines whose text has changed --------------------------------------------------


@dataclass(frozen=True, slots=True)
class _OldTexts:
    """The texts that the base has for reworded parents and for edited lines, by their new texts."""

    parents: Mapping[str, str]
    lines: Mapping[str, str]

    def restore(self, outline: _Outline) -> _Outline:
        """Return a version with the old texts, so that it differs only in what is new or moved."""
        return [[self._restore_line(line) for line in chunk] for chunk in outline]

    def _restore_line(self, line: _Line) -> _Line:
        parents = (self.parents.get(parent, parent) for parent in line.path)
        path = tuple(parent for parent in parents if parent != _TOP)
        return _Line(path, self.lines.get(line.text, line.text))


def _find_old_texts(
    base: _Outline,
    sides: Sequence[_Outline],
    results: Sequence[_Outline],
    *,
    edited_parent_is_same: bool,
) -> _OldTexts:
    """Find the line of the base that each new text stands for, if there is one.

    The first version that has a text decides. The results only add lines that both sides edited.
    """
    old = [*chain.from_iterable(base)]
    known = {_TOP, *(line.text for line in old)}
    parents: dict[str, str] = {}
    lines: dict[str, str] = {}
    for version in (*sorted(sides), *sorted(results)):  # sorted, so that the sides can swap
        new = [*chain.from_iterable(version)]
        diff = _Diff(old, new)
        edits = {text: old_text for text, old_text in diff.edits() if text not in known}
        # A second title would take the lines from the first one.
        rewordings = diff.rewordings(may_add_title=_TOP not in parents.values())
        reworded = {text: old_text for text, old_text in rewordings if text not in known}
        lines |= edits
        if edited_parent_is_same:
            parents |= edits
        parents |= reworded
        known.update(line.text for line in new)
    return _OldTexts(parents, lines)


class _Diff:
    """The lines of the base and of another version, matched by their texts."""

    def __init__(self, old: Sequence[_Line], new: Sequence[_Line]) -> None:
        self._old = old
        self._new = new
        self._runs = matched_runs([line.text for line in old], [line.text for line in new])

    def edits(self) -> Iterator[tuple[str, str]]:
        """Yield the new and the old text of each line that replaces one at the same level."""
        old_done = new_done = 0
        for old_start, new_start, length in (*self._runs, (len(self._old), len(self._new), 0)):
            replaced = _texts_by_level(self._old[old_done:old_start])
            for level, texts in _texts_by_level(self._new[new_done:new_start]).items():
                yield from zip(texts, replaced[level], strict=False)
            old_done = old_start + length
            new_done = new_start + length

    def rewordings(self, *, may_add_title: bool) -> Iterator[tuple[str, str]]:
        """Yield the new and the old text of each parent whose text is gone, but not its children.

        The parent of its first remaining child has the new text. A new title above old lines
        counts as a rewording of `_TOP`.
        """
        successors: dict[str, str] = {}
        for old_start, new_start, length in self._runs:
            for offset in range(length):
                old_path = (_TOP, *self._old[old_start + offset].path)
                new_path = (_TOP, *self._new[new_start + offset].path)
                for old, new in zip(reversed(old_path), reversed(new_path), strict=False):
                    successors.setdefault(old, new)
        gone = Counter(line.text for line in self._old) - Counter(line.text for line in self._new)
        if may_add_title:
            gone[_TOP] = 1
        return ((new, old) for old, new in successors.items() if old in gone)


def _texts_by_level(lines: Iterable[_Line]) -> defaultdict[int, list[str]]:
    texts = defaultdict(list)
    for line in lines:
        texts[len(line.path)].append(line.text)
    return texts
