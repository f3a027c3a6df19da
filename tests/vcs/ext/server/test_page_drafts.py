"""A file that isn't live is a draft in the browser, until you save it."""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Identity, Repository
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.ext.server.tokens import TokenStore
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import switch
from pyvcs.operations.undo import undo
from pyvcs.queries.commit_files import read_file
from pyvcs.queries.log import log
from pyvcs.replica import Replica
from support.browsers import Person, expect
from support.heads import commit_changes
from support.people import commit, files_in, new_repository, root_of
from support.replication.servers import Ui, new_token, serving
from support.waiting import wait_until

pytestmark = pytest.mark.needs("chromium")

FILES = {
    "a.json": b'{"timeout": 30, "host": "dock", "ports": [80]}\n',
    "a.yaml": b"timeout: 30\nhost: dock\n",
    "a.toml": b"timeout = 30\n",
    "a.md": b"[Home](/)\n",
}


@pytest.fixture
def replica(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "settings")
    commit(replica, {**FILES}, "start")
    return replica


@pytest.fixture
def ada(browser: Any, replica: Replica) -> Iterator[Person]:
    with serving(replica) as url:
        person = Person(browser, url, new_token(replica, "ada"))
        with closing(person.context):
            yield person
    assert person.errors == []


def commits(replica: Replica) -> set[Oid]:
    return {step.oid for step in log(replica)}


def settings(replica: Replica) -> Any:
    return json.loads(read_file(replica, "main", "a.json"))


def start_draft(person: Person) -> None:
    """Type the timeout 120 in the form, key by key."""
    person.go("#/edit/a.json")
    person.field("/timeout").clear()
    person.page.keyboard.type("120")


def click(person: Person, name: str) -> None:
    person.page.get_by_role("button", name=name).click()


def sees_failure(person: Person, reason: str) -> None:
    expect(person.page.locator(".save").get_by_role("alert")).to_contain_text(reason)


def wait_for_questions(person: Person, count: int) -> None:
    # Playwright handles dialogs only during its own calls.
    wait_until(lambda: bool(person.page.title()) and len(person.questions) == count, "a question")


def test_only_save_commits_and_it_commits_once(ada: Person, replica: Replica) -> None:
    [opened] = commits(replica)
    ada.page.clock.install()
    start_draft(ada)
    ada.field("/host").fill("pier")
    click(ada, "Add")
    ada.page.keyboard.type("443")
    ada.page.clock.run_for(5000)  # A live document would have been saved long ago.
    ada.sees_state("Unsaved changes")
    assert commits(replica) == {opened}
    ada.save()
    [saved] = commits(replica) - {opened}
    assert replica.store.commit(saved).parents == (opened,)
    assert settings(replica) == {"timeout": 120, "host": "pier", "ports": [80, 443]}
    expect(ada.page.get_by_role("button", name="Save")).to_be_disabled()
    ada.go("#/")
    assert ada.questions == []


def test_save_merges_what_arrived_while_you_typed(ada: Person, replica: Replica) -> None:
    [opened] = commits(replica)
    ada.go("#/edit/a.yaml")
    text = ada.page.locator("textarea")
    text.fill("timeout: 120 # 🚢\nhost: dock\n")
    theirs = commit_changes(replica, "move", {"a.yaml": b"timeout: 30\nhost: pier\n"})
    other_tab = ada.open("#/edit/a.yaml")
    expect(other_tab.locator("textarea")).to_have_value("timeout: 30\nhost: pier\n")
    expect(ada.page.locator(".person")).to_have_count(1)  # This event follows that of the commit.
    expect(text).to_have_value("timeout: 120 # 🚢\nhost: dock\n")
    text.press("Control+s")
    for page in (ada.page, other_tab):
        expect(page.locator("textarea")).to_have_value("timeout: 120 # 🚢\nhost: pier\n")
    new = [replica.store.commit(oid) for oid in commits(replica) - {opened, theirs}]
    assert [each.parents for each in new if not each.is_automatic] == [(opened,)]


