"""The slow but obviously correct measure of a shortest diff."""

from collections.abc import Sequence


def longest_common(a: Sequence[object], b: Sequence[object]) -> int:
    """The length of a longest common subsequence, by the book's table."""
    row = [0] * (len(b) + 1)
    for x in a:
        new = [0]
        for j, y in enumerate(b):
            new.append(row[j] + 1 if x == y else max(new[j], row[j + 1]))
        row = new
    return row[-1]
