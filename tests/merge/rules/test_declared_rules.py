"""A declared rule applies, or you hear about it."""

import json
import tomllib
from typing import Any

import pytest

from pyvcs.merge import Merged, merge_file, merge_json


def merge_text(path: str, base: str, rules: dict[str, Any]) -> Merged[bytes]:
    """Merge a file in which ours turns 10 into 11, theirs 20 into 21, and both 50 into 51."""
    both = base.replace("50", "51")
    ours, theirs = both.replace("10", "11"), both.replace("20", "21")
    return merge_file(
        path, base=base.encode(), ours=ours.encode(), theirs=theirs.encode(), rules=rules
    )


OBJECT = {"a": 10, "between": 0, "b": 20}
RECORDS = [{"id": 1, "team": "x", "user": "Ann", "a": 10}, {"id": 2, "team": "x", "b": 20}]


@pytest.mark.parametrize(
    ("value", "rule"),
    [
        *((OBJECT, name) for name in ("counter", "max", "set", "two-phase-set", "words")),
        *((OBJECT, name) for name in ("sorted", "fixed", "appended")),
        *((RECORDS, {"identity": field}) for field in ("typo", "user", ["id", "typo"])),
        (OBJECT, {"identity": "id"}),
        (OBJECT, {"merge": "register", "by": "typo"}),
        (OBJECT, {"together": ["a", "typo"]}),
        (RECORDS, {"content": "typo"}),
        (RECORDS, {"order": "sorted", "sort-by": "typo"}),
        ("50", "counter"),
    ],
)
def test_a_rule_that_cannot_apply_gives_a_conflict_and_a_warning(value: Any, rule: Any) -> None:
    text = json.dumps({"v": value}, indent=1)
    assert merge_text("a.json", text, {}).is_clean
    merged = merge_text("a.json", text, {"/v": rule})
    assert [conflict.pointer for conflict in merged.conflicts] == ["/v"]
    assert "can't apply to /v" in merged.warnings[0]


def test_a_change_of_one_side_needs_no_rule() -> None:
    merged = merge_json(base="1", ours="2", theirs="1", rules={"": "counter"})
    assert (merged.value, merged.is_clean, len(merged.warnings)) == ("2", True, 1)


def test_a_pointer_with_a_typo_gives_a_warning() -> None:
    sold = {"sold": 2}
    merged = merge_json(base={"sold": 1}, ours=sold, theirs=sold, rules={"/sodl": "counter"})
    assert "'/sodl' matches no value" in merged.warnings[0]


@pytest.mark.parametrize("rule", ["counter", {"identity": "id"}, "fixed"])
def test_a_rule_for_all_depths_means_only_values_of_its_type(rule: Any) -> None:
    merged = merge_text("a.json", json.dumps({"v": RECORDS}), {"/**": rule})
    assert (merged.is_clean, merged.warnings) == (True, ())


@pytest.mark.parametrize(
    ("base", "side", "rules"),
    [
        ([{"page": "a", "n": 0}], [{"page": "a", "n": 1}], {"/*/n": "counter"}),
        ([], [{"id": "a", "n": 1}], {"/*/n": "counter"}),
        ({"n": 0}, {"n": 1}, {"/n": "counter", "": {"whole": True}}),
        ({"n": None}, {"n": 1}, {"/n": "counter"}),
        ([0, 0], [1, 0], {"/*": "counter"}),
        ([0, 3], [1, 3, 0], {"/*": "counter"}),
    ],
)
def test_equal_increments_never_count_as_one(base: Any, side: Any, rules: Any) -> None:
    merged = merge_json(base=base, ours=side, theirs=side, rules=rules)
    assert not merged.is_clean or str(merged.value) == str(side).replace("1", "2")


