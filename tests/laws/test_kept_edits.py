"""A clean merge keeps every edit in its place. If it can't, there is a conflict."""

import json
from collections.abc import Callable
from random import Random

import pytest

from support.generators.everyday_edits import DrawnMerge, drawn_document, drawn_table
from support.generators.pasts import Past
from support.kept_edits import lost_edits
from support.pins.pinned_files import rule_for
from support.sample_sizes import sample_sizes
from support.seeds import seed_range


def merged_with_history(drawn: DrawnMerge, *, strict: bool, is_criss_cross: bool) -> str | None:
    """Merge two commits, whose merge base may be virtual. Return None if they conflict."""
    rule = "".join(f'{key} = "{value}"\n' for key, value in drawn.rule.items())
    rules = rule_for(drawn.pointer, rule) if rule else ""
    rules += rule_for("", "strict = true") if strict else ""
    past, (base, *sides) = Past(), drawn.texts
    files = {".pyvcs.toml": f"version = 1\n{rules}", drawn.name: base}
    parents = past.criss_cross(files) if is_criss_cross else [past.commit(files)] * 2
    merge = past.merge(*map(past.go_on, parents, ({drawn.name: side} for side in sides)))
    return None if past.conflicts(merge) else past.files(merge)[drawn.name]


@sample_sizes("count", quick=15, slow=750, fuzz=1500)
@pytest.mark.parametrize("draw", [drawn_table, drawn_document])
@pytest.mark.parametrize("is_criss_cross", [False, True])
def test_a_clean_merge_keeps_every_edit(
    draw: Callable[[Random], DrawnMerge], count: int, is_criss_cross: bool
) -> None:
    """Law: A clean merge of a document or table keeps every value, row, item and move that either
    side made, in the record where it was made.

    The law assumes that an id or key names one thing, that a renamed thing is new, that equal rows
    are interchangeable, and that each file has one table. It doesn't cover comments, the order of
    keys, a declared free order, the spelling of a number, or the case of a deleted column's name.
    An item that both sides add has one of its two positions. merge/json/lists/lost_moves.py and
    merge/tree/merge_bases.py say what counts as a move.
    """
    for seed in seed_range(count):
        drawn = draw(Random(seed))
        for strict in (False, True):
            merged = merged_with_history(drawn, strict=strict, is_criss_cross=is_criss_cross)
            if merged is not None:
                texts, is_free = [*drawn.texts, merged], "order" in drawn.rule
                lost = lost_edits(drawn.name, texts, has_free_order=is_free)
                assert not lost, (seed, strict, drawn)


LISTS: dict[str, Callable[[str], str]] = {
    "rows.csv": lambda ids: "id,n\n" + "".join(f"{each},{each}@example.org\n" for each in ids),
    "columns.csv": lambda ids: f"id,{','.join(ids)}\n1,{','.join(ids.upper())}\n",
    "records.json": lambda ids: json.dumps([{"id": each} for each in ids]),
    "records.jsonl": lambda ids: "".join(json.dumps({"id": each}) + "\n" for each in ids),
}


@pytest.mark.parametrize("strict", ["false", "true"])
@pytest.mark.parametrize("theirs", ["bcade", "bcde"], ids=["moved elsewhere", "deleted"])
@pytest.mark.parametrize("name", LISTS)
def test_a_move_is_not_lost_after_a_criss_cross(name: str, theirs: str, strict: str) -> None:
    rule = rule_for("", f'identity = "id"\nstrict = {strict}')
    past, text = Past(), LISTS[name]
    merges = past.criss_cross({".pyvcs.toml": f"version = 1\n{rule}", name: text("abcde")})
    heads = sorted(map(past.go_on, merges, [{name: text("bcdea")}, {name: text(theirs)}]))
    assert past.conflicts(past.merge(*heads))


@pytest.mark.parametrize("theirs", ["dpkmtxyz", "dpmtxyz"], ids=["moved elsewhere", "deleted"])
@pytest.mark.parametrize("name", ["rows.csv", "records.json", "records.jsonl"])
def test_of_the_items_that_merge_bases_added_no_move_counts(name: str, theirs: str) -> None:
    past, text = Past(), LISTS[name]
    root = past.commit({name: text("kdpmt")})
    bases = [past.commit({name: text("kdpmt" + new)}, root) for new in ("x", "yz")]

    def has_conflicts(*heads: str) -> bool:
        merge = past.merge(*(past.commit({name: text(ids)}, *bases) for ids in heads))
        return bool(past.conflicts(merge))

    assert has_conflicts("dpmtkxyz", theirs)
    assert not has_conflicts("kdpmtyzx", "kdpmtyz")  # The first has only merged in another order.


@pytest.mark.parametrize(
    ("texts", "fault"),
    [
        ("id,v|a,1 id,v|a,2 id,v|a,1 id,v|a,1", "rows/a/v is 1 instead of 2"),
        ("id,v|a,1 id,v|a,1 id,v|a,1 id,v|a,2", "rows/a/v is 2 instead of 1"),
        ("id|a|b id|a id|a|b id|a|b", "rows/b/id is b instead of None"),
        ("id,v|a,3.10 id,v|a,3.1 id,v|a,4 id,v|a,4", "rows/a/v is 4 instead of 3.1"),
        ("id|a|b id|b|a id|a|b id|a|b", "rows: b is not before a"),
        ("id|a id|b|a id|a id|a|b", "rows: b is not before a"),
        ("id|a id|a|b id|a|b id|a|b|b", "rows: an item is there twice"),
        ("id|a|b|c id|b|c|a id|b|c id|b|c", "rows: a has moved, but is gone"),
        ("id,v|a,1 v,id|1,a id,v|a,1 id,v|a,1", "columns: v is not before id"),
        ("T|id,v T|v,id T|id,v|a,1 T|v,id|a,1", "rows/a/v is None instead of 1"),
    ],
)
def test_the_checker_finds_each_kind_of_loss(texts: str, fault: str) -> None:
    assert fault in lost_edits("a.csv", texts.replace("|", "\n").split(" "))


@pytest.mark.parametrize("draw", [drawn_table, drawn_document])
def test_the_checker_objects_to_a_merge_that_just_takes_our_side(
    draw: Callable[[Random], DrawnMerge],
) -> None:
    merges = [draw(Random(seed)) for seed in range(40)]
    assert sum(bool(lost_edits(m.name, [*m.texts, m.texts[1]])) for m in merges) > 20
