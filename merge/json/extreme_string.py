"""Find the largest or smallest string for the rules `max`, `min` and `register`.

Programs write amounts, versions and times as strings, and by code point "95.00" would beat
"120.00". So we compare strings by value if they all spell an amount, all a version, or all a time
in ISO 8601. Other strings, and two spellings of one value, compare by code point. Beside a string
that is no time, such as "", a time counts as it would be written in UTC, so times keep their order.
"""

import re
from collections.abc import Callable, Sequence
from datetime import date
from decimal import Decimal
from functools import partial
from typing import Any

from pyvcs.merge.json.value import ABSENT, Missing, SideValue
from pyvcs.merge.sequence.sort_order import natural_key

_AMOUNT = re.compile(r"[-+]?[0-9]++(?:\.[0-9]++)?(?:[eE][-+][0-9]{1,4})?")
_VERSION = re.compile(
    r"v?(?P<release>[0-9]++(?>\.[0-9]++)*+)(?P<pre_release>(?:-|a|b|rc)[0-9A-Za-z.-]++)?"
)
# What `datetime.fromisoformat` accepts depends on the version of Python, and it drops nanoseconds.
_TIME = re.compile(
    r"""(?P<year>[0-9]{4}) -? (?P<month>[0-9]{2}) -? (?P<day>[0-9]{2})
    (?: [T\ ] (?P<hour>[0-9]{2}) :? (?P<minute>[0-9]{2})
        (?: :? (?P<second>[0-9]{2}) (?:[.,](?P<part>[0-9]++))? )?
        \ ? (?P<zone> Z | UTC
            | (?P<sign>[-+]) (?P<hours>[0-9]{1,2}) (?: :? (?P<minutes>[0-9]{2}) )? )?
        (?: \[ [^]]++ \] )?  # the name of the zone, as in RFC 9557
    )?""",
    re.ASCII | re.IGNORECASE | re.VERBOSE,
)
_DAY = 24 * 60
_EXTREME_OFFSETS = -12 * 60, 14 * 60
"""The minutes by which the time zones in the far west and east are ahead of UTC."""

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
    amounts = [text for text in texts if _AMOUNT.fullmatch(text) or _as_version(text)]
    if len(texts) == 3 and len(amounts) == 2 and base in amounts and not _readings_of(texts):
        # One side is a placeholder. It mustn't make the other versions compare by code point.
        [placeholder] = set(sides).difference(amounts)
        best = extreme_string(ABSENT, *amounts, larger=larger)
        return best if best is ABSENT else extreme_string(ABSENT, best, placeholder, larger=larger)
    winners = set(texts)
    for reading in _readings_of(texts) or _time_readings(texts, _as_text_in_utc):
        best = extreme(map(reading, texts))
        winners = {text for text in winners if reading(text) == best}
    if not winners and texts is not sides and _TIME.fullmatch(texts[0]):
        # A missing zone may only leave the base in doubt. Each side would replace it on its own.
        return extreme_string(ABSENT, ours, theirs, larger=larger)
    return extreme(winners) if winners else ABSENT


def _readings_of(texts: Sequence[str]) -> list[_Reading]:
    readings: list[_Reading] = [_as_amount, _as_version, *_time_readings(texts, _as_instant)]
    return [reading for reading in readings if None not in map(reading, texts)]


def _time_readings(texts: Sequence[str], read: Callable[..., Any]) -> list[_Reading]:
    # A time without a zone only beats one with a zone if it would do so in every zone.
    has_zone = any(match and match["zone"] for match in map(_TIME.fullmatch, texts))
    offsets = _EXTREME_OFFSETS if has_zone else [0]
    return [partial(read, local_offset=offset) for offset in offsets]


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


def _as_instant(text: str, local_offset: int) -> tuple[int, int, Decimal] | None:
    """Read a time as its minute in UTC, its second, and a fraction. A date begins in UTC."""
    match = _TIME.fullmatch(text)
    if match is None:
        return None
    fields = match.groupdict(default="0")
    try:
        day = date(int(fields["year"]), int(fields["month"]), int(fields["day"])).toordinal()
    except ValueError:
        return None
    offset = 60 * int(fields["hours"]) + int(fields["minutes"])
    if match["sign"] == "-":
        offset = -offset
    elif match["hour"] and not match["zone"]:
        offset = local_offset
    minute = 60 * (24 * day + int(fields["hour"])) + int(fields["minute"])
    return minute - offset, int(fields["second"]), Decimal(f"0.{fields['part']}")


def _as_text_in_utc(text: str, local_offset: int) -> tuple[object, ...]:
    """Read a time as the text of its minute in UTC and its instant, and other strings as text."""
    instant = _as_instant(text, local_offset)
    if instant is None:
        return (text,)
    # In UTC, the first and the last day can fall outside the calendar.
    day, minute = divmod(min(max(instant[0], _DAY), (date.max.toordinal() + 1) * _DAY - 1), _DAY)
    return f"{date.fromordinal(day)}T{minute // 60:02}:{minute % 60:02}", instant
