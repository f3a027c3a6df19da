"""What you have begun in a page stays yours, whatever others do meanwhile."""

import json
from typing import Any

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.commit_files import list_files, read_file
from pyvcs.replica import Replica
from support.browsers import USE_NETWORK, Person, expect
from support.heads import commit_changes
from support.served_pages import Visit, replica, visit
from support.waiting import wait_until

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")

RULES = b'version = 1\nlive = ["/live/**"]\n'
BOARD = "live/board.json"
SELECT = "(field, range) => { field.focus(); field.setSelectionRange(...range); }"

NEVER_PAUSE = """() => {
  const usual = setTimeout;
  window.setTimeout = (call, ms) => usual(call, ms > 2000 ? 600_000 : ms);
}"""
"""Keeps a busy machine from looking like a pause in the typing."""

HOLD_EDITS = """async () => {
  const gate = Promise.withResolvers();
  window.sendEdits = gate.resolve;
  (await import('./live.js')).respondWith(async (url, options) => {
    if (url.pathname.includes('/documents/')) await gate.promise;
    return fetch(url, options);
  });
}"""
"""Lets the edits of a page wait for `sendEdits`, so that they don't know those of others."""


def commit(replica: Replica, content: Any, path: str = BOARD) -> None:
    text = content if isinstance(content, str) else json.dumps(content)
    commit_changes(replica, "edit", {".pyvcs.toml": RULES, path: text.encode()})


def saved(replica: Replica, path: str = BOARD) -> Any:
    return json.loads(read_file(replica, "main", path))


def editing(person: Person, path: str = BOARD) -> Person:
    person.go(f"#/edit/{path}")
    person.sees_state("Saved")
    return person


def click(person: Person, name: str) -> None:
    person.page.get_by_role("button", name=name).first.click()


def hears_all_so_far(person: Person, visit: Visit, path: str = BOARD) -> None:
    """Wait for the news that somebody else has opened the file, which follows all earlier news."""
    editing(visit("cleo"), path)
    expect(person.page.locator("#people")).to_contain_text("cleo")


@pytest.mark.parametrize("is_record", [False, True])
def test_two_people_who_add_items_without_ids_get_one_each(
    replica: Replica, visit: Visit, is_record: bool
) -> None:
    def item(name: str) -> Any:
        return {"food": name, "shop": ""} if is_record else name

    commit(replica, {"items": [item("tea")]})
    people = [editing(visit(name)) for name in ("ada", "bob")]
    for person in people:
        person.page.evaluate(NEVER_PAUSE)
        person.page.evaluate(HOLD_EDITS)
        click(person, "Add")
    for person in people:
        person.page.evaluate("sendEdits()")
    hears_all_so_far(people[0], visit)
    for keys in ("m", "m"), ("ilk", "ango"):
        for person, some in zip(people, keys, strict=True):
            person.page.keyboard.type(some)
    for person in people:
        person.page.locator("h1").click()
        person.sees_state("Saved")
    assert sorted(saved(replica)["items"], key=str) == list(map(item, ["mango", "milk", "tea"]))
    assert conflicts_in_commit(replica) == ()


def test_a_new_item_is_saved_when_you_pause_or_leave_it(replica: Replica, visit: Visit) -> None:
    commit(replica, {"items": ["tea"]})
    ada = editing(visit())
    click(ada, "Add")
    ada.page.keyboard.type("milk")
    wait_until(lambda: saved(replica)["items"] == ["tea", "milk"], "the pause")
    click(ada, "Add")
    ada.sees_state("saved once you have typed it")
    ada.page.locator("h1").click()
    ada.sees_state("Saved")
    assert saved(replica)["items"] == ["tea", "milk", ""]


@pytest.mark.parametrize("path", [BOARD, "plain.json"])
def test_you_go_on_in_the_text_that_you_have_repaired(
    replica: Replica, visit: Visit, path: str
) -> None:
    commit(replica, '{"n": }', path)
    ada = editing(visit(), path)
    ada.page.locator("textarea.whole").evaluate(SELECT, [6, 6])
    for key, number in ("1", 1), ("2", 12), ("3", 123):
        ada.page.keyboard.type(key)
        if path != BOARD:
            ada.page.keyboard.press("Control+s")
        ada.sees_state("Saved")
        assert saved(replica, path) == {"n": number}
    expect(ada.page.locator("#invalid")).to_be_empty()
    ada.page.get_by_role("link", name="Form").click()
    ada.sees("/n", "123")


def test_a_selected_number_is_replaced_whole_after_news(replica: Replica, visit: Visit) -> None:
    commit(replica, {"fee": 5})
    ada = editing(visit())
    ada.field("/fee").evaluate(SELECT, [0, 1])
    commit(replica, {"fee": 120})
    ada.sees("/fee", "120")
    ada.page.keyboard.type("7")
    ada.sees_state("Saved")
    assert saved(replica) == {"fee": 7}


