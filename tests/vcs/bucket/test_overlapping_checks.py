"""In a bucket, changes that overlap on different machines can't pass a check that only one may."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Barrier
from typing import Any

import pytest

from pyvcs import Commit, Repository, Saved
from pyvcs.api.repository import replica_of
from pyvcs.errors import (
    ConnectionLost,
    FailedCheck,
    Locked,
    NothingToCommit,
    Refused,
    WouldConflict,
)
from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.browse import conflicts
from pyvcs.ext.server.browse.restore import restore
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.sync.peer.push_rules import Rights
from pyvcs.sync.storage.remote import StorageRemote
from support.people import ADA
from support.replication.machines import Machines
from support.replication.moto_service import moto_bucket

pytestmark = pytest.mark.slow


class Hall:
    """A bucket with a counter of seats, and two machines that use it."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self._monkeypatch = monkeypatch
        self.machines = Machines(folder, monkeypatch, moto_bucket().address())
        self.machines.use("one")
        self.one = Repository.init(self.machines.address)
        self.one.set_rules("*.json", {"/taken": "counter"}, author=ADA)
        self.seen = self.one.save({"a.json": {"taken": 0, "by": "?"}}, "new", author=ADA).merged
        self.two = self.open("two")

    def open(self, machine: str) -> Repository:
        return Repository(self.machines.open(machine))

    def book(self, store: Repository, by: str = "?", **options: Any) -> Saved:
        files = {"a.json": {"taken": 1, "by": by}}
        return store.save(files, "book", onto=self.seen, author=ADA, **options)

    def book_one_of(self, seats: int, store: Repository, **options: Any) -> Saved:
        def has_room(new: Commit) -> bool:
            return bool(store.read_json("a.json", at=new)["taken"] <= seats)

        return self.book(store, check=has_room, **options)

    def overtake(self, action: Callable[[], object]) -> None:
        """Run an action just before the next upload, when that machine has made its decision."""
        patch = self._monkeypatch.setattr
        originals = {name: getattr(StorageRemote, name) for name in ("push", "upload")}

        def delayed(name: str) -> Callable[..., object]:
            def write(*arguments: Any) -> object:
                for each, original in originals.items():
                    patch(StorageRemote, each, original)
                action()
                return originals[name](*arguments)

            return write

        for name in originals:
            patch(StorageRemote, name, delayed(name))

    def taken(self) -> int:
        reader = self.open("reader")
        assert reader.conflicts() == []
        return int(reader.read_json("a.json")["taken"])


