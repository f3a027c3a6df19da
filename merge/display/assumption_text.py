"""Tell a person in one line what a merge has assumed in one file.

These lines are notes: a merge that would lose an edit reports a conflict instead.
"""

from collections.abc import Iterable

from pyvcs.merge.assumptions import SENTENCES, Assumption, sentence

_TOO_COMMON = ("order-of-new-rows", "same-record-by-id", "same-record-by-lines")
_MAX_PLACES = 2


def worth_saying(assumed: Iterable[Assumption]) -> list[Assumption]:
    """Return the assumptions that a person is told, each once."""
    return [each for each in dict.fromkeys(assumed) if each.kind not in _TOO_COMMON]


def assumed_line(assumed: Iterable[Assumption]) -> str:
    """Summarize the assumptions in one file by the riskiest. Return "" if none is worth saying.

    >>> line = assumed_line(Assumption("independent-cells", row=row) for row in (2, 5, 9))
    >>> print(line.replace("; ", ";\\n"))
    the two sides changed different cells of row 2 and row 5;
    assumed that the changes fit together (and 1 more assumption in this file)
    """
    said = worth_saying(assumed)
    if not said:
        return ""
    first = min(said, key=lambda each: list(SENTENCES).index(each.kind))
    alike = [each for each in said if (each.kind, each.column) == (first.kind, first.column)]
    named = alike[:_MAX_PLACES]
    others = len(said) - len(named)
    if not others:
        return sentence(named)
    noun = "assumption" if others == 1 else "assumptions"
    return f"{sentence(named)} (and {others} more {noun} in this file)"
