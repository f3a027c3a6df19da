"""Memory of programs that run for long: a server under a light load, and commits by the library.

The server gets a commit from one of three writers each second, and a clone each minute.
`BENCH_SECONDS` sets for how long. The library commits edits of 200 small files, and never calls gc.
"""

from __future__ import annotations

import os
import random
import tempfile
import time
from pathlib import Path

from server import pyvcs_writer, serve_pyvcs
from timing import ENVIRONMENT, QUICK

from pyvcs.operations.commit_changes import commit_changes
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync

SECONDS = int(os.environ.get("BENCH_SECONDS") or (5 if QUICK else 60))
COMMITS = 200 if QUICK else 20_000
STEPS = 5


def memory(process: int) -> str:
    """Return the current and the peak memory of a process, as two columns."""
    status = Path(f"/proc/{process}/status").read_text(encoding="utf-8")
    now, peak = (int(status.partition(f"{name}:")[2].split()[0]) for name in ("VmRSS", "VmHWM"))
    return f"{now // 1024:9} {peak // 1024:9}"


def serve(root: Path) -> None:
    """Print the memory of a server, as its history grows."""
    print("syncs with a server       MiB      peak")
    with serve_pyvcs(root / "served") as served:
        writers = [pyvcs_writer(served.url, served.token, me, root) for me in range(3)]
        start = time.monotonic()
        for second in range(1, SECONDS + 1):
            writers[second % len(writers)](second)
            if second % 60 == 1:
                sync(Replica.in_memory(), served.url, token=served.token)
            if second % max(SECONDS // STEPS, 1) == 0:
                print(f"{second:19,} {memory(served.process.pid)}", flush=True)
            time.sleep(max(start + second - time.monotonic(), 0))


def commit(root: Path) -> None:
    """Print the memory of this process, as it commits."""
    print("commits by the library    MiB      peak")
    rng = random.Random(1)
    files = [[b"%050x\n" % rng.getrandbits(200) for _ in range(100)] for _ in range(200)]
    replica = Replica.init(root / "library", bare=True)
    for count in range(1, COMMITS + 1):
        number = rng.randrange(len(files))
        files[number][rng.randrange(100)] = b"%050x\n" % rng.getrandbits(200)
        commit_changes(replica, "edit", {f"{number % 10}/{number}": b"".join(files[number])})
        if count % (COMMITS // STEPS) == 0:
            print(f"{count:19,} {memory(os.getpid())}", flush=True)


def main() -> None:
    """Run both measurements."""
    os.environ.update(ENVIRONMENT)
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as name:
        commit(Path(name))
        serve(Path(name))


if __name__ == "__main__":
    main()
