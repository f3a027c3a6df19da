"""`Repository` as programs use it: what they try first works, or an error names the argument."""

from __future__ import annotations

import dataclasses
import gc
import os
import typing
import weakref
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from os import PathLike
from pathlib import Path, PureWindowsPath
from typing import Any

import pytest

import pyvcs
import pyvcs.merge
from pyvcs.errors import (
    NotARepository,
    NothingToCommit,
    PathUnknown,
    Refused,
    RevisionUnknown,
    Usage,
)
from pyvcs.repository import Repository

ADA = pyvcs.Identity("Ada", "ada@example.org")


def shop(*texts: bytes) -> Repository:
    """A repository in memory with one commit of `a/b.json` for each text."""
    repository = Repository.in_memory()
    for text in texts or (b'{"x": 1}\n',):
        repository.commit("edit", changes={"a/b.json": text}, author=ADA)
    return repository


@pytest.mark.parametrize("kind", [str, str.encode, Path])
def test_a_path_may_be_text_bytes_or_a_path(kind: Callable[[str], Any], tmp_path: Path) -> None:
    there = Repository.init(kind(str(tmp_path / "there")), bare=True)
    there.commit("one", changes={kind("a/b"): b"1\n"}, author=ADA)
    here = Repository.clone(kind(str(tmp_path / "there")), kind(str(tmp_path / "here")))
    assert here.read("main", kind("a/b")) == b"1\n"
    assert here.files("main", kind("a")) == ["a/b"]
    assert [line for line, _ in here.blame(kind("a/b"))] == [b"1\n"]
    (tmp_path / "here" / "a" / "b").write_bytes(b"2\n")
    here.commit("two", paths=[kind("a")], author=ADA)
    here.sync(kind(str(tmp_path / "there")))
    assert len(list(there.log(path=kind("a/b")))) == 2
    assert Repository.open(kind(str(tmp_path / "there"))).tip() == here.tip()


WRONG: list[tuple[str, Callable[[Repository], object]]] = [
    (r"Repository.open\('shop'\)", lambda r: Repository(typing.cast("Any", "shop"))),
    ("email", lambda r: pyvcs.Identity("Ada", typing.cast("str", None))),
    ("path", lambda r: r.open(typing.cast("str", None))),
    ("source", lambda r: r.clone(typing.cast("str", 3), "new")),
    ("revision", lambda r: r.resolve(typing.cast("str", b"main"))),
    ("revision", lambda r: r.read(typing.cast("str", 3), "a/b.json")),
    ("path", lambda r: r.read("main", typing.cast("str", None))),
    ("folder", lambda r: r.files("main", typing.cast("str", 3))),
    ("branch", lambda r: r.tip(typing.cast("str", 3))),
    ("branch", lambda r: r.switch(typing.cast("str", r.tip()))),
    ("message", lambda r: r.commit(typing.cast("str", b"x"), changes={"a": b""})),
    ("changes", lambda r: r.commit("x", changes=typing.cast("Any", [("a", b"")]))),
    (r"changes\['a'\].*bytes", lambda r: r.commit("x", changes=typing.cast("Any", {"a": "text"}))),
    (r"changes\['a'\].*bytes", lambda r: r.commit("x", changes=typing.cast("Any", {"a": 5}))),
    ("a path in changes", lambda r: r.commit("x", changes={3: b""})),
    ("author", lambda r: r.commit("x", changes={}, author=typing.cast("Any", "Ada"))),
    ("paths", lambda r: r.commit("x", paths="a/b.json")),
    ("paths", lambda r: r.commit("x", paths=["a"], changes={"a": b""})),
    ("onto", lambda r: r.commit("x", onto="main")),
    ("revision", lambda r: r.merge(typing.cast("str", 3))),
    ("name", lambda r: r.tag(typing.cast("str", 3))),
    ("branch", lambda r: r.in_memory(branch=typing.cast("str", None))),
    ("token", lambda r: r.sync("http://[::1]:1/", token=typing.cast("str", 3))),
    ("number", lambda r: r.restore_operation(typing.cast("int", "1"))),
    ("remote", lambda r: r.sync(typing.cast("str", 3))),
]


@pytest.mark.parametrize(("name", "call"), WRONG)
@pytest.mark.extension
def test_a_wrong_type_is_named(name: str, call: Callable[[Repository], object]) -> None:
    repository = shop()
    before = repository._replica.refs
    with pytest.raises(TypeError, match=name):
        call(repository)
    assert repository._replica.refs == before


