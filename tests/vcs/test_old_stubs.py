"""A repository with files that 0.7.0 has erased says what to do, and loses nothing else."""

from __future__ import annotations

from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import CORRUPT
from pyvcs.errors import ErasedContent
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import encode_block
from pyvcs.objects.packs.pack import chunk_list_head, encode_chunk_list
from pyvcs.operations.branch import create_branch
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from pyvcs.sync.transfer.receive import object_receiver
from support.erased_fixture import ERASED, copy_erased_fixture
from support.heads import commit_changes
from support.people import ADA
from support.replication.blobs import oid_of_blob
from support.terminals.terminal import Terminal

HINT = "`pyvcs filter --lost"


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    Terminal.init(tmp_path / "other")  # This sets the author.
    return Terminal(copy_erased_fixture(tmp_path / "old"))


def objects_of(person: Terminal) -> set[Oid]:
    with Replica.open(person.folder) as replica:
        return {oid for oid, _ in replica.store.oids()}


def test_everyday_commands_work(ada: Terminal) -> None:
    assert "clean" in ada.run("status").out
    assert "first" in ada.run("log").out
    assert "erase 1 version of 'key.txt'" in ada.run("op", "log").out
    assert "pyvcs/erased" in ada.run("branch").out
    ada.commit("fourth", {"notes.txt": "four\n"})
    assert "pushed 1 commit" in ada.run("sync").out
    ada.run("merge", "topic")
    assert ada.read("idea.txt") == "idea\n"


@pytest.mark.parametrize(
    "command",
    [
        "cat v1~1:key.txt",
        "cat v1~1:photo.bin",
        "switch --detach v1~1",
        "log --patch",
        "fsck",
        "fsck --repair",
        "gc --prune=now",
        "sync --repack",
        "sync ../empty",
        "sync ../folder",
        "clone . ../new",
        "clone ../storage ../new",
    ],
)
def test_a_command_that_needs_an_erased_file_says_what_to_do(ada: Terminal, command: str) -> None:
    ada.run("init", "--bare", "../empty")
    ada.run("init", "--folder", "../folder")
    before = objects_of(ada)
    failed = ada.run(*command.split(), check=False)
    assert failed.code == CORRUPT
    assert HINT in failed.out + failed.err
    assert objects_of(ada) == before
    assert "clean" in ada.run("status").out
    assert not (ada.folder.parent / "new").exists()


def test_a_new_version_is_sent_although_the_one_before_is_erased(ada: Terminal) -> None:
    with Replica.open(ada.folder) as replica:
        create_branch(replica, "fix", resolve_commit(replica, "v1~1"))
        changes = {"key.txt": b"KEY=\n", "photo.bin": bytes(1_000_000)}
        commit_changes(replica, "fix", changes, branch="fix", author=ADA)
    assert "pushed 1 commit" in ada.run("sync", "--branch", "fix").out


def test_gc_keeps_all_objects_and_the_hint(ada: Terminal) -> None:
    before = objects_of(ada)
    ada.run("gc")
    assert objects_of(ada) == before
    assert ada.run("fsck", check=False).out.count(HINT) == len(ERASED)


def test_a_repair_saves_the_objects_beside_a_stub(ada: Terminal) -> None:
    before = objects_of(ada)
    for pack in (ada.folder / ".pyvcs/objects").iterdir():
        pack.write_bytes(pack.read_bytes()[:-1])
    ada.run("fsck", "--repair", check=False)
    assert objects_of(ada) == before


def test_a_commit_of_the_same_bytes_stores_them(ada: Terminal) -> None:
    ada.commit("back", ERASED)
    ada.run("clone", ".", "../new")
    assert (ada.folder.parent / "new/photo.bin").read_bytes() == ERASED["photo.bin"]
    ada.run("gc", "--prune=now")
    ada.run("fsck")
    with Replica.open(ada.folder) as replica:
        assert not any(pack.index.stubs for pack in replica.store.packs.values())


def test_no_stub_is_received() -> None:
    stub = encode_chunk_list(oid_of_blob(b"gone"), 4, [])
    with object_receiver(Replica.in_memory()) as receiver, pytest.raises(ErasedContent):
        receiver.add(encode_block(chunk_list_head(len(stub)) + stub))
