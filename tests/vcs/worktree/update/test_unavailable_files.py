"""What cannot be checked out stays in the store; everything else is checked out and syncs."""

import os
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.conflicts.check_merge import merged_lock_files
from pyvcs.errors import Refused
from pyvcs.objects.commit import Commit
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import files_of
from pyvcs.objects.tree import Tree, TreeEntry
from pyvcs.operations.status import status
from pyvcs.operations.steps.heads import with_heads
from pyvcs.queries.branches import tip
from pyvcs.queries.commit_files import list_files, read_file
from pyvcs.queries.diff import diff_commits
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from pyvcs.transaction import transaction
from pyvcs.worktree.repeated_folders import listed_files, repeated_folders
from support.heads import commit_changes
from support.people import ADA, commit, files_in, new_repository
from support.terminals.terminal import Terminal

LONG = "ß" * 128
"""255 bytes are the limit of most file systems; these are 256."""


def two(folder: Path) -> tuple[Replica, Replica]:
    """A repository with a commit, and its clone."""
    ada = new_repository(folder / "ada")
    commit(ada, {"a": "1"})
    return ada, clone(os.fspath(folder / "ada"), os.fspath(folder / "bob"))


@pytest.mark.slow
@pytest.mark.parametrize("path", [LONG, f"d/{LONG}", f"{LONG}/d"])
def test_a_name_that_is_too_long_stops_nobody(tmp_path: Path, path: str) -> None:
    with suppress(OSError):
        (tmp_path / LONG).touch()
        pytest.skip("this disk counts characters, not bytes")
    ada, bob = two(tmp_path)
    culprit = commit_changes(ada, "long", {path: b"x", "d/b": b"2"}, author=ADA)
    commit(bob, {"c": "3"})
    sync(bob, ada)
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3", "d/b": b"2"}
    cloned = clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for replica in (bob, cloned):
        state = status(replica)
        assert state.is_clean
        assert [(each.path, each.commit) for each in state.unavailable] == [
            (path.encode(), culprit)
        ]
        commit(replica, {"c": "edited"})
        assert read_file(replica, "HEAD", path) == b"x"


def with_repeated_folder(replica: Replica, *, width: int, depth: int, empty: bool = False) -> None:
    """Commit `big`: a folder of folders of ..., all of them alike."""
    latest = tip(replica)
    assert latest is not None
    before: Commit = replica.store.commit(latest)
    with StoreWriter(replica.store) as writer:
        oid, mode = writer.put(b"x"), Mode.FILE
        if empty:
            oid, mode = writer.put(Tree()), Mode.TREE
        for _ in range(depth):
            names = (b"%02d" % number for number in range(width))
            oid, mode = writer.put(Tree.of(TreeEntry(name, mode, oid) for name in names)), Mode.TREE
        entries = [*replica.store.tree(before.tree), TreeEntry(b"big", mode, oid)]
        made = replace(before, tree=writer.put(Tree.of(entries)), parents=(latest,))
        new = writer.put(made)
        writer.publish()
    refs = replica.refs
    with transaction(replica, "commit") as tx:
        tx.commit(with_heads(replica, refs, "main", [new]), "commit big")


