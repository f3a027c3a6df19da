"""In your home folder, new dotfiles are only for you. Everywhere else, the umask decides."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path
from stat import S_IMODE

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix

FILES = {".mailrc": "a\n", ".ssh/config": "b\n", ".local/run": "c\n", "www/.htaccess": "d\n"}


@pytest.fixture(autouse=True)
def usual_umask() -> Iterator[None]:
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture
def source(tmp_path: Path) -> Terminal:
    source = Terminal.init(tmp_path / "source")
    source.write(".local/run", "")
    (source.folder / ".local/run").chmod(0o755)
    source.commit("first", FILES)
    return source


@pytest.fixture
def home(source: Terminal, tmp_path: Path) -> Terminal:
    home = Terminal(tmp_path / "home")
    home.environ["HOME"] = str(home.folder)
    home.run("clone", str(source.folder), ".")
    return home


def modes(terminal: Terminal, *names: str) -> list[int]:
    return [S_IMODE((terminal.folder / name).stat().st_mode) for name in names]


def test_only_dotfiles_arrive_private(home: Terminal) -> None:
    assert modes(home, ".mailrc", ".ssh", ".ssh/config") == [0o600, 0o700, 0o600]
    assert modes(home, ".local/run", "www", "www/.htaccess") == [0o700, 0o755, 0o644]
    assert home.run("status", "--short").out == ""


@pytest.mark.parametrize(
    "commands",
    [
        ["stash -u", "stash pop"],
        ["commit -Am new", "switch --detach HEAD~", "switch main"],
        ["commit -Am new", "rm -r .mail", "restore --source HEAD .mail"],
        ["commit -Am new", "rm -r .mail", "undo"],
        ["commit -Am new", "revert HEAD", "revert HEAD"],
    ],
)
def test_a_dotfile_comes_back_private(home: Terminal, commands: list[str]) -> None:
    home.write(".mail/login", "sesame\n")
    for command in commands:
        home.run(*command.split())
    assert modes(home, ".mail", ".mail/login") == [0o700, 0o600]


def test_a_dotfile_that_you_open_stays_open(source: Terminal, home: Terminal) -> None:
    (home.folder / ".mailrc").chmod(0o644)
    source.commit("edit", {".mailrc": "new\n"})
    home.run("sync")
    assert (home.read(".mailrc"), modes(home, ".mailrc")) == ("new\n", [0o644])


def test_a_file_that_becomes_a_dotfile_is_private(source: Terminal, home: Terminal) -> None:
    source.run("mv", "www/.htaccess", ".login")
    source.run("commit", "-m", "rename")
    home.run("sync")
    assert modes(home, ".login") == [0o600]


@pytest.mark.parametrize("content", [b"text\n", b"\0binary"])
def test_the_files_of_a_conflict_are_private(
    source: Terminal, home: Terminal, content: bytes
) -> None:
    source.commit("theirs", {".mailrc": b"their " + content})
    home.commit("ours", {".mailrc": b"our " + content})
    home.run("sync", check=False)
    names = [path.name for path in home.folder.glob(".mailrc*")]
    assert len(names) > 1
    assert set(modes(home, *names)) == {0o600}


@pytest.mark.parametrize("folder", [".", ".cache/build"])
def test_other_working_trees_are_as_usual(source: Terminal, tmp_path: Path, folder: str) -> None:
    """A closed folder may be copied into an image, and one above your home may be `/`."""
    there = Terminal(tmp_path / "other" / folder)
    there.folder.chmod(0o700)
    there.environ["HOME"] = str(tmp_path / ("other/root" if folder == "." else "other"))
    there.run("clone", str(source.folder), ".")
    assert modes(there, ".mailrc", ".ssh") == [0o644, 0o755]


def test_the_home_of_a_group_is_as_usual(source: Terminal, home: Terminal) -> None:
    home.folder.chmod(0o2770)
    source.commit("new", {".new": "1\n"})
    home.run("sync")
    assert modes(home, ".new") == [0o644]


@pytest.mark.root
def test_root_does_not_lock_you_out_of_your_dotfiles(source: Terminal, home: Terminal) -> None:
    os.chown(home.folder, 1234, -1)
    source.commit("new", {".new": "1\n"})
    home.run("sync")
    assert modes(home, ".new") == [0o644]