def test_a_conflict_after_save_shows_both_values(ada: Person, replica: Replica) -> None:
    start_draft(ada)
    commit_changes(replica, "slower", {"a.json": FILES["a.json"].replace(b"30", b"60")})
    ada.save()
    expect(ada.page.locator(".save")).to_contain_text("This file has 1 conflict.")
    expect(ada.page.locator(".sides")).to_contain_text("60")
    ada.page.locator('.sides > div:has(mark:text-is("120")) button').click()
    expect(ada.page.get_by_text("This file has")).to_be_hidden()
    ada.sees("/timeout", "120")
    assert settings(replica)["timeout"] == 120


def test_save_asks_if_a_document_does_not_parse(ada: Person, replica: Replica) -> None:
    start = commits(replica)
    invalid = {"a.yaml": "a: b: c", "a.toml": "fee = 6,50", "a.json": '{"timeout": 1,}'}
    for path, text in invalid.items():
        ada.says_yes = True
        ada.go(f"#/edit/{path}?text=1")
        ada.says_yes, ada.questions = False, []
        ada.page.get_by_label(path).fill(text)
        click(ada, "Save")
        wait_for_questions(ada, 1)
        assert ada.questions[0].startswith(f"{path} doesn't parse")
        assert "line 1" in ada.questions[0]
        assert "<unicode string>" not in ada.questions[0]
        ada.sees_state("Unsaved changes")
    assert commits(replica) == start
    ada.says_yes = True
    ada.save()
    assert read_file(replica, "main", "a.json") == b'{"timeout": 1,}'
    ada.questions = []
    ada.go("#/edit/a.md")
    ada.page.get_by_label("a.md").fill("[Start](/)")
    ada.save()
    assert ada.questions == []


def test_save_waits_for_a_valid_number(ada: Person, replica: Replica) -> None:
    start_draft(ada)
    ada.page.keyboard.type(",5")
    ada.field("/host").fill("pier")
    click(ada, "Save")
    expect(ada.field("/timeout")).to_be_focused()
    ada.sees_state("Unsaved changes")
    assert settings(replica)["host"] == "dock"


def test_every_way_out_asks_first(ada: Person, replica: Replica) -> None:
    page, start = ada.page, commits(replica)
    ways_out: list[Callable[[], object]] = [
        lambda: page.evaluate("history.back()"),
        lambda: click(ada, "Cancel"),
        page.get_by_role("link", name="Text").click,
        page.get_by_role("link", name="Branches").click,
        lambda: page.evaluate("location.hash = '#token=other'"),
        lambda: page.evaluate("location.reload()"),
        lambda: page.close(run_before_unload=True),
    ]
    start_draft(ada)
    ada.says_yes = False
    for count, leave in enumerate(ways_out, start=1):
        leave()
        wait_for_questions(ada, count)
        expect(page).to_have_url(f"{ada.url}#/edit/a.json")
        ada.sees("/timeout", "120")
    ada.says_yes = True
    click(ada, "Cancel")
    expect(page.locator(".source")).to_contain_text('"timeout": 30')
    ada.go("#/edit/a.json")
    ada.sees("/timeout", "30")
    assert commits(replica) == start


def test_a_draft_survives_a_lost_login(ada: Person, replica: Replica) -> None:
    start_draft(ada)
    TokenStore(replica.backend).revoke("ada")
    ada.context.set_offline(True)  # The event stream connects again, and is refused.
    ada.sees_state("Offline")
    ada.context.set_offline(False)
    ada.sees_state("Your token is invalid")
    expect(ada.field("/timeout")).to_be_focused()
    click(ada, "Save")
    ada.page.get_by_label("Token").fill(new_token(replica, "ada-again"))
    click(ada, "Open")
    expect(ada.page.locator("#login")).to_be_hidden()
    ada.save()
    assert (settings(replica)["timeout"], ada.questions) == (120, [])


