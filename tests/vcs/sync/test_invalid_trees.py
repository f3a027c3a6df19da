"""No way into a store takes an invalid tree, because lookups and edits don't check it again.

Pipes and HTTP carry the same turns as the wire. An import from git builds new trees, which
`test_import_export.py` checks for git trees in the wrong order and with clashing names.
"""

from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from pyvcs.errors import ConnectionLost, InvalidObject
from pyvcs.objects import codec
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.pack_list import PartialPacks
from pyvcs.operations.gc import collect
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.repair import copy_missing
from pyvcs.sync.sync import sync
from support.memory_storage import MemoryStorage
from support.people import commit, new_repository, root_of
from support.replication.blobs import oid_of_blob
from support.replication.liars import packed, points_to, with_tree
from support.replication.storage_remotes import sync_with
from support.replication.wires import run_session
from support.sample_sizes import sweep


def add_tree(liar: Replica, last_name: bytes) -> Oid:
    """Let main have a wide tree that is valid, except for the name of its last entry."""
    names = [*(b"b%02d" % number for number in range(40)), last_name]
    body = b"".join(codec.encode_entries((name, Mode.FILE, oid_of_blob(b"1")) for name in names))
    record = codec.header(Kind.TREE, len(body)) + body
    tree = packed(liar, codec.oid_of(record), Kind.TREE, record, chunked=False)
    with_tree(liar, tree)
    return tree


def pull_by_path(here: Replica, liar: Replica) -> None:
    sync(here, str(root_of(liar)))


def push_by_path(here: Replica, liar: Replica) -> None:
    sync(liar, str(root_of(here)))


def pull_by_wire(here: Replica, liar: Replica) -> None:
    run_session(here, liar)


def push_by_wire(here: Replica, liar: Replica) -> None:
    run_session(liar, here)


def clone_stored_blocks(_here: Replica, liar: Replica) -> None:
    collect(liar)
    clone(root_of(liar), f"{root_of(liar)}-clone", bare=True)


def resume(here: Replica, liar: Replica) -> None:
    """Cut the connection later each time, and go on from what has arrived."""
    for limit in range(0, 10_000, 100):
        with suppress(ConnectionLost):
            run_session(here, liar, down=limit)


def repair_from(here: Replica, liar: Replica) -> None:
    points_to(here, liar.refs.tips["main"])
    copy_missing(here, liar)


@pytest.fixture
def here(tmp_path: Path) -> Replica:
    return new_repository(tmp_path / "here")


@pytest.fixture
def liar(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "liar")
    commit(replica, {"a": "1"})
    return replica


def has(replica: Replica, oid: Oid) -> bool:
    return replica.refreshed().store.has(oid) or PartialPacks(replica.backend).has(oid)


@pytest.mark.parametrize("last_name", sweep([b"a", b"b39", b"c/d"], quick=1))
@pytest.mark.parametrize(
    "way",
    [
        pull_by_path,
        push_by_path,
        pull_by_wire,
        push_by_wire,
        clone_stored_blocks,
        resume,
        repair_from,
    ],
)
def test_an_invalid_tree_is_refused(
    here: Replica, liar: Replica, way: Callable[[Replica, Replica], None], last_name: bytes
) -> None:
    tree = add_tree(liar, last_name)
    with pytest.raises(InvalidObject, match=f"'{last_name.decode()}'"):
        way(here, liar)
    assert not has(here, tree)


def test_a_segment_with_an_invalid_tree_is_skipped(here: Replica, liar: Replica) -> None:
    tree = add_tree(liar, b"a")
    storage = MemoryStorage()
    sync_with(liar, storage)
    [note] = sync_with(here, storage).notes
    assert "not in order" in note
    assert not has(here, tree)
