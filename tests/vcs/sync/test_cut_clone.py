"""A clone resumes after a lost connection. What it keeps in between is private, and its own."""

from __future__ import annotations

import os
import random
import stat
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import ConnectionLost, LocationTaken, NotARepository, PyvcsError, Refused
from pyvcs.operations.status import status
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from support.people import commit, files_in, new_repository, root_of, write
from support.replication.dying_link import DyingLink
from support.replication.replicas import assert_whole
from support.replication.servers import serving
from support.terminals.terminal import Terminal

PHOTO = random.Random(1).randbytes(2_000_000)


@pytest.fixture
def there(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "there")
    commit(replica, {"photo": PHOTO})
    return replica


@pytest.fixture
def link(there: Replica) -> Iterator[DyingLink]:
    with serving(there, public_read=True) as url, DyingLink(url) as link:
        yield link


def cut_clone(link: DyingLink, target: Path, *, bare: bool = False, after: int = 1_500_000) -> str:
    """Let a clone lose its connection, and return its hint. The link then carries as much again."""
    link.bytes_left = after
    with pytest.raises(ConnectionLost) as told:
        clone(link.url, target, bare=bare)
    link.bytes_left = after
    return told.value.hint


def has_piece_of_photo(folder: Path) -> bool:
    return any(PHOTO[1000:1100] in pack.read_bytes() for pack in folder.rglob("*.pack"))


@pytest.mark.slow
@pytest.mark.parametrize("bare", [False, True])
def test_a_cut_clone_resumes(there: Replica, link: DyingLink, tmp_path: Path, bare: bool) -> None:
    target = tmp_path / "clone"
    assert "resumes" in cut_clone(link, target, bare=bare)
    with pytest.raises(NotARepository):
        Replica.open(target, search=False)
    assert "resumes" in cut_clone(link, target, bare=bare, after=0)
    link.bytes_left = 1_500_000
    here = clone(link.url, target, bare=bare)
    assert tip(here) == tip(there)
    assert_whole([here])
    assert not list(target.rglob("tmp-*"))
    assert (target / ".pyvcs").exists() != bare


@pytest.mark.slow
def test_the_first_sync_of_a_watcher_resumes(link: DyingLink, tmp_path: Path) -> None:
    here = Terminal(tmp_path / "here")
    for has_finished in (False, True):
        link.bytes_left = 1_500_000
        assert (
            here.run("watch", "--once", "--pull", link.url, check=False).code == 0
        ) == has_finished
    assert files_in(here.folder) == {"photo": PHOTO}


def test_a_clone_that_has_received_nothing_leaves_nothing(link: DyingLink, tmp_path: Path) -> None:
    assert "resumes" not in cut_clone(link, tmp_path / "clone", after=10)
    assert not (tmp_path / "clone").exists()


@pytest.mark.posix
@pytest.mark.parametrize("bare", [False, True])
def test_neither_other_accounts_nor_a_repository_around_it_get_a_cut_clone(
    link: DyingLink, tmp_path: Path, bare: bool
) -> None:
    around = new_repository(tmp_path / "around")
    target = root_of(around) / "clone"
    cut_clone(link, target, bare=bare)
    assert os.listdir(target) == [".pyvcs"]
    assert stat.S_IMODE((target / ".pyvcs").stat().st_mode) == 0o700
    assert status(around).is_clean


def test_a_clone_of_another_source_gets_nothing_of_a_cut_one(
    link: DyingLink, tmp_path: Path
) -> None:
    cut_clone(link, tmp_path / "clone")
    assert has_piece_of_photo(tmp_path / "clone")
    commit(new_repository(tmp_path / "other"), {"a": "1"})
    clone(tmp_path / "other", tmp_path / "clone")
    assert files_in(tmp_path / "clone") == {"a": b"1"}
    assert not has_piece_of_photo(tmp_path / "clone")


