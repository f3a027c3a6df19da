"""What reads and saves cost on three servers behind HAProxy, beside one server.

The servers keep their repositories in MinIO, a real S3 server, which also counts their requests.
There is no latency of a network. The CPU time leaves out MinIO and HAProxy, and the requests
include health checks. All processes share one machine, so more servers bring no more cores. If
three need no more CPU time than one, they don't repeat each other's work.
"""

import os
import re
import secrets
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from statistics import quantiles
from typing import Any
from unittest.mock import patch

import httpx
from measure import (
    TIMEOUT_SECONDS,
    Row,
    Scale,
    check,
    cpu_ms_of_daemons,
    daemon,
    free_port,
    wait_until,
)

from pyvcs import Repository
from pyvcs.ext.server import add_token

HAPROXY_CONFIG = Path(__file__).resolve().parents[1] / "examples" / "haproxy.cfg"
PLACES_IN_CONFIG = ("SERVER1", "SERVER2", "SERVER3")
SERVER_COUNTS = {"pyvcs": 3, "pyvcs on one server": 1}
REPOSITORIES = 12
METHODS = {"read": "GET", "save": "POST"}
PERCENTILES = {"median": 50, "99th percentile": 99}


@dataclass(frozen=True)
class Cost:
    """One figure of one run."""

    work: str
    unit: str
    value: float


@dataclass(frozen=True)
class Site:
    """The URL of a proxy, and the process ids of the servers behind it."""

    url: str
    server_ids: list[int]


class Editor:
    """A client that edits one document, and records how long it waits, by HTTP method."""

    def __init__(self, client: httpx.Client, url: str, token: str) -> None:
        self._client = client
        self._url = url
        self._headers = {"authorization": f"Bearer {token}"}
        self.waits_ms: dict[str, list[float]] = {method: [] for method in METHODS.values()}

    def open(self) -> None:
        """Wait until a server has the repository in its cache."""
        wait_until(lambda: succeeds(self._url, self._headers), f"no server opens {self._url}")

    def edit(self, count: int) -> None:
        """Read the document, and append a number to it, `count` times."""
        for number in range(count):
            seen = self._request("GET")
            check(seen["value"]["log"] == list(range(number)), "an edit was lost or doubled")
            edit = {
                "id": str(number),
                "time": time.time_ns() // 1_000_000,
                "rev": seen["rev"],
                "ops": [{"op": "add", "path": "/log/-", "value": number}],
            }
            self._request("POST", edit)

    def _request(self, method: str, body: object = None) -> Any:
        response = self._client.request(method, self._url, json=body, headers=self._headers)
        check(response.is_success, f"{method} got {response.status_code}: {response.text}")
        self.waits_ms[method].append(1000 * response.elapsed.total_seconds())
        return response.json()


def benchmark(folder: Path, scale: Scale) -> list[Row]:
    """Let several clients read and save at the same time, each in its own repository."""
    rows: dict[str, Row] = {}
    with _minio(folder) as endpoint:
        for _ in scale.runs(3):
            for program, servers in SERVER_COUNTS.items():
                for cost in _measure(folder, scale, endpoint, servers=servers):
                    rows.setdefault(cost.work, Row(cost.work, cost.unit)).add(program, cost.value)
    return list(rows.values())


def _measure(folder: Path, scale: Scale, endpoint: str, *, servers: int) -> list[Cost]:
    """Return the costs of one run, with new repositories and new servers."""
    prefix = f"s3://bucket/{secrets.token_hex(4)}"
    names = [f"team-{number}" for number in range(REPOSITORIES)]
    tokens = [_create_repository(f"{prefix}/{name}?endpoint={endpoint}", scale) for name in names]
    edits = scale.size(50)
    with (
        _site(folder, f"{prefix}?endpoint={endpoint}", servers=servers) as site,
        httpx.Client(timeout=TIMEOUT_SECONDS) as client,
        ThreadPoolExecutor(REPOSITORIES) as threads,
    ):
        editors = [
            Editor(client, f"{site.url}/{name}/api/documents/0/0.json", token)
            for name, token in zip(names, tokens, strict=True)
        ]
        list(threads.map(Editor.open, editors))
        cpu_ms_before = cpu_ms_of_daemons(site.server_ids)
        requests_before = _count_requests(endpoint)
        list(threads.map(lambda editor: editor.edit(edits), editors))
        cpu_ms = cpu_ms_of_daemons(site.server_ids) - cpu_ms_before
        requests = _count_requests(endpoint) - requests_before

    saves = edits * REPOSITORIES
    return [
        Cost("a read and a save on three servers", "ms", cpu_ms / saves),
        Cost("a read and a save on three servers: load on S3", "requests", requests / saves),
        *_waits(editors),
    ]