MISSING: list[tuple[type[pyvcs.PyvcsError], Callable[[Repository], object]]] = [
    (RevisionUnknown, lambda r: r.log("gone")),
    (RevisionUnknown, lambda r: r.tip("gone")),
    (RevisionUnknown, lambda r: r.heads("gone")),
    (RevisionUnknown, lambda r: r.tags_at("gone")),
    (PathUnknown, lambda r: r.log(path="gone")),
    (PathUnknown, lambda r: r.read("main", "gone")),
    (PathUnknown, lambda r: r.read("main", "a")),
    (PathUnknown, lambda r: r.files("main", "gone")),
    (PathUnknown, lambda r: r.files("main", "a/b.json")),
    (PathUnknown, lambda r: r.blame("gone")),
    (PathUnknown, lambda r: r.commit("x", changes={"/etc/passwd": b""}, author=ADA)),
    (PathUnknown, lambda r: r.commit("x", changes={"../a": b""}, author=ADA)),
    (PathUnknown, lambda r: r.commit("x", changes={"C:/a": b""}, author=ADA)),
    (PathUnknown, lambda r: r.commit("x", changes={"gone": None, "new": b""}, author=ADA)),
    (Refused, lambda r: r.commit("x", changes={"a": None, "new": b""}, author=ADA)),
    (Usage, lambda r: r.commit("x", changes={"c": b"1", Path("c"): b"2"}, author=ADA)),
    (NothingToCommit, lambda r: r.commit("x", paths=[])),
    (RevisionUnknown, lambda r: r.resolve("")),
    (NotARepository, lambda r: r.open("")),
    (NotARepository, lambda r: r.open(Path(__file__).parent / "gone")),
    (NotARepository, lambda r: r.init(__file__)),
    (Usage, lambda r: r.open("https://example.org/notes")),
]


@pytest.mark.parametrize(("error", "call"), MISSING)
def test_what_is_missing_is_said(
    error: type[pyvcs.PyvcsError], call: Callable[[Repository], object]
) -> None:
    with pytest.raises(error):
        call(shop())


def test_a_path_may_be_written_in_other_ways(tmp_path: Path) -> None:
    repository = Repository.init(tmp_path / "real")
    (tmp_path / "link").symlink_to("real")
    first = repository.commit("one", changes={tmp_path / "real" / "a" / "b": b"1\n"}, author=ADA)
    repository.merge()
    written: list[str | PathLike[str]] = [
        "./a//b",
        "x/../a/b",
        PureWindowsPath("a/b"),
        tmp_path / "link" / "a" / "b",
    ]
    for number, path in enumerate(written):
        (tmp_path / "real" / "a" / "b").write_text(f"{number}\n")
        commit = repository.commit("next", paths=(each for each in [path]), author=ADA)
        assert repository.read(commit, path) == b"%d\n" % number
        assert repository.blame(path, first)[0][1].path == b"a/b"
    assert repository.files("main", "a/") == ["a/b"]


@pytest.mark.parametrize(("path", "other"), [("a", "a/b.json"), ("a/b.json/c", "a/b.json")])
def test_a_new_file_removes_no_other_unasked(path: str, other: str) -> None:
    repository = shop()
    with pytest.raises(Refused, match=other):
        repository.commit("replace", changes={path: b"new\n"}, author=ADA)
    repository.commit("replace", changes={path: b"new\n", other: None}, author=ADA)
    assert repository.files() == [path]


def test_an_empty_repository_has_no_documents() -> None:
    empty = Repository.in_memory()
    assert (empty.files(), empty.conflicts(), list(empty.log())) == ([], (), [])
    with pytest.raises(RevisionUnknown, match="no commit yet"):
        empty.blame("a")


def test_conflicts_have_the_values_of_all_sides() -> None:
    repository = shop(b'{"x": 1}\n', b'{"x": 2}\n')
    repository.commit("late", changes={"a/b.json": b'{"x": 3}\n'}, onto="main~1", author=ADA)
    (conflict,) = repository.conflicts()
    assert (conflict.path, conflict.pointer, conflict.place.base) == (b"a/b.json", "/x", b"1")
    assert set(conflict.place.contents) == {b"2", b"3"}
    repository.commit_answer(conflict, b"4", author=ADA)
    assert (repository.read_value("main", "a/b.json"), repository.conflicts()) == ({"x": 4}, ())
    assert repository.conflicts("main~1") == (conflict,)


def test_a_side_that_removed_the_file_is_absent() -> None:
    repository = shop(b"1\n", b"2\n")
    repository.commit("remove", changes={"a/b.json": None}, onto="main~1", author=ADA)
    (conflict,) = repository.conflicts()
    assert conflict.place.contents == (b"a/b.json", b"")


