"""If the first `watch` in a clone names another address, its origin gets nothing unasked."""

import re
from pathlib import Path

import pytest

from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def author(tmp_path: Path) -> Terminal:
    author = Terminal.init(tmp_path / "author")
    author.commit("start", {"README": "Write here.\n"})
    author.run("init", "--bare", "../source")
    author.run("init", "--bare", "../mine")
    author.run("remote", "add", "origin", "../source")
    author.run("sync")
    return author


@pytest.fixture
def ann(author: Terminal) -> Terminal:
    author.run("clone", "../source", "../ann")
    return author.at(author.folder.parent / "ann")


def watch(here: Terminal, *arguments: str) -> Done:
    return here.run("watch", "--once", "--every", "0.01", *arguments)


def receivers_of_a_new_note(here: Terminal) -> set[str]:
    here.write("diary", "rain\n")
    watch(here)
    return {
        name
        for name in ("source", "mine")
        if "diary" in here.run("-C", f"../{name}", "log", "--name-only", "main").out
    }


def test_later_watchers_sync_only_with_the_address_that_you_named(ann: Terminal) -> None:
    """Law: If your first `watch` in a clone names other addresses, no later watcher and no plain
    `sync` sends to its origin until you ask for that.
    """
    assert "Not syncing with origin" in watch(ann, "../mine").err
    assert receivers_of_a_new_note(ann) == {"mine"}
    assert watch(ann).err == ""


def test_a_watcher_that_only_pulled_has_chosen_no_receiver(ann: Terminal) -> None:
    watch(ann, "--pull")
    ann.run("config", "sync.push", "true")
    watch(ann, "../mine")
    assert receivers_of_a_new_note(ann) == {"mine"}


def test_a_watcher_that_makes_no_commits_chooses_too(ann: Terminal) -> None:
    ann.run("remote", "add", "mine", "../mine")
    watch(ann, "--no-commit", "mine")
    assert receivers_of_a_new_note(ann) == {"mine"}


def test_a_plain_sync_refuses_but_you_still_get_updates(ann: Terminal, author: Terminal) -> None:
    watch(ann, "../mine")
    receivers_of_a_new_note(ann)
    assert "nothing was sent to origin" in ann.run("sync", check=False).err
    author.commit("more", {"README": "Write more.\n"})
    author.run("sync")
    ann.run("pull")
    assert ann.read("README") == "Write more.\n"
    assert "diary" not in author.run("log", "--name-only").out


def test_a_push_goes_to_origin_only_if_you_name_it(ann: Terminal) -> None:
    watch(ann, "../mine")
    receivers_of_a_new_note(ann)
    assert "nothing was sent to origin" in ann.run("push", check=False).err
    assert receivers_of_a_new_note(ann) == {"mine"}
    ann.run("push", "origin")
    assert receivers_of_a_new_note(ann) == {"source", "mine"}


@pytest.mark.parametrize("command", ["sync", "push"])
def test_no_hint_leads_to_origin(ann: Terminal, command: str) -> None:
    watch(ann, "../mine")
    ann.commit("diary", {"diary": "rain\n"})
    refusal = ann.run(command, check=False).err
    assert "source" in refusal
    assert re.findall("`(.*?)`", refusal) == [f"pyvcs {command} remote2"]
    ann.run(command, "remote2")
    ann.run("switch", "-c", "topic")
    said = ann.run("status").out
    ann.run("switch", "main")
    said += ann.run("status").out
    assert "Ahead of origin" not in said
    assert "Not syncing with origin" in said
    for hint in re.findall("`(pyvcs (?:push|sync).*?)`", said):
        assert ann.type_line(hint).code == 0
    assert "diary" not in ann.run("-C", "../source", "log", "--all", "--name-only").out


@pytest.mark.parametrize("wish", ["config remote.origin.watch true", "watch --once origin"])
def test_you_can_ask_for_origin_again(ann: Terminal, wish: str) -> None:
    watch(ann, "../mine")
    ann.run(*wish.split())
    assert receivers_of_a_new_note(ann) == {"source", "mine"}
    ann.run("sync")
    ann.run("push")


@pytest.mark.parametrize("first", [[], ["origin"], ["../source"]])
def test_a_backup_that_you_add_later_replaces_nothing(ann: Terminal, first: list[str]) -> None:
    watch(ann, *first)
    watch(ann, "../mine")
    assert receivers_of_a_new_note(ann) == {"source", "mine"}


def test_a_mistyped_path_changes_nothing(ann: Terminal) -> None:
    ann.run("watch", "--once", "--no-commit", "../suorce", check=False)
    ann.write("diary", "rain\n")
    watch(ann)
    assert ann.run("-C", "../source", "cat", "main:diary").out == "rain\n"


def test_a_project_that_began_here_keeps_its_origin(author: Terminal) -> None:
    watch(author, "../mine")
    assert receivers_of_a_new_note(author) == {"source", "mine"}


def test_a_setting_of_your_own_stops_no_sync_by_hand(ann: Terminal) -> None:
    ann.run("config", "remote.origin.watch", "false")
    watch(ann, "../mine")
    ann.run("sync")
