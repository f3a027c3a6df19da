"""Ignore rules outside of the project's own files, with git as the witness."""

import os
import subprocess
from pathlib import Path

import pytest

from pyvcs.worktree.ignore_rules import worktree_ignore
from pyvcs.worktree.worktree import Worktree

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
    "negated in the unused default": {
        ".gitconfig": "[include]\npath = shared\n",
        "shared": "[core]\nexcludesfile = ~/other\n",
        "other": "*.log\n",
        ".config/git/ignore": "\N{BYTE ORDER MARK}!a.log\n!kept.log\n",
    },
    "partly quoted": {".gitconfig": '[core]\nexcludesfile = ~/"a b"\n', "a b": "d\n"},
    "commented out": {".gitconfig": "[include]\n# excludesfile = ~/a\n", "a": "d\n"},
    "quoted": {".gitconfig": '[core]\r\nexcludesfile = "~/a#b" ; c\r\n', "a#b": "d\n"},
    "named by the project": {"project/.git/config": "[core]\nexcludesfile = ../a\n", "a": "d\n"},
    "named in another section": {".gitconfig": "[other]\nexcludesfile = ~/a\n", "a": "d\n"},
    "nothing": {},
}


@pytest.mark.slow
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
            (folder / name).write_text(text, encoding="utf-8")
    monkeypatch.setenv("HOME", str(tmp_path))
    for name in ("XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("GIT_CONFIG", os.devnull)  # Only `git config` obeys it.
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


@pytest.mark.parametrize(
    ("condition", "applies"),
    [
        ("gitdir:work/", True),
        ("gitdir:home/", False),
        ("hasconfig:remote.*.url:https://work.example/**", True),
        ("hasconfig:remote.*.url:https://home.example/**", False),
    ],
)
def test_a_conditional_include_counts_without_a_git_repository(
    condition: str, applies: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "settings").write_text(f'[includeIf "{condition}"]\npath = included\n')
    (tmp_path / "included").write_text("[core]\nexcludesFile = ../rules\n")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "settings"))
    url = "https://work.example/app.git"
    in_git, ours = tmp_path / "work/git", tmp_path / "work/ours"
    (ours / ".pyvcs").mkdir(parents=True)
    (ours / ".pyvcs/config").write_text(f'[remote.origin]\nurl = "{url}"\n')
    (tmp_path / "work/rules").write_text("*.key\n")
    subprocess.run(["git", "init", "-q", in_git], check=True)
    subprocess.run(["git", "remote", "add", "origin", url], cwd=in_git, check=True)
    witness = subprocess.run(["git", "check-ignore", "a.key"], cwd=in_git, check=False)
    ignore = worktree_ignore(Worktree(bytes(ours), bytes(ours / ".pyvcs")))
    assert ignore.is_ignored(b"a.key", is_dir=False) == (witness.returncode == 0) == applies
    assert not any(ours.glob(".pyvcs/.git*"))


@pytest.mark.parametrize("own_settings", ["", "<<<<<<< HEAD\n"])
def test_a_conditional_include_releases_no_file(
    own_settings: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """0.9.0 used only the general file. The own settings may be those of an outer repository."""
    files = {
        "settings": '[core]\nexcludesFile = ../general\n[includeIf "gitdir:ours/"]\npath = work\n',
        "work": "[core]\nexcludesFile = ../chosen\n",
        "general": "*.private\n",
        "chosen": "*.key\n",
        "ours/.pyvcs/config": own_settings,
    }
    root = tmp_path / "ours"
    (root / ".pyvcs").mkdir(parents=True)
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "settings"))
    ignore = worktree_ignore(Worktree(bytes(root), bytes(root / ".pyvcs")))
    assert ignore.ignored_files([b"a.private", b"a.key", b"a.txt"]) == {b"a.private", b"a.key"}


def test_an_include_for_your_address_changes_no_rule(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = '[core]\nexcludesFile = ../general\n[includeIf "gitdir:ours/"]\npath = work\n'
    (tmp_path / "settings").write_text(settings)
    (tmp_path / "work").write_text("[user]\nemail = ann@work.example\n")
    (tmp_path / "general").write_text("*.log\n!kept.log\n")
    root = tmp_path / "ours"
    (root / ".pyvcs").mkdir(parents=True)
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "settings"))
    ignore = worktree_ignore(Worktree(bytes(root), bytes(root / ".pyvcs")))
    assert ignore.ignored_files([b"a.log", b"kept.log"]) == {b"a.log"}
