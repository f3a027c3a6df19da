"""Cut a conflict in a note into the edits of single lines, to find those that nobody disputes.

Idea.        diff3 joins all changed lines that touch. So find each line of the base on both sides,
             perhaps with other words, and cut before and after it. Then merge each piece by itself.
Invariant.   A piece stays unmerged if a side has moved words between it and another piece, as when
             an editor wraps a paragraph again. Taking a side would otherwise drop or double them.
Cost.        A diff of each side.
Result.      The same pieces if ours and theirs are swapped, except that their sides swap.
Not handled. A line that has kept few of its words. It stays in one piece with its like.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from itertools import pairwise, takewhile
from typing import NamedTuple

from pyvcs.merge.result import Chunk
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.text.line_edits import without_tick
from pyvcs.merge.text.merge_text import Resolve
from pyvcs.merge.text.outline import WORD
from pyvcs.merge.versions import Versions

type Lines = Sequence[bytes]


class Piece(NamedTuple):
    """Some lines of each version, and what they merge to, unless they must stay in the conflict."""

    versions: Versions[Lines]
    merged: Lines | None


def cut_into_pieces(
    versions: Versions[Lines], resolve: Resolve, skipped: AbstractSet[bytes]
) -> list[Piece]:
    """Return the pieces of a conflict. One with a `skipped` line stays, with what continues it."""
    cut = list(_cut(versions))
    moved = {index for side in (1, 2) for index in _with_moved_words(cut, side)}
    pieces = []
    is_held = False
    for index, piece in enumerate(cut):
        lines = [line for version in piece for line in version]
        may_continue = not all(piece) or any(line[:1] in b" \t" for line in lines)
        is_skipped = not skipped.isdisjoint(line.rstrip(b"\r\n") for line in lines)
        is_held = is_skipped or (is_held and may_continue)
        pieces.append(Piece(piece, None if is_held or index in moved else _merge(piece, resolve)))
    return pieces


def _merge(piece: Versions[Lines], resolve: Resolve) -> Lines | None:
    chunk = Chunk.unstable(*piece)
    return resolve(*piece.map(list)) if chunk.is_conflict else chunk.result


def _cut(versions: Versions[Lines]) -> Iterator[Versions[Lines]]:
    """Yield each line that all versions have in some form, and the lines between two of these."""
    base, ours, theirs = versions
    in_ours, in_theirs = dict(_partners(base, ours)), dict(_partners(base, theirs))
    cuts = [(0, 0, 0)]
    for index in sorted(in_ours.keys() & in_theirs.keys()):
        cuts += [(index + n, in_ours[index] + n, in_theirs[index] + n) for n in (0, 1)]
    cuts.append((len(base), len(ours), len(theirs)))
    for starts, ends in pairwise(cuts):
        if starts != ends:
            ranges = zip(versions, starts, ends, strict=True)
            yield Versions(*(lines[start:end] for lines, start, end in ranges))


def _partners(base: Lines, side: Lines) -> Iterator[tuple[int, int]]:
    """Yield the old and the new index of each line that is equal, or has kept enough words."""
    old_done = new_done = 0
    for old_start, new_start, length in (*matched_runs(base, side), (len(base), len(side), 0)):
        yield from _edited(base, side, range(old_done, old_start), range(new_done, new_start))
        yield from ((old_start + n, new_start + n) for n in range(length))
        old_done, new_done = old_start + length, new_start + length


def _edited(base: Lines, side: Lines, old: range, new: range) -> list[tuple[int, int]]:
    """Pair changed lines by position. If some came or went, pair only from the start and end."""

    def is_similar(pair: tuple[int, int]) -> bool:
        before, after = _words([base[pair[0]]]), _words([side[pair[1]]])
        shared = len(before & after)
        if len(old) == len(new):
            return 2 * shared >= max(1, min(len(before), len(after)))
        return 2 * shared > max(len(before), len(after))

    if len(old) == len(new):
        return list(filter(is_similar, zip(old, new, strict=True)))
    first = list(takewhile(is_similar, zip(old, new, strict=False)))
    rest = zip(reversed(old[len(first) :]), reversed(new[len(first) :]), strict=False)
    return first + list(takewhile(is_similar, rest))


def _with_moved_words(pieces: Sequence[Versions[Lines]], side: int) -> Iterator[int]:
    """Yield the index of each piece that has lost a word to another one, or got one from it."""
    counts = [(_word_counts(piece.base), _word_counts(piece[side])) for piece in pieces]
    removed = [(old - new).keys() for old, new in counts]
    added = [(new - old).keys() for old, new in counts]
    moved = set().union(*removed) & set().union(*added)
    return (n for n in range(len(pieces)) if not moved.isdisjoint(removed[n] | added[n]))


def _word_counts(lines: Lines) -> Counter[str]:
    return Counter(WORD.findall(without_tick(b"".join(lines).decode(errors="surrogateescape"))))


def _words(lines: Lines) -> AbstractSet[str]:
    return _word_counts(lines).keys()
