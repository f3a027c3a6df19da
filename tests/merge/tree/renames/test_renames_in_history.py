"""The commits of a side decide whether a file was renamed, and not the likeness of two trees."""

from itertools import permutations

import pytest

from pyvcs.merge.heads.virtual_bases import merge_commits
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at
from support.counted_work import counted_calls
from support.generators.pasts import Past

FORM = "paid: no\n\nstatus: open\ncurrency: euro\nshipping: standard\ncustomer: %s\n"
NORA, CLEO, OMAR = FORM % "Nora", FORM % "Cleo", FORM % "Omar"
REWRITTEN = "paid: no\n\n" + "Nothing else is as it was before.\n" * 5

Trees = list[dict[str, str]]


class Shop(Past):
    """Bob marks the order in the file `a` as paid, while others commit something else."""

    def __init__(self) -> None:
        super().__init__()
        self.root = self.commit({"a": NORA})
        self.bob = self.commit({"a": NORA.replace("paid: no", "paid: yes")}, self.root)

    def commit_each(self, trees: Trees) -> Oid:
        head = self.root
        for files in trees:
            head = self.commit({**files}, head)
        return head

    def paid_after(self, trees: Trees) -> set[str]:
        """Return the files that Bob's edit reaches, in whichever way a third head joins in."""
        ann = self.commit_each(trees)
        cid = self.go_on(self.root, {"other": "x"})
        synced = self.go_on(self.merge(ann, cid))
        paid = set()
        for heads in ((ann, self.bob), (synced, self.bob), *permutations((ann, cid, self.bob))):
            tree = merge_commits(self.objects, self.history, heads).tree
            texts = {path: content_at(self.objects, tree, path.encode()) for path in "abc"}
            [path] = [path for path, text in texts.items() if text and b"paid: yes" in text]
            paid.add(path)
        return paid


NO_RENAMES: dict[str, Trees] = {
    "delete, add": [{}, {"b": CLEO}],
    "add, delete": [{"a": NORA, "b": CLEO}, {"b": CLEO}],
    "delete, add, move": [{}, {"c": CLEO}, {"b": CLEO}],
    "delete, add at the old path, move": [{}, {"a": CLEO}, {"b": CLEO}],
    "move, delete, add at the new path": [{"b": NORA}, {}, {"b": CLEO}],
}
RENAMES: dict[str, Trees] = {
    "move, rewrite": [{"b": NORA}, {"b": REWRITTEN}],
    "rewrite, move": [{"a": REWRITTEN}, {"b": REWRITTEN}],
    "move, rewrite, move": [{"c": NORA}, {"c": REWRITTEN}, {"b": REWRITTEN}],
    "move, add a lookalike": [{"b": NORA}, {"b": REWRITTEN, "c": CLEO}],
    "move, reuse the old path": [{"b": NORA}, {"a": CLEO, "b": OMAR}, {"b": OMAR, "c": CLEO}],
    "move with an edit, edit": [{"b": CLEO}, {"b": OMAR}],
    "delete, restore, move, rewrite": [{}, {"a": NORA}, {"b": NORA}, {"b": REWRITTEN}],
    "delete, add an equal file, edit": [{}, {"b": NORA}, {"b": CLEO}],
    "copy, edit, delete": [{"a": NORA, "b": NORA}, {"a": NORA, "b": CLEO}, {"b": CLEO}],
}


@pytest.mark.parametrize("story", NO_RENAMES)
def test_an_edit_does_not_reach_a_lookalike_from_another_commit(story: str) -> None:
    shop = Shop()
    assert shop.paid_after(NO_RENAMES[story]) == {"a"}
    [conflict] = shop.conflicts(shop.merge(shop.commit_each(NO_RENAMES[story]), shop.bob))
    assert conflict.hunk.kind.value == "modify/delete"


@pytest.mark.parametrize("story", RENAMES)
def test_an_edit_follows_a_move_whatever_other_commits_did(story: str) -> None:
    assert Shop().paid_after(RENAMES[story]) == {"b"}


def test_a_deletion_and_a_concurrent_lookalike_are_no_rename_after_their_merge() -> None:
    shop = Shop()
    synced = shop.merge(shop.commit({}, shop.root), shop.go_on(shop.root, {"b": CLEO}))
    assert shop.files(shop.merge(shop.go_on(synced), shop.bob))["b"] == CLEO


@pytest.mark.parametrize(
    ("files", "is_walked"),
    [({"a": CLEO, "b": OMAR}, False), ({}, False), ({"b": NORA}, False), ({"b": CLEO}, True)],
)
def test_only_a_doubtful_rename_costs_a_walk(files: dict[str, str], is_walked: bool) -> None:
    shop = Shop()
    ann = shop.commit_each([{"a": OMAR}, files])
    with counted_calls() as calls:
        shop.merge(ann, shop.bob)
    assert bool(calls["static_order"]) == is_walked


def test_an_edit_follows_a_moved_file_that_steps_aside_although_a_third_head_deleted_it() -> None:
    shop = Shop()
    moved = shop.commit_each([{"b": NORA}, {"b": CLEO}])
    replaced = shop.commit_each([{"b": "another file\n"}])
    files = shop.ordinary_files(shop.merge(shop.go_on(shop.merge(moved, replaced)), shop.bob))
    assert sorted(files.values()) == ["another file\n", CLEO.replace("paid: no", "paid: yes")]
