"""Unite what two sides have typed in one string, also at one position.

Idea.        A merge sees only versions, so it can't tell whose letter or blank is whose. Splices
             can: those of each side are moved past those of the other. At one position ours come
             first, as the caret does, so each person's letters stay in one piece. If their words
             would touch, a separator goes between them, until our own line break replaces it.
Invariant.   The result has exactly the words and numbers that the sides wrote. None of them is in a
             line that the other side has joined or removed, or below another item than before.
Cost.        The product of the numbers of splices. Words are compared only in the edited item.
Source.      Nichols et al., "High-latency, low-bandwidth windowing in the Jupiter collaboration
             system" (UIST 1995).
Not handled. Two people in one word, which in a language without blanks is a whole sentence.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.merge.json.json_patch import Splice
from pyvcs.merge.text.merge_words import keeps_words

MAX_SAME_KEYS = 3
"""If both sides add more and end with the same text, they have made one correction twice."""

_BEFORE_ITEM = re.compile(r"\n(?=\S)")
"""An item is a line that isn't indented, with the indented and empty lines below it."""

_EMPTY_LINE = re.compile(r"(\r?\n)(?=[\r\n]|\Z)")
"""The line break before an empty line."""


class _Separator(Splice):
    """A blank or a line break that nobody typed. It comes first in the splices to its typist."""


class Crossed(NamedTuple):
    """The splices of each side, as they apply after those of the other side."""

    ours: list[Splice]
    theirs: list[Splice]


def unite_typing(*, base: str, ours: list[Splice], theirs: list[Splice]) -> Crossed | None:
    """Return the splices that bring both sides to one text, or None if a merge has to decide.

    >>> tea, rice = Splice("", 0, 0, "tea"), Splice("", 0, 0, "rice")
    >>> united = unite_typing(base="", ours=[tea], theirs=[rice])
    >>> [(splice.at, splice.value) for splice in united.ours]
    [(0, 'tea'), (3, ' ')]
    >>> unite_typing(base="10", ours=[Splice("", 2, 0, "0")], theirs=[Splice("", 2, 0, "5")])
    """
    old = _Excerpt.around(base, ours)
    our_side, their_side = old.after(ours), old.after(theirs)
    if not their_side.is_edited:
        return _crossed(ours, theirs)
    is_same = (
        our_side.text == their_side.text and len(our_side.text) - len(old.text) > MAX_SAME_KEYS
    )
    if is_same or our_side.has_joined_lines or their_side.has_joined_lines:
        return None
    if _may_adopt(old, our_side, their_side) or _may_adopt(old, their_side, our_side):
        return None
    was_at_word = _is_before_word(our_side.whole, ours[-1])
    separator = _separator_at(base, ours[0].at)
    for crossed in filter(None, _candidates(our_side.whole, ours, theirs, separator)):
        merged = their_side.after(crossed.ours)
        # Our next key must not become a part of their word.
        last = crossed.ours[len(ours) - 1]
        is_apart = was_at_word or _ends_line(last) or not _is_before_word(merged.whole, last)
        if is_apart and keeps_words(
            base=old.text, ours=our_side.text, theirs=their_side.text, merged=merged.text
        ):
            return _without_needless_separator(crossed)
    return None


def _separator_at(text: str, at: int) -> str:
    """Return what keeps two texts apart. If they begin in an empty line, each gets its own line."""
    before = _EMPTY_LINE.finditer(text, max(at - 2, 0), at + 1)
    return next((found[0] for found in before if found.end() == at), " ")


def _without_needless_separator(crossed: Crossed) -> Crossed:
    """Let a line break that we have typed replace the separator behind it."""
    last = crossed.ours[-1]
    if not (_ends_line(last) and crossed.theirs and isinstance(crossed.theirs[0], _Separator)):
        return crossed
    separator, *rest = crossed.theirs
    without = _crossed([Splice(separator.path, separator.at, len(separator.value), "")], rest)
    if without is None or without.ours[0].at != _caret_after(last):
        return crossed
    if last.value.endswith(separator.value):  # To others, a removal would look like joined lines.
        ending = [replace(last, value=last.value.removesuffix(separator.value))]
    else:
        ending = [last, *without.ours]
    return Crossed([*crossed.ours[:-1], *ending], without.theirs)


