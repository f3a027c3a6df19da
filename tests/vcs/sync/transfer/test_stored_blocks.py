"""An empty replica gets stored blocks without a walk, and never an object that it may not see."""

from __future__ import annotations

import random
from collections.abc import Callable, Collection
from dataclasses import replace
from pathlib import Path

import pytest
from absent_blobs import has_bytes, make_absent, oid_of_blob
from counted_work import counted_calls
from packs import pack_bytes, put_all
from people import ADA, commit, new_repository, write
from replicas import Team, assert_whole
from wires import run_session

from pyvcs.history.closures import closures_within
from pyvcs.objects.backends.base import overwrite
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.block import AFTER, BLOCK, BlockCache, compressed
from pyvcs.objects.packs.pack import PackReader
from pyvcs.objects.packs.pack_index import FOOTER
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.erase_blobs import erase_blobs
from pyvcs.objects.store.pack_list import ERASED_KEY
from pyvcs.operations.gc import reached_from
from pyvcs.operations.heads import with_heads
from pyvcs.repository import Repository
from pyvcs.sync.protocol.blocks import Bases, thin_block
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import blocks_to_send

SECRET = b"the key is under the mat"


def busy(commits: int = 5) -> tuple[Team, Repository]:
    """Folders, a file in chunks, a tag object, and a text whose versions take several blocks."""
    team = Team(1)
    rng = random.Random(3)
    big, text = rng.randbytes(600_000), rng.randbytes(100_000).hex().encode()
    for number in range(commits):
        edits = {"big": big + bytes([number]), f"d/{number % 2}/x": rng.randbytes(50)}
        team.commit(0, {**edits, "text": text[: 30_000 * number] + b"!" + text[30_000 * number :]})
    team.replicas[0].tag("v1", message="one")
    team.replicas[0].gc()
    return team, team.replicas[0]


def shared(there: Repository) -> set[Oid]:
    return there._replica.refs.shared_heads()


def blocks_of(there: Repository, wants: Collection[Oid], progress: Progress = quiet) -> list[bytes]:
    store, history = there._replica.store, there._replica.history
    return list(blocks_to_send(store, history, wants=wants, common=(), progress=progress))


def assert_sends_exactly(there: Repository, wants: Collection[Oid], blocks: list[bytes]) -> None:
    """The blocks are valid, and hold all that the wants reach, and nothing else."""
    with object_receiver(Repository.in_memory()._replica) as receiver:
        for block in blocks:
            receiver.add(block)
        assert set(receiver._numbered) == reached_from(there._replica.store, wants)


def is_walked(there: Repository) -> bool:
    """Whether a clone walks a commit. It must get just what the shared branches reach."""
    with counted_calls() as calls:
        blocks = blocks_of(there, shared(there))
    assert_sends_exactly(there, shared(there), blocks)
    return calls["_commit"] > 0


def test_after_gc_the_blocks_go_as_they_are() -> None:
    team, there = busy()
    with counted_calls() as calls:
        blocks = blocks_of(there, shared(there))
    assert calls["tree_entries"] == calls["compressed"] == 0
    assert sum(BLOCK.unpack_from(block)[1] == AFTER for block in blocks) >= 3
    here = team.joins()
    run_session(here._replica, there._replica)
    assert (here.tip(), here._replica.refs.tags) == (there.tip(), there._replica.refs.tags)
    assert pack_bytes(here._replica.store) == pytest.approx(pack_bytes(there._replica.store), 0.001)
    assert_whole([here])


def test_a_clone_can_be_cloned_without_a_gc() -> None:
    team, there = busy(2)
    there.delete_tag("v1")
    here = team.joins()
    here.sync(there)
    assert not is_walked(here)


def test_newer_commits_are_walked_until_a_gc_which_leaves_the_large_pack() -> None:
    team, there = busy()
    (large,) = there._replica.store.packs
    before = sum(map(len, blocks_of(there, shared(there))))
    team.commit(
        0, {"text": there.read("main", "text") + b"more", "moved": there.read("main", "d/0/x")}
    )
    assert is_walked(there)
    assert sum(map(len, blocks_of(there, shared(there)))) < before + 1000
    assert there.gc().packs_after == 2
    assert large in there._replica.store.packs
    assert not is_walked(there)
    packs = set(there._replica.store.packs)
    there.gc()
    assert set(there._replica.store.packs) == packs


