"""What only this replica has."""

from __future__ import annotations

from pathlib import Path

from people import ADA, new_repository

from pyvcs.operations.remote_tracking import unshared


def test_a_sync_shares_the_commits_of_all_branches(tmp_path: Path) -> None:
    here, there = new_repository(tmp_path / "here"), new_repository(tmp_path / "there")
    first = here.commit("first", changes={"a": b"1"}, author=ADA)
    here.sync(there)
    here.switch("topic", create=True)
    second = here.commit("second", changes={"a": b"2"}, author=ADA)
    assert unshared(here._replica) == [second]
    here.sync(there)
    assert unshared(here._replica) == []
    assert there.resolve("main") == first
