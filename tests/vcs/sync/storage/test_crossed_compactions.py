"""Two writers that compact at the same time leave two copies, and don't compact those again."""

import os

import pytest

from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.storage import remote
from pyvcs.sync.storage.directory import DAY
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.sync.storage.remote import StorageRemote
from pyvcs.sync.storage.segment import MAX_INLINE_BYTES
from pyvcs.sync.transfer.merge_refs import offered_refs
from support.heads import commit_changes
from support.memory_storage import MemoryStorage
from support.replication.storage_remotes import clone_of, sync_with

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("delete_delay", [0, DAY], ids=["bucket", "folder"])
def test_small_edits_make_each_writer_upload_the_old_history_only_once(
    delete_delay: float, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(remote, "COMPACT_AT", (8, 8))
    storage, seed = MemoryStorage(), Replica.in_memory()
    storage.delete_delay = delete_delay
    for photo in ("a.jpg", "b.jpg"):
        commit_changes(seed, "add", {photo: os.urandom(2 * MAX_INLINE_BYTES)})
        sync_with(seed, storage)
    first_packs = set(storage.list("packs"))
    writers = {name: clone_of(storage) for name in ("ada", "bob")}

    packs: set[str] = set()
    for number in range(15):
        remotes = {name: StorageRemote(writers[name], StorageFiles(storage)) for name in writers}
        for each in remotes.values():  # Both pull before either pushes, so all pushes cross.
            each.pull()
        for name, writer in writers.items():
            commit_changes(writer, "edit", {name: b"%d" % number})
            remotes[name].push(offered_refs(writer))
            packs.update(storage.list("packs"))

    assert len(packs - first_packs) == 2
    clone = clone_of(storage)
    assert [read_file(clone, clone.refs.tips["main"], name) for name in writers] == [b"14", b"14"]
