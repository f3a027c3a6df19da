"""A server refuses tokens that cross the internet without TLS.

All sockets are on 127.0.0.1. Other addresses are only written into requests.
"""

import asyncio
from collections.abc import Callable
from pathlib import Path
from typing import Any

import httpx
import pytest
from starlette.applications import Starlette
from starlette.routing import Mount

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.errors import Refused, RequestRefused
from pyvcs.ext.server import add_token, create_app, run
from pyvcs.ext.server.serve import ClientPolicy, HttpServer
from support.people import ADA
from support.replication.servers import client_of, serving

PUBLIC, OTHER_PUBLIC = "93.184.215.14", "93.184.215.15"
DOCUMENT = "documents/a.json"


@pytest.fixture
def store(tmp_path: Path) -> Repository:
    store = Repository.init(tmp_path / "notes")
    store.save({"a.json": {"n": 1}}, "first", author=ADA)
    return store


@pytest.fixture
def token(store: Repository) -> str:
    return add_token(store, "laptop")


@pytest.fixture
def connect_from(monkeypatch: pytest.MonkeyPatch) -> Callable[[str], None]:
    """Return a function after which uvicorn reports an address as that of all connections."""

    def connect_from(address: str) -> None:
        target = "uvicorn.protocols.http.h11_impl.get_remote_addr"
        monkeypatch.setattr(target, lambda _transport: (address, 1))

    return connect_from


def status(app: Any, client: str, url: str = "", token: str | None = None) -> int:
    """Call an application as if a request had come from `client`. No socket is used."""

    async def get() -> int:
        transport = httpx.ASGITransport(app, client=(client, 1))
        headers = {"authorization": f"Bearer {token}"} if token else {}
        async with httpx.AsyncClient(transport=transport, base_url="http://localhost") as http:
            return (await http.get(url or f"/api/{DOCUMENT}", headers=headers)).status_code

    return asyncio.run(get())


@pytest.mark.parametrize(
    "client",
    ["127.0.0.1", "172.17.0.1", "192.168.1.7", "100.64.0.9", "fd00::1", "::ffff:10.0.0.7"],
)
def test_a_container_and_a_private_network_are_served(
    store: Repository, token: str, client: str
) -> None:
    assert status(create_app(store), client, token=token) == 200


@pytest.mark.parametrize(
    ("client", "server", "expected"),
    [
        ("2606:2800:0:1::2", "[2606:2800:0:1::1]", 200),
        ("2606:2800:0:2::2", "[2606:2800:0:1::1]", 403),
        (PUBLIC, PUBLIC, 200),
        (PUBLIC, OTHER_PUBLIC, 403),
    ],
)
def test_the_same_machine_and_its_ipv6_network_are_not_the_internet(
    store: Repository, token: str, client: str, server: str, expected: int
) -> None:
    assert status(create_app(store), client, f"http://{server}/api/{DOCUMENT}", token) == expected


@pytest.mark.parametrize("client", [PUBLIC, f"::ffff:{PUBLIC}", "2606:2800::1"])
def test_the_internet_gets_only_what_needs_no_token(
    store: Repository, token: str, client: str
) -> None:
    """Law: A server accepts no token over plain HTTP from the internet, except from a named proxy
    or from its own network.
    """
    app, public = create_app(store), create_app(store, public_read=True)
    assert status(app, client, token=token) == status(public, client, token=token) == 403
    assert status(app, client) == status(app, client, "/") == 403  # Nobody is asked for a token.
    assert status(public, client) == status(app, client, "/healthz") == 200
    assert status(Starlette(routes=[Mount("/store", app)]), client, "/store/healthz") == 200


def test_the_internet_is_served_over_tls(store: Repository, token: str) -> None:
    assert status(create_app(store), PUBLIC, f"https://localhost/api/{DOCUMENT}", token) == 200


@pytest.mark.slow
def test_a_refused_sync_changes_nothing_and_tells_both_ends_why(
    store: Repository,
    token: str,
    connect_from: Callable[[str], None],
    caplog: pytest.LogCaptureFixture,
) -> None:
    laptop = Repository.in_memory()
    laptop.save({"b.txt": b"b"}, "new", author=ADA)
    connect_from(PUBLIC)
    with (
        serving(replica_of(store)) as url,
        pytest.raises(RequestRefused, match="replace any token"),
    ):
        laptop.sync(url, token=token)
    assert (store.files(), laptop.files()) == (["a.json"], ["b.txt"])
    assert any(PUBLIC in line and " 403 " in line for line in caplog.messages)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("peer", "proxies", "forwarded_for", "expected"),
    [
        pytest.param("10.0.0.1", ["10.0.0.1"], PUBLIC, 200, id="named proxy"),
        pytest.param("127.0.0.1", [], PUBLIC, 200, id="private proxy without a name"),
        pytest.param(PUBLIC, [PUBLIC], OTHER_PUBLIC, 200, id="named public proxy"),
        pytest.param(PUBLIC, [PUBLIC], None, 200, id="named proxy without the header"),
        pytest.param(PUBLIC, ["10.0.0.1"], None, 403, id="past the proxy"),
        pytest.param(PUBLIC, [], "10.0.0.7", 403, id="proxy of the client"),
    ],
)
def test_only_the_proxies_of_the_server_stand_for_tls(
    store: Repository,
    token: str,
    connect_from: Callable[[str], None],
    *,
    peer: str,
    proxies: list[str],
    forwarded_for: str | None,
    expected: int,
) -> None:
    connect_from(peer)
    headers = {"x-forwarded-for": forwarded_for} if forwarded_for else {}
    with serving(replica_of(store), proxies=proxies) as url, client_of(url, token) as client:
        assert client.get(DOCUMENT, headers=headers).status_code == expected


class WouldListenError(Exception):
    """Takes the place of binding an address."""


@pytest.mark.usefixtures("store")
@pytest.mark.parametrize(
    ("host", "options", "expected"),
    [
        (PUBLIC, {}, Refused),
        (PUBLIC, {"all_below": True}, Refused),
        ("[2606:2800::1]", {}, Refused),
        (PUBLIC, {"tls_cert": "server.pem"}, WouldListenError),
        (PUBLIC, {"clients": ClientPolicy(proxies=["10.0.0.1"])}, WouldListenError),
        (PUBLIC, {"clients": ClientPolicy(public_read=True)}, WouldListenError),
        ("0.0.0.0", {}, WouldListenError),
        ("10.0.0.11", {}, WouldListenError),
    ],
)
def test_a_public_address_for_tokens_in_clear_is_refused_before_it_is_bound(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    host: str,
    options: dict[str, Any],
    expected: type[Exception],
) -> None:
    def listen(*_arguments: object) -> None:
        raise WouldListenError

    monkeypatch.setattr(run, "listen", listen)
    monkeypatch.setattr(run, "prepare", lambda *_arguments, **_options: None)
    with pytest.raises(expected):
        HttpServer(tmp_path / "notes", f"{host}:8080", **options)
