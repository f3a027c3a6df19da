"""Many tabs share the six connections that a browser opens to a host."""

from contextlib import closing
from typing import Any

import pytest

from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.browsers import Person, expect
from support.heads import commit_changes
from support.replication.servers import new_token, serving
from support.served_pages import Visit, replica, visit
from support.waiting import wait_until

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")

SET_HIDDEN = """value => {
  Object.defineProperty(document, 'hidden', {value, configurable: true});
  document.dispatchEvent(new Event('visibilitychange', {bubbles: true}));
}"""
"""Without a screen, every tab is visible."""


@pytest.mark.parametrize("count", [8, pytest.param(20, marks=pytest.mark.fuzz)])
def test_many_tabs_load_save_and_get_news_over_plain_http(
    browser: Any, replica: Replica, count: int
) -> None:
    names = [f"{n}.{ending}" for n in range(count // 2) for ending in ("txt", "md")]
    rules = {".pyvcs.toml": b'version = 1\nlive = ["*.md"]\n'}
    commit_changes(replica, "start", rules | dict.fromkeys(names, b"old"))
    with serving(replica) as url:
        ada = Person(browser, url.replace("127.0.0.1", "notes.test"), new_token(replica, "ada"))
        with closing(ada.context):
            assert not ada.page.evaluate("isSecureContext")
            fields = [ada.open(f"#/edit/{name}").locator("textarea") for name in names]
            for field in fields:
                expect(field).to_have_value("old")
            commit_changes(replica, "news", dict.fromkeys(names, b"new"))
            for field in fields:
                expect(field).to_have_value("new")
            draft, live = fields[:2]
            draft.fill("mine")
            draft.press("Control+s")
            live.fill("mine")
            for field in (draft, live):
                expect(field.page.locator("#state")).to_have_text("Saved")
            assert [read_file(replica, "main", name) for name in names[:2]] == [b"mine"] * 2
    assert ada.errors == []


def test_a_hidden_tab_leaves_and_catches_up_with_a_rename(replica: Replica, visit: Visit) -> None:
    rules = {".pyvcs.toml": b'version = 1\nlive = ["*.md"]\n'}
    commit_changes(replica, "start", rules | {"a.md": b"old"})
    ada = visit()
    ada.go("#/edit/a.md")
    tab = ada.open("#/edit/a.md")
    expect(ada.page.locator(".person")).to_have_count(1)
    tab.evaluate(SET_HIDDEN, True)
    expect(ada.page.locator(".person")).to_have_count(0)
    commit_changes(replica, "rename", {"a.md": None, "b.md": b"old"})
    tab.evaluate(SET_HIDDEN, False)
    expect(tab.locator("h1")).to_have_text("b.md")
    expect(ada.page.locator(".person")).to_have_count(1)
    tab.locator("textarea").fill("new")
    wait_until(lambda: read_file(replica, "main", "b.md") == b"new", "the edit")
