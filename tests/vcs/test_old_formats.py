"""Repositories of every released format keep opening: a stored one is read, checked and used."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from house import ROOT
from people import ADA

from pyvcs.operations.fsck import check
from pyvcs.repository import Repository

STORED = sorted((ROOT / "fixtures" / "repositories").iterdir())
TIP = "e2c275580b6f5c2125460864eb88804938fc07243cdd53242fe1d7b98b660acd"


@pytest.fixture(params=STORED, ids=lambda path: path.name)
def repository(request: pytest.FixtureRequest, tmp_path: Path) -> Repository:
    shutil.copytree(request.param, tmp_path / "copy")
    return Repository.open(str(tmp_path / "copy"))


def test_is_whole_and_keeps_the_tip_that_an_older_engine_merged(repository: Repository) -> None:
    assert check(repository._replica).problems == ()
    assert str(repository.tip()) == TIP


def test_says_what_was_put_into_it(repository: Repository) -> None:
    subjects = [entry.commit.subject for entry in repository.log("main")]
    lines = [f"line {number}" for number in range(5, -1, -1)]
    assert subjects == ["Merge of concurrent heads", "there", "here", *lines, "first"]
    assert repository._replica.refs.live_branches() == ["main", "topic"]
    assert list(repository._replica.refs.tags) == ["v1"]
    assert repository.read("main", "notes.txt") == b"ONE\ntwo\nTHREE\n"
    assert json.loads(repository.read("main", "data.json")) == {"v": 3, "w": 5}
    assert len(repository.read("main", "big.txt")) == 793_000
    assert repository.read("v1", "long.txt").count(b"edit") == 6
    [oid] = repository._replica.store.commit(repository.resolve("main")).conflicts
    assert repository._replica.store.conflict(oid).pointer == "/v"


def test_has_blocks_of_every_encoding(repository: Repository) -> None:
    packs = repository._replica.store.packs.values()
    places = [(pack, place) for pack in packs for _, place in pack.index.items()]
    assert {pack.stored(place.block).encoding for pack, place in places} == {0, 1, 2}
    assert {pack.index.order for pack in packs} == {0, 1}
    assert any(place.chunked for _, place in places)


def test_can_be_gone_on_with(repository: Repository, tmp_path: Path) -> None:
    repository.commit("settled", changes={"data.json": b'{"v": 4}\n'}, author=ADA)
    assert repository._replica.store.commit(repository.resolve("main")).conflicts == ()
    clone = Repository.clone(str(tmp_path / "copy"), str(tmp_path / "clone"))
    assert clone.tip() == repository.tip()
    assert check(clone._replica).problems == ()
