"""A program erases content, and accepts the requests of others."""

from __future__ import annotations

import asyncio
import re
from contextlib import closing
from pathlib import Path

import pytest

from pyvcs import Erased, Repository
from pyvcs.errors import ContentAbsent, NotFound, Refused, Usage
from support.people import ADA
from support.terminals.terminal import Terminal


@pytest.fixture
def store(tmp_path: Path) -> Repository:
    """Return a store without a user.name, in which Ann was removed and Ben has moved."""
    store = Repository.init(tmp_path / "store", bare=True)
    people = {"people/ann.json": {"phone": 1}, "people/ben.json": {"phone": 2}}
    store.save({**people, "a": b"a"}, "add", author=ADA)
    store.create_tag("old")
    store.save({"people/ann.json": None, "people/ben.json": {"phone": 3}}, "edit", author=ADA)
    return store


@pytest.fixture
def tablet(store: Repository, tmp_path: Path) -> Repository:
    """Return a bare replica for which a request to erase Ann is waiting at the store."""
    tablet = Repository.clone(tmp_path / "store", tmp_path / "tablet", bare=True)
    store.erase("people/ann.json", author=ADA)
    return tablet


def test_old_versions_of_a_folder_go_and_current_ones_stay(store: Repository) -> None:
    erased = store.erase("people", author=ADA)
    assert erased.versions == {"people/ann.json": 1, "people/ben.json": 1}
    assert erased.kept == {"people/ben.json": 1}
    with pytest.raises(ContentAbsent):
        store.read_json("people/ann.json", at="old")
    assert store.read_json("people/ben.json") == {"phone": 3}
    assert store.fsck() == []


@pytest.mark.parametrize(
    ("path", "error"), [("", Usage), (".", Usage), ("a", Refused), ("typo", NotFound)]
)
def test_a_wrong_path_erases_nothing(store: Repository, path: str, error: type[Exception]) -> None:
    with pytest.raises(error):
        store.erase(path, author=ADA)
    assert store.read_json("people/ann.json", at="old") == {"phone": 1}


def test_a_request_waits_until_the_check_accepts_it(tablet: Repository) -> None:
    assert tablet.accept_erasures() == Erased({}, {}, (), ())
    tablet.sync()
    with pytest.raises(Refused, match="nothing was erased"):
        tablet.accept_erasures(check=lambda _: False)
    assert tablet.read_json("people/ann.json", at="old") == {"phone": 1}
    plans: list[Erased] = []
    with closing(asyncio.sleep(0, False)) as answer, pytest.raises(TypeError, match="async"):
        tablet.accept_erasures(check=lambda _: answer)
    erased = tablet.accept_erasures(check=plans.append)
    assert plans == [erased]
    assert erased.versions == {"people/ann.json": 1}
    assert [request.author for request in erased.requests] == [ADA]
    with pytest.raises(ContentAbsent):
        tablet.read_json("people/ann.json", at="old")
    assert tablet.sync().warnings == ()


def test_the_warning_about_a_request_names_a_command_that_works_in_a_bare_repository(
    tablet: Repository, tmp_path: Path
) -> None:
    [warning] = tablet.sync().warnings
    tablet.close()
    [command] = re.findall("`pyvcs (.*?)`", warning)
    done = Terminal(tmp_path / "tablet").run(*command.split(), stdin="y\n")
    assert "Ada asks to erase 1 version of" in done.out
    assert "Erased 1 version" in done.out
