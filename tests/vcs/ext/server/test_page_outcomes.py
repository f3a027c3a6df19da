"""The page says what has happened: after a lost response, in the history, and at signing in."""

from collections.abc import Callable
from typing import Any

import pytest

from pyvcs.queries.commit_files import list_files, read_commit, read_file
from pyvcs.queries.log import log
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import READ_ONLY
from support.browsers import USE_NETWORK, Person, expect
from support.heads import commit_changes
from support.replication.servers import new_token
from support.served_pages import Visit, replica, visit
from support.waiting import wait_until

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")


def click(person: Person, name: str) -> None:
    person.page.get_by_role("button", name=name).first.click()


def type_text(person: Person, path: str, text: str) -> None:
    person.go(f"#/edit/{path}?text=1")
    person.page.locator("textarea").fill(text)


def save(person: Person) -> Any:
    type_text(person, "b.txt", "mine\n")
    return person.page.locator("#state").get_by_text("Saved", exact=True)


def restore(person: Person) -> Any:
    person.go("#/tree/a.txt?rev=main^1~1")
    return person.page.get_by_role("heading", name="restore a.txt")


def keep(person: Person) -> Any:
    person.go("#/conflicts")
    return person.page.get_by_text("Your choice is")


@pytest.mark.parametrize("losses", [1, 3], ids=["once", "until you try again"])
@pytest.mark.parametrize(
    ("name", "prepare"), [("Save", save), ("Restore", restore), ("Keep", keep)]
)
def test_a_lost_response_is_no_failure_and_makes_one_commit(
    replica: Replica, visit: Visit, name: str, prepare: Callable[[Person], Any], losses: int
) -> None:
    lost: list[object] = []

    def lose(route: Any) -> None:
        if route.request.method != "POST" or len(lost) == losses:
            route.continue_()
        else:
            lost.append(route.fetch())
            route.abort()

    start = commit_changes(replica, "start", {"a.txt": b"old\n", "b.txt": b""})
    for word in (b"pier\n", b"quay\n"):
        commit_changes(replica, "edit", {"a.txt": word}, onto=start)
    before = len(list(log(replica)))
    ada = visit()
    success = prepare(ada)
    ada.page.route("**/api/{documents/*,restore,conflicts}*", lose)
    click(ada, name)
    if losses > 1:
        expect(ada.page.locator("main")).to_contain_text("may or may not be")
        click(ada, name)
    expect(success).to_be_visible()
    assert (len(lost), len(list(log(replica)))) == (losses, before + 1)


def test_a_choice_in_the_editor_outlasts_a_lost_response(replica: Replica, visit: Visit) -> None:
    def lose(route: Any) -> None:
        route.fetch()
        route.abort()

    start = commit_changes(replica, "start", {"a.txt": b"old\n"})
    for word in (b"pier\n", b"quay\n"):
        commit_changes(replica, "edit", {"a.txt": word}, onto=start)
    ada = visit()
    ada.go("#/edit/a.txt")
    ada.page.route("**/api/conflicts", lose, times=1)
    with ada.page.expect_response("**/api/conflicts") as repeated:
        click(ada, "Keep this")
    assert repeated.value.ok
    expect(ada.page.locator(".conflict")).to_have_count(0)
    expect(ada.page.locator("#unresolved")).to_be_empty()


@pytest.mark.parametrize("step", ["status", "syntax/*", "documents/*"])
def test_a_save_does_not_wait_for_ever(replica: Replica, visit: Visit, step: str) -> None:
    commit_changes(replica, "start", {"a.txt": b"old\n"})
    ada = visit()
    ada.page.clock.install()
    type_text(ada, "a.txt", "new\n")
    waiting: list[Any] = []
    ada.page.route(f"**/api/{step}", lambda route: waiting.append(route))
    click(ada, "Save")
    wait_until(lambda: bool(ada.page.title() and waiting), "the request")
    ada.page.clock.fast_forward(60_000)
    expect(ada.page.locator(".save")).to_contain_text("does not respond")
    ada.page.unroute_all()
    ada.save()
    assert read_file(replica, "main", "a.txt") == b"new\n"


def test_you_restore_a_version_from_before_a_rename(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"old.txt": b"first\n"})
    commit_changes(replica, "edit", {"old.txt": b"second\n"})
    commit_changes(replica, "move", {"old.txt": None, "new.txt": b"second\n"})
    ada = visit()
    ada.go("#/history/new.txt")
    views = ada.page.locator(".graph").get_by_role("link", name="View")
    expect(views).to_have_count(3)
    views.last.click()
    expect(ada.page.locator(".source")).to_have_text("first")
    click(ada, "Replace new.txt")
    expect(ada.page.get_by_role("heading", name="restore new.txt")).to_be_visible()
    assert (list_files(replica), read_file(replica, "main", "new.txt")) == (["new.txt"], b"first\n")


