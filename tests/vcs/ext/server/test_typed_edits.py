"""Several people type at one position of a live text."""

import random
import re
import time
from collections.abc import Iterator
from itertools import count, pairwise, permutations
from pathlib import Path
from typing import Any

import httpx
import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.live.edit_document import DocumentEdit, edit_documents
from pyvcs.ext.live.typed_steps import Step, TypedSteps
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import MAX_DELAY_MS, EditRequest, edit_together
from pyvcs.ext.server.limits import Limits
from pyvcs.merge.json.json_patch import Splice
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.heads import rewritten
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from pyvcs.transaction import transaction
from support.heads import commit_changes
from support.people import ADA, new_repository
from support.replication.servers import client_of, new_token, serving
from support.sample_sizes import sweep
from support.seeds import seed_range
from support.typists import Page, in_turns, result, with_slips

RULES = b"""version = 1
live = ["*.json", "*.md", "*.rst", "*.yaml", "*.csv", "README*"]
[[file]]
path = "whole*.json"
place = [{pointer = "/card", whole = true}]
[[file]]
path = "lines*.rst"
driver = "text"
[[file]]
path = "strict*.rst"
place = [{pointer = "", strict = true}]
"""
RUNS = ["the 12 alpha at 10:30", "then bravo 4.50 fox", "to 300 kilo 7"]
"""What three people type. They begin with the same letters."""

SENTENCES = [
    ("3 sails are torn, buy 20 more.", "2 ropes cost 45 euros today."),
    ("12 apples at 10:30", "45 BEARS FOR 300"),
    ("buy 20", "300 nails for 4.50"),
]

_ids = count()


@pytest.fixture(scope="module")
def api(tmp_path_factory: pytest.TempPathFactory) -> Iterator[httpx.Client]:
    replica = new_repository(Path(tmp_path_factory.mktemp("typed")))
    commit_changes(replica, "rules", {".pyvcs.toml": RULES}, author=ADA)
    limits = Limits(per_minute=1_000_000)  # These tests type faster than anybody.
    with serving(replica, limits=limits) as url, client_of(url, new_token(replica)) as client:
        yield client


def create(api: httpx.Client, name: str, value: object) -> str:
    url = "/documents/" + f"{next(_ids)}/{name}"
    rev = api.get("/documents").json()["rev"]
    api.put(url, json={"id": "new", "rev": rev, "value": value}).raise_for_status()
    return url


def patch(api: httpx.Client, url: str, *ops: object) -> None:
    body = {"id": str(next(_ids)), "rev": api.get(url).json()["rev"], "ops": ops}
    api.post(url, json=body).raise_for_status()


@pytest.mark.parametrize("seed", sweep(seed_range(12), quick=1))
def test_each_run_stays_in_one_piece(api: httpx.Client, seed: int) -> None:
    """Law: If people type different words at one position on one server, each person's words stay
    in one piece.

    Meanwhile, requests are repeated, and somebody changes other cards and other files.
    """
    chance = random.Random(seed)
    start, first = [("Go.\nEnd", " "), ("Go \nEnd", ""), ("Go.\nEnd", "\n")][seed % 3]
    name = ["a.md", "a.json", "a.rst", "a.json"][seed % 4]
    is_board = name == "a.json"
    url = create(api, name, {"cards": [{"id": "a", "text": start}]} if is_board else start)
    pointer = "/cards/0/text" if is_board else ""
    # Whoever has seen another's word, and begins right in front of it, extends that word.
    runs = [first + run[0] + with_slips(run[1:], chance) for run in RUNS]
    keys = {Page(api, url, 3, pointer): run for run in runs}
    for page, some in in_turns(keys, chance):
        page.type(some, catches_up=chance.random() < 0.4)
        if chance.random() < 0.2:
            page.repeat()
        if chance.random() < 0.1:
            create(api, "other.md", "")
        if is_board and chance.random() < 0.2:
            card = {"id": str(next(_ids)), "done": False}
            patch(api, url, {"op": "add", "path": "/cards/-", "value": card})
    value = result(api, url)
    text = value["cards"][0]["text"] if isinstance(value, dict) else value
    assert all(run in text for run in RUNS), text
    assert sorted(text.split()) == sorted(" ".join([start, *RUNS]).split())


