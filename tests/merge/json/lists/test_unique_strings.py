"""A record without an id is known by the strings that no other record has."""

from __future__ import annotations

import json
from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json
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


@pytest.mark.parametrize("people", [("ann", "bob", "eve"), ("ann", "ann", "eve"), (1, 2, 3)])
@pytest.mark.parametrize("theirs", [{"role": "admin"}, {"verified": True}])
@pytest.mark.parametrize(
    "details",
    [
        pytest.param({f"note{number}": str(number) for number in range(9)}, id="nine strings"),
        pytest.param({"doors": [f"door{number}" for number in range(20)]}, id="one field"),
        pytest.param({f"door{number}": "open" for number in range(20)}, id="one string"),
    ],
)
def test_a_new_person_inherits_no_edit(people: Any, theirs: Any, details: Any) -> None:
    ann, other, eve = ({"user": person, "role": "guest"} for person in people)
    assert not merge_json(**edited(ann | details, other, ours=eve, theirs=theirs)).is_clean


def test_nothing_is_unique_to_the_only_record() -> None:
    assert not merge_json(**edited(KETTLE, "sale", ours={"sku": "X"}, theirs={"price": 9})).is_clean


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


def test_only_edited_records_have_their_strings_listed() -> None:
    others = [PAN | {"sku": f"P-{number}"} for number in range(100)]
    with counted_calls() as calls:
        merged = merge_json(**edited(KETTLE, *others, ours={"price": 1}, theirs={"shelf": "A"}))
    assert merged.is_clean
    assert 0 < calls["strings_of"] < len(others)
