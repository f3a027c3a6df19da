"""A bucket's cache can be deleted at any time, and never brings a deleted repository back."""

import os
from collections.abc import Callable
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.errors import ConnectionLost, Refused
from pyvcs.ext.server.tokens import add_token
from pyvcs.find_replica import open_replica
from pyvcs.refs.ref import NO_REFS, Ref
from pyvcs.sync.storage import remote
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.sync.storage.segment import MAX_INLINE_BYTES
from pyvcs.sync.sync import SyncPolicy, sync
from support.heads import commit_changes
from support.people import ADA
from support.replication.machines import Machines
from support.replication.moto_service import moto_bucket
from support.replication.servers import Server, client_of
from support.replication.storage_remotes import clone_of
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machines:
    machines = Machines(tmp_path, monkeypatch, moto_bucket().address())
    machines.push_history("diary")
    return machines


@pytest.mark.parametrize("first_use", ["read", "read a version", "log", "save"])
@pytest.mark.parametrize("meanwhile", ["nothing", "an empty cache", "a new cache"])
def test_an_open_repository_survives_the_deletion_of_its_cache(
    machines: Machines, monkeypatch: pytest.MonkeyPatch, first_use: str, meanwhile: str
) -> None:
    monkeypatch.setattr("pyvcs.bucket.bucket_repository.FRESH_SECONDS", 3600)
    store = Repository(machines.open("one"))
    seen = store.save({"b": b"1"}, "edit", author=ADA).merged
    machines.wipe("one")
    if meanwhile == "an empty cache":
        open_replica(machines.address)  # as a server does to check a token
    elif meanwhile == "a new cache":
        machines.open("one")
    uses: dict[str, Callable[[], bool]] = {
        "read": lambda: store.read_bytes("b") == b"1",
        "read a version": lambda: store.read_bytes("b", at=seen) == b"1",
        "log": lambda: len(list(store.log())) == 2,
        "save": lambda: (
            store.save({"b": b"2"}, "edit", onto="main", author=ADA).merged.parents == (seen.id,)
        ),
    }
    assert uses[first_use]()
    store.save({"c": b"1"}, "edit", author=ADA)
    for name in ("one", "two"):
        other = Repository(machines.open(name))
        assert (other.files(), other.fsck()) == (["b", "c", "diary"], [])


def files_of_another_repository() -> dict[str, bytes]:
    """Return the files of a repository with two segments, of which the first has a pack."""
    address = moto_bucket().address()
    store, storage = Repository.in_memory(), BucketStorage(address)
    for path, size in (("photo", 2 * MAX_INLINE_BYTES), ("note", 1)):
        store.save({path: os.urandom(size)}, "add", author=ADA)
        store.sync(address)
    names = [name for folder in ("", "packs", "segments") for name in sorted(storage.list(folder))]
    return {name: storage.get(name, limit=10**6) or b"" for name in names}


def assert_a_save_adds_no_diary(machines: Machines) -> None:
    commit_changes(machines.open("server"), "edit", {"new": b"1"}, author=ADA)
    assert Repository(machines.open("fresh")).files() == ["new", "note", "photo"]


@pytest.mark.parametrize("late", ["format", "packs/", "segments/000000000001"])
def test_a_copy_to_the_address_gets_nothing_old_whichever_file_arrives_last(
    machines: Machines, late: str
) -> None:
    """Law: If you delete a repository in a bucket, a later save uploads nothing of it to the next
    repository at its address, unless that one has a damaged file.
    """
    machines.open("server")
    machines.storage.delete(machines.stored())
    files = files_of_another_repository()
    for name, content in files.items():
        if not name.startswith(late):
            machines.storage.put(name, content)
    assert "diary" not in Repository(machines.open("server")).files()
    for name, content in files.items():
        machines.storage.put(name, content)
    assert_a_save_adds_no_diary(machines)


def test_a_copy_gets_nothing_old_if_the_cache_has_forgotten_the_old_segments(
    machines: Machines,
) -> None:
    """A pull that notices the new repository may be killed before it has dropped the old refs."""
    backend = machines.open("server").backend
    for key in [key for key in backend.keys() if key.startswith("storages/")]:  # noqa: SIM118
        backend.delete(key)
    machines.storage.delete(machines.stored())
    for name, content in files_of_another_repository().items():
        machines.storage.put(name, content)
    assert_a_save_adds_no_diary(machines)


