"""Clean merges that are wrong, and for which every conflict that we know of would cost more."""

from __future__ import annotations

import json

from pyvcs.merge import merge_file, merge_json
from support.generators.pasts import Past
from support.known_bugs import known_bug


@known_bug("an upgrade changes the group, too, as from extensions/v1beta1 to apps/v1")
def test_an_object_of_another_api_group_inherits_no_edit() -> None:
    def objects(group: str, size: int) -> list[object]:
        gate = {"apiVersion": f"{group}/v1", "kind": "Gate", "metadata": {"name": "east"}}
        return [gate | {"size": size}]

    base, ours, theirs = objects("a.io", 1), objects("b.io", 1), objects("a.io", 2)
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


def test_an_item_that_both_sides_move_out_of_a_deleted_record_is_not_doubled() -> None:
    item = {"task": "call"}
    base = {"monday": {"tasks": [item]}, "soon": [], "later": []}
    ours, theirs = {"soon": [item], "later": []}, {"soon": [], "later": [item]}
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


@known_bug("a comment in the first line is usually about the whole file")
def test_a_new_comment_at_the_top_stays_with_its_entry() -> None:
    ours, theirs = b"# draft\npie: 2\ntea: 1\n", b"jam: 3\ntea: 1\n"
    assert b"# draft\npie" in merge_file("a.yml", base=b"tea: 1\n", ours=ours, theirs=theirs).shown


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


@known_bug("the lists of a live document are `appended`, which ignores lost moves")
def test_two_moves_of_one_item_conflict_in_a_live_document() -> None:
    past = Past()
    root = past.commit({"a.json": cards("abcde"), ".pyvcs.toml": 'version = 1\nlive = ["/a.json"]'})
    heads = (past.go_on(root, {"a.json": cards(ids)}) for ids in ("bcdea", "bcade"))
    assert past.conflicts(past.merge(*heads))


@known_bug("the sides may only have merged the new items in different orders")
def test_a_move_of_an_item_that_one_merge_base_added_conflicts_with_its_deletion() -> None:
    past = Past()
    root = past.commit({"a.json": cards("kdpmt")})
    bases = [past.commit({"a.json": cards("kdpmt" + new)}, root) for new in ("x", "y")]
    heads = (past.commit({"a.json": cards(ids)}, *bases) for ids in ("kxdpmty", "kdpmty"))
    assert past.conflicts(past.merge(*heads))
