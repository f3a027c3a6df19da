"""`serve --all`: many repositories on one server, which must learn nothing about each other."""

from __future__ import annotations

import http.client
import os
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import httpx
import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token, revoke_token
from pyvcs.ext.server.api import Api
from pyvcs.ext.server.limits import Limits
from pyvcs.ext.server.serve import HttpServer
from pyvcs.sync.storage.bucket import _connect_through
from support.people import ADA
from support.replication.moto_service import moto_bucket
from support.waiting import wait_until


class Site:
    """The repositories ada, bob and cy."""

    def __init__(self, root: str) -> None:
        self.root = root
        self.tokens = {name: self.create(name) for name in ("ada", "bob", "cy")}

    def address(self, name: str) -> str:
        prefix, mark, options = self.root.partition("?")
        return f"{prefix}/{name}{mark}{options}"

    def create(self, name: str) -> str:
        if "://" not in self.root:
            Repository.init(self.address(name), bare=True)
        seed = Repository.in_memory()
        seed.save({"d.json": {"owner": name}}, "first", author=ADA)
        seed.sync(self.address(name))
        return add_token(Repository.open(self.address(name)), name)

    @contextmanager
    def serving(self, **limits: Any) -> Iterator[None]:
        server = HttpServer(self.root, "127.0.0.1:0", limits=Limits(**limits), all_below=True)
        self.url = server.url
        thread = threading.Thread(target=server.run)
        thread.start()
        try:
            yield
        finally:
            server.stop()
            thread.join()

    def ask(self, path: str, who: str = "", method: str = "GET") -> tuple[int, bytes, object]:
        """Send a path exactly as it is written."""
        with closing(http.client.HTTPConnection(self.url.split("/")[2])) as connection:
            connection.request(method, path, headers=self.headers(who))
            response = connection.getresponse()
            return response.status, response.read(), dict(response.headers) | {"date": ""}

    def headers(self, who: str) -> dict[str, str]:
        return {"authorization": f"Bearer {self.tokens[who]}"} if who else {}


@pytest.fixture(params=["folder", "bucket"])
def site(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(tmp_path / "admin"))
    site = Site(moto_bucket().address() if request.param == "bucket" else str(tmp_path / "all"))
    monkeypatch.setenv("XDG_CACHE_HOME", os.fspath(tmp_path / "cache"))
    return site


def test_a_token_opens_only_its_repository(site: Site, tmp_path: Path) -> None:
    with site.serving():
        clone = Repository.clone(site.url + "ada", tmp_path / "clone", token=site.tokens["ada"])
        assert clone.read_json("d.json") == {"owner": "ada"}
        assert site.ask("/ada/api/documents/d.json", "bob")[0] == 401
        assert site.ask(f"/bob/api/documents/d.json?rev={clone.lookup().id}", "bob")[0] == 404
        revoke_token(Repository.open(site.address("ada")), "ada")
        assert site.ask("/ada/api/documents/d.json", "ada")[0] == 401


def test_strangers_cannot_tell_open_closed_and_unknown_apart(site: Site) -> None:
    with site.serving():
        assert site.ask("/ada/api/documents", "ada")[0] == 200
        for path in ("", "healthz", "live.js", "api/documents", "api/events/x", "uploads/x", "x"):
            for who, method in (("", "GET"), ("cy", "GET"), ("cy", "POST"), ("cy", "OPTIONS")):
                ada, bob, no = (site.ask(f"/{n}/{path}", who, method) for n in ("ada", "bob", "no"))
                assert ada == bob == no


def test_strangers_leave_nothing_behind(site: Site, tmp_path: Path) -> None:
    with site.serving():
        clients = _connect_through.cache_info().currsize
        assert site.ask("/nobody/", "ada", "POST")[0] == 401
        assert not (tmp_path / "cache").exists()
        assert _connect_through.cache_info().currsize == clients
        assert site.ask("/bob/api/documents", "ada")[0] == 401
        assert not list(tmp_path.glob("cache/**/*.pack"))


def test_a_name_has_one_spelling(site: Site) -> None:
    with site.serving():
        for name in ("Ada", "%61da", "ada.", "./ada", "../all/ada", "/ada", "ada%2F", "ada%0A"):
            assert site.ask(f"/{name}/api/documents", "ada")[0] == 404
        assert site.ask("/bob/../ada/api/documents", "bob")[0] == 404


def test_all_names_share_the_rate(site: Site) -> None:
    with site.serving(per_minute=2):
        statuses = [site.ask(f"/{name}/api/documents", "ada")[0] for name in ("ada", "x", "y")]
        assert statuses == [200, 401, 429]
        assert site.ask("/healthz")[0] == 200


def test_only_unused_repositories_are_closed(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    closed: list[None] = []
    close = Api.close
    monkeypatch.setattr(Api, "close", lambda api: closed.append(close(api)))
    web = httpx.Client(headers=site.headers("ada"), trust_env=False, timeout=60)
    with (
        site.serving(repositories=1),
        web,
        web.stream("GET", site.url + "ada/api/events/d.json") as events,
    ):
        for name in ("bob", "cy", "bob"):
            assert site.ask(f"/{name}/api/documents", name)[0] == 200
        wait_until(lambda: len(closed) == 3, "the others are closed")
        Repository.open(site.address("ada")).save({"d.json": ["news"]}, "edit", author=ADA)
        assert any("news" in line for line in events.iter_lines())
