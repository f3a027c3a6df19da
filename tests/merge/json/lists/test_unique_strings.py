"""A record without an id is known by the strings that no other record has."""

import json
from functools import partial
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.merge import merge_file, merge_json
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.unique_strings import UniqueStrings, strings_of
from support.counted_work import counted_calls

KETTLE, PAN = (
    {"sku": sku, "price": 12, "title": title, "maker": maker, "shelf": shelf}
    | {"labels": {f"language{number}": f"{title}{number}" for number in range(8)}}
    for sku, title, maker, shelf in (("K-17", "Kettle", "Orr", "B2"), ("P-40", "Pan", "Veld", "C1"))
)


def edited(record: Any, *others: Any, ours: Any, theirs: Any) -> dict[str, Any]:
    """Return three lists, in which each side has changed some members of the first record."""
    edits = {"base": {}, "ours": ours, "theirs": theirs}
    return {side: [record | edit, *others] for side, edit in edits.items()}


@pytest.mark.parametrize("ours", [{"price": 14}, {"title": "Red kettle"}])
@pytest.mark.parametrize("layout", [{}, {"indent": 2}, {"indent": 2, "sort_keys": True}])
def test_different_fields_merge_in_any_layout(ours: Any, layout: Any) -> None:
    versions = edited(KETTLE, PAN, ours=ours, theirs={"shelf": "D5"})
    texts: Any = {side: json.dumps(items, **layout).encode() for side, items in versions.items()}
    expected = [KETTLE | ours | {"shelf": "D5"}, PAN]
    assert merge_json(**versions).value == expected
    assert json.loads(merge_file("a.json", **texts).value) == expected
    assert not merge_json(**versions, strict=True).is_clean


def test_a_clash_in_one_field_leaves_the_other_edits_merged() -> None:
    merged = merge_json(**edited(KETTLE, PAN, ours={"price": 1}, theirs={"price": 2, "shelf": "A"}))
    assert merged.take("ours") == [KETTLE | {"price": 1, "shelf": "A"}, PAN]


@pytest.mark.parametrize("others", range(3))
@pytest.mark.parametrize(
    ("field", "values"), [("sku", "ABCZ"), ("pk", range(4)), ("userId", range(4))]
)
def test_one_key_identifies_a_record_until_it_changes(field: str, values: Any, others: int) -> None:
    old, *rest, new = ({field: key, "price": n, "stock": 5 + n} for n, key in enumerate(values))
    lists = partial(edited, old, *rest[:others])
    merged = merge_json(**lists(ours={"price": 8, "stock": 0}, theirs={"sale": True}))
    assert merged.value[0] == old | {"price": 8, "stock": 0, "sale": True}
    assert not merge_json(**lists(ours={field: new[field]}, theirs={"stock": 0})).is_clean


@pytest.mark.parametrize(
    ("ours", "theirs", "is_clean"),
    [
        pytest.param({"mail": "a@b.org"}, {"age": 31}, True, id="two stay, one changes"),
        pytest.param({"mail": "a@b.org"}, {"desk": "z"}, False, id="one stays, one changes"),
        pytest.param({"mail": "a@b.org", "user": "eve"}, {"age": 31}, False, id="two change"),
    ],
)
def test_more_unique_strings_must_stay_than_change(ours: Any, theirs: Any, is_clean: bool) -> None:
    ann, bob = ({"user": n, "mail": f"{n}@x.org", "desk": n[0], "age": 30} for n in ("ann", "bob"))
    assert merge_json(**edited(ann, bob, ours=ours, theirs=theirs)).is_clean == is_clean
    assert merge_json(**edited(ann, bob, ours=theirs, theirs=ours)).is_clean == is_clean


def test_a_new_payee_with_the_same_date_inherits_no_approval() -> None:
    old, other = ({"payee": n, "date": f"2026-01-0{len(n)}", "sum": 9} for n in ("Orr", "Veld"))
    lists = edited(old, other, ours={"payee": "Ash"}, theirs={"approved": True})
    assert not merge_json(**lists).is_clean


def test_a_new_person_inherits_no_edit_through_common_strings_or_numbers() -> None:
    ann, bob = ({"user": user, "team": "shop", "desk": ord(user)} for user in "ab")
    assert not merge_json(**edited(ann, bob, ours={"user": "e"}, theirs={"admin": True})).is_clean


def test_a_record_with_a_rewritten_text_takes_the_edit_of_the_other_side() -> None:
    before, after = (" ".join(f"{word}{number}" for number in range(99)) for word in ("old", "new"))
    old, ours = KETTLE | {"text": before}, {"text": after}
    merged = merge_json(**edited(old, PAN, ours=ours, theirs={"price": 9}))
    assert merged.value == [old | ours | {"price": 9}, PAN]


def test_a_copy_inherits_no_edit_of_its_original() -> None:
    ours = [KETTLE | {"title": "Jug", "maker": "Ash", "shelf": "E3"}, KETTLE | {"sku": "K-2"}, PAN]
    theirs = [KETTLE | {"price": 9}, PAN]
    assert not merge_json(base=[KETTLE, PAN], ours=ours, theirs=theirs).is_clean


def test_no_edit_follows_a_single_string_to_another_record() -> None:
    def desks(*states: str, chairs: int = 1) -> Any:
        first, *others = ({"desk": n, "state": state} for n, state in enumerate(states))
        return [first | {"chairs": chairs}, *others]

    merged = merge_json(
        base=desks("taken", "free", "free"),
        ours=desks("free", "taken", "free", "free"),
        theirs=desks("taken", "free", "free", chairs=2),
    )
    assert all(desk["desk"] == 0 for desk in merged.shown if "chairs" in desk)


@pytest.mark.slow
def test_only_edited_records_have_their_strings_listed() -> None:
    others = [PAN | {"sku": f"P-{number}"} for number in range(100)]
    with counted_calls() as calls:
        merged = merge_json(**edited(KETTLE, *others, ours={"price": 1}, theirs={"shelf": "A"}))
    assert merged.is_clean
    assert 0 < calls["strings_of"] < len(others)


def test_a_question_about_one_field_counts_no_other() -> None:
    items: Any = [{"sku": f"P-{number}", "tags": ["new", f"t{number}"]} for number in range(100)]
    strings = UniqueStrings(items, ValueKeys())
    with counted_calls() as calls:
        assert strings.has_passed({(("sku",), "P-7")}, later=strings)
    assert calls["_strings_in"] == 0


FIELDS = st.sampled_from(["name", "pk", "part"])
MEMBERS = st.recursive(
    st.sampled_from(["", "ash", "elm", 1, 2, True, None]),
    lambda members: st.lists(members, max_size=2) | st.dictionaries(FIELDS, members),
    max_leaves=5,
)


@pytest.mark.slow
@given(st.lists(st.dictionaries(FIELDS, MEMBERS) | MEMBERS, max_size=4))
def test_a_string_is_unique_if_no_other_item_has_it_in_that_field(items: Any) -> None:
    keys = ValueKeys()
    unique = UniqueStrings(items, keys)
    for index, item in enumerate(items):
        others = (strings_of(other, keys) for other in items[:index] + items[index + 1 :])
        assert unique.of(index) == strings_of(item, keys).difference(*others)
