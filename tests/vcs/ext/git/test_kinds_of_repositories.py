"""Clones of git URLs; reftable, SHA-256, shallow and partial clones work or name their reason."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from threading import Thread

import pytest
from git_histories import ENVIRON, GitHistory
from shared_project import Project
from terminal import Terminal

from pyvcs import Repository
from pyvcs.errors import Usage


def person_in(folder: Path) -> Terminal:
    person = Terminal(folder)
    person.environ.update(ENVIRON)
    return person


def sh(person: Terminal, command: str) -> str:
    done = person.type_line(command)
    assert done.code == 0, done
    return done.out.strip()


def server_in(tmp_path: Path, commits: int = 2) -> GitHistory:
    server = GitHistory(tmp_path / "server")
    server.git("config", "uploadpack.allowFilter", "true")
    for number in range(commits):
        server.commit({"d/a": b"%d\n" % number}, str(number))
    return server


@pytest.mark.parametrize("source", ["file://{}/soup.git", "soup.git"])
def test_a_clone_of_git_is_a_shared_folder_in_which_git_pushes(tmp_path: Path, source: str) -> None:
    server_in(tmp_path).git("clone", "--quiet", "--bare", ".", "../soup.git")
    assert "`git push`" in person_in(tmp_path).run("clone", source.format(tmp_path)).err
    person = person_in(tmp_path / "soup")
    person.commit("mine", {"b": "b\n"})
    assert "`git push`" in person.run("sync", check=False).err
    for command in ("pull", "push"):
        assert f"use `git {command}`" in person.run("git", command, "x", check=False).err
    assert sh(person, "git push -q && git -C ../soup.git log --format=%s") == "mine\n1\n0"


@pytest.fixture
def web(tmp_path: Path) -> Iterator[str]:
    """The address of a web server for plain files, from which git can clone."""
    server = HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path))
    Thread(target=partial(server.serve_forever, 0.01)).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    server.server_close()


def test_git_is_asked_if_a_web_server_is_not_pyvcs(tmp_path: Path, web: str) -> None:
    server_in(tmp_path).git("clone", "--quiet", "--bare", ".", "../soup")
    sh(person_in(tmp_path / "soup"), "git update-server-info")
    person = person_in(tmp_path / "home")
    person.run("clone", f"{web}/soup")
    assert person.read("soup/d/a") == "1\n"
    assert "answers 501" in person.run("clone", f"{web}/nothing", check=False).err
    assert os.listdir(person.folder) == ["soup"]


def test_an_empty_git_repository_can_be_cloned_but_not_as_a_bare_one(tmp_path: Path) -> None:
    server_in(tmp_path, commits=0)
    assert person_in(tmp_path).run("clone", "--bare", "server", "work", check=False).code == 2
    person_in(tmp_path).run("clone", "server", "work")
    person = person_in(tmp_path / "work")
    person.commit("first", {"a": "1"})
    assert sh(person, "git log --format=%s") == "first"


@pytest.mark.parametrize("url", ["--upload-pack=touch x", "ext::sh -c x", "-x:y", "nothing"])
def test_an_address_that_git_might_misread_is_refused(url: str) -> None:
    with pytest.raises(Usage):
        Repository.in_memory().git.import_(url)


def test_sha256_is_named_as_the_reason_and_nothing_is_left(tmp_path: Path) -> None:
    person = person_in(tmp_path / "home")
    sh(person, "git init -q --object-format=sha256 g && git -C g commit -q --allow-empty -m 1")
    sh(person, "pyvcs init ours")
    url = f"file://{person.folder}/g"
    for command in (
        *("-C g git import .", f"git import {url} new", f"clone {url} new", "clone g new"),
        "-C ours git export ../g",
    ):
        assert "uses SHA-256" in person.run(*command.split(), check=False).err
    assert sorted(os.listdir(person.folder)) == ["g", "ours"]
    person.environ["GIT_DEFAULT_HASH"] = "sha256"
    person.run("-C", "ours", "git", "export", "../new")


@pytest.mark.parametrize("without", ["blob:none", "tree:0"])
def test_what_a_partial_clone_lacks_is_fetched_at_once(tmp_path: Path, without: str) -> None:
    server = server_in(tmp_path, commits=8)
    server.git("clone", "--quiet", f"--filter={without}", f"file://{server.folder}", "../work")
    person, packs = person_in(tmp_path / "work"), tmp_path / "work/.git/objects/pack"
    before = len([*packs.glob("*.pack")])
    server.folder.rename(tmp_path / "offline")
    assert "is a partial clone" in person.run("git", "import", ".", check=False).err
    (tmp_path / "offline").rename(server.folder)
    person.run("git", "import", ".")
    assert len([*packs.glob("*.pack")]) <= before + 2
    for number in range(5):
        server.commit({"d/a": b"later %d\n" % number})
    sh(person, "git pull -q")
    before = len([*packs.glob("*.pack")])
    assert person.run("show", "HEAD~4:d/a").out == "later 0\n"
    assert len([*packs.glob("*.pack")]) <= before + 2


def test_a_shared_folder_that_becomes_shallow_says_so_until_it_is_whole(tmp_path: Path) -> None:
    server = server_in(tmp_path)
    person_in(tmp_path).run("clone", f"file://{server.folder}", "work")
    person = person_in(tmp_path / "work")
    server.commit({"b": b"1"})
    server.commit({"b": b"2"})
    sh(person, "git fetch -q --depth 1 && git reset -q --hard origin/main")
    assert "is a shallow clone" in person.run("status").err
    sh(person, "git fetch -q --unshallow")
    assert len(person.run("log", "--oneline").out.splitlines()) == 4


@pytest.fixture
def reftable(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Project:
    """A shared folder whose git has a reftable."""
    command = ["git", "init", "--quiet", "--ref-format=reftable", os.fspath(tmp_path / "probe")]
    if subprocess.run(command, capture_output=True, check=False).returncode:
        pytest.skip("reftable needs git 2.45 or later")
    monkeypatch.setitem(ENVIRON, "GIT_DEFAULT_REF_FORMAT", "reftable")
    project = Project(tmp_path / "work")
    assert project.git("rev-parse", "--show-ref-format") == "reftable"
    return project


def test_both_see_the_commits_branches_and_tags_of_a_reftable(reftable: Project) -> None:
    reftable.commit("ours", "1")
    reftable.git("switch", "--quiet", "-c", "topic")
    reftable.history.commit({"c": b"1"}, "theirs")
    reftable.git("tag", "-a", "-m", "v1", "v1")
    reftable.git("symbolic-ref", "refs/heads/alias", "refs/heads/main")
    assert (reftable.log(), reftable.log("v1")) == ("theirs ours first",) * 2
    assert reftable.pyvcs("branch").out.count("\n") == 2
    reftable.git("commit", "--quiet", "--amend", "-m", "amended")
    assert "commit amended" in reftable.pyvcs("undo").out
    reftable.git("switch", "--quiet", "--detach", "main")
    assert (reftable.log(), reftable.changes()) == ("ours first", "")
    reftable.git("switch", "--quiet", "--orphan", "empty")
    assert reftable.pyvcs("branch", "--show-current").out == "empty\n"


def test_a_reftable_has_unfinished_commands_and_other_working_trees(reftable: Project) -> None:
    reftable.git("worktree", "add", "--quiet", "-b", "topic", "../other")
    assert "is checked out in" in reftable.pyvcs("switch", "topic", check=False).err
    for content in ("1", "2"):
        reftable.commit("a.txt", content)
    assert reftable.person.type_line("git revert HEAD~1").code == 1
    assert "middle of a revert" in reftable.pyvcs("commit", "-m", "x", check=False).err


def test_a_reftable_that_is_damaged_or_migrated_deletes_no_branch(reftable: Project) -> None:
    reftable.pyvcs("branch", "topic")
    tables = reftable.history.folder / ".git/reftable/tables.list"
    content = tables.read_bytes()
    tables.write_bytes(b"")
    done = reftable.pyvcs("branch")
    assert "topic" in done.out
    assert "git can't read the refs" in done.err
    tables.write_bytes(content)
    if reftable.person.type_line("git refs migrate --ref-format=files").code:
        pytest.skip("this git can't migrate refs")
    assert reftable.log("topic") == "first"


def test_a_git_that_is_too_old_for_a_repository_gives_its_reason(tmp_path: Path) -> None:
    server = server_in(tmp_path)
    server.git("config", "core.repositoryFormatVersion", "1")
    server.git("config", "extensions.future", "true")
    for command in (["import", "."], ["install-driver"]):
        done = person_in(server.folder).run("git", *command, check=False)
        assert "unknown repository extension" in done.err
