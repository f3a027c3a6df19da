"""If both sides rename a counter, its old amount counts once, and a person checks the total."""

import json
from typing import Any

import pytest

from pyvcs.merge import merge_json
from support.generators.pasts import Past

RULES = {"/**/*paid": "counter"}


@pytest.mark.parametrize(
    ("base", "ours", "theirs", "wanted"),
    [
        ({"paid": 10}, {"all_paid": 10}, {"all_paid": 10}, {"all_paid": 10}),
        ({"paid": 10}, {"all_paid": 12}, {"all_paid": 15}, {"all_paid": 17}),
        ({"sum": 10}, {"paid": 10}, {"paid": 15}, {"paid": 15}),
        ({"paid": 10}, {"a": {"paid": 10}}, {"a": {"paid": 10}}, {"a": {"paid": 10}}),
        ({"v1_paid": 10}, {"v2_paid": 10}, {"v2_paid": 11}, {"v2_paid": 11}),
        ({"paid": 10}, {"tips_paid": 1}, {"tips_paid": 2}, {"tips_paid": 3}),
    ],
    ids=["renamed", "and raised", "with its rule", "nested", "numbered", "replaced"],
)
@pytest.mark.parametrize("in_record", [False, True])
def test_either_side_has_the_likelier_total(
    base: Any, ours: Any, theirs: Any, wanted: Any, in_record: bool
) -> None:
    if in_record:
        base, ours, theirs, wanted = ([{"id": "a"} | v] for v in (base, ours, theirs, wanted))
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules=RULES)
    [conflict] = merged.conflicts
    assert "perhaps by renaming it" in conflict.explanation
    assert merged.shown == merged.take("ours") == merged.take("theirs") == wanted


@pytest.mark.parametrize(
    "base", [{}, {"day1_paid": 10}, {"paid": 0}, {"age": 10}], ids=["new", "daily", "zero", "other"]
)
def test_a_counter_that_both_sides_start_adds_up(base: Any) -> None:
    merged = merge_json(base=base, ours={"day2_paid": 6}, theirs={"day2_paid": 7}, rules=RULES)
    assert merged.value == {"day2_paid": 13}


def test_the_review_stays_open_while_payments_go_on() -> None:
    rules = 'version = 1\n[[file]]\npath = "a.json"\n[[file.place]]\npointer = "/*paid"\n'
    past = Past()
    root = past.commit({".pyvcs.toml": rules + 'merge = "counter"', "a.json": '{"paid": 10}'})
    heads = [past.go_on(root, {"a.json": '{"all_paid": 10}', name: ""}) for name in "xy"]
    merged = past.merge(*heads)
    assert [each.pointer for each in past.conflicts(merged)] == ["/all_paid"]
    assert json.loads(past.files(merged)["a.json"]) == {"all_paid": 10}
    later = past.merge(merged, past.go_on(heads[0], {"a.json": '{"all_paid": 13}'}))
    assert json.loads(past.files(later)["a.json"]) == {"all_paid": 13}