@pytest.mark.slow
@pytest.mark.parametrize("seed", seed_range(12))
def test_sentences_with_numbers_stay_in_one_piece(api: httpx.Client, seed: int) -> None:
    """No page catches up, because it holds back news that bring a digit to its caret."""
    chance = random.Random(seed)
    before, form, after = [
        ("Second ", "{} ", "paragraph"),
        ("Go.", " {}", "\nEnd"),
        ("Go ", "{}", "\nEnd"),
        ("", "{} ", "Second"),
    ][seed % 4]
    runs = [form.format(sentence) for sentence in SENTENCES[seed % 3]]
    pointer = chance.choice(["", "/title"])
    start = before + after
    url = create(api, "s.json", {"title": start}) if pointer else create(api, "s.md", start)
    keys = {Page(api, url, len(before), pointer): run for run in runs}
    numbers = re.findall(r"\d+", " ".join(runs))
    for page, some in in_turns(keys, chance):
        page.type(some)
        value = api.get(url).json()["value"]
        text = value["title"] if pointer else value
        for shown in re.findall(r"\d+", text):
            assert any(number.startswith(shown) for number in numbers), text
    assert result(api, url) != "conflict"
    between = " " if form == "{}" else ""
    assert text in [before + between.join(order) + after for order in permutations(runs)]


@pytest.mark.slow
@pytest.mark.parametrize("seed", seed_range(24))
def test_whole_lines_get_nothing_between_them(api: httpx.Client, seed: int) -> None:
    end = "\r\n" if seed % 4 == 3 else "\n"
    start, rest = [("- milk\n", ""), ("# A\n\n", "\nEnd\n"), ("", "")][seed % 3]
    runs = ["- eggs\n- oil\n", "- rice\n", "## Cleo\n"][: 2 + seed % 2]
    start, rest, *runs = (text.replace("\n", end) for text in (start, rest, *runs))
    url = create(api, "q.md", start + rest)
    keys = {Page(api, url, len(start)): run.replace(end, "\n") for run in runs}
    for page, some in in_turns(keys, random.Random(seed)):
        page.type(some.replace("\n", end))
    assert result(api, url) in [start + "".join(order) + rest for order in permutations(runs)]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["n.md", "n.rst", "README"])
def test_people_type_on_neighbouring_lines(api: httpx.Client, name: str) -> None:
    url = create(api, name, "One.\nTwo.\n\nOld\n")
    keys = {Page(api, url, 4): " It rains.", Page(api, url, 9): " Go:\n  now"}
    keys[Page(api, url, 15)] = "<<<<"
    for page, some in in_turns(keys, random.Random(1)):
        page.type(some)
    assert result(api, url) == "One. It rains.\nTwo. Go:\n  now\n\n"


@pytest.mark.slow
@pytest.mark.parametrize("seed", seed_range(12))
def test_one_correction_by_two_makes_no_other_amount(api: httpx.Client, seed: int) -> None:
    caret, keys = [(5, ",000"), (5, ",50"), (4, "1 "), (4, "1,"), (5, ".50")][seed % 5]
    start = "pay 5 euro"
    url = create(api, "m.md", start)
    pages = dict.fromkeys([Page(api, url, caret), Page(api, url, caret)], keys)
    for page, some in in_turns(pages, random.Random(seed)):
        page.type(some)
    assert result(api, url).split() in (
        ["conflict"],
        (start[:caret] + keys + start[caret:]).split(),
    )


@pytest.mark.slow
@pytest.mark.parametrize("seed", seed_range(24))
def test_two_groups_of_digits_after_blanks_make_no_other_amount(
    api: httpx.Client, seed: int
) -> None:
    groups = [(" 000", " 000"), (" 000", " 500"), (" 000", " 250 000")][seed % 3]
    is_board = seed % 2
    start = "pay 5 euro"
    url = create(api, "m.json", {"text": start}) if is_board else create(api, "m.md", start)
    keys = {Page(api, url, 5, "/text" if is_board else ""): group for group in groups}
    for page, some in in_turns(keys, random.Random(seed)):
        page.type(some)
    now = api.get(url).json()
    texts = [now["value"]["text"] if is_board else now["value"]]
    for conflict in now["conflicts"]:
        others = [side["value"] for side in conflict.get("others", ())]
        texts += [conflict["ours"], conflict["theirs"], *others]
    offered = {" ".join(text.split()) for text in texts}
    on_the_way = {f"pay 5{group[:n].rstrip()} euro" for group in groups for n in range(12)}
    assert {f"pay 5{group} euro" for group in groups} <= offered <= on_the_way


