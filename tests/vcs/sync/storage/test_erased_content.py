"""No writer puts content back into a storage that has erased it."""

from __future__ import annotations

import random
import shutil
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


@pytest.mark.slow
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


ERASURES = ["scan", pytest.param("--before=now", marks=pytest.mark.slow)]


def edit_while_ann_erases(tmp_path: Path, what: str, *, through: str) -> tuple[Terminal, Terminal]:
    """Let Ben push an edit that builds on what Ann erases: to her stick, or to its copy."""
    scan = random.Random(1).randbytes(1_500_000)
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"scan": scan, "index": "1"})
    ann.run("remote", "add", "origin", init_folder(tmp_path / "stick"))
    ann.run("sync")
    shutil.copytree(tmp_path / "stick", tmp_path / "copy")
    ann.run("clone", f"../{through}", "../ben")
    ben = ann.at(tmp_path / "ben")
    ben.commit("work", {"scan": scan + b"caption", "letter": "dear"})
    ben.run("sync")
    ann.run("rm", "scan")
    ann.run("commit", "-m", "tidy")
    ann.run("erase", "--yes", what)
    return ann, ben


@pytest.mark.parametrize("what", ERASURES)
def test_a_repack_waits_for_a_push_that_builds_on_erased_content(tmp_path: Path, what: str) -> None:
    ann, _ = edit_while_ann_erases(tmp_path, what, through="stick")
    ann.run("sync", check=False)
    assert "in a new clone" in ann.run("sync", "--repack", check=False).err
    ann.run("clone", "../stick", "../new", check=False)  # The scan is in conflict.
    ann.run("-C", "../new", "sync", "--repack", check=False)
    assert "not repacked" not in ann.run("sync", "--repack", check=False).err
    assert (ann.folder / "letter").read_text() == "dear"


@pytest.mark.slow
@pytest.mark.parametrize("what", ERASURES)
def test_a_push_that_arrives_after_the_repack_is_written_again_once(
    tmp_path: Path, what: str
) -> None:
    ann, ben = edit_while_ann_erases(tmp_path, what, through="copy")
    ann.run("sync", "--repack")
    segments = tmp_path / "stick/segments"
    shutil.copy(max((tmp_path / "copy/segments").iterdir()), segments)
    ben.run("config", "sync.conflicts", "continue")
    ben.run("sync", "../stick", check=False)
    written = set(segments.iterdir())
    for each in (ann, ben):
        assert "can't be used" not in each.run("sync", "../stick", check=False).err
    ann.run("clone", "../stick", "../new", check=False)  # The scan is in conflict.
    assert ann.read("letter") == ann.read("../new/letter") == "dear"
    assert set(segments.iterdir()) == written
