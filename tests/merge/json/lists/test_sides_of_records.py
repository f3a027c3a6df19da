"""Taking a side leaves one version of each record, and cuts none."""

from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.json.merge_json import merge_values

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


@pytest.mark.parametrize("key", ["desk", "sofa"], ids=["edited record", "new record"])
def test_a_position_under_a_key_keeps_a_number_that_a_deleted_one_had_too(key: str) -> None:
    desk = {"desk": {"at": [10, 20]}}
    ours = desk | {key: {"at": [40, 20]}}
    merged = merge_json(base=desk | {"lamp": {"at": [40, 70]}}, ours=ours, theirs=desk | {"v": 2})
    assert merged.value == ours | {"v": 2}


@pytest.mark.parametrize(
    ("field", "status"), [("id", "open"), ("uuid", "shut"), ("name", "open"), ("owner", "open")]
)
def test_a_card_that_was_moved_and_edited_is_on_each_side_once(field: str, status: str) -> None:
    card = {field: "a", "text": "tea", "status": "open"}
    ours = {"todo": [], "done": [card | {"status": status}]}
    theirs = {"todo": [card | {"text": "soup"}], "done": []}
    merged = merge_json(base={"todo": [card], "done": []}, ours=ours, theirs=theirs)
    if field in ("id", "name"):  # The edit follows a plain move of a card that can be recognized.
        ours = {"todo": [], "done": theirs["todo"]}
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


@pytest.mark.parametrize(
    "versions",
    [
        pytest.param(("d b a a d", "d b c a c", "d b c a d"), id="dropped a day"),
        pytest.param(("c a a c d", "d c a c d", "c a c c d"), id="doubled a day"),
    ],
)
def test_a_week_keeps_its_days_if_one_was_edited_to_look_like_another(versions: Any) -> None:
    hours = {"a": (8, 17), "b": (8, 18), "c": (9, 17), "d": (9, 18)}
    base, ours, theirs = (
        [{"open": hours[day][0], "shut": hours[day][1]} for day in week.split()]
        for week in versions
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert len(merged.take("ours")) == len(merged.take("theirs")) == 5


def test_a_side_keeps_the_new_entry_of_a_log_that_keeps_its_length() -> None:
    log = [{"day": day, "rain": day * 10} for day in range(6)]
    base, ours = log[:5], log[1:]
    theirs = [*log[:3], log[3] | {"rain": 0}, log[4]]
    assert merge_json(base=base, ours=ours, theirs=theirs).take("theirs")[-1] == log[5]


def test_the_whole_list_is_in_conflict_if_a_side_would_double_a_record() -> None:
    tea, jam, rye = ({"item": item, "n": n} for n, item in enumerate(["tea", "jam", "rye"]))
    more_rye = rye | {"n": 4}
    ours, theirs = [more_rye, tea, jam], [tea, jam, {"item": "oil", "n": 2}, more_rye]
    merged = merge_json(base=[tea, jam, rye], ours=ours, theirs=theirs)
    assert [merged.take(side).count(more_rye) for side in ("ours", "theirs")] == [1, 1]


@pytest.mark.parametrize("new", [{"title": "hello"}, {"text": "jam", "rank": 1}])
def test_a_new_record_with_the_number_of_a_deleted_one_is_on_both_sides(new: Any) -> None:
    old, new = {"id": 2, "text": "tea", "rank": 1}, {"id": 2} | new
    ours, theirs = {"a": [], "b": [new]}, {"a": [old | {"text": "soup"}], "b": []}
    merged = merge_json(base={"a": [old], "b": []}, ours=ours, theirs=theirs)
    assert merged.take("theirs") == theirs | {"b": [new]}


def test_a_number_that_moves_to_a_new_group_conflicts_with_its_deletion() -> None:
    assert not merge_json(base={"red": [7, 8]}, ours={"blue": [7]}, theirs={}).is_clean


def test_no_side_doubles_a_moved_card_that_has_a_comment() -> None:
    board = b"todo:\n- id: 2\n%bdone:\n- id: 3\n%b"
    card = b"- id: 1 # urgent\n  title: tea\n"
    base, ours = board % (card, b""), board % (b"", card)
    theirs = base.replace(b"tea", b"pie")
    result = merge_file("a.yaml", base=base, ours=ours, theirs=theirs)
    assert (result.take("ours"), result.take("theirs")) == (ours.replace(b"tea", b"pie"), theirs)


@pytest.mark.parametrize("weeks", [("badba", "babbc", "babba"), ("cbdcc", "abbcd", "dbdcd")])
def test_no_side_gives_a_day_the_hours_of_another_day(weeks: tuple[str, ...]) -> None:
    hours = {"a": (8, 17), "b": (8, 18), "c": (9, 17), "d": (9, 18)}
    base, ours, theirs = (
        [{"open": hours[day][0], "shut": hours[day][1]} for day in week] for week in weeks
    )
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    for taken in merged.take("ours"), merged.take("theirs"):
        assert all(day in written for day, *written in zip(taken, ours, theirs, strict=True))


def test_a_record_that_both_add_stays_single_if_one_deletes_its_neighbour() -> None:
    tea, jam, pie = ({"sku": sku, "count": count} for count, sku in enumerate(["T1", "J4", "P7"]))
    merged = merge_values(base=[tea, jam], ours=[tea, pie], theirs=[tea, jam, pie])
    assert merged.value.count(pie) == 1
