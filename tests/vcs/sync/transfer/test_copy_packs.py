"""A clone of a repository on this disk: its packs as they are, and nothing believed."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path

import pytest
from packs import put_all
from people import commit, new_repository
from replicas import assert_whole

from pyvcs.errors import Corrupt, PyvcsError
from pyvcs.objects import codec
from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.kind import Kind, Mode
from pyvcs.objects.packs.pack import PackWriter, encode_chunk_list
from pyvcs.objects.store.pack_list import pack_key
from pyvcs.objects.tree import Tree, TreeEntry
from pyvcs.operations.branch import create_branch
from pyvcs.repository import Repository
from pyvcs.sync.peer_cache import PeerCache
from pyvcs.sync.peers import PeerStore, add_peer
from pyvcs.sync.transfer.copy_packs import MAX_PACKS


def clone(source: Path, name: str = "clone", *, bare: bool = True) -> Repository:
    target = source.parent / name
    return Repository.clone(os.fspath(source), os.fspath(target), bare=bare)


def packs(repository: Repository) -> dict[str, bytes]:
    repository._replica.store.refresh()
    return {
        key: repository._replica.backend.read(key) or b"" for key in repository._replica.store.packs
    }


def test_the_packs_come_as_they_are_and_with_them_all_that_refs_say(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1", "d/b": "2" * 5000})
    commit(ada, {"big": os.urandom(1_500_000)})
    ada.tag("v1", message="one")
    create_branch(ada._replica, "side")
    ada.share_branch("side")
    bob = clone(tmp_path / "ada")
    assert packs(bob) == packs(ada)
    assert (bob._replica.refs.branches, bob._replica.refs.tags) == (
        ada._replica.refs.branches,
        ada._replica.refs.tags,
    )
    assert [entry.oid for entry in bob.log()] == [entry.oid for entry in ada.log()]
    assert_whole([bob])
    assert bob.sync("origin").pulled.commits == 0


def test_both_ends_remember_the_other_as_after_a_sync(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    create_branch(ada._replica, "side")
    ada.share_branch("side")
    add_peer(ada._replica, "https://peer.example", "peer")
    bob = clone(tmp_path / "ada")
    address = os.fspath(tmp_path / "ada")
    copied = PeerCache.load(bob._replica.backend, address)
    assert PeerStore(bob._replica.backend).read() == PeerStore(ada._replica.backend).read()
    bob.sync(address)
    assert copied is not None
    assert PeerCache.load(bob._replica.backend, address) == copied
    tip = ada.tip()
    assert tip is not None
    assert ada._replica.shared.among([tip])
    assert bob._replica.shared.among([tip])


def test_what_no_ref_reaches_does_not_stay(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    (secret,) = put_all(ada._replica.store, [b"nobody names me"])
    bob = clone(tmp_path / "ada")
    assert bob.tip() == ada.tip()
    assert not bob._replica.store.has(secret)
    assert_whole([bob])


@pytest.mark.parametrize("count", [MAX_PACKS + 2])
def test_many_packs_come_as_one(tmp_path: Path, count: int) -> None:
    ada = new_repository(tmp_path / "ada")
    for number in range(count):
        commit(ada, {"a": f"{number}"})
    bob = clone(tmp_path / "ada")
    assert bob.tip() == ada.tip()
    assert len(packs(bob)) == 1
    assert_whole([bob])


def honest(tmp_path: Path) -> tuple[Repository, Path]:
    """A repository of one commit, and the file of its pack."""
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "honest"})
    (key,) = packs(ada)
    assert ada._replica.location is not None
    return ada, Path(os.fsdecode(ada._replica.location.folder), key)


def forged(ada: Repository, change: str) -> bytes:
    """The pack of `ada` written anew, with one lie in it and an index that is right in itself."""
    backend = MemoryBackend()
    with backend.writer() as out:
        writer = PackWriter(out)
        for oid, kind in sorted(ada._replica.store.oids()):
            record = ada._replica.store.record(oid)[1]
            if kind is Kind.BLOB and change == "a missing blob":
                continue
            if kind is Kind.BLOB and change == "another kind":
                kind = Kind.TAG
            if kind is Kind.BLOB and change == "other content":
                record = record.replace(b"honest", b"liars!")
            if kind is Kind.TREE and change == "a tree that leads out":
                record = record.replace(b"f a\0", b"f /\0")
                oid = codec.oid_of(record)
            writer.add(oid, kind, record)
        writer.finish()
        out.publish("pack")
    return backend.read("pack") or b""


def test_of_two_copies_in_chunks_each_is_checked_by_itself(tmp_path: Path) -> None:
    """The first copy found is a whole, honest one; the second is a chunk list of other bytes."""
    ada, path = honest(tmp_path)
    (other,) = put_all(ada._replica.store, [bytes(300_000)])
    blob = codec.oid_of(codec.encode(b"honest"))
    record = encode_chunk_list(blob, 600_000, 2 * [(300_000, other)])
    for name in ("0" * 32, "f" * 32):  # wherever it lies among the packs
        with ada._replica.backend.writer() as out:
            writer = PackWriter(out)
            writer.add(blob, Kind.BLOB, record, chunked=True)
            writer.finish()
            out.publish(pack_key(name))
    assert path.exists()
    with pytest.raises(Corrupt, match="bytes with the hash"):
        clone(tmp_path / "ada")
    assert sorted(each.name for each in tmp_path.iterdir()) == ["ada"]


def test_an_object_without_a_header_is_refused(tmp_path: Path) -> None:
    """No header fits its size: a blob of 9 bytes is stored in 16 bytes, one of 10 bytes in 18."""
    ada, _ = honest(tmp_path)
    record = bytes(17)
    blob = codec.oid_of(record)
    with ada._replica.backend.writer() as out:
        writer = PackWriter(out)
        writer.add(blob, Kind.BLOB, record)
        writer.finish()
        out.publish(pack_key("0" * 32))
    ada._replica.store.refresh()
    (tree,) = put_all(ada._replica.store, [Tree((TreeEntry(b"a", Mode.FILE, blob),))])
    head = ada._replica.store.commit(ada.resolve("HEAD"))
    (head_oid,) = put_all(ada._replica.store, [replace(head, tree=tree)])
    create_branch(ada._replica, "forged", str(head_oid))
    ada.share_branch("forged")
    with pytest.raises(Corrupt, match="wrong kind"):
        clone(tmp_path / "ada")


LIES = ["other content", "another kind", "a missing blob", "a tree that leads out"]


@pytest.mark.parametrize("change", [*LIES, "a byte of the index", "a byte of a block"])
def test_a_damaged_or_lying_store_is_refused_and_nothing_is_left(
    tmp_path: Path, change: str
) -> None:
    ada, path = honest(tmp_path)
    content = bytearray(path.read_bytes())
    if change in LIES:
        content = bytearray(forged(ada, change))
    else:
        content[-100 if "index" in change else 60] ^= 1
    path.chmod(0o666)
    path.write_bytes(content)
    with pytest.raises(PyvcsError) as refused:
        clone(tmp_path / "ada")
    assert "Error" not in str(refused.value)
    assert sorted(each.name for each in tmp_path.iterdir()) == ["ada"]
