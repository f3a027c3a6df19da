"""Find a longest common subsequence (LCS) quickly even after very many edits, as after a sort.

A merge must not use this module: Myers' search, which merges share with git, may match other lines.

Idea.        The textbook algorithm fills a table with the length of an LCS for all prefixes of a
             and b. Neighbours in a row of that table differ by 0 or 1. So a row fits into the bits
             of one integer, and the next row takes four operations on integers. To save memory,
             keep only every few rows, and compute the others again on the way back.
Cost.        O(n * m / 30) time, however many edits there are: Python's integers have 30 bits in a
             digit. At most about 70 MB.
Result.      The runs of a shortest edit script.
Source.      Crochemore et al., A Fast and Practical Bit-Vector Algorithm for the Longest Common
             Subsequence Problem, 2001.
Not handled. More than MAX_ELEMENTS. They are left to Myers' search, which limits its effort.
"""

from collections import defaultdict
from itertools import accumulate

from pyvcs.merge.sequence.matching import Elements, matched_runs, matched_runs_despite_moves
from pyvcs.merge.sequence.myers import Run, shortest_edit

MANY_EDITS = 256
"""With fewer edits, Myers' search is quick enough, and it breaks ties as git does."""

MAX_ELEMENTS = 1 << 16

BLOCK_ROWS = 256
"""We keep the first row of each block of so many rows."""

_FREQUENT = 8
"""Only the masks of elements that occur so often are kept. Others are quickly made again."""


def quick_matched_runs(a: Elements, b: Elements) -> list[Run]:
    """Return runs as `matched_runs` does, but stay quick if there are many edits.

    Sequences of more than MAX_ELEMENTS may be left to Myers' search, which gets lost in a long
    block that has moved. So their moved elements are set aside first. Only unique elements decide
    which of two blocks has moved, so a long block of repeated lines can lose to a shorter one.

    >>> quick_matched_runs("abcd", "dabc")
    [(0, 1, 3)]
    """
    if max(len(a), len(b)) > MAX_ELEMENTS:
        return matched_runs_despite_moves(a, b, quick_shortest_edit)
    return matched_runs(a, b, quick_shortest_edit)


def quick_shortest_edit(a: Elements, b: Elements) -> list[Run]:
    """Return runs as `shortest_edit` does, but stay quick and exact if there are many edits.

    >>> runs = quick_shortest_edit("ab" * 200 + "c" * 300, "c" * 300 + "ab" * 200)
    >>> sum(length for _, _, length in runs)
    400
    """
    if MANY_EDITS < max(len(a), len(b)) <= MAX_ELEMENTS:
        table = _LengthTable(a, b)
        if len(a) + len(b) - 2 * table.length >= MANY_EDITS:
            return table.trace_back()
    return shortest_edit(a, b)


class _LengthTable:
    """The lengths of an LCS of a[:x] and b[:y], for all x and y.

    Row x is an integer. Its bit y is set if b[y] does not make the LCS with a[:x] longer.
    """

    def __init__(self, a: Elements, b: Elements) -> None:
        self._a = a
        self._b = b
        self._positions: defaultdict[object, list[int]] = defaultdict(list)
        for position, element in enumerate(b):
            self._positions[element].append(position)
        self._masks = {
            element: _bits_at(positions)
            for element, positions in self._positions.items()
            if len(positions) >= _FREQUENT
        }
        self._first_rows: dict[int, int] = {}
        """The first row of each block, by its number."""
        row = all_bits = (1 << len(b)) - 1
        for start in range(0, len(a), BLOCK_ROWS):
            self._first_rows[start] = row
            for element in a[start : start + BLOCK_ROWS]:
                row = self._next_row(row, element)
            row &= all_bits  # Additions carry into higher bits, which mean nothing.
        self.length = len(b) - row.bit_count()
        """The length of an LCS of the whole sequences."""

    def trace_back(self) -> list[Run]:
        """Return the elements of an LCS, in order, each as a run of its own."""
        runs: list[Run] = []
        x, y = len(self._a), len(self._b)
        for start, first_row in reversed(self._first_rows.items()):
            needed_bits = (1 << y) - 1
            block = self._a[start:x]
            rows = list(accumulate(block, self._next_row, initial=first_row & needed_bits))
            while y > 0 and x > start:
                if self._a[x - 1] == self._b[y - 1]:
                    x, y = x - 1, y - 1
                    runs.append((x, y, 1))
                elif (rows[x - start] >> (y - 1)) & 1:
                    y -= 1  # By trying this first, we keep the same of two swapped blocks as git.
                else:
                    x -= 1
            if y == 0:
                break
        return runs[::-1]

    def _next_row(self, row: int, element: object) -> int:
        matches = row & (self._masks.get(element) or _bits_at(self._positions[element]))
        return (row + matches) | (row ^ matches)


def _bits_at(positions: list[int]) -> int:
    return sum(1 << position for position in positions)
