"""An edit on a page changes only the bytes that were edited, whatever the line ends are."""

import json
import random
import re
from collections.abc import Iterator
from typing import Any

import pytest

from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from support.browsers import BEHIND_NGINX_IN_FUZZ, Person, Proxy, two_visitors
from support.heads import commit_changes
from support.people import ADA, new_repository

pytestmark = [pytest.mark.needs("chromium"), BEHIND_NGINX_IN_FUZZ]

ENDS = ["\n", "\r\n", "\r"]
EDIT = """(field, [start, end, typed]) => {
  field.focus();
  field.setSelectionRange(start, end);
  document.execCommand(typed ? 'insertText' : 'delete', false, typed);
}"""


@pytest.fixture(scope="module")
def replica(tmp_path_factory: pytest.TempPathFactory, proxy: Proxy) -> Replica:
    return new_repository(tmp_path_factory.mktemp(proxy.__name__))


@pytest.fixture(scope="module")
def ada(browser: Any, replica: Replica, proxy: Proxy) -> Iterator[Person]:
    rules = b'version = 1\nlive = ["/live/**"]\n'
    commit_changes(replica, "first", {".pyvcs.toml": rules}, author=ADA)
    with two_visitors(browser, replica, proxy) as (person, _):
        yield person
        assert person.errors == []


def open_file(person: Person, replica: Replica, path: str, content: str) -> None:
    commit_changes(replica, "add", {path: content.encode()}, author=ADA)
    person.go(f"#/edit/{path}")
    person.page.locator("main textarea").first.wait_for()


def saved(person: Person, replica: Replica, path: str) -> str:
    if not path.startswith("live/"):
        person.save()
    person.sees_state("Saved")
    return read_file(replica, "main", path).decode()


def characters(text: str) -> list[str]:
    """Split a text into what a field shows as one character each."""
    return re.findall(r"\r\n|.", text, re.DOTALL)


def with_lf(text: str) -> str:
    return re.sub(r"\r\n?", "\n", text)


def field_length(text: str) -> int:
    return len(with_lf(text).encode("utf-16-le")) // 2


class Spot:
    """A generated text, and an edit of one spot in it."""

    def __init__(self, dice: random.Random) -> None:
        self.text = "".join(dice.choices(["a", "b,", "é", "🚢", *ENDS], k=dice.randint(1, 14)))
        parts = characters(self.text)
        start = dice.randint(0, len(parts))
        end = min(len(parts), start + dice.choice([0, 1, 3]))
        self.before, self.after = "".join(parts[:start]), "".join(parts[end:])
        self.typed = dice.choice(["X", "\n", "X\nY"] if start == end else ["", "X", "X\nY"])
        self.edit = [field_length(self.before), field_length("".join(parts[:end])), self.typed]

    def check(self, result: str) -> None:
        assert result.startswith(self.before), vars(self)
        assert result[len(self.before) :].endswith(self.after), vars(self)
        assert with_lf(result) == with_lf(self.before) + self.typed + with_lf(self.after)
        old_ends = set(characters(self.text)) & set(ENDS)
        if len(old_ends) == 1:
            assert set(characters(result)) & set(ENDS) <= old_ends


@pytest.mark.parametrize("path", ["strings.json", "live/strings.json"])
def test_an_edit_of_a_string_leaves_all_other_bytes(
    ada: Person, replica: Replica, path: str
) -> None:
    dice = random.Random(path)
    spots = {f"s{n}": Spot(dice) for n in range(60)}
    open_file(ada, replica, path, json.dumps({key: spot.text for key, spot in spots.items()}))
    ada.page.locator("main textarea").evaluate_all(
        f"(fields, edits) => fields.forEach((field, n) => ({EDIT})(field, edits[n]))",
        [spot.edit for spot in spots.values()],
    )
    results = json.loads(saved(ada, replica, path))
    for key, spot in spots.items():
        spot.check(results[key])


@pytest.mark.parametrize("folder", ["files", "live"])
@pytest.mark.parametrize("seed", range(3))
def test_an_edit_of_a_text_leaves_all_other_bytes(
    ada: Person, replica: Replica, folder: str, seed: int
) -> None:
    path = f"{folder}/{seed}.txt"
    spot = Spot(random.Random(path))
    open_file(ada, replica, path, spot.text)
    ada.page.locator("textarea.whole").evaluate(EDIT, spot.edit)
    spot.check(saved(ada, replica, path))


PRICES = 'item,note,price\r\nrope,"long\nand red",4\r\nsail,,9\r\n'


def test_a_cell_between_two_edits_keeps_its_line_end(ada: Person, replica: Replica) -> None:
    open_file(ada, replica, "prices.csv", PRICES)
    field = ada.page.locator("textarea.whole")
    field.evaluate(EDIT, [0, 4, "part"])
    field.press("Control+End")
    ada.page.keyboard.type("oar,,2\n")
    assert saved(ada, replica, "prices.csv") == PRICES.replace("item", "part") + "oar,,2\r\n"


@pytest.mark.parametrize("more", ["", "oar,,2\r\n"])
def test_a_new_version_that_is_pasted_over_a_text_keeps_its_line_ends(
    ada: Person, replica: Replica, more: str
) -> None:
    path, expected = f"pasted{len(more)}.csv", PRICES.replace("item", "part").replace("9", "8")
    open_file(ada, replica, path, PRICES)
    ada.page.locator("textarea.whole").fill(with_lf(expected + more))
    assert saved(ada, replica, path) == expected + more


def test_a_commit_shows_a_line_end_that_has_changed_in_a_cell(
    ada: Person, replica: Replica
) -> None:
    all_crlf = with_lf(PRICES).replace("\n", "\r\n")
    commit_changes(replica, "add", {"ends.csv": PRICES.encode()}, author=ADA)
    note = "A line end has changed inside 1 cell, such as note of rope: LF → CRLF"
    for price, is_noted in ("8", True), ("7", False):
        content = all_crlf.replace("9", price).replace("4", price).encode()
        commit_changes(replica, f"price {price}", {"ends.csv": content}, author=ADA)
        ada.go(f"#/commit/{replica.rev(replica.refs.tips['main'])}")
        assert (note in ada.page.locator(".table-changes").inner_text()) == is_noted