@pytest.mark.parametrize("year", [2019, 2090])
def test_a_wrong_clock_does_not_date_a_commit(replica: Replica, visit: Visit, year: int) -> None:
    earliest, now_ms = replica.now_ms() // 1000 - 60, replica.now_ms
    replica.now_ms = lambda: 1_600_000_000_000
    commit_changes(replica, "start", {"a.txt": b"old\n"})
    replica.now_ms = now_ms
    ada = visit()
    ada.page.clock.set_fixed_time(f"{year}-06-15T12:00:00Z")
    type_text(ada, "a.txt", "new\n")
    ada.save()
    assert earliest <= read_commit(replica, "main").authored.seconds <= replica.now_ms() / 1000


def test_save_asks_about_a_new_row_with_too_many_cells(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.csv": b"name,fee\ntea,2\nsoup,4,hot\n"})
    ada = visit()
    type_text(ada, "a.csv", 'name,fee\ntea,"2,50"\nsoup,5,hot\n')
    ada.save()
    assert ada.questions == []
    ada.page.locator("textarea").fill("name,fee\ntea,2,50\nsoup,5,hot\n")
    ada.save()
    [question] = ada.questions
    assert "line 2 has 3 cells, but the header has 2" in question


def stored_tokens(person: Person) -> list[str]:
    return list(person.page.evaluate("Object.values(localStorage)"))


def test_only_a_token_that_works_is_stored(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.txt": b""})
    ada, token = visit(), new_token(replica, "bob")
    page = ada.page
    page.evaluate("localStorage.clear()")
    page.reload()
    for wrong, reason in ((f"“{token}”", "without quotes"), ("pyvcs_wrong", "unknown")):
        page.get_by_label("Token").fill(wrong)
        click(ada, "Open")
        expect(page.locator("#login")).to_contain_text(reason)
        assert stored_tokens(ada) == []
    page.get_by_label("Token").fill(token)
    click(ada, "Open")
    expect(page.locator("#account")).to_contain_text("Signed in as bob.")
    page.goto(f"{ada.url}#token=pyvcs_wrong")
    expect(page.locator("#login")).to_be_visible()  # Until the reload, it has its old text.
    expect(page.locator("#login")).to_contain_text("unknown")
    assert stored_tokens(ada) == [token]


def test_a_stored_token_with_quotes_locks_nobody_out(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.txt": b""})
    page = visit().page
    page.evaluate("localStorage.setItem('pyvcs:token', '“pyvcs_1”')")
    page.reload()
    expect(page.get_by_label("Token")).to_be_visible()


def test_you_sign_out_of_all_tabs_and_keep_their_drafts(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.txt": b""})
    ada = visit()
    type_text(ada, "a.txt", "unsaved")
    other = ada.open("#/")
    other.get_by_role("button", name="Sign out").click()
    expect(other.get_by_label("Token")).to_be_visible()
    expect(ada.page.locator("#account")).to_contain_text("not signed in")
    assert stored_tokens(ada) == []
    click(ada, "Save")
    ada.page.get_by_label("Token").fill(new_token(replica, "bob"))
    click(ada, "Open")
    expect(ada.page.locator("#account")).to_contain_text("Signed in as bob.")
    ada.save()
    assert read_file(replica, "main", "a.txt") == b"unsaved"


FILL_STORAGE = """() => {
  const {setItem} = Storage.prototype;
  Storage.prototype.setItem = function (key, value) {
    if (key.startsWith('pyvcs:unsent:')) throw new DOMException('full', 'QuotaExceededError');
    setItem.call(this, key, value);
  };
}"""


def with_unsent_edit(replica: Replica, visit: Visit) -> Person:
    rules = b'version = 1\nlive = ["/a.txt"]\n'
    commit_changes(replica, "start", {"a.txt": b"", ".pyvcs.toml": rules})
    ada = visit()
    ada.page.evaluate(USE_NETWORK, "loses edits")
    with ada.page.expect_console_message(lambda message: message.text == "lost"):
        type_text(ada, "a.txt", "by ada")
    return ada


@pytest.mark.parametrize("is_in_other_tab", [False, True])
def test_the_next_person_sends_none_of_your_edits(
    replica: Replica, visit: Visit, is_in_other_tab: bool
) -> None:
    ada = with_unsent_edit(replica, visit)
    tab = ada.open("#/") if is_in_other_tab else ada.page
    tab.get_by_role("button", name="Sign out").click()
    for page in (tab, ada.page):
        expect(page.get_by_label("Token")).to_be_visible()
    assert ada.questions == ["Your last edits of a.txt are not saved. Discard them, and sign out?"]
    assert stored_tokens(ada) == []
    ada.page.evaluate(USE_NETWORK, "good")
    ada.page.get_by_label("Token").fill(new_token(replica, "bob"))
    click(ada, "Open")
    expect(ada.page.locator("#account")).to_contain_text("Signed in as bob.")
    expect(ada.page.locator("textarea")).to_have_value("")
    ada.page.locator("textarea").fill("by bob")
    wait_until(lambda: read_file(replica, "main", "a.txt") == b"by bob", "Bob's edit")


def test_signing_out_in_another_tab_leaves_you_the_edits_that_were_refused(
    replica: Replica, visit: Visit
) -> None:
    ada = with_unsent_edit(replica, visit)
    ada.go("#/history")
    ada.page.route("**/api/documents/a.txt*", lambda route: route.fulfill(status=409, json={}))
    ada.page.evaluate(USE_NETWORK, "good")
    expect(ada.page.locator("#refused")).to_contain_text("Your edits of a.txt were not saved")
    ada.open("#/").get_by_role("button", name="Sign out").click()
    ada.page.get_by_label("Token").fill(new_token(replica, "ada-again"))
    click(ada, "Open")
    expect(ada.page.locator("#account")).to_contain_text("Signed in as ada-again.")
    ada.go("#/edit/a.txt?text=1")
    expect(ada.page.locator("section:has-text('Not saved')")).to_contain_text("by ada")
    assert read_file(replica, "main", "a.txt") == b""


@pytest.mark.parametrize("is_open", [False, True])
def test_signing_out_in_another_tab_leaves_you_the_edits_that_the_browser_could_not_store(
    replica: Replica, visit: Visit, is_open: bool
) -> None:
    ada = with_unsent_edit(replica, visit)
    ada.page.evaluate(FILL_STORAGE)
    ada.page.locator("textarea").fill("by ada, at length")
    if not is_open:
        ada.go("#/history")
    ada.open("#/").get_by_role("button", name="Sign out").click()
    expect(ada.page.get_by_label("Token")).to_be_visible()
    assert ada.questions == []
    ada.page.evaluate(USE_NETWORK, "good")
    ada.page.get_by_label("Token").fill(new_token(replica, "ada-again"))
    click(ada, "Open")
    expect(ada.page.locator("#account")).to_contain_text("Signed in as ada-again.")
    ada.go("#/edit/a.txt?text=1")
    expect(ada.page.locator("textarea")).to_have_value("")
    expect(ada.page.locator("section:has-text('Not saved')")).to_contain_text("by ada, at length")
    assert read_file(replica, "main", "a.txt") == b""


def test_the_late_response_to_a_discarded_edit_drops_no_other(
    replica: Replica, visit: Visit
) -> None:
    ada = with_unsent_edit(replica, visit)
    delayed: list[Any] = []
    ada.page.route("**/api/documents/a.txt*", lambda route: delayed.append(route), times=1)
    with ada.page.expect_request("**/api/documents/a.txt*"):
        ada.page.evaluate(USE_NETWORK, "good")
    ada.open("#/").get_by_role("button", name="Sign out").click()
    ada.page.get_by_label("Token").fill(new_token(replica, "bob"))
    click(ada, "Open")
    expect(ada.page.locator("#account")).to_contain_text("Signed in as bob.")
    expect(ada.page.locator("textarea")).to_have_value("")
    ada.page.locator("textarea").fill("by bob")
    delayed[0].fulfill(json={"mine": "late"})
    ada.sees_state("Saved")
    assert read_file(replica, "main", "a.txt") == b"by bob"


def test_you_can_stay_signed_in_until_your_edits_are_saved(replica: Replica, visit: Visit) -> None:
    ada = with_unsent_edit(replica, visit)
    ada.says_yes = False
    with ada.page.expect_event("dialog"):
        click(ada, "Sign out")
    ada.page.evaluate(USE_NETWORK, "good")
    wait_until(lambda: read_file(replica, "main", "a.txt") == b"by ada", "Ada's edit")


def test_signing_out_saves_your_last_edits(replica: Replica, visit: Visit) -> None:
    ada = with_unsent_edit(replica, visit)
    ada.page.evaluate(USE_NETWORK, "good")
    click(ada, "Sign out")
    expect(ada.page.get_by_label("Token")).to_be_visible()
    wait_until(lambda: read_file(replica, "main", "a.txt") == b"by ada", "Ada's edit")
    assert stored_tokens(ada) == []


def test_a_reader_learns_why_nothing_can_be_edited(replica: Replica, visit: Visit) -> None:
    commit_changes(replica, "start", {"a.txt": b""})
    account = visit("guest", READ_ONLY).page.locator("#account")
    expect(account).to_contain_text(
        "Signed in as guest. Your token may read main, but not edit it."
    )
    expect(visit().page.locator("#account")).not_to_contain_text("not edit")
