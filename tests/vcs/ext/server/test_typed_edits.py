"""Several people type at one position of a live text. The pages here do what live.js does."""

from __future__ import annotations

import random
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from typing import Any

import httpx
import pytest

from pyvcs.ext.live.document_version import DocumentReader
from pyvcs.ext.server.documents import Documents
from pyvcs.ext.server.edit_together import EditRequest, edit_together
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.heads import commit_changes
from support.people import ADA, new_repository
from support.replication.servers import client_of, new_token, serving

RULES = b"""version = 1
live = ["*.json", "*.md"]
[[file]]
path = "whole*.json"
place = [{pointer = "/card", whole = true}]
"""
RUNS = ["the alpha echo", "then bravo fox", "to kilo lima"]
_ids = count()


@pytest.fixture(scope="module")
def api(tmp_path_factory: pytest.TempPathFactory) -> Iterator[httpx.Client]:
    replica = new_repository(Path(tmp_path_factory.mktemp("typed")))
    commit_changes(replica, "rules", {".pyvcs.toml": RULES}, author=ADA)
    with serving(replica) as url, client_of(url, new_token(replica)) as client:
        yield client


def create(api: httpx.Client, name: str, value: object) -> str:
    url = "/documents/" + name.replace(".", f"{next(_ids)}.")
    rev = api.get("/documents").json()["rev"]
    api.put(url, json={"id": "new", "rev": rev, "value": value}).raise_for_status()
    return url


class Page:
    """A caret in a string. The page stays on its own line of commits until it catches up."""

    def __init__(self, api: httpx.Client, url: str, caret: int, pointer: str = "") -> None:
        self.api, self.url, self.caret, self.pointer = api, url, caret, pointer
        self.rev = api.get(url).json()["rev"]

    def type(self, keys: str, *, catches_up: bool = False) -> None:
        """Send some keys as one edit. `<` is the backspace."""
        ops: list[dict[str, Any]] = []
        for key in keys:
            remove, value = (1, "") if key == "<" else (0, key)
            self.caret -= remove
            if ops and not remove:
                ops[-1]["value"] += value
            else:
                place = {"op": "splice", "path": self.pointer, "at": self.caret}
                ops.append({**place, "remove": remove, "value": value})
            self.caret += len(value)
        self.body = {"id": str(next(_ids)), "rev": self.rev, "ops": ops}
        news = self.api.post(self.url, json=self.body).raise_for_status().json()
        self.rev = news["rev" if catches_up else "mine"]
        for op in news["ops"] if catches_up else ():
            if op["path"] == self.pointer and op["at"] < self.caret:
                self.caret += len(op["value"]) - min(op["remove"], self.caret - op["at"])


def result(api: httpx.Client, url: str) -> Any:
    now = api.get(url).json()
    return "conflict" if now["conflicts"] else now["value"]


@pytest.mark.parametrize("seed", range(8))
def test_each_run_stays_in_one_piece(api: httpx.Client, seed: int) -> None:
    chance = random.Random(seed)
    start, first = [("Go.\nEnd", " "), ("Go \nEnd", ""), ("Go.\nEnd", "\n")][seed % 3]
    url = create(api, "a.json", {"notes": start}) if seed % 2 else create(api, "a.md", start)
    left = {
        Page(api, url, 3, "/notes" if seed % 2 else ""): "".join(
            "qz<<" * (key != " " and chance.random() < 0.1) + key for key in first + run
        )
        for run in RUNS
    }
    while typing := [page for page, keys in left.items() if keys]:
        page, number = chance.choice(typing), chance.randint(1, 4)
        page.type(left[page][:number], catches_up=chance.random() < 0.4)
        left[page] = left[page][number:]
    value = result(api, url)
    text = value["notes"] if isinstance(value, dict) else value
    assert all(run in text for run in RUNS), text
    assert sorted(text.split()) == sorted(" ".join([start, *RUNS]).split())


@pytest.mark.parametrize(
    ("text", "ann", "bob", "expected"),
    [
        ("is 100 euro", (5, "<5"), (4, "<2"), "conflict"),
        ("is 100 euro", (6, "0"), (6, "5"), "conflict"),
        ("is 100 euro", (3, "1"), (6, "0"), "conflict"),
        ("a cat", (3, "o"), (4, "r"), "conflict"),
        ("- [ ] buy milk", (4, "<x"), (14, "<<<<oil"), "conflict"),
        ("helo", (3, "l"), (3, "l"), "hello"),
        ("ech", (3, "o"), (3, " golf"), "echo golf"),
        ("is  euro", (3, "150"), (3, "200"), "conflict"),
        ("", (0, "tea"), (0, "rice"), "rice tea"),
        ("pay 5 euro", (5, ",000"), (5, ",000"), "pay 5,000 euro"),
        ("pay 5 euro", (5, ",50"), (5, ",50"), "pay 5,50 euro"),
        ("pay 500", (4, "1 "), (4, "1 "), "pay 1 500"),
        ("Do go", (2, " not"), (2, " not"), "Do not go"),
        ("Ann comes\nBob comes\n", (19, "<" * 10), (19, " not"), "conflict"),
        ("- a\n", (3, "\n  - b"), (3, "\n- c"), "- a\n  - b\n- c\n"),
        ("keep\ndrop\nrest\n", (5, "DONE "), (10, "<" * 5), "conflict"),
    ],
)
def test_no_word_is_blended(
    api: httpx.Client, text: str, ann: tuple[int, str], bob: tuple[int, str], expected: str
) -> None:
    url = create(api, "b.md", text)
    for page, keys in [(Page(api, url, caret), keys) for caret, keys in (ann, bob)]:
        page.type(keys)
    assert result(api, url) == expected


@pytest.mark.parametrize(("name", "field"), [("c.json", "status"), ("whole.json", "text")])
def test_other_strings_are_never_combined(api: httpx.Client, name: str, field: str) -> None:
    url = create(api, name, {"card": {field: "new"}})
    ann, bob = (Page(api, url, 3, f"/card/{field}") for _ in range(2))
    ann.type(" a")
    bob.type(" b")
    assert result(api, url) == "conflict"


def test_a_repeated_request_counts_once(api: httpx.Client) -> None:
    url = create(api, "d.md", "Go")
    ann, bob = Page(api, url, 2), Page(api, url, 2)
    ann.type(" a")
    bob.type(" b")
    assert api.post(url, json=bob.body).json()["mine"] == bob.rev
    assert result(api, url) == "Go b a"


def test_typing_follows_a_card_that_has_moved(api: httpx.Client) -> None:
    url = create(api, "e.json", [{"id": "a", "text": ""}])
    ann = Page(api, url, 0, "/0/text")
    card = {"id": "b", "text": ""}
    ops = [{"op": "add", "path": "/0", "value": card}]
    api.post(url, json={"id": "add", "rev": ann.rev, "ops": ops}).raise_for_status()
    ann.type("hi")
    assert result(api, url) == [card, {"id": "a", "text": "hi"}]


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
    assert reader.read(documents.tip(), b"a.md").value == "Go c b a"
    assert len(swaps) == 1


def test_the_commit_of_an_edit_is_a_base_for_another_document(api: httpx.Client) -> None:
    first, second = create(api, "h.md", "Go"), create(api, "i.md", "pay 100 or 200")
    ann, bob = Page(api, first, 2), Page(api, second, 0)
    bob.type("Do a ")
    ann.type(" on")
    ann.url, ann.caret = second, 12
    ann.type("<3")
    assert result(api, second) == "Do a pay 100 or 300"
