"""No writer puts content back into a storage that has erased it."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.operations.erase.erase import erase
from pyvcs.refs.ref import ERASED_BRANCH
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.storage.connect import init_folder
from pyvcs.sync.storage.files import new_key
from pyvcs.sync.sync import sync
from support.people import commit, new_repository
from support.replication.moto_service import moto_bucket
from support.stored_bytes import files_with
from support.terminals.terminal import Terminal

SECRET = "hunter2-9f3a"


@pytest.fixture(params=["folder", "encrypted", "bucket"])
def storage(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Return a storage with Ann's erasure. Ben hasn't heard of it, and commits the same bytes."""
    key = new_key() if request.param == "encrypted" else None
    if key is not None:
        monkeypatch.setenv("PYVCS_KEY", key)
    where = moto_bucket().address() if request.param == "bucket" else tmp_path / "stick"
    address = init_folder(where, key=key)
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"conf": SECRET})
    commit(ann, {"conf": "none"})
    ben = new_repository(tmp_path / "ben")
    sync(ben, ann)
    erase(ann, ["conf"])
    sync(ann, address)
    commit(ben, {"copy": SECRET, "fine": "1"})
    return address


def assert_has_all_but_the_secret(storage: str, tmp_path: Path) -> None:
    clone(storage, tmp_path / "new")
    assert (tmp_path / "new" / "fine").read_text() == "1"
    assert not files_with(tmp_path / "new", SECRET.encode())
    assert not files_with(tmp_path / "stick", SECRET.encode())


@pytest.mark.parametrize(
    "command",
    [
        "sync",
        "sync --push",
        "sync --push --repack",
        "watch --once",
    ],
)
def test_no_command_writes_erased_bytes(storage: str, tmp_path: Path, command: str) -> None:
    done = Terminal(tmp_path / "ben").run(*command.split(), storage, check=False)
    assert_has_all_but_the_secret(storage, tmp_path)
    assert "did not store a version of 'copy'" in done.err


def test_a_push_of_the_library_writes_no_erased_bytes(storage: str, tmp_path: Path) -> None:
    with Repository.open(tmp_path / "ben") as ben:
        ben.sync(storage, pull=False)
    assert_has_all_but_the_secret(storage, tmp_path)
    assert ERASED_BRANCH not in Replica.open(tmp_path / "ben").refs.branches
