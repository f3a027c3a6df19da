"""A key that one side renamed conflicts if the other side deleted it, or chose another name."""

from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json


@pytest.mark.parametrize("theirs", [{"abort": "Esc"}, {}], ids=["renamed", "deleted"])
def test_each_side_has_only_its_own_name_and_all_other_changes(theirs: Any) -> None:
    ours, new = {"cancel": "Esc"}, {"help": "F1"}
    merged = merge_json(base={"stop": "Esc"}, ours=ours | new, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours | new, theirs | new)


@pytest.mark.parametrize(
    ("path", "text"), [("a.yaml", b"a: 1\n%b: 30\n"), ("a.toml", b"a = 1\n%b = 30\n")]
)
def test_each_side_of_a_file_is_what_its_author_wrote(path: str, text: bytes) -> None:
    base, ours, theirs = (text % key for key in (b"wait", b"delay", b"pause"))
    merged = merge_file(path, base=base, ours=ours, theirs=theirs)
    assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


def test_a_value_that_another_key_has_too_is_no_sign_of_a_rename() -> None:
    assert merge_json(base={"a": 1, "b": 1}, ours={"b": 1, "c": 1}, theirs={"b": 1}).is_clean


@pytest.mark.parametrize("rules", [{"": {"whole": False}}, {"/*": "counter"}])
def test_a_rule_can_say_that_keys_are_independent(rules: Any) -> None:
    assert merge_json(base={"a": 1}, ours={"b": 1}, theirs={"c": 1}, rules=rules).is_clean


@pytest.mark.parametrize(("old", "new"), [("Pay", "Pay now"), (30, 45), (True, False), ([1], [2])])
def test_an_edit_of_a_renamed_key_is_offered_under_the_new_name(old: Any, new: Any) -> None:
    base = {"title": "Cart", "pay": old, "total": "Sum"}
    renamed = {"title": "Basket", "checkout": old, "total": "Sum"}
    merged = merge_json(base=base, ours=renamed, theirs=base | {"pay": new})
    assert [conflict.pointer for conflict in merged.conflicts] == ["/checkout"]
    assert (merged.take("ours"), merged.take("theirs")) == (renamed, renamed | {"checkout": new})


def test_a_renamed_key_can_be_sorted_to_another_position() -> None:
    base, ours = {"a": "one", "m": "two"}, {"m": "two", "z": "one"}
    merged = merge_json(base=base, ours=ours, theirs=base | {"a": "1"})
    assert merged.take("theirs") == {"m": "two", "z": "1"}


@pytest.mark.parametrize(
    ("value", "ours"),
    [(True, {"m": 0, "cache": True}), ("red", {"m": 0, "fill": "red", "line": "red"})],
    ids=["common value", "two candidates"],
)
def test_an_equal_value_elsewhere_may_be_a_coincidence(value: Any, ours: Any) -> None:
    merged = merge_json(base={"old": value, "m": 0}, ours=ours, theirs={"old": "new", "m": 0})
    assert merged.take("theirs") == ours | {"old": "new"}
