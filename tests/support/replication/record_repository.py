"""Make the repository in fixtures/repositories: run it when a new version of a format is released.

Usage: python tests/support/replication/record_repository.py FOLDER

It has packs in both orders, a text with versions in several blocks, a file in chunks, two commits
that were made at the same time, a conflict and a tag. No cache, and no replica id. The objects are
the same each time.
"""

from __future__ import annotations

import random
import sys
from pathlib import Path

from replicas import Team, pull_from

from pyvcs.objects.clock import ReplicaId
from pyvcs.operations.branch import create_branch
from pyvcs.operations.gc import collect
from pyvcs.repository import Repository

KEPT = ("format", "refs", "operations", "objects/")


def recorded() -> Repository:
    """The repository, in memory."""
    team = Team(2)
    here, there = team.replicas
    here._replica.__dict__["id"], there._replica.__dict__["id"] = (
        ReplicaId(digit * 32) for digit in "12"
    )
    rng = random.Random(1)
    lines = [b"the line that has the number %d\n" % number for number in range(5000)]
    big = b"".join(rng.choices([b"%d" % digit * 60 + b"\n" for digit in range(10)], k=13_000))
    first = {"notes.txt": b"one\ntwo\nthree\n", "data.json": b'{"v": 1, "w": 5}\n', "big.txt": big}
    team.commit(0, {**first, "long.txt": b"".join(lines)}, "first")
    for number in range(6):
        lines[rng.randrange(len(lines))] = b"edit %d\n" % number
        team.commit(0, {"long.txt": b"".join(lines)}, f"line {number}")
    here.tag("v1", message="the first one")
    collect(here._replica)
    pull_from(there._replica, here._replica)
    team.commit(0, {"notes.txt": b"ONE\ntwo\nthree\n", "data.json": b'{"v": 2, "w": 5}\n'}, "here")
    team.commit(1, {"notes.txt": b"one\ntwo\nTHREE\n", "data.json": b'{"v": 3, "w": 5}\n'}, "there")
    create_branch(there._replica, "topic")
    pull_from(here._replica, there._replica)
    return here


def record(folder: Path) -> None:
    """Write it to a folder, and print its tip."""
    made = recorded()
    for key in (key for prefix in KEPT for key in made._replica.backend.keys(prefix)):
        path = folder / key
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(made._replica.backend.read(key) or b"")
    sys.stdout.write(f"{made.tip()}\n")


if __name__ == "__main__":
    record(Path(sys.argv[1]))
