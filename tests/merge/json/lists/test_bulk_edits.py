"""A migration doubles and drops no record, however long its list is."""

from collections.abc import Callable
from typing import Any

import pytest

from pyvcs.merge import merge_file, merge_json

each_size = pytest.mark.parametrize("size", [6, 100, 101, 300])
FREE = {"": {"order": "free"}}


def books(size: int, field: str = "isbn") -> list[Any]:
    return [{field: f"b{n}"} for n in range(size)]


def sides(**versions: Any) -> list[Any]:
    merged = merge_json(**versions)
    return [merged.take("ours"), merged.take("theirs")]


@each_size
def test_a_new_field_in_every_record_merges_with_another_new_field(size: int) -> None:
    base: list[Any] = [{"code": f"C{n}", "area": n} for n in range(size)]
    ours = [*(town | {"coast": False} for town in base), {"code": "new"}]
    theirs = [town | {"mayor": None} for town in base]
    expected = [*(town | {"coast": False, "mayor": None} for town in base), {"code": "new"}]
    assert merge_json(base=base, ours=ours, theirs=theirs).value == expected


COLLEAGUES: dict[str, Callable[[list[Any]], list[Any]]] = {
    "edits": lambda base: [*base[:3], base[3] | {"read": True}, *base[4:]],
    "deletes": lambda base: base[:3] + base[4:],
    "migrates too": lambda base: books(len(base) + 2, "number"),
    "migrates alike": lambda base: books(len(base), "ISBN"),
}


@pytest.mark.slow
@each_size
@pytest.mark.parametrize("colleague", COLLEAGUES)
@pytest.mark.parametrize("deleted", [0, 1], ids=["longer", "shifted"])
@pytest.mark.parametrize("rules", [None, FREE], ids=["no rule", "free order"])
def test_records_that_cannot_be_traced_are_one_conflict(
    size: int, colleague: str, deleted: int, rules: Any
) -> None:
    base = books(size)
    ours = books(size + 1, "ISBN")[deleted:]
    theirs = COLLEAGUES[colleague](base)
    merged = merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    assert merged.shown in (ours, theirs)
    if not merged.is_clean or colleague != "migrates alike":
        assert [conflict.pointer for conflict in merged.conflicts] == [""]
        assert (merged.take("ours"), merged.take("theirs")) == (ours, theirs)


@each_size
def test_a_sort_and_new_ids_are_one_conflict_with_an_edit(size: int) -> None:
    base = books(size)
    ours = books(size, "id")[::-1]
    theirs = COLLEAGUES["edits"](base)
    assert sides(base=base, ours=ours, theirs=theirs) == [ours, theirs]


@each_size
def test_both_sides_keep_a_record_that_the_colleague_adds(size: int) -> None:
    base, ours, new = books(size), books(size + 1, "ISBN"), {"isbn": "new"}
    theirs = [*base[:3], base[3] | {"read": True}, *base[4:], new]
    assert sides(base=base, ours=ours, theirs=theirs) == [[*ours, new], theirs]


@each_size
def test_a_deletion_beside_an_open_order_doubles_no_record(size: int) -> None:
    base, ours = books(size), books(size + 1, "ISBN")
    theirs = [{"isbn": "new"}, *base[:3], *base[4:]]
    assert sides(base=base, ours=ours, theirs=theirs)[1] == theirs


@pytest.mark.parametrize("rules", [None, FREE], ids=["no rule", "free order"])
def test_two_people_clear_a_list_and_keep_what_they_add(rules: Any) -> None:
    for side in sides(base=books(3), ours=[{"a": 1}], theirs=[{"b": 2}], rules=rules):
        assert side in ([{"a": 1}, {"b": 2}], [{"b": 2}, {"a": 1}])


def test_a_move_in_a_list_without_an_order_disputes_nothing() -> None:
    base, ours = books(4), books(4, "ISBN")
    assert merge_json(base=base, ours=ours, theirs=base[::-1], rules=FREE).value == ours


def test_only_the_rewritten_stretch_that_both_changed_is_in_conflict() -> None:
    kept = [{"name": name} for name in "abcd"]
    first, last = books(2), books(2, "code")
    new_first, new_last = books(3, "ISBN"), books(3, "CODE")
    edited = [first[0] | {"read": True}, first[1]]
    assert sides(
        base=first + kept + last, ours=new_first + kept + new_last, theirs=edited + kept + last
    ) == [new_first + kept + new_last, edited + kept + new_last]


