"""The labels of sides in conflict files: who wrote a side, when, and in which commit."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta

from pyvcs.errors import PyvcsError
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_WITHOUT_SEPARATORS = str.maketrans("+\r\n()", "     ")


def commits_named(objects: ObjectReader, heads: str) -> list[Oid]:
    """Return the commits whose full ids are joined by `+` in a text. Anything else is skipped."""
    commits = []
    for digits in heads.split("+"):
        try:
            oid = Oid.from_hex(digits)
            objects.commit(oid)
        except (ValueError, PyvcsError):
            continue
        commits.append(oid)
    return commits


def side_label(objects: ObjectReader, heads: str) -> str:
    """Return a label like `Ann, 2026-12-26 21:45 UTC (3b92f665435f)` for a side of a merge.

    `heads` has the ids of its commits, joined by `+`. If it names none, it is the label itself.
    """
    labels = [_commit_label(objects, oid) for oid in commits_named(objects, heads)]
    return " + ".join(labels) or heads


def commit_prefixes(label: str) -> list[str]:
    """Return the abbreviated ids of the commits in a label."""
    return re.findall(r"\(([0-9a-f]{12})\)", label)


def _commit_label(objects: ObjectReader, oid: Oid) -> str:
    commit = objects.commit(oid)
    name = commit.author.name.translate(_WITHOUT_SEPARATORS) if commit.author else "a merge"
    try:  # unlike gmtime and strftime, this gives the same text on every system
        time = _EPOCH + timedelta(seconds=commit.authored.seconds)
    except OverflowError:
        return f"{name} ({oid.short()})"
    return f"{name}, {time.date()} {time.hour:02}:{time.minute:02} UTC ({oid.short()})"
