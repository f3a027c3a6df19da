"""In a bucket, a `request` counts once, even if its attempts overlap, or one of them dies.

A claim doesn't hold the commit itself, because an older `filter` wouldn't remove that content.
"""

import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier
from typing import Any

import pytest

from pyvcs import Commit, Repository, Saved
from pyvcs.api.repository import replica_of
from pyvcs.errors import ConnectionLost, Refused, WouldConflict
from pyvcs.replica import Replica, wall_clock_ms
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.remote import ABANDONED_SECONDS, StorageRemote
from pyvcs.sync.sync import SyncPolicy, sync
from support.people import ADA
from support.real_release import RELEASES, unpack_release, with_release
from support.replication.machines import Machines
from support.replication.moto_service import moto_bucket
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.slow


class Shop:
    """A bucket with an order, whose payments add up, and two machines that use it."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.bucket = moto_bucket()
        self.machines = Machines(folder, monkeypatch, self.bucket.address())
        self.seen = self.create()
        self.one, self.two = self.open("one"), self.open("two")

    def create(self) -> Commit:
        self.machines.use("one")
        store = Repository.init(self.machines.address)
        store.set_rules("*.json", {"/paid": "counter"}, author=ADA)
        return store.save({"a.json": {"paid": 0, "to": "?"}}, "new", author=ADA).merged

    def open(self, machine: str) -> Repository:
        return Repository(self.machines.open(machine))

    def pay(self, store: Repository, request: str = "1", to: str = "?", **options: Any) -> Saved:
        files = {"a.json": {"paid": 50, "to": to}}
        return store.save(files, "pay", onto=self.seen, request=request, author=ADA, **options)

    def pay_and_die(self, **options: Any) -> None:
        """Let the first machine fail after its claim, and before it moves the branch."""

        def push(*_arguments: object) -> None:
            raise ConnectionLost("the machine is gone")

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(StorageRemote, "push", push)
            with pytest.raises(ConnectionLost):
                self.pay(self.one, **options)

    def order(self) -> Any:
        """Return the order as a new machine reads it."""
        store = self.open("reader")
        assert (store.conflicts(), store.fsck()) == ([], [])
        order = store.read_json("a.json")
        self.machines.wipe("reader")
        return order

    def claims(self) -> list[str]:
        return list(self.machines.storage.list("requests"))


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Shop:
    return Shop(tmp_path, monkeypatch)


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_attempts_that_overlap_on_two_machines_count_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, *, is_encrypted: bool
) -> None:
    if is_encrypted:
        monkeypatch.setenv("PYVCS_KEY", new_key())
    shop = Shop(tmp_path, monkeypatch)
    faster: list[Saved] = []
    slower = shop.pay(shop.one, check=lambda _: faster.append(shop.pay(shop.two)))
    assert [slower] == faster
    assert shop.order()["paid"] == 50


def test_different_requests_that_overlap_both_count(shop: Shop) -> None:
    shop.pay(shop.one, "1", check=lambda _: shop.pay(shop.two, "2"))
    assert shop.order()["paid"] == 100


def test_machines_that_race_for_each_request_count_it_once(shop: Shop) -> None:
    """Law: In a bucket with conditional writes, a save with a `request` counts once, even if its
    attempts overlap on different machines.
    """
    stores = [shop.one, shop.two, shop.open("three")]
    start = Barrier(len(stores), timeout=60)

    def pay_all(store: Repository) -> list[str]:
        commits = []
        for request in "abcd":
            start.wait()
            commits.append(shop.pay(store, request).ours.id)
        return commits

    with ThreadPoolExecutor(len(stores)) as pool:
        first, *others = pool.map(pay_all, stores)
    assert others == [first, first]
    assert shop.order()["paid"] == 200


@pytest.mark.parametrize("others", ["", "2", "23"])
@pytest.mark.parametrize("machine", ["one", "two"])
def test_a_retry_completes_an_attempt_that_died_after_its_claim(
    shop: Shop, machine: str, others: str
) -> None:
    for request in others[1:]:
        shop.pay(shop.two, request)
    shop.pay_and_die()
    for request in others[:1]:
        shop.pay(shop.two, request)
    assert shop.order()["paid"] == 50 * len(others)
    store = shop.open(machine)
    saved = shop.pay(store)
    assert saved.merged == store.lookup()
    assert saved.ours.parents == (shop.seen.id,)
    assert shop.pay(shop.open("three")).ours == saved.ours
    assert shop.order()["paid"] == 50 * (len(others) + 1)
    assert [commit.message for commit in store.log()].count("pay") == len(others) + 1


@pytest.mark.parametrize("has_chosen_before", [False, True])
def test_the_choices_of_a_retry_count_after_an_attempt_has_died(
    shop: Shop, *, has_chosen_before: bool
) -> None:
    options: dict[str, Any] = {"to": "Mill Lane", "on_conflict": "raise"}
    if not has_chosen_before:
        shop.pay_and_die(**options)
    shop.pay(shop.two, "2", to="The Quay")
    with pytest.raises(WouldConflict) as refusal:
        shop.pay(shop.two, **options)
    options["choices"] = {each.fingerprint: "theirs" for each in refusal.value.conflicts}
    if has_chosen_before:
        shop.pay_and_die(**options)
        shop.two.save({"news": b""}, "news", author=ADA)
    for _ in range(2):
        shop.pay(shop.two, **options)
    assert shop.order() == {"paid": 100, "to": "The Quay"}


def test_an_attempt_that_its_check_refuses_leaves_nothing_in_the_bucket(shop: Shop) -> None:
    before = shop.machines.stored()
    with pytest.raises(Refused):
        shop.pay(shop.one, to="nowhere", check=lambda _: False)
    assert shop.machines.stored() == before
    shop.pay(shop.two, to="Mill Lane")
    assert shop.order() == {"paid": 50, "to": "Mill Lane"}


def test_a_claim_brings_back_nothing_of_a_deleted_branch(shop: Shop) -> None:
    shop.one.create_branch("draft")
    shop.pay(shop.one, to="a secret", branch="draft")
    shop.one.delete_branch("draft", force=True)
    shop.one.create_branch("draft")
    shop.pay(shop.one, branch="draft", check=lambda _: shop.pay(shop.two, branch="draft"))
    assert shop.open("three").read_json("a.json", at="draft") == {"paid": 50, "to": "?"}


def test_a_claim_brings_back_nothing_of_a_deleted_repository(shop: Shop) -> None:
    shop.pay(shop.one, to="a secret")
    shop.machines.storage.delete(shop.machines.stored().keys() - shop.claims())
    shop.seen = shop.create()
    shop.pay(shop.open("one"))
    assert shop.order() == {"paid": 50, "to": "?"}


def test_a_filter_removes_the_claims_and_what_a_dead_attempt_has_uploaded(
    shop: Shop, tmp_path: Path
) -> None:
    shop.pay(shop.two, "2", to="hunter2")
    shop.pay_and_die(to="hunter2")
    admin = Terminal.init(tmp_path / "admin")
    admin.run("sync", shop.machines.address)
    admin.run("filter", "a.json", "--yes", "--replace", shop.machines.address)
    assert shop.claims() == []
    store = replica_of(shop.open("three"))
    assert store.refs.tips
    assert not any(b"hunter2" in store.store.canonical(oid) for oid, _ in store.store.oids())


@pytest.mark.git
def test_an_earlier_release_on_the_same_bucket_ends_with_the_same_commits(
    shop: Shop, tmp_path: Path
) -> None:
    shop.pay(shop.one, "1", check=lambda _: shop.pay(shop.two, "1"))
    shop.pay_and_die(request="2")
    old = with_release(Terminal(tmp_path / "old"), unpack_release(RELEASES[-1], tmp_path / "code"))
    old.run_process("clone", shop.machines.address, ".")
    assert json.loads((old.folder / "a.json").read_bytes())["paid"] == 50
    old.run_process("sync", "--repack")
    saved = shop.pay(shop.two, "2")
    old.run_process("sync")
    old.run_process("fsck", shop.machines.address)
    assert old.run_process("rev-parse", "HEAD").out.strip() == saved.merged.id
    assert shop.order()["paid"] == 100


def test_a_repack_deletes_old_claims_and_their_requests_still_count_once(shop: Shop) -> None:
    first = shop.pay(shop.one)
    address, policy = shop.machines.address, SyncPolicy(repack=True)
    sync(Replica.in_memory(), address, policy)
    assert len(shop.claims()) == 1
    later_ms = wall_clock_ms() + 2_000 * ABANDONED_SECONDS
    sync(Replica.in_memory(now_ms=lambda: later_ms), address, policy)
    assert shop.claims() == []
    assert shop.pay(shop.two) == first


def test_a_request_takes_three_writes_also_without_conditional_ones(shop: Shop) -> None:
    for has_conditional_writes, requests in ((True, "12"), (False, "34")):
        shop.bucket.has_conditional_writes = has_conditional_writes
        for request in requests:
            shop.bucket.requests.clear()
            shop.pay(shop.one, request)
        assert [method for method, _ in shop.bucket.requests].count("PUT") == 3
    shop.pay(shop.two, "4")
    assert shop.order()["paid"] == 200