def amended(ada: Repository, root: Path) -> None:
    commit(ada, {"key": SECRET})
    write(root, {"key": "removed"})
    ada.commit("no key", amend=True, author=ADA)


def stashed(ada: Repository, root: Path) -> None:
    write(root, {"a": SECRET})
    ada.stash()


def saved(ada: Repository, root: Path) -> None:
    write(root, {"a": SECRET})
    ada.restore(["a"])


def on_a_private_branch(ada: Repository, _: Path) -> None:
    ada.create_branch("topic")
    ada.switch("topic")
    commit(ada, {"key": SECRET})
    ada.tag("tagged", message="the tag is held back, too")
    ada.switch("main")


def amended_after_gc(ada: Repository, root: Path) -> None:
    commit(ada, {"key": SECRET})
    ada.gc()
    write(root, {"key": "removed"})
    ada.commit("no key", amend=True, author=ADA)


def deleted_after_gc(ada: Repository, root: Path) -> None:
    on_a_private_branch(ada, root)
    ada.delete_tag("tagged")
    ada.share_branch("topic")
    ada.gc()
    ada.delete_branch("topic", force=True)


def private_again_after_gc(ada: Repository, root: Path) -> None:
    deleted_after_gc(ada, root)
    for number, oid in enumerate(ada._replica.refs.branch("topic").deleted):
        ada.create_branch(f"mine-{number}", oid)


@pytest.mark.parametrize(
    "hide",
    [
        amended,
        stashed,
        saved,
        on_a_private_branch,
        amended_after_gc,
        deleted_after_gc,
        private_again_after_gc,
    ],
)
def test_what_no_shared_branch_reaches_stays_here(
    tmp_path: Path, hide: Callable[[Repository, Path], None]
) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    hide(ada, tmp_path / "ada")
    if not hide.__name__.endswith("after_gc"):
        ada.gc()
    for name in ("first", "second"):
        assert has_bytes(ada, SECRET)
        clone = Repository.clone(tmp_path / "ada", tmp_path / name, bare=True)
        assert clone.tip() == ada.tip()
        assert not has_bytes(clone, SECRET)
        ada.gc()
        assert not is_walked(ada)


