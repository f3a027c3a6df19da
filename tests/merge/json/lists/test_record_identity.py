"""An edit stays with its record."""

import json
from typing import Any

import pytest
import yaml

from pyvcs.merge import Merged, merge_file, merge_json, suggest
from pyvcs.merge.json.check_line_merge import has_both_edits
from support.file_merges import merge_and_suggest
from support.mirrored import merge_texts

DETAILS = {"team": 7, "room": 12, "floor": 3, "admin": False}
"""The other fields of a record. They have no string, so they don't identify it."""


def replaced_and_edited(old: dict[str, Any], new: dict[str, Any], *others: Any) -> dict[str, Any]:
    """Return three lists: ours replaces a record, while theirs makes the old one an admin."""
    return {
        "base": [old | DETAILS, *others],
        "ours": [new | DETAILS, *others],
        "theirs": [old | DETAILS | {"admin": True}, *others],
    }


def as_file(versions: dict[str, Any], path: str = "a.json", rules: Any = None) -> Merged[bytes]:
    """Merge values as files that have a line for each member."""

    def text(value: Any) -> str:
        if path.endswith(".yaml"):
            return yaml.safe_dump(value, sort_keys=False)
        return json.dumps(value, indent=2)

    contents: dict[str, Any] = {side: text(value).encode() for side, value in versions.items()}
    return merge_file(path, **contents, rules=rules)


@pytest.mark.parametrize("path", ["a.json", "a.yaml"])
@pytest.mark.parametrize("field", ["id", "_id", "@id", "uuid", "guid"])
@pytest.mark.parametrize("repeats", [0, 2])
def test_a_namesake_with_another_id_inherits_nothing(path: str, field: str, repeats: int) -> None:
    others = [{field: 9, "name": f"guest {number}"} for number in range(repeats)]
    versions = replaced_and_edited({field: 1, "name": "Kim"}, {field: 2, "name": "Kim"}, *others)
    merged = as_file(versions, path)
    assert not merged.is_clean
    assert versions["ours"][0] in yaml.safe_load(merged.shown)


def test_another_id_inherits_nothing_below_a_renamed_key() -> None:
    base, ours, theirs = replaced_and_edited({"id": 1}, {"id": 2}).values()
    versions = {"base": {"a": base}, "ours": {"b": ours}, "theirs": {"a": theirs}}
    assert not as_file(versions, "a.yaml").is_clean


def test_the_highest_ranking_id_decides() -> None:
    new = {"_id": 1, "uuid": "b", "name": "Eve"}
    merged = merge_json(**replaced_and_edited({"_id": 1, "uuid": "a", "name": "Ann"}, new))
    assert merged.is_clean
    assert merged.value == [new | DETAILS | {"admin": True}]


def test_lines_still_merge_a_record_that_got_or_lost_its_id() -> None:
    assert as_file(replaced_and_edited({"run": "a"}, {"id": 1, "run": "b"}), "a.yaml").is_clean
    assert as_file(replaced_and_edited({"id": 1, "run": "a"}, {"run": "b"}), "a.yaml").is_clean


@pytest.mark.parametrize("field", ["user", "name"])
@pytest.mark.parametrize(
    ("old", "new"), [("Ann", "Eve"), (1, 2), ({"login": "ann"}, {"login": "eve"}), ([1], [2])]
)
def test_mixing_lookalikes_is_only_suggested_unless_the_lines_merge(
    field: str, old: Any, new: Any
) -> None:
    versions = replaced_and_edited({field: old}, {field: new})
    merged = merge_json(**versions)
    assert merged.shown in (versions["ours"], versions["theirs"])
    [conflict] = merged.conflicts
    guess = suggest(conflict)
    assert guess is not None
    assert (guess.name, guess.value) == ("same-record", {field: new, **DETAILS, "admin": True})
    for path in ("a.json", "a.yaml"):
        assert yaml.safe_load(as_file(versions, path).value) == [guess.value]


def test_a_row_with_another_number_inherits_nothing() -> None:
    assert not merge_json(
        base=[[7, "Mill", "Oslo", False]],
        ours=[[8, "Mill", "Oslo", False]],
        theirs=[[7, "Mill", "Oslo", True]],
    ).is_clean


def test_a_new_member_replaces_no_record() -> None:
    assert merge_json(**replaced_and_edited({"user": "Ann"}, {"user": "Ann", "age": 30})).is_clean


