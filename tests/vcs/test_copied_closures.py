"""An automatic repack copies large closures, but never damage or what should have gone."""

import random
from pathlib import Path

import pytest

from pyvcs.history.closures import closures_within
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.packs.block import BLOCK, BlockCache
from pyvcs.objects.packs.pack import PackReader
from pyvcs.objects.packs.pack_index import PackOrder
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.pack_list import pack_key
from pyvcs.objects.store.repack import in_closures
from pyvcs.operations.branch import create_branch, delete_branch, share_branch
from pyvcs.operations.gc import collect
from pyvcs.operations.tag import create_tag
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.counted_work import counted_calls
from support.generators.packs import pack_of
from support.heads import commit_changes
from support.people import ADA, commit, new_repository
from support.replication.blobs import oid_of_blob
from support.replication.replicas import Team, assert_whole
from support.replication.wires import run_session

SECRET = random.Random(1).randbytes(64)
TEXT = random.Random(2).randbytes(100_000).hex().encode()


def with_secret() -> tuple[Team, Replica]:
    """Return a replica with one pack, whose closure has the secret in an old commit."""
    team = Team(1)
    team.commit(0, {"key": SECRET})
    team.commit(0, {"key": b"removed"})
    collect(team.replicas[0])
    return team, team.replicas[0]


def chain_of(replica: Replica) -> list[PackReader]:
    return closures_within(replica.store, replica.history, replica.refs.shared_heads())


def add_pack(store: ObjectStore, content: bytes) -> None:
    """Add a pack with a blob that the store may have already, as a sync can."""
    name, pack = pack_of([content])
    overwrite(store.backend, pack_key(name), pack)
    store.refresh()


@pytest.mark.slow
def test_a_chain_is_copied_unread_and_a_gc_sorts_it(request: pytest.FixtureRequest) -> None:
    team = Team(1)
    there = team.replicas[0]
    team.commit(0, {f"many/{number}": b"%d" % number for number in range(100)})
    for _ in range(2):  # Both closures get blocks with bases.
        for _ in range(3):
            head = team.commit(0, {"text": TEXT + str(there.refs.tips).encode()})
        collect(there)
    assert len(chain_of(there)) == 2
    request.getfixturevalue("copied_packs")
    with counted_calls() as calls:
        there.repacker.auto_repack()
    assert calls["compressed"] == calls["decompressed"] == 0
    team.commit(0, {"new": b"1"})
    assert chain_of(there) == list(there.store.packs.values())
    here = team.joins()
    run_session(here, there)
    assert read_file(here, head, "text").startswith(TEXT)
    assert_whole([here, there])
    collected = collect(there)
    assert collected.bytes_after < collected.bytes_before - 50_000


