"""A conflict in an unrelated record, or about the order elsewhere, takes no question away."""

import json
import re
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
import yaml

from pyvcs import Identity, Repository
from pyvcs.merge import merge_file, merge_json
from support.heads import add_head
from support.terminals.terminal import Terminal

Versions = dict[str, list[Any]]

ANN, BOB, CID = (Identity(name, f"{name}@example.org") for name in ("Ann", "Bob", "Cid"))
SIDES = (ANN, "ours"), (BOB, "theirs")


def versions(base: list[Any], ours: list[Any], theirs: list[Any]) -> Versions:
    return {"base": base, "ours": ours, "theirs": theirs}


def bills(text: str) -> list[Any]:
    return [{"who": who, "n": int(n), "paid": False} for who, n in map(tuple, text.split())]


def sizes(text: str) -> list[Any]:
    """Return records without a string, which may be known by nothing but their positions."""
    return [{"w": int(w), "h": int(h), "unit": 1} for w, h in map(tuple, text.split())]


def note(text: str) -> Any:
    return {"about": "rent", "room": "attic", "text": text}


DOUBTS = {
    "new or edited": versions(bills("b1 a0"), bills("b1"), bills("c2")),
    "which twin": versions(bills("b1 a1 a1"), bills("b1 a1"), bills("a2 a1")),
    "sides of two lengths": versions(bills("a0 b1"), [], bills("c2 d3 e4")),
    "moved or edited": versions(sizes("10 20"), sizes("20 10"), sizes("11 20")),
}
UNRELATED = {
    "value": versions([note("0")], [note("1")], [note("2")]),
    "order": versions([], [1], [2]),
}
UNDISPUTED = versions(
    [{"wall": 0}, note("door") | {"room": "hall"}, {"fence": 0}],
    [{"wall": 0}, note("gate") | {"room": "hall"}, {"fence": 0}],
    [{"wall": 0}, note("door") | {"room": "hall"}, {"fence": 0}],
)
MIGRATED = versions(
    [{"p": 1}, {"p": 2}], [{"P": 1}, {"P": 2}, {"P": 3}], [{"p": 1}, {"p": 2, "seen": True}]
)
each_doubt = pytest.mark.parametrize("doubt", DOUBTS.values(), ids=list(DOUBTS))
each_unrelated = pytest.mark.parametrize("unrelated", UNRELATED.values(), ids=list(UNRELATED))


def joined(*parts: Versions) -> dict[str, Any]:
    return {side: [item for part in parts for item in part[side]] for side in parts[0]}


def taken_apart(side: Any, *parts: Versions) -> list[Any]:
    """Return what you get if you merge each part by itself, and take one side."""
    return [item for part in parts for item in merge_json(**joined(part)).take(side)]


def kinds(*parts: Versions) -> list[str]:
    return sorted(conflict.kind for conflict in merge_json(**joined(*parts)).conflicts)


def files(path: str, *parts: Versions) -> dict[str, Any]:
    write = yaml.safe_dump if path.endswith(".yaml") else json.dumps
    return {side: write(items, indent=2).encode() for side, items in joined(*parts).items()}


def merged_by_hand(folder: Path, contents: dict[str, Any]) -> Terminal:
    terminal = Terminal.init(folder)
    terminal.commit("base", {"a.json": contents["base"]})
    terminal.run("switch", "-c", "topic")
    terminal.commit("theirs", {"a.json": contents["theirs"]})
    terminal.run("switch", "main")
    terminal.commit("ours", {"a.json": contents["ours"]})
    terminal.run("config", "sync.conflicts", "continue")
    terminal.run("merge", "topic", check=False)
    return terminal


def in_conflict(contents: dict[str, Any]) -> Repository:
    repository = Repository.in_memory()
    base = repository.save({"a.json": contents["base"]}, "base", author=CID).merged
    for author, name in SIDES:
        add_head(repository, {"a.json": contents[name]}, "edit", onto=base, author=author)
    return repository


