"""Replaced segments stay in a folder for a day: they cost little, and serve as spare copies."""

import cProfile
import os

import pytest

from pyvcs.operations.gc import collect
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica
from pyvcs.sync.storage.contents import lacking
from pyvcs.sync.storage.directory import DAY
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.sync.storage.remote import StorageRemote
from pyvcs.sync.storage.segment import MAX_INLINE_BYTES
from pyvcs.sync.transfer.merge_refs import check_refs
from support.heads import commit_changes
from support.memory_storage import MemoryStorage
from support.replication.storage_remotes import clone_of, sync_with
from support.tracing import tracing


@pytest.fixture
def storage() -> MemoryStorage:
    storage = MemoryStorage()
    storage.delete_delay = DAY
    return storage


@pytest.fixture
def ada(storage: MemoryStorage) -> Replica:
    """A replica that has pushed one segment with a pack."""
    replica = Replica.in_memory()
    commit_changes(replica, "first", {"large": os.urandom(2 * MAX_INLINE_BYTES)})
    sync_with(replica, storage)
    return replica


def repack(replica: Replica, storage: MemoryStorage) -> dict[str, str]:
    """Replace all segments, sync once more, and return the new file of each folder."""
    before = set(storage.files)
    sync_with(replica, storage, repack=True)
    sync_with(replica, storage)
    return {name.partition("/")[0]: name for name in storage.files.keys() - before}


def let_two_days_pass(storage: MemoryStorage) -> None:
    for name, (content, modified) in storage.files.items():
        storage.files[name] = (content, modified - 2 * DAY)


def flip_a_bit(storage: MemoryStorage, name: str) -> None:
    content, modified = storage.files[name]
    damaged = bytearray(content)
    damaged[-1] ^= 1
    storage.files[name] = (bytes(damaged), modified)


def work_of_sync(replica: Replica, storage: MemoryStorage) -> int:
    """Sync, and count the headers that were checked and the walks through the history."""
    with tracing(), cProfile.Profile() as profile:
        sync_with(replica, storage)
    counted = (check_refs.__code__, lacking.__code__)
    return sum(entry.callcount for entry in profile.getstats() if entry.code in counted)


@pytest.mark.slow
def test_a_sync_does_no_more_work_after_many_pushes(ada: Replica, storage: MemoryStorage) -> None:
    bob = clone_of(storage)

    def work_after(pushes: int) -> dict[str, int]:
        for _ in range(pushes):
            commit_changes(ada, "edit", {"notes": os.urandom(8)})
            sync_with(ada, storage)
        repack(ada, storage)
        sync_with(bob, storage)
        idle = work_of_sync(bob, storage)
        commit_changes(ada, "edit", {"notes": os.urandom(8)})
        push = work_of_sync(ada, storage)
        return {"idle": idle, "push": push, "pull": work_of_sync(bob, storage)}

    early = work_after(pushes=2)
    assert min(early.values()) > 0
    assert work_after(pushes=30) == early


@pytest.mark.parametrize("folder", ["segments", "packs"])
@pytest.mark.parametrize("damage", ["lost", "truncated"])
@pytest.mark.parametrize("later_repacks", [0, 1])
def test_a_segment_stays_if_its_replacement_is_damaged_later(
    ada: Replica, storage: MemoryStorage, folder: str, damage: str, later_repacks: int
) -> None:
    old = set(storage.files)
    replacement = repack(ada, storage)[folder]
    for _ in range(later_repacks):
        repack(ada, storage)
    content, _ = storage.files.pop(replacement)
    if damage == "truncated":
        storage.put(replacement, content[:-1])
    let_two_days_pass(storage)
    sync_with(ada, storage)
    assert old <= storage.files.keys()
    assert tip(clone_of(storage)) == tip(ada)


@pytest.mark.parametrize("folder", ["segments", "packs"])
@pytest.mark.parametrize("earlier_repacks", [0, 1])
def test_a_flipped_bit_in_a_replacement_loses_no_commit_and_is_repaired_once(
    ada: Replica, storage: MemoryStorage, folder: str, earlier_repacks: int
) -> None:
    for _ in range(earlier_repacks):
        repack(ada, storage)
    spare_copy = max(storage.list("segments"))
    latest = commit_changes(ada, "only in the replacement", {"notes": b"1"})
    damaged = repack(ada, storage)[folder]
    flip_a_bit(storage, damaged)
    let_two_days_pass(storage)

    sync_with(ada, storage)
    assert clone_of(storage).refs.tips == {"main": latest}
    assert spare_copy in storage.files

    repaired = set(storage.files)
    sync_with(ada, storage)
    assert storage.files.keys() == repaired

    let_two_days_pass(storage)
    sync_with(ada, storage)
    assert storage.files.keys().isdisjoint({damaged, spare_copy})
    assert tip(clone_of(storage)) == latest


def test_commits_that_only_a_damaged_replacement_had_are_written_again(
    ada: Replica, storage: MemoryStorage
) -> None:
    latest = commit_changes(ada, "second", {"notes": b"1"})
    storage.delete([repack(ada, storage)["packs"]])
    assert sync_with(ada, storage).pushed.commits == 1
    assert tip(clone_of(storage)) == latest


def test_pruned_commits_come_from_a_replaced_segment_if_the_replacement_is_damaged(
    ada: Replica, storage: MemoryStorage
) -> None:
    pack = repack(ada, storage)["packs"]
    bob = Replica.in_memory()
    StorageRemote(bob, StorageFiles(storage)).pull()  # moves no ref
    collect(bob, prune=True)
    assert not list(bob.store.oids())
    content, _ = storage.files[pack]
    storage.put(pack, content[::-1])
    assert sync_with(bob, storage).notes == ()
    assert tip(bob) == tip(ada)


def test_a_segment_that_arrives_after_its_replacement_was_replaced_is_deleted(
    ada: Replica, storage: MemoryStorage
) -> None:
    (late,) = storage.list("segments")
    repack(ada, storage)
    newest = repack(ada, storage)
    content, _ = storage.files.pop(late)
    bob = clone_of(storage)
    storage.put(late, content)
    let_two_days_pass(storage)
    sync_with(bob, storage)
    assert storage.files.keys() == {"format", *newest.values()}