def test_a_refused_draft_stays_until_it_is_mended(ada: Person, replica: Replica) -> None:
    commit_changes(replica, "rules", {".pyvcs.toml": b"version = 1\n"})
    ada.go("#/edit/.pyvcs.toml")
    text = ada.page.locator("textarea")
    text.fill("version = 1\nlife = []\n")
    click(ada, "Save")
    sees_failure(ada, "life")
    expect(text).to_have_value("version = 1\nlife = []\n")
    text.fill("version = 1\nlive = []\n")
    ada.save()
    assert read_file(replica, "main", ".pyvcs.toml") == b"version = 1\nlive = []\n"


def test_a_new_violation_shows_beside_the_draft(ada: Person, replica: Replica) -> None:
    rules = (
        b'version = 1\n[[file]]\npath = "a.csv"\n[[file.place]]\npointer = ""\nunique = "mail"\n'
    )
    commit_changes(replica, "rules", {".pyvcs.toml": rules, "a.csv": b"id,mail\n1,<b>\n"})
    ada.go("#/edit/a.csv")
    text = ada.page.locator("textarea")
    text.fill("id,mail\n1,<b>\n2,<b>\n")
    click(ada, "Save")
    sees_failure(ada, "<b>")
    expect(text).to_have_value("id,mail\n1,<b>\n2,<b>\n")
    text.fill("id,mail\n1,<b>\n2,c\n")
    ada.save()
    assert read_file(replica, "main", "a.csv") == b"id,mail\n1,<b>\n2,c\n"


def test_a_draft_of_an_undone_version_says_what_to_do(ada: Person, replica: Replica) -> None:
    start_draft(ada)
    ada.save()
    ada.field("/host").fill("pier")
    undo(replica)
    click(ada, "Save")
    sees_failure(ada, "Copy your changes, reload this page")
    ada.sees("/host", "pier")
    ada.page.reload()
    ada.field("/host").fill("pier")
    ada.save()
    assert settings(replica) == {"timeout": 30, "host": "pier", "ports": [80]}


def test_a_save_whose_response_was_lost_can_be_repeated(ada: Person, replica: Replica) -> None:
    def lose(route: Any) -> None:
        route.fetch()
        route.abort()

    start_draft(ada)
    ada.page.route("**/api/documents/**", lose, times=3)
    click(ada, "Save")
    sees_failure(ada, "does not respond")
    ada.save()
    assert (len(commits(replica)), settings(replica)["timeout"]) == (2, 120)


def test_typing_on_after_a_lost_response_applies_no_edit_twice(
    ada: Person, replica: Replica
) -> None:
    def lose(route: Any) -> None:
        route.fetch()
        route.abort()

    start_draft(ada)
    ada.page.route("**/api/documents/**", lose, times=3)
    click(ada, "Save")
    sees_failure(ada, "does not respond")
    ada.field("/timeout").fill("121")
    ada.save()
    assert (settings(replica)["timeout"], conflicts_in_commit(replica)) == (121, ())


def test_what_you_type_during_a_save_is_the_next_draft(ada: Person, replica: Replica) -> None:
    waiting: list[Any] = []
    start_draft(ada)
    ada.page.route("**/api/documents/**", lambda route: waiting.append(route))
    ada.page.keyboard.press("Meta+s")
    wait_until(lambda: bool(ada.page.title() and waiting), "the request")
    ada.page.keyboard.type("0")
    waiting[0].continue_()
    ada.page.unroute("**/api/documents/**")
    ada.sees_state("Unsaved changes")
    assert settings(replica)["timeout"] == 120
    ada.save()
    assert (len(commits(replica)), settings(replica)["timeout"]) == (3, 1200)


