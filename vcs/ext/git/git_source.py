"""Open the git repository that a person names by a path or a URL."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

from pyvcs.errors import Usage
from pyvcs.ext.git.run_git import GitRepository

_TRANSPORTS = ("http://", "https://", "ssh://", "git://", "file://")


@contextmanager
def opened(source: str) -> Iterator[GitRepository]:
    """Open the git repository at a path. A URL is cloned to a temporary folder."""
    if os.path.isdir(source):
        yield GitRepository.at(source)
        return
    with tempfile.TemporaryDirectory(prefix="pyvcs-import-") as folder:
        yield _clone(source, folder)


def _clone(source: str, folder: str) -> GitRepository:
    """Run `git clone`, and open the result. Git may ask for a password on the terminal.

    Raises Usage if git might take `source` for an option or a command, and GitFailed.
    """
    if not _is_url(source):
        raise Usage(
            f"{source!r} is neither a folder nor a URL that git supports",
            hint="for example https://git.example/project.git",
        )
    here = GitRepository(os.curdir, called=repr(folder))
    here.run("clone", "--quiet", "--bare", "--", source, folder)
    return GitRepository.at(folder, called=_without_login(source))


def _is_url(source: str) -> bool:
    host, found, path = source.partition(":")
    is_like_scp = bool(found and path) and "/" not in host and not path.startswith("//")
    return source.startswith(_TRANSPORTS) or (
        is_like_scp and len(host) > 1 and not host.startswith("-") and "::" not in source
    )


def _without_login(url: str) -> str:
    """Return a URL for messages. Its login may have a password."""
    scheme, found, rest = url.partition("://")
    host, slash, path = rest.partition("/")
    return scheme + found + host.rpartition("@")[2] + slash + path
