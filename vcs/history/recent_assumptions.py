"""Keep what the latest merges have assumed in memory, so that nobody has to merge again to tell."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from pyvcs.merge.assumptions import Assumption, assumed_line
from pyvcs.objects.oid import Oid
from pyvcs.path_text import path_text

MAX_MERGES = 100
MAX_FILES = 3
"""How many files get a line."""


class RecentAssumptions:
    """The assumptions of the merges that this process has computed, by their parents."""

    def __init__(self) -> None:
        self._by_parents: dict[frozenset[Oid], tuple[Assumption, ...]] = {}

    def remember(self, parents: Collection[Oid], assumed: tuple[Assumption, ...]) -> None:
        """Add a merge, and forget the oldest if there are too many."""
        self._by_parents[frozenset(parents)] = assumed
        for old in list(self._by_parents)[:-MAX_MERGES]:
            self._by_parents.pop(old, None)

    def get(self, parents: Collection[Oid]) -> tuple[Assumption, ...] | None:
        """Return what a merge has assumed, or None if it wasn't computed here."""
        return self._by_parents.get(frozenset(parents))


def lines_by_file(assumed: Sequence[Assumption]) -> Iterator[tuple[str, str]]:
    """Yield the name of each file that a person should look at, and why."""
    by_path: dict[str, list[Assumption]] = {}
    for each in assumed:
        by_path.setdefault(each.path or "", []).append(each)
    for path, own in sorted(by_path.items()):
        if line := assumed_line(own):
            yield path_text(path.encode(errors="surrogateescape")), line


def new_lines(
    assumed: Sequence[Assumption], told: set[str], *, where: str, more: str
) -> Iterator[str]:
    """Yield a line for each of the first few files that aren't `told` yet, and add them to it."""
    for path, line in lines_by_file(assumed):
        if path + where in told:
            continue
        if len(told) < MAX_FILES:
            yield f"{path}{where}: {line}"
        elif len(told) == MAX_FILES:
            yield f"the merge has guessed in more files{more}"
        told.add(path + where)
