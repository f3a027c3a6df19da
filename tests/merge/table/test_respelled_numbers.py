"""A number that a program has merely saved gives way to an edit. A lone 3.10 -> 3.1 is an edit.

A real edit wins over a program's reformatting of a whole column. Otherwise, a price list that a
spreadsheet has merely saved would conflict with every changed price.
"""

from typing import Any

import pytest

from pyvcs.merge import Merged, merge_file
from pyvcs.merge.display.assumption_text import assumed_line

KEY = {"identity": "id"}
FREE = {"order": "free"}
each_rule = pytest.mark.parametrize("rule", [{}, FREE, KEY], ids=["none", "order", "key"])


def as_file(text: str) -> bytes:
    return f"{text}|".replace("|", "\n").encode()


def merge(*texts: str, rule: dict[str, Any], strict: bool = False) -> Merged[bytes]:
    """Merge base, ours and theirs, and check that it doesn't matter which side is ours."""
    base, *sides = map(as_file, texts)
    merged, swapped = (
        merge_file("a.csv", base=base, ours=ours, theirs=theirs, rules={"": rule}, strict=strict)
        for ours, theirs in (sides, sides[::-1])
    )
    assert merged.take(lambda each: each.ours) == swapped.take(lambda each: each.theirs)
    assert merged.assumed == swapped.assumed
    return merged


def with_cells(*cells: str) -> list[str]:
    return [f"id,v|ash,{cell}|elm,5" for cell in cells]


def after_a_save(*cells: str) -> list[str]:
    """Like `with_cells`, but ours has also dropped the zero of another number in that column."""
    others = "5.50", "5.5", "5.50"
    return [f"id,v|ash,{cell}|elm,{other}" for cell, other in zip(cells, others, strict=True)]


@each_rule
@pytest.mark.parametrize(
    "texts",
    [
        with_cells("3.10", "3.1", "3.9"),
        with_cells("3.10", '"3.1"', "3.9"),
        with_cells("010", "10", "11"),
        with_cells("3.10", "3.1", ""),
        [*with_cells("3.10", "3.1"), "id,v|elm,5"],
        ["id,v,n|ash,3.10,x|elm,5,y", "id,v,n|ash,3.1,x|elm,5,y", "id,n|ash,x|elm,y"],
        ["id,v|ash,1", "id,v|ash,1|elm,2.1", "id,v|ash,1|elm,2.10"],
        [f"id,v|ash,{a}|elm,{b}|oak,1.20" for a, b in ((3.1, 5.5), ("3.10", "5.50"), (3.9, 5.5))],
        [
            f"id,v|ash,{a}|elm,{b}|oak,1.20"
            for a, b in (("3.10", "5.50"), (3.1, 5.5), (3.9, "5.50"))
        ],
    ],
)
def test_zeros_are_an_edit_unless_a_program_has_dropped_them_all(
    texts: list[str], rule: dict[str, Any]
) -> None:
    """Law: Dropping the zeros of a cell such as `3.10` is an edit, unless a program has dropped
    them all.
    """
    merged = merge(*texts, rule=rule)
    assert len(merged.conflicts) == 1
    assert merged.take("ours") == as_file(texts[1])


@each_rule
@pytest.mark.parametrize(
    "saved",
    [
        '"id","v","n"|"ash",3.1,1|"elm",5,2',
        "id,v,n|ash,3.1,1.0|elm,5,2.0",
        ",id,v,n|0,ash,3.1,1|1,elm,5,2",
    ],
    ids=["quotes", "floats", "index"],
)
def test_a_lone_zero_is_no_edit_if_the_table_has_other_signs_of_a_save(
    saved: str, rule: dict[str, Any]
) -> None:
    merged = merge("id,v,n|ash,3.10,1|elm,5,2", saved, "id,v,n|ash,3.9,1|elm,5,2", rule=rule)
    assert merged.value == as_file(saved.replace("3.1", "3.9"))


