"""In your home folder, new dotfiles are only for you. Everywhere else, the umask decides."""

import os
from collections.abc import Iterator
from pathlib import Path
from stat import S_IMODE
from types import FrameType
from typing import Any

import pytest

from support.terminals.terminal import Terminal
from support.tracing import tracing

pytestmark = pytest.mark.posix

FILES = {".mailrc": "a\n", ".ssh/config": "b\n", ".local/run": "c\n", "www/.htaccess": "d\n"}
RULES = {".pyvcsignore": "/Documents\n"}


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
    source.commit("first", FILES | RULES)
    return source


@pytest.fixture
def home(source: Terminal, tmp_path: Path) -> Terminal:
    home = Terminal(tmp_path / "home")
    home.environ["HOME"] = str(home.folder)
    home.run("clone", str(source.folder), ".")
    return home


def modes(terminal: Terminal, *names: str) -> list[int]:
    return [S_IMODE((terminal.folder / name).stat().st_mode) for name in names]


@pytest.mark.slow
def test_only_dotfiles_arrive_private(home: Terminal) -> None:
    assert modes(home, ".mailrc", ".ssh", ".ssh/config") == [0o600, 0o700, 0o600]
    assert modes(home, ".local/run", "www", "www/.htaccess") == [0o700, 0o755, 0o644]
    assert home.run("status", "--short").out == ""


SECRET = {".mail/login": "sesame\n"}
WATCH = "watch --once --every=0.01"
_CHANGING_CALLS = {"open", "mkdir", "rename", "replace", "chmod", "fchmod"}


def open_dot_paths(home: Path) -> dict[Path, int]:
    """Return the inodes of the dot paths that others may use; of `.pyvcs`, only its folder."""
    tops = [path for path in home.glob(".*") if path.name != ".pyvcs"]
    paths = [*tops, *(path for top in tops for path in top.rglob("*"))]
    if any(home.glob(".pyvcs/*")):
        paths.append(home / ".pyvcs")
    return {path: path.lstat().st_ino for path in paths if path.lstat().st_mode & 0o077}


def run_and_spy(home: Terminal, commands: str, stdin: str = "") -> set[str]:
    """Run commands, and return the dot paths that were open after any of their system calls."""
    seen: dict[Path, int] = {}

    def look(_frame: FrameType, event: str, function: Any) -> None:
        if event == "c_return" and function.__name__ in _CHANGING_CALLS:
            seen.update(open_dot_paths(home.folder))

    with tracing(profile=look):
        for command in commands.split("; "):
            assert home.run(*command.split(), check=False, stdin=stdin).code in (0, 1), command
    # The temporary name of an ordinary file begins with a dot, too.
    ordinary = {path.lstat().st_ino for path in home.folder.glob("[!.]*/**/*")}
    ordinary |= {path.lstat().st_ino for path in home.folder.glob("[!.]*")}
    return {str(path) for path, inode in seen.items() if inode not in ordinary}


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        "clone ../source .",
        "init; remote add origin ../source; sync",
        f"{WATCH} ../source",
        f"{WATCH} --pull ../source",
        f"{WATCH} ../new-remote",
    ],
)
def test_no_way_to_start_opens_a_dot_path(source: Terminal, commands: str) -> None:
    home = Terminal(source.folder.with_name("home"))
    home.environ["HOME"] = str(home.folder)
    if commands.startswith(WATCH):
        home.write(".pyvcsignore", RULES[".pyvcsignore"])
        (home.folder / ".pyvcsignore").chmod(0o600)
    assert run_and_spy(home, commands) == set()
    assert (home.folder / (".pyvcs.toml" if "new" in commands else ".ssh/config")).exists()


