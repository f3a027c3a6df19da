"""Ignore rules outside of the project's own files, with git as the witness."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from pyvcs.worktree.files import Worktree
from pyvcs.worktree.ignore_rules import worktree_ignore

pytestmark = pytest.mark.git

PATHS = ["a.log", "b.tmp", "c.bak", "deep/a.log", "deep/b.tmp", "deep/c.bak", "kept.log", "d"]

HOMES = {
    "default place": {".config/git/ignore": "*.log\n"},
    "named by the user": {
        ".gitconfig": '[user]\n\tname = me\n[core]\n\texcludesfile = "~/my ignores"\n',
        "my ignores": "*.bak\n",
        ".config/git/ignore": "*.log\n",
    },
    "named in the other file": {
        ".config/git/config": "[core]\n\tExcludesFile=~/other\n",
        "other": "*.log\n!kept.log\n",
    },
    "named before a comment": {".gitconfig": "[core]\nexcludesfile = ~/a # b\n", "a": "*.tmp\n"},
    "named in an included file": {
        ".gitconfig": "[include]\npath = shared\n",
        "shared": "[core]\nexcludesfile = ~/other\n",
        "other": "*.bak\n",
    },
    "named for this project": {
        ".gitconfig": '[includeIf "gitdir:project/"]\npath = shared\n',
        "shared": "[core] excludesfile = ~/other\n",
        "other": "*.bak\n",
    },
    "named for another project": {
        ".gitconfig": '[includeIf "gitdir:other/"]\npath = shared\n',
        "shared": "[core]\nexcludesfile = ~/other\n",
        ".config/git/ignore": "*.log\n",
    },
    "negated for another project": {
        ".gitconfig": '[includeIf "gitdir:other/"]\npath = shared\n',
        "shared": "[core]\nexcludesfile = ~/other\n",
        "other": "!*.log\n",
        ".config/git/ignore": "*.log\n",
    },
    "commented out": {".gitconfig": "[include]\n# excludesfile = ~/a\n", "a": "d\n"},
    "quoted": {".gitconfig": '[core]\r\nexcludesfile = "~/a#b" ; c\r\n', "a#b": "d\n"},
    "named by the project": {"project/.git/config": "[core]\nexcludesfile = ../a\n", "a": "d\n"},
    "named in another section": {".gitconfig": "[other]\nexcludesfile = ~/a\n", "a": "d\n"},
    "nothing": {},
}


@pytest.mark.parametrize("project", [{}, {".git/info/exclude": "!a.log\nb.tmp\n"}], ids=len)
@pytest.mark.parametrize("git", ["works", "is missing", "fails"])
@pytest.mark.parametrize("home", HOMES)
def test_decides_as_git_does(
    home: str, git: str, project: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    root = tmp_path / "project"
    subprocess.run(["git", "init", "-q", str(root)], check=True)
    (root / "deep").mkdir()
    (root / "deep/.gitignore").write_text("!b.tmp\n")
    for folder, files in ((tmp_path, HOMES[home]), (root, project)):
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
    monkeypatch.setenv("HOME", str(tmp_path))
    for name in ("XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL"):
        monkeypatch.delenv(name, raising=False)
    command = ["git", "-C", str(root), "check-ignore", *PATHS]
    listed = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    if git == "is missing":
        monkeypatch.setenv("PATH", str(tmp_path / "nowhere"))
    elif git == "fails":
        with (tmp_path / ".gitconfig").open("a") as settings:
            settings.write("<<<<<<< HEAD\n")
    ignore = worktree_ignore(Worktree(bytes(root), bytes(root)))
    ours = [path for path in PATHS if ignore.is_ignored(path.encode(), is_dir=False)]
    is_guess = git != "works" and home == "named in another section"
    assert ours == listed.splitlines() + (["d"] if is_guess else [])


@pytest.mark.parametrize(
    ("folder", "file"),
    [("main/below", "config"), ("main", "config.worktree"), ("linked", "info/exclude")],
)
def test_finds_the_settings_of_git_in_any_layout(folder: str, file: str, tmp_path: Path) -> None:
    (tmp_path / "main/below").mkdir(parents=True)
    for command in (
        "init",
        "-c user.name=A -c user.email=a@example.com commit --allow-empty -m first",
        "config extensions.worktreeConfig true",
        "worktree add ../linked",
    ):
        subprocess.run(["git", *command.split()], cwd=tmp_path / "main", check=True)
    rules = tmp_path / "rules"
    rules.write_text("*.key\n")
    text = "*.key\n" if file == "info/exclude" else f"[core]\nexcludesFile = {rules.as_posix()}\n"
    (tmp_path / "main/.git" / file).write_text(text)
    root = tmp_path / folder
    subprocess.run(["git", "check-ignore", "a.key"], cwd=root, check=True)
    assert worktree_ignore(Worktree(bytes(root), bytes(root))).is_ignored(b"a.key", is_dir=False)
