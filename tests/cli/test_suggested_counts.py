"""No suggestion takes two equal increments of a counter for one, whoever asks for it."""

import json
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from pyvcs import Repository
from pyvcs.merge import merge_file, merge_json, suggest
from support.people import Files, merged_branches, write
from support.terminals.terminal import Terminal


class Case(NamedTuple):
    """Three versions of a file whose only conflict gets a `suggestion` unless it has a counter."""

    suggestion: str
    path: str
    counter: str
    base: str
    ours: str
    theirs: str


def account(user: str, visits: int, *, admin: bool = False) -> str:
    details = {"team": 4, "room": 12, "floor": 3, "desk": 7}
    return json.dumps([{"user": user, **details, "admin": admin, "n": visits}])


CASES = [
    Case(
        "same-record",
        "a.json",
        "/*/n",
        account("Ann", 1),
        account("Eve", 2),
        account("Ann", 2, admin=True),
    ),
    Case("item-by-item", "a.json", "/*", "[1, 5, 7]", "[2, 5]", "[2, 5, 7, 9]"),
    Case(
        "words", "a.json", "/n", '{"n": 1, a red car', '{"n": 2, a blue car', '{"n": 2, a red van'
    ),
]


def suggested_by_each_caller(folder: Path, case: Case, counter: str) -> dict[str, str | None]:
    """Return the name of the suggestion that each caller gets, with a counter at a pointer."""
    rules = f'''version = 1
[[file]]
path = "{case.path}"
[[file.place]]
pointer = "{counter}"
merge = "counter"
'''
    versions = {"base": case.base, "ours": case.ours, "theirs": case.theirs}
    contents: dict[str, Any] = {name: text.encode() for name, text in versions.items()}
    [of_file] = merge_file(case.path, **contents, rules={counter: "counter"}).conflicts

    base: Files = {case.path: case.base, ".pyvcs.toml": rules}
    merged_branches(folder, base, {case.path: case.ours}, {case.path: case.theirs})
    [stored] = Repository.open(folder).conflicts()

    terminal = Terminal(folder)
    [listed] = json.loads(terminal.run("conflicts", "--json", check=False).out)
    write(folder, {f"{name}/{case.path}": text for name, text in versions.items()})
    paths = [f"{name}/{case.path}" for name in ("ours", "base", "theirs")]
    printed = terminal.run("merge-file", "--json", "--rules", ".pyvcs.toml", *paths, check=False)
    [merged] = json.loads(printed.out)["conflicts"]
    is_accepted = terminal.run("resolve", "--suggested", check=False).code == 0

    guesses = {"merge_file": suggest(of_file), "Repository": suggest(stored)}
    shapes = {"conflicts": listed["suggestion"], "merge-file": merged["suggestion"]}
    return {
        **{caller: guess.name if guess else None for caller, guess in guesses.items()},
        **{caller: shape["name"] if shape else None for caller, shape in shapes.items()},
        "resolve": case.suggestion if is_accepted else None,
    }


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.suggestion} in {case.path}")
def test_no_caller_suggests_to_drop_an_increment(tmp_path: Path, case: Case) -> None:
    names = suggested_by_each_caller(tmp_path, case, case.counter)
    assert names == dict.fromkeys(names)


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES[:-1], ids=lambda case: f"{case.suggestion} in {case.path}")
def test_a_counter_elsewhere_takes_no_suggestion_away(tmp_path: Path, case: Case) -> None:
    names = suggested_by_each_caller(tmp_path, case, "/total")
    assert names == dict.fromkeys(names, case.suggestion)


def test_a_table_of_counters_is_not_merged_by_position() -> None:
    rules = {"": {"whole": True}, "/*": "counter"}
    [conflict] = merge_json(base=[1, 1], ours=[2, 1], theirs=[2, 3], rules=rules).conflicts
    assert suggest(conflict) is None


def test_the_increment_of_one_side_is_in_the_suggestion() -> None:
    base, ours, theirs = (
        json.loads(text)
        for text in (account("Ann", 1), account("Eve", 1), account("Ann", 2, admin=True))
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"/*/n": "counter"})
    guess = suggest(merged.conflicts[0])
    assert guess is not None
    assert [guess.value] == json.loads(account("Eve", 2, admin=True))