@pytest.fixture
def hall(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hall:
    return Hall(tmp_path, monkeypatch)


@pytest.mark.parametrize("request_id", [None, "1"])
@pytest.mark.parametrize("has_news", [False, True])
def test_only_one_machine_books_the_last_seat(
    hall: Hall, request_id: str | None, *, has_news: bool
) -> None:
    def book_first() -> None:
        if has_news:  # Now the machines see different tips.
            hall.two.save({"news": b""}, "news", author=ADA)
        hall.book_one_of(1, hall.two)

    hall.overtake(book_first)
    with pytest.raises(Refused, match="your check"):
        hall.book_one_of(1, hall.one, request=request_id)
    assert hall.taken() == 1


@pytest.mark.parametrize("request_id", [None, "1"])
def test_a_save_that_was_overtaken_counts_once_and_is_no_retry(
    hall: Hall, request_id: str | None
) -> None:
    hall.overtake(lambda: hall.book_one_of(2, hall.two))
    saved = hall.book_one_of(2, hall.one, request=request_id)
    assert (saved.is_retry, saved.merged, hall.taken()) == (False, hall.one.lookup(), 2)
    assert saved.ours.parents == (hall.seen.id,)


def test_an_overlapping_edit_of_one_value_raises_and_can_be_answered(hall: Hall) -> None:
    hall.overtake(lambda: hall.book(hall.two, "Bob", on_conflict="raise"))
    with pytest.raises(WouldConflict) as refusal:
        hall.book(hall.one, "Ann", on_conflict="raise", request="1")
    assert hall.taken() == 1
    choices = {each.fingerprint: "ours" for each in refusal.value.conflicts}
    saved = hall.book(hall.one, "Ann", on_conflict="raise", request="1", choices=choices)
    assert (hall.taken(), hall.one.read_json("a.json")["by"]) == (2, "Ann")
    assert not saved.is_retry


def test_machines_that_race_book_no_more_seats_than_there_are(hall: Hall) -> None:
    """Law: In a bucket with conditional writes, reverts and saves with `check` or
    `on_conflict="raise"` take turns. Each sees those that succeeded before it, on any machine.
    """
    stores = [hall.one, hall.two, hall.open("three")]
    start = Barrier(len(stores), timeout=120)

    def book_twice(store: Repository) -> int:
        booked = 0
        for _ in range(2):
            start.wait()
            try:
                hall.book_one_of(4, store)
            except Refused, Locked:
                continue
            booked += 1
        return booked

    with ThreadPoolExecutor(len(stores)) as pool:
        assert 2 <= sum(pool.map(book_twice, stores)) == hall.taken() <= 4


def test_nobody_waits_for_a_machine_that_died_in_its_turn(hall: Hall) -> None:
    def push(*_arguments: object) -> None:
        raise ConnectionLost("the machine is gone")

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(StorageRemote, "push", push)
        with pytest.raises(ConnectionLost):
            hall.book_one_of(2, hall.one)
    hall.book_one_of(2, hall.two)
    assert hall.taken() == 2


def test_a_turn_brings_back_nothing_of_a_deleted_branch(hall: Hall) -> None:
    for name in ("a secret", "Ann"):
        hall.one.create_branch("draft")
        hall.book(hall.one, name, branch="draft", on_conflict="raise")
        assert hall.one.read_json("a.json", at="draft") == {"taken": 1, "by": name}
        hall.one.delete_branch("draft", force=True)


def test_of_two_overlapping_reverts_the_second_has_nothing_to_do(hall: Hall) -> None:
    booking = hall.book(hall.one).merged
    hall.overtake(lambda: hall.two.revert(booking.rev, author=ADA))
    with pytest.raises(NothingToCommit):
        hall.one.revert(booking, author=ADA)
    assert hall.taken() == 0


def documents(store: Repository) -> Documents:
    replica = replica_of(store)
    replica.makes_server_merges = True
    return Documents(DocumentReader(replica), Rights(), "ada")


def test_a_restore_that_two_servers_have_begun_counts_once(hall: Hall) -> None:
    hall.book(hall.one)
    request: Any = {"id": "1", "branch": "main", "path": "a.json", "rev": hall.seen.rev}
    faster = []
    hall.overtake(lambda: faster.append(restore(documents(hall.two), request)))
    assert [restore(documents(hall.one), request)] == faster
    assert hall.taken() == 0


def test_a_resolution_that_two_servers_have_begun_makes_one_commit(hall: Hall) -> None:
    for name in ("Ann", "Bob"):
        hall.book(hall.one, name)
    [conflict] = hall.one.conflicts()
    request: Any = {
        "id": "1",
        "branch": "main",
        "fingerprint": conflict.fingerprint,
        "take": "base",
    }
    faster = []
    hall.overtake(lambda: faster.append(conflicts.resolve(documents(hall.two), request)))
    assert [conflicts.resolve(documents(hall.one), request)] == faster
    assert hall.taken() == 2


def test_a_restore_counts_once_however_late_it_is_repeated() -> None:
    store = Repository.in_memory()
    first = store.save({"a.json": [0]}, "new", author=ADA).merged
    store.save({"a.json": [1]}, "edit", onto=first, author=ADA)
    request: Any = {"id": "1", "branch": "main", "path": "a.json", "rev": first.rev}
    response = restore(documents(store), request)
    for number in range(1, 202):
        store.save({"a.json": [number]}, "edit", onto="main", author=ADA)
    assert restore(documents(store), request) == response
    assert store.read_json("a.json") == [201]


def test_two_servers_cannot_both_save_a_unique_value(hall: Hall) -> None:
    hall.one.set_rules("rooms.json", {"": {"unique": "room"}}, author=ADA)
    seen = hall.one.save({"rooms.json": {}}, "open", author=ADA).merged

    def book(store: Repository, name: str) -> None:
        add = {"op": "add", "path": f"/{name}", "value": {"room": 1}}
        body: Any = {"id": name, "rev": seen.rev, "ops": [add]}
        request = EditRequest(documents(store), b"rooms.json", body)
        [response] = edit_together(request.documents.reader, [request])
        assert isinstance(response, dict), response

    assert hall.two.is_ancestor(seen, "main")
    hall.overtake(lambda: book(hall.two, "bob"))
    with pytest.raises(FailedCheck):
        book(hall.one, "ann")
    book(hall.one, "bob")  # The page has lost the response, and tries the other server.
    assert hall.open("reader").read_json("rooms.json") == {"bob": {"room": 1}}
