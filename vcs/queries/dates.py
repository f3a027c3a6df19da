"""Parse times: `2026-11-23 09:26`, `@1700000000 +0100`, `3 days ago`."""

import re
from contextlib import suppress
from datetime import datetime, timedelta, timezone
lazy from email.utils import parsedate_to_datetime

from pyvcs.errors import Usage
from pyvcs.objects.commit import Timestamp

_SECONDS = re.compile(r"@?(\d{1,18})(?: ([+-])(\d\d)(\d\d))?")
_AGO = re.compile(r"(\d+)[ .](second|minute|hour|day|week|month|year)s?(?:[ .]ago)?")
_UNITS = {
    "second": timedelta(seconds=1),
    "minute": timedelta(minutes=1),
    "hour": timedelta(hours=1),
    "day": timedelta(days=1),
    "week": timedelta(weeks=1),
    "month": timedelta(days=30),
    "year": timedelta(days=365),
}


def parse_time(text: str, *, now: Timestamp, option: str, whole_days: bool = False) -> Timestamp:
    """Parse a time. The default time zone is that of `now`.

    Accepts ISO 8601, dates of e-mails, seconds since 1970 with `@` or a time zone, `now`,
    `yesterday`, and `N days ago` (or seconds, minutes, hours, weeks, months, years). Raises Usage
    for anything else.

    `today` and `yesterday` have the time of day of `now`. With `whole_days`, they start at
    midnight, which suits the start of a period to show or to keep.
    """
    word = text.strip()
    timestamp = _unix_time(word)
    if timestamp is not None:
        return timestamp
    age = _ago(word.lower())
    if age is not None:
        if whole_days and word.lower() in ("today", "yesterday"):
            local_time = timedelta(seconds=now.seconds, minutes=now.offset)
            age += local_time % timedelta(days=1)
        return Timestamp(now.seconds - int(age.total_seconds()), now.offset)
    moment = _calendar(word)
    if moment is None:
        raise Usage(
            f"{option}: {text!r} is not a time",
            hint="write it as 2026-11-23, '2026-11-23 09:26' or '3 days ago'",
        )
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=timezone(timedelta(minutes=now.offset)))
    zone = moment.utcoffset() or timedelta()
    return Timestamp(int(moment.timestamp()), int(zone.total_seconds()) // 60)


def _unix_time(word: str) -> Timestamp | None:
    """Parse `@1700000000` or `1700000000 +0100`, or return None."""
    match = _SECONDS.fullmatch(word)
    if match is None:
        return None
    seconds, sign, hours, minutes = match.groups()
    if sign:
        offset = int(hours) * 60 + int(minutes)
        return Timestamp(int(seconds), -offset if sign == "-" else offset)
    if word.startswith("@"):
        return Timestamp(int(seconds), 0)
    return None  # A bare number may be a date, such as 20261123.


def _ago(word: str) -> timedelta | None:
    """Parse `3 days ago` and the like, or return None."""
    if word in ("now", "today"):
        return timedelta()
    if word == "yesterday":
        return timedelta(days=1)
    match = _AGO.fullmatch(word)
    if match is None or len(match[1]) > 6:
        return None
    return int(match[1]) * _UNITS[match[2]]


def _calendar(word: str) -> datetime | None:
    """Parse a date; return None if it doesn't exist."""
    with suppress(ValueError):
        return datetime.fromisoformat(word)
    with suppress(ValueError, TypeError, OverflowError):
        return parsedate_to_datetime(word)
    return None
