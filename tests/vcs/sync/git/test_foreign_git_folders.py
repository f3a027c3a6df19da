"""What others put into a folder neither starts a program nor misleads an import or an export."""

import shutil
from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.posix]


def project(folder: Path, content: bytes = b"1\n") -> GitHistory:
    git = GitHistory(folder)
    git.commit({"f": content})
    return git


@pytest.mark.slow
@pytest.mark.parametrize("suffix", ["", ".git"])
@pytest.mark.parametrize("url", ["https://example.invalid/app", "git@example.invalid:app"])
def test_no_folder_stands_in_for_a_url(tmp_path: Path, url: str, suffix: str) -> None:
    """Guard: Only the text of an address decides whether it is a URL."""
    person = Terminal(tmp_path / "me")
    project(person.folder / (url + suffix), b"planted")
    real = project(tmp_path / "real", b"real")
    person.environ["GIT_CONFIG_PARAMETERS"] = f"'url.{real.folder}.insteadOf={url}'"
    person.run("clone", url.replace("https", "git+https"), "new")
    assert person.read("new/f") == "real"


def object_file(git: GitHistory, name: str) -> Path:
    sha = git.git("rev-parse", name)
    return git.folder / ".git" / "objects" / sha[:2] / sha[2:]


@pytest.mark.slow
@pytest.mark.parametrize("url", [".", "ssh://host/app"])
@pytest.mark.parametrize(
    "setting",
    ["remote.o.promisor true", "remote.o.partialCloneFilter tree:0", "extensions.partialClone o"],
)
def test_an_import_runs_no_fetch_command_of_a_folder(
    tmp_path: Path, url: str, setting: str
) -> None:
    """Guard: Only `git upload-pack` reads the objects of a git folder that you clone.

    Not handled: The folder can point to a repository of yours, through a `.git` file, a `commondir`
    file or a symlink.
    """
    git = project(tmp_path / "git")
    object_file(git, "HEAD:f").unlink()
    git.git("config", *setting.split())
    git.git("config", "remote.o.url", url)
    for key in ("remote.o.uploadpack", "core.sshCommand"):
        git.git("config", key, f"touch {tmp_path}/ran #")
    refused = Terminal(tmp_path).run("clone", git.folder.as_uri(), "new", check=False)
    assert not (tmp_path / "ran").exists()
    assert refused.code


@pytest.mark.slow
@pytest.mark.parametrize("parent", [b":f", b"\xff"])
def test_an_import_asks_git_only_for_hashes(tmp_path: Path, parent: bytes) -> None:
    git = project(tmp_path / "git")
    tree = git.git("rev-parse", "HEAD^{tree}")
    # Git ignores a parent after the committer.
    git.branch("main", git.raw_commit(tree, [], headers=b"parent %s\n" % parent))
    Terminal(tmp_path).run("clone", git.folder.as_uri(), "new")
    assert len(Terminal(tmp_path).run("-C", "new", "log", "--oneline").out.splitlines()) == 1


@pytest.mark.slow
@pytest.mark.parametrize("content", [b"evil", b""])
def test_an_object_under_another_hash_is_not_imported(tmp_path: Path, content: bytes) -> None:
    """Guard: We verify the hashes of the objects that we import."""
    git = project(tmp_path / "git")
    shutil.move(object_file(git, git.put("blob", content)), object_file(git, "HEAD:f"))
    refused = Terminal(tmp_path).run("clone", git.folder.as_uri(), "new", check=False)
    assert refused.code


def author(folder: Path) -> Terminal:
    person = Terminal.init(folder)
    person.commit("one", {"f": "1"})
    return person


@pytest.mark.parametrize(
    ("planted", "target"),
    [
        ("me/mirror", "mirror"),
        ("me/mirror", "../link"),
        ("me/mirror", "../gitfile"),
        ("me", "."),
        ("other/mirror", "../other/mirror"),
    ],
)
def test_an_export_runs_no_hook_that_a_commit_can_bring(
    tmp_path: Path, planted: str, target: str
) -> None:
    """Guard: A push to a bare git repository inside a working tree needs `safe.directory`.

    Not handled: If the target's `core.hooksPath` points into its working tree, a push runs hooks
    that someone else committed.
    """
    person = author(tmp_path / "me")
    GitHistory(tmp_path / "other").git("init", "--quiet", "--bare", f"../{planted}")
    hook = tmp_path / planted / "hooks/reference-transaction"
    hook.write_text(f"#!/bin/sh\ntouch {tmp_path}/ran\n")
    hook.chmod(0o755)
    (tmp_path / "link").symlink_to(planted)
    person.write("../gitfile/.git", f"gitdir: ../{planted}")
    refused = person.run("push", f"file://{person.folder}/{target}", "main", check=False)
    assert not (tmp_path / "ran").exists()
    assert "safe.directory" in refused.err


@pytest.mark.parametrize("target", ["link", "link/", "../own-link"])
def test_a_link_from_a_commit_does_not_redirect_an_export(tmp_path: Path, target: str) -> None:
    """Guard: A push to a git repository refuses a symlink in a working tree."""
    person, public = author(tmp_path / "me"), tmp_path / "public"
    git = GitHistory(public)
    (person.folder / "link").symlink_to(public)
    (tmp_path / "own-link").symlink_to("me/link")
    assert (
        "symlink" in person.run("push", f"file://{person.folder}/{target}", "main", check=False).err
    )
    assert not git.refs()
