"""What a release has written stays readable: fixtures/releases never changes, it only grows."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
from house import ROOT
from people import ADA

import pyvcs
from pyvcs.errors import ContentAbsent
from pyvcs.repository import Repository

RELEASES = ROOT / "fixtures" / "releases"
REPOSITORIES = sorted(RELEASES.glob("*/repository"))
COPIES = sorted(RELEASES.glob("*/*storage"))


def name_of(path: Path) -> str:
    return path.relative_to(RELEASES).as_posix()


@pytest.fixture(params=REPOSITORIES, ids=name_of)
def repository(request: pytest.FixtureRequest, tmp_path: Path) -> Repository:
    return Repository.open(shutil.copytree(request.param, tmp_path / "copy"))


def assert_has_the_history(repository: Repository) -> None:
    assert repository.fsck().problems == ()
    subjects = [entry.commit.subject for entry in repository.log("main")]
    lines = [f"line {number}" for number in range(5, -1, -1)]
    assert subjects == ["Merge of concurrent heads", "there", "here", *lines, "first"]
    assert {*repository.branches()} - {"pyvcs/erased"} == {"main", "topic"}
    assert [tag.name for tag in repository.tags()] == ["v1"]
    assert repository.read("main", "notes.txt") == b"ONE\ntwo\nTHREE\n"
    assert json.loads(repository.read("main", "data.json")) == {"v": 3, "w": 5}
    assert len(repository.read("main", "big.txt")) == 793_000
    assert repository.read("v1", "long.txt").count(b"edit") == 6


def test_this_release_is_recorded() -> None:
    names = {path.name for path in (RELEASES / pyvcs.__version__).iterdir()}
    assert names >= {"repository", "storage", "encrypted-storage", "sync"}


def test_a_repository_is_read(repository: Repository) -> None:
    assert_has_the_history(repository)


def test_a_repository_has_blocks_of_every_encoding(repository: Repository) -> None:
    packs = repository._replica.store.packs.values()
    places = [(pack, place) for pack in packs for _, place in pack.index.items()]
    assert {pack.stored(place.block).encoding for pack, place in places} == {0, 1, 2}
    assert {pack.index.order for pack in packs} == {0, 1}
    assert any(place.chunked for _, place in places)


def test_work_goes_on_in_a_repository(repository: Repository, tmp_path: Path) -> None:
    repository.commit("resolved", changes={"data.json": b'{"v": 4}\n'}, author=ADA)
    assert not repository.conflicts("main")
    clone = Repository.clone(tmp_path / "copy", tmp_path / "clone")
    assert clone.tip() == repository.tip()
    assert clone.fsck().problems == ()


@pytest.mark.parametrize("source", COPIES, ids=name_of)
def test_a_storage_is_cloned(source: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    release = shutil.copytree(source.parent, tmp_path / "release")
    if (key := source.with_suffix(".key")).exists():
        monkeypatch.setenv("PYVCS_KEY", key.read_text(encoding="ascii"))
    clone = Repository.clone(release / source.name, tmp_path / "clone", bare=True)
    assert_has_the_history(clone)
    assert [conflict.pointer for conflict in clone.conflicts("main")] == ["/v"]
    with pytest.raises(ContentAbsent):
        clone.read("v1~6", ".env")