DROP = "sync; rm -r .mail; commit -m drop"


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        "sync",
        "pull",
        WATCH,
        f"{WATCH} --pull",
        "fetch; merge origin/main",
        "fetch; rebase origin/main",
        "fetch; cherry-pick origin/main",
        "fetch; switch --detach origin/main",
        "fetch; checkout origin/main -- .mail",
        "fetch; restore --source origin/main .mail",
        "fetch; reset --hard origin/main",
        "sync; rm -r .mail; reset --hard",
        "sync; rm -r .mail; undo",
        "sync; mv .mail/login login; undo",
        "sync; undo; redo",
        f"{DROP}; revert HEAD",
        f"{DROP}; restore --source HEAD~ .mail; stash -u; stash pop",
        f"{DROP}; switch -c topic HEAD~; switch main; switch topic",
        "mv .mailrc .mail/login",
    ],
)
def test_no_way_to_write_opens_a_dot_path(source: Terminal, home: Terminal, commands: str) -> None:
    """Law: If the working tree is your home folder, a new path that begins with a dot is for its
    owner only. That doesn't apply inside a folder with the setgid bit.
    """
    source.commit("secret", SECRET)
    assert run_and_spy(home, commands) == set()
    assert modes(home, ".mail", ".mail/login") == [0o700, 0o600]


@pytest.mark.slow
@pytest.mark.parametrize("command", ["sync", "sync; merge --abort", WATCH])
@pytest.mark.parametrize(
    ("ours", "theirs"),
    [
        ({".mail": "ours\n"}, {".mail": "theirs\n"}),
        ({".mail": "\0ours"}, {".mail": "\0theirs"}),
        ({".mail": "a file that steps aside\n"}, SECRET),
    ],
)
def test_no_conflict_opens_a_dot_path(
    source: Terminal, home: Terminal, command: str, ours: dict[str, str], theirs: dict[str, str]
) -> None:
    source.commit("theirs", theirs)
    home.commit("ours", ours)
    (home.folder / ".mail").chmod(0o600)
    assert run_and_spy(home, command) == set()
    assert len(list(home.folder.glob(".mail*"))) > 2 or "abort" in command


@pytest.mark.slow
def test_a_filter_opens_no_dot_path(home: Terminal) -> None:
    home.commit("secret", {".mailrc": "password sesame\n"})
    assert run_and_spy(home, "filter --text --yes", stdin="sesame\n") == set()
    assert "sesame" not in home.read(".mailrc")


@pytest.mark.slow
def test_a_merged_file_is_never_open_before_it_replaces_a_private_one(home: Terminal) -> None:
    assert run_and_spy(home, "merge-file -o .mailrc .mailrc .mailrc .ssh/config") == set()
    assert home.read(".mailrc") == "b\n"


@pytest.mark.slow
def test_a_dotfile_that_you_open_stays_open(source: Terminal, home: Terminal) -> None:
    (home.folder / ".mailrc").chmod(0o644)
    source.commit("edit", {".mailrc": "new\n"})
    home.run("sync")
    assert (home.read(".mailrc"), modes(home, ".mailrc")) == ("new\n", [0o644])


@pytest.mark.slow
def test_a_file_that_becomes_a_dotfile_is_private(source: Terminal, home: Terminal) -> None:
    source.run("mv", "www/.htaccess", ".login")
    source.run("commit", "-m", "rename")
    home.run("sync")
    assert modes(home, ".login") == [0o600]


@pytest.mark.slow
@pytest.mark.parametrize("folder", [".", ".cache/build"])
def test_other_working_trees_are_as_usual(source: Terminal, tmp_path: Path, folder: str) -> None:
    """A closed folder may be copied into an image, and one above your home may be `/`."""
    there = Terminal(tmp_path / "other" / folder)
    there.folder.chmod(0o700)
    there.environ["HOME"] = str(tmp_path / ("other/root" if folder == "." else "other"))
    there.run("clone", str(source.folder), ".")
    assert modes(there, ".mailrc", ".ssh") == [0o644, 0o755]


@pytest.mark.slow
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