def test_an_unchanged_name_identifies_a_record_unless_another_has_it_too() -> None:
    old, new = {"name": "Kim", "age": 30}, {"name": "Kim", "age": 31}
    assert merge_json(**replaced_and_edited(old, new, {"id": 1})).is_clean
    assert not merge_json(**replaced_and_edited(old, new, {"name": "Kim"})).is_clean


@pytest.mark.parametrize("pointer", ["", "/**", "/staff", "/staff/*"])
def test_strict_applies_to_a_list_from_its_items_or_from_above(pointer: str) -> None:
    lists = replaced_and_edited({"name": "Kim", "age": 30}, {"name": "Kim", "age": 50})
    versions = {side: {"staff": items} for side, items in lists.items()}
    assert as_file(versions).is_clean
    assert not as_file(versions, rules={pointer: {"strict": True}}).is_clean


def test_strict_merges_inside_only_the_records_that_a_rule_identifies() -> None:
    versions = replaced_and_edited({"id": 1, "age": 30}, {"id": 1, "age": 31})
    assert merge_json(**versions, rules={"/**": {"identity": "id"}}, strict=True).is_clean
    assert not merge_json(**versions, rules={"": {"identity": "typo"}}, strict=True).is_clean
    assert not merge_json(**versions, strict=True).is_clean


def test_strict_lets_no_edit_follow_a_guessed_move() -> None:
    base, ours, theirs = replaced_and_edited({"name": "Kim"}, {"name": "Kim", "age": 50}).values()
    assert not merge_json(
        base={"a": base, "b": []},
        ours={"a": [], "b": ours},
        theirs={"a": theirs, "b": []},
        rules={"/*": {"identity": "login", "moves": True}},
        strict=True,
    ).is_clean


@pytest.mark.parametrize("path", ["a.json", "a.yaml"])
def test_only_lines_without_strict_take_an_edit_to_a_new_key(path: str) -> None:
    admin = DETAILS | {"admin": True}
    versions: Any = {"base": {"ann": DETAILS}, "ours": {"eve": DETAILS}, "theirs": {"ann": admin}}
    assert as_file(versions, path).is_clean
    assert not merge_json(**versions).is_clean
    assert not as_file(versions, path, rules={"/**": {"strict": True}}).is_clean


def test_lines_bypass_no_rule_inside_a_lookalike() -> None:
    old = {"user": "Ann", "desk": "left", "visits": 0, **DETAILS}
    versions = {
        "base": [old],
        "ours": [old | {"user": "Anna", "visits": 1}],
        "theirs": [old | {"admin": True, "visits": 1}],
    }
    assert as_file(versions, "a.yaml").is_clean
    assert not as_file(versions, "a.yaml", rules={"/*/visits": "counter"}).is_clean


def test_lines_merge_a_lookalike_that_a_built_in_identity_does_not_fit() -> None:
    lists = replaced_and_edited({"title": "Mill"}, {"title": "Old mill"})
    texts = {side: json.dumps({"features": lists[side]}, indent=2).encode() for side in lists}
    assert merge_and_suggest("a.geojson", **texts).is_clean


@pytest.mark.parametrize("pointer", ["/shop", "/shop/staff", "/shop.staff"])
def test_strict_finds_a_toml_list_by_the_keys_that_a_program_loads(pointer: str) -> None:
    text = b'[[shop.staff]]\nname = "Kim"\nage = %d\nrank = %d\n'
    base, ours, theirs = text % (30, 1), text % (50, 1), text % (30, 2)
    rules = {pointer: {"strict": True}}
    assert not merge_file("a.toml", base=base, ours=ours, theirs=theirs, rules=rules).is_clean


@pytest.mark.parametrize("reused", [1, 2])
def test_another_id_inherits_nothing_if_other_records_use_the_same_numbers(reused: int) -> None:
    lines = {"lines": [{"id": reused}]}
    inside = replaced_and_edited({"id": 1} | lines, {"id": 2} | lines)
    beside = replaced_and_edited({"id": 1}, {"id": 2}, {"id": reused})
    assert not as_file(inside, "a.yaml").is_clean
    assert not as_file(beside, "a.yaml").is_clean


def test_an_id_in_extended_json_outranks_the_name() -> None:
    old = {"_id": {"$oid": "a1"}, "name": "Kim"}
    assert merge_json(**replaced_and_edited(old, old | {"name": "Eve"})).is_clean
    versions = replaced_and_edited(old, old | {"_id": {"$oid": "b2"}})
    assert json.loads(as_file(versions).take("ours")) == versions["ours"]


