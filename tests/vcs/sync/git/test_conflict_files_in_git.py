"""Conflicts that travel through git: an export and an import anywhere give the same commits."""

import os
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.git.run_git import GitRepository
from pyvcs.queries.branches import heads, tip
from pyvcs.queries.commit_files import read_file
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from support.generators.git_histories import GitHistory
from support.git_exchange import export_git, git_at, import_git
from support.heads import commit_changes
from support.people import ADA
from support.replication.replicas import assert_whole

pytestmark = pytest.mark.git

Files = dict[str, bytes | None]

BASE: Files = {
    "a.json": b'{\n  "v": [1],\n  "w": 1\n}\n',
    "f.txt": b"one\ntwo\n",
    "gone.txt": b"here\n",
    "place": b"a file\n",
    "blob.bin": b"\0\1",
}
ADAS: Files = {
    "a.json": b'{\n  "v": [2],\n  "w": 1\n}\n',
    "f.txt": b"ONE\ntwo\n",
    "gone.txt": None,
    "place": None,
    "place/below/file": b"in a folder\n",
    "blob.bin": b"\0\2",
}
BOBS: Files = {
    "a.json": b'{\n  "v": [3],\n  "w": 2\n}\n',
    "f.txt": b"1\ntwo\n",
    "gone.txt": b"edited\n",
    "place": b"an edited file\n",
    "blob.bin": b"\0\3",
}


def new(folder: Path) -> Replica:
    return Replica.init(os.fspath(folder), bare=True)


def exported(replica: Replica, folder: Path) -> GitRepository:
    target = git_at(os.fspath(folder))
    export_git(replica, target)
    return target


def in_conflict(folder: Path) -> tuple[Replica, Replica]:
    """Two replicas with the same commits, of which two conflict in every way."""
    ada, bob = new(folder / "ada"), new(folder / "bob")
    commit_changes(ada, "base", BASE, author=ADA)
    sync(bob, ada)
    commit_changes(ada, "ada", ADAS, author=ADA)
    commit_changes(bob, "bob", BOBS, author=ADA)
    sync(ada, bob)
    assert len(conflicts_in_commit(ada)) >= 5
    return ada, bob


def assert_same_elsewhere(replica: Replica, git: GitRepository, folder: Path) -> Replica:
    """Somebody who has git's copy alone gets the same commits, whole, and can give them back."""
    eve = new(folder / "eve")
    import_git(eve, git)
    assert tip(eve) == tip(replica)
    assert set(heads(eve)) == set(heads(replica))
    assert conflicts_in_commit(eve) == conflicts_in_commit(replica)
    report = sync(eve, replica)
    assert (report.pulled.commits, report.pushed.commits) == (0, 0)
    assert_whole([eve])
    assert exported(eve, folder / "again.git").refs("refs/heads") == git.refs("refs/heads")
    return eve


@pytest.mark.slow
def test_a_canonical_merge_with_conflicts_of_all_kinds(tmp_path: Path) -> None:
    ada, _ = in_conflict(tmp_path)
    git = exported(ada, tmp_path / "ada.git")
    git.run("fsck", "--strict")
    assert_same_elsewhere(ada, git, tmp_path)


@pytest.mark.slow
def test_git_gets_conflict_files_like_any_other(tmp_path: Path) -> None:
    ada, _ = in_conflict(tmp_path)
    commit_changes(ada, "on top", {"other": b"x\n"}, author=ADA)
    git = exported(ada, tmp_path / "ada.git")
    assert git.run("show", "main:a.json.conflict") == read_file(ada, "main", "a.json.conflict")
    eve = assert_same_elsewhere(ada, git, tmp_path)
    commit_changes(eve, "settled", {"f.txt": b"all\ntwo\n"}, author=ADA)
    export_git(eve, git)
    import_git(ada, git)
    assert tip(ada) == tip(eve)


@pytest.mark.slow
def test_every_replica_exports_the_same(tmp_path: Path) -> None:
    ada, bob = in_conflict(tmp_path)
    sync(bob, ada)
    one, other = exported(ada, tmp_path / "ada.git"), exported(bob, tmp_path / "bob.git")
    assert one.refs("refs/heads") == other.refs("refs/heads")


@pytest.mark.slow
def test_three_sides_and_a_virtual_base(tmp_path: Path) -> None:
    ada, bob = in_conflict(tmp_path)
    cid = new(tmp_path / "cid")
    sync(cid, bob)
    commit_changes(cid, "cid", {"f.txt": b"uno\ntwo\n", "a.json": b'{"v": [4]}\n'}, author=ADA)
    first = heads(ada)
    sync(bob, ada)
    commit_changes(ada, "one way", {"f.txt": b"A\ntwo\n"}, author=ADA)
    commit_changes(bob, "other way", {"f.txt": b"B\ntwo\n"}, author=ADA)
    sync(ada, bob)
    sync(ada, cid)
    assert len(heads(ada)) > len(first) - 1
    assert_same_elsewhere(ada, exported(ada, tmp_path / "ada.git"), tmp_path)


@pytest.mark.slow
def test_what_was_imported_from_git_and_conflicts_here(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({name: content for name, content in BASE.items() if content is not None})
    ada, bob = new(tmp_path / "ada"), new(tmp_path / "bob")
    for each, changes in ((ada, ADAS), (bob, BOBS)):
        import_git(each, GitRepository.at(os.fspath(git.folder)))
        commit_changes(each, "edit", changes, author=ADA)
    sync(ada, bob)
    assert_same_elsewhere(ada, exported(ada, tmp_path / "ada.git"), tmp_path)
