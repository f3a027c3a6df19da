"""Find the counters that both sides may have renamed, so that the old amount counts only once.

Idea.        Both sides run a migration that renames `paid`, which is 10. Key by key, each has
             started a new counter at 0 and added 10, so the merge would have 20. But they may also
             have dropped one counter and begun another, and so a person has to check the total.
Cost.        Linear in the members of objects, and only in a file that has counters.
Not handled. A counter that moves into or out of a list, or whose old key stays.
"""

import re
from collections.abc import Iterator, Sequence
from decimal import Decimal

from pyvcs.merge.json.value import ABSENT, Json, Number, SideValue
from pyvcs.merge.json.value_rules import FileRules, Path
from pyvcs.merge.result import ConflictKind

_DIGITS = re.compile(r"[0-9]+")


def renamed_counters(
    rules: FileRules, path: Path, base: Json, ours: Json, theirs: Json
) -> dict[Path, Json]:
    """Return the amount that both sides have probably begun with, for each doubtful new counter.

    The versions are the objects at `path`.
    """
    old, our_amounts, their_amounts = (dict(_amounts(path, each)) for each in (base, ours, theirs))
    removed = [at for at in old if at not in our_amounts and at not in their_amounts and old[at][1]]

    def is_counter(at: Path) -> bool:
        return rules.rule_for(at).name == "counter"

    started: dict[Path, Json] = {}
    for new in (our_amounts.keys() & their_amounts.keys()) - old.keys() if removed else ():
        sizes = our_amounts[new][1], their_amounts[new][1]
        # The rule may have been renamed too, so an equal amount is enough. Without one, yesterday's
        # counter has only made way for today's.
        amounts = [
            old[at]
            for at in removed
            if old[at][1] in sizes or (is_counter(at) and _pattern(at) != _pattern(new))
        ]
        if amounts and is_counter(new):
            started[new], _ = min(
                [*amounts, (0, 0.0)], key=lambda each: sum(abs(size - each[1]) for size in sizes)
            )
    return started


def is_review_of_counter(kind: ConflictKind, base: SideValue, sides: Sequence[SideValue]) -> bool:
    """Return whether a conflict is about such a counter. Conflicts don't store their reason."""
    are_numbers = all(_size(side) is not None for side in sides)
    return kind is ConflictKind.REVIEW and base is ABSENT and are_numbers


def _amounts(path: Path, value: Json) -> Iterator[tuple[Path, tuple[Json, float]]]:
    """Yield the numbers in nested objects by their paths, each also as a float."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield from _amounts((*path, key), member)
    elif (size := _size(value)) is not None:
        yield path, (value, size)


def _size(value: SideValue) -> float | None:
    if isinstance(value, Number):
        return float(value.spelling)
    is_number = isinstance(value, (int, float, Decimal)) and not isinstance(value, bool)
    return float(str(value)) if is_number else None


def _pattern(path: Path) -> list[str]:
    return [_DIGITS.sub("0", str(step)) for step in path]
