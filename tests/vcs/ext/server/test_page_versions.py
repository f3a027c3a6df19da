"""The pages of a file and its history act on the right file, and show only what they may."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.heads import commit_changes
from support.served_pages import Visit, replica, visit

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")


@pytest.mark.parametrize("is_one_commit", [False, True])
def test_restore_follows_a_file_whose_old_name_another_has_taken(
    replica: Replica, visit: Visit, is_one_commit: bool
) -> None:
    first, second, other, gone = b"first\n", b"second\n", b"other\n", b"gone\n"
    start = commit_changes(replica, "start", {"a": first, "b": other, "x": gone, "y": b"stays\n"})
    commit_changes(replica, "edit", {"a": second, "x": None})
    if not is_one_commit:
        commit_changes(replica, "move", {"a": None, "c": second})
    commit_changes(replica, "move", {"a": other, "b": None, "c": second})
    commit_changes(replica, "move", {"x": b"stays\n", "y": None})
    ada = visit()
    page = ada.page
    ada.go(f"#/commit/{start}")
    page.locator("main").get_by_role("link", name="a", exact=True).click()
    expect(page.locator(".offer")).to_contain_text("where the file is called c")
    page.get_by_role("button", name="Restore").click()
    expect(page.get_by_role("heading", name="restore c")).to_be_visible()
    assert [read_file(replica, "main", path) for path in "ac"] == [other, first]
    ada.go(f"#/tree/x?rev={start}")
    expect(page.locator("main")).to_contain_text("another one has taken its name")
    expect(page.get_by_role("button", name="Restore")).to_have_count(0)
