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
    here = GitRepository(os.curdir, label=repr(folder))
    here.run("clone", "--quiet", "--bare", "--", source, folder)
    return GitRepository.at(folder, label=_without_login(source))


def _is_url(source: str) -> bool:
    """Return whether `source` is a URL or `host:path`, which `git clone` can safely be given."""
    if source.startswith(_TRANSPORTS):
        return True
    host, _, path = source.partition(":")
    is_option = host.startswith("-")
    starts_helper_program = "::" in source or path.startswith("//")
    if is_option or starts_helper_program:
        return False
    is_host_name = "/" not in host and len(host) > 1  # One letter is a drive on Windows.
    return is_host_name and bool(path)


def _without_login(url: str) -> str:
    """Return a URL for messages. Its login may have a password."""
    scheme, separator, rest = url.partition("://")
    host, slash, path = rest.partition("/")
    return scheme + separator + host.rpartition("@")[2] + slash + path
