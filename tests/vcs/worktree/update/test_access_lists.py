"""On macOS and Windows, too, a file keeps its access control list. Linux: test_permissions.py."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from pyvcs.state.access_lists import (
    OWNER_ONLY_LISTS,
    AccessLists,
    read_access_lists,
    write_access_lists,
)
from pyvcs.state.atomic_write import replace_file
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.skipif(
    sys.platform not in ("darwin", "win32"), reason="needs the lists of macOS or Windows"
)


def lists_of(path: Path) -> AccessLists:
    return read_access_lists(os.fsencode(path))


def close(path: Path) -> AccessLists:
    """Give a file a list of its own, and return that."""
    usual = lists_of(path)
    if sys.platform == "darwin":
        subprocess.run(["chmod", "+a", "nobody deny read", path], check=True)
    else:
        assert write_access_lists(OWNER_ONLY_LISTS, os.fsencode(path), -1)
    assert lists_of(path) != usual
    return lists_of(path)


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    here = Terminal.init(tmp_path / "here")
    here.commit("first", {"key": "\0a", "page": "1\n"})
    here.run("switch", "-c", "later")
    here.commit("edit", {"key": "\0b", "page": "2\n"})
    here.run("switch", "main")
    return here


def test_a_replaced_or_renamed_file_keeps_its_list(here: Terminal) -> None:
    usual, own = lists_of(here.folder / "page"), close(here.folder / "key")
    here.run("switch", "later")
    assert [lists_of(here.folder / name) for name in ("key", "page")] == [own, usual]
    here.run("mv", "key", "secret")
    here.run("commit", "-m", "rename")
    here.run("switch", "main")
    assert lists_of(here.folder / "key") == own


def test_conflict_files_get_the_list_of_their_file(here: Terminal) -> None:
    here.commit("ours", {"key": "\0c"})
    own = close(here.folder / "key")
    here.run("merge", "later", check=False)
    assert {lists_of(path) for path in here.folder.glob("key*conflict*")} == {own}


def test_an_output_file_keeps_its_list(tmp_path: Path) -> None:
    file = tmp_path / "out"
    file.write_bytes(b"old")
    own = close(file)
    replace_file(str(file), b"new")
    assert (file.read_bytes(), lists_of(file)) == (b"new", own)


@pytest.mark.skipif(sys.platform != "win32", reason="only Windows has these entries")
def test_what_is_only_for_you_names_you_and_not_its_owner(here: Terminal) -> None:
    for lists in (close(here.folder / "key"), lists_of(here.folder / ".pyvcs")):
        assert b";OW)" not in dict(lists)["sddl"]