def test_gc_takes_in_a_branch_that_was_private_at_the_last_one(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    on_a_private_branch(ada, tmp_path / "ada")
    ada.gc()
    ada.share_branch("topic")
    assert is_walked(ada)
    ada.gc()
    assert not is_walked(ada)


@pytest.mark.parametrize("seed", range(4))
def test_a_client_gets_exactly_what_its_branches_reach(seed: int) -> None:
    """As with a restricted token: whichever heads it sees, after any commits, merges and gcs."""
    rng, team = random.Random(seed), Team(2)
    there, other = team.replicas
    commits = [team.commit(0, {f"{number}": b"%d" % number for number in range(30)})]
    other.sync(there)
    for number in range(12):
        path = f"{rng.choice('ab')}/{rng.choice('xy')}"
        commits.append(
            team.commit(rng.randrange(2), {path: b"%d\n" % number, "again": b"%d" % (number % 3)})
        )
        if rng.random() < 0.4:
            there.sync(other)
        known = [*filter(there._replica.store.has, commits)]
        if rng.random() < 0.3:
            there.create_branch(f"topic-{number}", rng.choice(known))
        if rng.random() < 0.5:
            there.gc(prune=rng.random() < 0.2)
            assert not is_walked(there)
        for wants in (shared(there), rng.sample(known, min(2, len(known)))):
            assert_sends_exactly(there, wants, blocks_of(there, wants))


def test_commits_are_in_order_whatever_their_clocks_say() -> None:
    team = Team(1)
    there, head = team.replicas[0], team.commit(0, {"a": b"1"})
    replica = there._replica
    first = replica.store.commit(head)
    for number in range(3):  # each takes a block
        (head,) = put_all(
            replica.store, [replace(first, parents=(head,), message=str(number) * 200_000)]
        )
    with replica.transaction("commit") as tx:
        tx.commit(with_heads(replica, tx.refs, "main", [head]), "commit")
    there.gc()
    assert not is_walked(there)


def with_secret() -> tuple[Team, Repository]:
    team = Team(1)
    team.commit(0, {"key": SECRET})
    team.commit(0, {"key": b"removed"})
    team.replicas[0].gc()
    return team, team.replicas[0]


def test_erased_content_stays_here_even_if_the_erasure_was_killed() -> None:
    team, there = with_secret()
    store = there._replica.store
    ((key, _),) = store.packs.items()
    pack = store.backend.read(key) or b""
    make_absent(there, SECRET)
    store.backend.swap(key, expected=None, new=pack)
    for _ in range(2):
        store.refresh()
        here = team.joins()
        run_session(here._replica, there._replica)
        assert here._replica.store.is_stub(oid_of_blob(SECRET))
        assert not has_bytes(here, SECRET)
        erase_blobs(store)
        there.gc()
        assert not is_walked(there)


def test_a_stub_is_not_sent_in_place_of_content_that_came_later() -> None:
    team, there = with_secret()
    make_absent(there, SECRET)
    there.gc()
    overwrite(there._replica.backend, ERASED_KEY, b"")  # as if the stub had come by a sync
    there._replica.store.refresh()
    put_all(there._replica.store, [SECRET])
    here = team.joins()
    here.sync(there)
    assert has_bytes(here, SECRET)


def flip_bit(there: Repository, position: int) -> PackReader:
    """Damage a byte of the only pack, and return the pack."""
    store = there._replica.store
    (key,) = store.packs
    pack = bytearray(store.backend.read(key) or b"")
    pack[position] ^= 1
    store.backend.delete(key)
    store.refresh()
    store.backend.swap(key, expected=None, new=bytes(pack))
    store.refresh()
    store.block_cache = BlockCache()
    return store.packs[key]


def test_a_flipped_bit_does_not_move_the_end_of_a_closure() -> None:
    _, there = with_secret()
    pack = flip_bit(there, -FOOTER.size - 3 * 32 - 1)
    assert pack.index.closure.end > pack.size
    assert closures_within(there._replica.store, there._replica.history, shared(there)) == []


def test_healthy_branches_are_cloned_although_a_block_is_damaged() -> None:
    team = Team(1)
    there, head = team.replicas[0], team.commit(0, {"a": b"1"})
    there.create_branch("healthy")
    there.share_branch("healthy")
    team.commit(0, {"b": SECRET})
    team.commit(0, {"b": b"2"})
    there.gc()
    flip_bit(there, there._replica.store.record(oid_of_blob(SECRET))[0].block + BLOCK.size + 20)
    here = team.joins()
    run_session(here._replica, there._replica)
    assert here._replica.refs.tips == {"healthy": head}


def test_a_thin_block_without_bases_is_stored_readably() -> None:
    here, record = Repository.in_memory()._replica, b"blob 4\0thin"
    with object_receiver(here) as receiver:
        receiver.add(thin_block(len(record), Bases(), compressed(record)))
        receiver.publish()
    assert here.store.blob(oid_of_blob(b"thin")) == b"thin"


def test_a_clone_goes_on_if_a_gc_removes_the_pack_meanwhile() -> None:
    _, there = busy(3)
    put_all(there._replica.store, [b"garbage"])

    def prune(_step: str, done: int, _total: int | None) -> None:
        if done > 1:
            there.gc(prune=True)

    there.delete_tag("v1")
    there.create_branch("topic", "main~1")  # so that the new pack has another name
    blocks = blocks_of(there, shared(there), prune)
    assert_sends_exactly(there, shared(there), blocks)


@pytest.mark.parametrize("is_new", [False, True], ids=["sync", "clone"])
def test_many_versions_take_little_on_the_wire_and_on_disk(is_new: bool) -> None:
    team, rng = Team(2), random.Random(1)
    there, here = team.replicas
    texts = {name: bytearray(rng.randbytes(70_000)) for name in "abc"}
    for number in range(20):
        for text in texts.values():
            text[rng.randrange(len(text))] ^= 1
        team.commit(0, {name: bytes(text) for name, text in texts.items()})
        if number == 0 and not is_new:
            here.sync(there)
    assert run_session(team.joins()._replica, there._replica).received < 250_000
    here.sync(there)
    assert pack_bytes(here._replica.store) < 3 * there.gc().bytes_after
    assert_whole([here])
