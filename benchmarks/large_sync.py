"""Clone and sync a large history: measurements of `large_history`."""

from __future__ import annotations

import os
import time
from bisect import bisect_left
from typing import TYPE_CHECKING
from urllib.request import urlopen

from packs import megabytes, sizes
from server import serving
from sync import fetch_git, fetch_ours
from timing import PYVCS, Contestant, Times, cpu_times, in_turn, row, run

from pyvcs.operations.heads import with_heads
from pyvcs.queries.revision import resolve_commit
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone

if TYPE_CHECKING:
    from large_history import Pair

MISSED = 5_000
"""Commits that a replica is behind, but at most half of the history."""

_PACK_OBJECTS = "git pack-objects --all --stdout --delta-base-offset </dev/null >/dev/null"


def serve_clone(pair: Pair) -> None:
    """Measure the work of a server for one clone over HTTP, and when its first objects arrive."""
    times: list[float] = []

    def progress(step: str, _done: int, _total: int | None) -> None:
        if step == "receiving objects":
            times.append(time.perf_counter())

    with serving(pair.ours, "--public-read") as served:
        urlopen(served.url + "healthz").close()  # it has started
        before, start = served.cpu_seconds(), time.perf_counter()
        clone(served.url, pair.root / "copy", bare=True, progress=progress)
        ours = Times([1000 * (served.cpu_seconds() - before)], peak=served.peak_mib())
    git = cpu_times(in_turn([Contestant("git", pair.git, [["sh", "-c", _PACK_OBJECTS]])], 1))
    row(f"{pair.name}: serve a clone; git pack-objects", {"pyvcs": ours, **git}, 1.0)
    first = {"pyvcs": Times([1000 * (times[0] - start)])}
    row(f"{pair.name}: wait for the first objects", first, 1000, of="value")


def clone_by_path(pair: Pair) -> None:
    """Measure a clone on one disk, which checks every object."""
    pair.compare(
        "clone",
        ours=["clone", "--bare", "pyvcs", "pyvcs copy"],
        git=["clone", "--bare", "--no-local", "git", "copy"],
    )


def catch_up(pair: Pair) -> None:
    """Measure a sync after a long absence: its bytes, and the space that it takes."""
    old, count = _old_commit(pair)
    _create_replicas_at(pair, old)
    name = f"{pair.name}: sync of {count:,} commits"
    pair.copy("pyvcs behind", "pyvcs copy")
    pair.copy("git behind", "copy")
    ours = fetch_ours(Replica.open(pair.root / "pyvcs copy"), Replica.open(pair.ours))
    git = fetch_git(pair.root / "copy", pair.root / "copy")
    sizes(f"{name}, sent", sum(ours[:2]) / 1e6, sum(git[:2]) / 1e6, 1.0)
    before = megabytes(pair.root / "pyvcs behind/objects")
    pair.compare(
        f"sync of {count:,} commits, by path",
        ours=["-C", "pyvcs behind", "sync", "--pull", os.fspath(pair.ours)],
        git=["-C", "git behind", "fetch", "origin"],
    )
    folders = {"pyvcs": pair.root / "pyvcs behind", "after gc": pair.ours}
    grown = {who: Times([megabytes(each / "objects") - before]) for who, each in folders.items()}
    row(f"{name}, stored", grown, 3.0, unit="MB")


def _old_commit(pair: Pair) -> tuple[str, int]:
    """Return git's hash of a commit on the main line, and how many commits it lacks."""
    commits = pair.ask_git("rev-list", "--first-parent", "HEAD").split()
    wanted = min(MISSED, int(pair.ask_git("rev-list", "--count", "HEAD")) // 2)

    def lacking(commit: str) -> int:
        return int(pair.ask_git("rev-list", "--count", f"{commit}..HEAD"))

    old = commits[bisect_left(commits, wanted, key=lacking)]
    return old, lacking(old)


def _create_replicas_at(pair: Pair, commit: str) -> None:
    """Create a packed replica of each program, which has the history up to a commit."""
    branch = pair.ask_git("symbolic-ref", "--short", "HEAD")
    run(["git", "init", "--bare", "git behind"], pair.root)
    for command in (
        ["fetch", "--no-tags", os.fspath(pair.git), f"{commit}:refs/heads/{branch}"],
        ["remote", "add", "origin", os.fspath(pair.git)],
    ):
        run(["git", *command], pair.root / "git behind")
    pair.copy("pyvcs", "pyvcs copy")
    earlier = Replica.open(pair.root / "pyvcs copy")
    heads, replica = [resolve_commit(earlier, commit)], earlier
    with replica.transaction("reset") as tx:  # without a tombstone, which a sync would pass on
        tx.record(with_heads(replica, Refs(tx.refs.position), branch, heads), "reset")
    run([*PYVCS, "-C", "pyvcs copy", "gc"], pair.root)
    run([*PYVCS, "clone", "--bare", "pyvcs copy", "pyvcs behind"], pair.root)
