"""The git repository inside ours, which fetches from and pushes to git servers."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from pyvcs.errors import GitFailed, Refused, Usage
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import GitRepository
from pyvcs.replica import Replica

FOLDER = b"git"
_TRANSPORTS = ("http://", "https://", "ssh://", "git://", "file://")


@contextmanager
def opened(source: str) -> Iterator[GitRepository]:
    """Open the git repository at a path. A URL is cloned to a temporary folder."""
    if os.path.isdir(source):
        yield GitRepository.at(source)
        return
    with tempfile.TemporaryDirectory(prefix="pyvcs-import-") as folder:
        git = GitRepository.init(folder)
        _fetch(git, source)
        yield git


def mirror_of(replica: Replica) -> GitRepository:
    """Return the git repository inside a replica. Raises Refused for a replica in memory."""
    if replica.location is None:
        raise Refused("a repository in memory has no folder for git")
    return GitRepository.init(os.fsdecode(os.path.join(replica.location.folder, FOLDER)))


def fetched(replica: Replica, url: str) -> GitRepository:
    """Fetch the branches and tags of a server, and return the mirror."""
    git = mirror_of(replica)
    _fetch(git, url)
    return git


def pushed(git: GitRepository, url: str, refs: Mapping[str, Sha]) -> None:
    """Push refs to a server. Raises Refused if it has commits that they do not contain."""
    try:
        wanted = [f"{sha}:{name}" for name, sha in refs.items()]
        git.run("push", "--quiet", "--atomic", _checked(url), *wanted)
    except GitFailed as error:
        raise Refused(
            f"{url} rejected the push: {error.message.partition(': ')[2]}",
            hint="run `pyvcs git pull`, then push again",
        ) from None


def _fetch(git: GitRepository, url: str) -> None:
    git.run(
        "fetch",
        "--quiet",
        "--prune",
        "--no-auto-gc",
        _checked(url),
        "+refs/heads/*:refs/heads/*",
        "+refs/tags/*:refs/tags/*",
    )
    branch = _remote_head(git, url)
    if branch is not None:
        git.run("symbolic-ref", "HEAD", branch)


def _remote_head(git: GitRepository, url: str) -> str | None:
    """Return the branch that the server's HEAD points to."""
    for line in git.run("ls-remote", "--symref", url, "HEAD").splitlines():
        if line.startswith(b"ref: "):
            return os.fsdecode(line[5:].partition(b"\t")[0])
    return None


def _checked(url: str) -> str:
    """Return a URL, after checking that git can't treat it as an option or a command."""
    if os.path.isdir(url) or url.startswith(_TRANSPORTS) or _is_like_scp(url):
        return url
    raise Usage(
        f"{url!r} is neither a folder nor a URL that git supports",
        hint="for example https://git.example/project.git",
    )


def _is_like_scp(url: str) -> bool:
    host, found, path = url.partition(":")
    return bool(found and path) and not host.startswith("-") and "/" not in host and "::" not in url
