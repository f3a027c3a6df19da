"""`Repository.revert` never replaces an edit that was made after the reverted one."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from pyvcs import Commit, Identity, Repository
from pyvcs.errors import NothingToCommit, WouldConflict
from support.people import ADA

BOB = Identity("Bob", "bob@example.org")


def save(store: Repository, path: str, content: Any, author: Identity = ADA) -> Commit:
    return store.save({path: content}, "edit", onto="main", author=author).merged


@pytest.mark.parametrize("is_swapped", [False, True])  # Either value may be the one that is shown.
@pytest.mark.parametrize(
    ("path", "versions"),
    [
        ("a.json", [{"seat": 1}, {"seat": 2}, {"seat": 3}]),
        ("a.json", [{}, {"seat": 2}, {"seat": 3}]),
        ("a.txt", [b"tea\n", b"soup\n", b"rice\n"]),
        ("a.csv", [b"id,n\n7,1\n", b"id,n\n7,2\n", b"id,n\n7,3\n"]),
        ("a.bin", [b"\0a", b"\0b", b"\0c"]),
    ],
)
def test_a_revert_of_an_overwritten_edit_is_refused(
    path: str, versions: list[Any], *, is_swapped: bool
) -> None:
    store = Repository.in_memory()
    oldest, undone, later = versions[::-1] if is_swapped else versions
    save(store, path, oldest)
    mine = save(store, path, undone)
    tip = save(store, path, later, BOB)
    with pytest.raises(WouldConflict, match=path):
        store.revert(mine, author=ADA)
    assert (store.lookup(), store.conflicts()) == (tip, [])


def test_a_file_that_was_edited_since_is_not_removed_from_the_disk(tmp_path: Path) -> None:
    with Repository.init(tmp_path) as store:
        save(store, "other.txt", b"")
        added = save(store, "a.txt", b"tea\n")
        tip = save(store, "a.txt", b"soup\n", BOB)
        store.merge()
        with pytest.raises(WouldConflict):
            store.revert(added, author=ADA)
        assert (store.lookup(), (tmp_path / "a.txt").read_bytes()) == (tip, b"soup\n")


def test_the_refusal_has_both_values_and_leaves_out_older_conflicts() -> None:
    store = Repository.in_memory()
    start = save(store, "a.json", {"a": 0, "seat": 1})
    for value in (1, 2):
        store.save({"a.json": {"a": value, "seat": 1}}, "clash", onto=start, author=BOB)
    mine = save(store, "a.json", store.read_json("a.json") | {"seat": 2})
    save(store, "a.json", store.read_json("a.json") | {"seat": 3}, BOB)
    with pytest.raises(WouldConflict, match="/seat") as refusal:
        store.revert(mine, author=ADA)
    [conflict] = refusal.value.conflicts
    assert sorted(side.value for side in conflict.sides) == [1, 3]


def test_later_edits_of_other_values_and_of_counters_refuse_nothing() -> None:
    store = Repository.in_memory()
    store.set_rules("*.json", {"/paid": "counter"}, author=ADA)
    save(store, "a.json", {"seat": 1, "paid": 0, "name": "A"})
    mine = save(store, "a.json", {"seat": 2, "paid": 50, "name": "A"})
    save(store, "a.json", {"seat": 2, "paid": 70, "name": "B"}, BOB)
    store.revert(mine, author=ADA)
    assert store.read_json("a.json") == {"seat": 1, "paid": 20, "name": "B"}


def test_a_user_can_undo_several_edits_of_a_value_from_the_newest_on() -> None:
    store = Repository.in_memory()
    _, *edits = (save(store, "a.json", {"seat": seat}) for seat in (1, 2, 3))
    for edit in reversed(edits):
        store.revert(edit, author=ADA)
    assert store.read_json("a.json") == {"seat": 1}
    with pytest.raises(NothingToCommit):
        store.revert(edits[0], author=ADA)


def test_an_open_conflict_refuses_nothing_and_a_resolution_can_be_reverted() -> None:
    store = Repository.in_memory()
    start = save(store, "a.json", {"a": 0, "seat": 1})
    for value in (1, 2):
        store.save({"a.json": {"a": value, "seat": 1}}, "clash", onto=start, author=BOB)
    store.revert(save(store, "a.json", store.read_json("a.json") | {"seat": 2}), author=ADA)
    assert store.read_json("a.json")["seat"] == 1
    [conflict] = store.conflicts()
    store.revert(store.resolve(conflict, value=7, author=ADA), author=ADA)
    assert [each.pointer for each in store.conflicts()] == ["/a"]