@pytest.mark.slow
@each_size
def test_a_side_keeps_the_records_that_a_migration_has_gathered(size: int) -> None:
    old, new = books(size), books(size, "ISBN")
    kept = [{"name": f"n{n}"} for n in range(2 * size)]
    base = [record for n in range(size) for record in (old[n], *kept[2 * n : 2 * n + 2])]
    theirs = [base[0] | {"read": True}, *base[1:]]
    assert sides(base=base, ours=new + kept, theirs=theirs) == [new + kept, theirs]


def tasks(names: str) -> list[Any]:
    return [{"text": name, "done": False} for name in names.split()]


@pytest.mark.parametrize("rules", [None, FREE], ids=["no rule", "free order"])
@pytest.mark.parametrize("dropped", ["eggs", "tea eggs"])
def test_tasks_that_replace_others_are_no_migration(dropped: str, rules: Any) -> None:
    kept, added = tasks("milk rye oil jam ham"), tasks("soap rice salt")
    base = kept + tasks(dropped)
    ticked = [*base[:-1], base[-1] | {"done": True}]
    for side in sides(base=base, ours=kept + added, theirs=ticked, rules=rules):
        assert all(task in side for task in added)


def beside_a_migration(base: Any, ours: Any, theirs: Any) -> dict[str, Any]:
    """Return lists in which some records follow six that are in conflict with their migration."""
    old = books(6)
    return {
        "base": [*old, *base],
        "ours": [*books(7, "ISBN"), *ours],
        "theirs": [*COLLEAGUES["edits"](old), *theirs],
    }


def test_traced_records_still_merge_inside_and_by_their_rules() -> None:
    versions = beside_a_migration(
        base=[{"name": "a", "hits": 0}, {"name": "b"}],
        ours=[{"name": "a", "hits": 1}, {"name": "b", "x": 1}],
        theirs=[{"name": "a", "hits": 1}, {"name": "b", "y": 1}],
    )
    for side in sides(**versions, rules={"/*/hits": "counter"}):
        assert side[-2:] == [{"name": "a", "hits": 2}, {"name": "b", "x": 1, "y": 1}]


def test_a_review_with_equal_sides_stays_beside_a_migration() -> None:
    counted = [{"name": "a", "hits": "one"}]
    versions = beside_a_migration([{"name": "a", "hits": 0}], counted, counted)
    merged = merge_json(**versions, rules={"/*/hits": "counter"})
    assert sorted(conflict.kind for conflict in merged.conflicts) == ["review", "value"]


def test_each_side_keeps_its_order() -> None:
    base, *orders = ([{"name": name} for name in names] for names in ("abcde", "bcade", "bcdea"))
    assert [side[-5:] for side in sides(**beside_a_migration(base, *orders))] == orders


def test_the_sides_of_a_sorted_list_are_sorted() -> None:
    base, ours = ([{"n": n} for n in range(start, 400, 3)] for start in (0, 1))
    theirs = [{"n": 0, "seen": True}, *base[1:50], {"n": 149}, *base[50:]]
    rules = {"": {"order": "sorted", "sort-by": "n"}}
    expected = [*ours[:50], {"n": 149}, *ours[50:]]
    assert sides(base=base, ours=ours, theirs=theirs, rules=rules) == [expected, theirs]


def test_rival_moves_out_of_a_migrated_list_still_conflict() -> None:
    card = {"id": 7}
    todo = beside_a_migration([card], [], [])
    taken = sides(
        base={"todo": todo["base"], "doing": [], "done": []},
        ours={"todo": todo["ours"], "doing": [card], "done": []},
        theirs={"todo": todo["theirs"], "doing": [], "done": [card]},
    )
    assert [(side["doing"], side["done"]) for side in taken] == [([card], []), ([], [card])]


@pytest.mark.parametrize("field", ["ISBN", "number"])
@pytest.mark.parametrize("values", ["12", "21"])
def test_a_document_shows_one_side_at_all_its_conflicts(field: str, values: str) -> None:
    ours = {"a": values[0], "books": books(7, field)}
    theirs = {"a": values[1], "books": COLLEAGUES["edits"](books(6))}
    merged = merge_json(base={"a": "", "books": books(6)}, ours=ours, theirs=theirs)
    assert merged.shown in (ours, theirs)


def test_the_traced_records_keep_their_comments() -> None:
    tail = b"- name: x  # stays\n  n: 1\n"
    merged = merge_file(
        "a.yaml",
        base=b"- isbn: a\n- isbn: b\n" + tail,
        ours=b"- ISBN: a\n- ISBN: b\n- ISBN: c\n" + tail,
        theirs=b"- isbn: a\n- isbn: b\n  read: true\n" + tail,
    )
    assert merged.take("ours") == b"- ISBN: a\n- ISBN: b\n- ISBN: c\n" + tail
    assert merged.take("theirs") == b"- isbn: a\n- isbn: b\n  read: true\n" + tail
