"""The side that a merge did not show stays in its conflict file until somebody answers."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import Refused


@pytest.fixture
def repository(tmp_path: Path) -> Iterator[Repository]:
    with Repository.init(tmp_path) as repository:
        repository.config.set("user.name", "Ann")
        repository.config.set("user.email", "ann@example.org")
        yield repository


def save(repository: Repository, folder: Path, drink: str) -> None:
    (folder / "menu.json").write_text(json.dumps({"drink": drink}))
    repository.commit(drink)


def diverge(repository: Repository, folder: Path, **drinks: str) -> None:
    """Give each branch its own drink, and stay on the last one."""
    save(repository, folder, "milk")
    for branch, drink in drinks.items():
        repository.switch(branch, create=True, start="main")
        save(repository, folder, drink)


@pytest.mark.parametrize(("own", "picked"), [("tea", "soup"), ("soup", "tea")])
def test_a_cherry_pick_in_conflict_does_not_replace_your_value(
    repository: Repository, tmp_path: Path, own: str, picked: str
) -> None:
    diverge(repository, tmp_path, first=picked, second="juice", work=own)
    repository.cherry_pick("first")
    repository.merge("second")
    [conflict] = repository.conflicts()
    assert sorted(conflict.place.contents) == [b'"juice"', b'"soup"', b'"tea"']


def test_one_undo_takes_back_a_commit_that_moved_a_conflict_file(
    repository: Repository, tmp_path: Path
) -> None:
    diverge(repository, tmp_path, first="tea", work="soup")
    repository.merge("first")
    merged = repository.tip()
    (tmp_path / "menu.json").rename(tmp_path / "card.json")
    repository.commit("rename")

    repository.undo()
    assert repository.tip() == merged
    assert {path.name for path in tmp_path.glob("*.json*")} == {"card.json", "menu.json.conflict"}
    repository.redo()
    assert {path.name for path in tmp_path.glob("*.json*")} == {"card.json", "card.json.conflict"}


def test_a_refused_amend_moves_no_conflict_file(repository: Repository, tmp_path: Path) -> None:
    diverge(repository, tmp_path, first="tea", work="soup")
    repository.merge("first")
    (tmp_path / "menu.json").rename(tmp_path / "card.json")
    with pytest.raises(Refused, match="canonical merge"):
        repository.commit("rename", amend=True)
    assert (tmp_path / "menu.json.conflict").exists()


def test_stash_refuses_markers_without_their_conflict_file(
    repository: Repository, tmp_path: Path
) -> None:
    diverge(repository, tmp_path, first="tea", work="soup")
    repository.merge("first", markers=True)
    (tmp_path / "menu.json.conflict").unlink()
    with pytest.raises(Refused, match="markers"):
        repository.stash()
