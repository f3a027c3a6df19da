"""No crafted conflict file stops a sync or a listing, or makes a resolution crash."""

import json
from contextlib import suppress
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs import Repository
from pyvcs.errors import PyvcsError
from pyvcs.merge.result import ConflictKind

FILES = {
    "d.json": b'{"a": 1, "l": [{"id": "k"}, {"id": "m"}], "p": ["x", "y"], "o": {"b": 2}}',
    "c.yaml": b"a: 1\no:\n  b: 2\np: [x, y, z]\n",
    "t.toml": b'a = 1\np = ["x", "y"]\n[o]\nb = 2\n',
    "e.ini": b"a = 1\n",
    "j.jsonl": b'{"id": "k"}\n{"id": "m"}\n',
    "n.txt": b"one\n1\nthree\n",
    "f/g.txt": b"1\n",
}
KINDS = [*ConflictKind, *["order", "value"] * 4]
ITEMS = [{"is": "x"}, {"is": "y"}]
STEPS: list[object] = [
    *"alpob",
    0,
    None,
    *ITEMS,
    {"has": {}},
    {"at": True, "of": 2},
    {"key": {"": 1}},
]
DEEP = [json.loads("[" * depth + "]" * depth) for depth in (94, 96)]
VALUES = [1, 2, 1e308, None, "2.0", "\ud800", "a\nb", [], {}, {"b": 3}, ITEMS, ITEMS[::-1], *DEEP]
LABELS = ["Ann", "", "\x1b[2J", "a\rb", "\ud800", "Ann (000000000000)", "a via 000000000000"]
PATHS = [b"n.txt", b"d.json", b"f", b"f/g.txt", b"n.txt/x", b"N.TXT", b"\xff", b"../x", b".git"]
LINES = [b"", b"one\n", b"1\n", b"\0\n", b"====== x\n", b"\xff\n", b"a: 1\n", b"1\r\n"]


def crafted_values(random: Random) -> bytes:
    def optional(key: str) -> dict[str, Any]:
        return {key: random.choice(VALUES)} if random.random() < 0.85 else {}

    def side() -> dict[str, Any]:
        return {
            "by": random.choice(LABELS),
            "commit": random.choice(["", "00" * 32, "\ud800"]),
            "writer": random.choice(["", "w"]),
            **optional("value"),
        }

    hunks = [
        {
            "kind": random.choice(KINDS),
            "address": random.choice([[], ["a"], ["p"], ["o"], random.choices(STEPS, k=2)]),
            "format": random.choice([""] * 20 + ["json", "yaml", "toml", "ini", "jsonl"]),
            "sides": [side() for _ in range(random.randint(2, 3))],
            **optional("shown"),
            **optional("base"),
        }
        for _ in range(random.randint(1, 2))
    ]
    return json.dumps({"pyvcs conflict": 1, "places": hunks}).encode()


def crafted(random: Random, form: str) -> bytes:
    if form == "values":
        return crafted_values(random)
    sides = [b"", *(path + b"\n" for path in PATHS)] if form == "paths" else LINES
    advice = "Run `pyvcs resolve`, or delete this to keep the file as it is."
    text = f"pyvcs conflict in {form}. {advice}\none\n".encode()
    for _ in range(random.randint(1, 2) if form == "lines" else 1):
        for marker in (
            f"<<<<<<< {random.choice(LABELS)}\n",
            f"||||||| before [conflict {random.choice('ab') * 10}] {random.choice(KINDS)}\n",
            "=======\n",
        ):
            text += marker.encode(errors="replace") + random.choice(sides)
        text += b">>>>>>> Bob\n"
    return text + b"three\n"


@pytest.mark.slow
@given(st.randoms(use_true_random=True))
def test_replicas_converge_whatever_a_conflict_file_says(random: Random) -> None:
    form = random.choice(["values", "values", "lines", "files", "paths"])
    subject = random.choice([*FILES, "d.json", "f", "gone", ".git", "f/.."])
    with_id = random.choice([".0123456789.conflict"] * 3 + [" (conflict 0123456789)"])
    name = subject + (".conflict" if form == "values" else with_id)
    ann, bob = Repository.in_memory(), Repository.in_memory()
    ann.save({**FILES, name: crafted(random, form)}, "first")
    bob.sync(ann)
    for number, person in enumerate((ann, bob), start=5):
        if random.random() < 0.25:
            conflict = person.conflicts()[0]
            with suppress(PyvcsError):
                person.resolve(conflict, side=random.choice([*conflict.sides, None]))
            continue
        options: list[dict[str, Any]] = [{}, {name: None}, {name: crafted(random, form)}]
        changes = random.choice(options) | {f"own{number}": b""}
        if old := FILES.get(subject):
            edited = old.replace(b"1", b"%d" % number)
            renamed = {subject: None, f"{number}{subject}": old}
            options = [{}, {subject: edited}, {subject: None}, renamed]
            changes |= random.choice(options)
        person.save(changes, "edit", onto="main")
    ann.sync(bob)
    assert ann.conflicts() == bob.conflicts()