def test_save_in_ui_asks_after_a_switch_and_is_one_step(browser: Any, replica: Replica) -> None:
    root = root_of(replica)
    with Ui(root, "--no-browser") as ui:
        owner = Person(browser, ui.url, ui.token)
        start_draft(owner)
        switch(replica, "topic", create=True)
        owner.save()
        assert owner.questions == ["The current branch is now topic. Save to topic?"]
        owner.field("/timeout").fill("240")
        owner.save()
        owner.context.close()
    assert (settings(replica)["timeout"], len(owner.questions)) == (30, 1)
    assert b"240" in files_in(root)["a.json"]
    undo(replica)
    assert b"120" in read_file(replica, "topic", "a.json")


def test_a_third_value_takes_one_step(ada: Person, replica: Replica) -> None:
    [first] = commits(replica)
    for timeout in (b"40", b"50"):
        commit_changes(
            replica, "edit", {"a.json": FILES["a.json"].replace(b"30", timeout)}, onto=first
        )
    start_draft(ada)
    click(ada, "as it is now")
    expect(ada.page.locator(".conflict")).to_have_count(0)
    assert settings(replica)["timeout"] == 120


def test_a_commit_shows_its_record_and_the_date_of_its_author(
    ada: Person, replica: Replica
) -> None:
    shop, time = Repository(replica), datetime(2019, 6, 15, tzinfo=UTC)
    for price in (600, 750):
        menu = {"dishes": [{"id": "pie", "price": price}]}
        shop.save({"menu.json": menu}, "butter", onto="main", author=Identity("Ben", ""), time=time)
    ada.go("#/commit/main")
    expect(ada.page.locator(".values")).to_contain_text('In the record with id "pie"')
    expect(ada.page.locator(".facts")).to_contain_text("2019")


def test_ui_tells_you_of_your_other_window(browser: Any, replica: Replica) -> None:
    with Ui(root_of(replica), "--no-browser") as ui:
        one, other = (Person(browser, ui.url, ui.token) for _ in range(2))
        with closing(one.context), closing(other.context):
            one.go("#/edit/a.json")
            start_draft(other)
            expect(one.page.locator(".here")).to_have_text("You are editing this in another window")


def test_a_message_is_optional_and_counts_for_one_save(ada: Person, replica: Replica) -> None:
    start_draft(ada)
    message = ada.page.get_by_label("Commit message")
    message.fill("Wait longer")
    message.press("Enter")
    ada.sees_state("Saved")
    expect(message).to_have_value("")
    ada.field("/host").fill("pier")
    ada.save()
    subjects = [replica.store.commit(step.oid).subject for step in log(replica)]
    assert subjects == ["update a.json", "Wait longer", "start"]


LATE_NEWS = """async () => {
  const gate = Promise.withResolvers();
  window.sendNews = gate.resolve;
  const transform = async (part, stream) => {
    if (new TextDecoder().decode(part).includes('"error"') && window.isLate) await gate.promise;
    stream.enqueue(part);
  };
  (await import('./live.js')).respondWith(async (url, options) => {
    const response = await fetch(url, options);
    if (!url.pathname.includes('/events/')) return response;
    return new Response(response.body.pipeThrough(new TransformStream({transform})), response);
  });
}"""
"""Once `isLate` is set, the news that a file is gone waits for `sendNews`."""


@pytest.mark.parametrize("is_news_late", [False, True])
def test_a_draft_follows_a_rename_when_you_save_it(
    ada: Person, replica: Replica, is_news_late: bool
) -> None:
    ada.page.evaluate(LATE_NEWS)
    ada.go("#/edit/a.yaml")
    text = ada.page.locator("textarea")
    text.fill("timeout: 120\nhost: dock\n")
    commit_changes(replica, "rename", {"a.yaml": None, "b.yaml": FILES["a.yaml"]})
    ada.page.evaluate("isLate => { window.isLate = isLate; }", is_news_late)
    ada.save()
    ada.page.evaluate("sendNews()")
    expect(ada.page.locator("main h1")).to_have_text("b.yaml")
    assert ada.page.title().startswith("b.yaml")
    text.fill("timeout: 120\nhost: pier\n")
    ada.save()
    assert read_file(replica, "main", "b.yaml") == b"timeout: 120\nhost: pier\n"
