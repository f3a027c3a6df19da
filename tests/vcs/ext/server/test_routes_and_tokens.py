"""Every route of a server, crossed with every token that must not open it, or no longer.

The rows come from the application, so a new route is tested without a change here.
"""

import json
import re
import secrets
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from socket import MSG_PEEK
from typing import NamedTuple

import pytest
from starlette.requests import Request
from starlette.routing import BaseRoute, Route, Router
from starlette.types import Receive, Scope, Send

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.errors import InvalidToken, Refused
from pyvcs.ext.server import add_token, revoke_token
from pyvcs.ext.server.access import Access, AdmittedClient, client_of
from pyvcs.ext.server.page_files import page_routes
from pyvcs.ext.server.tokens import TokenStore, list_tokens
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from support.people import ADA
from support.project_files import ROOT
from support.replication.moto_service import moto_bucket
from support.replication.site import Answer, Site


class Call(NamedTuple):
    """A method, and a path below /NAME."""

    method: str
    path: str

    @property
    def headers(self) -> dict[str, str]:
        return {"content-type": "application/json" if self.path.startswith("/api/") else MEDIA_TYPE}

    @property
    def has_body(self) -> bool:
        return self.method not in ("GET", "HEAD")

    def below(self, name: str) -> str:
        """Return the target of the request. The only repository of a server has the name ""."""
        return f"/{name}".rstrip("/") + f"{self.path}?offset=0"

    def send(self, site: Site, name: str, who: str) -> Answer:
        body = b"{}" if self.has_body else None
        answer = site.ask(self.below(name), who, self.method, body, self.headers)
        answer.headers.pop("connection", None)  # It depends on whether the body was read.
        return answer


def call_of(method: str, template: str) -> Call:
    path = re.sub(r"\{path[^}]*\}", "d.json", template)
    return Call(method.upper(), re.sub(r"\{[^}]*\}", "main", path))


class Table(NamedTuple):
    site: Site
    calls: list[Call]
    name: str
    """The name of Ada's repository in paths."""


