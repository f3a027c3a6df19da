"""Two people type in one live document, in a real browser."""

import json
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.queries.blame import blame_lines
from pyvcs.queries.commit_files import list_files, read_file
from pyvcs.replica import Replica
from support.browsers import ALSO_BEHIND_NGINX, Person, Proxy, expect, two_visitors
from support.heads import commit_changes
from support.people import ADA, new_repository

pytestmark = pytest.mark.needs("chromium")

Pair = tuple[Person, Person]
Start = Callable[[str, str], list[Any]]
RULES = b'version = 1\nlive = ["/live/**"]\n'
SELECT = "(field, range) => { field.focus(); field.setSelectionRange(...range); }"

HOLD_EDITS = """async () => {
  const gate = Promise.withResolvers();
  window.sendEdits = gate.resolve;
  (await import('./live.js')).respondWith(async (url, options) => {
    if (url.pathname.includes('/documents/')) await gate.promise;
    return fetch(url, options);
  });
}"""
"""Lets the edits of a page wait for `sendEdits`, so that they don't know those of others."""

NEVER_PAUSE = """() => {
  window.usualTimeout = setTimeout;
  window.setTimeout = (call, ms) => usualTimeout(call, ms > 2000 ? 600_000 : ms);
}"""
"""Keeps a busy machine from looking like a pause in the typing."""


@pytest.fixture(scope="module")
def replica(tmp_path_factory: pytest.TempPathFactory, proxy: Proxy) -> Replica:
    return new_repository(tmp_path_factory.mktemp(proxy.__name__))


@pytest.fixture(scope="module")
def people(browser: Any, replica: Replica, proxy: Proxy) -> Iterator[Pair]:
    commit_changes(replica, "first", {".pyvcs.toml": RULES}, author=ADA)
    with two_visitors(browser, replica, proxy) as pair:
        yield pair


@pytest.fixture
def start(people: Pair, replica: Replica) -> Iterator[Start]:
    """Commits a live file, opens it for both, and returns the first field of each."""

    def open_for_both(name: str, content: str) -> list[Any]:
        commit_changes(replica, "live", {f"live/{name}": content.encode()}, author=ADA)
        for person in people:
            person.go(f"#/file/live/{name}")
            person.page.locator("main textarea").first.wait_for()
        return [person.page.locator("main textarea").first for person in people]

    yield open_for_both
    for person in people:
        person.page.evaluate("window.sendEdits?.()")
        person.go("#/")
        assert person.errors == []
    files = [path for path in list_files(replica) if path.startswith("live/")]
    commit_changes(replica, "no live", dict.fromkeys(files), author=ADA)


def located(person: Person, selector: str) -> Any:
    found: Any = person.page.locator(selector)
    return found


def type_at_once(people: Pair, *keys: str) -> None:
    """Let both type before either hears of the other, and wait until that is saved."""
    for person, some in zip(people, keys, strict=True):
        person.page.evaluate(HOLD_EDITS)
        person.page.keyboard.type(some)
    for person in people:
        person.page.evaluate("sendEdits()")
        person.sees_state("Saved")


@pytest.mark.parametrize(
    ("name", "carets", "first", "expected"),
    [
        ("end.md", (4, 4), " ", "One. alpha echo bravo fox\nTwo.\n"),
        ("enter.md", (4, 4), "\n", "One.\nalpha echo\nbravo fox\nTwo.\n"),
        ("lines.rst", (4, 9), " ", "One. alpha echo\nTwo. bravo fox\n"),
    ],
)
def test_two_people_keep_their_words(
    people: Pair, start: Start, name: str, carets: tuple[int, int], first: str, expected: str
) -> None:
    fields = start(name, "One.\nTwo.\n")
    for field, caret in zip(fields, carets, strict=True):
        field.evaluate(SELECT, [caret, caret])
    for keys in (first, first), ("al", "br"), ("pha e", "avo f"), ("cho", "ox"):
        type_at_once(people, *keys)
    for person, field in zip(people, fields, strict=True):
        expect(field).to_have_value(expected)
        expect(located(person, "main .conflict")).to_have_count(0)


def place_carets(fields: list[Any], before: str) -> None:
    for field in fields:
        caret = field.input_value().index(before) + len(before)
        field.evaluate(SELECT, [caret, caret])


@pytest.mark.parametrize(
    ("name", "content", "query"),
    [
        ("front.md", "Paint the boat\n", ""),
        ("details.json", '{"details": "Paint the boat"}', ""),
        ("tab.json", '{"text": "Paint the boat"}', "?text=1"),
    ],
)
def test_two_people_type_in_front_of_a_word(
    people: Pair, start: Start, name: str, content: str, query: str
) -> None:
    fields = start(name, content)
    for person, field in zip(people, fields, strict=True) if query else ():
        person.go(f"#/edit/live/{name}{query}")
        expect(field).to_have_value(content)
    expected = fields[0].input_value().replace("the ", "the old grey big red ")
    place_carets(fields, "the ")
    for keys in ("b", "o"), ("ig r", "ld g"), ("ed", "rey"), (" ", " "):
        type_at_once(people, *keys)
    for person, field in zip(people, fields, strict=True):
        expect(field).to_have_value(expected)
        expect(located(person, "main .conflict")).to_have_count(0)