@pytest.mark.slow
@pytest.mark.parametrize("pointer", ["", "/text"])
def test_a_conflict_about_two_new_numbers_ends_with_a_word(api: httpx.Client, pointer: str) -> None:
    url = (
        create(api, "m.json", {"text": "the boat"}) if pointer else create(api, "m.md", "the boat")
    )
    ann, bob = Page(api, url, 4, pointer), Page(api, url, 4, pointer)
    for page, keys in (ann, "3"), (bob, "1"), (bob, "2"), (ann, " m "):
        page.type(keys)
    assert result(api, url) == "conflict"
    bob.type(" year")
    assert result(api, url) != "conflict"
    bob.type(" old ")
    united = "the 12 year old 3 m boat"
    assert result(api, url) == ({"text": united} if pointer else united)


@pytest.mark.slow
@pytest.mark.parametrize("pointer", ["", "/text"])
@pytest.mark.parametrize(("begun", "rest"), [("1,", "200"), ("6:", "30"), ("2026-", "03-04")])
def test_a_number_goes_on_after_its_start_was_merged(
    api: httpx.Client, pointer: str, begun: str, rest: str
) -> None:
    """On the way, `1,` and `7` look like two finished numbers."""
    start = "Go on."
    url = create(api, "m.json", {"text": start}) if pointer else create(api, "m.md", start)
    ann, bob = Page(api, url, 6, pointer), Page(api, url, 6, pointer)
    ann.type(" 7")
    for page, keys in (bob, f" {begun[:-1]}"), (bob, begun[-1]), (ann, "5"), (bob, rest):
        page.type(keys)
    bob.type(" due")
    ann.type(" hats")
    united = f"Go on. {begun}{rest} due 75 hats"
    assert result(api, url) == ({"text": united} if pointer else united)


@pytest.mark.slow
def test_a_number_elsewhere_keeps_no_passing_conflict_open(api: httpx.Client) -> None:
    url = create(api, "m.md", "Room 12: hex")
    ann, bob = Page(api, url, 12), Page(api, url, 12)
    ann.type("<llo")
    bob.type("<ll")
    assert result(api, url) == "conflict"
    bob.type("o")
    assert result(api, url) == "Room 12: hello"


@pytest.mark.slow
def test_words_after_a_disputed_number_stay_with_it(api: httpx.Client) -> None:
    url = create(api, "m.json", {"text": "pay 5 euro"})
    ann, bob = Page(api, url, 5, "/text"), Page(api, url, 5, "/text")
    for page, keys in (bob, " 250 g"), (ann, " 00"), (ann, "0"), (ann, " net"), (bob, "ross"):
        page.type(keys)
    [conflict] = api.get(url).json()["conflicts"]
    assert {conflict["ours"], conflict["theirs"]} == {"pay 5 000 net euro", "pay 5 250 gross euro"}


