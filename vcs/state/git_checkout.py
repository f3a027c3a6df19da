"""Tell someone who runs pyvcs in a checkout of git what to clone."""

from __future__ import annotations

import os
import posixpath
import re

from pyvcs.paths import file_argument
from pyvcs.state.address_secrets import without_secret
from pyvcs.state.trust import ask_git


def clone_hint(folder: str) -> str:
    """Return a hint with the command that creates a repository beside the checkout in `folder`.

    It clones the checkout's remote, because a clone of the folder would never push to the host.
    But if git has stopped at a conflict, the hint says how to resolve that.
    """
    top = os.fsencode(folder)
    if ask_git(top, "ls-files", "--unmerged"):
        return (
            "`git diff` shows its conflicts; `pyvcs resolve PATH --ours` or --theirs takes a side"
        )
    # Without an origin, `ls-remote` names the remote that `git pull` would use. It doesn't connect.
    url = ask_git(top, "remote", "get-url", "--push", "origin")
    url = url or ask_git(top, "ls-remote", "--get-url")
    target = file_argument(f"{folder}-pyvcs")
    if url and (address := _git_address(os.fsdecode(url).strip(), start=folder)):
        command = f"pyvcs clone {file_argument(address)} {target}"
        return f"`{command}` clones its remote, without the work that you haven't pushed"
    command = f"pyvcs clone {file_argument(f'file://{folder}')} {target}"
    return f"`{command}` copies the history into a new repository, which pushes to this folder"


def _git_address(url: str, *, start: str) -> str | None:
    """Return our address for a URL of git, without credentials, or None if we can't use it.

    A relative path begins at the folder `start`.

    >>> _git_address("https://ada:sesame@host/soup", start="/")
    'git+https://host/soup'
    """
    if "::" in url.partition("[")[0]:  # The arguments of a remote helper may be secret.
        return None
    url = re.sub(r"^(https?://)[^/]*@", r"\1", without_secret(url))  # A user may be a token.
    if url.startswith(("git://", "file://", "git+", "git@")):
        return url
    if url.startswith(("http://", "https://", "ssh://")):
        return url if url.endswith(".git") else f"git+{url}"
    if ssh := re.fullmatch(r"(?P<host>[^/\\:]{2,}):(?!//)(?P<path>.*)", url):
        path = posixpath.join("/" if ssh["path"].startswith("~") else "/~", ssh["path"])
        return url if url.endswith(".git") else f"git+ssh://{ssh['host']}{path}"
    path = os.path.realpath(os.path.join(start, os.path.expanduser(url)))
    return f"file://{path}" if os.path.isdir(path) else None
