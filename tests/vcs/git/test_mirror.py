"""A repository of git on a server, through a mirror."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from git_histories import GitHistory
from people import ADA

from pyvcs.errors import Refused, Usage
from pyvcs.git.export_history import export_git
from pyvcs.git.import_history import import_git
from pyvcs.git.mirror import fetched, mirror_of, pushed
from pyvcs.repository import Repository


def test_a_git_server_is_one_more_replica(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"a": b"1\n2\n3\n4\n5\n"})
    server = os.fspath(tmp_path / "server.git")
    git.git("clone", "--quiet", "--bare", ".", server)
    ada, bob = (
        Repository.init(tmp_path / "ada", bare=True),
        Repository.init(tmp_path / "bob", bare=True),
    )
    for each in (ada, bob):
        import_git(each._replica, fetched(each._replica, server))
    ada.commit("a", changes={"a": b"one\n2\n3\n4\n5\n"}, author=ADA)
    bob.commit("b", changes={"a": b"1\n2\n3\n4\nfive\n"}, author=ADA)

    def push(replica: Repository) -> None:
        mirror = mirror_of(replica._replica)
        pushed(mirror, server, export_git(replica._replica, mirror).refs)

    push(ada)
    with pytest.raises(Refused, match="rejected the push"):
        push(bob)
    import_git(bob._replica, fetched(bob._replica, server))
    push(bob)
    import_git(ada._replica, fetched(ada._replica, server))
    assert ada.tip() == bob.tip()
    assert ada.read("main", "a") == b"one\n2\n3\n4\nfive\n"
    git.git("pull", "--quiet", server, "main")
    assert (git.folder / "a").read_bytes() == b"one\n2\n3\n4\nfive\n"


@pytest.mark.parametrize("url", ["--upload-pack=touch x", "ext::sh -c x", "-x:y", "nothing"])
def test_an_address_that_git_might_misread_is_refused(tmp_path: Path, url: str) -> None:
    with pytest.raises(Usage):
        fetched(Repository.init(tmp_path / "ours", bare=True)._replica, url)


def test_what_is_fetched_is_what_the_server_has_now(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    first = git.commit({"a": b"1\n"})
    git.branch("old/x", first)
    git.git("tag", "gone", first)
    replica = Repository.init(tmp_path / "ours", bare=True)

    def names() -> list[str]:
        mirror = fetched(replica._replica, os.fspath(git.folder))
        return mirror.run("for-each-ref", "--format=%(refname)").decode().split()

    assert len(names()) == 3
    git.git("branch", "-D", "old/x")
    git.git("tag", "-d", "gone")
    git.branch("old", first)
    assert names() == ["refs/heads/main", "refs/heads/old"]
