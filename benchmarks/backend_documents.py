"""Generate four kinds of documents that web apps store, and the edits that their users make."""

from copy import deepcopy
from random import Random
from string import ascii_letters
from typing import Any

from sample_data import WORDS

Document = dict[str, Any]
"""Each document has its records under the key `records`, in a list or in a dict."""

EDITED_RECORDS = 12
"""Edits go round this many records, so those that are made at the same time never conflict."""

COPIES = 7
"""One edit in this many copies a record."""


def form(random: Random, count: int) -> Document:
    """Return a few settings, and a short list of fields of about 170 bytes each."""
    fields = [
        {
            "id": f"field-{number}",
            "type": random.choice(["text", "choice"]),
            "title": _words(random, 4),
            "required": number % 3 == 0,
            "options": random.sample(WORDS, 4),
            "limits": {"min": 0, "max": random.randrange(500)},
        }
        for number in range(count)
    ]
    return {"settings": {word: _words(random, 2) for word in WORDS[:14]}, "records": fields}


def dashboard(random: Random, count: int) -> Document:
    """Return deep panels of about 1.5 KB each, which are much alike, with small numbers as ids."""
    source = {"type": "metrics", "uid": "${source}"}

    def panel(number: int) -> Document:
        look = {key: random.choice(["auto"] * 8 + [0, False]) for key in WORDS[:14]}
        steps = [{"color": "green", "value": None}, {"color": "red", "value": 80}]
        overrides = [
            {"match": {"name": _words(random, 2)}, "set": [{"color": {"mode": "fixed"}}]}
            for _ in range(random.choice([0, 0, 0, 2, 18]))
        ]
        queries = [
            {"source": source, "query": _words(random, 14), "name": name, "step": 240}
            for name in "ABCD"[: random.randint(1, 4)]
        ]
        return {
            "id": number,
            "title": _words(random, 3),
            "source": source,
            "style": {"defaults": {"look": look, "steps": steps}, "overrides": overrides},
            "position": {"h": 8, "w": 12, "x": number % 2 * 12, "y": number * 4},
            "legend": {"values": ["mean", "max"], "place": "bottom", "show": True},
            "queries": queries,
        }

    return {"title": "Hosts", "records": [panel(n) for n in random.sample(range(1, 300), count)]}


def drawing(random: Random, count: int) -> Document:
    """Return flat shapes of about 550 bytes each, with random ids, floats, and DRAWING_RULES."""
    groups = [_random_id(random) for _ in range(30)]

    def shape() -> Document:
        points = random.choice([0, 0, 0, 3, 8])
        return {
            "id": _random_id(random),
            "type": "line" if points else random.choice(["rectangle", "ellipse"]),
            "version": random.randrange(2_000),
            "nonce": random.randrange(2**31),
            "updated": 0,
            **{key: random.uniform(-900, 900) for key in ("x", "y", "width", "height")},
            **{key: random.choice(["solid", "#ced4da", 1, 100, False]) for key in WORDS[:12]},
            "groups": random.sample(groups, random.randint(1, 2)),
            "points": [[random.uniform(-90, 90), random.uniform(-90, 90)] for _ in range(points)],
        }

    return {"view": {"grid": None}, "records": [shape() for _ in range(count)]}


DRAWING_RULES = {
    "/records/*/version": "max",
    "/records/*/updated": "max",
    "/records/*/nonce": "either",
}


def catalog(random: Random, count: int) -> Document:
    """Return a dict with a product of about 300 bytes for each key."""

    def product() -> Document:
        return {
            "title": _words(random, 4),
            "description": _words(random, 20),
            "price": random.randrange(9_999) / 100,
            "tags": random.sample(WORDS, 3),
            "stock": {"north": random.randrange(99), "south": random.randrange(99)},
        }

    return {"records": {_random_id(random): product() for _ in range(count)}}


def edit(document: Document, number: int) -> None:
    """Change one field of one record, or add a copy of a record that is never edited."""
    random = Random(number)
    records = document["records"]
    listed = records if isinstance(records, list) else list(records.values())
    if number % COPIES:
        record = listed[number * 5 % EDITED_RECORDS]
        record[random.choice(["title", "description", "link"])] = f"edit {number}"
    else:
        record = deepcopy(listed[EDITED_RECORDS]) | {"title": f"copy {number}"}
        if isinstance(records, list):
            record["id"] = 1_000 + number if isinstance(record["id"], int) else _random_id(random)
            records.append(record)
        else:
            records[_random_id(random)] = record
    if "nonce" in record:
        record.update(version=record["version"] + 1, nonce=random.randrange(2**31), updated=number)


def _words(random: Random, count: int) -> str:
    return " ".join(random.choices(WORDS, k=count))


def _random_id(random: Random) -> str:
    return "".join(random.choices(ascii_letters, k=21))
