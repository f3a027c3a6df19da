"""A new watcher says so if other accounts may read what arrives, or what it sends."""

import os
import re
import struct
import sys
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from support.terminals.terminal import Terminal


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(("mode", "is_told"), [(0o755, True), (0o750, False)])
@pytest.mark.parametrize("has_commits", [False, True])
def test_only_an_open_folder_gets_the_note(mode: int, *, is_told: bool, has_commits: bool) -> None:
    with TemporaryDirectory(dir="/tmp") as home:  # The folders of pytest are closed.
        ann = Terminal(Path(home, "notes"))
        if has_commits:
            ann.run("init")
            ann.commit("first", {"todo": "milk\n"})
        ann.folder.chmod(0o755)
        Path(home).chmod(mode)
        watch = "watch", "--once", "--every=0.01", "../stick"
        assert ("chmod 700" in ann.run(*watch).err) == is_told
        assert "chmod 700" not in ann.run(*watch).err


@pytest.fixture
def top() -> Iterator[Path]:
    """A folder that every account can enter, unlike those of pytest."""
    before = os.umask(0o022)
    with TemporaryDirectory(dir="/tmp") as folder:
        Path(folder).chmod(0o755)
        yield Path(folder)
    os.umask(before)


def first_watch(terminal: Terminal, remote: Path) -> tuple[int, bool]:
    """Return the permissions of a remote, and whether the watcher says how to close it."""
    said = terminal.run("watch", "--once", "--every=0.01", str(remote)).err
    return remote.stat().st_mode & 0o777, f"chmod 700 {remote}" in said


@pytest.mark.posix
@pytest.mark.parametrize(
    ("notes", "disk", "remote", "is_told"),
    [
        (0o700, 0o755, 0o700, False),
        (0o755, 0o755, 0o700, False),
        (0o755, 0o2775, 0o755, False),
        (0o750, 0o2775, 0o755, True),
        (0o700, 0o2770, 0o755, False),
        (0o700, 0o2775, 0o755, True),
    ],
)
def test_a_closed_folder_gets_a_closed_remote_or_a_note(
    top: Path, notes: int, disk: int, remote: int, *, is_told: bool
) -> None:
    """Law: The folder that pyvcs creates for a bare repository or an unencrypted remote is for its
    owner only. That doesn't apply inside a folder with the setgid bit.
    """
    ann = Terminal(top / "notes")
    ann.folder.chmod(notes)
    (top / "disk").mkdir()
    (top / "disk").chmod(disk)
    assert first_watch(ann, top / "disk/hub") == (remote, is_told)


@pytest.mark.slow
@pytest.mark.posix
def test_dotfiles_get_a_closed_remote_but_one_that_you_open_stays_open(top: Path) -> None:
    ann = Terminal(top / "home")
    ann.environ["HOME"] = str(ann.folder)
    ann.write(".pyvcsignore", "/*\n!/.pyvcsignore\n")
    assert first_watch(ann, top / "first") == (0o700, False)
    (top / "second").mkdir()
    ann.run("init", "--folder", str(top / "second"))
    assert (top / "second").stat().st_mode & 0o777 == 0o700
    (top / "second").chmod(0o755)
    assert first_watch(ann, top / "second") == (0o755, True)


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("arguments", [[], ["origin"], ["../hub"]])
def test_an_open_remote_that_you_add_yourself_gets_the_note_once(
    top: Path, arguments: list[str]
) -> None:
    ann = Terminal.init(top / "notes")
    ann.folder.chmod(0o700)
    ann.run("init", "--bare", "../hub")
    (top / "hub").chmod(0o755)
    ann.run("remote", "add", "origin", "../hub")
    watch = "watch", "--once", "--every=0.01", *arguments
    [command] = re.findall("`(chmod .*?)`", ann.run(*watch).err)
    assert "chmod" not in ann.run(*watch).err
    assert ann.type_line(command).code == 0
    assert (top / "hub").stat().st_mode & 0o777 == 0o700


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    ("setup", "arguments"),
    [
        ("pyvcs remote add backup ../open && pyvcs config remote.backup.watch true", []),
        ("pyvcs remote add backup ../open && pyvcs config remote.backup.watch true", ["backup"]),
        ("pyvcs config remote.origin.url ../open", []),
        ("pyvcs config remote.origin.url ../open", ["--no-commit"]),
        ("true", ["--no-commit", "../open"]),
    ],
)
def test_an_open_remote_that_comes_later_gets_the_note_once(
    top: Path, setup: str, arguments: list[str]
) -> None:
    ann = Terminal(top / "notes")
    ann.folder.chmod(0o700)
    assert first_watch(ann, top / "closed") == (0o700, False)
    ann.run("init", "--bare", "../open")
    (top / "open").chmod(0o755)
    assert ann.type_line(setup).code == 0
    watch = "watch", "--once", "--every=0.01", *arguments
    assert len(re.findall("`chmod 700 .*open`", ann.run(*watch).err)) == 1
    assert "chmod" not in ann.run(*watch).err


