"""Of many programs that book one room at the same moment, exactly one succeeds."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs import Repository
from support.people import ADA
from support.replication.moto_service import moto_bucket

pytestmark = [pytest.mark.posix, pytest.mark.slow]

PROGRAMS = 20

# Forking saves twenty starts of Python. Each child opens the repository, as a machine of its own.
BOOK = """
import multiprocessing, os, sys
from pyvcs import Identity, Repository, errors

def book(number):
    os.environ["XDG_CACHE_HOME"] += f"/{number}"
    with Repository.open(address) as store:
        booking = {f"guest {number}": {"room": "attic", "day": 1}}
        ready.wait(120)
        try:
            store.save({"rooms.json": booking}, "book", onto=seen, author=Identity("Guest", ""))
        except errors.FailedCheck as error:
            os.write(1, f"{error.violations[0].values[0]}\\n".encode())
        else:
            os.write(1, b"booked\\n")

address, seen, count = sys.argv[1:]
context = multiprocessing.get_context("fork")
ready = context.Barrier(int(count))
for number in range(int(count)):
    context.Process(target=book, args=[number]).start()
"""


@pytest.mark.parametrize("place", ["disk", "bucket"])
def test_exactly_one_of_twenty_bookings_succeeds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, place: str
) -> None:
    """Law: In one repository, concurrent saves can't break `unique` or `refers-to`, either."""
    monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(tmp_path / "caches"))
    address = moto_bucket().address() if place == "bucket" else os.fspath(tmp_path / "hotel")
    with Repository.init(address, bare=True) as store:
        store.set_rules("rooms.json", {"": {"unique": ["room", "day"]}}, author=ADA)
        seen = store.save({"rooms.json": {}}, "open", author=ADA).merged
    command = [sys.executable, "-c", BOOK, address, seen.rev, str(PROGRAMS)]
    told = subprocess.check_output(command, text=True).split()
    assert sorted(told) == ["attic"] * (PROGRAMS - 1) + ["booked"]
    with Repository.open(address) as store:
        assert (len(store.read_json("rooms.json")), store.violations()) == (1, [])
