"""`merge --abort` undoes the command that brought a conflict, and no other work."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from support.people import files_in
from support.terminals.terminal import Terminal


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"a": "base\n", "b": "base\n", "notes": "old\n"})
    return ann


@pytest.fixture
def bob(ann: Terminal, tmp_path: Path) -> Terminal:
    """A clone with an edit, which lacks Ann's change of the file `a`."""
    ann.run("clone", ".", "../bob")
    ann.commit("ann", {"a": "ann\n"})
    bob = Terminal(tmp_path / "bob")
    bob.write("notes", "new\n")
    return bob


def change(person: Terminal, path: str, content: str = "bob\n") -> None:
    person.write(path, content)
    person.run("commit", "-m", "change", path)


def state(person: Terminal) -> object:
    return person.run("rev-parse", "main").out, files_in(person.folder)


def conflict(person: Terminal, *command: str) -> None:
    assert person.run(*command, check=False).code == 1


def assert_refuses(person: Terminal) -> None:
    before = state(person)
    assert person.run("merge", "--abort", check=False).code == 5
    assert state(person) == before


@pytest.mark.parametrize("content", ["text\n", "\0binary"])
def test_an_aborted_pull_can_be_repeated(bob: Terminal, content: str) -> None:
    change(bob, "a", content)
    before = state(bob)
    conflict(bob, "pull")
    pulled = state(bob)
    assert "Undid operation" in bob.run("merge", "--abort").out
    assert state(bob) == before
    assert_refuses(bob)
    conflict(bob, "pull")
    assert state(bob) == pulled


@pytest.mark.slow
@pytest.mark.parametrize("resolution", ["bob\nann\n", "ann\n", "other\n"])
def test_a_resolution_by_hand_goes_and_redo_gives_it_back(bob: Terminal, resolution: str) -> None:
    change(bob, "a")
    before = state(bob)
    conflict(bob, "pull")
    bob.write("a", resolution)
    bob.run("merge", "--abort")
    assert state(bob) == before
    bob.run("redo")
    assert bob.read("a") == resolution


def test_an_edit_that_got_a_conflict_comes_back(bob: Terminal) -> None:
    bob.write("a", "bob\n")
    before = state(bob)
    conflict(bob, "pull")
    bob.run("merge", "--abort")
    assert state(bob) == before


@pytest.mark.slow
def test_later_syncs_and_resolutions_are_undone_too(ann: Terminal, bob: Terminal) -> None:
    change(bob, "a")
    change(bob, "b")
    before = state(bob)
    conflict(bob, "sync")
    change(ann, "b", "ann\n")
    conflict(bob, "sync")
    bob.run("resolve", "a", "b", "--theirs")
    assert bob.run("merge", "--abort").out.count("Undid") == 3
    assert state(bob) == before


@pytest.mark.slow
@pytest.mark.parametrize("command", ["restore notes", "mv b c", "commit -m more notes", "tag v1"])
def test_it_refuses_after_another_command(bob: Terminal, command: str) -> None:
    change(bob, "a")
    conflict(bob, "pull")
    bob.run(*command.split(), check=False)
    assert_refuses(bob)


def change_on_topic(person: Terminal, path: str) -> None:
    person.run("switch", "-c", "topic")
    change(person, path, "topic\n")
    person.run("switch", "main")


@pytest.mark.slow
def test_a_push_from_someone_else_is_never_undone(bob: Terminal) -> None:
    change_on_topic(bob, "b")
    change(bob, "b")
    bob.run("clone", ".", "../cy")
    conflict(bob, "merge", "topic")
    cy = bob.at(bob.folder.parent / "cy")
    cy.run("switch", "-c", "feature")
    change(cy, "a", "cy\n")
    cy.run("push", "origin", "feature")
    assert_refuses(bob)
    assert bob.run("cat", "feature:a").out == "cy\n"
    # The refusal points to `undo`, and Bob's next sync doesn't reach Cy.
    assert "only a sync with the replica that pushed it" in bob.run("undo").err


@pytest.mark.slow
def test_an_earlier_clean_merge_stays(bob: Terminal) -> None:
    change_on_topic(bob, "a")
    bob.run("merge", "--no-ff", "topic")
    before = state(bob)
    conflict(bob, "pull", "--no-stop-on-conflict")
    conflict(bob, "merge")
    bob.run("merge", "--abort")
    assert state(bob) == before


@pytest.mark.slow
def test_a_clean_merge_beside_an_old_conflict_stays(bob: Terminal) -> None:
    change_on_topic(bob, "b")
    change(bob, "a")
    conflict(bob, "pull", "--no-stop-on-conflict")
    conflict(bob, "merge", "topic")
    assert_refuses(bob)


@pytest.mark.slow
def test_nothing_is_undone_if_the_merge_is_shared(bob: Terminal) -> None:
    change_on_topic(bob, "b")
    change(bob, "b")
    conflict(bob, "merge", "topic")
    conflict(bob, "sync", "--no-stop-on-conflict")
    assert_refuses(bob)


@pytest.fixture
def before_merge(bob: Terminal) -> object:
    """Bob's state before he merged main into his private topic, with a conflict."""
    change_on_topic(bob, "b")
    change(bob, "b")
    bob.run("switch", "topic")
    before = state(bob)
    conflict(bob, "merge", "main")
    return before


@pytest.mark.slow
@pytest.mark.parametrize("command", ["push origin topic", "pull"])
def test_a_merge_is_aborted_after_a_sync(bob: Terminal, before_merge: object, command: str) -> None:
    conflict(bob, *command.split())
    assert "brings it back" not in bob.run("merge", "--abort").err
    assert state(bob) == before_merge


@pytest.mark.slow
@pytest.mark.usefixtures("before_merge")
def test_nothing_is_undone_if_a_push_has_sent_the_merge(bob: Terminal) -> None:
    bob.run("push", "origin", "topic", "--no-stop-on-conflict")
    assert_refuses(bob)


@pytest.mark.slow
def test_a_sync_that_only_wrote_markers_is_undone_too(bob: Terminal) -> None:
    change(bob, "a")
    before = state(bob)
    conflict(bob, "pull", "--no-stop-on-conflict")
    conflict(bob, "sync")
    assert "brings it back" in bob.run("merge", "--abort").err
    assert state(bob) == before


def test_a_later_edit_of_a_file_without_markers_is_saved_and_named(bob: Terminal) -> None:
    bob.write("a", "bob\n")
    conflict(bob, "pull")
    bob.write("a", bob.read("a") + "hours of work\n")
    [saved] = re.findall(r"pyvcs cat (\w+)", bob.run("merge", "--abort").err)
    assert "hours of work" in bob.run("cat", saved).out
