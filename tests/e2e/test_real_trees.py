"""Real trees survive `init`, `commit` and `clone`: no guard loses or refuses their files."""

import filecmp
import os
import shutil
import subprocess
import sysconfig
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.posix]

ROOT = Path(__file__).parents[2]


def files_for_git(you: Terminal, tree: Path) -> set[str]:
    """Return the files that `git add --all` would store in a new repository, without caches."""
    git = ["git", "--git-dir", os.fspath(you.folder.parent / "git"), "--work-tree", "."]
    subprocess.run([*git, "init", "-q"], cwd=tree, env=you.environ, check=True)
    command = [*git, "ls-files", "-z", "--others", "--exclude-standard", "--exclude=__pycache__"]
    listing = subprocess.check_output(command, cwd=tree, env=you.environ)
    names = os.fsdecode(listing).split("\0")[:-1]
    return {name for name in names if not name.endswith("/")}  # These are nested repositories.


def check_round_trip(tree: Path, scratch: Path) -> None:
    you = Terminal.init(scratch / "you")
    names = files_for_git(you, tree)
    for name in names:
        (you.folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(tree / name, you.folder / name, follow_symlinks=False)

    if you.run("commit", "-A", "-m", "all", check=False).code:
        you.run("commit", "-A", "-m", "all", "--force")
    you.run("clone", ".", "../clone")

    clone = scratch / "clone"
    shutil.rmtree(clone / ".pyvcs")
    assert files_for_git(you, clone) == names
    assert [name for name in names if not is_same(you.folder / name, clone / name)] == []


def is_same(original: Path, copy: Path) -> bool:
    if original.is_symlink():
        return original.readlink() == copy.readlink()
    has_same_mode = os.access(original, os.X_OK) == os.access(copy, os.X_OK)
    return has_same_mode and filecmp.cmp(original, copy, shallow=False)


@pytest.mark.slow
@pytest.mark.skipif(not (ROOT / ".gitignore").exists(), reason="would include .venv and build")
def test_a_clone_of_our_own_source_has_what_git_stores(tmp_path: Path) -> None:
    """Law: `commit -A` and the library store everything that isn't ignored, or nothing. `pyvcs help
    ignore` lists the exceptions.
    """
    check_round_trip(ROOT, tmp_path)


@pytest.mark.slow
def test_a_clone_of_the_installed_packages_has_what_git_stores(tmp_path: Path) -> None:
    check_round_trip(Path(sysconfig.get_path("purelib")), tmp_path)
    shutil.rmtree(tmp_path)  # pytest would keep more than a gigabyte.
