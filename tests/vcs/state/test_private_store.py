"""Other accounts can't read your files from `.pyvcs`, and hear why."""

import os
import shutil
import stat
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.posix


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode) & 0o777


def test_a_new_store_is_private_but_no_working_tree(tmp_path: Path) -> None:
    """Guard: A new store has mode 700."""
    here = Terminal.init(tmp_path / "here")
    here.run("clone", ".", "../clone")
    here.run("init", "--bare", "../bare")
    assert mode_of(tmp_path / "here/.pyvcs") == mode_of(tmp_path / "clone/.pyvcs") == 0o700
    assert mode_of(tmp_path / "bare") == 0o700
    assert mode_of(tmp_path / "clone") == mode_of(here.folder)


@pytest.mark.parametrize("words", ["init --bare", "init --folder", "clone --bare ."])
@pytest.mark.parametrize("is_for_group", [False, True])
def test_a_new_remote_is_closed_except_in_the_folder_of_a_group(
    tmp_path: Path, words: str, *, is_for_group: bool
) -> None:
    here = Terminal.init(tmp_path / "here")
    tmp_path.chmod(0o2775 if is_for_group else 0o755)
    here.run(*words.split(), "../new/hub")
    assert mode_of(tmp_path / "new/hub") == (mode_of(here.folder) if is_for_group else 0o700)


@pytest.fixture
def outer(tmp_path: Path) -> Iterator[Terminal]:
    """A working tree around another one, `inner`, whose store is closed to us."""
    outer = Terminal.init(tmp_path / "outer")
    outer.run("init", "inner")
    outer.write("inner/diary", "private")
    store = outer.folder / "inner/.pyvcs"
    store.chmod(0)
    yield outer
    store.chmod(0o700)


def run_unprivileged(terminal: Terminal, words: str) -> Done:
    """Run pyvcs so that permissions count, even for root."""
    if os.geteuid() != 0:
        return terminal.run_process(*words.split(), check=False)
    if shutil.which("setpriv") is None:
        pytest.skip("root can read everything")
    drop = "setpriv --bounding-set=-all --inh-caps=-all"
    return terminal.type_line(f"{drop} '{sys.executable}' -m pyvcs {words}")


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    ["-C inner status", "clone inner ../copy", "sync inner", "init inner", "serve --stdio inner"],
)
def test_an_account_that_is_locked_out_hears_of_chmod(outer: Terminal, words: str) -> None:
    done = run_unprivileged(outer, words)
    assert done.code != 0
    assert f"chmod g+rwx {outer.folder}/inner/.pyvcs" in done.out + done.err


@pytest.mark.slow
def test_a_closed_repository_still_keeps_its_files_out_of_the_one_above(outer: Terminal) -> None:
    outer.write("mine", "1")
    assert run_unprivileged(outer, "status --short").out == "?? mine\n"


@pytest.mark.slow
def test_a_command_that_needs_no_repository_works_beside_a_closed_one(outer: Terminal) -> None:
    assert run_unprivileged(outer, "-C inner merge-file diary diary diary").out == "private"
