"""Split three versions of a text into aligned regions, so that each conflict lies within one.

Idea.        A conflict file has the text as it was merged. Follow each hunk from there through the
             later edits. Then align the three texts with diff3, and widen each hunk to whole
             chunks. Hunks that overlap share one region, and so do open ones that touch.
Invariant.   Concatenating the regions gives back the three texts. Each side of a conflict is padded
             with context lines, so that it can replace its whole region.
Cost.        One diff3 of the texts, and one for each conflict file.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.result import ChunkKind
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.versions import Versions


class Region(NamedTuple):
    """A section of a text file, as it appears in base, ours and theirs.

    `hunks` lists each version's existing conflicts in the section. It is None for a section that no
    earlier conflict affects.
    """

    texts: Versions[bytes]
    hunks: Versions[list[ConflictHunk]] | None = None


def cut_into_regions(
    texts: Versions[bytes],
    files: Versions[Sequence[ConflictFile]],
    contested_lines: AbstractSet[bytes],
) -> Iterator[Region]:
    """Split base, ours and theirs into aligned sections, with and without existing conflicts.

    `files` are each version's conflict files. `contested_lines` come from conflicts that both heads
    resolved. A section in which the heads differ on one of those lines also counts as conflicted.
    """
    alignment = _Alignment(texts.map(split_lines))
    extents = [
        alignment.around(span)
        for text, conflict_files in zip(alignment.texts, files, strict=True)
        for file in conflict_files
        for span in _follow_hunks(file, text)
    ]
    extents += alignment.changes_of(contested_lines)
    # If both heads have resolved a hunk, `resolve --both` may have put a side right beside it.
    extents = [
        alignment.with_changes_beside(extent) if extent.is_only_in(alignment.texts.base) else extent
        for extent in _join_overlapping(extents, alignment.texts.base)
    ]
    done = 0
    for extent in _join_overlapping(extents, alignment.texts.base):
        yield Region(alignment.between(done, extent.first))
        yield Region(alignment.between(extent.first, extent.last), _hunks_in(extent, alignment))
        done = extent.last
    yield Region(alignment.between(done, alignment.last_cut))


def lines_at_hunks(file: ConflictFile, text: bytes) -> list[bytes]:
    """Return the lines of `text` at each conflict in `file`, allowing for later edits."""
    lines = split_lines(text)
    spans = _follow_hunks(file, _CutText(lines, []))
    return [b"".join(lines[span.start : span.end]) for span in spans]


@dataclass(frozen=True, slots=True, eq=False)
class _CutText:
    """The lines of one version of a file, and the line numbers at which it may be split."""

    lines: list[bytes]
    cuts: list[int]


class _Span(NamedTuple):
    """The position of a conflict in one version of a file: `text.lines[start:end]`."""

    hunk: ConflictHunk
    text: _CutText
    start: int
    end: int

    def widened(self, extent: _Extent) -> ConflictHunk:
        """Extend the conflict to cover `extent`, by adding the adjacent lines to each side."""
        lines, cuts, hunk = self.text.lines, self.text.cuts, self.hunk
        above = b"".join(lines[cuts[extent.first] : self.start])
        below = b"".join(lines[self.end : cuts[extent.last]])

        def widen(content: bytes) -> bytes:
            if content and below and not content.endswith(b"\n"):
                content += b"\n"
            return above + content + below

        return hunk.with_contents(widen)


class _Extent(NamedTuple):
    """A section of a file, and the conflicts in it.

    `first` and `last` are indices into the split points of an `_Alignment`, not line numbers.
    """

    first: int
    last: int
    spans: tuple[_Span, ...] = ()

    def is_only_in(self, text: _CutText) -> bool:
        return all(span.text is text for span in self.spans)


class _Alignment:
    """Aligns base, ours and theirs with diff3, to find where all three can be split.

    These split points, or *cuts*, lie before and after each unchanged line and each changed chunk.
    """

    def __init__(self, lines: Versions[list[bytes]]) -> None:
        self.texts = lines.map(lambda version: _CutText(version, [0]))
        for chunk in diff3_as_git(base=lines.base, ours=lines.ours, theirs=lines.theirs).chunks:
            for text, part in zip(self.texts, (chunk.base, chunk.ours, chunk.theirs), strict=True):
                start = text.cuts[-1]
                if chunk.kind is ChunkKind.STABLE:
                    text.cuts.extend(range(start + 1, start + len(part) + 1))
                else:
                    text.cuts.append(start + len(part))
        self.last_cut = len(self.texts.base.cuts) - 1

    def between(self, first: int, last: int) -> Versions[bytes]:
        """Return the text of base, ours and theirs between two split points."""
        return self.texts.map(lambda text: b"".join(text.lines[text.cuts[first] : text.cuts[last]]))

    def around(self, span: _Span) -> _Extent:
        """Return the section between the nearest split points before and after a conflict."""
        cuts = span.text.cuts
        # If the conflict covers no lines and another version inserts some there, the two results
        # are in reverse order, so sort them.
        first, last = sorted((bisect_right(cuts, span.start) - 1, bisect_left(cuts, span.end)))
        extent = _Extent(first, last, (span,))
        return self.with_changes_beside(extent) if first == last else extent

    def with_changes_beside(self, extent: _Extent) -> _Extent:
        """Extend a section to include any changed diff3 chunk directly before or after it."""
        first, last, spans = extent
        if first > 0 and self._differ_after(first - 1):
            first -= 1
        if last < self.last_cut and self._differ_after(last):
            last += 1
        return _Extent(first, last, spans)

    def changes_of(self, lines: AbstractSet[bytes]) -> Iterator[_Extent]:
        """Yield the diff3 chunks in which one of `lines` is in ours or theirs, but not both."""
        if not lines:
            return
        for cut in range(self.last_cut):
            ours, theirs = self.between(cut, cut + 1).heads
            if lines & (set(ours.splitlines()) ^ set(theirs.splitlines())):
                yield _Extent(cut, cut + 1)

    def _differ_after(self, cut: int) -> bool:
        return len(set(self.between(cut, cut + 1))) > 1


def _follow_hunks(file: ConflictFile, text: _CutText) -> Iterator[_Span]:
    """Yield each conflict's position in `text`, which may have been edited since the merge."""
    as_merged = split_lines(file.text_with({}))
    edits = _Alignment(Versions(base=as_merged, ours=text.lines, theirs=as_merged))
    before, after = edits.texts.base, edits.texts.ours
    start = 0
    for part in file.parts:
        shown = part if isinstance(part, bytes) else part.shown
        # A part without a final newline shares its last line with the next one.
        end = min(start + len(split_lines(shown)), len(as_merged))
        if isinstance(part, ConflictHunk):
            old = _Span(part, before, start, end)
            extent = edits.around(old)
            yield _Span(
                old.widened(extent), text, after.cuts[extent.first], after.cuts[extent.last]
            )
        start = end


