"""No button on a page loses, doubles or overwrites a card whose list is in conflict."""

import json
from typing import Any

import pytest

from pyvcs import Identity
from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.boards import BOARDS, JAM, TEA, as_files, cards_by_list
from support.browsers import expect
from support.heads import commit_changes
from support.people import ADA
from support.served_pages import Visit, replica, visit

__all__ = ["replica", "visit"]

pytestmark = pytest.mark.needs("chromium")

BOB = Identity("Bob", "bob@example.org")
LIVE = 'version = 1\nlive = ["*.json"]\n'
VIEWS = {
    "conflicts": ("#/conflicts", ""),
    "draft": ("#/edit/board.json", ""),
    "live form": ("#/edit/board.json", LIVE),
    "live text": ("#/edit/board.json?text=1", LIVE),
}


def dispute(replica: Replica, name: str, rules: str) -> None:
    base, ours, theirs = (
        {path: text.encode() for path, text in files.items()} for files in as_files(BOARDS[name])
    )
    base |= {".pyvcs.toml": rules.encode()} if rules else {}
    start = commit_changes(replica, "start", base, author=ADA)
    commit_changes(replica, "hers", ours, onto=start, author=ADA)
    commit_changes(replica, "his", theirs, onto=start, author=BOB)


def press(page: Any, about: str, choice: str, *, left: int) -> None:
    card = page.locator(".conflict", has_text=about)
    card.locator(".sides > div", has_text=choice).first.get_by_role("button").click()
    expect(page.locator(".conflict")).to_have_count(left)


def stored(replica: Replica) -> Any:
    return cards_by_list(json.loads(read_file(replica, "main", "board.json")))


@pytest.mark.parametrize("view", VIEWS)
def test_each_button_of_a_move_leaves_the_card_in_one_list(
    replica: Replica, visit: Visit, view: str
) -> None:
    """Law: A card whose move is disputed ends up in one list, whichever button you press."""
    address, rules = VIEWS[view]
    dispute(replica, "moved apart", rules)
    person = visit()
    person.go(address)
    page = person.page
    for name in "todo", "doing", "done":
        expect(page.get_by_role("button", name=f"Put it in “{name}”")).to_have_count(1)
    expect(page.get_by_text("Type another value")).to_have_count(0)
    shown = stored(replica)
    page.get_by_role("button", name="Resolve as it is now").click()
    expect(page.locator(".conflict")).to_have_count(0)
    assert stored(replica) == shown
    base, ours, theirs = map(cards_by_list, BOARDS["moved apart"])
    for choice, wanted in (("Ada", ours), ("Bob", theirs), ("Before", base)):
        assert not conflicts_in_commit(replica)
        dispute(replica, "moved apart", rules)
        page.reload()
        press(page, "choose its list", choice, left=0)
        assert stored(replica) == wanted


@pytest.mark.parametrize("view", ["conflicts", "live form"])
def test_a_list_has_one_button_with_its_name(replica: Replica, visit: Visit, view: str) -> None:
    address, rules = VIEWS[view]
    dispute(replica, "into a deleted column", rules)
    person = visit()
    person.go(address)
    buttons = person.page.locator(".conflict .sides button")
    expect(buttons).to_have_count(2)
    expect(buttons.filter(has_text="Put it in “todo / cards”")).to_have_count(1)
    buttons.filter(has_text="Put it in “doing / cards”").click()
    expect(buttons).to_have_count(0)
    assert stored(replica) == {"todo": [JAM], "doing": [TEA]}


def test_a_move_that_the_server_fails_to_describe_has_a_card(
    replica: Replica, visit: Visit, monkeypatch: pytest.MonkeyPatch
) -> None:
    dispute(replica, "moved apart", "")
    monkeypatch.setattr("pyvcs.ext.server.browse.cards.list_names", lambda _: 1 / 0)
    person = visit()
    person.go("#/conflicts")
    expect(person.page.locator(".conflict")).to_contain_text("Run `pyvcs conflicts`")


@pytest.mark.parametrize("view", ["conflicts", "live form"])
def test_an_order_shows_the_names_of_its_items(replica: Replica, visit: Visit, view: str) -> None:
    def board(order: str) -> dict[str, bytes]:
        cards = [{"id": key, "title": f"<{key}> card", "hours": 1} for key in order]
        return {"board.json": json.dumps({"todo": cards}).encode()}

    address, rules = VIEWS[view]
    base = board("abcd") | ({".pyvcs.toml": rules.encode()} if rules else {})
    start = commit_changes(replica, "start", base, author=ADA)
    commit_changes(replica, "hers", board("bacd"), onto=start, author=ADA)
    commit_changes(replica, "his", board("acbd"), onto=start, author=BOB)
    person = visit()
    person.go(address)
    his = person.page.locator(".conflict .side", has_text="Bob")
    expect(his.locator("pre")).to_contain_text("<a> card\n<c> card\n<b> card")
    press(person.page, "choose an order", "Bob", left=0)
    if rules:
        person.sees_state("Saved")
    assert [card["id"] for card in stored(replica)["todo"]] == list("acbd")


@pytest.mark.parametrize("view", ["conflicts", "draft", "live form"])
def test_a_conflict_in_the_card_follows_it_to_the_chosen_list(
    replica: Replica, visit: Visit, view: str
) -> None:
    address, rules = VIEWS[view]
    dispute(replica, "both edited one field", rules)
    person = visit()
    person.go(address)
    page, count = person.page, len(conflicts_in_commit(replica))
    press(page, "choose its list", "Before", left=count - 1)
    if count > 2:  # A live document has no review.
        press(page, "needs a review", "Ada", left=1)
    press(page, "/todo/0/cups", "Ada", left=0)
    if rules:
        person.sees_state("Saved")
    assert stored(replica) == {"todo": [TEA | {"cups": 4}, JAM]}