def test_a_record_with_a_new_name_and_more_changes_shows_once() -> None:
    new = {"name": "Eve", "age": 31}
    versions = replaced_and_edited({"name": "Ann", "age": 30}, new, {"name": "Bob"})
    merged = merge_json(**versions)
    assert (merged.take("ours"), merged.take("theirs")) == (versions["ours"], versions["theirs"])
    [conflict] = merged.conflicts
    guess = suggest(conflict)
    assert guess is not None
    assert (guess.name, guess.value) == ("same-record", new | DETAILS | {"admin": True})


@pytest.mark.parametrize("others", [[], [{"note": "has no id"}], ["a plain value"]])
@pytest.mark.parametrize("field", ["id", "uuid"])
def test_a_new_id_is_no_edit_of_a_record_that_both_removed(field: str, others: list[Any]) -> None:
    done, new = {field: "f3", "job": "scan"}, {field: "c5", "job": "print"}
    merged = merge_json(base=[*others, done], ours=others, theirs=[*others, new])
    assert (merged.is_clean, merged.value) == (True, [*others, new])


def test_two_workers_can_replace_the_job_of_a_queue() -> None:
    base, ours, theirs = ([{"id": name}] for name in "sab")
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules={"": "appended"})
    assert (merged.is_clean, merged.value) == (True, ours + theirs)


def test_a_new_id_may_be_an_edit_of_a_record_without_one() -> None:
    assert not merge_json(base=[{"job": "scan"}], ours=[], theirs=[{"id": 1, "do": "x"}]).is_clean


@pytest.mark.slow
def test_the_order_of_keys_does_not_decide_whether_large_records_match() -> None:
    old = {"lines": list(range(1200)), "paid": False}
    new = {"notes": list(range(1200))}
    verdicts = {
        merge_json(base=[old], ours=[ours], theirs=[old | {"paid": True}]).is_clean
        for ours in (old | new, new | old)
    }
    assert len(verdicts) == 1


@pytest.mark.parametrize(
    ("top", "field"),
    [
        ({"type": "user"}, "email"),
        ({"position": 1}, "email"),
        ({"team": "red"}, "user_id"),
        ({"team": "red"}, "userID"),
    ],
)
def test_a_string_that_is_unique_by_chance_passes_no_role_on(top: Any, field: str) -> None:
    base, ours, theirs = (
        [top | {"who": {field: who}, "may": {"role": role}}, {"type": "group", "position": 2}]
        for who, role in (("bob", "read"), ("eve", "read"), ("bob", "admin"))
    )
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


@pytest.mark.parametrize("depth", [0, 30])
def test_an_edit_follows_a_renamed_key_in_a_record(depth: int) -> None:
    def document(name: str, key: str, role: str) -> Any:
        value: Any = [{"name": name, key: {"role": role}}, {"name": "bob"}]
        for _ in range(depth):  # The cost must not double with each level.
            value = [{"children": value}]
        return value

    assert has_both_edits(
        base=document("ann", "right", "guest"),
        ours=document("ann", "rights", "guest"),
        theirs=document("ann", "right", "admin"),
        result=document("ann", "rights", "admin"),
    )


@pytest.mark.parametrize("others", ["", "- id: b\n- id: c\n"], ids=["deleted", "added"])
def test_an_edit_follows_a_renamed_key_if_the_list_changes_its_length(others: str) -> None:
    def text(key: str, level: int, others: str = "- id: b\n") -> bytes:
        return f"{others}- id: a\n  {key}:\n    lamp: hall\n    level: {level}\n".encode()

    merged = merge_file(
        "a.yaml", base=text("action", 1), ours=text("actions", 1), theirs=text("action", 2, others)
    )
    assert merged.is_clean
    assert merged.shown == text("actions", 2, others)


def test_a_role_that_lines_pass_on_is_reported_at_the_record_that_has_it() -> None:
    """This wrong merge is a price that we accept, as git does: see limits.md."""

    def users(name: str, key: str, role: str) -> str:
        return f"- name: {name}\n  {key}:\n    level: 1\n    role: {role}\n- name: bob\n"

    base, theirs = users("ann", "right", "guest"), users("ann", "right", "admin")
    merged = merge_texts("a.yaml", base, users("eve", "rights", "guest"), theirs)
    assert merged.content.decode() == users("eve", "rights", "admin")
    assert [(each.kind, each.pointer) for each in merged.assumed] == [("merged-by-lines", "/0")]
