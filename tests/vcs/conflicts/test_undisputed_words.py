"""In live prose, each side of a conflict has the words that nobody disputes.

The merge stores what each person wrote, so that it can tell who wrote it. A side gets the
undisputed words when you take it. A server also commits those words into each side at once, or they
would vanish from the screen during the conflict.
"""

import json

import pytest

from pyvcs import Identity, Repository
from support.terminals.terminal import Terminal

LIVE = 'version = 1\nlive = ["/a.json"]\n'
WHOLE = LIVE + '[[file]]\npath = "a.json"\n[[file.place]]\npointer = "/due"\nwhole = true\n'
ANN = Identity("Ann", "ann@example.org")
BASE, SIX, SEVEN = (f"pay {amount} euro by May" for amount in "567")


def in_conflict(texts, rules=LIVE):
    repository = Repository.in_memory()
    files = {"a.json": {"due": BASE}, ".pyvcs.toml": rules.encode()}
    first = repository.save(files, "base", author=ANN).merged
    for number, text in enumerate(texts):
        author = Identity(f"Writer {number}", "w@example.org")
        repository.save({"a.json": {"due": text}}, "edit", onto=first, author=author)
    return repository


@pytest.mark.parametrize(
    ("texts", "rules", "expected"),
    [
        ([f"{SIX} or so", SEVEN], LIVE, [f"{SIX} or so", f"{SEVEN} or so"]),
        ([f"{SIX} or so", "pay 7 euro"], LIVE, [f"{SIX} or so", "pay 7 euro"]),
        ([SIX, SEVEN, f"{BASE} or so"], LIVE, [f"{text} or so" for text in (BASE, SIX, SEVEN)]),
        (
            [SIX, f"{SEVEN} 1", f"{BASE} 2"],
            LIVE,
            [f"{BASE} 2", SIX, f"{SEVEN} 1"],
        ),
        ([SIX, f"{BASE} or so"], LIVE, [f"{BASE} or so", SIX]),
        ([f"{SIX} or so", SEVEN], WHOLE, [f"{SIX} or so", SEVEN]),
        ([f"{SIX} or so", SEVEN], "version = 1", [f"{SIX} or so", SEVEN]),
    ],
    ids=["two", "deleted", "three", "disputed by others", "no dispute", "whole", "not live"],
)
def test_a_side_gives_you_the_text_that_it_shows(texts, rules, expected):
    """Law: If people dispute some words of a live JSON string, the side that you take also has the
    words that nobody disputes.
    """
    for index, text in enumerate(sorted(expected)):
        repository = in_conflict(texts, rules)
        [conflict] = repository.conflicts()
        sides = sorted(conflict.sides, key=lambda side: side.value)
        assert [side.value for side in sides] == sorted(expected)
        repository.resolve(conflict, side=sides[index], author=ANN)
        assert repository.read_json("a.json") == {"due": text}


@pytest.mark.parametrize("texts", [[f"{SIX} or so", SEVEN], [SIX, f"{SEVEN} or so"]])
def test_a_value_of_your_own_gets_no_words(texts):
    repository = in_conflict(texts)
    repository.resolve(repository.conflicts()[0], value=min(texts, key=len), author=ANN)
    assert repository.read_json("a.json") == {"due": min(texts, key=len)}


@pytest.mark.slow
@pytest.mark.parametrize(("side", "expected"), [("--ours", SIX), ("--theirs", SEVEN)])
def test_a_side_of_a_merge_with_markers_has_them(tmp_path, side, expected):
    terminal = Terminal.init(tmp_path)
    (tmp_path / ".pyvcs.toml").write_text(LIVE)
    steps = (
        (BASE, ["switch", "-c", "topic"]),
        (f"Do {SEVEN}", ["switch", "main"]),
        (f"{SIX} or so", ["merge", "topic"]),
    )
    for text, then in steps:
        (tmp_path / "a.json").write_text(json.dumps({"due": f"Ann: {text}"}, indent=1))
        terminal.run("commit", "-A", "-m", "edit")
        terminal.run(*then, check=False)
    terminal.run("resolve", "a.json", side)
    assert json.loads((tmp_path / "a.json").read_text()) == {"due": f"Ann: Do {expected} or so"}
