"""A move conflicts with the deletion of its item, and with another move. Other edits survive."""

from collections.abc import Callable
from random import Random
from typing import Any

import pytest

from pyvcs.errors import Unresolved
from pyvcs.merge import merge_file, merge_json
from support.sample_sizes import sample_sizes
from support.seeds import seed_range

SHAPES: dict[str, Callable[[str], list[Any]]] = {
    "strings": list,
    "records": lambda names: [{"id": name} for name in names],
    "records without ids": lambda names: [{"dish": name, "hot": True} for name in names],
}
each_shape = pytest.mark.parametrize("shape", SHAPES.values(), ids=SHAPES)


@each_shape
def test_only_the_moved_item_is_in_conflict(shape: Callable[[str], Any]) -> None:
    base, ours, theirs = map(shape, ("kdpmtb", "dpmktb", "dpmtbz"))
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert [(each.kind, each.pointer) for each in merged.conflicts] == [("value/delete", "/3")]
    assert merged.shown == merged.take("ours") == shape("dpmktbz")
    assert merged.take("theirs") == shape("dpmtbz")
    assert not merged.assumed
    assert merge_json(base=base, ours=ours, theirs=theirs, strict=True).conflicts


@each_shape
def test_two_moves_of_one_item_only_ask_for_the_order(shape: Callable[[str], Any]) -> None:
    base, ours, theirs = map(shape, ("kdpmtb", "dpkmxtb", "ydpmtbk"))
    merged = merge_json(base=base, ours=ours, theirs=theirs)
    assert [each.kind for each in merged.conflicts] == ["order"]
    assert (merged.take("ours"), merged.take("theirs")) == (shape("ydpkmxtb"), shape("ydpmxtbk"))


@each_shape
def test_a_conflict_of_order_hides_no_moved_item(shape: Callable[[str], Any]) -> None:
    base, ours, theirs = map(shape, ("kdpmtbwhs", "dpmktbwhsx", "dpmtbwhsy"))
    merged = merge_json(base={"steps": base}, ours={"steps": ours}, theirs={"steps": theirs})
    assert [each.kind for each in merged.conflicts] == ["value/delete", "order"]


@each_shape
def test_a_move_within_a_list_and_one_to_another_leave_one_item(
    shape: Callable[[str], Any],
) -> None:
    def board(todo: str, done: str) -> Any:
        return {"todo": shape(todo), "done": shape(done)}

    merged = merge_json(base=board("kdpm", "t"), ours=board("dpmk", "t"), theirs=board("dpm", "tk"))
    assert (merged.take("ours"), merged.take("theirs")) == (board("dpmk", "t"), board("dpm", "tk"))


@pytest.mark.parametrize(
    ("theirs", "words"),
    [
        ("dpmt", "moved an item to /4, but the other deleted it"),
        ("dpkmt", "moved items of the top level, in different ways; choose an order"),
    ],
)
def test_the_library_explains_it(theirs: str, words: str) -> None:
    merged = merge_json(base=list("kdpmt"), ours=list("dpmtk"), theirs=list(theirs))
    assert words in merged.conflicts[0].explanation
    with pytest.raises(Unresolved, match=words):
        _ = merged.value


def test_lines_that_merge_do_not_bring_the_item_back() -> None:
    base, ours, theirs = (
        "".join(f"- {name}\n" for name in names).encode() for names in ("kdpmt", "dpmtk", "dpmt")
    )
    assert merge_file("a.yml", base=base, ours=ours, theirs=theirs).take("theirs") == theirs


@each_shape
@pytest.mark.parametrize("versions", ["pkmd dkmp kmd", "kdpm dkpm dpm", "kdpmt dpmtk kdpm"])
def test_a_deletion_merges_with_a_sort_a_swap_or_another_move(
    shape: Callable[[str], Any], versions: str
) -> None:
    base, ours, theirs = versions.split()
    merged = merge_json(base=shape(base), ours=shape(ours), theirs=shape(theirs))
    assert merged.value == shape("".join(name for name in ours if name in theirs))


@sample_sizes("count", quick=60, slow=1500, fuzz=3000)
@pytest.mark.parametrize("shape", ["strings", "records"])
def test_either_answer_keeps_all_additions_and_undisputed_deletions(shape: str, count: int) -> None:
    """Law: A move conflicts with the deletion of its item, and with another move of it. Either
    answer keeps every edit that wasn't disputed.
    """
    for seed in seed_range(count):
        random = Random(seed)
        base = random.sample("abcdefghi", 8)
        sides = []
        for new in "xy":
            side = base[:]
            side.insert(random.randrange(8), side.pop(random.randrange(8)))
            sides.append(side if random.random() < 0.5 else [*side, new])
        ours, theirs = sides
        theirs.remove(deleted := random.choice(base[1:-1] if "y" not in theirs else theirs[:4]))
        old, one, other = (SHAPES[shape]("".join(each)) for each in (base, ours, theirs))
        merged = merge_json(base=old, ours=one, theirs=other)
        kept = sorted({*ours, *theirs} - {deleted})
        assert sorted(merged.take("theirs"), key=str) == SHAPES[shape]("".join(kept)), seed


def test_on_a_board_a_move_conflicts_with_a_deletion_but_not_with_another_list() -> None:
    def merged(todo: str, done: str) -> Any:
        base, ours, theirs = (
            {"todo": SHAPES["records"](left), "done": SHAPES["records"](right)}
            for left, right in (("kdpm", "t"), ("dpmk", "t"), (todo, done))
        )
        rules = {"/*": {"identity": "id", "moves": True}}
        return merge_json(base=base, ours=ours, theirs=theirs, rules=rules)

    assert [each.pointer for each in merged("dpm", "t").conflicts] == ["/todo/3"]
    assert merged("dpm", "tk").value["done"] == SHAPES["records"]("tk")