@pytest.mark.slow
@each_doubt
@each_unrelated
def test_an_unrelated_conflict_takes_no_review_away(doubt: Versions, unrelated: Versions) -> None:
    for parts in ((doubt, UNDISPUTED, unrelated), (unrelated, UNDISPUTED, doubt)):
        assert kinds(*parts) == sorted(["review", *kinds(unrelated)])
        for side in ("ours", "theirs"):
            expected = taken_apart(side, *parts)
            assert merge_json(**joined(*parts)).take(side) == expected
            for path in ("a.json", "a.yaml"):
                merged = merge_file(path=path, **files(path, *parts))
                assert yaml.safe_load(merged.take(side)) == expected


@pytest.mark.slow
@each_doubt
@each_unrelated
@pytest.mark.parametrize("review_first", [False, True], ids=["review last", "review first"])
def test_you_can_resolve_in_either_order(
    doubt: Versions, unrelated: Versions, review_first: bool
) -> None:
    parts = doubt, UNDISPUTED, unrelated
    contents = files("a.json", *parts)
    for author, name in SIDES:
        repository = in_conflict(contents)
        for is_review in (review_first, not review_first):
            [conflict] = [c for c in repository.conflicts() if (c.kind == "review") == is_review]
            [side] = [side for side in conflict.sides if side.author == author]
            repository.resolve(conflict, side=side, author=CID)
        assert not repository.conflicts()
        assert json.loads(repository.read_bytes("a.json")) == taken_apart(name, *parts)


@pytest.mark.slow
@each_doubt
def test_markers_show_the_review_beside_another_conflict(tmp_path: Path, doubt: Versions) -> None:
    parts = doubt, UNDISPUTED, UNRELATED["value"]
    terminal = merged_by_hand(tmp_path, files("a.json", *parts))
    terminal.write("a.json", re.sub(r"(?s)<{7}.*?={7}\n|>{7}.*?\n", "", terminal.read("a.json")))
    terminal.run("commit", "-A", "-m", "take their lines", check=False)
    with Repository.open(tmp_path) as repository:
        assert not repository.conflicts()
    assert json.loads(terminal.read("a.json")) == taken_apart("theirs", *parts)


def test_one_review_covers_two_doubts() -> None:
    rewritten = versions([{"p": 1}, {"q": 2}], [], [{"r": 3}])
    parts = DOUBTS["moved or edited"], UNDISPUTED, rewritten
    assert kinds(*parts) == ["review"]
    for side in ("ours", "theirs"):
        assert merge_json(**joined(*parts)).take(side) == taken_apart(side, *parts)


@each_doubt
def test_the_conflict_about_a_migration_takes_no_question_away(doubt: Versions) -> None:
    for parts in ((doubt, UNDISPUTED, MIGRATED), (MIGRATED, UNDISPUTED, doubt)):
        assert kinds(*parts) == ["value"]
        for side in ("ours", "theirs"):
            # The doubtful records are either as the review offers them, or as the side has them.
            assert merge_json(**joined(*parts)).take(side) in (
                taken_apart(side, *parts),
                [item for part in parts for item in part["ours" if part is UNDISPUTED else side]],
            )


@pytest.mark.slow
def test_markers_show_the_other_conflicts_beside_a_migration(tmp_path: Path) -> None:
    parts = MIGRATED, UNDISPUTED, UNRELATED["value"]
    terminal = merged_by_hand(tmp_path, files("a.json", *parts))
    their_lines = re.sub(r"(?s)<{7}.*?={7}\n|>{7}.*?\n", "", terminal.read("a.json"))
    assert json.loads(their_lines) == taken_apart("theirs", *parts)


