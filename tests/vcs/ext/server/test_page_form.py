"""The form in a real browser: an action belongs to its record, and nothing typed disappears."""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import count
from typing import Any

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.commit_files import read_file
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from support.browsers import BEHIND_NGINX_IN_FUZZ, Person, Proxy, expect, two_visitors
from support.heads import commit_changes
from support.people import ADA, new_repository
from support.waiting import wait_until

pytestmark = [pytest.mark.needs("chromium"), BEHIND_NGINX_IN_FUZZ]

NUMBERS = count()


def card(number: int) -> dict[str, Any]:
    return {
        "id": f"c{number}",
        "text": f"task {number}",
        "hours": number * 10,
        "done": False,
        "due": None,
        "tags": [f"tag {number}"],
    }


def five_cards() -> dict[str, Any]:
    return {"cards": [card(number) for number in range(1, 6)], "later": [card(6)]}


@dataclass
class Board:
    """A file that Ada has open, and that others commit to."""

    ada: Person
    replica: Replica
    path: str

    @property
    def page(self) -> Any:
        return self.ada.page

    def value(self) -> Any:
        return json.loads(read_file(self.replica, "main", self.path))

    def commit(self, value: Any, **options: Any) -> None:
        text = value if isinstance(value, str) else json.dumps(value, indent=2)
        commit_changes(self.replica, "edit", {self.path: text.encode()}, author=ADA, **options)

    def open(self, value: Any = None, query: str = "") -> None:
        if value is not None:
            self.commit(value)
        self.ada.go(f"#/edit/{self.path}{query}")
        self.page.locator("main :is(fieldset, textarea)").first.wait_for()

    def row(self, pointer: str) -> Any:
        return self.page.locator(f'.member[data-pointer="{pointer}"]')

    def tool(self, pointer: str, title: str) -> Any:
        return self.row(pointer).locator(f'> .tools [title="{title}"]')

    def shows(self, value: Any) -> None:
        ids = [each["id"] for cards in value.values() for each in cards]
        self.page.wait_for_function(
            """ids => `${[...document.querySelectorAll('textarea[data-pointer$="/id"]')]
                .map(field => field.value)}` === `${ids}`""",
            arg=ids,
        )

    def shift(self, change: Callable[[Any], None]) -> None:
        """Let somebody else change the lists, and wait until Ada sees that."""
        self.ada.sees_state("Saved")
        value = self.value()
        change(value)
        self.commit(value)
        self.shows(value)

    def is_saved_as(self, expected: Any) -> None:
        self.ada.sees_state("Saved")
        assert self.value() == expected

    def dispute_hours(self) -> None:
        """Commit a conflict between 31 and 32 in the third card."""
        seen = resolve_commit(self.replica, "main")
        for hours in (31, 32):
            value = five_cards()
            value["cards"][2]["hours"] = hours
            self.commit(value, onto=seen)

    def keep_button(self) -> tuple[Any, int]:
        """Return the button for the side that the file doesn't have, and the hours of that side."""
        hours = 63 - self.value()["cards"][2]["hours"]
        return self.page.locator(f'.side:has(pre:has-text("{hours}")) button'), hours

    def has_conflict(self) -> bool:
        return any(each.path == self.path.encode() for each in conflicts_in_commit(self.replica))


@pytest.fixture(scope="module")
def replica(tmp_path_factory: pytest.TempPathFactory, proxy: Proxy) -> Replica:
    return new_repository(tmp_path_factory.mktemp(proxy.__name__))


@pytest.fixture(scope="module")
def visitors(browser: Any, replica: Replica, proxy: Proxy) -> Iterator[tuple[Person, Person]]:
    rules = b'version = 1\nlive = ["/live/**"]\n'
    commit_changes(replica, "first", {".pyvcs.toml": rules}, author=ADA)
    with two_visitors(browser, replica, proxy) as pair:
        yield pair


@pytest.fixture
def board(visitors: tuple[Person, Person], replica: Replica) -> Iterator[Board]:
    ada = visitors[0]
    yield Board(ada, replica, f"live/{next(NUMBERS)}.json")
    ada.says_yes = True
    ada.questions.clear()
    ada.page.mouse.move(0, 0)
    for person in visitors:
        person.context.set_offline(False)
        person.go("#/")
        assert person.errors == []


