"""Check the result of a merge by counting, without any knowledge of how it was made.

Idea.        Count *atoms*, such as lines or numbers, in base, ours, theirs and the result. Each
             count has to change by what both sides did. Like changes may overlap: if both sides
             delete one of two equal lines, that may or may not be the same one.
Cost.        Linear in the atoms.
Not handled. A count says nothing about where an atom is. An edit in the wrong record adds up.
"""

from collections import Counter


def keeps_edits[T](
    *, base: Counter[T], ours: Counter[T], theirs: Counter[T], result: Counter[T]
) -> bool:
    """Whether the result contains everything that a side added, and nothing that a side removed.

    >>> keeps_edits(base=Counter("a"), ours=Counter("ab"), theirs=Counter(""), result=Counter("b"))
    True
    """
    atoms = {*base, *ours, *theirs, *result}
    return all(result[atom] in _allowed(base[atom], ours[atom], theirs[atom]) for atom in atoms)


def surplus[T](
    *, base: Counter[T], ours: Counter[T], theirs: Counter[T], result: Counter[T]
) -> set[T]:
    """Return the atoms of the base that the result has doubled, or has brought back.

    >>> surplus(base=Counter("ab"), ours=Counter("ba"), theirs=Counter("b"), result=Counter("ba"))
    {'a'}
    """
    old = (atom for atom in base if result[atom] > min(ours[atom], theirs[atom]))
    return {a for a in old if result[a] > max(0, _allowed(base[a], ours[a], theirs[a])[-1])}


def _allowed(base: int, ours: int, theirs: int) -> range:
    """Return how often a result may have an atom that the versions have so often."""
    counts = [ours + theirs - base]
    if (ours - base) * (theirs - base) > 0:
        counts.append(max(ours, theirs) if ours > base else min(ours, theirs))
    return range(min(counts), max(counts) + 1)
