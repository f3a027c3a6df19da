"""Syncs through object storage: requests, bytes and times, by the length of the history; and
pushes a second, by the number of writers.

It needs a service, whose address is in PYVCS_TEST_STORAGE. The README in this folder says how to
start one. `up` and `down` are KiB of files, without listings.
"""

from __future__ import annotations

import os
import random
import tempfile
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from multiprocessing import get_context
from pathlib import Path
from statistics import mean, median
from threading import Barrier, Lock
from time import perf_counter
from typing import Any

import obstore
from histories import ADA, Edits, History, path_of
from timing import QUICK

from pyvcs.find_replica import find_replica
from pyvcs.operations.commit_changes import commit_changes
from pyvcs.queries.branches import tip
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.storages.bucket_storage import connect
from pyvcs.sync.sync import sync

OLD = (
    (100,)
    if QUICK
    else tuple(map(int, os.environ.get("BENCH_COMMITS", "1000 10000 100000").split()))
)
NEW = {1: 3, 10: 2} if QUICK else {1: 30, 10: 10, 1000: 3}
"""How many times so many new commits are synced."""

AT_A_TIME = 5_000
FILES = 200
FILE_MIB = 1 if QUICK else 8
SECONDS = 1 if QUICK else 10


class Counter:
    """Counts the requests of this process, and their bytes."""

    def __init__(self) -> None:
        self.requests = self.up = self.down = 0
        self._lock = Lock()
        for name in ("get", "put", "list_with_delimiter", "delete"):
            setattr(obstore, name, self._counted(name, getattr(obstore, name)))

    def _counted(self, name: str, call: Callable[..., Any]) -> Callable[..., Any]:
        def counted(*arguments: Any, **options: Any) -> Any:
            with self._lock:
                self.requests += 1
                self.up += len(arguments[2]) if name == "put" else 0
            result = call(*arguments, **options)
            with self._lock:
                self.down += result.meta["size"] if name == "get" else 0
            return result

        return counted


class Row:
    """Several runs of the same sync."""

    def __init__(self, counter: Counter, old: int, name: str) -> None:
        self._counter = counter
        self._name = f"{old:8,}  {name:22}"
        self._runs: list[tuple[int, int, int, float]] = []

    def run(self, sync: Callable[[], object]) -> None:
        """Run it once."""
        counter = self._counter
        before = counter.requests, counter.up, counter.down
        started = perf_counter()
        sync()
        seconds = perf_counter() - started
        requests, up, down = (
            now - then
            for now, then in zip((counter.requests, counter.up, counter.down), before, strict=True)
        )
        self._runs.append((requests, up, down, seconds))

    def print(self) -> None:
        """Print the mean of the requests, the median of the bytes, and the times."""
        requests, up, down, seconds = zip(*self._runs, strict=True)
        slow = sorted(seconds)[int(0.99 * len(seconds))]
        print(
            f"{self._name} {len(seconds):4} {mean(requests):8.1f} {median(up) / 1024:10,.1f}"
            f" {median(down) / 1024:10,.1f} {median(seconds) * 1000:9,.0f} {slow * 1000:9,.0f}",
            flush=True,
        )


def measure(counter: Counter, root: Path, old: int, address: str) -> None:
    """Measure syncs on top of `old` commits."""
    history = History(root, Edits(FILES))
    for done in range(0, old, AT_A_TIME):
        history.grow(min(AT_A_TIME, old - done))
    ours = history.ours
    first = Row(counter, old, "first push")
    first.run(lambda: sync(ours, address))
    first.print()
    cloned = Row(counter, old, "clone")
    cloned.run(lambda: clone(address, os.fspath(root / "clone"), bare=True))
    cloned.print()
    read_one_file(counter, root, old, address, "/".join(path_of(0)))
    other = Replica.open(os.fspath(root / "clone"))
    idle = Row(counter, old, "idle")
    for _ in range(30):
        idle.run(lambda: sync(ours, address))
    idle.print()
    for new, times in NEW.items():
        push, pull = (Row(counter, old, f"{way} {new:,} new") for way in ("push", "pull"))
        for _ in range(times):
            history.grow(new)
            push.run(lambda: sync(ours, address))
            pull.run(lambda: sync(other, address))
        push.print()
        pull.print()
    assert tip(other) == tip(ours)


def read_one_file(counter: Counter, root: Path, old: int, address: str, path: str) -> None:
    """Measure how a program reads one file if it has no cache yet."""
    reading = Row(counter, old, "read one file")
    for number in range(3):
        os.environ["XDG_CACHE_HOME"] = os.fspath(root / f"cache{number}")
        reading.run(lambda: read_file(find_replica(address), "HEAD", path))
    reading.print()


def measure_files(counter: Counter, root: Path, address: str) -> None:
    """Compare a sync of new large files with a plain upload of as many bytes."""
    ours = Replica.init(os.fspath(root / "files"), bare=True)
    rng = random.Random(1)
    syncing, plain = (Row(counter, 0, f"{way} {FILE_MIB * 4} MiB") for way in ("push", "upload"))
    for run in range(5):
        files: dict[str, bytes | None] = {
            f"{run}/{number}": rng.randbytes(FILE_MIB << 20) for number in range(4)
        }
        commit_changes(ours, "new files", files, author=ADA)
        syncing.run(lambda: sync(ours, address))
        content = rng.randbytes(FILE_MIB << 22)
        plain.run(partial(obstore.put, connect(address)[0], f"plain/{run}", content))
    syncing.print()
    plain.print()
    read_one_file(counter, root, 0, address, "0/0")


def push_for_a_while(address: str, start: Barrier, writer: int) -> float:
    """Commit and sync on the one branch again and again; return the pushes a second."""
    ours = Replica.in_memory()
    sync(ours, address)
    start.wait()
    started, pushes = perf_counter(), 0
    while perf_counter() < started + SECONDS:
        pushes += 1
        commit_changes(ours, "edit", {str(writer): b"%d" % pushes}, author=ADA)
        sync(ours, address)
    return pushes / (perf_counter() - started)


def measure_writers(address: str, writers: int) -> None:
    """Measure how many pushes a second some processes make together."""
    first = Replica.in_memory()
    commit_changes(first, "first", {"first": b""}, author=ADA)
    sync(first, address)
    context = get_context("spawn")  # the threads of obstore don't survive a fork
    with context.Manager() as manager, ProcessPoolExecutor(writers, context) as pool:
        work = partial(push_for_a_while, address, manager.Barrier(writers))
        rate = sum(pool.map(work, range(writers)))
    print(f"{writers:8}  {'at once, on one branch':22} {rate:6.1f} pushes a second", flush=True)


def main() -> None:
    """Print the table."""
    place, _, query = os.environ.get("PYVCS_TEST_STORAGE", "").partition("?")
    if not place:
        print("skipped: no object storage; see benchmarks/README.md")
        return
    counter = Counter()
    names = ("runs", "requests", "up", "down", "median ms", "p99 ms")
    print(f"{'old':>8}  {'':22} {{:>4}} {{:>8}} {{:>10}} {{:>10}} {{:>9}} {{:>9}}".format(*names))
    for old in OLD:
        with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
            address = f"{place}/{os.path.basename(name)}?{query}"
            measure(counter, Path(name), old, address)
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
        measure_files(counter, Path(name), f"{place}/{os.path.basename(name)}?{query}")
    for writers in (1, 8):
        measure_writers(f"{place}/{os.urandom(8).hex()}?{query}", writers)


if __name__ == "__main__":
    main()
