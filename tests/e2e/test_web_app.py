"""The example web app, behind a real server: its endpoints, and its form in two browsers."""

import runpy
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest

from support.browsers import expect
from support.project_files import ROOT
from support.replication.servers import running
from support.waiting import wait_until

pytestmark = pytest.mark.slow
SOUP = {"name": "Soup", "price": 400, "sold": 0}


@pytest.fixture
def app(tmp_path: Path) -> Iterator[httpx.Client]:
    create_service = runpy.run_path(str(ROOT / "examples/web_app.py"))["create_service"]
    create_service(str(tmp_path / "dishes"))  # another worker
    with (
        running(create_service(str(tmp_path / "dishes"))) as url,
        httpx.Client(base_url=url, timeout=60) as client,
    ):
        yield client


@pytest.fixture
def forms(browser: Any, app: httpx.Client) -> Iterator[list[Any]]:
    """Two windows that show the form."""
    with browser.new_context() as context:
        pages = [context.new_page() for _ in range(2)]
        for page in pages:
            page.goto(str(app.base_url))
            is_saved(page)
        yield pages


def is_saved(page: Any) -> None:
    expect(page.get_by_role("status")).to_have_text("Saved")


def stored_dish(app: httpx.Client) -> Any:
    return app.get("dishes/soup").json()["dish"]


def test_edits_merge_count_once_and_are_listed_once(app: httpx.Client) -> None:
    seen = app.get("dishes/soup").json()["rev"]

    def put(members: dict[str, Any], request: str, **fields: object) -> httpx.Response:
        edit = {"dish": SOUP | members, "onto": seen, "request": request, **fields}
        return app.put("dishes/soup", json=edit)

    put({"price": 500}, "price")
    sale, again, second_sale = (put({"sold": 1}, request).json() for request in "aab")
    assert sale == again
    assert second_sale["dish"] == SOUP | {"price": 500, "sold": 2}
    assert put({"name": "Pie"}, "a").status_code == 422
    assert put({}, "lost", onto="unknown").status_code == 422

    refused = put({"price": 900}, "dear")
    assert refused.status_code == 409
    [conflict] = refused.json()["detail"]
    chosen = put({"price": 900}, "dear", choices={conflict["fingerprint"]: "ours"})
    assert chosen.json()["dish"] == SOUP | {"price": 900, "sold": 2}

    versions = app.get("dishes/soup/history").json()
    values = [change["after"] for version in versions for change in version["changes"]]
    assert values == [900, 2, 1, 500, SOUP]
    assert app.get("dishes/tea").status_code == 404


@pytest.mark.needs("chromium")
def test_typing_during_a_save_takes_back_no_edit_of_a_colleague(
    app: httpx.Client, forms: list[Any]
) -> None:
    ann, bob = forms
    bob.get_by_label("Price").fill("500")
    is_saved(bob)
    waiting: list[Any] = []
    ann.route("**/dishes/soup", lambda route: waiting.append(route), times=1)
    ann.get_by_label("Name").fill("Leek")
    # Playwright runs our handler only while we call it.
    wait_until(lambda: bool(ann.title() and waiting), "the first save")
    ann.get_by_label("Name").fill("Leek soup")
    waiting[0].continue_()
    is_saved(ann)
    expect(ann.get_by_label("Price")).to_have_value("500")
    assert stored_dish(app) == SOUP | {"name": "Leek soup", "price": 500}


@pytest.mark.needs("chromium")
def test_a_sale_counts_once_although_its_response_is_lost(
    app: httpx.Client, forms: list[Any]
) -> None:
    def lose_response(route: Any) -> None:
        route.fetch()
        route.abort()

    for page in forms:
        page.route("**/dishes/soup", lose_response, times=1)
        page.get_by_text("Sell one").click()
        is_saved(page)
    assert stored_dish(app) == SOUP | {"sold": 2}


@pytest.mark.needs("chromium")
@pytest.mark.parametrize(("answer", "price"), [("accept", 700), ("dismiss", 600)])
def test_the_form_asks_about_a_conflict(
    app: httpx.Client, forms: list[Any], answer: str, price: int
) -> None:
    ann, bob = forms
    bob.get_by_label("Price").fill("600")
    is_saved(bob)
    questions = []

    def reply(dialog: Any) -> None:
        questions.append(dialog.message)
        getattr(dialog, answer)()

    ann.on("dialog", reply)
    ann.get_by_label("Price").fill("700")
    is_saved(ann)
    assert questions == ["Someone has set /price to 600. Replace it with 700?"]
    expect(ann.get_by_label("Price")).to_have_value(str(price))
    assert stored_dish(app) == SOUP | {"price": price}