def test_a_small_closure_is_sorted_again(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    team, there = with_secret()
    request.getfixturevalue("copied_packs")
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_BYTES", len(TEXT))
    for order in (PackOrder.BY_PATH, PackOrder.AS_WRITTEN):
        team.commit(0, {"text": TEXT + order.name.encode()})
        assert [pack.index.order for pack in there.store.packs.values()] == [order]


@pytest.mark.parametrize(("lacking", "order"), [(0, PackOrder.AS_WRITTEN), (1, PackOrder.BY_PATH)])
def test_a_closure_of_many_small_objects_is_copied(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, lacking: int, order: PackOrder
) -> None:
    team, there = with_secret()
    [old] = there.store.packs.values()
    request.getfixturevalue("copied_packs")
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_BYTES", len(TEXT))
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_OBJECTS", len(old.index) + lacking)
    team.commit(0, {"new": b"1"})
    assert [pack.index.order for pack in there.store.packs.values()] == [order]
    assert_whole([there])


@pytest.mark.slow
def test_a_large_closure_waits_until_the_small_ones_after_it_are_large(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    team = Team(1)
    there = team.replicas[0]
    team.commit(0, {f"many/{number}": b"%d" % number for number in range(30)})
    collect(there)
    [large] = there.store.packs.values()
    team.commit(0, {"new": b"0"})
    there.repacker.merge(there.store.packs.keys() - {large.key})
    request.getfixturevalue("copied_packs")
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_BYTES", len(TEXT))
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_OBJECTS", len(large.index))
    team.commit(0, {"new": TEXT})
    assert [pack is large for pack in chain_of(there)] == [True, False]
    with counted_calls() as calls:
        team.commit(0, {"new": b"1"})
    assert calls["add_closure"] == 2
    assert chain_of(there) == list(there.store.packs.values())


@pytest.mark.slow
@pytest.mark.xfail(
    raises=AssertionError,
    strict=True,
    reason="the history is sorted again, so other writers can get Locked",
)
def test_an_automatic_repack_still_copies_the_history_after_a_removal(
    request: pytest.FixtureRequest,
) -> None:
    team, there = with_secret()
    create_branch(there, "topic")
    share_branch(there, "topic")
    commit_changes(there, "draft", {"draft": b"1"}, branch="topic", author=ADA)
    team.commit(0, {"text": TEXT})
    collect(there)
    delete_branch(there, "topic", force=True)
    team.commit(0, {"new": b"1"})
    request.getfixturevalue("copied_packs")
    with counted_calls() as calls:
        there.repacker.auto_repack()
    assert calls["add_closure"] > 0


def test_a_version_that_arrives_again_keeps_no_closure_from_being_copied(
    request: pytest.FixtureRequest,
) -> None:
    team, there = with_secret()
    team.commit(0, {f"many/{number}": b"%d" % number for number in range(100)})
    collect(there)
    team.commit(0, {"key": SECRET})
    add_pack(there.store, SECRET)
    collect(there)
    assert len(chain_of(there)) == 3
    assert len(list(there.store.copies(oid_of_blob(SECRET)))) == 2
    request.getfixturevalue("copied_packs")
    with counted_calls() as calls:
        there.repacker.auto_repack()
    assert calls["add_closure"] == 3
    here = team.joins()
    run_session(here, there)
    assert_whole([here, there])


@pytest.mark.parametrize("has_good_copy", [False, True])
def test_a_damaged_closure_is_neither_copied_nor_removed(
    request: pytest.FixtureRequest, has_good_copy: bool
) -> None:
    team, there = with_secret()
    store = there.store
    [(pack, entry)] = store.copies(oid_of_blob(SECRET))
    content = bytearray(store.backend.read(pack.key) or b"")
    content[entry.block + BLOCK.size + 20] ^= 1
    overwrite(store.backend, pack.key, bytes(content))
    store.block_cache = BlockCache()
    if has_good_copy:
        add_pack(store, SECRET)
    request.getfixturevalue("copied_packs")
    team.commit(0, {"new": b"1"})
    assert store.backend.read(pack.key) == bytes(content)
    [new] = [other for other in store.packs.values() if other.key != pack.key]
    for oid, entry in new.index.items():
        new.record(oid, entry, BlockCache())
    assert (new.index.find(oid_of_blob(SECRET)) is not None) == has_good_copy


def test_an_index_that_was_damaged_after_its_check_is_not_copied(
    request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    there = new_repository(tmp_path)
    commit(there, {"key": SECRET})
    collect(there)
    [pack] = chain_of(there)
    with (tmp_path / ".pyvcs" / pack.key).open("r+b") as file:
        file.seek(file.read().rindex(oid_of_blob(SECRET)) + 31)
        file.write(bytes([oid_of_blob(SECRET)[31] ^ 1]))
    request.getfixturevalue("copied_packs")
    commit_changes(there, "more", {"new": b"1"}, author=ADA)
    assert pack.key in there.store.packs


@pytest.mark.parametrize("before", ["merge", "clone with a tag"])
def test_the_chain_goes_on_after_a_pack_that_no_automatic_repack_touches(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, before: str
) -> None:
    team = Team(2)
    here, there = team.replicas
    first = team.commit(1, {f"many/{number}": b"%d" % number for number in range(60)})
    create_tag(there, "v1", message="annotated")
    run_session(here, there)
    request.getfixturevalue("copied_packs")
    monkeypatch.setattr("pyvcs.objects.store.repack._GROWTH", 2)
    monkeypatch.setattr("pyvcs.history.repacker.MAX_MERGED_OBJECTS", 60)
    if before == "merge":
        for name in "ab":
            commit_changes(here, name, {name: b"1"}, onto=first, author=ADA)
        collect(here)
    for number in range(2):
        head = team.commit(0, {"new": b"%d" % number})
    wants = [head, *here.refs.tag("v1").oids]
    assert in_closures(closures_within(here.store, here.history, wants), head)
    newcomer = team.joins()
    run_session(newcomer, here)
    assert_whole([newcomer, here])


@pytest.mark.parametrize("private_files", [5, 50])
def test_a_second_gc_packs_nothing_beside_a_private_branch(
    monkeypatch: pytest.MonkeyPatch, private_files: int
) -> None:
    monkeypatch.setattr("pyvcs.objects.store.repack.MIN_COPIED_BYTES", 0)
    team = Team(1)
    there = team.replicas[0]
    team.commit(0, {f"many/{number}": b"%d" % number for number in range(60)})
    create_branch(there, "mine")
    files = {f"mine/{number}": b"mine %d" % number for number in range(private_files)}
    commit_changes(there, "private", files, branch="mine", author=ADA)
    collect(there)
    with counted_calls() as calls:
        collect(there)
    assert calls["add_as_block"] == 0


def test_only_a_gc_merges_a_pack_with_very_many_objects(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    team = Team(1)
    there = team.replicas[0]
    team.commit(0, {f"many/{number}": b"%d" % number for number in range(30)})
    collect(there)
    [large] = there.store.packs
    request.getfixturevalue("copied_packs")
    monkeypatch.setattr("pyvcs.history.repacker.MAX_MERGED_OBJECTS", 30)
    for number in range(3):
        team.commit(0, {"new": b"%d" % number})
    assert [pack.key == large for pack in chain_of(there)] == [True, False]
    assert collect(there).packs_after == 1