@each_rule
@pytest.mark.parametrize(
    "cells",
    [
        ("3.10", "3.1", "3.11"),
        ("3.10", "3.1", "3.10.2"),
        ("-0.500", "-0.5", "4"),
        ('"3.10"', "3.1", '"3.9"'),
        ("3.10", '"3.1"', "3.9"),
        ("010", "10", "11"),
    ],
)
def test_saved_zeros_give_way_with_a_note(cells: tuple[str, ...], rule: dict[str, Any]) -> None:
    texts = after_a_save(*cells)
    merged = merge(*texts, rule=rule)
    assert merged.value == as_file(texts[2].replace("5.50", "5.5"))
    assert [(a.kind, a.row, a.column) for a in merged.assumed] == [("respelled-number", 2, "v")]
    assert merge(*texts, rule=rule, strict=True).conflicts


@each_rule
@pytest.mark.parametrize(
    "texts",
    [
        with_cells("10", "10.0", "11"),
        with_cells("10.0", "10", "11"),
        with_cells("10.00", "10.0", "11"),
        with_cells("3.10", '"3.10"', "3.11"),
        with_cells("3.10", "3.1", '"3.1"'),
        with_cells("3.10", "3.1", '"3.10"'),
        [*after_a_save("3.10", "3.1", "")[:2], "id,v|elm,5.50"],
        ["id,v,n|ash,3.10,x|elm,5.50,y", "id,v,n|ash,3.1,x|elm,5.5,y", "id,n|ash,x|elm,y"],
        [
            "id,v,n|ash,3.10,x|elm,5.50,y",
            "id,v,n|ash,3.1,x|elm,5.5,y",
            "id,v,n|ash,3.10,z|elm,5.50,y",
        ],
    ],
)
def test_other_respellings_are_silent(texts: list[str], rule: dict[str, Any]) -> None:
    merged = merge(*texts, rule=rule)
    assert (merged.conflicts, merged.assumed) == ((), ())
    assert merge(*texts, rule=KEY, strict=True).value == merged.value


@each_rule
def test_two_new_rows_become_one_with_a_note(rule: dict[str, Any]) -> None:
    old = "id,v|ash,1.50|box,1.70"
    texts = old, "id,v|ash,1.5|box,1.7|elm,2.1", f"{old}|elm,2.10"
    merged = merge(*texts, rule=rule)
    assert merged.value == as_file("id,v|ash,1.5|box,1.7|elm,2.10")
    assert [(each.kind, each.row) for each in merged.assumed] == [("respelled-number", 4)]
    assert merge(*texts, rule=rule, strict=True).conflicts


def test_with_a_key_strict_asks_only_about_the_two_new_rows() -> None:
    texts = "id,v|ash,1", "id,v|ash,2|elm,2.1", "id,v|ash,1|elm,2.10"
    merged = merge(*texts, rule=KEY, strict=True)
    assert merged.take("theirs") == as_file("id,v|ash,2|elm,2.10")


def test_the_first_row_may_be_data() -> None:
    rest = "|elm,5|fir,6|oak,7"
    merged = merge(*(f"ash,{cell}{rest}" for cell in ("3.10", "3.1", "3.11")), rule={})
    assert merged.take("ours") == as_file(f"ash,3.1{rest}")
    assert merged.take("theirs") == as_file(f"ash,3.11{rest}")


def test_below_a_title_the_other_number_may_be_in_another_column() -> None:
    base = "Apps,,|id,v,by|ash,3.10,ann"
    merged = merge(base, base.replace("3.10", "3.1"), "Apps,,|id,by,v|ash,ann,4", rule={})
    assert merged.conflicts


@each_rule
def test_a_saved_price_list_takes_new_prices_with_one_line(rule: dict[str, Any]) -> None:
    def prices(*cents: str) -> str:
        return "id,price|" + "|".join(f"p{n},{n}.{each}" for n, each in enumerate(cents))

    saved, edited = prices(*["5"] * 12), prices(*["95"] * 8, *["50"] * 4)
    merged = merge(prices(*["50"] * 12), saved, edited, rule=rule)
    assert merged.value == as_file(prices(*["95"] * 8, *["5"] * 4))
    assert assumed_line(merged.assumed).endswith("(and 6 more assumptions in this file)")
