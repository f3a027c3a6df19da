"""Merge a text that already has open conflicts, and list all its conflicts in one conflict file.

Idea.        Cut the three texts into regions (regions.py). A region with an open hunk merges by
             `merge_siblings`, and the other regions merge like any text.
Invariant.   A line stays if both heads have it, or one has added it, in the text or in a side of a
             conflict. Say a conflict has two sides of two lines each, [x, a] and [x, b], and each
             head has dropped a different one. `merge_siblings` alone could drop both, and lose the
             line x, which both heads still have. So we keep the sides that contain x.
Not handled. This check doesn't notice the loss of a line that also occurs elsewhere in the text.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from functools import partial
from itertools import takewhile
from typing import NamedTuple

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk, ConflictSide
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.names import short_id
from pyvcs.merge.conflicts.siblings import Siblings, merge_sets, merge_siblings, showable
from pyvcs.merge.file.merge_file import merge_lines_as
from pyvcs.merge.result import ConflictKind, SideName
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.shown_head import choose_head
from pyvcs.merge.text.conflict_markers import Labels, Text
from pyvcs.merge.text.lines import LF, end_lines, line_ending, split_lines
from pyvcs.merge.text.merge_sentences import (
    continued_properties,
    dependent_lines,
    resolve_by_sentences,
    undisputed_edits,
)
from pyvcs.merge.text.neighbouring_lines import Piece, cut_into_pieces
from pyvcs.merge.tree.merge_entries import EntryMerge
from pyvcs.merge.tree.unresolved.choices import words_of_lines
from pyvcs.merge.tree.unresolved.regions import Region, cut_into_regions
from pyvcs.merge.tree.unresolved.resolutions import Sides
from pyvcs.merge.versions import Versions


class _Part(NamedTuple):
    """A section of the merged text, possibly in conflict, and the input region it came from."""

    merged: Siblings[bytes]
    region: Region


class OpenText:
    """Merges three versions of a text file that has conflicts left over from earlier merges."""

    def __init__(
        self,
        merge: EntryMerge,
        texts: Versions[bytes],
        files: Versions[Sequence[ConflictFile]],
        contested: Sides,
    ) -> None:
        self._merge = merge
        self._contested = contested
        self._regions = list(cut_into_regions(texts, files, contested.lines))
        file_format = merge_format(merge.path, merge.rules, *texts)
        if file_format == "sentences":
            skipped = dependent_lines(texts.map(split_lines)) | contested.lines
            self._regions = [
                _with_undisputed_edits(_with_edits_of_neighbours(region, skipped), skipped)
                for region in self._regions
            ]
        self._by_diff3: dict[Versions[bytes], Text] = {
            region.texts: merge_lines_as(file_format, region.texts, Labels(), "diff3")
            for region in self._regions
        }
        self._lines = Versions(*map(_all_lines, texts, files))
        self.shown_head = self._choose_head()

    def merge(self) -> tuple[bytes, ConflictFile]:
        """Return the merged text, and a conflict file listing any conflicts that remain."""
        parts = self._merge_all(self._endangered_lines())
        return b"".join(part.merged.now for part in parts), self._conflict_file(parts)

    def merge_hunks_only(self) -> tuple[Versions[bytes], ConflictFile]:
        """Merge only the regions with existing conflicts, and leave the rest to the caller.

        This is for formats such as TOML, whose merge driver needs complete files. Returns base,
        ours and theirs with the merged regions written into each, and a conflict file that matches
        the returned base.
        """
        saved = self._endangered_lines()
        parts = []
        pieces = []
        for region in self._regions:
            if region.hunks is None:
                parts.append(_Part(Siblings(region.texts.base), region))
                pieces.append(region.texts)
            else:
                merged = self._merge_hunks(region, saved)
                parts.append(_Part(merged, region))
                pieces.append(Versions(base=merged.now, ours=merged.now, theirs=merged.now))
        return Versions(*map(b"".join, zip(*pieces, strict=True))), self._conflict_file(parts)

    def _choose_head(self) -> SideName | None:
        """Choose whether the merged file gets our lines or theirs wherever they conflict.

        The choice is based on the existing conflicts, or on the new ones if that gives no answer.
        """
        old = [showable(_siblings(region)) for region in self._regions if region.hunks]
        parts = [part for region in self._regions for part in self._by_diff3[region.texts]]
        new = [part.contents for part in parts if not isinstance(part, bytes)]
        return choose_head(old) or choose_head(new)

    def _endangered_lines(self) -> frozenset[bytes]:
        """Run a trial merge, and return the lines that it would wrongly drop.

        A line must survive, in the file or in a conflict, if both heads have it, if one head added
        it, or if it belongs to a conflict that both heads resolved.
        """
        parts = self._merge_all(saved=frozenset())
        kept = _lines_in(side for part in parts for side in part.merged.contents)
        live = merge_sets(self._lines) | self._contested.lines
        return (live - kept) | self._dropped_choices(kept)

    def _dropped_choices(self, kept: AbstractSet[bytes]) -> set[bytes]:
        """Return the dropped lines that may be edited forms of someone's conflict resolution.

        Later merges can change a line that someone chose, so it is recognized by its words. A line
        is returned if it has a word that the conflict was about, and no `kept` line has that word.
        """
        # Two unrelated hunks can dispute the same word, so its line has to be contested, too.
        contested = self._contested.words & words_of_lines(self._contested.lines)
        if not contested:
            return set()
        missing = contested - words_of_lines(kept)
        dropped = (self._lines.ours | self._lines.theirs) - kept
        return {line for line in dropped if missing & words_of_lines([line])}

    def _merge_all(self, saved: AbstractSet[bytes]) -> list[_Part]:
        parts: list[_Part] = []
        for region in self._regions:
            if region.hunks is None:
                parts += self._merge_plainly(region)
            else:
                parts.append(_Part(self._merge_hunks(region, saved), region))
        return parts

    def _merge_plainly(self, region: Region) -> Iterator[_Part]:
        for part in self._by_diff3[region.texts]:
            if isinstance(part, bytes):
                yield _Part(Siblings(part), region)
                continue
            heads = part.contents
            shown = heads.shown(self.shown_head)
            yield _Part(Siblings(shown, frozenset(heads), shown), Region(part.texts))

    def _merge_hunks(self, region: Region, saved: AbstractSet[bytes]) -> Siblings[bytes]:
        """Merge a region that has an existing conflict, without losing the lines in `saved`.

        To keep such a line, the conflict retains a side that contains it, preferably a side that
        both heads still have.
        """
        siblings = _siblings(region)
        # Two conflicts offer the line soup. Ann rejects it in one, and Bob in the other. The line
        # looks contested, but they resolved different conflicts, so they don't disagree.
        if siblings.base in siblings.heads and self._is_unopposed(region):
            return merge_siblings(siblings)
        in_both = siblings.ours.contents & siblings.theirs.contents
        # Two sides have the line rice. Ann keeps the shown one, and Bob overwrites it. Her choice
        # is enough to save that line, so the side that she rejected must not come back for it.
        only_in_others = saved - _lines_in(in_both)

        def must_stay(side: bytes) -> bool:
            if not side:
                return bool(self._contested.deletions)
            needed = saved if side in in_both else only_in_others
            return not needed.isdisjoint(side.splitlines())

        parts = self._by_diff3[region.texts]
        clean = [part for part in parts if isinstance(part, bytes)]
        return merge_siblings(
            siblings,
            merged_edits=b"".join(clean) if len(clean) == len(parts) else None,
            must_stay=must_stay,
            shown_head=self.shown_head,
        )

    def _is_unopposed(self, region: Region) -> bool:
        """Return whether each conflict here was resolved by one head, but not by the other."""
        ids = {hunk.id for version in region.hunks or () for hunk in version}
        return bool(ids) and ids <= self._contested.unopposed

    def _conflict_file(self, parts: Iterable[_Part]) -> ConflictFile:
        written: list[bytes | ConflictHunk] = []
        occurrences: Counter[frozenset[bytes]] = Counter()
        for part in parts:
            sides = part.merged.sides
            if len(sides) < 2:
                written.append(part.merged.now)
            else:
                occurrences[sides] += 1
                written.append(self._hunk(part, occurrences[sides]))
        return ConflictFile(ConflictForm.LINES, tuple(written))

    def _hunk(self, part: _Part, occurrence: int) -> ConflictHunk:
        """Build the conflict file entry for a section of text that is in conflict.

        If the section was already in conflict, the old entry's kind, base and authors are reused.
        """
        merged, (texts, hunks) = part
        conflicts = self._merge.conflicts
        old = (sorted(hunks.ours + hunks.theirs) or hunks.base) if hunks else []
        kind = old[0].kind if old else ConflictKind.CONTENTS
        base = old[0].base if old else texts.base
        known = {side.content: side for hunk in old for side in hunk.sides}

        def new_side(content: bytes) -> ConflictSide:
            source = conflicts.sources.of(content, ours=texts.ours, theirs=texts.theirs)
            history = conflicts.history_of(self._merge.path)
            origins = conflicts.writers.of_lines(source, history, base=base, side=content)
            return ConflictSide(content, origins)

        assert merged.shown is not None
        contents = [merged.shown, *sorted(merged.sides - {merged.shown})]
        sides = tuple(known.get(content) or new_side(content) for content in contents)
        return ConflictHunk(
            short_id(b"%d" % occurrence, *contents), kind, base, sides, merged.shown
        )


def join_conflict_files(
    merge: EntryMerge, text: bytes, files: Sequence[ConflictFile]
) -> ConflictFile:
    """Combine several conflict files for the same text file into one, keeping every side."""
    texts = Versions(base=text, ours=text, theirs=text)
    _, joined = OpenText(merge, texts, Versions(base=[], ours=files, theirs=[]), Sides()).merge()
    return joined


def _with_undisputed_edits(region: Region, skipped: AbstractSet[bytes]) -> Region:
    """Copy clean edits of Markdown checkboxes and properties into all sides of a conflict.

    Suppose Bob ticked a checkbox, and an earlier merge copied the tick into Ann's side of a
    conflict. The base needs the same tick. Otherwise her side would look like a new change, and
    would stay in the conflict after she replaces it with another edit.
    """
    if region.hunks is None:
        return region
    edits = dict(undisputed_edits(region.texts.map(split_lines), skipped))
    for version in _siblings(region):
        for side in map(split_lines, version.sides):
            disputed = set(split_lines(version.now)).symmetric_difference(side)
            continued = set(continued_properties(side))
            disputed.update(line for line in side if line.rstrip(b"\r\n") in continued)
            edits = {old: new for old, new in edits.items() if disputed.isdisjoint((old, new))}

    def edit(content: bytes) -> bytes:
        return b"".join(edits.get(line, line) for line in split_lines(content))

    hunks = region.hunks.map(lambda version: [hunk.with_contents(edit) for hunk in version])
    return Region(region.texts.map(edit), hunks)


def _with_edits_of_neighbours(region: Region, skipped: AbstractSet[bytes]) -> Region:
    """Do the same for the edits of the lines above and below those that the sides dispute."""
    if region.hunks is None or region.texts.base in region.texts.heads:
        return region
    disputed = set(skipped)
    for version in _siblings(region):
        for side in version.sides:
            disputed |= set(version.now.splitlines()) ^ set(side.splitlines())
    for step in (1, -1):  # from the top, and then from the bottom
        pieces = cut_into_pieces(region.texts.map(split_lines), resolve_by_sentences, disputed)
        region = _with_merged_edge(region, pieces, step)
    return region


def _with_merged_edge(region: Region, pieces: Sequence[Piece], step: int) -> Region:
    """Write the merged `pieces` at one end of a region into each side, if all have their lines."""
    assert region.hunks is not None
    edge = list(takewhile(lambda piece: piece.merged is not None, pieces[::step]))[::step]
    merged = [line for piece in edge for line in piece.merged or ()]
    newline = line_ending(region.texts.base) or LF

    def with_edge(old: Sequence[bytes], content: bytes) -> bytes:
        lines = split_lines(content)[::step]
        if lines[: len(old)] != old[::step]:
            return content
        return b"".join(end_lines((merged[::step] + lines[len(old) :])[::step], newline))

    texts, hunks = [], []
    for index, version in enumerate(_siblings(region)):
        old = [line for piece in edge for line in piece.versions[index]]
        if any(split_lines(side)[::step][: len(old)] != old[::step] for side in version.sides):
            return region
        edit = partial(with_edge, old)
        texts.append(edit(region.texts[index]))
        hunks.append([hunk.with_contents(edit) for hunk in region.hunks[index]])
    return Region(Versions(*texts), Versions(*hunks))


def _siblings(region: Region) -> Versions[Siblings[bytes]]:
    assert region.hunks is not None
    return Versions(*map(Siblings.of, region.texts, region.hunks))


def _all_lines(text: bytes, files: Iterable[ConflictFile]) -> set[bytes]:
    sides = [side for file in files for hunk in file.hunks for side in hunk.contents]
    return _lines_in([text, *sides])


def _lines_in(contents: Iterable[bytes]) -> set[bytes]:
    return {line for content in contents for line in content.splitlines()}
