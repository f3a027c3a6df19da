"""Repositories in which pyvcs 0.2.0 has left conflicts open.

That version wrote the fixtures. Two commits set `m.json` and `t.txt` to "ann" and "bob". The tip of
`open` is their canonical merge, `committed` has one more commit, and `open.bundle` is a git export.
"""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts
from pyvcs.objects.kind import Kind
from pyvcs.replica import Replica
from support.project_files import ROOT
from support.terminals.terminal import Terminal

FIXTURES = ROOT / "fixtures" / "legacy-conflicts"
MERGE = "d549057deb67"


def checked_out(name: str, tmp_path: Path) -> Terminal:
    terminal = Terminal.init(tmp_path / name)
    shutil.copytree(FIXTURES / name, terminal.folder / ".pyvcs", dirs_exist_ok=True)
    terminal.run("restore", ".")
    return terminal


def hinted_commands(terminal: Terminal) -> list[list[str]]:
    return [hint.split() for hint in re.findall(r"`pyvcs (.*?)`", terminal.run("status").err)]


def test_the_hint_turns_the_conflicts_of_a_sync_into_files(tmp_path: Path) -> None:
    terminal = checked_out("open", tmp_path)
    [merge] = hinted_commands(terminal)
    terminal.run(*merge, check=False)
    found = conflicts(Replica.open(terminal.folder))
    assert [conflict.path for conflict in found] == [b"m.json", b"t.txt"]
    assert "0.2.0" not in terminal.run("status").err


def test_the_hints_show_and_close_committed_conflicts(tmp_path: Path) -> None:
    terminal = checked_out("committed", tmp_path)
    for command in (("clone", ".", "../clone"), ("sync", "../clone"), ("conflicts",)):
        result = terminal.run(*command, check=False)
        assert result.code == 1
        assert "main has open conflicts from pyvcs 0.2.0" in result.err
    diff, commit = hinted_commands(terminal)
    assert {"ann", "bob"} <= set(re.findall(r"\w+", terminal.run(*diff).out))
    assert "closes the conflicts" in terminal.run(*commit).err
    terminal.run("undo")
    assert hinted_commands(terminal) == [diff, commit]
    terminal.run(*commit)
    terminal.run("gc")
    assert "0.2.0" not in terminal.run("sync", "../clone").err
    for replica in (terminal, Terminal(tmp_path / "clone")):
        replica.run("fsck")
        assert MERGE in replica.run("log", "--oneline").out


def test_erasing_a_document_erases_the_values_of_its_conflicts(tmp_path: Path) -> None:
    terminal = checked_out("committed", tmp_path)
    terminal.run("rm", "m.json")
    terminal.run("commit", "-m", "Remove the secret")
    terminal.run("erase", "--yes", "m.json")
    store = Replica.open(terminal.folder).store
    blobs = [store.blob(oid) for oid, kind in store.oids() if kind is Kind.BLOB]
    assert not any(b'"ann"' in blob for blob in blobs)
    terminal.run("fsck")


@pytest.mark.git
@pytest.mark.extension
def test_exports_go_on_in_the_git_repository_of_the_old_version(tmp_path: Path) -> None:
    terminal = checked_out("committed", tmp_path)
    bundle = FIXTURES / "open.bundle"
    subprocess.run(["git", "clone", "-q", "--bare", bundle, tmp_path / "git"], check=True)
    assert "pyvcs git import" in terminal.run("git", "export", "../git", check=False).err
    assert "imported 0 commits" in terminal.run("git", "import", "../git").out
    assert "exported 1 commit," in terminal.run("git", "export", "../git").out