@pytest.mark.slow
def test_a_conflict_about_a_number_names_its_authors_and_can_be_resolved(api: httpx.Client) -> None:
    url = create(api, "m.md", "pay 5 euro\n\nEnd\n")
    ann, bob, cleo = Page(api, url, 5), Page(api, url, 5), Page(api, url, 15)
    for page, keys in (ann, " 000"), (cleo, "!"), (bob, " 500"):
        page.type(keys)
    [conflict] = api.get(url).json()["conflicts"]
    assert conflict["ours_by"]
    assert conflict["theirs_by"]
    take = conflict["numbers"]["5 000" in conflict["ours"]]
    answer = {"branch": "main", "fingerprint": conflict["fingerprint"], "take": take}
    api.post("/conflicts", json=answer).raise_for_status()
    assert result(api, url) == "pay 5 500 euro\n\nEnd!\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "ann", "bob", "expected"),
    [
        ("is 100 euro", (5, "<5"), (4, "<2"), "conflict"),
        ("is 100 euro", (6, "0"), (6, "5"), "conflict"),
        ("is 100 euro", (3, "1"), (6, "0"), "conflict"),
        ("on 2027-03-01", (10, "<4"), (13, "<<15"), "conflict"),
        ("a \nb c", (6, "d"), (3, "<x"), "a xb cd"),
        ("the boat", (4, "big "), (4, "old "), "the old big boat"),
        ("a\n\nb", (2, "the boat"), (2, "two oars"), "a\ntwo oars\nthe boat\nb"),
        ("ech", (3, "o"), (3, " golf"), "echo golf"),
        ("is  euro", (3, "150"), (3, "200"), "conflict"),
        ("is  euro", (3, "150 net"), (3, "200"), "conflict"),
        ("is 500", (3, "or 1 "), (3, "or 2 "), "conflict"),
        ("a boat", (2, "45 m "), (2, "no. 1"), "a no. 1 45 m boat"),
        ("a boat", (2, "45 m "), (2, "no. 1 "), "a no. 1 45 m boat"),
        ("a boat", (2, "7 m "), (2, "B"), "a B 7 m boat"),
        ("", (0, "tea"), (0, "rice"), "rice tea"),
        ("- a\n", (4, "- tea"), (4, "- rice"), "- a\n- rice\n- tea"),
        ("Go.", (3, " On"), (3, "\n"), "Go. On\n"),
        ("pay 5 euro", (5, ",000"), (5, ",000"), "pay 5,000 euro"),
        ("pay 5 euro", (5, ",50"), (5, ",50"), "pay 5,50 euro"),
        ("pay 500", (4, "1 "), (4, "1 "), "pay 1 500"),
        ("buy 5", (5, ", tea"), (5, "<6"), "buy 6, tea"),
        ("rooms 1", (7, ", 2"), (7, ", 3"), "rooms 1, 3, 2"),
        ("- a\n", (3, "\n  - b"), (3, "\n- c"), "- a\n  - b\n- c\n"),
        ("- a\n  - b\n", (9, "\n  - c"), (9, "\n  - d"), "- a\n  - b\n  - c\n  - d\n"),
    ],
)
def test_keys_are_united_but_no_number_is_blended(
    api: httpx.Client, text: str, ann: tuple[int, str], bob: tuple[int, str], expected: str
) -> None:
    url = create(api, "b.md", text)
    for page, keys in [(Page(api, url, caret), keys) for caret, keys in (ann, bob)]:
        page.type(keys)
    assert result(api, url) == expected


def splice_at(at: int, remove: int, value: str) -> dict[str, Any]:
    return {"op": "splice", "path": "", "at": at, "remove": remove, "value": value}


def result_of_both(api: httpx.Client, url: str, first: Any, second: Any) -> Any:
    """Send two requests that are based on one version."""
    rev = api.get(url).json()["rev"]
    for body in first, second:
        api.post(url, json={"id": str(next(_ids)), "rev": rev, **body}).raise_for_status()
    return result(api, url)