@pytest.mark.slow
@pytest.mark.parametrize("list_first", [False, True], ids=["list last", "list first"])
def test_an_order_beside_a_migration_has_its_own_answer(list_first: bool) -> None:
    unrelated = UNRELATED["order"]
    contents = files("a.json", MIGRATED, UNDISPUTED, unrelated)
    for (author, name), (other_author, other_name) in permutations(SIDES):
        repository = in_conflict(contents)
        for is_list in (list_first, not list_first):
            [conflict] = [c for c in repository.conflicts() if (c.kind == "value") == is_list]
            chosen = author if is_list else other_author
            [side] = [side for side in conflict.sides if side.author == chosen]
            repository.resolve(conflict, side=side, author=CID)
        expected = taken_apart(name, MIGRATED, UNDISPUTED) + taken_apart(other_name, unrelated)
        assert not repository.conflicts()
        assert json.loads(repository.read_bytes("a.json")) == expected


def test_a_side_of_a_migration_keeps_what_both_writers_add_later() -> None:
    repository = Repository.in_memory()
    kept, edited = [{"id": "p", "v": 0}], [{"id": "p", "v": 1}]
    base = repository.save({"a.json": MIGRATED["base"] + kept}, "base", author=CID).merged
    lists = {ANN: MIGRATED["ours"] + kept, BOB: MIGRATED["theirs"] + edited}
    commits = dict.fromkeys(lists, base)
    for author, added in ((BOB, []), (ANN, []), (ANN, [{"id": "jam"}]), (BOB, [{"id": "tea"}])):
        contents = {"a.json": lists[author] + added}
        commits[author] = repository.save(
            contents, "edit", onto=commits[author], author=author
        ).ours
    [conflict] = repository.conflicts()
    [side] = [side for side in conflict.sides if side.author == ANN]
    repository.resolve(conflict, side=side, author=CID)
    expected = [*MIGRATED["ours"], *edited, {"id": "jam"}, {"id": "tea"}]
    assert repository.read_json("a.json") == expected


def test_a_writer_still_replaces_their_side_after_an_edit_beside_it() -> None:
    repository = Repository.in_memory()

    def save(lines: str, onto: Any, author: Identity) -> Any:
        contents = {"a.json": {"text": "\n".join(lines)}}
        return repository.save(contents, "edit", onto=onto, author=author).ours

    base = save("abcde", None, CID)
    save("Abcde", base, ANN)
    bobs = save("Bbcde", base, BOB)
    save("abcdE", base, CID)
    save("Xbcde", bobs, BOB)
    [conflict] = repository.conflicts()
    assert sorted(side.value[0] for side in conflict.sides) == ["A", "X"]


@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        ("b1 a5 c2", "a6 b1 c2"),
        ("b1 c2 d3", "a6 b1 c2"),
        ("b1 c2 a0", "b1 a0 c2 d3"),
        ("b1 a0 c2 d3", "a0 b1 c2 e4"),
    ],
)
def test_you_are_not_asked_twice_about_one_record(ours: str, theirs: str) -> None:
    lists: dict[str, Any] = versions(bills("a0 b1 c2"), bills(ours), bills(theirs))
    assert len(merge_json(**lists, rules={"": {"ordered": True}}).conflicts) == 1


def test_two_new_lists_are_not_united_silently_beside_a_conflict() -> None:
    ours = {"users": [{"id": "eve"}, {"id": "ann", "age": 1}]}
    theirs = {"users": [{"id": "ann", "age": 2}]}
    merged = merge_json(base={}, ours=ours, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)

    del ours["users"][0]
    assert len(merge_json(base={}, ours=ours, theirs=theirs).conflicts) == 1


def test_no_review_swallows_your_choice_about_a_twin() -> None:
    [b0, c0] = bills("b0 c0")
    paid = b0 | {"paid": True}
    merged = merge_json(base=[c0, b0, b0], ours=[b0, paid], theirs=[c0, paid])
    assert len(merged.conflicts) == 1
    assert (merged.take("ours"), merged.take("theirs")) == ([b0, paid], [paid])
