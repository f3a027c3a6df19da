"""The suggestion for a changelog is for the whole file, and is accepted whole or not at all."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.merge import merge_file, suggest
from support.terminals.terminal import Terminal

NAME = "CHANGELOG.md"
LOG = "# Changelog\n\n## Unreleased\n\n{}## 1.0.0 - 2020-01-01\n\n### Added\n- first\n"
RELEASE = "## 1.1.0 - 2020-02-01\n\n### Changed\n- ann changed\n\n### Fixed\n- ann fixed\n\n"
FIX = "### Fixed\n- bob fixed\n\n"
BASE, OURS, THEIRS, BOTH = map(LOG.format, ("", RELEASE, FIX, FIX + RELEASE))


def diverged(folder: Path, base: str, ours: list[str], theirs: list[str]) -> Terminal:
    """Return a repository with a commit for each version: ours on main, and theirs on topic."""
    terminal = Terminal.init(folder)
    terminal.commit("base", {NAME: base})
    terminal.run("switch", "-c", "topic")
    for version in theirs:
        terminal.commit("theirs", {NAME: version})
    terminal.run("switch", "main")
    for version in ours:
        terminal.commit("ours", {NAME: version})
    return terminal


@pytest.mark.parametrize("command", ["merge", "rebase", "cherry-pick"])
def test_it_is_accepted_whole_and_keeps_later_edits(tmp_path: Path, command: str) -> None:
    terminal = diverged(tmp_path, BASE, [OURS], [THEIRS])
    terminal.run(command, "topic", check=False)
    terminal.write(NAME, terminal.read(NAME).replace("first", "First"))
    marked = terminal.read(NAME)
    first, _ = json.loads(terminal.run("conflicts", "--json", check=False).out)
    done = terminal.run("resolve", "--suggested", "--id", first["id"], check=False)
    assert "its suggestion is for the whole file" in done.out
    assert terminal.read(NAME) == marked
    terminal.run("resolve", "--suggested")
    assert terminal.read(NAME) == BOTH.replace("first", "First")


def test_it_is_gone_once_a_conflict_is_resolved(tmp_path: Path) -> None:
    terminal = diverged(tmp_path, BASE, [OURS], [THEIRS])
    terminal.run("merge", "topic", check=False)
    _, second = json.loads(terminal.run("conflicts", "--json", check=False).out)
    terminal.run("resolve", "--both", "--id", second["id"])
    before = terminal.read(NAME)
    assert terminal.run("resolve", "--suggested", check=False).code == 1
    assert terminal.read(NAME) == before


@pytest.mark.parametrize("is_released_later", [False, True])
def test_a_new_entry_stays_out_of_a_new_release(tmp_path: Path, is_released_later: bool) -> None:
    heading = "## 1.1.0 - 2020-02-01\n\n"
    base, ann, bob = (LOG.format(f"- old\n{entry}\n") for entry in ("", "- ann\n", "- bob\n"))
    released = ann.replace("- old", heading + "- old")
    terminal = diverged(tmp_path, base, [ann, released] if is_released_later else [released], [bob])
    terminal.run("merge", "topic", check=False)
    terminal.run("resolve", "--suggested")
    assert terminal.read(NAME) == released.replace(heading, "- bob\n\n" + heading)


def test_a_pick_brings_only_its_own_entry(tmp_path: Path) -> None:
    base, ours, earlier, picked, both = (
        LOG.format(f"- old\n{entries}\n")
        for entries in ("", "- ann\n", "", "- bob\n", "- ann\n- bob\n")
    )
    theirs = [version.replace("first", "First") for version in (earlier, picked)]
    terminal = diverged(tmp_path, base, [ours], theirs)
    terminal.run("cherry-pick", "topic", check=False)
    terminal.run("resolve", "--suggested")
    assert terminal.read(NAME) == both


def test_programs_do_not_get_it_because_they_resolve_one_conflict_at_a_time() -> None:
    base, ours, theirs = (version.encode() for version in (BASE, OURS, THEIRS))
    merged = merge_file(NAME, base=base, ours=ours, theirs=theirs)
    assert [*map(suggest, merged.conflicts)] == [None, None]
    repository = Repository.in_memory()
    first = repository.save({NAME: base}, "base").ours
    repository.save({NAME: ours}, "ours")
    repository.save({NAME: theirs}, "theirs", onto=first)
    assert [*map(suggest, repository.conflicts())] == [None, None]
