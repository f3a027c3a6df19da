"""Clean merges that are wrong, and for which every conflict that we know of would cost more."""

from __future__ import annotations

import pytest

from pyvcs.merge import merge_file, merge_json


def known_bug(reason: str) -> pytest.MarkDecorator:
    return pytest.mark.xfail(raises=AssertionError, strict=True, reason=reason)


@known_bug("an upgrade changes the group, too, as from extensions/v1beta1 to apps/v1")
def test_an_object_of_another_api_group_inherits_no_edit() -> None:
    def objects(group: str, size: int) -> list[object]:
        gate = {"apiVersion": f"{group}/v1", "kind": "Gate", "metadata": {"name": "east"}}
        return [gate | {"size": size}]

    base, ours, theirs = objects("a.io", 1), objects("b.io", 1), objects("a.io", 2)
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


@known_bug("new records often share an item with a deleted one, such as a tag")
def test_an_item_that_both_sides_move_out_of_a_deleted_record_is_not_doubled() -> None:
    item = {"task": "call"}
    base = {"monday": {"tasks": [item]}, "soon": [], "later": []}
    ours, theirs = {"soon": [item], "later": []}, {"soon": [], "later": [item]}
    assert not merge_json(base=base, ours=ours, theirs=theirs).is_clean


@known_bug("a comment in the first line is usually about the whole file")
def test_a_new_comment_at_the_top_stays_with_its_entry() -> None:
    ours, theirs = b"# draft\npie: 2\ntea: 1\n", b"jam: 3\ntea: 1\n"
    assert b"# draft\npie" in merge_file("a.yml", base=b"tea: 1\n", ours=ours, theirs=theirs).shown


@known_bug("as in git: equal lines are too common in text to take one for a moved line")
def test_a_moved_line_does_not_survive_its_deletion() -> None:
    base, ours, theirs = b"a\nb\nc\nd\n", b"b\nc\nd\na\n", b"b\nc\nd\n"
    assert not merge_file("a.txt", base=base, ours=ours, theirs=theirs).is_clean
