"""How long reads and saves take on three servers that share a bucket, beside one server."""

from __future__ import annotations

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from random import Random
from statistics import quantiles
from typing import Any

import httpx
from measure import TIMEOUT_SECONDS, Row, Scale, check, daemon, free_port, run, wait_until

from pyvcs import Repository

CLIENTS = 4
SERVER_COUNTS = {"pyvcs": 3, "pyvcs on one server": 1}
METHODS = {"read": "GET", "save": "POST"}
PERCENTILES = {"median": 50, "99th percentile": 99}
CREDENTIALS = ("AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test", "AWS_REGION=us-east-1")


class LoadBalancer:
    """Sends each request to a random server, and records how long it takes, by HTTP method."""

    def __init__(self, client: httpx.Client, urls: list[str]) -> None:
        self._client = client
        self._urls = urls
        self._random = Random(1)
        self.waits_ms: dict[str, list[float]] = {method: [] for method in METHODS.values()}

    def request(self, method: str, path: str, body: object = None) -> Any:
        """Return the response for the document at `path`. Raises BenchmarkFailed for an error."""
        url = f"{self._random.choice(self._urls)}/api/documents/{path}"
        response = self._client.request(method, url, json=body)
        check(response.is_success, f"{method} {url} got {response.status_code}: {response.text}")
        self.waits_ms[method].append(1000 * response.elapsed.total_seconds())
        return response.json()


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Let several clients read and save at the same time, each with its own document."""
    waits_ms = {
        program: _measure_waits(folder / str(count), scale, servers=count)
        for program, count in SERVER_COUNTS.items()
    }
    rows = []
    for work, method in METHODS.items():
        for name, percent in PERCENTILES.items():
            row = Row(f"waiting for a {work} on three servers: {name}")
            for program, by_method in waits_ms.items():
                percentiles = quantiles(by_method[method], n=100, method="inclusive")
                row.add(program, percentiles[percent - 1])
            rows.append(row)
    return rows


def _measure_waits(folder: Path, scale: Scale, *, servers: int) -> dict[str, list[float]]:
    """Return the milliseconds of all requests to the servers of a new bucket, by HTTP method."""
    paths = [f"{number % 32}/{number}.json" for number in range(scale.size(1_000))]
    Repository.init(folder / "seed", bare=True).save({path: {"log": []} for path in paths}, "add")
    with ExitStack() as stack:
        bucket = stack.enter_context(_bucket(folder))
        pyvcs = _pyvcs_on(folder / "admin")
        run(folder / "seed", *pyvcs, "sync", bucket)
        token = run(folder, *pyvcs, "-C", bucket, "token", "add", "ada").strip()
        urls = [stack.enter_context(_server(folder, bucket)) for _ in range(servers)]
        client = httpx.Client(headers={"authorization": f"Bearer {token}"}, timeout=TIMEOUT_SECONDS)
        balancer = LoadBalancer(stack.enter_context(client), urls)
        with ThreadPoolExecutor(CLIENTS) as threads:
            list(threads.map(lambda path: _edit(balancer, path, scale.size(100)), paths[:CLIENTS]))
    return balancer.waits_ms


def _edit(balancer: LoadBalancer, path: str, count: int) -> None:
    """Append `count` numbers to a document, and read it back after each."""
    seen = balancer.request("GET", path)
    for number in range(count):
        edit = {
            "id": str(number),
            "time": time.time_ns() // 1_000_000,
            "rev": seen["rev"],
            "ops": [{"op": "add", "path": "/log/-", "value": number}],
        }
        balancer.request("POST", path, edit)
        seen = balancer.request("GET", path)
        check(seen["value"]["log"] == list(range(number + 1)), f"{path} lost or doubled an edit")


@contextmanager
def _bucket(folder: Path) -> Iterator[str]:
    """Run an S3 service during the block, and yield the address of an empty bucket."""
    port = free_port()
    endpoint = f"http://127.0.0.1:{port}"
    with daemon(folder, "moto_server", "--host=127.0.0.1", f"--port={port}"):
        wait_until(lambda: _succeeds("PUT", f"{endpoint}/bucket"), "moto does not start")
        yield f"s3://bucket/notes?endpoint={endpoint}"


@contextmanager
def _server(folder: Path, bucket: str) -> Iterator[str]:
    """Run a server with a cache of its own during the block, and yield its URL."""
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    pyvcs = _pyvcs_on(folder / f"server-{port}")
    with daemon(folder, *pyvcs, "serve", f"--http=127.0.0.1:{port}", "--max-rate=1000000", bucket):
        wait_until(lambda: _succeeds("GET", f"{url}/healthz"), "a server does not start")
        yield url


def _pyvcs_on(machine: Path) -> list[str]:
    """Return the command that runs pyvcs with its cache in the folder `machine`."""
    return ["env", *CREDENTIALS, f"XDG_CACHE_HOME={machine}", "pyvcs"]


def _succeeds(method: str, url: str) -> bool:
    try:
        return httpx.request(method, url).is_success
    except httpx.TransportError:
        return False
