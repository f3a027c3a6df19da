"""No link or FIFO in a peer or a storage makes a command change or leak your files, or hang."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from support.project_files import ROOT

pytestmark = pytest.mark.posix

COMMANDS_BY_KIND = {
    "tree": ["sync", "clone", "repair-from", "own-merge"],
    "bare": ["watch", "own-serve", "own-repair", "own-gc"],
    "storage": ["watch", "clone", "repack", "check"],
}
ALL = [(kind, command) for kind, commands in COMMANDS_BY_KIND.items() for command in commands]


@pytest.fixture(scope="module")
def folders(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """A folder for each kind of peer, so that each is built only once."""
    return {kind: tmp_path_factory.mktemp(kind) for kind in COMMANDS_BY_KIND}


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "command"), ALL)
def test_nothing_outside_changes_leaks_or_hangs(
    folders: dict[str, Path], kind: str, command: str
) -> None:
    """Law: A sync follows no symlink inside a remote at a path, and uses neither its settings nor
    its working tree. The exceptions, which docs/internals/inputs.md lists, need `safe.directory`.

    Guard: In a repository or folder remote, we follow no links, and open only regular files.

    Not handled: A hard link can be swapped in just after our check, if the system lets the attacker
    create it. On Windows, so can a symlink or a junction. A file that is truncated during a sync
    can crash the process. With `safe.directory`, the folder `.pyvcs`, its `config` and `exclude`
    files and its hooks may be symlinks, but nothing else in it.
    """
    done = subprocess.run(
        [sys.executable, "-m", "support.replication.swapped_files", kind, command],
        cwd=folders[kind],
        env={**os.environ, "PYTHONPATH": os.fspath(ROOT / "tests")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    results = done.stdout.splitlines()
    assert len(results) >= 10
    assert [line for line in results if not line.startswith("ok ")] == []
