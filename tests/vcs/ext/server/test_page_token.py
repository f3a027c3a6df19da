"""A page sends its token only to the API of its own repository, though others share its origin."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from starlette.applications import Starlette

from pyvcs import Repository
from pyvcs.ext.server import add_token, create_app
from support.browsers import Person, expect
from support.people import ADA
from support.replication.servers import running

pytestmark = pytest.mark.needs("chromium")

NOTE = b"![outside](..%2f..%2f..%2fother/path)\n\n![inside](dot.svg)\n"
DOT = b'<svg xmlns="http://www.w3.org/2000/svg" width="1" height="1"/>'


@pytest.fixture
def tokens() -> dict[str, str]:
    return {}


@pytest.fixture
def ada(browser: Any, tmp_path: Path, tokens: dict[str, str]) -> Iterator[Person]:
    """Ada has logged in to /a/ of an app that also has a repository at /b/."""
    app = Starlette()
    for name in "ab":
        store = Repository.init(tmp_path / name, bare=True)
        store.save({f"{name}.md": NOTE, "dot.svg": DOT}, "first", author=ADA)
        tokens[name] = add_token(store, "ada")
        app.mount(f"/{name}", create_app(store))
    with running(app) as url:
        ada = Person(browser, f"{url}a/", tokens["a"])
        yield ada
        ada.context.close()


def urls_that_get(token: str, person: Person) -> list[str]:
    """Return a list that collects the URLs to which the browser sends `token` from now on."""
    urls = []

    def note(request: Any) -> None:
        if token in request.headers.get("authorization", ""):
            urls.append(request.url)

    person.context.on("request", note)
    return urls


def test_each_repository_keeps_its_own_login(ada: Person, tokens: dict[str, str]) -> None:
    urls = urls_that_get(tokens["b"], ada)
    for path, file in ((f"../b/#token={tokens['b']}", "b.md"), ("", "a.md"), ("../b/", "b.md")):
        page = ada.context.new_page()
        with page.expect_response("**/api/**") as first:
            page.goto(ada.url + path)
        assert first.value.ok
        expect(page.get_by_role("link", name=file).first).to_be_visible()
    assert urls
    assert all("/b/api/" in url for url in urls)


def test_an_image_cannot_send_the_token_up_the_path(ada: Person, tokens: dict[str, str]) -> None:
    urls = urls_that_get(tokens["a"], ada)
    with ada.page.expect_response(lambda response: "dot.svg" in response.url):
        ada.go("#/tree/a.md")  # It requests the images in order.
    assert urls
    assert all(url.startswith(f"{ada.url}api/") for url in urls)
