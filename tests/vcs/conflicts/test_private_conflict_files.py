"""What a merge writes beside a file is no more readable than that file."""

import os
import sys
from pathlib import Path

import pytest

from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.people import Files, commit, new_repository
from support.terminals.terminal import Terminal

LONG = "key" + "é" * 120


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    ("base", "ours", "theirs"),
    [
        ({"key": "1\n"}, {"key": "2\n"}, {"key": "3\n"}),
        ({"key": "\0a"}, {"key": "\0b"}, {"key": "\0c"}),
        ({"key.json": '{"a": 1}'}, {"key.json": '{"a": 2}'}, {"key.json": '{"a": 3}'}),
        ({"other": "1\n"}, {"key": "2\n"}, {"key/below": "3\n"}),
        ({"other": "1\n"}, {"key": "2\n"}, {"other": None, "key": "1\n"}),
        ({LONG: "1\n"}, {LONG: "2\n"}, {LONG: "3\n"}),
        ({"other": "1\n"}, {LONG: "2\n"}, {f"{LONG}/below": "3\n"}),
    ],
)
def test_files_beside_a_private_one_are_private(
    tmp_path: Path, base: Files, ours: Files, theirs: Files
) -> None:
    peer = new_repository(tmp_path / "peer")
    commit(peer, base)
    folder = tmp_path / "you"
    you = clone(tmp_path / "peer", folder)
    commit(peer, theirs)
    commit(you, ours)
    for name in {*base, *ours}:
        (folder / name).chmod(0o600)
    assert sync(you, peer).conflicts
    assert {path.stat().st_mode & 0o777 for path in folder.glob("key*") if path.is_file()} == {
        0o600
    }


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="needs names that aren't UTF-8")
@pytest.mark.parametrize("name", [b"key" + b"\xe9" * 230, b"\xe9" * 230], ids=["start", "nothing"])
@pytest.mark.parametrize("mode", [0o600, 0o644])
def test_a_long_name_may_lose_most_of_its_bytes_in_that_of_the_copy(
    tmp_path: Path, name: bytes, mode: int
) -> None:
    you = Terminal.init(tmp_path / "you")
    file = you.folder / os.fsdecode(name)
    you.commit("base", {file.name: "\0a"})
    you.run("switch", "-c", "other")
    you.commit("theirs", {file.name: "\0b"})
    you.run("switch", "main")
    you.commit("ours", {file.name: "\0c"})
    usual = file.stat().st_mode & 0o777
    file.chmod(mode)
    you.run("merge", "other", check=False)
    modes = {path.stat().st_mode & 0o777 for path in you.folder.glob("*conflict*")}
    assert modes == {0o600 if mode == 0o600 else usual}


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(("name", "form"), [("key", "\0%d"), ("key.json", '{"a": %d}')])
def test_the_next_command_closes_the_conflict_files_of_a_file_that_you_have_closed(
    tmp_path: Path, name: str, form: str
) -> None:
    peer = new_repository(tmp_path / "peer")
    commit(peer, {name: form % 1})
    folder = tmp_path / "you"
    you = clone(tmp_path / "peer", folder)
    commit(peer, {name: form % 2})
    commit(you, {name: form % 3})
    assert sync(you, peer).conflicts
    for path in folder.glob("key*"):
        path.chmod(0o644)
    Terminal(folder).run("status", check=False)
    (folder / name).chmod(0o640)
    Terminal(folder).run("status", check=False)
    assert {path.stat().st_mode & 0o777 for path in folder.glob("key*conflict*")} == {0o640}
