"""Taking a side leaves one version of each record, and cuts none."""

from __future__ import annotations

from typing import Any

import pytest

from pyvcs.merge import merge_json

WEB = {"name": "web", "image": "nginx", "port": 8080}
DB = {"name": "db", "image": "postgres", "port": 5432}
FRONT = WEB | {"name": "front"}
SITE = WEB | {"name": "site"}


@pytest.mark.parametrize(
    "theirs",
    [
        pytest.param([SITE, DB], id="renamed"),
        pytest.param([SITE | {"debug": True}, DB], id="renamed and edited"),
        pytest.param([DB], id="deleted"),
    ],
)
def test_a_renamed_record_conflicts_with_another_change_of_it(theirs: list[Any]) -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=theirs)
    assert [conflict.pointer for conflict in merged.conflicts] == ["/0"]
    assert (merged.take("ours"), merged.take("theirs")) == ([FRONT, DB], theirs)


def test_a_record_with_two_new_names_follows_its_move() -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[DB, SITE])
    assert (merged.take("ours"), merged.take("theirs")) == ([DB, FRONT], [DB, SITE])


def test_the_same_rename_on_both_sides_is_no_conflict() -> None:
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[FRONT])
    assert (merged.is_clean, merged.value) == (True, [FRONT])


def test_records_with_a_declared_identity_are_never_renamed() -> None:
    rules = {"": {"identity": "name"}}
    merged = merge_json(base=[WEB, DB], ours=[FRONT, DB], theirs=[SITE, DB], rules=rules)
    assert merged.take("ours") == [FRONT, SITE, DB]


@pytest.mark.slow
def test_a_small_record_is_recognised_beside_a_deleted_one() -> None:
    tea, milk = {"item": "tea", "n": 5}, {"item": "milk", "n": 1}
    merged = merge_json(base=[tea, milk], ours=[milk | {"n": 2}], theirs=[tea, milk | {"n": 3}])
    assert merged.take("ours") == [milk | {"n": 2}]
    assert merged.take("theirs") == [milk | {"n": 3}]


def test_a_side_keeps_a_small_record_that_both_sides_have() -> None:
    tea, milk = {"item": "tea", "n": 3}, {"item": "milk", "n": 2}
    merged = merge_json(
        base=[tea, milk], ours=[tea], theirs=[{"item": "ham", "n": 2}, tea | {"n": 1}]
    )
    assert "tea" in [record["item"] for record in merged.take("ours")]


def test_a_side_has_a_small_record_once() -> None:
    milk = {"text": "milk", "done": False}
    ours = [milk | {"done": True}, {"text": "eggs", "done": False}]
    theirs = [milk | {"done": True, "litres": 2}, {"text": "jam", "done": False}]
    taken = merge_json(base=[milk], ours=ours, theirs=theirs).take("ours")
    assert [task["text"] for task in taken].count("milk") == 1


def test_a_side_keeps_a_new_record_if_a_value_went_to_another_name() -> None:
    def settings(**values: int) -> list[dict[str, Any]]:
        return [{"name": name, "value": value} for name, value in values.items()]

    merged = merge_json(
        base=settings(WORKERS=4, THREADS=8),
        ours=settings(WORKERS=2, THREADS=4),
        theirs=settings(WORKERS=6, THREADS=8, PORT=80),
    )
    assert merged.take("ours") == settings(WORKERS=2, THREADS=4, PORT=80)


def test_a_row_keeps_a_cell_that_a_deleted_row_had_too() -> None:
    merged = merge_json(
        base=[[1, 2], [3, 4], [5, 6]], ours=[[3, 4], [5, 2]], theirs=[[3, 4], [5, 6], [7, 8]]
    )
    assert [len(row) for row in merged.take("theirs")] == [2, 2, 2]


def test_a_position_keeps_a_number_that_a_deleted_record_had_too() -> None:
    door, desk = {"id": "door", "at": [40, 70]}, {"id": "desk", "at": [10, 20]}
    lamp = {"id": "lamp", "at": [1, 2]}
    merged = merge_json(base=[door, desk], ours=[desk | {"at": [10, 70]}], theirs=[desk, lamp])
    assert [len(record["at"]) for record in merged.take("theirs")] == [2, 2]


@pytest.mark.parametrize("rest", [["ann"], ["ann", "eve"]])
def test_a_move_between_groups_conflicts_with_a_deletion(rest: list[str]) -> None:
    ours, theirs = [rest, ["cy", "bob"]], [rest, ["cy"]]
    merged = merge_json(base=[[*rest, "bob"], ["cy"]], ours=ours, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)
