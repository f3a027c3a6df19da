"""An update renames a file that only has a new name, and knows the files that it has written."""

import errno
import os
import shutil
from pathlib import Path

import pytest

from pyvcs.operations.branch import switch
from pyvcs.operations.status import status
from pyvcs.replica import Replica
from pyvcs.worktree import stat_cache
from pyvcs.worktree.stat_cache import UNKNOWN, StatCache
from pyvcs.worktree.update import replace_files
from support.dying_updates import replace_and_die
from support.people import commit, new_repository, root_of, write

DATE = 1_561_939_200
TEXT = "".join(f"line {number}\n" for number in range(20))


def about_to_receive(top: Path, old: str, changes: dict[str, str | None]) -> Replica:
    """Return a repository with an old file, whose branch `other` has some changes."""
    replica = new_repository(top / "here")
    commit(replica, {old: TEXT})
    switch(replica, "other", create=True)
    commit(replica, {old: None})
    shutil.rmtree(root_of(replica) / Path(old).parts[0], ignore_errors=True)
    commit(replica, changes)
    switch(replica, "main")
    os.utime(root_of(replica) / old, (DATE, DATE))
    return replica


@pytest.mark.parametrize(
    ("old", "new", "is_same_inode"),
    [("scans/a", "italy/2019/a", True), ("a", "a/b", False), ("a/b", "a", False)],
)
def test_it_keeps_its_date(tmp_path: Path, old: str, new: str, *, is_same_inode: bool) -> None:
    replica = about_to_receive(tmp_path, old, {new: TEXT})
    before = (root_of(replica) / old).stat()
    switch(replica, "other")
    after = (root_of(replica) / new).stat()
    assert (after.st_mtime, os.path.samestat(before, after)) == (DATE, is_same_inode)
    assert not status(replica).changes
    assert not (root_of(replica) / "scans").exists()


def test_an_edit_gets_a_new_date(tmp_path: Path) -> None:
    replica = about_to_receive(tmp_path, "a", {"b": TEXT + "more\n"})
    switch(replica, "other")
    assert (root_of(replica) / "b").stat().st_mtime > DATE


@pytest.mark.parametrize("second", [{"new/b": TEXT}, {"b": "edited"}, {"b": None}])
def test_hard_links_to_one_file_can_both_change(
    tmp_path: Path, second: dict[str, str | None]
) -> None:
    replica = new_repository(tmp_path / "here")
    root = root_of(replica)
    commit(replica, {"a": TEXT, "b": TEXT})
    switch(replica, "other", create=True)
    commit(replica, {"a": None, "b": None, "new/a": TEXT} | second)
    switch(replica, "main")
    (root / "b").unlink()
    (root / "b").hardlink_to(root / "a")
    switch(replica, "other")
    assert (root / "new/a").read_text() == TEXT
    assert not status(replica).changes


def test_it_is_copied_to_another_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    replica = about_to_receive(tmp_path, "a", {"disk/b": TEXT})
    rename = replace_files._replace

    def within_a_disk(source: replace_files.Location, target: replace_files.Location) -> None:
        if not source[0].endswith(b".tmp"):
            raise OSError(errno.EXDEV, "Invalid cross-device link")
        rename(source, target)

    monkeypatch.setattr(replace_files, "_replace", within_a_disk)
    switch(replica, "other")
    assert (root_of(replica) / "disk/b").stat().st_mtime == DATE
    assert not status(replica).changes


@pytest.mark.slow
def test_it_goes_back_with_its_date_after_a_crash(tmp_path: Path) -> None:
    replica = about_to_receive(tmp_path, "d/a", {"other": "file"})
    file = replica.stat_cache(replica.refs.position.commit).get(b"d/a").file
    replace_and_die(replica, {b"d/a": None, b"e/b": file})
    assert not status(replica).changes
    assert (root_of(replica) / "d/a").stat().st_mtime == DATE


@pytest.mark.parametrize("is_racy", [False, True])
def test_a_scan_reads_only_new_files_whose_date_could_hide_an_edit(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, *, is_racy: bool
) -> None:
    replica = about_to_receive(tmp_path, "a", {"moved": TEXT, "new": "one"})
    monkeypatch.setattr(stat_cache, "_TICK_NS", 3600 * 10**9 if is_racy else 0)
    switch(replica, "other")
    cache = StatCache.load(replica.backend)
    assert cache.get(b"moved").stat != UNKNOWN
    assert (cache.get(b"new").stat == UNKNOWN) == is_racy
    write(root_of(replica), {"moved": TEXT.upper()})
    assert [change.path for change in status(replica).changes] == [b"moved"]