@pytest.mark.slow
@pytest.mark.parametrize("how", ["typed", "offline", "by a program"])
@pytest.mark.parametrize(
    ("text", "ann", "bob", "united", "merged"),
    [
        ("a cat", (3, "o"), (4, "r"), "a coart", "conflict"),
        ("- [ ] buy milk", (4, "<x"), (14, "<<<<oil"), "- [x] buy oil", "conflict"),
        ("helo", (3, "l"), (3, "l"), "helllo", "hello"),
        ("Do go", (2, " not"), (2, " not"), "Do not not go", "Do not go"),
        ("Ann comes\nBob comes\n", (19, "<" * 10), (19, " not"), "Ann comes not\n", "conflict"),
        ("keep\ndrop\nrest\n", (5, "DONE "), (10, "<" * 5), "keep\nDONE rest\n", "conflict"),
    ],
)
def test_words_are_checked_unless_people_see_each_other_type(
    api: httpx.Client,
    monkeypatch: pytest.MonkeyPatch,
    how: str,
    *,
    text: str,
    ann: tuple[int, str],
    bob: tuple[int, str],
    united: str,
    merged: str,
) -> None:
    url = create(api, "b.md", text)
    first, second = Page(api, url, ann[0]), Page(api, url, bob[0])
    first.type(ann[1])
    second.edit(bob[1])
    second.body |= {"time": time.time_ns() // 1_000_000, "typed": how != "by a program"}
    if how == "offline":
        monkeypatch.setattr("pyvcs.ext.server.edit_together.MAX_DELAY_MS", -1)
    second.send()
    assert result(api, url) == (united if how == "typed" else merged)


@pytest.mark.slow
def test_an_edit_with_a_time_has_to_say_that_it_was_typed(api: httpx.Client) -> None:
    url = create(api, "c.md", "helo")
    edit = {"time": time.time_ns() // 1_000_000, "ops": [splice_at(3, 0, "l")]}
    assert result_of_both(api, url, edit, edit) == "hello"


@pytest.mark.slow
@pytest.mark.parametrize("step", [1, -1])
@pytest.mark.parametrize("key", [splice_at(19, 0, " not"), splice_at(9, 0, " too")])
def test_a_key_at_a_removed_selection_is_left_to_the_merge(
    api: httpx.Client, step: int, key: Any
) -> None:
    url = create(api, "b.md", "Ann comes\nBob comes\nCy comes")
    edits = [{"ops": [splice_at(9, 10, "")]}, {"ops": [key]}][::step]
    expected = ["conflict"] if key["at"] == 19 else ["conflict", "Ann comes too\nCy comes"]
    assert result_of_both(api, url, *edits) in expected


@pytest.mark.slow
@pytest.mark.parametrize("field", ["text", "details"])
@pytest.mark.parametrize("is_text_tab", [False, True])
def test_people_type_in_any_string_of_several_words(
    api: httpx.Client, field: str, is_text_tab: bool
) -> None:
    url = create(api, "c.json", {field: "Paint the boat"})
    where = (url, 10, f"/{field}")
    if is_text_tab:
        where = (url + "?text=1", result(api, url + "?text=1").index("boat"), "")
    keys = {Page(api, *where): run for run in ("big red ", "old grey ")}
    for page, some in in_turns(keys, random.Random(0)):
        page.type(some)
    assert result(api, url)[field] in (
        "Paint the big red old grey boat",
        "Paint the old grey big red boat",
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("value", "before", "keys"),
    [
        ({"owner": ""}, '"owner": "', ("Ann Lee", "Bob Ray")),
        ({"owner": "Ann"}, "Ann", (" Lee", " Ray")),
        ({"a": "x y"}, '"x y"', (', "due": "May"', ', "due": "June"')),
        ({"a b": "x y"}, '"a ', ("c", "d")),
    ],
)
def test_the_text_of_json_has_values_and_syntax_that_are_never_combined(
    api: httpx.Client, value: Any, before: str, keys: tuple[str, str]
) -> None:
    url = create(api, "c.json", value) + "?text=1"
    at = result(api, url).index(before) + len(before)
    edits = ({"ops": [splice_at(at, 0, each)]} for each in keys)
    assert result_of_both(api, url, *edits) == "conflict"


@pytest.mark.slow
def test_typing_in_the_text_of_json_stays_in_its_card(api: httpx.Client) -> None:
    rope, tar = {"id": "a", "text": "Buy some rope"}, {"id": "b", "text": "Buy some tar"}
    url = create(api, "c.json", [rope, tar])
    ann = Page(api, url + "?text=1", result(api, url + "?text=1").index("some"))
    patch(api, url, {"op": "move", "from": "/0", "path": "/1"})
    ann.type("me ")
    assert result(api, url) == [tar, rope | {"text": "Buy me some rope"}]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "field"), [("c.json", "status"), ("whole.json", "text")])
def test_other_strings_are_never_combined(api: httpx.Client, name: str, field: str) -> None:
    url = create(api, name, {"card": {field: "new"}})
    ann, bob = (Page(api, url, 3, f"/card/{field}") for _ in range(2))
    ann.type(" a")
    bob.type(" b")
    assert result(api, url) == "conflict"


