"""With the rule `strict`, no edit reaches another record of a list.

Each account has a `login` of its own, and each edit writes that login into the value that it sets.
So a result shows by itself whether an edit went astray. All other members are there to mislead.
"""

import json
import tomllib
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from random import Random
from tempfile import TemporaryDirectory
from typing import Any

import pytest
import yaml

from pyvcs import Identity, Repository
from pyvcs.errors import NothingToCommit
from pyvcs.merge import Merged, merge_file, merge_json
from support.heads import add_head
from support.pins.pinned_writers import write_json, write_toml, write_yaml
from support.seeds import seed_range

type Rule = dict[str, Any]
type Merge = Callable[[Sequence[Any], Rule], Iterator[Any]]
"""Merges a base and its edits with a rule for the list, and yields all that a user may get."""

EDITED = ("role", "limit")


def drawn_versions(random: Random) -> list[Any]:
    """Return a base and three sides, which edit, replace, copy, move and delete accounts."""
    decoy = random.choice(["id", "uuid", "name", "desk"])
    unedited = dict.fromkeys(EDITED, "none")
    base = [
        {"login": f"user{n}", decoy: f"x{n}", "team": "shop", "city": "Oslo", **unedited}
        for n in range(random.randint(1, 3))
    ]
    sides = {writer: list(base) for writer in ("ann", "bob", "cem")}
    for writer, accounts in sides.items():
        for step in range(random.randint(1, 2)):
            index = random.randrange(len(accounts))
            old = accounts[index]
            lookalike = old | unedited | {"login": f"{writer}{step}"}
            match random.choice(["edit", "edit", "replace", "replace", "copy", "move", "delete"]):
                case "edit":
                    accounts[index] = old | {random.choice(EDITED): f"{old['login']} by {writer}"}
                case "replace":
                    accounts[index] = lookalike
                case "copy":
                    accounts.insert(index, lookalike)
                case "move":
                    accounts.append(accounts.pop(index))
                case "delete" if len(accounts) > 1:
                    del accounts[index]
    return [{"accounts": accounts} for accounts in (base, *sides.values())]


def outcomes(merged: Merged[Any]) -> list[Any]:
    return [merged.shown, merged.take("ours"), merged.take("theirs")]


def as_values(versions: Sequence[Any], rule: Rule) -> Iterator[Any]:
    base, ours, theirs = versions[:3]
    rules = {"/accounts": rule}
    yield from outcomes(merge_json(base=base, ours=ours, theirs=theirs, rules=rules, strict=True))


def as_files(
    path: str,
    write: Callable[[Any, int], str],
    parse: Callable[[str], Any],
    versions: Sequence[Any],
    rule: Rule,
) -> Iterator[Any]:
    base, ours, theirs = (write(version, 0).encode() for version in versions[:3])
    rules = {"/accounts": rule | {"strict": True}}
    merged = merge_file(path, base=base, ours=ours, theirs=theirs, rules=rules)
    contents = outcomes(merged)
    if path.endswith(".toml") and any(conflict.pointer is None for conflict in merged.conflicts):
        # TOML merges by lines if the sides delete all tables between them. It then shows markers.
        contents.remove(merged.shown)
    for content in contents:
        yield parse(content.decode())


def in_repository(
    save: Callable[..., object], versions: Sequence[Any], rule: Rule
) -> Iterator[Any]:
    rules = 'version = 1\n[[file]]\npath = "a.json"\n[[file.place]]\npointer = "/accounts"\n'
    for key, value in (rule | {"strict": True}).items():
        rules += f"{key} = {json.dumps(value)}\n"
    base, *sides = versions
    with TemporaryDirectory() as folder, Repository.init(folder, bare=True) as store:
        author = Identity("Ada", "ada@example.org")
        first = store.save(
            {".pyvcs.toml": rules.encode(), "a.json": base}, "base", author=author
        ).merged
        for number, side in enumerate(sides):
            author = Identity(f"Writer {number}", f"{number}@example.org")
            with suppress(NothingToCommit):  # A side that equals the base makes no head.
                save(store, {"a.json": side}, "edit", onto=first, author=author)
            yield store.read_json("a.json")


MERGES: dict[str, Merge] = {
    "merge_json": as_values,
    "json": partial(as_files, "a.json", write_json, json.loads),
    "yaml": partial(as_files, "a.yaml", write_yaml, yaml.safe_load),
    "toml": partial(as_files, "a.toml", write_toml, tomllib.loads),
    "save": partial(in_repository, Repository.save),
    "heads": partial(in_repository, add_head),
}


@pytest.mark.slow
@pytest.mark.parametrize("way", MERGES)
@pytest.mark.parametrize(
    "rule", [{}, {"identity": "login"}, {"order": "free"}, {"content": "team"}], ids=str
)
@pytest.mark.parametrize("count", [30])
def test_no_edit_reaches_another_record(way: str, rule: Rule, count: int) -> None:
    """Law: With `strict`, no edit reaches another record of a list."""
    for seed in seed_range(count):
        for result in MERGES[way](drawn_versions(Random(seed)), rule):
            for account in result.get("accounts") or []:
                meant_for = {account[member].split()[0] for member in EDITED}
                assert meant_for <= {"none", account["login"]}, f"seed {seed}"


@pytest.mark.parametrize("pointer", ["/rows/1", "/rows/1/**"])
def test_a_rule_for_one_position_protects_its_record(pointer: str) -> None:
    rent = {"id": 2, "to": "landlord", "approved": False}
    versions = (rent, rent | {"to": "stranger"}, rent | {"approved": True})
    base, ours, theirs = ({"rows": [{"id": 1}, record]} for record in versions)
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={pointer: {"strict": True}})
    assert not merged.is_clean
