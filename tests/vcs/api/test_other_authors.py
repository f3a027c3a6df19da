"""A save without `onto` replaces only what its own author wrote."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Refused
from support.counted_work import counted_calls
from support.people import ADA

SCRIPT = Identity("Script", "script@example.org")


@pytest.fixture
def store() -> Repository:
    store = Repository.in_memory()
    store.save({"a.json": {"x": 0, "y": 0}, "b.txt": b"b\n"}, "start", onto="main", author=SCRIPT)
    return store


def pad(store: Repository, author: Identity, count: int) -> None:
    for number in range(count):
        store.save({f"{author.name}.txt": b"%d" % number}, "pad", author=author)


@pytest.mark.parametrize("commits", [0, 1, pytest.param(70, marks=pytest.mark.slow)])
@pytest.mark.parametrize("new", [b"{}", None])
def test_only_a_version_of_another_author_is_protected(
    store: Repository, commits: int, new: bytes | None
) -> None:
    store.save({"a.json": {"x": 1}}, "edit", onto=store.lookup(), author=ADA)
    for author in (ADA, SCRIPT, ADA, SCRIPT):
        pad(store, author, commits)
    for _ in range(2):  # The second attempt uses the cache.
        with pytest.raises(Refused, match=r"'a\.json' may have changes of another author"):
            store.save({"a.json": new, "b.txt": b"c\n"}, "blind", author=SCRIPT)
    store.save({"a.json": {"x": 1}, "b.txt": new}, "the same, and its own", author=SCRIPT)
    store.save({"a.json": {"x": 2}}, "on purpose", onto="main", author=SCRIPT)
    store.save({"a.json": new}, "its own again", author=SCRIPT)


def test_a_version_that_another_author_has_restored_is_theirs(store: Repository) -> None:
    store.save({"b.txt": b"c\n"}, "change", author=SCRIPT)
    store.save({"b.txt": b"b\n"}, "restore", onto=store.lookup(), author=ADA)
    pad(store, SCRIPT, 40)
    with pytest.raises(Refused):
        store.save({"b.txt": b"c\n"}, "change", author=SCRIPT)


@pytest.mark.parametrize("by_sync", [False, True])
@pytest.mark.parametrize("other", [SCRIPT, ADA])
def test_a_merge_stands_for_the_authors_of_its_changes(
    store: Repository, other: Identity, *, by_sync: bool
) -> None:
    seen, copy = store.lookup(), Repository.in_memory() if by_sync else store
    if by_sync:
        copy.sync(store)
    copy.save({"a.json": {"x": 1, "y": 0}}, "x", onto=seen, author=other)
    store.save({"a.json": {"x": 0, "y": 1}, "b.txt": b"c\n"}, "y", onto=seen, author=SCRIPT)
    if by_sync:
        store.sync(copy)
    store.save({"b.txt": b"d\n"}, "only the script has changed this", author=SCRIPT)
    if other == SCRIPT:
        store.save({"a.json": {}}, "blind", author=SCRIPT)
    else:
        with pytest.raises(Refused):
            store.save({"a.json": {}}, "blind", author=SCRIPT)


def test_one_foreign_file_among_many_is_found(store: Repository) -> None:
    names = [f"{number}.txt" for number in range(40)]
    store.save(dict.fromkeys(names, b"1"), "add", author=SCRIPT)
    store.save({"b.txt": b"c\n"}, "edit", onto="main", author=ADA)
    store.save(dict.fromkeys(names, b"2"), "own", author=SCRIPT)
    with pytest.raises(Refused, match=r"b\.txt"):
        store.save(dict.fromkeys([*names, "b.txt"], b"3"), "blind", author=SCRIPT)


@pytest.mark.parametrize("editor", [SCRIPT, ADA])
def test_an_edit_keeps_its_author_through_a_rename(store: Repository, editor: Identity) -> None:
    seen = store.lookup()
    store.save({"a.json": {"x": 1, "y": 0}}, "edit", onto=seen, author=editor)
    moved = {"a.json": None, "c.json": store.read_bytes("a.json", at=seen)}
    store.save(moved, "rename", onto=seen, author=SCRIPT)
    with suppress(Refused):
        store.save({"c.json": {"x": 0}}, "blind", author=SCRIPT)
    assert store.read_json("c.json")["x"] == (editor == ADA)


def test_a_script_overwrites_its_own_saves_while_others_edit_other_files(store: Repository) -> None:
    for hour in range(3):
        store.save({"a.json": {"hour": hour}}, "measure", author=SCRIPT)
        store.save({"b.txt": b"%d" % hour}, "note", onto=store.lookup(), author=ADA)
    assert store.read_json("a.json") == {"hour": 2}


def test_the_name_of_a_branch_overwrites_only_on_that_branch(store: Repository) -> None:
    store.create_branch("draft")
    store.save({"a.json": {"x": 1, "y": 0}}, "x", onto="draft", branch="draft", author=ADA)
    store.save({"a.json": {"x": 0, "y": 1}}, "y", onto="main", branch="draft", author=SCRIPT)
    assert store.read_json("a.json", at="draft") == {"x": 1, "y": 1}


@pytest.mark.slow
def test_a_long_history_of_two_authors_is_compared_only_once(tmp_path: Path) -> None:
    with Repository.init(tmp_path, bare=True) as store:
        store.save(dict.fromkeys(("one", "two", "three"), b"1"), "add", author=SCRIPT)
        store.save({"three": b"2"}, "edit", onto="main", author=ADA)
        for number in range(1_500):
            author = (ADA, SCRIPT)[number % 2]
            store.save({author.name: b"%d" % number}, "pad", onto="main", author=author)
        store.save({"one": b"2"}, "the first search", author=SCRIPT)
    with Repository.open(tmp_path) as store, counted_calls() as calls:
        store.save({"two": b"2"}, "a later search", author=SCRIPT)
    assert calls["changed"] + calls["differences"] < 400

    cache = tmp_path / "changed-paths"
    for content in (cache.read_bytes(), cache.read_bytes()[:-9] + bytes(9)):
        cache.write_bytes(content)
        with Repository.open(tmp_path) as store, pytest.raises(Refused, match="three"):
            store.save({"two": b"3", "three": b"3"}, "blind", author=SCRIPT)