@pytest.mark.parametrize(("beyond", "expected"), [(0, "helllo"), (1, "hello")])
def test_the_age_at_which_an_edit_counts_as_offline(
    tmp_path: Path, beyond: int, expected: str
) -> None:
    replica = new_repository(tmp_path)
    commit_changes(replica, "start", {".pyvcs.toml": RULES, "a.md": b"helo"}, author=ADA)
    documents = Documents(DocumentReader(replica), ALL_RIGHTS, "Ann")
    typed_at = replica.now_ms()
    replica.now_ms = lambda: typed_at + MAX_DELAY_MS + beyond
    body: Any = {
        "rev": replica.rev(documents.tip()),
        "time": typed_at,
        "typed": True,
        "ops": [splice_at(3, 0, "l")],
    }
    for name in "Ann", "Bob":
        edit_together(documents.reader, [EditRequest(documents, b"a.md", body | {"id": name})])
    assert documents.read(b"a.md", "", as_text=False)["value"] == expected


@pytest.mark.slow
def test_a_repeated_request_counts_once(api: httpx.Client) -> None:
    url = create(api, "d.md", "Go")
    ann, bob = Page(api, url, 2), Page(api, url, 2)
    ann.type(" a")
    bob.type(" b")
    bob.repeat()
    assert result(api, url) == "Go a b"


@pytest.mark.slow
def test_typing_follows_a_card_that_has_moved(api: httpx.Client) -> None:
    url = create(api, "e.json", [{"id": "a", "text": ""}])
    ann = Page(api, url, 0, "/0/text")
    card = {"id": "b", "text": ""}
    patch(api, url, {"op": "add", "path": "/0", "value": card})
    ann.type("hi")
    assert result(api, url) == [card, {"id": "a", "text": "hi"}]


@pytest.mark.slow
def test_a_page_catches_up_after_typing_and_another_commit(api: httpx.Client) -> None:
    url = create(api, "f.md", "Go")
    ann, bob = Page(api, url, 2), Page(api, url, 0)
    ann.type(" on")
    create(api, "g.md", "other")
    bob.type("So ", catches_up=True)
    assert result(api, url) == "So Go on"


def test_a_batch_of_typed_edits_is_one_transaction(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit_changes(replica, "start", {".pyvcs.toml": RULES, "a.md": b"Go"}, author=ADA)
    reader, swaps = DocumentReader(replica), []
    replica.approve_refs = lambda *refs: swaps.append(refs)
    documents = Documents(reader, ALL_RIGHTS, "Ann")
    rev = replica.rev(documents.tip())
    splice = {"op": "splice", "path": "", "at": 2, "remove": 0}
    edits = [[splice | {"value": " " + key}] for key in "abc"]
    bodies: list[Any] = [{"id": "1", "rev": rev, "ops": ops} for ops in edits]
    edit_together(reader, [EditRequest(documents, b"a.md", body) for body in bodies])
    assert reader.read(documents.tip(), b"a.md").value == "Go a c b"
    assert len(swaps) == 1


@pytest.mark.slow
def test_the_commit_of_an_edit_is_a_base_for_another_document(api: httpx.Client) -> None:
    first, second = create(api, "h.md", "Go"), create(api, "i.md", "pay 100 or 200")
    ann, bob = Page(api, first, 2), Page(api, second, 0)
    bob.type("Do a ")
    ann.type(" on")
    ann.url, ann.caret = second, 12
    ann.type("<3")
    assert result(api, second) == "Do a pay 100 or 300"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text"),
    [("k.yaml", "a: x\n"), ("k.csv", "a\nxy\n"), ("lines.rst", "a: x\n"), ("strict.rst", "a: x\n")],
)
def test_formats_and_declared_rules_still_decide(api: httpx.Client, name: str, text: str) -> None:
    url = create(api, name, text)
    ann, bob = Page(api, url, 4), Page(api, url, 4)
    ann.type(" b")
    bob.type(" c")
    assert result(api, url) == "conflict"


@pytest.mark.slow
def test_typing_stays_out_of_a_card_that_has_taken_its_place(api: httpx.Client) -> None:
    url = create(api, "l.json", [{"id": "a", "text": "buy"}])
    ann = Page(api, url, 3, "/0/text")
    patch(api, url, {"op": "replace", "path": "/0/id", "value": "b"})
    ann.type(" tea")
    assert result(api, url) != [{"id": "b", "text": "buy tea"}]


