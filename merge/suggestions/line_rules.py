"""The rules that suggest lines for one conflict of a text. See docs/reference/merging.md."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from pyvcs.merge.sequence.diff3 import diff3_as_git
from pyvcs.merge.text.join_insertions import Lines, contains, filled
from pyvcs.merge.text.line_edits import merge_decoded, merge_line_edits
from pyvcs.merge.text.lines import split_lines
from pyvcs.merge.text.merge_text import Resolve
from pyvcs.merge.text.merge_words import MAX_WORDS, resolve_separate_words

_VERSION = re.compile(rb"[0-9]{1,9}(?:\.[0-9]{1,9})+")
_TOKEN = re.compile(_VERSION.pattern + rb"|[A-Za-z_]+|[0-9]+|.", re.DOTALL)
_WORD = re.compile(rb"[\w\x80-\xff]+")


class LineRule(NamedTuple):
    """The `name` and the `why` of a suggestion, and the function that finds its lines."""

    name: str
    why: str
    find: Resolve

    def resolve(self, base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
        """Return the lines that resolve a conflict, or None. They don't depend on who is ours."""
        lines = self.find(base, *sorted((ours, theirs)))
        if lines is None or _doubles_a_line(lines, base=base, ours=ours, theirs=theirs):
            return None
        return lines


def first_fitting_rule(
    rules: Sequence[LineRule], *, base: Lines, ours: Lines, theirs: Lines
) -> tuple[LineRule, Lines] | None:
    """Return the first rule that resolves a conflict, with its lines, or None."""
    for rule in rules:
        if (lines := rule.resolve(base, ours, theirs)) is not None:
            return rule, lines
    return None


def _doubles_a_line(merged: Lines, *, base: Lines, ours: Lines, theirs: Lines) -> bool:
    """Return whether both sides added a line with words, and the merge has both additions."""
    in_base, in_ours, in_theirs, in_merged = (
        Counter(line.strip() for line in lines if _WORD.search(line))
        for lines in (base, ours, theirs, merged)
    )
    added_by_both = (in_ours - in_base) & (in_theirs - in_base)
    return any(in_merged[line] > max(in_ours[line], in_theirs[line]) for line in added_by_both)


def _containing_side(base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
    """Return the side that made all changes of the other side, and more.

    A side that has fewer lines than the base may have deleted what the other one edited.
    """
    smaller, larger = sorted((ours, theirs), key=len)
    in_base, in_smaller, in_larger = (Counter(filled(lines)) for lines in (base, smaller, larger))
    added = in_smaller - in_base
    removed = in_base - in_smaller
    keeps_a_removed_line = any(in_larger[line] > in_smaller[line] for line in removed)
    is_contained = len(smaller) >= len(base) and contains(larger, smaller)
    return larger if added and is_contained and not keeps_a_removed_line else None


def _touching_edits(base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
    """Return the edits of both sides if they are about different lines."""

    def merge(base: str, ours: str, theirs: str) -> str | None:
        return merge_line_edits(base=base, ours=ours, theirs=theirs, resolve=lambda *_: None)

    return merge_decoded(merge, base=base, ours=ours, theirs=theirs)


def _higher_versions(base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
    r"""Merge by tokens if both sides raised a version, and nothing else conflicts.

    >>> _higher_versions([b"FROM db:1.2\n"], [b"FROM db:1.10\n"], [b"FROM db:1.3\n"])
    [b'FROM db:1.10\n']
    """
    tokens = [_TOKEN.findall(b"".join(lines)) for lines in (base, ours, theirs)]
    if max(map(len, tokens)) > MAX_WORDS:
        return None
    base_tokens, our_tokens, their_tokens = tokens
    merged = diff3_as_git(base=base_tokens, ours=our_tokens, theirs=their_tokens)
    if merged.is_clean:
        return None
    parts: list[bytes] = []
    for chunk in merged.chunks:
        if not chunk.is_conflict:
            parts += chunk.result
            continue
        old, *new = (b"".join(side) for side in (chunk.base, chunk.ours, chunk.theirs))
        if not all(map(_VERSION.fullmatch, (old, *new))):
            return None
        lower, higher = sorted(new, key=_version_numbers)
        if _version_numbers(lower) <= _version_numbers(old):
            return None
        parts.append(higher)
    return split_lines(b"".join(parts))


def _version_numbers(version: bytes) -> list[int]:
    return [int(number) for number in version.split(b".")]


def _unlike_insertions(base: Lines, ours: Lines, theirs: Lines) -> Lines | None:
    """Return two insertions at one position, unless they may be two versions of one thing.

    They are alike if more than half of the words of one are in the other.
    """
    our_words, their_words = (set(_WORD.findall(b"".join(side))) for side in (ours, theirs))
    are_alike = 2 * len(our_words & their_words) > min(len(our_words), len(their_words))
    return None if base or are_alike else ours + theirs


CONTAINS = LineRule("contains", "one side contains the changes of the other", _containing_side)
WORDS = LineRule("words", "the sides changed different words", resolve_separate_words)

LINE_RULES = (
    CONTAINS,
    WORDS,
    LineRule("adjacent", "the sides changed different lines, which touch", _touching_edits),
    LineRule("raised-version", "both sides raised a version; this one is higher", _higher_versions),
    LineRule("both-insertions", "both sides added lines; check their order", _unlike_insertions),
)
"""All rules, from the safest to the boldest."""
