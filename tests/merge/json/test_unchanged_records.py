"""Unchanged records cost little. Those that are only equal for Python count as changed."""

import copy
import json
from enum import StrEnum
from typing import Any

import pytest

from pyvcs.errors import InvalidValue
from pyvcs.merge import ABSENT, merge_json
from pyvcs.merge.json.shared_parts import share_parts
from support.counted_work import at_most_steps, counted_calls

SIZE = 200


def versions() -> dict[str, Any]:
    def records() -> list[dict[str, Any]]:
        return [{"id": number, "x": 1, "version": 1} for number in range(SIZE)]

    base, ours, theirs = records(), records(), records()
    ours[1]["x"] = theirs[2]["x"] = 7
    return {"base": base, "ours": ours, "theirs": theirs}


def test_an_unchanged_record_is_compared_only_once() -> None:
    lists = versions()
    with counted_calls() as calls:
        merge_json(**lists)
    assert calls["written_alike"] < 2.25 * SIZE  # once for base, and once for theirs


@pytest.mark.parametrize(
    "side", ["bcdefx", "xabcde", "abdefx", "abxdef", "bacdef", "def", "xyabcdef", "aabcdef"]
)
def test_the_unchanged_items_of_a_shifted_list_are_shared_once(side: str) -> None:
    model, value = [[name] for name in "abcdef"], [[name] for name in side]
    shared = share_parts(model, value)
    assert shared == value
    assert len(set(map(id, shared))) == len(side)
    assert all(any(item is old for item in shared) for old in model[3:5])


@pytest.mark.parametrize("side", ["ours", "theirs"])
@pytest.mark.parametrize(
    "record",
    [
        {"id": 5, "x": True, "version": 1},
        {"id": 5, "x": 1.0, "version": 1},
        {"id": 5, "version": 1, "x": 1},
    ],
)
def test_a_change_that_python_overlooks_is_kept(side: str, record: dict[str, Any]) -> None:
    lists = versions()
    lists[side][5] = record
    assert repr(merge_json(**lists).value[5]) == repr(record)


@pytest.mark.slow
def test_a_rule_is_checked_once_for_an_unchanged_record() -> None:
    lists = versions()
    lists["theirs"][5]["version"] = True
    with counted_calls() as calls, pytest.warns(UserWarning, match="can't apply to /5/version"):
        merge_json(**lists, rules={"/*/version": "max"})
    assert calls["read"] < SIZE + 10


@pytest.mark.slow
def test_a_rule_that_fits_one_integer_is_not_tried_on_the_others() -> None:
    lists = versions()
    with counted_calls() as calls:
        merge_json(**lists, rules={"/*/version": "max"})
    assert calls["misfit"] < 10


@pytest.mark.parametrize("side", ["base", "ours", "theirs"])
@pytest.mark.parametrize("index", [0, 5, SIZE])
@pytest.mark.parametrize("invalid", [float("inf"), 2**4000, ABSENT], ids=["inf", "huge", "absent"])
def test_an_invalid_value_is_found_among_unchanged_ones(side, index, invalid) -> None:
    documents = {name: {"shapes": records} for name, records in versions().items()}
    documents[side]["shapes"].insert(index, {"id": -1, "x": invalid})
    with pytest.raises(InvalidValue, match=f"{side} at /shapes/{index}/x"):
        merge_json(**documents)


@pytest.mark.slow
@pytest.mark.parametrize("side", ["base", "ours", "theirs"])
def test_a_cycle_or_a_bomb_is_refused_before_it_is_expanded(side) -> None:
    cycle: list[Any] = []
    cycle.append(cycle)
    bomb: list[Any] = [1]
    for _ in range(40):
        bomb = [bomb, bomb]
    for value in (cycle, bomb):
        documents = {name: {"a": [[[1], [1]], [[1], [1]]]} for name in ("base", "ours", "theirs")}
        documents[side]["a"] = value
        with at_most_steps(500_000), pytest.raises(InvalidValue, match=side):
            merge_json(**documents)


@pytest.mark.slow
def test_a_large_dict_at_many_keys_is_not_copied_for_each() -> None:
    keys = list(map(str, range(2_000)))
    small = {key: {"a": 1} for key in keys}
    with at_most_steps(500_000), pytest.raises(InvalidValue, match="theirs: shared objects"):
        merge_json(base=small, ours=small, theirs=dict.fromkeys(keys, dict.fromkeys(keys, 1)))


