"""An incoming change doesn't change who can read a file or folder."""

from __future__ import annotations

import os
from pathlib import Path
from stat import S_IMODE

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.skipif(os.name == "nt", reason="needs permissions")


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"own/diary": "Monday\n"})
    here.run("switch", "-c", "later")
    return here


@pytest.mark.parametrize(
    ("before", "committed", "after"),
    [(0o600, 0o644, 0o600), (0o666, 0o644, 0o666), (0o400, 0o644, 0o400), (0o640, 0o755, 0o750)],
)
def test_a_replaced_file_keeps_its_permissions(
    here: Terminal, before: int, committed: int, after: int
) -> None:
    diary = here.folder / "own/diary"
    diary.chmod(committed)
    here.commit("edit", {"own/diary": "Tuesday\n"})
    here.run("switch", "main")
    diary.chmod(before)
    here.run("switch", "later")
    assert (diary.read_text(), S_IMODE(diary.stat().st_mode)) == ("Tuesday\n", after)
    here.run("switch", "main")
    assert S_IMODE(diary.stat().st_mode) == before


def test_a_renamed_file_and_its_folder_stay_private(here: Terminal) -> None:
    here.run("mv", "own/diary", "own/journal")
    here.run("commit", "-A", "-m", "rename")
    folder = here.folder / "own"
    folder.chmod(0o700)
    (folder / "journal").chmod(0o600)
    here.run("switch", "main")
    assert S_IMODE(folder.stat().st_mode) == 0o700
    assert S_IMODE((folder / "diary").stat().st_mode) == 0o600


@pytest.mark.root
def test_a_private_file_keeps_its_owner_when_root_replaces_it(here: Terminal) -> None:
    diary = here.folder / "own/diary"
    here.commit("edit", {"own/diary": "Tuesday\n"})
    os.chown(diary, 1234, 5678)
    diary.chmod(0o600)
    here.run("switch", "main")
    status = diary.stat()
    assert diary.read_text() == "Monday\n"
    assert (status.st_uid, status.st_gid, S_IMODE(status.st_mode)) == (1234, 5678, 0o600)
