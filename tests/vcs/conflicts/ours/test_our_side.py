"""Ours is the side that your file had, also if one side was written on top of the other."""

import json
import os
from itertools import permutations
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.conflicts.ours.our_side import our_sides
from pyvcs.operations.branch import switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.merge.branches import merge
from pyvcs.operations.resolve.in_worktree import resolve
from pyvcs.operations.rewrite.cherry_pick import cherry_pick, revert
from pyvcs.operations.rewrite.rebase import rebase
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import SyncPolicy, sync
from support.people import commit, files_in, merged_branches, new_repository, root_of
from support.terminals.terminal import Terminal


def document(value: str) -> str:
    return json.dumps({"v": value}) + "\n"


def take_ours(replica: Replica, path: str) -> str:
    """Resolve a file with our side, and return its text."""
    resolve(replica, path.encode(), take="ours")
    return files_in(root_of(replica))[path].decode()


@pytest.mark.slow
@pytest.mark.parametrize("by_program", [False, True])
def test_ours_is_our_resolution_if_two_resolutions_conflict(
    tmp_path: Path, by_program: bool
) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.json": document("base")})
    bob = clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / "bob"))
    people = {"ann": ann, "bob": bob}
    for name, replica in people.items():
        commit(replica, {"c.json": document(name)})
    sync(ann, bob)
    sync(bob, ann)

    for name, replica in people.items():
        if by_program:  # This leaves the working tree at the first conflict.
            repository = Repository.open(tmp_path / name)
            [conflict] = repository.conflicts()
            repository.resolve(conflict, value=name)
        else:
            take_ours(replica, "c.json")
            commit(replica, {})
    sync(ann, bob)
    sync(bob, ann)

    for name, replica in people.items():
        ours = take_ours(replica, "c.json")
        is_refused = by_program and bool(open_conflicts(replica))  # The file never had the value.
        assert is_refused or ours == document(name)


@pytest.mark.slow
@pytest.mark.parametrize("path", ["c.json", "c.txt"])
def test_a_pick_from_a_branch_that_is_ahead_is_theirs(tmp_path: Path, path: str) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {path: document("main")})
    switch(replica, "topic", create=True)
    commit(replica, {path: document("skipped")})
    commit(replica, {path: document("picked")})
    switch(replica, "main")
    cherry_pick(replica, "topic")
    assert take_ours(replica, path) == document("main")


@pytest.mark.slow
@pytest.mark.parametrize("message", [None, "merged"])
def test_a_merged_branch_is_theirs_if_our_files_were_behind(
    tmp_path: Path, message: str | None
) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.txt": "base\n"})
    switch(ann, "topic", create=True)
    commit(ann, {"c.txt": "topic\n"})
    switch(ann, "main")
    commit(ann, {"c.txt": "main\n"})
    bob = clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / "bob"))
    commit(bob, {"unrelated.txt": "bob\n"})
    sync(bob, ann, SyncPolicy(pull=False))
    assert "unrelated.txt" not in files_in(root_of(ann))

    merge(ann, "topic", message=message)
    assert take_ours(ann, "c.txt") == "main\n"


@pytest.mark.slow
@pytest.mark.parametrize(("ours", "theirs"), [("a\0", "b\0"), ("b\0", "a\0")])
def test_a_binary_file_that_was_pushed_to_our_branch_is_ours_in_a_merge(
    tmp_path: Path, ours: str, theirs: str
) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.bin": "base\0"})
    bob = clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / "bob"))
    switch(ann, "topic", create=True)
    commit(ann, {"c.bin": theirs})
    switch(ann, "main")
    commit(bob, {"c.bin": ours})
    sync(bob, ann, SyncPolicy(pull=False))

    merge(ann, "topic")
    assert take_ours(ann, "c.bin") == ours


@pytest.mark.slow
@pytest.mark.parametrize(("ours", "theirs"), [("a", "b"), ("b", "a")])
def test_our_rebased_value_stays_ours_if_its_rival_is_reverted(
    tmp_path: Path, ours: str, theirs: str
) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"c.json": document("base")})
    switch(replica, "topic", create=True)
    commit(replica, {"c.json": document(theirs)})
    switch(replica, "main")
    commit(replica, {"c.json": document(ours)})
    rebase(replica, "topic")
    take_ours(replica, "c.json")
    commit_worktree(replica, "", finish=True)

    revert(replica, "topic")
    assert take_ours(replica, "c.json") == document(ours)


@pytest.mark.slow
@pytest.mark.parametrize("order", list(permutations(["bob", "cy", "dan"])))
def test_an_unrelated_commit_that_we_had_does_not_make_a_side_ours(
    tmp_path: Path, order: tuple[str, ...]
) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.txt": "base\n"})
    people = {
        name: clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / name)) for name in order
    }
    commit(ann, {"c.txt": "ann\n"})
    sync(people["bob"], ann, SyncPolicy(push=False))
    paths = {"bob": "bob.txt", "cy": "cy.txt", "dan": "c.txt"}
    for name in order:
        commit(people[name], {paths[name]: f"{name}\n"})
    sync(ann, people["cy"], SyncPolicy(push=False))
    sync(people["dan"], people["bob"], SyncPolicy(push=False))

    sync(ann, people["dan"], SyncPolicy(push=False))
    assert take_ours(ann, "c.txt") == "ann\n"


