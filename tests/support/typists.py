"""People who type in a live text through the API of a server, as live.js does it."""

from collections.abc import Iterator, Mapping
from itertools import count
from random import Random
from typing import Any

import httpx

_ids = count()


class Page:
    """A caret in a string. The page stays on its own line of commits until it catches up."""

    def __init__(self, api: httpx.Client, url: str, caret: int, pointer: str = "") -> None:
        self.api, self.url, self.caret, self.pointer = api, url, caret, pointer
        self.rev = api.get(url).json()["rev"]
        self.body: dict[str, Any] = {}
        self.mine = ""

    def edit(self, keys: str) -> None:
        """Make the next request from some keys. `<` is the backspace."""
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
        self.body = {"id": f"key {next(_ids)}", "rev": self.rev, "ops": ops}

    def send(self, *, catches_up: bool = False) -> None:
        news = self.api.post(self.url, json=self.body).raise_for_status().json()
        self.mine, self.rev = news["mine"], news["rev" if catches_up else "mine"]
        for op in news["ops"] if catches_up else ():
            if op["path"] == self.pointer and op["at"] < self.caret:
                self.caret += len(op["value"]) - min(op["remove"], self.caret - op["at"])

    def type(self, keys: str, *, catches_up: bool = False) -> None:
        self.edit(keys)
        self.send(catches_up=catches_up)

    def repeat(self) -> None:
        """Send the last request again, as if its response had been lost."""
        assert self.api.post(self.url, json=self.body).json()["mine"] == self.mine


def with_slips(keys: str, chance: Random) -> str:
    """Add some wrong letters, each with its backspace."""
    return "".join("qz<<" * (key != " " and chance.random() < 0.1) + key for key in keys)


def in_turns[P](keys: Mapping[P, str], chance: Random, most: int = 4) -> Iterator[tuple[P, str]]:
    """Yield the keys of each page, a few at a time, in random turns."""
    left = dict(keys)
    while typing := [page for page, rest in left.items() if rest]:
        page, number = chance.choice(typing), chance.randint(1, most)
        yield page, left[page][:number]
        left[page] = left[page][number:]


def result(api: httpx.Client, url: str) -> Any:
    """Return the value of a document, or "conflict"."""
    now = api.get(url).json()
    return "conflict" if now["conflicts"] else now["value"]
