"""`at` takes a datetime."""

from datetime import UTC, datetime, timedelta, timezone
from typing import Any

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import RevisionUnknown
from pyvcs.replica import Replica

ADA = Identity("Ada", "ada@example.org")
NOON = datetime(2026, 5, 1, 12, tzinfo=UTC)
HOUR = timedelta(hours=1)


def test_a_time_in_any_zone_names_the_tip_of_that_time() -> None:
    now = NOON
    store = Repository(Replica.in_memory(now_ms=lambda: int(now.timestamp()) * 1000))
    for number in range(3):
        store.save({"a.json": [number]}, "edit", onto="main", author=ADA)
        now += HOUR
    assert store.read_json("a.json", at=NOON) == [0]
    assert store.read_json("a.json", at=(NOON + 1.5 * HOUR).astimezone(timezone(-7 * HOUR))) == [1]
    assert len(list(store.log(since=NOON))) == 2
    for early in (NOON - HOUR, NOON.replace(year=1900)):
        with pytest.raises(RevisionUnknown, match="too far"):
            store.files(at=early)


def test_everything_in_a_new_store_has_happened_since_last_week() -> None:
    store = Repository.in_memory()
    last_week = datetime.now(UTC) - timedelta(days=7)
    assert list(store.log(since=last_week)) == []
    first = store.save({"a.json": [1]}, "add", author=ADA).merged
    assert list(store.log(since=last_week)) == [first]
    assert store.changes(since=last_week) == store.changes(first) != []


def test_a_time_needs_a_zone() -> None:
    with pytest.raises(ValueError, match="time zone"):
        Repository.in_memory().files(at=NOON.replace(tzinfo=None))


def test_a_save_cannot_build_on_a_time() -> None:
    time: Any = NOON
    with pytest.raises(TypeError, match="onto"):
        Repository.in_memory().save({"a": b""}, "edit", onto=time, author=ADA)