def test_two_people_type_sentences_with_numbers(people: Pair, start: Start) -> None:
    fields = start("numbers.md", "Second paragraph\n")
    place_carets(fields, "Second ")
    for person in people:
        person.page.evaluate(NEVER_PAUSE)
    for keys in ("1", "4"), ("2 ap", "5 BE"), ("ples at 1", "ARS FOR 3"), ("0:30 ", "00 "):
        type_at_once(people, *keys)
    for person, field in zip(people, fields, strict=True):
        person.page.evaluate("void (window.setTimeout = usualTimeout)")
        field.blur()
    for person, field in zip(people, fields, strict=True):
        expect(field).to_have_value("Second 45 BEARS FOR 300 12 apples at 10:30 paragraph\n")
        expect(located(person, "main .conflict")).to_have_count(0)


def test_two_people_who_begin_in_an_empty_line_get_one_each(people: Pair, start: Start) -> None:
    fields = start("empty.md", "Plan\n\nEnd\n")
    place_carets(fields, "Plan\n")
    for keys in ("t", "t"), ("he b", "wo o"), ("oat", "ars"):
        type_at_once(people, *keys)
    for field in fields:
        expect(field).to_have_value("Plan\ntwo oars\nthe boat\nEnd\n")


def test_two_people_type_through_an_input_method(
    people: Pair, replica: Replica, start: Start
) -> None:
    fields = start("japanese.md", "明日は船を塗る\n")
    place_carets(fields, "明日は")
    methods = [person.context.new_cdp_session(person.page) for person in people]
    for words in (
        [("あかい", "赤い"), ("ふるい", "古い")],
        [("おおきな", "大きな"), ("きの", "木の")],
    ):
        for person, method, (spelling, word) in zip(people, methods, words, strict=True):
            person.page.evaluate(HOLD_EDITS)
            for end in range(1, len(spelling) + 1):
                unfinished = {"text": spelling[:end], "selectionStart": end, "selectionEnd": end}
                method.send("Input.imeSetComposition", unfinished)
            person.page.keyboard.insert_text(word)
        for person in people:
            person.page.evaluate("sendEdits()")
            person.sees_state("Saved")
    expected = "明日は古い木の赤い大きな船を塗る\n"
    for field in fields:
        expect(field).to_have_value(expected)
    assert read_file(replica, "main", "live/japanese.md").decode() == expected


def test_a_conflict_about_a_number_offers_what_each_has_typed(
    people: Pair, replica: Replica, start: Start
) -> None:
    fields = start("amount.json", json.dumps({"text": "pay 5 euro"}))
    place_carets(fields, "5")
    for person in people:
        person.page.evaluate(NEVER_PAUSE)
    for keys in (" ", " 0"), ("50", "0"), ("0 ", "0"), ("gross", " net"):
        type_at_once(people, *keys)
        commit_changes(replica, "elsewhere", {"live/other.md": str(keys).encode()}, author=ADA)
    for person, field in zip(people, fields, strict=True):
        person.page.evaluate("void (window.setTimeout = usualTimeout)")
        field.blur()
    for person in people:
        sides = located(person, "main .conflict .side:has(button) pre")
        for last_word in "gross", "net":
            expect(sides.filter(has_text=last_word)).to_be_visible()
        texts = (side.strip('"').split() for side in sides.all_inner_texts())
        offered = {" ".join(words) for words in texts} - {"pay 5 euro"}
        assert offered == {"pay 5 000 net euro", "pay 5 500 gross euro"}


@pytest.mark.parametrize(("name", "group"), [("thousands.md", ",000"), ("cents.md", ".50")])
def test_one_correction_by_two_people_counts_once(
    people: Pair, start: Start, name: str, group: str
) -> None:
    fields = start(name, "pay 5 euro")
    for field in fields:
        field.evaluate(SELECT, [5, 5])
    for key in group:
        type_at_once(people, key, key)
    for field in fields:
        expect(field).to_have_value(f"pay 5{group} euro")


def test_a_conflict_in_a_short_field_offers_both_whole_values(people: Pair, start: Start) -> None:
    fields = start("status.json", json.dumps({"status": "open"}))
    for field in fields:
        field.evaluate(SELECT, [0, 4])
    for person in people:
        person.page.evaluate(NEVER_PAUSE)
    for keys in ("do", "bl"), ("n", "oc"), ("e", "ked"):
        type_at_once(people, *keys)
    assert [field.input_value() for field in fields] == ["done", "blocked"]
    for person, field in zip(people, fields, strict=True):
        person.page.evaluate("void (window.setTimeout = usualTimeout)")
        field.blur()
    for person in people:
        card = located(person, "main .conflict")
        expect(card).to_contain_text("done")
        expect(card).to_contain_text("blocked")


