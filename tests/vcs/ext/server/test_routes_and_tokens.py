"""Every route of `serve --all`, crossed with every token that must not open it.

The rows come from the application, so a new route is tested without a change here.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest
from starlette.requests import Request
from starlette.routing import BaseRoute, Route, Router
from starlette.types import Receive, Scope, Send

from pyvcs.api.repository import replica_of
from pyvcs.ext.server import add_token, revoke_token
from pyvcs.ext.server.access import Access, AdmittedClient
from pyvcs.ext.server.page_files import page_routes
from pyvcs.ext.server.tokens import list_tokens
from pyvcs.sync.peer.transports.base import MEDIA_TYPE
from support.project_files import ROOT
from support.replication.moto_service import moto_bucket
from support.replication.site import Answer, Site


class Call(NamedTuple):
    """A method, and a path below /NAME."""

    method: str
    path: str

    def send(self, site: Site, name: str, who: str) -> Answer:
        content_type = "application/json" if self.path.startswith("/api/") else MEDIA_TYPE
        body = None if self.method in ("GET", "HEAD") else b"{}"
        path = f"/{name}{self.path}?offset=0"
        answer = site.ask(path, who, self.method, body, {"content-type": content_type})
        answer.headers.pop("connection", None)  # It depends on whether the body was read.
        return answer


def call_of(method: str, template: str) -> Call:
    path = re.sub(r"\{path[^}]*\}", "d.json", template)
    return Call(method.upper(), re.sub(r"\{[^}]*\}", "main", path))


class Table(NamedTuple):
    site: Site
    calls: list[Call]


@pytest.fixture(params=["folder", pytest.param("bucket", marks=pytest.mark.slow)])
def table(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Table]:
    """A running server, and a call for each method of each route that it has for a repository."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    root = moto_bucket().address() if request.param == "bucket" else str(tmp_path / "all")
    site = Site(root, "ada", "bob")
    routes: list[BaseRoute] = []
    route_request = Router.app

    async def record_routes(router: Router, scope: Scope, receive: Receive, send: Send) -> None:
        routes[:] = router.routes  # The last router of a request is that of the repository.
        await route_request(router, scope, receive, send)

    monkeypatch.setattr(Router, "app", record_routes)
    with site.serving(per_minute=100_000):
        assert site.ask("/ada/api/documents", "ada").status == 200
        calls = []
        for route in routes:
            assert isinstance(route, Route)
            assert route.methods
            calls += [call_of(method, route.path) for method in sorted(route.methods)]
        yield Table(site, calls)


def test_the_table_has_all_documented_routes_and_those_of_sync(table: Table) -> None:
    schema = json.loads((ROOT / "vcs/ext/server/page/openapi.json").read_text(encoding="utf-8"))
    documented = {call_of(m, path) for path, methods in schema["paths"].items() for m in methods}
    assert documented | {Call("POST", "/"), Call("PUT", "/uploads/main")} <= set(table.calls)
    statuses = {call: call.send(table.site, "ada", "ada").status for call in table.calls}
    assert [call for call, status in statuses.items() if status in (401, 405, 415, 500)] == []


@pytest.mark.parametrize("who", ["", "bob"], ids=["no token", "a neighbour's token"])
def test_a_stranger_gets_the_refusal_of_an_unknown_name(table: Table, who: str) -> None:
    site = table.site
    for name in ("ada", "bob"):
        assert site.ask(f"/{name}/api/documents", name).status == 200
    before = site.files("ada")
    for call in table.calls:
        answer = call.send(site, "ada", who)
        assert answer.status == 401, call
        assert answer == call.send(site, "nobody", who), call
    assert site.files("ada") == before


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


def test_no_route_responds_if_its_token_ends_after_the_admission(
    table: Table, monkeypatch: pytest.MonkeyPatch
) -> None:
    """That is how a request sees another repository take the name."""
    site = table.site
    ada = site.open("ada")
    admit = Access.admit

    async def admit_and_revoke(access: Access, request: Request) -> AdmittedClient:
        client = await admit(access, request)
        revoke_token(ada, "guest")
        return client

    monkeypatch.setattr(Access, "admit", admit_and_revoke)
    for call in table.calls:
        site.tokens["guest"] = add_token(ada, "guest")
        assert call.send(site, "ada", "guest").status == 401, call
        assert [token.name for token in list_tokens(replica_of(ada))] == ["user"]


def test_the_public_files_are_the_same_for_every_name(table: Table) -> None:
    for route in page_routes():
        answer = table.site.ask(f"/ada{route.path}")
        assert answer.status == 200
        assert answer == table.site.ask(f"/nobody{route.path}")
