"""Rare merges: some that must conflict, and the limits whose files have two ordinary meanings."""

import json

import pytest

from pyvcs.merge import merge_file, merge_json
from support.generators.pasts import Past

LIVE = 'version = 1\nlive = ["/a.json"]'


def test_an_edit_follows_an_object_to_another_api_group() -> None:
    """An upgrade changes the group, too, as from extensions/v1beta1 to apps/v1."""

    def objects(group: str, size: int) -> list[object]:
        gate = {"apiVersion": f"{group}/v1", "kind": "Gate", "metadata": {"name": "east"}}
        return [gate | {"size": size}]

    base, ours, theirs = objects("a.io", 1), objects("b.io", 1), objects("a.io", 2)
    assert merge_json(base=base, ours=ours, theirs=theirs).value == objects("b.io", 2)


def test_an_item_that_both_sides_move_out_of_a_deleted_record_is_not_doubled() -> None:
    item = {"task": "call"}
    base = {"monday": {"tasks": [item]}, "soon": [], "later": []}
    ours, theirs = {"soon": [item], "later": []}, {"soon": [], "later": [item]}
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


def test_a_new_first_comment_stays_at_the_top() -> None:
    """It is usually about the whole file."""
    ours, theirs = b"# draft\npie: 2\ntea: 1\n", b"jam: 3\ntea: 1\n"
    merged = merge_file("a.yml", base=b"tea: 1\n", ours=ours, theirs=theirs)
    assert merged.value == b"# draft\njam: 3\npie: 2\ntea: 1\n"


def test_a_moved_line_does_not_survive_its_deletion() -> None:
    base, ours, theirs = b"a\nb\nc\nd\n", b"b\nc\nd\na\n", b"b\nc\nd\n"
    assert not merge_file("a.txt", base=base, ours=ours, theirs=theirs).is_clean


def test_an_edit_of_an_anchor_reaches_a_key_that_a_side_has_written_out() -> None:
    base = b"town: &home Ayr\nsize: 1\nstock:\n  *home : 5\n"
    ours, theirs = base.replace(b"*home ", b"Ayr"), base.replace(b"Ayr", b"Ely")
    merged = merge_file("a.yml", base=base, ours=ours, theirs=theirs)
    assert merged.conflicts or b"Ayr" not in merged.value


def cards(ids: str) -> str:
    return json.dumps([{"id": each} for each in ids])


@pytest.mark.parametrize("other", ["bcade", "bcde"], ids=["moved", "deleted"])
def test_no_move_of_an_item_is_lost_in_a_live_document(other: str) -> None:
    past = Past()
    root = past.commit({"a.json": cards("abcde"), ".pyvcs.toml": LIVE})
    heads = (past.go_on(root, {"a.json": cards(ids)}) for ids in ("bcdea", other))
    assert len(past.conflicts(past.merge(*heads))) == 1


def test_servers_that_have_received_new_items_in_different_orders_do_not_conflict() -> None:
    past = Past()
    root = past.commit({"a.json": cards("abc"), ".pyvcs.toml": LIVE})
    bases = [past.go_on(root, {"a.json": cards("abc" + new)}) for new in "xyz"]
    files = ({"a.json": cards(ids), ".pyvcs.toml": LIVE} for ids in ("abcxyz", "abczxy"))
    assert not past.conflicts(past.merge(*(past.commit(each, *bases) for each in files)))


def test_a_deletion_wins_over_the_move_of_an_item_that_one_merge_base_added() -> None:
    """The sides may only have merged the new items in different orders."""
    past = Past()
    root = past.commit({"a.json": cards("kdpmt")})
    bases = [past.commit({"a.json": cards("kdpmt" + new)}, root) for new in ("x", "y")]
    heads = (past.commit({"a.json": cards(ids)}, *bases) for ids in ("kxdpmty", "kdpmty"))
    merged = past.merge(*heads)
    assert not past.conflicts(merged)
    assert past.files(merged)["a.json"] == cards("kdpmty")


@pytest.mark.parametrize(
    ("shared", "ours", "theirs", "conflicts"),
    [
        (("pay annx", "pay bobx boby"), "pay bobx boby cleox annx", "pay annx anny bobx boby", 1),
        (("do pay", "pay now"), "do so pay now", "do pay now so", 0),
    ],
    ids=["received by both", "typed on both"],
)
def test_a_word_that_has_reached_two_servers_is_not_doubled(
    shared: tuple[str, str], ours: str, theirs: str, conflicts: int
) -> None:
    def files(text: str) -> dict[str, str]:
        return {"a.json": json.dumps({"text": f"We will all {text}"}), ".pyvcs.toml": LIVE}

    past = Past()
    root = past.commit(files("pay"))
    bases = [past.commit(files(text), root) for text in shared]
    merged = past.merge(*(past.commit(files(text), *bases) for text in (ours, theirs)))
    assert len(past.conflicts(merged)) == conflicts