@pytest.mark.slow
def test_repeated_folders_do_not_fail_a_commit_of_rules(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with new_repository(tmp_path / "ada") as ada:
        commit(ada, {"a": "1"})
        with_repeated_folder(ada, width=100, depth=4)
    with Repository.open(tmp_path / "ada") as repository:
        repository.save({".pyvcs.toml": b"version = 1\n"}, "rules", author=ADA)
    assert "the rules were not checked" in caplog.text


@pytest.mark.slow
def test_repeated_folders_in_a_merge_do_not_fail_the_search_for_lock_files(tmp_path: Path) -> None:
    with new_repository(tmp_path / "ada") as ada:
        sides = (commit(ada, {"a": "1"}), commit(ada, {"a": "2"}))
        with_repeated_folder(ada, width=100, depth=4)
        repeated = ada.store.commit(resolve_commit(ada, "main"))
        with StoreWriter(ada.store) as writer:
            merge = writer.put(replace(repeated, parents=sides))
            writer.publish()
        assert merged_lock_files(ada, merge) == []


@pytest.fixture
def few_files(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a commit have too many files long before the test takes long."""
    monkeypatch.setattr("pyvcs.worktree.repeated_folders.MAX_FILES", 2_000)
    monkeypatch.setattr("pyvcs.objects.store.tree_files.MAX_FILES", 2_000)
    monkeypatch.setattr("pyvcs.worktree.repeated_folders.MAX_REPEATED_PATHS", 20_000)
    monkeypatch.setattr("pyvcs.objects.store.tree_files.MAX_REPEATED_PATHS", 20_000)


@pytest.mark.slow
@pytest.mark.parametrize(("width", "depth"), [(7, 12), (2, 40), (90, 5)])
def test_billions_of_files_in_a_small_commit_stop_nobody(
    tmp_path: Path, few_files: None, width: int, depth: int
) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=width, depth=depth)
    commit(bob, {"c": "3"})
    sync(bob, ada)
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3"}
    assert [each.path for each in diff_commits(bob, None, resolve_commit(bob))] == [b"a", b"c"]
    cloned = clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for replica in (bob, cloned):
        (tmp_path / "bob/.pyvcs/stat-cache").unlink(missing_ok=True)
        assert status(replica).is_clean
        assert status(replica).unavailable[0].path.startswith(b"big/")
        commit(replica, {"c": "edited"})
        big = replica.store.tree(replica.store.commit(resolve_commit(replica)).tree).get(b"big")
        assert big is not None
        assert len(replica.store.tree(big.oid)) == width


@pytest.mark.slow
def test_endless_folders_stop_nobody(tmp_path: Path) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=1, depth=1_500)
    with_repeated_folder(bob, width=1, depth=1_499)
    commit(bob, {"c": "3"})
    sync(bob, ada)
    Terminal(tmp_path / "bob").run("gc")
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3"}
    cloned = clone(os.fspath(tmp_path / "bob"), os.fspath(tmp_path / "clone"))
    for replica in (bob, cloned):
        assert status(replica).is_clean
        commit(replica, {"c": "edited"})
    sync(ada, cloned)
    assert files_in(tmp_path / "ada") == {"a": b"1", "c": b"edited"}


@pytest.mark.slow
def test_billions_of_files_are_neither_listed_nor_archived(tmp_path: Path) -> None:
    ada, _ = two(tmp_path)
    with_repeated_folder(ada, width=7, depth=12)
    assert list_files(ada, "main") == ["a"]
    here = Terminal(tmp_path / "ada")
    made = here.run("archive", "main", "-o", "../a.tar")
    assert made.out.startswith("wrote 1 file ")
    assert "left out big/" in made.err


@pytest.mark.slow
def test_no_rename_is_looked_for_among_billions_of_files(tmp_path: Path, few_files: None) -> None:
    ada, bob = two(tmp_path)
    commit(ada, {"a": None, "b": "2"})
    with_repeated_folder(ada, width=10, depth=10)
    commit(bob, {"a": "1\nedited\n"})
    sync(bob, ada)
    assert [conflict.path for conflict in status(bob).conflicts] == [b"a"]


def test_a_large_folder_in_fifty_copies_is_checked_out(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    with StoreWriter(replica.store) as writer:
        file = writer.put(b"x")
        names = [b"%04d" % number for number in range(3000)]
        folder = writer.put(Tree.of(TreeEntry(name, Mode.FILE, file) for name in names))
        copies = writer.put(Tree.of(TreeEntry(name, Mode.TREE, folder) for name in names[:50]))
        many = writer.put(Tree.of(TreeEntry(name, Mode.TREE, folder) for name in names[:500]))
        writer.publish()
    assert repeated_folders(replica.store, copies) == set()
    assert repeated_folders(replica.store, many) == {folder}


@pytest.mark.slow
@pytest.mark.parametrize("empty", [False, True])
def test_commands_end_despite_billions_of_folders(
    tmp_path: Path, few_files: None, empty: bool
) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=10, depth=10, empty=empty)
    terminal = Terminal(tmp_path / "bob")
    terminal.run("switch", "-c", "topic")
    commit(bob, {"c": "3"})
    terminal.run("sync")
    assert "too many copies" in terminal.run("restore", "--source", "main", ".", check=False).err
    terminal.run("merge", "main")
    assert files_in(tmp_path / "bob") == {"a": b"1", "c": b"3"}
    assert status(bob).unavailable


@pytest.mark.slow
def test_a_merge_within_billions_of_folders_is_refused(tmp_path: Path, few_files: None) -> None:
    ada, bob = two(tmp_path)
    with_repeated_folder(ada, width=10, depth=10)
    with_repeated_folder(bob, width=9, depth=10)
    assert "too many copies" in Terminal(tmp_path / "bob").run("sync", check=False).err


@pytest.mark.slow
def test_renames_are_found_beside_billions_of_folders(tmp_path: Path, few_files: None) -> None:
    ada, bob = two(tmp_path)
    commit(ada, {"a": None, "b": "1"})
    with_repeated_folder(ada, width=10, depth=10, empty=True)
    commit(bob, {"a": "2"})
    sync(bob, ada)
    assert files_in(tmp_path / "bob") == {"b": b"2"}


def folder_with(objects: OverlayStore, oids: list[Oid], mode: Mode = Mode.TREE) -> Oid:
    return objects.put(Tree.of(TreeEntry(b"%d" % n, mode, oid) for n, oid in enumerate(oids)))


@pytest.mark.slow
def test_the_copies_of_different_folders_add_up(tmp_path: Path, few_files: None) -> None:
    objects = OverlayStore(new_repository(tmp_path).store)
    leaves = [folder_with(objects, [objects.put(b"%d" % n)] * 5, Mode.FILE) for n in range(50)]
    root = folder_with(objects, [folder_with(objects, [leaf] * 400) for leaf in leaves])
    assert not any(listed_files(objects, root))
    with pytest.raises(Refused, match="too many copies"):
        list(files_of(objects, root))


def test_subfolders_of_equal_folders_are_not_counted_as_files(
    tmp_path: Path, few_files: None
) -> None:
    objects = OverlayStore(new_repository(tmp_path).store)
    parts = [folder_with(objects, [objects.put(b"%d" % n)], Mode.FILE) for n in range(8)]
    root = folder_with(objects, [folder_with(objects, parts)] * 200)
    assert len(list(listed_files(objects, root))) == 1600
