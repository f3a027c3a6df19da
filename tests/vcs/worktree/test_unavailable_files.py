"""What cannot be checked out stays in the store; everything else is checked out and syncs."""

from __future__ import annotations

import os
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest
from people import ADA, commit, files_in, new_repository
from terminal import Terminal

from pyvcs.objects.commit import Commit
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.tree import Tree, TreeEntry
from pyvcs.operations.heads import with_heads
from pyvcs.queries.diff import diff_commits
from pyvcs.repository import Repository
from pyvcs.worktree.repeated_folders import repeated_folders

LONG = "ß" * 128
"""255 bytes are the limit of most file systems; these are 256."""


def two(folder: Path) -> tuple[Repository, Repository]:
    """A repository with a commit, and its clone."""
    ada = new_repository(folder / "ada")
    commit(ada, {"a": "1"})
    return ada, Repository.clone(os.fspath(folder / "ada"), os.fspath(folder / "bob"))


@pytest.mark.parametrize("path", [LONG, f"d/{LONG}", f"{LONG}/d"])
def test_a_name_that_is_too_long_stops_nobody(tmp_path: Path, path: str) -> None:
    with suppress(OSError):
        (tmp_path / LONG).touch()
        pytest.skip("this disk counts characters, not bytes")
    ada, bob = two(tmp_path)
    culprit = ada.commit("long", changes={path: b"x", "d/b": b"2"}, author=ADA)
    commit(bob, {"c": "3"})
    bob.sync(ada)
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3", "d/b": b"2"}
    clone = Repository.clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for repository in (bob, clone):
        status = repository.status()
        assert status.is_clean
        assert [(each.path, each.commit) for each in status.unavailable] == [
            (path.encode(), culprit)
        ]
        commit(repository, {"c": "edited"})
        assert repository.read("HEAD", path) == b"x"


def with_repeated_folder(repository: Repository, *, width: int, depth: int) -> None:
    """Commit `big`: a folder of folders of ..., all of them alike."""
    tip = repository.tip()
    assert tip is not None
    before: Commit = repository._replica.store.commit(tip)
    with StoreWriter(repository._replica.store) as writer:
        oid, mode = writer.put(b"x"), Mode.FILE
        for _ in range(depth):
            names = (b"%02d" % number for number in range(width))
            oid, mode = writer.put(Tree.of(TreeEntry(name, mode, oid) for name in names)), Mode.TREE
        entries = [*repository._replica.store.tree(before.tree), TreeEntry(b"big", mode, oid)]
        made = replace(before, tree=writer.put(Tree.of(entries)), parents=(tip,))
        new = writer.put(made)
        writer.publish()
    refs = repository._replica.refs
    with repository._replica.transaction("commit") as tx:
        tx.commit(with_heads(repository._replica, refs, "main", [new]), "commit big")


@pytest.fixture
def few_files(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a commit have too many files long before the test takes long."""
    monkeypatch.setattr("pyvcs.worktree.repeated_folders.MAX_FILES", 2_000)


@pytest.mark.parametrize(("width", "depth"), [(7, 12), (2, 40), (90, 5)])
def test_billions_of_files_in_a_small_commit_stop_nobody(
    tmp_path: Path, few_files: None, width: int, depth: int
) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=width, depth=depth)
    commit(bob, {"c": "3"})
    bob.sync(ada)
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3"}
    assert [each.path for each in diff_commits(bob._replica, None, bob.resolve())] == [b"a", b"c"]
    clone = Repository.clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for repository in (bob, clone):
        (tmp_path / "bob/.pyvcs/stat-cache").unlink(missing_ok=True)
        assert repository.status().is_clean
        assert repository.status().unavailable[0].path.startswith(b"big/")
        commit(repository, {"c": "edited"})
        big = repository._replica.store.tree(
            repository._replica.store.commit(repository.resolve()).tree
        ).get(b"big")
        assert big is not None
        assert len(repository._replica.store.tree(big.oid)) == width


def test_endless_folders_stop_nobody(tmp_path: Path) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=1, depth=1_500)
    with_repeated_folder(bob, width=1, depth=1_499)
    commit(bob, {"c": "3"})
    bob.sync(ada)
    Terminal(tmp_path / "bob").run("gc")
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3"}
    clone = Repository.clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for repository in (bob, clone):
        assert repository.status().is_clean
        commit(repository, {"c": "edited"})
    ada.sync(clone)
    assert files_in(tmp_path / "ada") == {"a": b"1", "c": b"edited"}


def test_billions_of_files_are_neither_listed_nor_searched_nor_archived(tmp_path: Path) -> None:
    ada, _ = two(tmp_path)
    with_repeated_folder(ada, width=7, depth=12)
    assert ada.files("main") == ["a"]
    here = Terminal(tmp_path / "ada")
    found = here.run("grep", "main", "1")
    assert found.out == "a:1:1\n"
    made = here.run("archive", "main", "-o", "../a.tar")
    assert made.out.startswith("wrote 1 file ")
    for done in (found, made):
        assert "left out big/" in done.err


def test_no_rename_is_looked_for_among_billions_of_files(tmp_path: Path, few_files: None) -> None:
    ada, bob = two(tmp_path)
    commit(ada, {"a": None, "b": "2"})
    with_repeated_folder(ada, width=10, depth=10)
    commit(bob, {"a": "1\nedited\n"})
    bob.sync(ada)
    assert [conflict.path for conflict in bob.status().conflicts] == [b"a"]


def test_a_large_folder_in_fifty_copies_is_checked_out(tmp_path: Path) -> None:
    repository = new_repository(tmp_path)
    with StoreWriter(repository._replica.store) as writer:
        file = writer.put(b"x")
        names = [b"%04d" % number for number in range(3000)]
        folder = writer.put(Tree.of(TreeEntry(name, Mode.FILE, file) for name in names))
        copies = writer.put(Tree.of(TreeEntry(name, Mode.TREE, folder) for name in names[:50]))
        many = writer.put(Tree.of(TreeEntry(name, Mode.TREE, folder) for name in names[:500]))
        writer.publish()
    assert repeated_folders(repository._replica.store, copies) == set()
    assert repeated_folders(repository._replica.store, many) == {folder}
