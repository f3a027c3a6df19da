"""Taking a side gives you its version of the records in conflict, and all other changes.

The last two tests show the exceptions. Each record has a title that nobody edits, so the tests know
it whatever happens to its id.
"""

from itertools import permutations
from operator import attrgetter
from random import Random
from typing import Any, Literal

import pytest

from pyvcs.merge import merge_json
from support.sample_sizes import sweep
from support.seeds import seed_range

type Records = dict[str, dict[str, int]]
"""The members that people edit, by the title of their record."""

SIDES: tuple[Literal["ours", "theirs"], ...] = ("ours", "theirs")
TITLES = ["tea", "pie", "jam", "egg", "ham"]
NEW_TITLES = {"ours": ["oil", "rye", "nut"], "theirs": ["fig", "cod", "yam"]}
NUMBERS = {title: n for n, title in enumerate(TITLES + NEW_TITLES["ours"] + NEW_TITLES["theirs"])}


def new_members(rng: Random) -> dict[str, int]:
    """Return members with so few values that these often seem to go from one record to another."""
    return {"size": rng.randrange(6), "rank": rng.randrange(6)}


def edited(rng: Random, base: Records, new_titles: list[str]) -> Records:
    """Return the records after a few edits, deletions and insertions."""
    records = list(base.items())
    for new_title in new_titles[: rng.randint(1, 3)]:
        index = rng.randrange(len(records))
        title, _ = records[index]
        match rng.choice(["edit", "edit", "delete", "insert"]):
            case "edit":
                records[index] = title, new_members(rng)
            case "delete":
                del records[index]
            case "insert":
                records.insert(rng.randint(0, len(records)), (new_title, new_members(rng)))
    return dict(records)


def as_list(records: Records, field: str) -> list[dict[str, Any]]:
    """Return the records with an id that stays: their title as `name`, or a number as `id`."""
    return [
        {field: title if field == "name" else NUMBERS[title], **members}
        for title, members in records.items()
    ]


def by_title(items: list[dict[str, Any]]) -> Records:
    """Undo `as_list`, and check that no record is there twice."""
    titles = [item.get("name") or list(NUMBERS)[item["id"]] for item in items]
    assert len(set(titles)) == len(titles)
    return {
        title: {"size": item["size"], "rank": item["rank"]}
        for title, item in zip(titles, items, strict=True)
    }


@pytest.mark.parametrize("field", ["name", "id"])
@pytest.mark.parametrize("seed", sweep(seed_range(600), quick=30))
def test_a_side_has_its_own_disputed_records_and_all_other_changes(seed: int, field: str) -> None:
    rng = Random(seed)
    base = {title: new_members(rng) for title in TITLES}
    written = {side: edited(rng, base, NEW_TITLES[side]) for side in SIDES}
    merged = merge_json(
        base=as_list(base, field),
        ours=as_list(written["ours"], field),
        theirs=as_list(written["theirs"], field),
    )
    taken = {side: by_title(merged.take(attrgetter(side))) for side in SIDES}
    for side, other_side in permutations(SIDES):
        for title in NUMBERS:
            old, own, other = (
                each.get(title) for each in (base, written[side], written[other_side])
            )
            result = taken[side].get(title)
            if old and own and other and result:
                # A conflict may be about one member, so each member is judged by itself.
                for key, value in result.items():
                    is_disputed = value != taken[other_side][title][key]
                    is_own = is_disputed or own[key] != old[key]
                    assert value == (own if is_own else other)[key]
            else:
                is_disputed = result != taken[other_side].get(title)
                assert result == (own if is_disputed or own != old else other)


@pytest.mark.parametrize("seed", sweep(seed_range(600), quick=30))
def test_a_doubt_about_a_name_drops_no_edit_of_another_record(seed: int) -> None:
    rng = Random(seed)
    base = {title: new_members(rng) for title in TITLES}
    ours = base | {title: new_members(rng) for title in ("tea", "pie", "jam")}
    theirs = base | {title: new_members(rng) for title in ("tea", "egg", "fig")}
    merged = merge_json(
        base=as_list(base, "name"), ours=as_list(ours, "name"), theirs=as_list(theirs, "name")
    )
    undisputed = ours | {"egg": theirs["egg"], "fig": theirs["fig"]}
    for side in SIDES:
        taken = by_title(merged.take(side))
        assert taken == undisputed | {"tea": taken["tea"]}


def numbered(titles: list[str], *, sold: bool = False) -> list[dict[str, Any]]:
    """Return records that a tool has numbered by their positions."""
    return [{"id": number, "title": title, "sold": sold} for number, title in enumerate(titles)]


@pytest.mark.parametrize("index", range(len(TITLES)))
def test_a_renumbering_drops_only_the_edits_of_the_records_that_it_shifts(index: int) -> None:
    titles = [*TITLES[:index], "oil", *TITLES[index:]]
    ours, theirs = numbered(titles), numbered(TITLES, sold=True)
    merged = merge_json(base=numbered(TITLES), ours=ours, theirs=theirs)
    assert merged.take(attrgetter("ours")) == theirs[:index] + ours[index:]
    assert merged.take(attrgetter("theirs")) == theirs


@pytest.mark.parametrize(
    ("our_index", "their_index"), list(permutations(range(len(TITLES) + 1), 2))
)
def test_two_insertions_in_a_numbered_list_lose_and_double_no_record(
    our_index: int, their_index: int
) -> None:
    ours = numbered([*TITLES[:our_index], "oil", *TITLES[our_index:]])
    theirs = numbered([*TITLES[:their_index], "fig", *TITLES[their_index:]])
    merged = merge_json(base=numbered(TITLES), ours=ours, theirs=theirs)
    assert (merged.take(attrgetter("ours")), merged.take(attrgetter("theirs"))) == (ours, theirs)


def test_a_card_that_moved_out_of_a_deleted_list_is_there_once() -> None:
    card, edited_card = {"id": 1, "text": "sail"}, {"id": 1, "text": "row"}
    merged = merge_json(
        base={"todo": [card], "done": []},
        ours={"todo": [edited_card], "done": []},
        theirs={"done": [card]},
    )
    assert merged.take("ours") == {"todo": [edited_card], "done": []}
    assert merged.take("theirs") == {"done": [edited_card]}


def test_a_record_that_was_rewritten_and_moved_can_be_there_twice() -> None:
    milk, eggs = {"text": "milk"}, {"text": "eggs"}
    ours = [eggs, {"title": "milk"}]
    taken = merge_json(base=[milk, eggs], ours=ours, theirs=[milk | {"n": 2}, eggs]).take("theirs")
    assert sum("milk" in task.values() for task in taken) == 2
