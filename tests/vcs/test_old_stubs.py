"""A history with files that 0.7.0 has erased gets one error, whose advice works."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack_index import CHUNK_LIST, PackEntry, PackIndex, encode_index
from support.project_files import ROOT
from support.real_release import unpack_release, with_release
from support.terminals.terminal import Terminal


@pytest.fixture
def ada(tmp_path: Path) -> Terminal:
    Terminal.init(tmp_path / "other")  # This sets the author.
    folder = shutil.copytree(ROOT / "fixtures/erased-0.7.0", tmp_path / "old") / "repository"
    (folder / "dot-pyvcs").rename(folder / ".pyvcs")
    return Terminal(folder)


def contents_below(folder: Path) -> dict[Path, bytes]:
    """Return all files but the lock and the replica id, which the fixture lacks."""
    files = (path for path in folder.rglob("*") if not path.name.startswith(("lock", "replica")))
    return {path: path.read_bytes() for path in files if path.is_file()}


@pytest.mark.parametrize(
    "command",
    [
        "status",
        "commit -m more",
        "switch topic",
        "fsck --repair",
        "gc --prune=now",
        "filter --yes --lost",
        "sync",
        "clone . ../new",
        "clone ../storage ../new",
        "-C ../../other filter --yes --lost --replace ../old/storage",
    ],
)
def test_a_command_says_what_to_do_and_changes_nothing(ada: Terminal, command: str) -> None:
    ada.write("notes.txt", "an edit")
    before = contents_below(ada.folder.parent)
    failed = ada.run(*command.split(), check=False)
    assert failed.code != 0
    assert failed.err.count("with pyvcs 0.8.0, run `pyvcs filter --lost`") == 1
    assert contents_below(ada.folder.parent) == before


@pytest.mark.git
@pytest.mark.slow
def test_the_history_works_again_after_the_filter_of_0_8_0(ada: Terminal, tmp_path: Path) -> None:
    old = with_release(ada, unpack_release(tmp_path / "release"))
    old.run_process("filter", "--yes", "--lost", "--replace", "origin")
    ada.run("fsck")
    ada.run("clone", "../storage", "../new")


def test_other_fields_with_the_numbers_of_a_stub_are_no_stub() -> None:
    oid, entry = Oid(bytes(32)), PackEntry(0, start=40, length=CHUNK_LIST, kind=Kind.BLOB)
    assert PackIndex(encode_index({oid: entry}, 0), "pack").find(oid) == entry