@pytest.mark.slow
@pytest.mark.parametrize("bare", [False, True])
def test_a_cut_clone_says_what_it_is_and_becomes_no_empty_repository(
    there: Replica, link: DyingLink, tmp_path: Path, bare: bool
) -> None:
    target = root_of(new_repository(tmp_path / "around")) / "clone"
    cut_clone(link, target, bare=bare)
    with pytest.raises(NotARepository, match="unfinished clone"):
        Repository.open(target)
    with pytest.raises(LocationTaken, match="unfinished clone"):
        Repository.init(target, bare=bare)
    for command in (["status"], ["init"], ["watch", "--once", link.url]):
        refusal = Terminal(target).run(*command, check=False).err
        assert "unfinished clone" in refusal
        assert "run the same `pyvcs clone` again" in refusal
    assert tip(clone(link.url, target, bare=bare)) == tip(there)


@pytest.mark.parametrize("name", ["mine", ".pyvcs/config"])
def test_a_file_beside_a_cut_clone_is_neither_taken_nor_deleted(
    link: DyingLink, tmp_path: Path, name: str
) -> None:
    cut_clone(link, tmp_path / "clone")
    (tmp_path / "clone" / name).write_text("mine")
    with pytest.raises(Refused, match="is not empty") as refused:
        clone(link.url, tmp_path / "clone")
    assert ("to resume" in refused.value.hint) == (name == "mine")
    assert (tmp_path / "clone" / name).read_text() == "mine"


@pytest.mark.parametrize("bare", [False, True])
@pytest.mark.parametrize("error", [ConnectionLost, Refused])
def test_a_clone_that_fails_keeps_a_file_that_you_have_put_there_meanwhile(
    link: DyingLink, tmp_path: Path, bare: bool, error: type[PyvcsError]
) -> None:
    def write_and_fail(*_: object) -> None:
        write(target, {"d/mine": "1"})
        raise error("it fails")

    target = tmp_path / "clone"
    cut_clone(link, target, bare=bare)
    with pytest.raises(error):
        clone(link.url, target, bare=bare, progress=write_and_fail)
    assert files_in(target) == {"d/mine": b"1"}


@pytest.mark.slow
@pytest.mark.parametrize("bare", [False, True])
def test_ctrl_c_keeps_what_an_earlier_attempt_has_received(
    there: Replica, link: DyingLink, tmp_path: Path, bare: bool
) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    target = tmp_path / "clone"
    with pytest.raises(KeyboardInterrupt):
        clone(link.url, target, bare=bare, progress=interrupt)
    assert not target.exists()
    cut_clone(link, target, bare=bare)
    with pytest.raises(KeyboardInterrupt):
        clone(link.url, target, bare=bare, progress=interrupt)
    assert tip(clone(link.url, target, bare=bare)) == tip(there)


@pytest.mark.posix
@pytest.mark.parametrize("pattern", [".pyvcs", ".pyvcs/tmp-*"])
def test_a_clone_follows_no_link_to_packs(link: DyingLink, tmp_path: Path, pattern: str) -> None:
    cut_clone(link, tmp_path / "clone")
    [folder] = (tmp_path / "clone").glob(pattern)
    folder.symlink_to(folder.rename(tmp_path / "elsewhere"))
    with pytest.raises(Refused, match="is not empty"):
        clone(link.url, tmp_path / "clone")
    assert has_piece_of_photo(tmp_path / "elsewhere")


@pytest.mark.git
def test_a_clone_takes_no_packs_that_git_has_checked_out(link: DyingLink, tmp_path: Path) -> None:
    target = tmp_path / "project" / "clone"
    cut_clone(link, target, bare=True)
    for command in (["init", "--quiet"], ["add", "--force", "."]):
        subprocess.run(["git", *command], cwd=target.parent, check=True)
    with pytest.raises(NotARepository, match="git tracks"):
        clone(link.url, target, bare=True)


@pytest.mark.root
def test_a_clone_takes_no_packs_of_another_user(link: DyingLink, tmp_path: Path) -> None:
    cut_clone(link, tmp_path / "clone", bare=True)
    os.chown(tmp_path / "clone" / ".pyvcs", 12345, 12345)
    with pytest.raises(LocationTaken, match="belongs to another user"):
        clone(link.url, tmp_path / "clone", bare=True)