# -- every action, crossed with every shift -------------------------------------------------------

# An action on the third card yields where the list shifts. In the end, it yields the new members
# of that card, or None if the card is removed.
Steps = Iterator[dict[str, Any] | None]


def remove_by_key(board: Board) -> Steps:
    board.tool("/cards/2", "Remove").focus()
    yield {}
    board.page.keyboard.press("Enter")
    yield None


def remove_by_mouse(board: Board) -> Steps:
    board.tool("/cards/2", "Remove").hover()
    yield {}
    board.page.mouse.down()
    board.page.mouse.up()
    yield None


def type_a_number(board: Board) -> Steps:
    board.ada.field("/cards/2/hours").fill("1.")
    yield {}
    board.page.keyboard.type("5")
    yield {"hours": 1.5}


def type_a_text(board: Board) -> Steps:
    field = board.ada.field("/cards/2/text")
    field.press("Home")
    board.page.keyboard.type("a ")
    top = field.bounding_box()["y"]
    yield {}
    if board.page.evaluate("scrollY") > 0:  # Otherwise the page can't scroll up far enough.
        assert board.page.locator(":focus").bounding_box()["y"] == pytest.approx(top, abs=1)
    board.page.keyboard.type("big ")
    yield {"text": "a big task 3"}


def tick(board: Board) -> Steps:
    board.ada.field("/cards/2/done").focus()
    yield {}
    board.page.keyboard.press("Space")
    yield {"done": True}


def fill_a_null(board: Board) -> Steps:
    board.ada.field("/cards/2/due").get_by_role("button", name="true").focus()
    yield {}
    board.page.keyboard.press("Enter")
    yield {"due": True}


def set_to_null(board: Board) -> Steps:
    board.ada.field("/cards/2/due").get_by_role("button", name="true").press("Enter")
    board.tool("/cards/2/due", "Set to null again").focus()
    yield {}
    board.page.keyboard.press("Enter")
    yield {"due": None}


def add_a_tag(board: Board) -> Steps:
    board.row("/cards/2/tags").get_by_role("button", name="Add").focus()
    yield {}
    board.page.keyboard.press("Enter")
    board.page.keyboard.type("new")
    yield {"tags": ["tag 3", "new"]}


def set_again(board: Board) -> Steps:
    board.ada.field("/cards/2/hours").fill("7")
    board.ada.sees_state("Saved")
    board.tool("/cards/2/hours", "Who set this?").press("Enter")
    button = board.page.locator('#side li:has(pre:text-is("30")) button')
    button.wait_for()
    yield {}
    button.click()
    yield {"hours": 30}


def keep_a_side(board: Board) -> Steps:
    board.dispute_hours()
    button, hours = board.keep_button()
    button.focus()
    yield {}
    board.page.keyboard.press("Enter")
    yield {"hours": hours}


def remove_first(value: Any) -> None:
    del value["cards"][0]


def insert_first(value: Any) -> None:
    value["cards"].insert(0, card(7))


def move_to_top(value: Any) -> None:
    value["cards"].insert(0, value["cards"].pop(2))


def move_to_other_list(value: Any) -> None:
    value["later"].insert(0, value["cards"].pop(2))


ACTIONS = [
    remove_by_key,
    remove_by_mouse,
    type_a_number,
    type_a_text,
    tick,
    fill_a_null,
    set_to_null,
    add_a_tag,
    set_again,
    keep_a_side,
]
SHIFTS = [
    remove_first,
    *(
        pytest.param(shift, marks=pytest.mark.slow)
        for shift in (insert_first, move_to_top, move_to_other_list)
    ),
]


@pytest.mark.parametrize("shift", SHIFTS)
@pytest.mark.parametrize("action", ACTIONS)
def test_an_action_stays_with_its_card(
    board: Board, action: Callable[[Board], Steps], shift: Callable[[Any], None]
) -> None:
    board.open(five_cards())
    steps = action(board)
    next(steps)
    board.shift(shift)
    members = next(steps)
    expected = five_cards()
    shift(expected)
    [cards] = [cards for cards in expected.values() if card(3) in cards]
    index = cards.index(card(3))
    cards[index : index + 1] = [] if members is None else [card(3) | members]
    board.is_saved_as(expected)
    assert not board.has_conflict()