def _join_overlapping(extents: Iterable[_Extent], base: _CutText) -> list[_Extent]:
    joined: list[_Extent] = []
    for extent in sorted(extents, key=lambda extent: (extent.first, extent.last)):
        if joined and _belong_together(joined[-1], extent, base):
            first, last, spans = joined.pop()
            joined.append(_Extent(first, max(last, extent.last), spans + extent.spans))
        else:
            joined.append(extent)
    return joined


def _belong_together(upper: _Extent, lower: _Extent, base: _CutText) -> bool:
    """Return whether two sections overlap, or touch while a head has a conflict in each.

    A head that merged the same edits in another order may have a disputed line in the neighbouring
    conflict. In separate regions, it would seem to have resolved one of them. But a conflict that
    neither head has any more stays apart, or the other one's sides could undo its resolution.
    """
    if lower.first < upper.last or lower.first == upper.first:
        return True
    are_open = not upper.is_only_in(base) and not lower.is_only_in(base)
    return are_open and lower.first == upper.last


def _hunks_in(extent: _Extent, alignment: _Alignment) -> Versions[list[ConflictHunk]]:
    """Return each version's conflicts in a section, padded with context lines to fill it.

    If the base has the same conflict, the context lines come from the base. Otherwise, editing a
    line next to a conflict would make all of its sides look new.
    """
    spans = alignment.texts.map(lambda text: [span for span in extent.spans if span.text is text])
    in_base = {span.hunk.contents: span for span in spans.base}
    return spans.map(
        lambda own: [in_base.get(span.hunk.contents, span).widened(extent) for span in own]
    )
