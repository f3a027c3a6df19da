"""The workers of a web app save payments at the same time, retry them, and are killed.

Each save adds to a counter and appends a record. A worker writes into its journal what it is about
to send, and sends that again after a crash. This file is also the program of the workers.
"""

import json
import os
import random
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Commit, Identity, Repository, Saved
from pyvcs.api.repository import replica_of
from pyvcs.errors import Locked

WORKERS = ("ann", "bob", "cid", "dee")
KEEP_THEIR_COPY = ("ann", "bob")
SAVES = 40
PATH = "order.json"


class Worker:
    """A process that saves its payments, and goes on where its journal ends."""

    def __init__(self, folder: Path, name: str) -> None:
        self.name = name
        self.store = Repository.open(folder / "store")
        self.journal = folder / f"{name}.jsonl"
        self.random = random.Random(f"{name} {len(read_journal(self.journal))}")

    def work(self) -> None:
        entries = read_journal(self.journal)
        sent = {entry["request"]: entry["onto"] for entry in entries if "onto" in entry}
        done = {entry["request"] for entry in entries if "confirmed" in entry}
        seen, own_copy = [], None
        for request in (f"{self.name} {number}" for number in range(SAVES)):
            if request in done:
                continue
            seen.append(self.store.lookup().rev)
            onto = sent.get(request) or own_copy or self.random.choice(seen[-3:])
            self.note(request=request, onto=onto)
            saved = self.pay(request, onto)
            self.may_die("before the response")
            # A double click sends the same version again; a handler may also read a newer one.
            again = self.pay(request, self.random.choice([onto, self.store.lookup().rev]))
            assert again.merged == saved.merged
            self.note(request=request, confirmed=saved.merged.id)
            own_copy = saved.ours.rev if self.name in KEEP_THEIR_COPY else None

    def pay(self, request: str, onto: str) -> Saved:
        order = self.store.read_json(PATH, at=onto)
        order["paid"] += 50
        order["payments"].append({"id": request})
        while True:
            with suppress(Locked):
                return self.store.save(
                    {PATH: order},
                    request,
                    onto=onto,
                    request=request,
                    on_conflict="raise",
                    check=lambda _: self.may_die("holding the lock"),
                    author=Identity(self.name, ""),
                )

    def may_die(self, when: str) -> None:
        if self.random.random() < 0.03:
            self.note(died=when)
            os.kill(os.getpid(), signal.SIGKILL)

    def note(self, **entry: str) -> None:
        with self.journal.open("a") as journal:
            journal.write(json.dumps(entry) + "\n")
        os.write(sys.stdout.fileno(), b"\n")  # tells the test that it may kill us now


def read_journal(path: Path) -> list[Any]:
    return list(map(json.loads, path.read_text().splitlines())) if path.exists() else []


def run_worker(folder: Path, name: str) -> None:
    """Start a worker until it finishes. Kill it in mid-work, wherever it is after some notes."""
    rng = random.Random(name)
    command = [sys.executable, "-P", __file__, str(folder), name]
    while True:
        with subprocess.Popen(command, stdout=subprocess.PIPE) as worker:
            assert worker.stdout is not None
            if all(worker.stdout.readline() for _ in range(rng.randrange(5, 30))):
                with suppress(subprocess.TimeoutExpired):
                    worker.wait(rng.random() / 20)
                worker.kill()
        if worker.returncode != -signal.SIGKILL:
            assert worker.returncode == 0
            return


def payments_in(store: Repository, version: Commit) -> list[str]:
    return [payment["id"] for payment in store.read_json(PATH, at=version)["payments"]]


@pytest.mark.slow
def test_each_confirmed_save_counts_once_and_each_listed_version_was_the_tip(
    tmp_path: Path,
) -> None:
    """Law: If a program repeats a save with the same `request` on a replica that its first attempt
    has reached, the save has no further effect, even after a crash. Different requests all count.
    """
    store, owner = Repository.init(tmp_path / "store", bare=True), Identity("Ada", "")
    store.set_rules(PATH, {"/paid": "counter"}, author=owner)
    first = store.save({PATH: {"paid": 0, "payments": []}}, "new order", author=owner).merged
    with ThreadPoolExecutor(len(WORKERS)) as threads:
        list(threads.map(lambda name: run_worker(tmp_path, name), WORKERS))

    entries = [entry for name in WORKERS for entry in read_journal(tmp_path / f"{name}.jsonl")]
    confirmed = {entry["request"]: entry["confirmed"] for entry in entries if "confirmed" in entry}
    assert len(confirmed) == len(WORKERS) * SAVES
    assert store.read_json(PATH)["paid"] == 50 * len(confirmed)
    assert sorted(payments_in(store, store.lookup())) == sorted(confirmed)

    log = list(store.log(since=first))
    assert log == list(store.log(PATH, since=first))
    assert sorted(commit.id for commit in log) == sorted(confirmed.values())
    refs = replica_of(store).ref_store
    operations = range(1, refs.read().operation + 1)
    assert {commit.id for commit in log} <= {
        str(refs.state_after(operation).current_tip) for operation in operations
    }
    for newer, older in pairwise(payments_in(store, commit) for commit in log):
        assert [payment for payment in newer if payment in older] == older
    assert any(len(commit.parents) == 2 for commit in log), "no saves have overlapped"
    assert (store.conflicts(), store.fsck()) == ([], [])


if __name__ == "__main__":
    Worker(Path(sys.argv[1]), sys.argv[2]).work()