def test_a_copy_gets_nothing_old_if_it_changes_between_all_listings(
    machines: Machines, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines.open("server")
    machines.storage.delete(machines.stored())
    files = files_of_another_repository()
    for name in files:
        if not name.startswith("packs/"):
            machines.storage.put(name, files[name])
    with monkeypatch.context() as patch:
        patch.setattr(remote, "MAX_LISTINGS", 1)
        with pytest.raises(ConnectionLost, match="keep changing"):
            machines.open("server")
    for name, content in files.items():
        machines.storage.put(name, content)
    assert_a_save_adds_no_diary(machines)


def test_a_cache_keeps_and_restores_what_a_damaged_compaction_has_lost(machines: Machines) -> None:
    machines.open("server")
    writer = Repository.in_memory()
    writer.sync(machines.address)
    writer.save({"photo": os.urandom(2 * MAX_INLINE_BYTES)}, "add", author=ADA)
    sync(replica_of(writer), machines.address, SyncPolicy(repack=True))
    ((pack, info),) = machines.storage.list("packs").items()
    machines.storage.overwrite(pack, bytes(info.size))
    commit_changes(machines.open("server"), "edit", {"new": b"1"}, author=ADA)
    assert Repository(machines.open("fresh")).files() == ["diary", "new"]


def test_a_cache_keeps_its_refs_after_two_pushes_of_one_branch_have_crossed(
    machines: Machines, caplog: pytest.LogCaptureFixture
) -> None:
    """Their merge is only in the cache, but that doesn't mean that the bucket has lost it."""
    writers = {name: clone_of(machines.storage) for name in ("ada", "bob")}
    remotes = {
        name: remote.StorageRemote(writer, StorageFiles(machines.storage))
        for name, writer in writers.items()
    }
    for each in remotes.values():
        each.pull()
    for name, writer in writers.items():
        commit = commit_changes(writer, "edit", {name: b"1"}, author=ADA)
        remotes[name].push(NO_REFS.with_pushed("topic", Ref().moved([commit])))

    before = machines.open("server").refs
    assert "topic" in before.pushed
    assert machines.open("server").refs.operation == before.operation
    assert "rolled back" not in caplog.text


@pytest.mark.parametrize("first", ["main", "master"])
def test_a_new_cache_has_the_same_current_branch_as_an_old_one(
    first: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines = Machines(tmp_path, monkeypatch, moto_bucket().address())
    machines.use("old")
    store = Repository.init(machines.address, branch=first)
    store.save({"a": b"1"}, "first", author=ADA)
    store.create_branch("dev")
    assert machines.open("new").refs.position == machines.open("old").refs.position


@pytest.fixture
def with_trunk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machines:
    """A bucket with `trunk` and `dev`, but no record of its default. "old" is on `trunk`."""
    machines = Machines(tmp_path, monkeypatch, moto_bucket().address())
    machines.use("old")
    store = Repository.init(machines.address, branch="trunk")
    store.save({"a.json": {"n": 1}}, "first", author=ADA)
    store.create_branch("dev")
    machines.storage.delete(["branch"])
    return machines


def test_a_new_cache_does_not_guess_among_branches_with_other_names(with_trunk: Machines) -> None:
    old, new = Repository(with_trunk.open("old")), Repository(with_trunk.open("new"))
    assert (old.branch, new.branch) == ("trunk", None)
    uses: list[Callable[[], object]] = [
        new.files,
        new.lookup,
        new.conflicts,
        lambda: list(new.log()),
        lambda: new.read_bytes("a.json"),
        lambda: new.create_branch("third"),
        lambda: new.save({"b": b"1"}, "edit", author=ADA),
    ]
    for use in uses:
        with pytest.raises(Refused, match="none of them is the current one"):
            use()
    new.save({"b": b"1"}, "edit", branch="dev", author=ADA)
    assert new.sync(Repository.in_memory()).pushed == 2
    new.switch("trunk")
    new.save({"c": b"1"}, "edit", author=ADA)
    assert Repository(with_trunk.open("old")).files() == ["a.json", "c"]


def test_a_server_without_a_current_branch_syncs_but_shows_no_document(
    with_trunk: Machines, tmp_path: Path
) -> None:
    token = add_token(with_trunk.open("new"), "ada")
    with Server(with_trunk.address) as server, client_of(server.url, token) as web:
        assert "none of them is the current one" in web.get("documents/a.json").text
        assert Repository.in_memory().sync(server.url, token=token).pulled == 1
        Terminal(tmp_path).run("-C", with_trunk.address, "switch", "trunk")
        assert web.get("documents/a.json").json()["value"] == {"n": 1}


def test_a_cache_without_a_current_branch_takes_main_when_that_appears(
    with_trunk: Machines,
) -> None:
    assert Repository(with_trunk.open("new")).branch is None
    Repository(with_trunk.open("old")).create_branch("main")
    assert Repository(with_trunk.open("new")).branch == "main"
