"""What only pyvcs 0.2.0 wrote gets a clear error, and stays untouched."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from pyvcs.errors import UnsupportedFormat
from pyvcs.replica import Replica
from support.project_files import ROOT
from support.terminals.terminal import Terminal

FIXTURE = ROOT / "fixtures" / "unsupported-0.2.0"
REASON = "only pyvcs 0.2.0 wrote this format"


def contents(folder: Path) -> dict[Path, bytes]:
    files = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder): path.read_bytes() for path in files}


@pytest.fixture
def old(tmp_path: Path) -> Terminal:
    terminal = Terminal.init(tmp_path / "old")
    shutil.copytree(FIXTURE, terminal.folder / ".pyvcs", dirs_exist_ok=True)
    return terminal


@pytest.mark.parametrize(
    "command",
    [
        "status",
        "log",
        "commit -m new",
        "undo",
        "gc --prune",
        "fsck",
        "fsck --repair",
        "clone . ../new",
    ],
)
def test_a_repository_with_conflicts_is_refused(old: Terminal, command: str) -> None:
    result = old.run(*command.split(), check=False)
    assert result.code != 0
    assert REASON in result.err
    assert contents(FIXTURE).items() <= contents(old.folder / ".pyvcs").items()


def test_a_conflict_object_outlasts_gc(old: Terminal) -> None:
    assert REASON in old.run("gc", check=False).err
    with pytest.raises(UnsupportedFormat, match="the conflict object"):
        list(Replica.open(old.folder).store.oids())


def test_a_log_without_kinds_is_not_repaired_away(old: Terminal) -> None:
    with pytest.raises(UnsupportedFormat, match="operation 4 of the log"):
        Replica.open(old.folder).ref_store.repair()
    assert contents(FIXTURE).items() <= contents(old.folder / ".pyvcs").items()


def test_an_encrypted_storage_of_format_2_is_refused(tmp_path: Path) -> None:
    storage = tmp_path / "storage"
    storage.mkdir()
    line = b"pyvcs storage, format 2, encrypted 487ae9a4525d43aa94c048005fdb0c4f\n"
    (storage / "format").write_bytes(line)
    assert REASON in Terminal.init(tmp_path / "ada").run("sync", "../storage", check=False).err
    assert contents(storage) == {Path("format"): line}
