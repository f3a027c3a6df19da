"""Unite what two sides have typed in one string, also at one position.

Idea.        A merge sees only versions, so it can't tell whose letter or blank is whose. Splices
             can: those of each side are moved past those of the other. At one position ours come
             first, as the caret does, so each person's letters stay in one piece. If both begin
             between blanks, a separator goes between them, until our own line break replaces it.
Invariant.   The result has exactly the characters and numbers that the sides wrote, apart from that
             separator. None of them is in or next to a selection that the other side has removed.
Cost.        The product of the numbers of splices, and a copy of the text for each splice.
Source.      Nichols et al., "High-latency, low-bandwidth windowing in the Jupiter collaboration
             system" (UIST 1995).
Not handled. Words. If both add the missing `l` to `helo`, they see `helllo`, and correct it.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from pyvcs.merge.json.json_patch import Splice
from pyvcs.merge.text.merge_words import keeps_numbers

_EMPTY_LINE = re.compile(r"(\r?\n)(?=[\r\n]|\Z)")
"""The line break before an empty line."""


class Key(Splice):
    """A splice that is still right behind the character after which it was typed."""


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
    our_text, their_text = _after(base, ours), _after(base, theirs)
    crossed = _crossed(ours, theirs)
    if crossed is None:
        return None
    separator = _separator_at(base, ours[0].at)
    meets_their_word = _is_before_word(_after(their_text, crossed.ours), crossed.ours[-1])
    if separator and meets_their_word and not _is_before_word(our_text, ours[-1]):
        between = ours[-1].path, _caret_after(ours[-1]), 0, separator
        if apart := _crossed([*ours, Splice(*between)], theirs):
            crossed = Crossed(apart.ours, [_Separator(*between), *apart.theirs])
    crossed = _without_needless_separator(crossed)
    merged = _after(their_text, crossed.ours)
    is_clean = keeps_numbers(base=base, ours=our_text, theirs=their_text, merged=merged)
    return crossed if is_clean else None


def _crossed(ours: Sequence[Splice], theirs: Sequence[Splice]) -> Crossed | None:
    """Move the splices of each side past those of the other. Return None if two overlap.

    >>> _crossed([Splice("", 2, 0, " a")], [Splice("", 2, 0, " b")]).theirs
    [Splice(path='', at=4, remove=0, value=' b')]
    """
    crossed = Crossed([], list(theirs))
    for splice in ours:
        moved = splice
        for index, other in enumerate(crossed.theirs):
            gap = 1 if _must_not_touch(moved, other) else 0
            if moved.at + moved.remove + gap <= other.at and not _splits_word(moved, other):
                crossed.theirs[index] = _behind(other, moved)
            elif other.at + other.remove + gap <= moved.at:
                moved = _behind(moved, other)
            else:
                return None
        crossed.ours.append(moved)
    return crossed


def _must_not_touch(ours: Splice, theirs: Splice) -> bool:
    """Return whether a side has removed a selection, which a key at its edge may belong to.

    If you delete `Bob comes` while I append ` not`, that must not land in the line above.
    """
    return theirs.remove > 1 or (ours.remove > 1 and isinstance(theirs, Key))


def _splits_word(ours: Splice, theirs: Splice) -> bool:
    """Return whether we type a blank at the end of a word that they are still typing."""
    is_tie = ours.at == theirs.at and not ours.remove and not theirs.remove
    return is_tie and ours.value[:1].isspace() and isinstance(theirs, Key)


def _behind(splice: Splice, earlier: Splice) -> Splice:
    """Return a splice as it applies after one at an earlier position, or at the same."""
    at = splice.at + len(earlier.value) - earlier.remove
    if isinstance(splice, Key) and splice.at == earlier.at:
        return Splice(splice.path, at, splice.remove, splice.value)
    return replace(splice, at=at)


def _after(text: str, splices: Sequence[Splice]) -> str:
    for each in splices:
        text = text[: each.at] + each.value + text[each.at + each.remove :]
    return text


def _caret_after(splice: Splice) -> int:
    return splice.at + len(splice.value)


# -- two people in one gap ---------------------------------------------------------------------


def _separator_at(text: str, at: int) -> str:
    """Return what keeps apart two texts that begin at a position; "" if a word touches it."""
    if text[max(at - 1, 0) : at + 1].strip():
        return ""
    before = _EMPTY_LINE.finditer(text, max(at - 2, 0), at + 1)
    return next((found[0] for found in before if found.end() == at), " ")


def _is_before_word(text: str, last: Splice) -> bool:
    """Return whether a splice leaves the caret in an unfinished line, and in front of a word."""
    caret = _caret_after(last)
    return not last.value.endswith("\n") and bool(text[caret : caret + 1].strip())


def _without_needless_separator(crossed: Crossed) -> Crossed:
    """Let a line break that we have typed replace the separator behind it."""
    last = crossed.ours[-1]
    has_separator = crossed.theirs and isinstance(crossed.theirs[0], _Separator)
    if not (has_separator and last.value.endswith("\n")):
        return crossed
    separator, *rest = crossed.theirs
    without = _crossed([Splice(separator.path, separator.at, len(separator.value), "")], rest)
    if without is None or without.ours[0].at != _caret_after(last):
        return crossed
    if last.value.endswith(separator.value):  # A removal could overlap with the next key of others.
        ending = [replace(last, value=last.value.removesuffix(separator.value))]
    else:
        ending = [last, *without.ours]
    return Crossed([*crossed.ours[:-1], *ending], without.theirs)