def test_a_conflict_shows_once_you_pause(people: Pair, start: Start) -> None:
    for field in start("pause.json", json.dumps({"status": "open"})):
        field.evaluate(SELECT, [0, 4])
    type_at_once(people, "done", "blocked")
    for person in people:
        expect(located(person, "main .conflict")).to_have_count(1)


def test_a_selected_value_is_replaced_whole_after_news(people: Pair, start: Start) -> None:
    ours, theirs = start("selected.json", json.dumps({"status": "open"}))
    ours.evaluate(SELECT, [0, 4])
    theirs.fill("do")
    expect(ours).to_have_value("do")
    people[0].page.keyboard.type("blocked")
    expect(ours).to_have_value("blocked")


@pytest.mark.parametrize("is_form", [False, True])
def test_undo_takes_back_only_your_own_keys(people: Pair, start: Start, is_form: bool) -> None:
    ada, bob = (person.page.keyboard for person in people)
    text = "🚢 one\r\ntwo"
    ours, theirs = (
        start("undo.json", json.dumps({"text": text})) if is_form else start("u.md", text)
    )
    ours.evaluate(SELECT, [6, 6])
    ada.type(" red boat")
    expect(theirs).to_have_value("🚢 one red boat\ntwo")
    for caret, keys in (19, "!"), (10, " big"), (0, "A "):
        theirs.evaluate(SELECT, [caret, caret])
        bob.type(keys)
    both = "A 🚢 one red big boat\ntwo!"
    expect(ours).to_have_value(both)
    ada.press("Control+z")
    expect(theirs).to_have_value("A 🚢 one big\ntwo!")
    ada.press("Control+Shift+z")
    expect(theirs).to_have_value(both)


def test_undo_brings_back_what_you_replaced(people: Pair, start: Start) -> None:
    ours, theirs = start("steps.md", "one two three")
    keyboard = people[0].page.keyboard
    for selection, keys in ([8, 13], "3"), ([0, 3], "first"):
        ours.evaluate(SELECT, selection)
        keyboard.type(keys)
    expect(theirs).to_have_value("first two 3")
    theirs.fill("first 2 3")
    expect(ours).to_have_value("first 2 3")
    for expected in "one 2 3", "one 2 three", "one 2 three":
        keyboard.press("Control+z")
        expect(ours).to_have_value(expected)
    expect(theirs).to_have_value("one 2 three")


@ALSO_BEHIND_NGINX
@pytest.mark.parametrize(("is_typing", "has_twin"), [(False, False), (True, False), (True, True)])
def test_the_page_follows_a_rename(
    people: Pair, replica: Replica, start: Start, is_typing: bool, has_twin: bool
) -> None:
    old, new = (f"live/{name}{is_typing}{has_twin}.md" for name in ("old", "new"))
    if has_twin:
        commit_changes(replica, "twin", {"live/twin.md": b"We meet"}, author=ADA)
    ada = people[0]
    ours, theirs = start(old.removeprefix("live/"), "We meet")
    ours.evaluate(SELECT, [7, 7])
    if is_typing:
        ada.page.evaluate(HOLD_EDITS)
        ada.page.keyboard.type(" today")
    commit_changes(replica, "rename", {old: None, new: b"We meet"}, author=ADA)
    if is_typing:
        ada.page.evaluate("sendEdits()")
    for person in people:
        expect(located(person, "main h1")).to_have_text(new)
        assert new in person.page.url
    ada.page.keyboard.type(" at the harbour")
    expected = f"We meet{' today' if is_typing else ''} at the harbour"
    expect(theirs).to_have_value(expected)
    ada.sees_state("Saved")
    assert read_file(replica, "main", new).decode() == expected
    assert old not in list_files(replica)
    assert conflicts_in_commit(replica) == ()


@pytest.mark.parametrize("more", [("", ""), ("", "- oil")])
def test_two_people_add_a_line_each_and_get_nothing_else(
    people: Pair, replica: Replica, start: Start, more: tuple[str, str]
) -> None:
    name = f"todo{len(more[1])}.md"
    fields = start(name, "# Todo\n\n- milk\n")
    for person, field in zip(people, fields, strict=True):
        field.press("Control+End")
        person.page.evaluate(NEVER_PAUSE)
    for keys in ("-", "-"), (" eg", " ri"), ("gs", "ce"), ("\n", "\n"), more:
        type_at_once(people, *keys)
    for person, field in zip(people, fields, strict=True):
        person.page.evaluate("void (window.setTimeout = usualTimeout)")
        field.blur()
    bobs = ["- rice", *filter(None, more)]
    for field in fields:
        expect(field).to_have_value("\n".join(["# Todo\n\n- milk", *bobs, "- eggs\n"]))
    blamed = blame_lines(replica, f"live/{name}", "main")[3:]
    authors = [replica.store.commit(each.commit).author.name for _, each in blamed]
    assert authors == ["bob"] * len(bobs) + ["ada"]
