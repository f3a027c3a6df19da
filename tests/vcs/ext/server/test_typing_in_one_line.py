"""Several people type in one line of a live document, through a real server. Nobody deletes.

The server combines keystrokes itself, because a merge sees only versions, and can't tell a typed
digit from a new number. It doesn't check for words that nobody wrote, because that would stop
people who only write side by side. It leaves numbers, removed selections and one-word values to the
merge.
"""

from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from random import Random
from string import ascii_letters
from typing import Any

import httpx
import pytest

from support.people import new_repository
from support.replication.servers import client_of, new_token, serving
from support.seeds import seed_range

pytestmark = pytest.mark.slow

DOCUMENT = "documents/notes.json"
TEXTS = "20 21.", "10 11.\n20 21.\n30."
"""They have no letters, which are for typing."""


@dataclass
class Page:
    """Does what live.js does: each edit builds on the last one, until a pause lets others in."""

    client: httpx.Client
    place: float
    """Where in the line this person types: 0 is the start, and 1 the end."""
    rev: str = ""
    text: str = ""

    def pause(self) -> Any:
        state = self.client.get(DOCUMENT).raise_for_status().json()
        self.rev, self.text = state["rev"], state["value"]["notes"]
        return state

    def type(self, keys: str, number: int) -> None:
        lines = self.text.split("\n")
        line = lines[len(lines) // 2]
        cursor = round(self.place * len(line))
        lines[len(lines) // 2] = line[:cursor] + keys + line[cursor:]
        self.text = "\n".join(lines)
        change = {"op": "replace", "path": "/notes", "value": self.text}
        time = 1_800_000_000_000 + 300 * number
        body = {"id": str(number), "time": time, "rev": self.rev, "ops": [change]}
        self.rev = self.client.post(DOCUMENT, json=body).raise_for_status().json()["mine"]


def type_at_once(pages: list[Page], random: Random) -> None:
    """Type each letter once, so that its loss shows."""
    strokes = "".join(" " * (random.random() < 0.25) + letter for letter in ascii_letters)
    for page in pages:
        page.pause()
    while strokes:
        page = random.choice(pages)
        if random.random() < 0.3:
            page.pause()
        count = random.randint(1, 6)
        page.type(strokes[:count], number=100 - len(strokes))
        strokes = strokes[count:]


def sides_of(conflict: Any) -> list[tuple[str, str]]:
    """Return the text and the label of each side."""
    others = [(side["value"], side["by"]) for side in conflict.get("others", ())]
    return [(conflict[side], conflict[f"{side}_by"]) for side in ("ours", "theirs")] + others


@pytest.mark.parametrize("seed", seed_range(36))
def test_each_letter_is_in_the_text_or_in_a_side_by_those_people(tmp_path: Path, seed: int) -> None:
    """Law: If people type in one line of a live document, and nobody deletes, each letter is in the
    text or in a side of its conflict.
    """
    replica = new_repository(tmp_path / "notes")
    random = Random(seed)
    names = ["Ann", "Bob", "Cy"][: random.choice([2, 2, 3])]
    text, place = random.choice(TEXTS), random.choice([0, 0.5, 1, 1])
    with serving(replica) as url, ExitStack() as stack:
        clients = (client_of(url, new_token(replica, name)) for name in names)
        pages = [Page(stack.enter_context(client), place) for client in clients]
        first = {"id": "new", "value": {"notes": text}}
        pages[0].client.put(DOCUMENT, json=first).raise_for_status()
        type_at_once(pages, random)
        state = pages[0].pause()
    sides = [side for conflict in state["conflicts"] for side in sides_of(conflict)]
    kept = state["value"]["notes"] + "".join(value for value, _ in sides)
    assert not set(ascii_letters) - set(kept)
    assert {name for _, label in sides for name in label.split(" with ")} <= set(names)
