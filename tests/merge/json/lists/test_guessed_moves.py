"""Without the rule `moves`, each side of a conflict still has every card of a board once."""

from collections.abc import Callable
from itertools import combinations, product
from typing import Any

import pytest

from pyvcs.merge import merge_json

Board = dict[str, list[Any]]
LAYOUTS: dict[str, Callable[[Board], Any]] = {
    "keys": lambda board: board,
    "objects": lambda board: {name: {"cards": cards} for name, cards in board.items()},
    "columns": lambda board: [{"name": name, "cards": cards} for name, cards in board.items()],
}


def cards_in(value: Any) -> list[Any]:
    columns = value.values() if isinstance(value, dict) else value
    lists = (each["cards"] if isinstance(each, dict) else each for each in columns)
    return [card for cards in lists for card in cards]


def moved(board: Board, card: Any, target: str) -> Board:
    rest = {name: [each for each in cards if each != card] for name, cards in board.items()}
    return rest | {target: [*rest[target], card]}


@pytest.mark.slow
@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("ids", [[4, 7, 8], ["dust", "iron", "mop"]])
def test_no_side_loses_or_doubles_a_plain_id(layout: str, ids: list[Any]) -> None:
    base = {"todo": ids[1:], "doing": ids[:1], "done": []}
    edits = [moved(base, *move) for move in product(ids, base)]
    edits.append({"todo": ids[1:], "doing": ids[:1]})
    for pair in combinations(edits, 2):
        old, ours, theirs = map(LAYOUTS[layout], (base, *pair))
        merged = merge_json(base=old, ours=ours, theirs=theirs)
        assert sorted(cards_in(merged.take("ours"))) == ids, pair
        assert sorted(cards_in(merged.take("theirs"))) == ids, pair


def test_coordinates_are_no_cards() -> None:
    base, ours = {"from": [1, 2], "to": [3, 4]}, {"from": [3, 4], "to": [1, 2]}
    assert not merge_json(base=base, ours=ours, theirs=base | {"from": [1, 9]}).is_clean


def test_the_tags_of_a_record_that_gets_another_id_are_no_cards() -> None:
    old = {"id": "draft-17", "tags": ["tender"], "status": "open"}
    renamed, edited = {"id": "1", "tags": ["tender"]}, old | {"status": "closed"}
    merged = merge_json(base=[old], ours=[renamed], theirs=[edited])
    assert merged.take("ours") == [renamed]
    assert edited in merged.take("theirs")


def test_the_words_of_a_command_are_no_cards() -> None:
    base, ours = {"cmd": ["run"], "args": ["-v", "80"]}, {"cmd": ["run", "-v"], "args": ["81"]}
    merged = merge_json(base=base, ours=ours, theirs=base | {"args": ["-v", "82"]})
    assert merged.take("ours") == ours


TEA = {"id": 1, "text": "tea", "who": "Ann", "size": 1}


@pytest.mark.parametrize("arrived", [TEA, TEA | {"size": 2}])
def test_an_edited_card_that_moved_into_a_deleted_list_stays(arrived: Any) -> None:
    ours, theirs = {"todo": [], "done": [arrived]}, {"todo": [TEA | {"who": "Bob"}]}
    merged = merge_json(base={"todo": [TEA], "done": []}, ours=ours, theirs=theirs)
    # Bob's edit follows a plain move. If the mover has edited it, too, each gets their own card.
    moved = ours if arrived != TEA else {"todo": [], "done": theirs["todo"]}
    assert (merged.take("ours"), merged.take("theirs")) == (moved, theirs)


def test_an_order_and_its_invoice_are_never_blended() -> None:
    shipped, invoice = TEA | {"size": 2}, TEA | {"sum": 5}
    merged = merge_json(
        base={"orders": [TEA], "invoices": []},
        ours={"invoices": [invoice]},
        theirs={"orders": [shipped], "invoices": []},
    )
    assert merged.take("theirs") == {"orders": [shipped], "invoices": []}
    assert merged.take("ours") == {"invoices": [invoice]}


@pytest.mark.parametrize("rules", [{}, {"/*": {"identity": "id", "moves": True}}])
def test_a_rejected_move_takes_its_edits_along(rules: Any) -> None:
    bob, empty = (
        {"id": "bob", "mail": "b@x", "team": "web"},
        {"users": [], "admins": [], "guests": []},
    )
    ours, theirs = empty | {"admins": [bob | {"role": "root"}]}, empty | {"guests": [bob]}
    merged = merge_json(base=empty | {"users": [bob]}, ours=ours, theirs=theirs, rules=rules)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


def test_no_side_of_a_moved_card_resets_its_counter() -> None:
    card, empty = {"id": "k", "text": "tea", "votes": 1}, {"a": [], "b": [], "c": []}
    rules = {"/*": {"identity": "id", "moves": True}, "/*/*/votes": {"merge": "counter"}}
    theirs = empty | {"c": [card | {"text": "jam", "votes": 3}]}
    base, ours = empty | {"a": [card]}, empty | {"b": [card]}
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.take("ours") == empty | {"b": [card | {"votes": 3}]}
    assert all(conflict.explanation for conflict in merged.conflicts)


def test_a_card_is_no_column_that_has_the_same_number() -> None:
    def board(position: int) -> Any:
        return [{"id": n, "cards": [TEA] if n == position else []} for n in (1, 2, 3)]

    rules = {"/*/cards": {"identity": "id", "moves": True}, "": {"identity": "id"}}
    merged = merge_json(base=board(1), ours=board(2), theirs=board(3), rules=rules)
    assert (merged.take("ours"), merged.take("theirs")) == (board(2), board(3))


@pytest.mark.parametrize("items", [["7.4", "8.0"], [TEA, TEA | {"id": 2}]])
def test_the_items_of_a_renamed_section_get_no_conflicts_of_their_own(items: list[Any]) -> None:
    ours = {"build-php": {"items": items, "run": "make all"}}
    merged = merge_json(
        base={"build": {"items": items, "run": "make"}},
        ours=ours,
        theirs={"build": {"items": items, "run": "make -j"}},
    )
    assert merged.take("ours") == ours
    if items[0] == TEA:  # To keep both sections would double the records.
        assert [each.pointer for each in merged.conflicts] == [""]
        assert merged.take("theirs") == {"build": {"items": items, "run": "make -j"}}
    else:
        assert [each.pointer for each in merged.conflicts] == ["/build"]
        assert merged.take("theirs")["build-php"] == ours["build-php"]
