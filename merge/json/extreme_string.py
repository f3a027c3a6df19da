"""Find the largest or smallest string for the rules `max`, `min` and `register`.

Programs write amounts and versions as strings, and by code point "95.00" would beat "120.00". So we
compare strings by value if they all spell an amount, or all a version. Others, such as times in ISO
8601, compare by code point.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Any

from pyvcs.merge.json.value import ABSENT, Missing, SideValue
from pyvcs.merge.sequence.sort_order import natural_key

_AMOUNT = re.compile(r"[-+]?[0-9]++(?:\.[0-9]++)?(?:[eE][-+][0-9]{1,4})?")
_VERSION = re.compile(
    r"v?(?P<release>[0-9]++(?>\.[0-9]++)*+)(?P<pre_release>(?:-|a|b|rc)[0-9A-Za-z.-]++)?"
)

type _Reading = Callable[[str], Any]
"""Returns the value of a string as a sort key, or None if the string can't be read in this way."""


def extreme_string(base: SideValue, ours: str, theirs: str, *, larger: bool) -> str | Missing:
    """Return the largest or smallest version, or ABSENT if that depends on how you read them.

    >>> extreme_string("", "95.00", "120.00", larger=True)
    '120.00'
    >>> extreme_string("1.0", "1.10", "1.9", larger=True) is ABSENT
    True
    """
    extreme = max if larger else min
    sides = [ours, theirs]
    texts = [base, *sides] if isinstance(base, str) else sides
    if _readings_of(sides) and not _readings_of(texts):
        texts = sides  # The base was a placeholder, such as "" or "none".
    winners = set(texts)
    for reading in _readings_of(texts):
        best = extreme(map(reading, texts))
        winners = {text for text in winners if reading(text) == best}
    return extreme(winners) if winners else ABSENT


def _readings_of(texts: Sequence[str]) -> list[_Reading]:
    readings: list[_Reading] = [_as_amount, _as_version]
    return [reading for reading in readings if None not in map(reading, texts)]


def _as_amount(text: str) -> Decimal | None:
    return Decimal(text) if _AMOUNT.fullmatch(text) else None


def _as_version(text: str) -> tuple[object, ...] | None:
    """Read a version such as "v1.10". As in SemVer, "2.0.0-rc1" comes before "2.0.0"."""
    match = _VERSION.fullmatch(text)
    if match is None:
        return None
    release, pre_release = match.groups(default="")
    if pre_release and release.count(".") < 2:
        return None  # It is more likely a date or an id, such as "2027-01-03" or "12ab".
    is_final = not pre_release
    return natural_key(release.encode()), is_final, natural_key(pre_release.encode())