def _candidates(
    text: str, ours: list[Splice], theirs: list[Splice], separator: str
) -> Iterator[Crossed | None]:
    """Yield the ways to unite the splices, the best one first. `text` is our version."""
    yield _crossed(ours, theirs)
    caret = _caret_after(ours[-1])
    if not text[caret - 1 : caret].isdigit():  # Two rival numbers must not become a list.
        between = ours[-1].path, caret, 0, separator
        if apart := _crossed([*ours, Splice(*between)], theirs):
            yield Crossed(apart.ours, [_Separator(*between), *apart.theirs])
    if swapped := _crossed(theirs, ours):  # They may have continued the word before our caret.
        yield Crossed(ours=swapped.theirs, theirs=swapped.ours)


def _crossed(ours: Sequence[Splice], theirs: Sequence[Splice]) -> Crossed | None:
    """Move the splices of each side past those of the other. Return None if two overlap.

    >>> _crossed([Splice("", 2, 0, " a")], [Splice("", 2, 0, " b")]).theirs
    [Splice(path='', at=4, remove=0, value=' b')]
    """
    crossed = Crossed([], list(theirs))
    for splice in ours:
        at = splice.at
        for index, other in enumerate(crossed.theirs):
            if at + splice.remove <= other.at:
                crossed.theirs[index] = replace(other, at=other.at + _growth(splice))
            elif other.at + other.remove <= at:
                at += _growth(other)
            else:
                return None
        crossed.ours.append(replace(splice, at=at))
    return crossed


def _growth(splice: Splice) -> int:
    return len(splice.value) - splice.remove


def _caret_after(splice: Splice) -> int:
    return splice.at + len(splice.value)


def _ends_line(splice: Splice) -> bool:
    return splice.value.endswith("\n")


def _is_before_word(text: str, last: Splice) -> bool:
    caret = _caret_after(last)
    return bool(text[caret : caret + 1].strip())


@dataclass(frozen=True, slots=True)
class _Excerpt:
    """Some items of the text `whole`, with the line breaks before and after them."""

    whole: str
    start: int
    end: int
    is_edited: bool = False
    has_joined_lines: bool = False

    @classmethod
    def around(cls, text: str, splices: Sequence[Splice]) -> _Excerpt:
        """Return the items that splices will change."""
        first, last, growth = len(text), 0, 0
        for splice in splices:
            first = min(first, splice.at)
            last = max(last, splice.at + splice.remove - growth)
            growth += _growth(splice)
        earlier = [found.start() for found in _BEFORE_ITEM.finditer(text, 0, first + 1)]
        later = _BEFORE_ITEM.search(text, last)
        return cls(text, max(earlier, default=0), later.end() if later else len(text))

    @property
    def text(self) -> str:
        """The items."""
        return self.whole[self.start : self.end]

    @property
    def lines(self) -> list[str]:
        """Their lines that aren't blank."""
        return [line for line in self.text.split("\n") if line.strip()]

    def after(self, splices: Sequence[Splice]) -> _Excerpt:
        """Return the same items after splices. They include what is added at their two ends."""
        whole, start, end = self.whole, self.start, self.end
        is_edited = has_joined_lines = False
        for splice in splices:
            stop = splice.at + splice.remove
            if stop < start:
                start += _growth(splice)
                end += _growth(splice)
            elif splice.at <= end:
                is_edited = True
                has_joined_lines |= "\n" in whole[max(start, splice.at) : min(end, stop)]
                start = min(start, splice.at)
                end = max(end, stop) + _growth(splice)
            whole = whole[: splice.at] + splice.value + whole[stop:]
        return _Excerpt(whole, start, end, is_edited, has_joined_lines)


def _may_adopt(base: _Excerpt, side: _Excerpt, other: _Excerpt) -> bool:
    """Return whether a side has a new line, below which a line of the other could be nested."""
    old = set(base.lines)
    depths, other_depths = (
        [len(line) - len(line.lstrip()) for line in each.lines if line not in old]
        for each in (side, other)
    )
    has_new_line = len(side.lines) > len(base.lines)
    return has_new_line and min(depths, default=0) < max(other_depths, default=0)
