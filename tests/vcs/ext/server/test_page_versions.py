"""The pages of a file and its history act on the right file, and show only what they may."""

import pytest

from pyvcs import Repository
from pyvcs.ext.server import revoke_token
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.browsers import expect
from support.heads import commit_changes
from support.people import root_of
from support.served_pages import Visit, replica, visit
from support.waiting import wait_until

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
    expect(page.locator(".offer")).to_contain_text("seems to have been renamed to c")
    expect(page.locator(".offer button")).to_have_text(["Replace a", "Replace c"])
    page.get_by_role("button", name="Replace c").click()
    expect(page.get_by_role("heading", name="restore c")).to_be_visible()
    assert [read_file(replica, "main", path) for path in "ac"] == [other, first]
    ada.go(f"#/tree/x?rev={start}")
    expect(page.locator("main")).to_contain_text("another one has taken its name")
    expect(page.get_by_role("button", name="Restore")).to_have_count(0)


def test_you_find_what_was_deleted_and_restore_it(replica: Replica, visit: Visit) -> None:
    files = {"<i>jan.txt": b"rows\n", "docs/a": b"a", "docs/b": b"b"}
    commit_changes(replica, "start", {**files})
    commit_changes(replica, "next", dict.fromkeys(files) | {"feb.txt": b"rows\n"})
    commit_changes(replica, "correct", {"feb.txt": b"other rows\n"})
    ada = visit()
    page = ada.page
    page.get_by_label("Find a file").fill("JAN")
    page.locator("#files").get_by_role("link", name="<i>jan.txt").click()
    renamed = page.get_by_role("link", name="renamed to feb.txt")
    expect(renamed).to_have_attribute("href", "#/history/feb.txt")
    page.get_by_role("link", name="View").click()
    expect(page.get_by_role("button", name="Replace feb.txt")).to_be_visible()
    page.get_by_role("button", name="Restore as <i>jan.txt").click()
    expect(page.get_by_role("heading", name="restore <i>jan.txt")).to_be_visible()
    ada.go("#/history/docs")
    page.get_by_role("link", name="View").click()
    page.get_by_role("button", name="Restore 2 deleted files").click()
    expect(page.get_by_role("heading", name="restore docs")).to_be_visible()
    assert {path: read_file(replica, "main", path) for path in files} == files
    assert read_file(replica, "main", "feb.txt") == b"other rows\n"


def test_the_history_of_a_row_shows_the_cells_that_each_commit_changed(
    replica: Replica, visit: Visit
) -> None:
    def table(name: bytes, price: int) -> dict[str, bytes]:
        return {"a.csv": b"sku,name,stock,price\nA1,%s,3,%d\nA2,Jam,4,2\n" % (name, price)}

    start = commit_changes(replica, "start", table(b"Tea", 10))
    commit_changes(replica, "rename", table(b"Green", 10), onto=start)
    commit_changes(replica, "raise", table(b"Tea", 15), onto=start)
    ada = visit()
    ada.go("#/blame/a.csv")
    ada.page.get_by_role("button", name="History of /A1").click()
    entries = ada.page.locator("#side li")
    expect(entries.filter(has_text="rename").locator(".cell")).to_have_text(["name: Tea → Green"])
    expect(entries.filter(has_text="raise").locator(".cell")).to_have_text(["price: 10 → 15"])
    expect(entries.last.locator(".cell")).to_have_count(4)


@pytest.mark.parametrize("is_live", [False, True])
def test_set_again_keeps_the_order_of_keys(replica: Replica, visit: Visit, is_live: bool) -> None:
    old = b'{"rooms": {"10": "a", "2": [{"7": 1, "3": 2}]}}\n'
    rules = {".pyvcs.toml": b'version = 1\nlive = ["/a.json"]\n'} if is_live else {}
    commit_changes(replica, "start", {"a.json": old} | rules)
    commit_changes(replica, "edit", {"a.json": b'{"rooms": {"10": "b"}}\n'})
    ada = visit()
    ada.go("#/edit/a.json")
    tools = ada.page.locator('.member[data-pointer="/rooms"] > .tools')
    tools.get_by_title("Who set this?").dispatch_event("click")
    ada.page.get_by_role("button", name="Set again").last.click()
    if not is_live:
        ada.save()
    wait_until(lambda: b'"a"' in read_file(replica, "main", "a.json"), "the value is saved")
    assert read_file(replica, "main", "a.json") == old


def test_a_file_that_is_not_in_utf8_says_so_and_offers_no_edit(
    replica: Replica, visit: Visit
) -> None:
    files = {"a.csv": "name,fee\nthé,2\n".encode("cp1252"), "caf\udce9.txt": b"open\n"}
    commit_changes(replica, "start", files)
    ada = visit()
    main = ada.page.locator("main")
    main.get_by_role("link", name="caf").click()
    expect(main).to_contain_text("can't edit this file here, because its name is not in UTF-8")
    expect(main.locator(".source")).to_have_text("open")
    expect(main.locator(".tabs a")).to_have_text(["View", "Blame", "History"])
    main.get_by_role("link", name="Blame").click()
    expect(main.locator(".blame")).to_contain_text("open")
    expect(main.locator(".tabs a")).to_have_text(["View", "Blame", "History"])
    main.get_by_role("link", name="History").click()
    expect(main.locator(".graph")).to_contain_text("start")
    ada.go("#/edit/a.csv")
    expect(main).to_contain_text("not in UTF-8; save it in that encoding. Until then, you can't")
    expect(main.locator(".tabs a")).to_have_text(["View", "Blame", "History"])


def test_signing_out_clears_other_tabs(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"salaries.txt": b"a million\n"})
    ada = visit()
    viewer, editor = ada.open("#/tree/salaries.txt"), ada.open("#/edit/salaries.txt")
    expect(viewer.locator(".source")).to_have_text("a million")
    expect(editor.locator("textarea")).to_have_value("a million\n")
    ada.page.get_by_role("button", name="Sign out").click()
    for tab in (viewer, editor):
        expect(tab.get_by_label("Token")).to_be_visible()
        expect(tab.locator("main")).to_be_empty()
        assert "salaries" not in tab.content() + tab.title()


def test_after_your_token_is_revoked_your_words_stay_out_of_the_password_box(
    replica: Replica, visit: Visit
) -> None:
    rules = b'version = 1\nlive = ["/a.txt"]\n'
    commit_changes(replica, "start", {"a.txt": b"", ".pyvcs.toml": rules})
    ada = visit()
    page = ada.page
    ada.go("#/edit/a.txt")
    page.locator("textarea").click()
    with Repository.open(root_of(replica)) as store:
        revoke_token(store, "ada")
    page.keyboard.type("so")
    expect(page.get_by_label("Token")).to_be_visible()
    page.keyboard.type(" my words\ngo on")
    expect(page.get_by_label("Token")).to_have_value("")
    expect(page.locator("#who")).to_have_text("Your token is no longer valid.")
    ada.sees_state("Your token is invalid")


def test_a_view_says_that_the_server_does_not_respond(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.txt": b""})
    ada = visit()
    ada.page.route("**/api/**", lambda route: route.abort())
    ada.go("#/tree/a.txt")
    expect(ada.page.locator("main")).to_contain_text("The server does not respond")
