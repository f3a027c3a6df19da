"""`Repository.revert` never replaces an edit that was made after the reverted one."""

from pathlib import Path
from typing import Any

import pytest

from pyvcs import Commit, Identity, Repository, Side
from pyvcs.errors import FailedCheck, InvalidValue, NothingToCommit, Refused, WouldConflict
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


def questions(store, commit, **options):
    tip = store.lookup()
    with pytest.raises(WouldConflict) as refusal:
        store.revert(commit, author=ADA, **options)
    assert store.lookup() == tip
    return refusal.value.conflicts


def answers(store, commit, choice, **options):
    return {each.fingerprint: choice for each in questions(store, commit, **options)}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "versions"),
    [
        ("a.json", [b'{"seat": 1}', b'{"seat": 2}', b'{"seat": 3}']),
        ("a.txt", [b"tea\n", b"soup\n", b"rice\n"]),
        ("a.csv", [b"id,n\n7,1\n", b"id,n\n7,2\n", b"id,n\n7,3\n"]),
        ("a.bin", [b"\0a", b"\0b", b"\0c"]),
        ("a.txt", [b"tea\n", b"soup\n", None]),
    ],
)
def test_ours_is_the_old_version_and_theirs_the_later_one(path, versions) -> None:
    store = Repository.in_memory()
    _, mine, tip = (save(store, path, version, BOB) for version in versions)
    [conflict] = questions(store, mine)
    assert {side.name: side.author for side in conflict.sides} == {"ours": ADA, "theirs": BOB}
    with pytest.raises(NothingToCommit, match="with these choices"):
        store.revert(mine, choices={conflict.fingerprint: "theirs"}, author=ADA)
    revert = store.revert(mine, choices={conflict.fingerprint: "ours"}, author=ADA)
    assert (store.read_bytes(path), store.conflicts()) == (versions[0], [])
    assert revert.parents == (tip.id,)


def disputed_title(store):
    """Ada changes a title, pays, and deletes a day. Then Bob changes the title, and pays."""
    store.set_rules("*.json", {"/paid": "counter"}, author=ADA)
    save(store, "a.json", {"title": "A", "paid": 0, "days": ["Mon"]})
    mine = save(store, "a.json", {"title": "B", "paid": 50, "days": []})
    save(store, "a.json", {"title": "C", "paid": 70, "days": []}, BOB)
    return mine


@pytest.mark.slow
@pytest.mark.parametrize(
    ("part", "choice", "expected"),
    [
        ({}, "ours", {"title": "A", "paid": 20, "days": ["Mon"]}),
        ({}, "theirs", {"title": "C", "paid": 20, "days": ["Mon"]}),
        ({"paths": ["a.json"]}, Side("D"), {"title": "D", "paid": 20, "days": ["Mon"]}),
        ({"pointer": "/title"}, "ours", {"title": "A", "paid": 70, "days": []}),
    ],
)
def test_an_answered_undo_counts_once_and_can_be_redone(tmp_path, part, choice, expected) -> None:
    with Repository.init(tmp_path, bare=True) as store:
        mine = disputed_title(store)
        before = store.read_json("a.json")
        request = {"choices": answers(store, mine, choice, **part), "message": "undo", **part}
        undo = store.revert(mine, author=ADA, **request)
        assert (store.read_json("a.json"), store.conflicts()) == (expected, [])
        assert [each.message.splitlines()[0] for each in store.log()][:2] == ["undo", "edit"]
        with pytest.raises(NothingToCommit, match="already reverted"):
            store.revert(mine, author=ADA, **request)
        # A message may quote another revert, whose record must not count for this one.
        store.revert(undo, message=undo.message, author=ADA)
        assert store.read_json("a.json") == before
        again = store.revert(mine, author=ADA, **request | {"message": " "})
        assert again.message.startswith('Revert "')
        assert (store.read_json("a.json"), store.fsck()) == (expected, [])


@pytest.mark.slow
def test_an_answer_holds_only_while_the_conflict_is_the_same() -> None:
    store = Repository.in_memory()
    mine = disputed_title(store)
    choices = answers(store, mine, "ours")
    save(store, "a.json", {"title": "D", "paid": 70, "days": []}, BOB)
    assert [each.theirs for each in questions(store, mine, choices=choices)] == ["D"]
    save(store, "a.json", {"title": "B", "paid": 70, "days": []}, BOB)
    assert questions(store, mine, choices=choices) == ()
    save(store, "a.json", {"title": "C", "paid": 75, "days": []}, BOB)
    assert len(questions(store, mine, choices=choices | {"other": "ours"})) == 1
    with pytest.raises(InvalidValue, match="no side 'mine'"):
        store.revert(mine, choices=dict.fromkeys(choices, "mine"), author=ADA)
    store.revert(mine, choices=choices, author=ADA)
    assert store.read_json("a.json") == {"title": "A", "paid": 25, "days": ["Mon"]}


@pytest.mark.slow
def test_two_replicas_that_answer_the_same_undo_subtract_once() -> None:
    one, two = Repository.in_memory(), Repository.in_memory()
    mine = disputed_title(one)
    two.sync(one)
    for store in (one, two):
        store.revert(mine, choices=answers(store, mine, "ours"), author=ADA)
    assert not two.sync(one).conflicts
    assert two.read_json("a.json") == {"title": "A", "paid": 20, "days": ["Mon"]}


@pytest.mark.slow
def test_rules_and_checks_judge_the_answered_revert() -> None:
    store = Repository.in_memory()
    store.set_rules("a.json", {"": {"identity": "id", "unique": "seat"}}, author=ADA)
    _, mine = (save(store, "a.json", [{"id": "a", "seat": seat}]) for seat in (1, 2))
    tip = save(store, "a.json", [{"id": "a", "seat": 3}, {"id": "b", "seat": 1}], BOB)
    with pytest.raises(FailedCheck):
        store.revert(mine, choices=answers(store, mine, "ours"), author=ADA)
    choices, seen = answers(store, mine, Side(4)), []
    with pytest.raises(Refused, match="your check"):
        store.revert(mine, choices=choices, check=lambda _new: False, author=ADA)
    assert store.lookup() == tip
    assert [store.revert(mine, choices=choices, check=seen.append, author=ADA)] == seen