def test_repeats_of_an_item_of_another_version_count() -> None:
    large = list(range(2_000))
    ours = [large, *range(2_000)]
    with pytest.raises(InvalidValue, match="theirs: shared objects"):
        merge_json(base=ours, ours=ours, theirs=[large] * 2_000)


def test_a_side_keeps_the_types_of_its_equal_values() -> None:
    unit = StrEnum("Unit", ["kg"]).kg
    old = {"unit": "kg", "amount": 1}
    merged = merge_json(base=old, ours=dict(old), theirs={"unit": unit, "amount": 2}).value
    assert merged["unit"] is unit


@pytest.mark.parametrize("copier", ["ours", "theirs"])
@pytest.mark.parametrize("index", range(4))
def test_a_duplicated_record_is_an_object_of_its_own(copier, index) -> None:
    text = json.dumps([{"at": [number, 0], "label": f"stop {number}"} for number in range(4)])
    lists = {name: json.loads(text) for name in ("base", "ours", "theirs")}
    lists[copier].insert(index, copy.deepcopy(lists[copier][2]))
    lists["ours" if copier == "theirs" else "theirs"].append({"at": [9, 9], "label": "end"})
    before = copy.deepcopy(lists)
    merged = merge_json(**lists).shown
    assert len({id(record["at"]) for record in merged}) == len(merged) == 6
    assert lists == before


def test_a_side_of_a_conflict_has_separate_objects_too() -> None:
    merged = merge_json(base=[[0, 1]], ours=[None, [0, 1]], theirs=[[0, 1], [0, 1]])
    _, first, second = merged.take("ours")
    assert first == second
    assert first is not second


@pytest.mark.parametrize("has_conflict", [False, True])
def test_a_merged_record_shares_no_list_with_its_duplicate(has_conflict) -> None:
    old, copied = {"tags": [1], "size": 0}, {"size": 0, "tags": [1]}
    documents = {
        "base": {"a": [old], "n": 1},
        "ours": {"a": [old | {"size": 5}, copied], "n": 2},
        "theirs": {"a": [old, copied], "n": 3 if has_conflict else 1},
    }
    # With a counter anywhere, the merge also rebuilds the records that are equal on both sides.
    merged = merge_json(**json.loads(json.dumps(documents)), rules={"/a/*/views": "counter"})
    for result in (merged.shown, merged.take("theirs")):
        assert len({id(record["tags"]) for record in result["a"]}) == len(result["a"]) == 3


def test_a_result_is_not_copied_where_it_is_like_ours() -> None:
    lists = versions()
    assert merge_json(**lists).value[5] is lists["ours"][5]


def test_a_function_that_changes_one_version_changes_no_other() -> None:
    def add_up(*, base, ours, theirs):
        for name in base:
            ours[name]["sold"] += theirs[name]["sold"]
            ours[name]["sold"] -= base[name]["sold"]
        return ours

    def stock(tea: int, jam: int) -> dict[str, Any]:
        return {"stock": {"tea": {"sold": tea}, "jam": {"sold": jam}}}

    documents = {"base": stock(1, 1), "ours": stock(2, 1), "theirs": stock(1, 5)}
    before = copy.deepcopy(documents)
    assert merge_json(**documents, rules={"/stock": add_up}).value == stock(2, 5)
    assert documents == before


class Answers:
    """What `==` gives for an array of numpy: it is neither true nor false."""

    def __bool__(self) -> bool:
        raise ValueError("the truth value of an array is ambiguous")


class Float64(float):
    """Like a float of numpy, it compares itself with each item of a list."""

    __hash__ = float.__hash__

    def __eq__(self, other: object) -> Any:
        return Answers() if isinstance(other, list) else super().__eq__(other)


def test_the_check_of_rules_compares_no_values() -> None:
    # Base equals neither side at the first key, so the merge never gets to the second.
    base = {"a": {"n": 1, "x": Float64(1.5)}}
    new = {"a": {"n": 2, "x": [1, 2]}}
    merged = merge_json(base=base, ours=new, theirs=copy.deepcopy(new), rules={"/a/x": "either"})
    assert merged.value == new


def test_values_with_the_same_bytes_keep_their_types() -> None:
    base, ours = {"a": [b"x"], "n": 1}, {"a": [b"x"], "n": 1}
    theirs = {"a": [bytearray(b"x")], "n": 2}
    assert type(merge_json(base=base, ours=ours, theirs=theirs).value["a"][0]) is bytearray
