"""Markers show an edit that was made after the merge, and say so."""

import os
from pathlib import Path
from typing import NamedTuple

import pytest

from pyvcs.conflicts.open_conflicts import open_conflicts
from pyvcs.operations.resolve.in_worktree import edit_conflicts, resolve
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.people import ADA, Files, commit, files_in, new_repository, root_of, write


class Menu(NamedTuple):
    """A file with one fruit, which stands in place of the `@`."""

    path: str
    template: str

    def having(self, fruit: str) -> Files:
        return {self.path: self.template.replace("@", fruit)}

    def text_in(self, replica: Replica) -> dict[str, str]:
        return {self.path: files_in(root_of(replica))[self.path].decode()}

    def labels_in(self, replica: Replica) -> list[str]:
        """Return the labels of the upper and the lower side, without the id of the conflict."""
        lines = self.text_in(replica)[self.path].splitlines()
        markers = [line for line in lines if line.startswith(("<<<<<<<", ">>>>>>>"))]
        return [line[8:].partition(" [conflict")[0] for line in markers]


TEXT = Menu("menu.txt", "top\n@\nend\n")
in_each_format = pytest.mark.parametrize(
    "menu", [TEXT, Menu("menu.json", '{\n"fruit": "@"\n}\n')], ids=["text", "value"]
)


class Synced(NamedTuple):
    """Two replicas with one conflict: its file shows the fruit of the first one."""

    shown: Replica
    hidden: Replica
    shown_fruit: str
    hidden_fruit: str


def synced(folder: Path, menu: Menu) -> Synced:
    ann = new_repository(folder / "ann")
    commit(ann, menu.having("fig"))
    bob = clone(os.fspath(folder / "ann"), os.fspath(folder / "bob"))
    commit(ann, menu.having("apple"))
    commit(bob, menu.having("pear"))
    sync(bob, ann)
    sync(ann, bob)
    if menu.text_in(ann) == menu.having("apple"):
        return Synced(ann, bob, "apple", "pear")
    return Synced(bob, ann, "pear", "apple")


@pytest.mark.slow
@in_each_format
@pytest.mark.parametrize("is_committed", [True, False])
def test_you_can_take_an_edit_that_markers_call_ours(
    tmp_path: Path, menu: Menu, is_committed: bool
) -> None:
    replica = synced(tmp_path, menu).shown
    write(root_of(replica), menu.having("melon"))
    if is_committed:
        commit(replica, {})
    edit_conflicts(replica)
    upper, lower = menu.labels_in(replica)
    assert upper == "ours: edited since"
    assert lower.startswith(f"theirs: {ADA.name}")

    assert not resolve(replica, take="ours").left
    assert menu.text_in(replica) == menu.having("melon")
    assert not open_conflicts(replica)


@pytest.mark.slow
def test_ours_is_your_edit_even_if_it_includes_their_line(tmp_path: Path) -> None:
    replica = synced(tmp_path, TEXT).shown
    commit(replica, TEXT.having("apple\npear"))
    edit_conflicts(replica)
    assert not resolve(replica, take="ours").left
    assert TEXT.text_in(replica) == TEXT.having("apple\npear")


@pytest.mark.slow
@in_each_format
def test_you_can_edit_our_side_between_its_markers(tmp_path: Path, menu: Menu) -> None:
    replica, _, fruit, _ = synced(tmp_path, menu)
    edit_conflicts(replica)
    write(root_of(replica), {menu.path: menu.text_in(replica)[menu.path].replace(fruit, "melon")})
    assert not resolve(replica, take="ours").left
    assert menu.text_in(replica) == menu.having("melon")


@pytest.mark.slow
@in_each_format
def test_an_edit_in_place_of_their_side_has_no_name_and_is_never_overwritten(
    tmp_path: Path, menu: Menu
) -> None:
    replica = synced(tmp_path, menu).hidden
    commit(replica, menu.having("melon"))
    edit_conflicts(replica)
    upper, lower = menu.labels_in(replica)
    assert upper.startswith(f"ours: {ADA.name}")
    assert lower == "edited since"

    marked = menu.text_in(replica)
    assert resolve(replica, take="ours").left
    assert menu.text_in(replica) == marked


@pytest.mark.slow
def test_ours_is_restored_if_an_old_buffer_has_put_their_side_in_its_place(tmp_path: Path) -> None:
    replica, _, our_fruit, their_fruit = synced(tmp_path, TEXT)
    commit(replica, TEXT.having(their_fruit))
    edit_conflicts(replica)
    assert not resolve(replica, take="ours").left
    assert TEXT.text_in(replica) == TEXT.having(our_fruit)


@pytest.mark.slow
@in_each_format
def test_an_edit_elsewhere_leaves_the_names_of_both_writers(tmp_path: Path, menu: Menu) -> None:
    replica = synced(tmp_path, menu).hidden
    commit(replica, {menu.path: menu.text_in(replica)[menu.path] + "\n"})
    edit_conflicts(replica)
    assert [ADA.name in label for label in menu.labels_in(replica)] == [True, True]
