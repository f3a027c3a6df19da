"""Notice a conflict between two times of saving, which the rule `max` would settle.

A program that writes `updatedAt` into each record meets such a conflict whenever two people edit
one record. We only name the rule: for another time, such as a deadline, the later one may be wrong.
"""

import re
from collections.abc import Iterable, Sequence
from itertools import pairwise

from pyvcs.merge.json.mergers import merge_max
from pyvcs.merge.json.value import ABSENT, Json, Number, SideValue

_FIELD = re.compile(
    r"_?(last|date)?[_-]?(updated?|modified|changed|edited|saved)[_-]?(at|on|time|date)?",
    re.ASCII | re.IGNORECASE,
)
"""The names under which programs store the time of the last change."""

_TIME = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}|[0-9]{10}")
"""The start of a time in ISO 8601, or of the seconds or milliseconds since 1970."""


def patterns_of_times(conflicts: Iterable[tuple[str | None, Sequence[SideValue]]]) -> list[str]:
    """Return the patterns that need the rule `max`, given the pointer and sides of each conflict.

    >>> patterns_of_times([("/3/updatedAt", ["2027-01-02", "2027-01-03"]), ("/saved", [2, 3])])
    ['/**/updatedAt']
    """
    fields = set()
    for pointer, sides in conflicts:
        field = (pointer or "").rpartition("/")[2]
        if _FIELD.fullmatch(field) and _are_comparable_times(sides):
            fields.add(field)
    return [f"/**/{field}" for field in sorted(fields)]


def later_time_advice(pattern: str) -> str:
    """Return the advice for a person who writes rules into a file."""
    rule = f'pointer = "{pattern}" and merge = "max"'
    return (
        f"to keep the later time in future merges, add a rule with {rule}; see `pyvcs help rules`"
    )


def _are_comparable_times(sides: Sequence[SideValue]) -> bool:
    times: list[Json] = [side for side in sides if side is not ABSENT]
    texts = (time.spelling if isinstance(time, Number) else str(time) for time in times)
    if len(times) < len(sides) or not all(map(_TIME.match, texts)):
        return False
    return all(merge_max(ABSENT, one, other) is not ABSENT for one, other in pairwise(times))