@pytest.mark.parametrize(
    ("start", "first", "theirs", "rest", "ours"),
    [(5, "1", 300, "5", "515"), ("5", " ", "5  000", "500", "5 500")],
    ids=["a number", "groups of digits"],
)
def test_their_digits_stay_out_of_the_number_that_you_are_typing(
    replica: Replica, visit: Visit, start: Any, first: str, theirs: Any, rest: str, ours: str
) -> None:
    commit(replica, {"text": start})
    ada = editing(visit())
    ada.page.evaluate(NEVER_PAUSE)
    ada.field("/text").evaluate(SELECT, [1, 1])
    ada.page.keyboard.type(first)
    ada.sees_state("Saved")
    commit(replica, {"text": theirs})
    hears_all_so_far(ada, visit)
    ada.page.keyboard.type(rest)
    assert ada.field("/text").input_value() == ours
    ada.field("/text").blur()
    card = ada.page.locator(".conflict")
    expect(card).to_contain_text(ours)
    expect(card).to_contain_text(str(theirs))


def test_undo_takes_no_letters_out_of_a_word_that_has_replaced_yours(
    replica: Replica, visit: Visit
) -> None:
    commit(replica, {"status": ""})
    ada = editing(visit())
    ada.field("/status").focus()
    ada.page.keyboard.type("now done")
    ada.sees_state("Saved")
    commit(replica, {"status": "now blocked"})
    ada.sees("/status", "now blocked")
    ada.page.keyboard.press("Control+z")
    assert ada.field("/status").input_value() == "blocked"


def test_what_a_closed_tab_could_not_send_follows_a_rename(replica: Replica, visit: Visit) -> None:
    text = "We meet.\nBring food.\nBring maps.\n"
    commit(replica, text, "live/old name.md")
    ada = visit()
    tab = ada.open("#/edit/live/old name.md")
    tab.evaluate(USE_NETWORK, "loses edits")
    with tab.expect_console_message(lambda message: message.text == "lost"):
        tab.locator("textarea.whole").fill(text + "At noon.\n")
    tab.goto("about:blank")
    commit_changes(replica, "rename", {"live/old name.md": None, "live/new.md": text.encode()})
    ada.page.reload()
    editing(ada, "live/new.md")
    expect(ada.page.locator("textarea.whole")).to_have_value(text + "At noon.\n")
    assert list_files(replica) == [".pyvcs.toml", "live/new.md"]


@pytest.mark.parametrize("is_renamed", [False, True])
@pytest.mark.parametrize("has_crashed", [False, True])
def test_any_page_sends_what_a_closed_tab_could_not(
    replica: Replica, visit: Visit, is_renamed: bool, has_crashed: bool
) -> None:
    text = "We meet.\nBring food.\nBring maps.\n"
    commit(replica, text, "live/old.md")
    ada = visit()
    tab = ada.open("#/edit/live/old.md")
    tab.evaluate(USE_NETWORK, "loses edits")
    with tab.expect_console_message(lambda message: message.text == "lost"):
        tab.locator("textarea.whole").fill(text + "At noon.\n")
    path = "live/new.md" if is_renamed else "live/old.md"
    if is_renamed:
        commit_changes(replica, "rename", {"live/old.md": None, path: text.encode()})
    if has_crashed:  # Its edits then seem to be in use for some seconds.
        tab.evaluate("void (Storage.prototype.setItem = () => {})")
    tab.goto("about:blank")
    if has_crashed:
        ada.page.reload()
    ada.page.wait_for_function("() => !Object.keys(localStorage).join().includes('unsent')")
    assert read_file(replica, "main", path).decode() == text + "At noon.\n"


def test_you_resolve_a_conflict_in_the_card_that_has_moved(replica: Replica, visit: Visit) -> None:
    def board(hours: int, column: str) -> Any:
        return {"todo": [], "done": []} | {column: [{"id": "a", "hours": hours}]}

    start = commit_changes(replica, "start", {".pyvcs.toml": RULES, BOARD: board(4, "todo")})
    for hours in (5, 6):
        commit_changes(replica, "edit", {BOARD: board(hours, "todo")}, onto=start)
    ada = editing(visit())
    commit(replica, board(6, "done"))
    card = ada.page.locator('.member[data-pointer="/done/0/hours"] .conflict')
    card.locator('.side:has(pre:has-text("5")) button').click()
    ada.sees_state("Saved")
    assert (saved(replica), conflicts_in_commit(replica)) == (board(5, "done"), ())


def test_the_editor_hides_the_choices_that_an_edit_has_ruled_out(
    replica: Replica, visit: Visit
) -> None:
    start = commit_changes(replica, "start", {"a.txt": b"old\n"})
    for word in (b"pier\n", b"quay\n"):
        commit_changes(replica, "edit", {"a.txt": word}, onto=start)
    ada = editing(visit(), "a.txt")
    buttons = ada.page.get_by_role("button", name="Keep this")
    expect(buttons).to_have_count(3)
    commit(replica, "beach\n", "a.txt")
    expect(buttons).to_have_count(0)
