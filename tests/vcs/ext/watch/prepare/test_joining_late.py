"""What a folder may bring along when it joins the history of other machines.

Machines without a hub join one that has a history. They could start in any order if they computed a
common first commit from their list of addresses. But that commit would be a permanent part of the
format, and would relate the repositories of any two people who type the same list.
"""

from contextlib import closing
from pathlib import Path

import pytest

from pyvcs.ext.watch.background import new_gossip
from pyvcs.replica import Replica
from support.terminals.terminal import Done, Terminal

pytestmark = pytest.mark.slow

MINE, DEFAULT = "export EDITOR=vim\n", "HISTSIZE=1000\n"


def once(here: Terminal, *arguments: str) -> Done:
    return here.run("watch", "--once", "--every=0.01", *arguments, check=False)


def home(folder: Path, files: dict[str, str]) -> Terminal:
    here = Terminal(folder)
    here.environ["HOME"] = str(folder)
    here.write(".pyvcsignore", "/*\n!/.pyvcsignore\n!/.pyvcs.toml\n!/.bashrc\n!/.vimrc\n")
    for name, text in files.items():
        here.write(name, text)
    return here


@pytest.fixture
def old(tmp_path: Path) -> Terminal:
    """A home folder that syncs with a hub."""
    here = home(tmp_path / "old", {".bashrc": MINE, ".vimrc": "set number\n"})
    assert once(here, "../hub").code == 0
    return here


@pytest.mark.parametrize("options", [[], ["--allow-unrelated-histories"]])
def test_a_home_with_default_dotfiles_joins_once_you_move_them(
    tmp_path: Path, old: Terminal, options: list[str]
) -> None:
    new = home(tmp_path / "new", {".bashrc": DEFAULT, ".vimrc": "syntax on\n"})
    assert "other versions of .bashrc, .vimrc than" in once(new, *options, "../hub").err
    assert not (new.folder / ".pyvcs").exists()
    for name in (".bashrc", ".vimrc"):
        (new.folder / name).rename(new.folder / f"{name}.default")
    assert once(new, *options, "../hub").code == once(old).code == 0
    assert new.read(".bashrc") == old.read(".bashrc") == MINE


def test_a_home_that_has_started_offline_is_refused_too(tmp_path: Path, old: Terminal) -> None:
    new = home(tmp_path / "new", {".bashrc": DEFAULT})
    new.run("init")
    new.run("remote", "add", "origin", "../hub")
    with new.inside(), closing(Replica.open(new.folder)) as replica:
        gossip = new_gossip(replica)
        new.run("commit", "-Am", "as its watcher does")
        [attempt] = gossip.step()
    assert ".bashrc" in attempt.error
    once(old)
    assert old.read(".bashrc") == MINE


def test_equal_outdated_and_ignored_dotfiles_do_not_stop_a_join(
    tmp_path: Path, old: Terminal
) -> None:
    old.write(".pyvcsignore", old.read(".pyvcsignore") + "!/.profile\n")
    old.write(".profile", "umask 027\n")
    old.write(".bashrc", MINE + "alias l=ls\n")
    old.run("add", ".profile")
    once(old)
    assert "umask" in old.run("cat", "origin/main:.profile").out
    new = home(tmp_path / "new", {".bashrc": MINE, ".vimrc": "set number\n", ".profile": "own\n"})
    assert "other versions" not in once(new, "../hub").err
    assert new.read(".bashrc") == old.read(".bashrc")
    once(old)
    assert old.read(".profile") == "umask 027\n"


def test_a_home_that_only_pulls_is_not_refused(tmp_path: Path, old: Terminal) -> None:
    new = home(tmp_path / "new", {".bashrc": DEFAULT})
    assert "other versions" not in once(new, "--pull", "../hub").err


@pytest.mark.parametrize("rules", [None, "same", "version = 1\n"])
def test_an_empty_folder_joins_and_leaves_the_rules_as_they_are(
    tmp_path: Path, rules: str | None
) -> None:
    old, new = Terminal.init(tmp_path / "old"), Terminal(tmp_path / "new")
    new.folder.mkdir(exist_ok=True)
    once(new, "../hbu")
    files = {"plan.md": "plan\n"}
    if rules:
        files[".pyvcs.toml"] = new.read(".pyvcs.toml") if rules == "same" else rules
    old.commit("first", files)
    once(old, "../hub")
    assert once(new, "../hub").code == once(old).code == 0
    for here in (old, new):
        assert {path: here.read(path) for path in here.run("ls-files").out.split()} == files


@pytest.mark.parametrize("work", ["a file", "a deleted file", "other rules"])
def test_a_folder_with_any_work_of_yours_still_needs_your_consent(
    tmp_path: Path, work: str
) -> None:
    old, new = Terminal(tmp_path / "old"), Terminal(tmp_path / "new")
    old.write("plan.md", "plan\n")
    once(old, "../hub")
    new.folder.mkdir(exist_ok=True)
    once(new, "../hbu")
    new.write(".pyvcs.toml" if work == "other rules" else "diary.md", "version = 1\n")
    if work == "a deleted file":
        once(new)
        new.run("rm", "diary.md")
        new.run("commit", "-m", "remove")
    assert "no commit in common" in once(new, "../hub").err
