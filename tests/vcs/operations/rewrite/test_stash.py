"""Stashes: uncommitted changes go aside, and come back as they were."""

from __future__ import annotations

from pathlib import Path

import pytest
from people import Files, commit, files_in, merged_branches, new_repository, write

from pyvcs import Repository
from pyvcs.errors import NotFound, NothingToCommit, WouldOverwrite

LINES = "1\n2\n3\n4\n5\n6\n7\n"


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    made = new_repository(tmp_path)
    commit(made, {"a": LINES, "gone": "1\n", "file": "1\n", ".gitignore": "*.log\n"})
    return made


def test_every_kind_of_change_goes_and_comes_back(repository: Repository, tmp_path: Path) -> None:
    write(tmp_path, {"x.log": "ignored\n"})
    clean, tip = files_in(tmp_path), repository.tip()
    write(tmp_path, {"a": "edit\n", "gone": None, "file": None, "file/below": "1\n", "d/new": ""})
    (tmp_path / "link").symlink_to("a")
    edited = files_in(tmp_path)
    stash = repository.stash("half")
    assert (files_in(tmp_path), repository.stashes()) == (clean, [stash])
    with pytest.raises(NothingToCommit):
        repository.stash()
    assert repository.pop_stash().conflicts == ()
    assert (files_in(tmp_path), repository.stashes(), repository.tip()) == (edited, [], tip)
    repository.undo()
    assert (files_in(tmp_path), repository.stashes()) == (clean, [stash])
    repository.undo()
    assert (files_in(tmp_path), repository.stashes()) == (edited, [])


def test_pop_merges_with_commits_and_edits(repository: Repository, tmp_path: Path) -> None:
    write(tmp_path, {"a": LINES.replace("1", "stashed")})
    repository.stash()
    commit(repository, {"a": LINES.replace("4", "committed")})
    write(tmp_path, {"a": LINES.replace("4", "committed").replace("1", "in the way")})
    with pytest.raises(WouldOverwrite):
        repository.pop_stash()
    write(tmp_path, {"a": LINES.replace("4", "committed").replace("7", "edited")})
    repository.pop_stash()
    assert (tmp_path / "a").read_text() == "stashed\n2\n3\ncommitted\n5\n6\nedited\n"


def test_a_conflict_commits_nothing(repository: Repository, tmp_path: Path) -> None:
    write(tmp_path, {"a": "stashed\n"})
    stash = repository.stash()
    before = commit(repository, {"a": "committed\n"})
    assert len(repository.pop_stash().conflicts) == 1
    assert (repository.tip(), repository.stashes()) == (before, [])
    assert "stashed" in (tmp_path / "a").read_text()
    repository.undo()
    assert (repository.tip(), repository.stashes()) == (before, [stash])


def test_answers_and_open_conflicts_come_back_uncommitted(tmp_path: Path) -> None:
    sides: list[Files] = [
        {"a.json": f'{{"v": {n}}}', "b.json": f'[{{"id": "x", "v": {n}}}]'} for n in "123"
    ]
    repository = merged_branches(tmp_path, *sides)
    repository.resolve_conflicts("a.json", take="ours")
    write(tmp_path, {"b.json": '[{"id": "new"}, ' + (tmp_path / "b.json").read_text()[1:]})
    head, files = repository.head(), files_in(tmp_path)
    repository.stash()
    assert len(repository.status().conflicts) == 2
    assert repository.pop_stash().conflicts == ()
    assert (repository.head().commit, files_in(tmp_path)) == (head.commit, files)
    assert [each.path for each in repository.status().conflicts] == [b"b.json"]


def test_the_newest_goes_first_and_others_by_name(repository: Repository, tmp_path: Path) -> None:
    for number in range(1, 11):
        write(tmp_path, {"a": f"{number}\n"})
        repository.stash()
    assert repository.drop_stash().name == "stash/10"
    repository.pop_stash("stash/2")
    assert (tmp_path / "a").read_text() == "2\n"
    with pytest.raises(NotFound):
        repository.drop_stash("main")


def test_a_stash_with_commits_on_top_is_a_branch(repository: Repository, tmp_path: Path) -> None:
    """Popping it would apply only the last commit, and delete the others."""
    write(tmp_path, {"a": "1\n"})
    repository.switch(repository.stash().name)
    commit(repository, {"b": "1\n"})
    repository.switch("main")
    with pytest.raises(NotFound):
        repository.pop_stash()


def test_stays_here_even_if_new_branches_are_shared(tmp_path: Path) -> None:
    repository = new_repository(tmp_path / "here")
    commit(repository, {"a": "1\n"})
    repository.config.set("branch.share", "true")
    write(tmp_path / "here", {"a": "secret\n"})
    repository.stash()
    assert Repository.clone(tmp_path / "here", tmp_path / "there").branches() == ["main"]
