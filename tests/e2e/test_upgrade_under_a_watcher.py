"""If pyvcs is replaced under a running watcher, the watcher says so, and damages nothing."""

import json
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

import pyvcs
from pyvcs.cli.exit_codes import INTERNAL, REFUSED
from support.terminals.terminal import Done, Terminal
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.posix]

NEEDS_A_NEW_NAME = "from pyvcs.errors import ADDED\n"
USES_A_NEW_NAME = "import pyvcs.errors\ndef merge_versions(*_, **__): pyvcs.errors.ADDED\n"


def append(file: Path, text: str) -> None:
    file.write_text(file.read_text() + text)


def upgrade(code: str) -> Callable[[Path], None]:
    """Return an upgrade after which a module that loads late needs what an early one has gained."""

    def change(package: Path) -> None:
        append(package / "errors.py", "ADDED = 1\n")
        append(package / "merge/file/merge_file.py", code)

    return change


@pytest.fixture
def package(tmp_path: Path) -> Path:
    """A copy of pyvcs that a test may change."""
    return Path(shutil.copytree(Path(pyvcs.__file__).parent, tmp_path / "site/pyvcs"))


def merge_after(
    change: Callable[[Path], object], package: Path, ann: Terminal, remote: str = "../hub"
) -> Done:
    """Start Ann's watcher, change its `package`, and give it its first merge, which must end it."""
    bob = Terminal(ann.folder.with_name("bob"))
    ann.run("init", "--bare", "../hub")
    ann.write("s.json", '{"a": 1, "b": 1}\n')
    ann.run("watch", "--once", "--every=0.01", remote)
    bob.run("clone", "../hub", ".")
    ann.commit("a", {"s.json": '{"a": 2, "b": 1}\n'})
    bob.commit("b", {"s.json": '{"a": 1, "b": 2}\n'})
    with subprocess.Popen(
        [sys.executable, "-P", "-m", "pyvcs", "watch", "--every=0.1", "--pull"],
        cwd=ann.folder,
        env=ann.environ | {"PYTHONPATH": str(package.parent)},
        stderr=subprocess.PIPE,
        text=True,
    ) as watcher:
        try:
            wait_until(lambda: "watcher is running" in ann.run("status", check=False).out, "it")
            change(package)
            bob.run("sync")
            _, said = watcher.communicate(timeout=PATIENCE_SECONDS)
        finally:
            watcher.kill()
    return Done(watcher.returncode, "", said)


@pytest.mark.parametrize(
    ("change", "is_in_thread"),
    [
        (upgrade(NEEDS_A_NEW_NAME), False),
        (upgrade(NEEDS_A_NEW_NAME), True),
        (upgrade(USES_A_NEW_NAME), False),  # A merge that crashes would count as a conflict.
        (shutil.rmtree, False),
    ],
)
def test_a_watcher_names_an_upgrade_and_its_successor_merges(
    package: Path, tmp_path: Path, change: Callable[[Path], object], *, is_in_thread: bool
) -> None:
    ann = Terminal(tmp_path / "ann")
    ann.environ["PYVCS_SSH"] = "sh -c 'exec sh -c \"$2\"' ssh"
    remote = f"attic:{tmp_path}/hub" if is_in_thread else "../hub"
    done = merge_after(change, package, ann, remote)
    assert (done.code, "was upgraded" in done.err, "crashed" in done.err) == (REFUSED, True, False)
    assert "was upgraded" in ann.run("status", check=False).out
    ann.run("watch", "--once", "--every=0.01", "--pull", check=False)
    assert json.loads(ann.read("s.json")) == {"a": 2, "b": 2}


def test_a_broken_import_without_an_upgrade_is_a_crash(package: Path, tmp_path: Path) -> None:
    append(package / "merge/file/merge_file.py", NEEDS_A_NEW_NAME)
    done = merge_after(lambda _: None, package, Terminal(tmp_path / "ann"))
    assert (done.code, "crashed: ImportError" in done.err) == (INTERNAL, True)