@pytest.fixture(params=["folder", pytest.param("bucket", marks=pytest.mark.slow)])
def table(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Table]:
    """A running server, and a call for each method of each route that it has for a repository."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    name = "" if request.param.startswith("single") else "ada"
    root = moto_bucket().address() if request.param.endswith("bucket") else str(tmp_path / "all")
    site = Site(root, "ada", "bob")
    routes: list[BaseRoute] = []
    route_request = Router.app

    async def record_routes(router: Router, scope: Scope, receive: Receive, send: Send) -> None:
        routes[:] = router.routes  # The last router of a request is that of the repository.
        await route_request(router, scope, receive, send)

    monkeypatch.setattr(Router, "app", record_routes)
    with site.serving("" if name else "ada", per_minute=100_000):
        assert Call("GET", "/api/documents").send(site, name, "ada").status == 200
        public = {"/healthz", *(route.path for route in page_routes())}
        calls = []
        for route in routes:
            assert isinstance(route, Route)
            assert route.methods
            if route.path not in public or "POST" in route.methods:
                calls += [call_of(method, route.path) for method in sorted(route.methods)]
        yield Table(site, calls, name)


@pytest.mark.slow
def test_the_table_has_all_documented_routes_and_those_of_sync(table: Table) -> None:
    schema = json.loads((ROOT / "vcs/ext/server/page/openapi.json").read_text(encoding="utf-8"))
    documented = {call_of(m, path) for path, methods in schema["paths"].items() for m in methods}
    assert documented | {Call("POST", "/"), Call("PUT", "/uploads/main")} <= set(table.calls)
    statuses = {call: call.send(table.site, "ada", "ada").status for call in table.calls}
    assert [call for call, status in statuses.items() if status in (401, 405, 415, 500)] == []


@pytest.mark.parametrize("who", ["", "bob"], ids=["no token", "a neighbour's token"])
def test_a_stranger_gets_the_refusal_of_an_unknown_name(table: Table, who: str) -> None:
    """Law: Under `serve --all`, a token opens only its own repository. Any other request gets the
    response of an unknown name.
    """
    site = table.site
    for name in ("ada", "bob"):
        assert site.ask(f"/{name}/api/documents", name).status == 200
    before = site.files("ada")
    for call in table.calls:
        answer = call.send(site, "ada", who)
        assert answer.status == 401, call
        assert answer == call.send(site, "nobody", who), call
    assert site.files("ada") == before


@pytest.mark.slow
def test_a_token_that_has_just_worked_is_refused_once_it_is_revoked(table: Table) -> None:
    site = table.site
    ada = site.open("ada")
    for call in table.calls:
        site.tokens["guest"] = add_token(ada, "guest")
        assert site.ask("/ada/api/documents", "guest").status == 200
        revoke_token(ada, "guest")
        answer = call.send(site, "ada", "guest")
        assert answer.status == 401, call
        assert answer == call.send(site, "nobody", "guest"), call


SERVERS = ["folder", "single", pytest.param("single bucket", marks=pytest.mark.slow)]


@pytest.mark.slow
@pytest.mark.parametrize(
    "table", [*SERVERS, pytest.param("bucket", marks=pytest.mark.slow)], indirect=True
)
def test_no_route_responds_if_its_token_ends_after_the_admission(
    table: Table, monkeypatch: pytest.MonkeyPatch
) -> None:
    """That is also how a request sees another repository take the name.

    Guard: The token is checked three times: before a route is chosen, under the lock, and before
    the response.

    Not handled: With `serve --all`, the time that a response takes may show that a name exists. A
    change that is being written while one repository replaces another can land in the new one.
    """
    site = table.site
    ada = site.open("ada")
    admit = Access.admit

    async def admit_and_revoke(access: Access, request: Request) -> AdmittedClient:
        is_first_time = client_of(request.scope) is None
        client = await admit(access, request)
        if is_first_time:
            revoke_token(ada, "guest")
        return client

    monkeypatch.setattr(Access, "admit", admit_and_revoke)
    for call in table.calls:
        site.tokens["guest"] = add_token(ada, "guest")
        assert call.send(site, table.name, "guest").status == 401, call
        assert [token.name for token in list_tokens(replica_of(ada))] == ["user"]


@pytest.mark.slow
def test_the_public_files_are_the_same_for_every_name(table: Table) -> None:
    for route in page_routes():
        answer = table.site.ask(f"/ada{route.path}")
        assert answer.status == 200
        assert answer == table.site.ask(f"/nobody{route.path}")


# -- every kind of token: each returns a new secret, and the function that ends it ---------------

Grant = tuple[str, Callable[[], None]]


def stored(ada: Repository, write: tuple[str, ...] = ("*",)) -> Grant:
    return add_token(ada, "guest", write=write), partial(revoke_token, ada, "guest")


def read_only(ada: Repository) -> Grant:
    return stored(ada, write=())


def for_one_branch(ada: Repository) -> Grant:
    return stored(ada, write=("main",))


def expiring(ada: Repository) -> Grant:
    replica = replica_of(ada)
    store = TokenStore(replica.backend)
    _, secret = store.add(secrets.token_hex(), ALL_RIGHTS, now_ms=0, expires_ms=2**50)

    def expire() -> None:  # We move its date, since we can't move the clock.
        assert replica.location is not None
        file = Path(replica.location.name, "tokens")
        file.write_text(file.read_text().replace(str(2**50), "1"))

    return secret, expire


def of_a_group(ada: Repository) -> Grant:
    secret = secrets.token_hex()
    ada.config.set("gossip.token", secret)
    return secret, partial(ada.config.set, "gossip.token", secrets.token_hex())


def stored_and_of_a_group(ada: Repository) -> Grant:
    secret, revoke = stored(ada)
    ada.config.set("gossip.token", secret)

    def follow_the_hint() -> None:
        with pytest.raises(Refused, match="would still work"):
            revoke()
        ada.config.set("gossip.token", secrets.token_hex())
        revoke()

    return secret, follow_the_hint


Kind = Callable[[Repository], Grant]
STORED_KINDS: list[Kind] = [stored, read_only, for_one_branch, expiring]
every_token = pytest.mark.parametrize(
    ("table", "kind"),
    [
        *(("single", kind) for kind in (*STORED_KINDS, of_a_group, stored_and_of_a_group)),
        *(("folder", kind) for kind in STORED_KINDS),  # No group's secret opens `serve --all`.
        *(
            pytest.param(each, stored, marks=pytest.mark.slow)
            for each in ("bucket", "single bucket")
        ),
    ],
    indirect=["table"],
)


@pytest.mark.slow
@every_token
def test_an_open_connection_gets_no_response_once_its_token_has_ended(
    table: Table, kind: Kind
) -> None:
    site, ada = table.site, table.site.open("ada")
    for call in table.calls:
        site.tokens["guest"], end = kind(ada)
        headers = site.headers("guest") | call.headers
        with closing(site.connect()) as connection:
            connection.request(
                "GET", Call("GET", "/api/documents").below(table.name), None, headers
            )
            with connection.getresponse() as response:
                assert b"d.json" in response.read()
            end()
            body = b"{}" if call.has_body else None
            connection.request(call.method, call.below(table.name), body, headers)
            with connection.getresponse() as response:
                assert response.status == 401, call


@every_token
def test_a_request_that_holds_back_its_body_neither_reads_nor_writes_afterwards(
    table: Table, kind: Kind
) -> None:
    """Law: Once a token is revoked or expired, nothing that is saved later reaches its holder, even
    over an open connection. It changes nothing, unless its request had completely arrived.
    """
    site, ada = table.site, table.site.open("ada")
    before = ada.lookup()
    edit = {"id": "1", "rev": before.id, "ops": [{"op": "add", "path": "/n", "value": 1}]}
    body = json.dumps(edit).encode()
    waiting = {"content-length": str(len(body)), "expect": "100-continue"}
    for call in (call for call in table.calls if call.has_body):
        site.tokens["guest"], end = kind(ada)
        headers = site.headers("guest") | call.headers | waiting
        with closing(site.connect()) as connection:
            connection.request(call.method, call.below(table.name), None, headers)
            status_line = connection.sock.recv(12, MSG_PEEK)
            end()
            if status_line != b"HTTP/1.1 100":  # Readers and buckets have no uploads.
                assert call.path.startswith("/uploads/"), call
                continue
            connection.send(body)
            with connection.getresponse() as response:
                assert response.status == 401, call
    assert site.open("ada").lookup() == before


@pytest.mark.slow
@every_token
def test_an_open_page_hears_nothing_that_is_saved_afterwards(table: Table, kind: Kind) -> None:
    site, ada = table.site, table.site.open("ada")
    site.tokens["guest"], end = kind(ada)
    with closing(site.connect()) as connection:
        path = Call("GET", "/api/events/d.json").below(table.name)
        connection.request("GET", path, None, site.headers("guest"))
        with connection.getresponse() as events:
            assert b"owned by ada" in events.readline()
            end()
            ada.save(
                {"d.json": {"owner": "owned by ada", "code": "SESAME"}},
                "new",
                onto="main",
                author=ADA,
            )
            assert b"SESAME" not in events.read()  # The server ends the stream.


@pytest.mark.slow
@pytest.mark.parametrize("table", SERVERS, indirect=True)
def test_a_sync_that_is_under_way_pushes_nothing_afterwards(
    table: Table, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada = table.site.open("ada")
    before = ada.lookup()
    secret, end = stored(ada)
    url = table.site.url + table.name
    thief = Repository.clone(url, tmp_path / "thief", token=secret, bare=True)
    thief.save({"large": secrets.token_bytes(50_000)}, "spam", author=ADA)
    admit = Access.admit

    async def admit_and_revoke(access: Access, request: Request) -> AdmittedClient:
        is_push = int(request.headers["content-length"]) > 50_000
        is_first_time = client_of(request.scope) is None
        client = await admit(access, request)
        if is_push and is_first_time:
            end()
        return client

    monkeypatch.setattr(Access, "admit", admit_and_revoke)
    with pytest.raises(InvalidToken):
        thief.sync(url, token=secret)
    assert table.site.open("ada").lookup() == before


@pytest.mark.slow
@pytest.mark.parametrize("table", ["single"], indirect=True)
def test_a_download_that_has_begun_has_nothing_that_is_saved_afterwards(table: Table) -> None:
    site, ada = table.site, table.site.open("ada")
    old = bytes(20_000_000)  # more than the buffers of the sockets hold
    ada.save({"large": old}, "old", author=ADA)
    site.tokens["guest"], end = stored(ada)
    with closing(site.connect()) as connection:
        connection.request("GET", "/api/raw/large", None, site.headers("guest"))
        with connection.getresponse() as download:
            end()
            ada.save({"large": old[:-6] + b"SESAME"}, "new", onto="main", author=ADA)
            assert b"SESAME" not in download.read()


@pytest.mark.parametrize("table", ["single"], indirect=True)
def test_a_reader_that_was_the_secret_of_a_group_cannot_edit_afterwards(table: Table) -> None:
    site, ada = table.site, table.site.open("ada")
    site.tokens["guest"], _ = read_only(ada)
    ada.config.set("gossip.token", site.tokens["guest"])
    assert Call("GET", "/api/documents").send(site, "", "guest").status == 200
    ada.config.set("gossip.token", secrets.token_hex())
    before = replica_of(ada).refs.tips["main"]
    edit = {"id": "1", "rev": str(before), "ops": [{"op": "add", "path": "/new", "value": 1}]}
    call = Call("POST", "/api/documents/d.json")
    answer = site.ask(call.path, "guest", "POST", json.dumps(edit).encode(), call.headers)
    assert answer.status in (401, 403)
    assert replica_of(site.open("ada")).refs.tips["main"] == before
    assert Call("GET", "/api/documents").send(site, "", "guest").status == 200