def test_increments_add_up_in_a_card_that_both_sides_moved() -> None:
    side = {"todo": [], "done": [{"id": "a", "n": 2}]}
    merged = merge_json(
        base={"todo": [{"id": "a", "n": 1}], "done": []},
        ours=side,
        theirs=side,
        rules={"/*": {"identity": "id", "moves": True}, "/*/*/n": "counter"},
    )
    assert (merged.is_clean, merged.value["done"]) == (True, [{"id": "a", "n": 3}])


def test_a_document_that_falls_back_to_lines_needs_a_review() -> None:
    assert not merge_text("a.toml", "n = 50\n[[a]]\n[[b]]\n[[a]]\n", {"/n": "counter"}).is_clean


@pytest.mark.parametrize(
    ("text", "pointer"),
    [
        ("[a.b]\nn = 50\n", "/a/b/n"),
        ("[a.b]\nn = 50\n", "/a.b/n"),
        ("[a]\nb.n = 50\n", "/a/*/n"),
        ("a = {b.n = 50}\n", "/**/n"),
        ('[a."b.org"]\r\nn = 50\r\n', "/a/b.org/n"),
        ("[[a.b]]\nid = 1\n[a.b.c.d]\nn = 50\n", "/a/b/*/c/d/n"),
        ('[hosts]\n"a.b" = 1\n[a.b]\nn = 50\n', "/a/b/n"),
        ('"a.b" = 1\n[a.b.c]\nn = 50\n', "/a/b/c/n"),
        ('["a.b".c]\nn = 1\n[a.b]\nn = 50\n', "/a/b/n"),
        ('["a.b"]\nn = 1\n[a.b."x.y"]\nn = 50\n', "/a/b/x.y/n"),
        ('x = {"a.b" = 1}\ny = {a.b = 50}\n', "/y/a/b"),
        ('[["s.t"]]\nid = 1\n["s.t".c."d.e"]\nn = 50\n', "/s.t/*/c/d.e/n"),
        ('[[s]]\nid = 1\n"a.b" = 1\n[[s]]\nid = 2\na.b = 50\n', "/s/1/a/b"),
    ],
)
def test_a_rule_finds_a_toml_value_by_its_loaded_keys(text: str, pointer: str) -> None:
    merged = merge_text("a.toml", text, {pointer: "counter"})
    assert (merged.value.decode(), merged.warnings) == (text.replace("50", "52"), ())


def test_a_rule_for_nested_tables_leaves_a_quoted_key_alone() -> None:
    text = '[x."a.b"]\nn = 50\n[y.a.b]\nn = 50\n'
    merged = merge_text("a.toml", text, {"/*/a/b/n": "counter"})
    assert tomllib.loads(merged.value.decode()) == {
        "x": {"a.b": {"n": 51}},
        "y": {"a": {"b": {"n": 52}}},
    }


@pytest.mark.parametrize("header", ["", "[x]\n", "[[x]]\nid = 1\n"])
def test_a_rule_covers_a_scattered_table_with_a_quoted_key(header: str) -> None:
    text = f'{header}"a.org".b = 10\n\n"a.org".c = 20\n'
    merged = merge_text("a.toml", text, {"/**/a.org": {"whole": True}})
    assert (merged.is_clean, merged.warnings) == (False, ())


@pytest.mark.parametrize("text", ["a.b = 10\n\na.c = 20\n", "[a]\nb = 10\n[a.c]\nn = 20\n"])
@pytest.mark.parametrize("rule", [{"whole": True}, {"together": ["b", "c"]}])
def test_a_rule_covers_a_scattered_toml_table(text: str, rule: Any) -> None:
    merged = merge_text("a.toml", text, {"/a": rule})
    assert (merged.is_clean, merged.warnings) == (False, ())
    assert tomllib.loads(merged.take("ours").decode()) == tomllib.loads(text.replace("10", "11"))


def test_lines_bypass_no_rule_below_a_renamed_key() -> None:
    base = json.dumps({"room 10": {"size": OBJECT, "door": {"width": 1}}}, indent=2)
    assert merge_text("a.yaml", base, {}).is_clean
    assert not merge_text("a.yaml", base, {"/*/size": {"whole": True}}).is_clean