@pytest.mark.slow
def test_a_pick_that_changes_a_file_which_we_never_had_is_theirs(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    commit(replica, {"keep": "x"})
    switch(replica, "topic", create=True)
    commit(replica, {"new": "skipped\n"})
    commit(replica, {"new": "picked\n"})
    switch(replica, "main")
    cherry_pick(replica, "topic")
    resolve(replica, take="ours")
    assert files_in(tmp_path) == {"keep": b"x"}


@pytest.mark.slow
def test_damaged_notes_leave_a_conflict_open(tmp_path: Path) -> None:
    replica = merged_branches(tmp_path, {"f": "0\n"}, {"f": "1\n"}, {"f": "2\n"})
    (tmp_path / ".pyvcs" / "conflict-notes").write_text('{"format": 1, "sides": [1]}')
    assert not resolve(replica, take="ours").done
    assert not resolve(replica, take="theirs").done


@pytest.mark.slow
@pytest.mark.parametrize("path", ["c.bin", "c.txt", "c.json"])
@pytest.mark.parametrize(("ours", "theirs"), [("a", "z"), ("z", "a")])
def test_theirs_replaces_all_our_rebased_versions(
    tmp_path: Path, path: str, ours: str, theirs: str
) -> None:
    def version(value: str) -> str:
        return f"\0{value}" if path == "c.bin" else document(value)

    replica = new_repository(tmp_path)
    commit(replica, {path: version("base")})
    switch(replica, "topic", create=True)
    commit(replica, {path: version(theirs)})
    switch(replica, "main")
    for value in ("first", "second", "third", ours):
        commit(replica, {path: version(value)})
    rebase(replica, "topic")
    while replica.refs.merging is not None:
        assert not resolve(replica, take="theirs").left
        Terminal(tmp_path).run("rebase", "--continue", check=False)
    assert files_in(tmp_path) == {path: version(theirs).encode()}


@pytest.mark.slow
def test_our_hidden_side_stays_ours_if_colleagues_overwrite_the_shown_one(tmp_path: Path) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.json": document("base")})
    bob, cy = (clone(tmp_path / "ann", tmp_path / name) for name in ("bob", "cy"))
    commit(ann, {"c.json": document("ann")})
    commit(bob, {"c.json": document("bob")})
    sync(ann, bob, SyncPolicy(push=False))
    for colleague in (bob, cy):
        sync(colleague, ann, SyncPolicy(push=False))
    for colleague, value in ((bob, "bob again"), (cy, "cy")):
        commit(colleague, {"c.json": document(value)})
        sync(ann, colleague, SyncPolicy(push=False))
    assert take_ours(ann, "c.json") == document("ann")


@pytest.mark.slow
@pytest.mark.parametrize("ours", [[1, "ann", 2], [1, 2]])
def test_our_hidden_item_is_ours_among_other_edits(tmp_path: Path, ours: list[object]) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"c.json": json.dumps({"v": [1, "base", 2]})})
    bob = clone(tmp_path / "ann", tmp_path / "bob")
    commit(bob, {"c.json": json.dumps({"v": [1, "bob", 2]})})
    commit(ann, {"c.json": json.dumps({"v": ours})})
    commit(ann, {"c.json": json.dumps({"v": ours, "other": 1})})
    sync(ann, bob, SyncPolicy(push=False))
    assert json.loads(take_ours(ann, "c.json")) == {"v": ours, "other": 1}


@pytest.mark.slow
@pytest.mark.parametrize("path", ["c.json", "c.txt"])
@pytest.mark.parametrize(("ours", "theirs"), list(permutations(["apple", "pear"])))
def test_ours_is_known_after_a_switch_catches_up_with_the_current_branch(
    tmp_path: Path, path: str, ours: str, theirs: str
) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {path: document("base")})
    bob = clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / "bob"))
    commit(ann, {path: document(ours)})
    commit(bob, {path: document(theirs)})
    sync(bob, ann, SyncPolicy(pull=False))

    switch(ann, "main")
    assert take_ours(ann, path) == document(ours)
    assert not open_conflicts(ann)


@pytest.mark.slow
@pytest.mark.parametrize("new_lines", [0, 30])
def test_ours_is_known_in_a_file_that_others_moved(tmp_path: Path, new_lines: int) -> None:
    ann = new_repository(tmp_path / "ann")
    commit(ann, {"menu.txt": "tea\nsoup\ncake\n"})
    bob = clone(os.fspath(tmp_path / "ann"), os.fspath(tmp_path / "bob"))
    commit(ann, {"menu.txt": "coffee\nsoup\ncake\n"})
    (root_of(bob) / "menu.txt").rename(root_of(bob) / "card.txt")
    commit(bob, {})
    added = "".join(f"dish {number}\n" for number in range(new_lines))
    commit(bob, {"card.txt": f"water\nsoup\ncake\n{added}"})
    sync(ann, bob, SyncPolicy(push=False))

    assert our_sides(ann, open_conflicts(ann)) != [None]
    assert take_ours(ann, "card.txt") == f"coffee\nsoup\ncake\n{added}"
