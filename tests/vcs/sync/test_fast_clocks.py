"""A commit made while a clock was fast travels like any other, and later commits come after it."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import pytest
from people import ADA, commit, new_repository
from wires import run_session

from pyvcs import init_folder
from pyvcs.objects.clock import LAST
from pyvcs.replica import wall_clock_ms
from pyvcs.repository import Repository

DAY_MS = 24 * 3600 * 1000
YEAR_MS = 365 * DAY_MS

Way = Callable[[Repository, Repository, Path], object]


def by_folder(sender: Repository, receiver: Repository, folder: Path) -> None:
    """Sync through a plain folder."""
    init_folder(folder / "stick")
    sender.sync(os.fspath(folder / "stick"))
    assert receiver.sync(os.fspath(folder / "stick")).notes == ()


WAYS: dict[str, Way] = {
    "path": lambda sender, receiver, _: sender.sync(receiver),
    "session": lambda sender, receiver, _: run_session(receiver._replica, sender._replica),
    "folder": by_folder,
}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("ahead_ms", [2 * DAY_MS, 7900 * YEAR_MS, 2**50])
def test_a_fast_clock_cuts_nobody_off(tmp_path: Path, way: str, ahead_ms: int) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    bo = Repository.clone(os.fspath(tmp_path / "ada"), os.fspath(tmp_path / "bo"))
    ada._replica.now_ms = lambda: wall_clock_ms() + ahead_ms
    fast = ada.commit("fast", changes={"b": b"1"}, author=ADA)
    ada = Repository.open(os.fspath(tmp_path / "ada"))
    ada.merge()
    right = commit(ada, {"c": "1"}, "right again")
    WAYS[way](ada, bo, tmp_path)
    assert bo.tip() == right
    bo.merge()
    later = commit(bo, {"d": "1"}, "later")
    assert [entry.oid for entry in bo.log()][:3] == [later, right, fast]
    third = Repository.clone(os.fspath(tmp_path / "bo"), os.fspath(tmp_path / "third"))
    assert third.tip() == later


def test_after_the_last_clock_of_all_people_go_on_working(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Nobody's wall clock gets there, but a forged commit can have it."""
    ada = new_repository(tmp_path / "ada")
    monkeypatch.setattr(ada._replica, "clock_after", lambda _: LAST)
    forged = commit(ada, {"a": "1"})
    assert ada._replica.store.commit(forged).clock == LAST
    bo = Repository.clone(os.fspath(tmp_path / "ada"), os.fspath(tmp_path / "bo"))
    made = [commit(bo, {"a": str(number)}) for number in range(2, 5)]
    assert [entry.oid for entry in bo.log()] == [*reversed(made), forged]
