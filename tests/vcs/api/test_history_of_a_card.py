"""`history` and `blame` follow a card to another list, if both lists have the rule `moves`."""

import json

import pytest

from pyvcs import ABSENT, Identity, Repository

pytestmark = pytest.mark.slow

ADA = Identity("Ada", "ada@example.org")
RULES = """version = 1
[[file]]
path = "board.*"
[[file.place]]
pointer = "/**/cards"
identity = "id"
moves = true
"""


def card(name="k", **fields):
    return {"id": name, "hours": 3} | fields


def board(**lists):
    return {name: {"cards": cards} for name, cards in lists.items()}


def saved(*versions, path="board.json"):
    """Return a repository with these versions, whose messages count from 0."""
    store = Repository.in_memory()
    for number, version in enumerate(versions):
        content = version if isinstance(version, bytes) else json.dumps(version).encode()
        files = {".pyvcs.toml": RULES.encode(), path: content}
        store.save(files, str(number), onto="main", author=ADA)
    return store


def edits(store, pointer, path="board.json"):
    changes = store.history(path, pointer)
    return [(commit.message, each.before, each.after) for commit, each in changes]


ADDED = ("0", ABSENT, 3)
IN_A, IN_B = board(a=[card()], b=[]), board(a=[], b=[card()])


@pytest.mark.parametrize(
    ("versions", "cards", "expected"),
    [
        pytest.param([IN_A, IN_B], "/b/cards", [ADDED], id="moved"),
        pytest.param([IN_A, IN_B, IN_A], "/a/cards", [ADDED], id="back"),
        pytest.param(
            [IN_A, IN_B, board(a=[], b=[], c=[card()])], "/c/cards", [ADDED], id="twice, new list"
        ),
        pytest.param(
            [IN_A, board(a=[], b=[card(hours=5)])], "/b/cards", [("1", 3, 5), ADDED], id="edited"
        ),
        pytest.param(
            [IN_A, board(a=[], b=[card(by=1, on=2, at=3)])], "/b/cards", [ADDED], id="new fields"
        ),
        pytest.param(
            [board(a=[card()]), board(b=[card(by=1)])], "/b/cards", [ADDED], id="list replaced"
        ),
        pytest.param(
            [board(a=[card()], b=[card("l", hours=4)]), board(a=[card("l")], b=[card()])],
            "/b/cards",
            [ADDED],
            id="swapped",
        ),
        pytest.param(
            [
                board(a=[card("l", cards=[card()])], b=[]),
                board(a=[], b=[card("l", cards=[card()])]),
            ],
            "/b/cards/0/cards",
            [ADDED],
            id="with its parent",
        ),
        pytest.param(
            [board(a=[card(), card("l")], b=[]), board(a=[], b=[card("l", cards=[card()])])],
            "/b/cards/0/cards",
            [ADDED],
            id="into a card that moves",
        ),
        pytest.param(
            [board(a=[card("l")], b=[card(hours=4)]), board(a=[card()], b=[card("l")])],
            "/a/cards",
            [("1", 4, 3), ("0", ABSENT, 4)],
            id="swapped with a card that it now resembles",
        ),
        pytest.param(
            [board(a=[card("l")], b=[]), board(a=[card()], b=[card("l")])],
            "/a/cards",
            [("1", ABSENT, 3)],
            id="new in the place of a card that left",
        ),
        pytest.param(
            [IN_A, board(a=[card()], b=[card()])], "/b/cards", [("1", ABSENT, 3)], id="copied"
        ),
        pytest.param(
            [IN_A, board(a=[], b=[]), IN_B], "/b/cards", [("2", ABSENT, 3)], id="added again"
        ),
        pytest.param(
            [IN_A | {"bills": []}, board(a=[], b=[]) | {"bills": [card()]}],
            "/bills",
            [("1", ABSENT, 3)],
            id="a list without the rule",
        ),
    ],
)
@pytest.mark.parametrize("step", ["0", "k"])
def test_a_field_keeps_its_writer(versions, cards, expected, step) -> None:
    """Law: Under the rule `moves`, a field keeps its history and its author when its card moves to
    another list.
    """
    store = saved(*versions)
    assert edits(store, f"{cards}/{step}/hours") == expected
    assert store.blame("board.json")[f"{cards}/0/hours"].message == expected[0][0]


def test_a_card_is_followed_in_yaml() -> None:
    item = b"\n    - id: k\n      hours: 3\n"
    text = b"a:\n  cards:%sb:\n  cards:%s"
    store = saved(text % (item, b" []\n"), text % (b" []\n", item), path="board.yaml")
    assert edits(store, "/b/cards/0/hours", "board.yaml") == [ADDED]
    assert store.blame("board.yaml")["/b/cards/0/hours"].message == "0"


@pytest.mark.parametrize("step", ["0", "k"])
def test_an_edit_keeps_its_writer_when_a_merge_moves_the_card(step) -> None:
    store = saved(IN_A)
    [start] = store.log()
    store.save({"board.json": board(a=[card(hours=5)], b=[])}, "edit", onto=start, author=ADA)
    store.save({"board.json": IN_B}, "move", onto=start, author=ADA)
    assert edits(store, f"/b/cards/{step}/hours") == [("edit", 3, 5), ADDED]
    blamed = store.blame("board.json")
    assert [message for message, *_ in edits(store, f"/b/cards/{step}")] == ["move", "edit", "0"]
    assert [blamed[f"/b/cards/0/{field}"].message for field in ("id", "hours")] == ["0", "edit"]


def test_the_history_of_the_card_itself_lists_its_moves() -> None:
    store = saved(IN_A, IN_B, board(a=[card(hours=5)], b=[]))
    changes = [each for _, each in store.history("board.json", "/a/cards/0")]
    assert [(each.source, each.pointer, each.before, each.after) for each in changes] == [
        (None, "/a/cards/0", card(), card(hours=5)),
        ("/a/cards/0", "/b/cards/0", ABSENT, card()),
        (None, "/a/cards/0", ABSENT, card()),
    ]
    store.revert("main", change=changes[0], author=ADA)
    assert store.read_json("board.json") == IN_B


@pytest.mark.parametrize("pointer", ["/a/cards/k", "/a/cards/id=k", "/b/cards/k", "/*/cards/k"])
def test_the_id_of_a_card_selects_its_move_in_either_list(pointer) -> None:
    store = saved(IN_A, IN_B)
    [(commit, move), _] = store.history("board.json", pointer)
    assert (commit.message, move.source, move.pointer) == ("1", "/a/cards/0", "/b/cards/0")
    assert store.changes(pointer=pointer) == [move]
    store.revert(commit, pointer=pointer, author=ADA)
    assert store.read_json("board.json") == IN_A


def test_an_index_is_not_mistaken_for_the_id_of_a_card_that_has_left() -> None:
    store = saved(board(a=[card(5), card(0)], b=[]), board(a=[card(5, hours=4)], b=[card(0)]))
    [change] = store.changes(pointer="/a/cards/0")
    assert (change.pointer, change.after) == ("/a/cards/0/hours", 4)