@pytest.fixture
def dotfiles(tmp_path: Path) -> Terminal:
    """A home folder as in the guide, whose list lets in a password that the watcher withholds."""
    home = Terminal(tmp_path / "home")
    home.environ["HOME"] = str(home.folder)
    home.write(".pyvcsignore", "/*\n!/.pyvcsignore\n!/.pyvcs.toml\n!/.netrc\n!/.bashrc\n")
    home.write(".bashrc", "true\n")
    home.run("watch", "--once", "--every=0.01", "../stick")
    home.write(".netrc", "machine example.org login ann password sesame\n")
    return home


@pytest.mark.slow
@pytest.mark.parametrize(
    "command", ["watch --once --every=0.01", "status", "add -A", "commit -Am all"]
)
def test_the_hint_for_a_withheld_dotfile_names_the_ignore_file_that_works(
    dotfiles: Terminal, command: str
) -> None:
    done = dotfiles.run(*command.split(), check=False)
    [ignore_file] = re.findall(r"list it in (\S+)", done.out + done.err)
    dotfiles.write(ignore_file, dotfiles.read(ignore_file) + ".netrc\n")
    done = dotfiles.run(*command.split())
    assert ".netrc" not in done.out + done.err


@pytest.mark.slow
def test_the_hint_for_untracking_a_dotfile_names_it_too(dotfiles: Terminal) -> None:
    hint = dotfiles.run("rm", "--cached", ".bashrc", check=False).err
    assert "add the line `/.bashrc` to '.pyvcsignore'" in hint
    dotfiles.write(".pyvcsignore", dotfiles.read(".pyvcsignore") + "/.bashrc\n")
    dotfiles.run("commit", "-m", "ignore it", ".pyvcsignore")
    dotfiles.run("rm", "--cached", ".bashrc")


@pytest.mark.posix
@pytest.mark.parametrize("mode", [0o750, 0o770, 0o775, 0o2755])
def test_an_empty_folder_whose_mode_you_have_set_keeps_it(top: Path, mode: int) -> None:
    (top / "hub").mkdir()
    (top / "hub").chmod(mode)
    Terminal(top / "ann").run("init", "--bare", "../hub")
    assert (top / "hub").stat().st_mode & 0o7777 == mode


@pytest.mark.posix
@pytest.mark.parametrize("umask", [0o022, 0o002])
@pytest.mark.parametrize(
    "command", ["init --bare ../hub", "init --folder ../hub", "watch --once --every=0.01 ../hub"]
)
def test_a_hub_is_closed_although_mkdir_came_first(top: Path, command: str, umask: int) -> None:
    os.umask(umask)
    (top / "hub").mkdir()
    Terminal(top / "ann").run(*command.split())
    assert (top / "hub").stat().st_mode & 0o7777 == 0o700
    assert not list((top / "hub").glob("tmp-*"))


@pytest.mark.slow
@pytest.mark.root
@pytest.mark.parametrize("owner", [(0, 54321), (54321, 0)])
def test_an_empty_folder_of_another_group_or_account_stays_open(
    top: Path, owner: tuple[int, int]
) -> None:
    (top / "hub").mkdir()
    os.chown(top / "hub", *owner)
    Terminal(top / "ann").run("init", "--bare", "../hub", check=False)
    assert (top / "hub").stat().st_mode & 0o777 == 0o755


@pytest.mark.skipif(sys.platform != "linux", reason="needs the access lists of Linux")
def test_an_empty_folder_with_an_access_list_stays_open(top: Path) -> None:
    if sys.platform == "linux":  # for mypy
        # As `setfacl -m u:54321:rx` writes it: owner, that account, group, mask and others.
        entries = [(1, 7, -1), (2, 5, 54321), (4, 5, -1), (16, 5, -1), (32, 5, -1)]
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
        (top / "hub").mkdir()
        os.setxattr(top / "hub", "system.posix_acl_access", acl)
    Terminal(top / "ann").run("init", "--bare", "../hub")
    assert (top / "hub").stat().st_mode & 0o777 == 0o755