def _waits(editors: list[Editor]) -> Iterator[Cost]:
    """Yield the percentiles of the time that all editors have waited for each kind of request."""
    for work, method in METHODS.items():
        waits_ms = [wait for editor in editors for wait in editor.waits_ms[method]]
        percentiles = quantiles(waits_ms, n=100, method="inclusive")
        for name, percent in PERCENTILES.items():
            yield Cost(
                f"waiting for a {work} on three servers: {name}", "ms", percentiles[percent - 1]
            )


def _create_repository(address: str, scale: Scale) -> str:
    """Create a repository with documents in a bucket, and return a token for it."""
    seed = Repository.in_memory()
    seed.save({f"{n % 32}/{n}.json": {"log": []} for n in range(scale.size(1_000))}, "add")
    seed.sync(address)
    return add_token(Repository.open(address), "ada")


@contextmanager
def _minio(folder: Path) -> Iterator[str]:
    """Run MinIO during the block, with its credentials in the environment, and yield its URL."""
    data = folder / "minio"
    (data / "bucket").mkdir(parents=True)
    address = f"127.0.0.1:{free_port()}"
    secret = secrets.token_hex(16)
    settings = {
        "MINIO_ROOT_USER": "bench",
        "MINIO_ROOT_PASSWORD": secret,
        "MINIO_BROWSER": "off",
        "MINIO_UPDATE": "off",
        "MINIO_PROMETHEUS_AUTH_TYPE": "public",
        "AWS_ACCESS_KEY_ID": "bench",
        "AWS_SECRET_ACCESS_KEY": secret,
        "AWS_REGION": "us-east-1",
    }
    with (
        patch.dict(os.environ, settings),
        daemon(folder, "minio", "server", "--quiet", f"--address={address}", data),
    ):
        wait_until(
            lambda: succeeds(f"http://{address}/minio/health/cluster"), "MinIO does not start"
        )
        yield f"http://{address}"


def _count_requests(endpoint: str) -> float:
    """Return how many S3 requests MinIO has handled so far."""
    metrics = httpx.get(f"{endpoint}/minio/metrics/v3/api/requests", timeout=TIMEOUT_SECONDS).text
    counts = re.findall(r"^minio_api_requests_total\{.*\} (\S+)$", metrics, re.MULTILINE)
    check(bool(counts), "MinIO reports no requests; it needs a release of August 2024 or later")
    return sum(float(count) for count in counts)


@contextmanager
def _site(folder: Path, prefix: str, *, servers: int) -> Iterator[Site]:
    """Run servers and HAProxy during the block. If a place has no server, HAProxy skips it."""
    addresses = {place: f"127.0.0.1:{free_port()}" for place in PLACES_IN_CONFIG}
    with ExitStack() as stack:
        used = list(addresses.values())[:servers]
        server_ids = [stack.enter_context(_server(folder, prefix, address)) for address in used]
        listen = f"127.0.0.1:{free_port()}"
        settings = [f"LISTEN={listen}", *(f"{place}={each}" for place, each in addresses.items())]
        stack.enter_context(
            daemon(folder, "env", *settings, "haproxy", "-db", "-f", HAPROXY_CONFIG)
        )
        yield Site(f"http://{listen}", server_ids)


@contextmanager
def _server(folder: Path, prefix: str, address: str) -> Iterator[int]:
    """Run a server with a cache of its own during the block, and yield its process id."""
    cache = f"XDG_CACHE_HOME={folder / secrets.token_hex(4)}"
    options = (f"--http={address}", "--trust-proxy=127.0.0.1", "--max-rate=1000000")
    with daemon(folder, "env", cache, "pyvcs", "serve", *options, "--all", prefix) as process_id:
        wait_until(lambda: succeeds(f"http://{address}/healthz"), "a server does not start")
        yield process_id


def succeeds(url: str, headers: dict[str, str] | None = None) -> bool:
    """Return whether a server answers a GET of this URL without an error."""
    try:
        return httpx.get(url, headers=headers, timeout=TIMEOUT_SECONDS).is_success
    except httpx.TransportError:
        return False
