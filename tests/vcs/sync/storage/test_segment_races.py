"""Writers race on one storage and are killed; a tool copies files late, in part, and out of order.

Writers are greenlets, and the seed decides which one runs after each request.
"""

import random
from collections import Counter
from collections.abc import Callable, Collection

import pytest
from greenlet import getcurrent, greenlet

from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import delete_branch, switch
from pyvcs.operations.tag import create_tag
from pyvcs.replica import Replica
from pyvcs.sync.storage import contents, remote
from pyvcs.sync.storage.base import FileInfo
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.sync.transfer.merge_refs import heads_of
from support.heads import commit_changes
from support.memory_storage import MemoryStorage
from support.replication.storage_remotes import clone_of, sync_with

Change = tuple[str, bytes | None]
"""A file with its new content, or None if it was deleted."""


@pytest.fixture(autouse=True)
def small_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a few small commits cause many packs and compactions."""
    monkeypatch.setattr(remote, "COMPACT_AT", (2, 5))
    monkeypatch.setattr(contents, "MAX_INLINE_BYTES", 700)
    monkeypatch.setattr(contents, "PACK_BYTES", 1500)


class Killed(BaseException):
    """Ends a writer between two steps."""


class SlowStorage(MemoryStorage):
    """Calls `step` during each request, and for each listed name. `log` has the changes."""

    def __init__(self, step: Callable[[], None] = lambda: None) -> None:
        super().__init__()
        self.step = step
        self.log: list[Change] = []

    def list(self, folder: str) -> dict[str, FileInfo]:
        found: dict[str, FileInfo] = {}
        while True:
            self.step()
            now, passed = super().list(folder), max(found, default="")
            name = min((name for name in now if name > passed), default=None)
            if name is None:
                return found
            found[name] = now[name]

    def get(self, name: str, *, limit: int) -> bytes | None:
        self.step()
        return super().get(name, limit=limit)

    def put(self, name: str, content: bytes) -> None:
        self.step()
        super().put(name, content)
        self.log.append((name, content))
        self.step()

    def delete(self, names: Collection[str]) -> None:
        for name in random.sample(sorted(names), len(names)):
            self.step()
            super().delete([name])
            self.log.append((name, None))


def work(repository: Replica, name: str) -> Oid:
    """Commit, and sometimes tag, or create or delete a branch. Return the commit."""
    oid = commit_changes(repository, name, {f"f{name}": name.encode()})
    if random.random() < 0.15:
        create_tag(repository, f"t{name}", oid, message=random.choice(["annotated", None]))
    if random.random() < 0.15:
        switch(repository, f"b{name}", create=True)
        commit_changes(repository, "side", {"side": name.encode()})
        switch(repository, "main")
    others = [each for each in repository.refs.live_branches() if each != "main"]
    if others and random.random() < 0.2:
        delete_branch(repository, random.choice(others), force=True)
    return oid


def commits_of(repository: Replica) -> set[Oid]:
    replica = repository
    return {*replica.history.missing(wants=replica.refs.branch("main").oids, haves=[])}


def copy_of(storage: MemoryStorage) -> MemoryStorage:
    copy = MemoryStorage()
    copy.files = dict(storage.files)
    return copy


def assert_built_on_lower_levels(storage: MemoryStorage) -> None:
    """Check the rule that keeps two compactions from deleting what the other builds on."""
    view = remote.StorageRemote(Replica.in_memory(), StorageFiles(storage))
    view.pull()
    inventory = view.inventory
    whole = [segment for segment in inventory.live() if inventory.is_whole(segment.name)]
    assert inventory.usable() == whole


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
def test_no_confirmed_commit_is_lost_when_writers_race_and_are_killed(seed: int) -> None:
    random.seed(seed)
    scheduler, seen = getcurrent(), Counter[str]()
    confirmed: set[Oid] = set()

    def step() -> None:
        scheduler.switch()
        seen["steps"] += 1
        if seen["steps"] % 150 == 0:
            raise Killed

    def write(number: int) -> None:
        repository = Replica.in_memory()
        for turn in range(5):
            if random.random() < 0.15:  # the machine is lost, with all that it could repair
                repository = Replica.in_memory()
            oid, before = work(repository, f"{number}-{turn}"), set(confirmed)
            try:
                sync_with(repository, storage, repack=random.random() < 0.1)
            except Killed:
                seen["kills"] += 1
            else:
                assert before <= commits_of(repository)
                confirmed.add(oid)

    storage = SlowStorage(step)
    writers = [greenlet(lambda number=number: write(number)) for number in range(8)]
    while writers := [each for each in writers if not each.dead]:
        chosen = random.choice(writers)
        for _ in range(random.choice([1, 1, 1, 5, 60])):
            if not chosen.dead:
                chosen.switch()
        if confirmed and random.random() < 0.02:
            assert confirmed <= commits_of(clone_of(copy_of(storage)))
            assert_built_on_lower_levels(copy_of(storage))
    assert confirmed <= commits_of(clone_of(copy_of(storage)))
    assert_built_on_lower_levels(copy_of(storage))
    assert seen["kills"]
    assert any(content is None for _, content in storage.log)


class Copy:
    """One machine's copy of a folder, and the changes of the others that are on their way."""

    def __init__(self) -> None:
        self.storage = SlowStorage()
        self.repository = Replica.in_memory()
        self.coming: list[Change] = []
        self._deleted: set[str] = set()

    def deliver(self, count: int, *, truncated: float) -> None:
        random.shuffle(self.coming)
        due, self.coming = self.coming[:count], self.coming[count:]
        for name, content in due:
            if content is None:
                self.storage.files.pop(name, None)
                self._deleted.add(name)
            elif name in self._deleted:
                if random.random() < 0.1:  # it comes back
                    self.storage.put(name, content)
            elif name != "format" and random.random() < truncated:
                self.storage.put(name, content[: random.randrange(len(content))])
                self.coming.append((name, content))
            else:
                self.storage.put(name, content)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(2))
def test_copies_agree_when_files_come_late_truncated_or_after_their_deletion(seed: int) -> None:
    random.seed(seed)
    copies, confirmed, notes = [Copy() for _ in range(4)], set(), list[str]()
    for copy in copies:
        sync_with(copy.repository, copy.storage)
    for turn in range(35):
        copy = random.choice(copies)
        copy.deliver(random.randrange(20), truncated=0.3)
        confirmed.add(work(copy.repository, str(turn)))
        copy.storage.log = []
        notes += sync_with(copy.repository, copy.storage, repack=random.random() < 0.05).notes
        for other in copies:
            other.coming += copy.storage.log if other is not copy else []
        if random.random() < 0.1:
            copy.repository = Replica.in_memory()
    for copy in copies:
        copy.deliver(len(copy.coming), truncated=0)
    clones = [clone_of(copy.storage) for copy in copies]  # no writer gets to repair anything
    assert len({frozenset(heads_of(each.refs)) for each in clones}) == 1
    assert confirmed <= commits_of(clones[0])
    assert notes