def test_a_closed_repository_says_so(tmp_path: Path) -> None:
    with Repository.init(tmp_path) as repository:
        repository.commit("one", changes={"a": b"1\n"}, author=ADA)
    calls: list[Callable[[], object]] = [
        repository.tip,
        repository.status,
        repository.undo,
        lambda: repository.read("main", "a"),
        lambda: repository.commit("two", changes={"a": b"2\n"}, author=ADA),
    ]
    for call in calls:
        with pytest.raises(Refused, match="closed"):
            call()
    repository.close()
    assert Repository.open(tmp_path).files() == ["a"]


@pytest.mark.parametrize("is_shared", [True, False])
def test_threads_lose_no_change(is_shared: bool, tmp_path: Path) -> None:
    shared = Repository.in_memory() if is_shared else Repository.init(tmp_path, bare=True)
    shared.commit("start", changes={"start": b""}, author=ADA)

    def work(number: int) -> None:
        repository = shared if is_shared else Repository.open(tmp_path)
        for name in range(3):
            seen = repository.resolve("main")
            repository.commit("add", changes={f"{number}/{name}": b""}, onto=seen, author=ADA)

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(work, range(4)))
    assert len(shared.files()) == 13


@pytest.mark.parametrize("place", [pyvcs, pyvcs.merge])
def test_completion_shows_the_public_names_alone(place: Any) -> None:
    assert dir(place) == sorted(place.__all__)
    assert all(hasattr(place, name) for name in dir(place))


def test_completion_shows_the_methods_for_programs() -> None:
    names = [name for name in dir(Repository.in_memory()) if not name.startswith("_")]
    assert {"open", "commit", "files", "log"} <= set(names)
    assert not {"backend", "ref_store", "begin"} & set(names)
    assert all(getattr(Repository, name).__doc__ for name in names)


def results() -> list[Any]:
    """A result of every method that returns more than text and numbers."""
    repository = shop(b'{"x": 1}\n', b'{"x": 2}\n')
    repository.commit("late", changes={"a/b.json": b'{"x": 3}\n'}, onto="main~1", author=ADA)
    other = Repository.in_memory()
    merged = pyvcs.merge.merge_json(base={"x": 1}, ours={"x": 2}, theirs={"x": 3})
    entry = next(repository.log())
    return [
        *(entry, entry.commit, repository.tag("v1"), repository.conflicts()[0]),
        *(repository.blame("a/b.json")[0][1], repository.merge("main~1")),
        *(repository.sync(other), repository.undo(), repository.redo().operations[0]),
        *(merged, merged.conflicts[0], pyvcs.merge.diff_json({"x": 1}, {"x": 2})[0]),
        pyvcs.merge.merge_text(base=b"a\n", ours=b"b\n", theirs=b"c\n"),
    ]


def test_results_are_dataclasses_whose_types_can_be_read() -> None:
    for result in results():
        names = {field.name for field in dataclasses.fields(result)}
        assert names <= typing.get_type_hints(type(result)).keys()
        assert dataclasses.asdict(result).keys() == names


def test_the_types_of_a_status_can_be_read(tmp_path: Path) -> None:
    repository = Repository.init(tmp_path)
    (tmp_path / "a").write_bytes(b"")
    status = repository.status()
    for result in (status, status.changes[0]):
        assert typing.get_type_hints(type(result))
    assert dataclasses.asdict(status)["branch"] == "main"


def test_a_repository_that_is_no_longer_used_frees_its_memory_at_once(tmp_path: Path) -> None:
    repository = Repository.init(tmp_path, bare=True)
    tip = repository.commit("a", changes={"a": b"1"}, author=ADA)
    assert repository._replica.history.heads([tip]) == (tip,)
    store = weakref.ref(repository._replica.store)
    gc.disable()  # servers open a repository for each request: a cycle would keep all of them
    try:
        del repository
        assert store() is None
    finally:
        gc.enable()


@pytest.mark.skipif(os.name == "nt", reason="a backslash separates folders here")
def test_refuses_a_path_with_the_separator_of_windows() -> None:
    with pytest.raises(Usage):
        shop().commit("x", changes={"a\\b": b""}, author=ADA)


@pytest.mark.parametrize("path", ["aux.c", "d/nul", "etc.", "why?", "caf\udce9"])
def test_every_system_reads_names_that_windows_refuses(path: str) -> None:
    repository = Repository.in_memory()
    repository.commit("odd", changes={path: b"x"}, author=ADA)
    assert repository.files() == [path]
    assert repository.read("main", path) == b"x"
