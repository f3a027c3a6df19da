"""Live documents over HTTP: how fast edits reach others, and how many a server can handle.

The first table shows the milliseconds from sending an edit until each listener gets it. A web page
adds up to 300 ms, because it collects what people type. The goals are a median under 100 ms, and
300 ms for the 99th percentile, on a machine that does nothing else. The second table shows edits
per second from several writers, in one document or in one for each. Server and clients run on the
same machine.
"""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from time import perf_counter

import httpx
from timing import ENVIRONMENT, PYVCS, QUICK

from pyvcs.operations.commit_changes import commit_changes
from pyvcs.replica import Replica

LISTENERS = (1, 10) if QUICK else (1, 10, 100)
WRITERS = (1, 5) if QUICK else (1, 5, 20)
EDITS = 10 if QUICK else 50
GOALS = 100, 300
"""Milliseconds: the median, and the 99th percentile."""
BOARD = {"title": "", "cards": [{"id": n, "title": f"card {n}"} for n in range(100)]}


def name_of(number: int) -> str:
    """Return the path of a document."""
    return f"documents/board-{number}.json"


class Listeners:
    """Connections that listen to a document, and the times at which commits arrived."""

    def __init__(self, client: httpx.AsyncClient, path: str) -> None:
        self.client, self.path = client, path
        self.arrived: dict[str, list[float]] = defaultdict(list)
        self.news = asyncio.Event()

    async def listen(self) -> None:
        """Receive changes until cancelled."""
        async with self.client.stream("GET", self.path.replace("documents", "events")) as stream:
            async for line in stream.aiter_lines():
                if line.startswith("data: ") and (rev := json.loads(line[6:]).get("rev")):
                    self.arrived[rev].append(perf_counter())
                    self.news.set()

    async def wait_for(self, rev: str, number: int) -> None:
        """Wait until all connections have received a commit."""
        while len(self.arrived[rev]) < number:
            self.news.clear()
            await asyncio.wait_for(self.news.wait(), 60)


async def edit(client: httpx.AsyncClient, path: str, rev: str, place: int) -> str:
    """Change one card, and return the tip."""
    change = {"op": "replace", "path": f"/cards/{place}/title", "value": os.urandom(4).hex()}
    body = {"id": os.urandom(8).hex(), "rev": rev, "ops": [change]}
    answer = await client.post(path, json=body)
    answer.raise_for_status()
    return str(answer.json()["rev"])


async def delays(client: httpx.AsyncClient, number: int) -> list[float]:
    """Return how many milliseconds edits took to reach each of `number` listeners."""
    path = name_of(0)
    rev = str((await client.get(path)).json()["rev"])
    listeners = Listeners(client, path)
    tasks = [asyncio.create_task(listeners.listen()) for _ in range(number)]
    await listeners.wait_for(rev, number)
    sent: dict[str, float] = {}
    for _ in range(EDITS):
        start = perf_counter()
        rev = await edit(client, path, rev, 0)
        sent[rev] = start
        await listeners.wait_for(rev, number)
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
    return sorted(
        1000 * (at - start) for rev, start in sent.items() for at in listeners.arrived[rev]
    )


async def edits_a_second(client: httpx.AsyncClient, writers: int, *, apart: bool) -> float:
    """Let writers edit one document, or one each, and return their edits per second."""

    async def write(writer: int) -> None:
        path = name_of(writer if apart else 0)
        rev = str((await client.get(path)).json()["rev"])
        for _ in range(EDITS):
            rev = await edit(client, path, rev, writer)

    started = perf_counter()
    await asyncio.gather(*map(write, range(writers)))
    return writers * EDITS / (perf_counter() - started)


async def measure(url: str, token: str) -> None:
    """Print both tables."""
    headers = {"authorization": f"Bearer {token}"}
    limits = httpx.Limits(max_connections=None)
    async with httpx.AsyncClient(
        base_url=f"{url}api/", headers=headers, limits=limits, timeout=600
    ) as client:
        print(f"{'listeners':>10} {'median ms':>10} {'p99 ms':>10}   goals")
        for number in LISTENERS:
            took = await delays(client, number)
            found = took[len(took) // 2], took[len(took) * 99 // 100]
            met = "met" if found[0] < GOALS[0] and found[1] < GOALS[1] else "not met"
            print(f"{number:10} {found[0]:10.0f} {found[1]:10.0f}   {met}")
        print(f"\n{'writers':>10} {'one file':>10} {'own files':>10}   edits a second")
        for writers in WRITERS:
            together, apart = [
                await edits_a_second(client, writers, apart=apart) for apart in (False, True)
            ]
            print(f"{writers:10} {together:10.1f} {apart:10.1f}")


@contextmanager
def serving(folder: str) -> Iterator[tuple[str, str]]:
    """Run a server without a rate limit; yield its URL and a token."""
    add = [*PYVCS, "-C", folder, "token", "add", "ada"]
    token = subprocess.run(add, capture_output=True, text=True, check=True).stdout.strip()
    command = [*PYVCS, "serve", "--http", "127.0.0.1:0", "--max-rate", "1000000", folder]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
    ) as server:
        assert server.stdout is not None
        try:
            yield server.stdout.readline().strip(), token
        finally:
            server.terminate()


def main() -> None:
    """Start a server, and measure it."""
    with tempfile.TemporaryDirectory(prefix="pyvcs-bench-") as folder:
        replica = Replica.init(folder, bare=True)
        board = json.dumps(BOARD, indent=1).encode()
        changes = {name_of(n).rpartition("/")[2]: board for n in range(max(WRITERS))}
        os.environ.update(ENVIRONMENT)
        commit_changes(replica, "boards", changes)
        with serving(folder) as (url, token):
            asyncio.run(measure(url, token))


if __name__ == "__main__":
    main()