@pytest.mark.parametrize("shift", [remove_first, insert_first])
def test_the_row_under_the_mouse_stays_on_a_page_that_is_too_short_to_scroll(
    board: Board, shift: Callable[[Any], None]
) -> None:
    board.open({"cards": [{"id": "c1"}, {"id": "c2"}, {"id": "c3"}]})
    board.tool("/cards/1", "Remove").hover()
    board.shift(shift)
    expected = [each for each in board.value()["cards"] if each["id"] != "c2"]
    board.page.mouse.down()
    board.page.mouse.up()
    board.is_saved_as({"cards": expected})


def test_a_click_for_a_card_that_is_gone_removes_no_other(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/0", "Remove").hover()
    board.shift(remove_first)
    expected = board.value()
    board.page.mouse.down()
    board.page.mouse.up()
    board.is_saved_as(expected)


def test_a_double_click_removes_one_card_and_two_clicks_remove_two(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/0", "Remove").dblclick()
    for _ in range(2):
        board.ada.sees_state("Saved")
        board.tool("/cards/0", "Remove").click()
    board.is_saved_as({"cards": [card(4), card(5)], "later": [card(6)]})


def test_undo_brings_back_the_card_that_you_have_just_removed(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/2", "Remove").click()
    board.shift(remove_first)
    for _ in range(2):
        board.page.keyboard.press("Control+z")
    board.is_saved_as({"cards": [card(number) for number in range(2, 6)], "later": [card(6)]})


@pytest.mark.parametrize("second", [0, 1])
def test_undo_brings_back_several_cards_in_their_order(board: Board, second: int) -> None:
    board.open(five_cards())
    for index in 1, second:
        board.tool(f"/cards/{index}", "Remove").press("Enter")
    for _ in range(2):
        board.page.keyboard.press("Control+z")
    board.is_saved_as(five_cards())


def test_the_keyboard_moves_a_card(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/2", "Move up").focus()
    for key in "Enter", "Enter", "Enter", "Tab", "Enter":
        board.page.keyboard.press(key)
    board.is_saved_as({"cards": [card(n) for n in (1, 3, 2, 4, 5)], "later": [card(6)]})
    for key in "Tab", "Enter", "Escape":
        board.page.keyboard.press(key)
    expect(board.page.get_by_role("group", name="Move to")).to_have_count(0)
    for key in "Enter", "Enter":
        board.page.keyboard.press(key)
    board.is_saved_as({"cards": [card(n) for n in (1, 2, 4, 5)], "later": [card(6), card(3)]})
    expect(board.tool("/later/1", "Move to another list")).to_be_focused()


def test_each_click_moves_the_same_card_further(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/3", "Move up").hover()
    for _ in range(2):
        board.page.mouse.down()
        board.page.mouse.up()
    board.is_saved_as({"cards": [card(n) for n in (1, 4, 2, 3, 5)], "later": [card(6)]})


def test_a_card_moves_with_what_somebody_is_typing_in_it(
    board: Board, visitors: tuple[Person, Person]
) -> None:
    def columns(*lists: list[Any]) -> Any:
        named = zip(("Open", "Doing", "Done"), lists, strict=True)
        return {"columns": [{"id": name[1:], "name": name, "cards": each} for name, each in named]}

    bob = visitors[1]
    board.open(columns([card(1), card(2)], [], []))
    bob.go(f"#/edit/{board.path}")
    bob.field("/columns/0/cards/0/text").press("End")
    bob.context.set_offline(True)
    bob.page.keyboard.type(" is")
    expect(board.tool("/columns/0", "Move to another list")).to_be_hidden()
    board.tool("/columns/0/cards/0", "Move to another list").click()
    choices = board.page.get_by_role("group", name="Move to").get_by_role("button")
    expect(choices).to_have_text(["Doing / cards", "Done / cards"])
    choices.last.click()
    board.is_saved_as(columns([card(2)], [], [card(1)]))
    bob.context.set_offline(False)
    bob.sees("/columns/2/cards/0/text", "task 1 is")
    bob.page.keyboard.type(" done")
    board.ada.sees("/columns/2/cards/0/text", "task 1 is done")
    board.is_saved_as(columns([card(2)], [], [card(1) | {"text": "task 1 is done"}]))
    assert not board.has_conflict()


def test_a_draft_moves_a_card(board: Board) -> None:
    board.path = board.path.removeprefix("live/")
    board.open(five_cards())
    board.tool("/cards/0", "Move down").press("Enter")
    board.ada.save()
    assert board.value()["cards"] == [card(n) for n in (2, 1, 3, 4, 5)]


@pytest.mark.parametrize(
    ("shift", "has_ids"), [(move_to_top, True), (move_to_other_list, True), (move_to_top, False)]
)
def test_the_caret_in_the_text_follows_its_card(
    board: Board, shift: Callable[[Any], None], has_ids: bool
) -> None:
    value = five_cards()
    for each in () if has_ids else value["cards"]:
        del each["id"]
    third = value["cards"][2]
    board.open(value, "?text=1")
    field = board.page.locator("textarea.whole")
    caret = field.input_value().index("task 3") + len("task 3")
    field.evaluate("(field, at) => { field.focus(); field.setSelectionRange(at, at); }", caret)
    shift(value)
    third["text"] = "my task 3" if has_ids else "task 3"
    board.commit(value)
    expect(field).to_have_value(json.dumps(value, indent=2))
    board.page.keyboard.type(" now")
    third["text"] += " now"
    board.is_saved_as(value)


def test_undo_does_not_double_a_card_that_is_back(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/2", "Remove").click()
    board.shift(lambda value: value["later"].append(card(3) | {"hours": 1}))
    expected = board.value()
    board.page.keyboard.press("Control+z")
    board.shows(expected)
    board.is_saved_as(expected)


def test_a_row_without_an_id_keeps_its_half_typed_number(board: Board) -> None:
    board.open({"fees": [{"name": name, "fee": 1} for name in ("ada", "bob", "cleo")]})
    board.ada.field("/fees/1/fee").fill("2.")
    board.ada.sees_state("Saved")
    board.commit({"fees": board.value()["fees"][1:]})
    board.ada.sees("/fees/0/name", "bob")
    board.page.keyboard.type("5")
    board.is_saved_as({"fees": [{"name": "bob", "fee": 2.5}, {"name": "cleo", "fee": 1}]})


def test_a_value_that_is_gone_is_not_set_again(board: Board) -> None:
    board.open(five_cards())
    board.tool("/cards/0/hours", "Who set this?").click()
    board.page.get_by_role("button", name="Set again").wait_for()
    board.shift(remove_first)
    expected = board.value()
    board.page.get_by_role("button", name="Set again").click()
    expect(board.page.locator("#unresolved")).to_contain_text("has been removed")
    board.is_saved_as(expected)


def test_a_draft_shows_the_history_and_the_conflict_of_a_card_that_it_has_shifted(
    board: Board,
) -> None:
    board.path = "draft.json"
    board.commit(five_cards())
    board.dispute_hours()
    board.open()
    board.tool("/cards/0", "Remove").click()
    expect(board.row("/cards/1/hours").locator(".conflict")).to_have_count(1)
    board.tool("/cards/0/hours", "Who set this?").click()
    expect(board.page.locator("#side pre")).to_have_text(["20"])


def test_an_offline_answer_to_a_conflict_follows_your_own_removal(board: Board) -> None:
    board.open(five_cards())
    board.dispute_hours()
    button, hours = board.keep_button()
    button.wait_for()
    board.ada.context.set_offline(True)
    board.tool("/cards/0", "Remove").click()
    button.click()
    board.ada.context.set_offline(False)
    cards = [card(2), card(3) | {"hours": hours}, card(4), card(5)]
    board.is_saved_as({"cards": cards, "later": [card(6)]})
    assert not board.has_conflict()


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_the_caret_stays_in_its_paragraph(board: Board, end: str) -> None:
    board.path = f"live/{len(end)}.txt"
    board.open(f"Alpha.{end}{end}Beta.")
    field = board.page.locator("textarea.whole")
    field.press("Control+End")
    field.press("Home")
    board.commit(f"Alpha.{end}{end}New.{end}{end}Beta.")
    expect(field).to_have_value("Alpha.\n\nNew.\n\nBeta.")
    board.page.keyboard.type("!")
    expect(field).to_have_value("Alpha.\n\nNew.\n\n!Beta.")


# -- invalid JSON ---------------------------------------------------------------------------------


def test_leaving_a_text_that_is_not_valid_yet_needs_a_yes(board: Board) -> None:
    board.open({"title": "Pier"}, "?text=1")
    field = board.page.locator("textarea.whole")
    field.fill('{"title": "A long story')
    board.ada.says_yes = False
    board.page.get_by_role("link", name="Form").click()
    wait_until(lambda: bool(board.page.title() and board.ada.questions), "the question")
    expect(field).to_have_value('{"title": "A long story')
    board.ada.sees_state("Not valid JSON yet")
    field.fill('{"title": "A long story"}')
    board.page.get_by_role("link", name="Form").click()
    board.ada.sees("/title", "A long story")
    assert len(board.ada.questions) == 1


def test_you_can_finish_a_sentence_while_the_file_is_invalid(board: Board) -> None:
    board.open(five_cards())
    board.ada.field("/cards/0/text").fill("half a")
    board.ada.sees_state("Saved")
    board.commit(json.dumps(board.value(), indent=2).replace('"c6",', '"c6"'))
    expect(board.page.locator("#invalid")).to_contain_text("invalid JSON")
    board.page.keyboard.type(" sentence")
    board.ada.sees_state("Saved")
    text = read_file(board.replica, "main", board.path).decode()
    board.commit(text.replace('"c6"', '"c8",'))
    board.ada.sees("/later/0/id", "c8")
    expect(board.page.locator("#invalid")).to_be_hidden()
    board.page.keyboard.type(".")
    board.ada.sees_state("Saved")
    assert board.value()["cards"][0]["text"] == "half a sentence."
    assert not board.has_conflict()


def test_the_page_says_why_it_shows_a_text_instead_of_a_form(board: Board) -> None:
    board.open({"title": "Pier"})
    board.commit('{"title": ')
    expect(board.page.locator("textarea.whole")).to_have_value('{"title": ')
    expect(board.page.locator("#invalid")).to_contain_text("is not valid JSON")


# -- Add ------------------------------------------------------------------------------------------


def test_two_people_who_add_to_an_empty_list_get_a_card_each(
    board: Board, visitors: tuple[Person, Person]
) -> None:
    board.open({"cards": []})
    visitors[1].go(f"#/edit/{board.path}")
    for person in visitors:
        person.page.get_by_role("button", name="Add").wait_for()
        person.context.set_offline(True)
    for person, text in zip(visitors, ["paint", "sail"], strict=True):
        person.page.get_by_role("button", name="Add").click()
        person.page.keyboard.type(text)
    for person in visitors:
        person.context.set_offline(False)
        person.sees_state("Saved")
    cards = board.value()["cards"]
    assert sorted(each["text"] for each in cards) == ["paint", "sail"]
    assert len({each["id"] for each in cards}) == 2
    assert not board.has_conflict()


def test_an_empty_list_takes_after_the_lists_like_it(board: Board) -> None:
    board.open({"cards": [card(1), card(2) | {"tags": []}], "later": []})
    for pointer in ("/cards/1/tags", "/later"):
        board.row(pointer).get_by_role("button", name="Add").click()
        board.page.keyboard.type("new")
    board.ada.sees_state("Saved")
    value = board.value()
    assert value["cards"][1]["tags"] == ["new"]
    [added] = value["later"]
    assert added.pop("id") not in ("", "c2", "new")
    assert added == {"text": "new", "hours": 0, "done": False, "due": None, "tags": []}


def test_an_empty_list_in_a_file_that_is_not_live_gets_a_string(board: Board) -> None:
    board.path = "settings.json"
    board.open({"exclude": []})
    board.page.get_by_role("button", name="Add").click()
    board.page.keyboard.type("build")
    board.ada.save()
    assert board.value() == {"exclude": ["build"]}
