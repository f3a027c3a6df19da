"""Unite what two sides have typed in one string, also at one position.

Idea.        A merge sees only versions, so it can't tell whose letter or blank is whose. Splices
             can: those of each side are moved past those of the other. At one position ours come
             first, as the caret does, so each person's letters stay in one piece. If both begin
             between blanks, a separator goes between them, until our own line break replaces it.
             A word shows that their texts are two, and not two edits of one amount. From then
             on, numbers at the border count as two, and a separator keeps their digits apart.
Invariant.   The result has exactly the characters and numbers that the sides wrote, apart from that
             separator. None of them is in or next to a selection that the other side has removed.
Cost.        The product of the numbers of splices, and a copy of the text for each splice.
Source.      Nichols et al., "High-latency, low-bandwidth windowing in the Jupiter collaboration
             system" (UIST 1995).
Not handled. Words. If both add the missing `l` to `helo`, they see `helllo`, and correct it.
"""

import re
from collections.abc import Sequence
from dataclasses import astuple, replace
from typing import NamedTuple

from pyvcs.merge.json.json_patch import Splice
from pyvcs.merge.text.merge_words import keeps_numbers

_EMPTY_LINE = re.compile(r"(\r?\n)(?=[\r\n]|\Z)")
"""The line break before an empty line."""

_INSIDE_NUMBER = re.compile(r"(?:(?<=[0-9A-Za-z])|(?<=[0-9A-Za-z][-:/,.]))[-:/,.]?[0-9]")
"""A position before a digit that would continue a number or an id, as in `1,200` or `B7`."""


class Key(Splice):
    """A splice that is still right behind the character after which it was typed."""


class _End(Key):
    """A key that ends a person's text, in front of the text of somebody else."""


class _Start(Splice):
    """The start of a person's text, in front of which somebody else has typed a word."""


class _Separator(_Start):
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
    if (crossed := _crossed(ours, theirs)) is None:
        return None
    our_text, merged = _after(base, ours), _after(base, [*theirs, *crossed.ours])
    last = crossed.ours[-1]
    meets_our_word = _is_before_word(our_text, ours[-1])
    meets_their_word = _is_before_word(merged, last) and not meets_our_word
    separator = _separator_at(base, ours[0].at) if meets_their_word else ""
    if isinstance(last, _End) and _INSIDE_NUMBER.match(merged, _caret_after(last)):
        separator = separator or " "
    between = ours[-1].path, _caret_after(ours[-1]), 0, separator
    apart = _crossed([*ours, Key(*between)], theirs) if separator else None
    # A new separator is no border yet, or two bare amounts would pass as `200 150`.
    to_ours = [Splice(*between), *apart.theirs] if apart else crossed.theirs
    their_text, merged = _after(base, theirs), _after(our_text, to_ours)
    if not keeps_numbers(base=base, ours=our_text, theirs=their_text, merged=merged):
        return None
    if apart:
        crossed = Crossed(apart.ours, [_Separator(*between), *apart.theirs])
    return _without_needless_separator(crossed, ("\n", " ") if meets_our_word else ("\n",))


def _crossed(ours: Sequence[Splice], theirs: Sequence[Splice]) -> Crossed | None:
    """Move the splices of each side past those of the other. Return None if two overlap.

    >>> _crossed([Splice("", 2, 0, " a")], [Splice("", 2, 0, " b")]).theirs[0].at
    4
    """
    crossed = Crossed([], list(theirs))
    for splice in ours:
        moved = splice
        for index, other in enumerate(crossed.theirs):
            gap = 1 if _must_not_touch(moved, other) else 0
            if moved.at + moved.remove + gap <= other.at and not _splits_word(moved, other):
                moved, crossed.theirs[index] = _in_order(moved, other)
            elif other.at + other.remove + gap <= moved.at:
                crossed.theirs[index], moved = _in_order(other, moved)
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


def _in_order(first: Splice, second: Splice) -> tuple[Splice, Splice]:
    """Return two splices, the second as it applies after the first. Mark a border between them."""
    moved = replace(second, at=second.at + len(first.value) - first.remove)
    if second.at == first.at and not isinstance(second, _Start):
        has_word = any(map(str.isalpha, first.value))
        moved = (_Start if has_word else Splice)(*astuple(moved))
    if isinstance(first, Key) and isinstance(moved, _Start) and moved.at == _caret_after(first):
        return _End(*astuple(first)), moved
    return first, moved


def _after(text: str, splices: Sequence[Splice]) -> str:
    """Apply splices, and break the line where a blank is the border between two people's texts."""
    cells = ["", *text]  # Each cell is a character, and has a NUL if a border follows it.
    for each in splices:
        cells[each.at + 1 : each.at + 1 + each.remove] = each.value
        if isinstance(each, _End):
            cells[each.at] = cells[each.at][:1]
            cells[_caret_after(each)] += "\0"
        elif isinstance(each, _Start):
            cells[each.at] += "\0"
    return re.sub(r"\0+ | \0+", "\n", "".join(cells)).replace("\0", "")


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


def _without_needless_separator(crossed: Crossed, endings: tuple[str, ...]) -> Crossed:
    """Let one of the `endings` that we have typed replace the separator behind it."""
    last = crossed.ours[-1]
    has_separator = crossed.theirs and isinstance(crossed.theirs[0], _Separator)
    if not (has_separator and last.value.endswith(endings)):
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
