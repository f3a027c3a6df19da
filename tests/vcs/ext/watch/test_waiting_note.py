"""The note that lists the files that wait stays on this machine."""

from pathlib import Path

import pytest

from pyvcs.ext.watch.waiting_note import write_waiting_note
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import SkipReason
from support.terminals.terminal import Terminal

NOTE = "pyvcs-not-synced.md"


def write_note(ann: Terminal, *paths: bytes) -> None:
    with Replica.open(ann.folder) as replica:
        warnings = ["ignore it" for _ in paths]
        write_waiting_note(replica, dict.fromkeys(paths, SkipReason.SECRET), warnings)


def test_no_commit_takes_the_note_and_it_goes_when_nothing_waits(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    write_note(ann, b"diary.key")
    assert "- diary.key: may contain passwords" in ann.read(NOTE)
    ann.write("plan", "swim\n")
    ann.run("commit", "-Am", "all")
    assert ann.run("ls-files").out == "plan\n"
    write_note(ann)
    assert not (ann.folder / NOTE).exists()


@pytest.mark.slow
def test_a_single_round_removes_an_outdated_note(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    write_note(ann, b"diary.key")
    ann.run("watch", "--once", "--every=0.01", "../hub")
    assert not (ann.folder / NOTE).exists()


@pytest.mark.parametrize("git", ["ann/.git", ".git"])
def test_git_finds_no_note_to_commit(tmp_path: Path, git: str) -> None:
    ann = Terminal.init(tmp_path / "ann")
    write_note(ann, b"diary.key")
    (tmp_path / git).mkdir()
    write_note(ann, b"diary.key")
    assert not (ann.folder / NOTE).exists()