@pytest.mark.slow
def test_who_types_on_after_a_conflict_extends_their_side(api: httpx.Client) -> None:
    url = create(api, "o.md", "is 10")
    ann, bob = Page(api, url, 5), Page(api, url, 5)
    for page, keys in (ann, "0"), (bob, "5"), (ann, " euro"), (bob, " yen"):
        page.type(keys)
    [conflict] = api.get(url).json()["conflicts"]
    assert {conflict["ours"], conflict["theirs"]} == {"is 100 euro", "is 105 yen"}


def test_a_request_that_two_servers_have_planned_counts_once(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit_changes(replica, "start", {".pyvcs.toml": RULES, "a.md": b"Go"}, author=ADA)
    servers = [Documents(DocumentReader(replica), ALL_RIGHTS, "Ann") for _ in range(2)]
    splice = {"op": "splice", "path": "", "at": 2, "remove": 0, "value": " on"}
    body: Any = {"id": "1", "rev": replica.rev(servers[0].tip()), "ops": [splice]}
    plans = [EditRequest(server, b"a.md", body).plan() for server in servers]
    for server, plan in zip(servers, plans, strict=True):
        assert isinstance(plan, DocumentEdit)
        edit_documents(server.reader, [plan])
    assert servers[0].read(b"a.md", "", as_text=False)["value"] == "Go on"


def test_the_oldest_steps_make_room() -> None:
    commits = [Oid.from_hex(f"{n:064x}") for n in range(4)]
    splice, steps = Splice("", 0, 0, "x" * 10_000), TypedSteps(max_bytes=25_000)
    for parent, child in pairwise(commits):
        steps.add(parent, Step(child, b"a.md", is_text=True, operations=[splice], is_all=True))
    assert [steps.after(commit) is not None for commit in commits[:3]] == [False, True, True]


def test_the_text_of_a_dropped_commit_reaches_nobody(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit_changes(replica, "start", {".pyvcs.toml": RULES, "a.md": b"Go"}, author=ADA)
    documents = Documents(DocumentReader(replica), ALL_RIGHTS, "Ann")
    start = documents.tip()
    splice = {"op": "splice", "path": "", "at": 2, "remove": 0, "value": " secret"}
    body: Any = {"id": "1", "rev": replica.rev(start), "ops": [splice]}
    edit_together(documents.reader, [EditRequest(documents, b"a.md", body)])
    with transaction(replica, "reset") as tx:
        tx.commit(rewritten(replica, tx.refs, "main", [start]), "reset")
    commit_changes(replica, "later", {"a.md": b"Go on"}, author=ADA)
    news = documents.changes_since(b"a.md", body["rev"], as_text=False)
    assert news["ops"] == [splice | {"value": " on"}]


@pytest.mark.slow
@pytest.mark.parametrize("is_alone", [True, False])
def test_what_you_delete_before_it_is_saved_reaches_nobody(
    api: httpx.Client, is_alone: bool
) -> None:
    url = create(api, "p.md", "Go")
    ann, bob = Page(api, url, 2), Page(api, url, 0)
    if not is_alone:
        Page(api, url, 0).type("We ")
    ann.type(" hunter<<<<<<on")
    bob.edit("So ")
    assert "hunter" not in api.post(url, json=bob.body).text
    assert result(api, url).endswith("Go on")


def test_the_response_to_an_edit_leads_to_the_new_name(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit_changes(replica, "start", {".pyvcs.toml": RULES, "a.md": b"Go"}, author=ADA)
    documents = Documents(DocumentReader(replica), ALL_RIGHTS, "Ann")
    splice = {"op": "splice", "path": "", "at": 2, "remove": 0, "value": " on"}
    body: Any = {"id": "1", "rev": replica.rev(documents.tip()), "ops": [splice]}
    commit_changes(replica, "rename", {"a.md": None, "b.md": b"Go"}, author=ADA)
    news: Any = edit_together(documents.reader, [EditRequest(documents, b"a.md", body)])[0]
    assert "no file" in news["error"]
    assert news["rev"] == news["mine"] == news["renamed"]["from"]
    assert (news["renamed"]["path"], news["renamed"]["ops"]) == ("b.md", [])
    assert documents.read(b"b.md", news["renamed"]["rev"], as_text=False)["value"] == "Go on"
