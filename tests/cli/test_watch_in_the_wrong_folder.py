"""One `pyvcs watch` in the wrong folder doesn't send your home folder."""

import re
import shlex
from pathlib import Path

import pytest

from support.terminals.terminal import Done, Terminal

pytestmark = [pytest.mark.posix, pytest.mark.slow]

DOTFILES = "/*\n!/.pyvcsignore\n!/.bashrc\n"


@pytest.fixture
def home(tmp_path: Path) -> Terminal:
    """A home folder with a secret, whose name in HOME is a symlink."""
    home = Terminal(tmp_path / "users/ann")
    for path in (".aws/credentials", ".bashrc", "notes/menu.md"):
        home.write(path, "text\n")
    (tmp_path / "link").symlink_to(home.folder)
    home.environ["HOME"] = str(tmp_path / "link")
    return home


def watch(terminal: Terminal, *arguments: str, folder: str = "") -> Done:
    named = ["-C", folder] if folder else []
    return terminal.run(*named, "watch", "--once", "--every", "0.01", *arguments, check=False)


@pytest.mark.parametrize("has_repository", [False, True])
@pytest.mark.parametrize("folder", ["", "..", "notes/..", "../../link"])
def test_the_home_folder_and_its_parents_need_an_ignore_file(
    home: Terminal, tmp_path: Path, folder: str, *, has_repository: bool
) -> None:
    """Law: `watch` doesn't begin to commit your home folder, or one above it, until that folder has
    a `.pyvcsignore` with a rule.
    """
    stick = tmp_path / "stick"
    if has_repository:
        home.run("init", folder or ".")
    assert "your whole home folder" in watch(home, str(stick), folder=folder).err
    assert not stick.exists()
    assert (home.folder / folder / ".pyvcs").exists() == has_repository
    (home.folder / folder / ".pyvcsignore").write_text(DOTFILES)
    assert watch(home, str(stick), folder=folder).code == 0


@pytest.mark.parametrize("content", ["", "\ufeff# my dotfiles\r\n\n"])
def test_an_ignore_file_without_rules_is_not_enough(home: Terminal, content: str) -> None:
    home.write(".pyvcsignore", content)
    assert "your whole home folder" in watch(home, "../../stick").err


def test_a_home_folder_that_you_commit_by_hand_is_not_sent_either(home: Terminal) -> None:
    home.run("init")
    home.run("commit", "-m", "shell", ".bashrc")
    home.run("clone", "--bare", ".", "../../hub")
    home.run("remote", "add", "origin", "../../hub")
    assert "your whole home folder" in watch(home).err
    assert watch(home, "--no-commit").code == 0
    assert home.run("ls-files").out == ".bashrc\n"


@pytest.mark.parametrize("option", [[], ["--pull"], ["--no-commit"]])
def test_a_folder_among_your_dotfiles_needs_a_repository_of_its_own(
    home: Terminal, tmp_path: Path, option: list[str]
) -> None:
    home.write(".pyvcsignore", DOTFILES)
    assert watch(home, str(tmp_path / "stick")).code == 0
    notes = home.at(home.folder / "notes")
    for arguments in (option, [*option, str(tmp_path / "stick")], [*option, "../../../new"]):
        for done in (watch(home, *arguments, folder="notes"), watch(notes, *arguments)):
            assert f"inside the repository {home.folder}," in done.err
    [hinted] = re.findall("`pyvcs (.*?)`", done.err)
    notes.run(*shlex.split(hinted))
    assert watch(notes, str(tmp_path / "new")).code == 0
    assert notes.run("ls-files").out.split() == [".pyvcs.toml", "menu.md"]


def test_you_can_start_in_a_subfolder_but_not_name_it(home: Terminal, tmp_path: Path) -> None:
    home.write("notes/recipes/soup.md", "leeks\n")
    assert watch(home, str(tmp_path / "stick"), folder="notes").code == 0
    assert watch(home.at(home.folder / "notes/recipes")).code == 0
    assert "inside the repository" in watch(home, folder="notes/recipes").err


@pytest.mark.parametrize(
    ("files", "program"),
    [
        ({"notes/.stfolder/marker": ""}, "Syncthing"),
        ({".stfolder": "", ".stignore": "*.tmp\n"}, "Syncthing"),
        ({".stfolder": "", ".stignore": ".pyvcs\n"}, None),
        ({".stfolder": "", ".stignore": "(?d)**/.pyvcs/\r\n*.tmp\r\n"}, None),
        ({".stfolder": "", ".stignore": ".pyvcsignore\n// .pyvcs\n!.pyvcs\n"}, "Syncthing"),
        ({".dropbox": "{}"}, "Dropbox"),
        ({".dropbox.cache/old": ""}, "Dropbox"),
        ({".dropbox/info.json": "{}"}, None),
    ],
)
def test_a_folder_that_another_program_syncs_is_refused(
    home: Terminal, files: dict[str, str], program: str | None
) -> None:
    for path, content in files.items():
        home.write(path, content)
    done = watch(home, "../stick", folder="notes")
    assert re.findall(r"error: (\w+) syncs", done.err) == ([program] if program else [])
    assert (home.folder / "notes/.pyvcs").exists() == (program is None)
