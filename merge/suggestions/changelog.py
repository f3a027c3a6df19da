"""Merge changelogs by their headings.

Idea.        An entry belongs to the heading below which its author wrote it. So split all versions
             at their headings, and merge each section with the one that has the same heading. Where
             both sides add entries at the same place, keep both: those with the lower issue number
             first. A merge by lines that is clean stays as it is, unless it repeats a heading, or
             has a new entry in a release although unreleased changes already follow it.
Invariant.   Swapping ours and theirs swaps them in the result, too.
Cost.        A diff of the headings, and one of each section that both sides changed.
Source.      Our own, from merges in public histories: people kept both in 95 of 100 places. Of 47
             entries that a merge by lines had put in such a release, none was really part of it.
Not handled. Sections that a side moved, renamed or removed while the other one changed them.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence

from pyvcs.merge.result import Chunk, ChunkKind
from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.sequence.myers import common_prefix
from pyvcs.merge.suggestions.changelog_sections import Key, Name, entries_of, parse_changelogs
from pyvcs.merge.text.join_insertions import BLANKS, Lines, contains, filled, join
from pyvcs.merge.text.kept_edits import keeps_edits
from pyvcs.merge.text.line_endings import LF, line_ending
from pyvcs.merge.text.lines import end_lines, split_lines
from pyvcs.merge.text.merge_text import merge_text, resolve_conflicts

Texts = tuple[bytes, bytes, bytes]
Chunks = list[Chunk[bytes]]

_ITEM = re.compile(rb"\s*([-*+] |[0-9]{1,9}[.)] |\[)")  # or the target of a link
_PLACEHOLDER = re.compile(rb"(?i)\s*([-*+] )?[*_]*(none|n/a)[*_.]*\s*")


CHANGELOGS = tuple(
    f"{name}{ending}"
    for name in ("CHANGELOG", "CHANGES", "HISTORY", "NEWS", "RELEASES")
    for ending in ("", ".md", ".markdown", ".rst", ".txt")
)
"""The file names of changelogs. Case is ignored."""


def is_changelog(path: bytes) -> bool:
    """Return whether a file is a changelog, by its name.

    >>> is_changelog(b"docs/Changes.rst"), is_changelog(b"changes.py")
    (True, False)
    """
    return path.rpartition(b"/")[2].lower() in {name.lower().encode() for name in CHANGELOGS}


def suggest_changelog(*, base: bytes, ours: bytes, theirs: bytes) -> bytes | None:
    """Return a changelog with the entries of both sides, or None if a person has to decide."""
    versions = _by_headings(base, ours, theirs)
    if not versions or not _keeps_entries((base, ours, theirs), versions):
        return None
    merged = merge_text(base=versions[0], ours=versions[1], theirs=versions[2])
    return merged.content if merged.is_clean else None


def _keeps_entries(before: Texts, after: Texts) -> bool:
    """Whether no edit is lost, such as the removal of an entry that the other side released."""
    base, ours, theirs = map(_count_entries, before)
    old, result, other = map(_count_entries, after)
    result.update(other)
    result.subtract(old)
    return keeps_edits(base=base, ours=ours, theirs=theirs, result=result)


def _count_entries(text: bytes) -> Counter[bytes]:
    return Counter(line.strip(BLANKS) for line in split_lines(text) if _is_entry(line))


def _is_entry(line: bytes) -> bool:
    return bool(_ITEM.match(line)) and not _PLACEHOLDER.fullmatch(line)


def _by_headings(base: bytes, ours: bytes, theirs: bytes) -> Texts | None:
    """Return the three versions, all with the merged text where there is no conflict.

    Return None if the headings don't show which sections match.
    """
    old, one, other = parse_changelogs(base, ours, theirs)
    keys = _merged_keys([*old], [*one], [*other])
    newline = line_ending(base) or LF
    chunks: Chunks = []
    for key in [*keys, *(old.keys() - keys)]:
        b, o, t = old.get(key), one.get(key), other.get(key)
        if o == t or b in (o, t):
            text = tuple(filter(None, (t if b == o else o,)))
            chunks.append(Chunk(ChunkKind.BOTH, (), text, text))
        elif o is None or t is None:
            return None  # one side removed it or gave it another heading
        else:
            chunks += resolve_conflicts(_merged_section(b, o, t), _resolved, newline)
    versions: tuple[Lines, Lines, Lines] = [], [], []
    for chunk in chunks:
        for lines, side in zip(versions, (chunk.base, chunk.ours, chunk.theirs), strict=True):
            lines += side if chunk.is_conflict else chunk.result
    b, o, t = (b"".join(end_lines(lines, newline)) for lines in versions)
    return (b, o, t) if keys else None


def _merged_section(old: bytes | None, one: bytes, other: bytes) -> Sequence[Chunk[bytes]]:
    """Merge the entries of a section that both sides changed."""
    ours, theirs = entries_of(one), entries_of(other)
    same = common_prefix(ours, theirs)
    base = ours[:same] if old is None else entries_of(old)
    if any(map(_is_entry, ours + theirs)):
        base, ours, theirs = (
            [line for line in side if not _PLACEHOLDER.fullmatch(line)]
            for side in (base, ours, theirs)
        )
    return diff3_as_git(base=base, ours=ours, theirs=theirs).chunks


def _resolved(base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
    """Return the entries of both sides, or None if both changed the same ones."""
    if not all(map(_ITEM.match, filled(ours + theirs))):
        return None  # another line may be about those below it
    old = filled(base)
    if not old:
        return join(ours, theirs)
    if contains(ours, old) == contains(theirs, old):
        return None
    changed, side = (theirs, ours) if contains(ours, old) else (ours, theirs)
    start = side.index(old[0])
    known = {*old}
    below = [entry for entry in filled(side[start:]) if entry not in known]
    return [*side[:start], *changed, *below]


def _merged_keys(base: list[Key], ours: list[Key], theirs: list[Key]) -> list[Key]:
    """Return the keys of all sections in their merged order, or [] if that isn't clear."""
    releases = [key[0] for key in base if isinstance(key[0], tuple)]
    newest_first = releases[:1] >= releases[-1:]
    keys: list[Key] = []
    for chunk in diff3_as_git(base=base, ours=ours, theirs=theirs).chunks:
        if not chunk.is_conflict:
            keys += chunk.result
        elif chunk.base:
            return []
        else:
            first, last = sorted((chunk.ours, chunk.theirs), key=lambda new: (-len(new), repr(new)))
            keys += sorted(dict.fromkeys(first + last), key=_age, reverse=newest_first)
    return keys if len({*keys}) == len(keys) else []


def _age(key: Key) -> tuple[bool, Name]:
    """Return a sort key: unreleased changes are newer than any release."""
    return isinstance(key[0], bytes), key[0]
