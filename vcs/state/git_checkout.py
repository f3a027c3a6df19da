"""Tell someone who runs pyvcs in a checkout of git what to do instead."""

import os
import posixpath
import re

from pyvcs.paths.tree_paths import file_argument
from pyvcs.state.address_secrets import without_secret
from pyvcs.state.trust import ask_git


def hint_in_git(folder: str) -> str:
    """Return how to go on with the merge that git has begun in `folder`, or else how to clone."""
    is_rebase = is_git_rebasing(folder)
    if ask_git(os.fsencode(folder), "ls-files", "--unmerged"):
        if is_rebase:
            command = "`pyvcs resolve PATH --side yours` or `--side upstream`"
        else:
            command = "`pyvcs resolve PATH --ours` or `--theirs`"
        return f"`git diff` shows its conflicts; {command} takes a side"
    if is_rebase or _has_git_state(folder, b"MERGE_HEAD", b"CHERRY_PICK_HEAD", b"REVERT_HEAD"):
        return "git has no conflicts left; `git status` says how to continue"
    return _clone_hint(folder)


def is_git_rebasing(folder: str) -> bool:
    """Return whether git is in the middle of a rebase, in which your commit is "theirs"."""
    return _has_git_state(folder, b"rebase-merge", b"rebase-apply")


def _has_git_state(folder: str, *names: bytes) -> bool:
    """Return whether the git directory of a checkout has one of these files or folders."""
    git_folder = ask_git(os.fsencode(folder), "rev-parse", "--absolute-git-dir").removesuffix(b"\n")
    return bool(git_folder) and any(os.path.exists(git_folder + b"/" + name) for name in names)


def _clone_hint(folder: str) -> str:
    """Return a hint with the command that creates a repository beside the checkout in `folder`.

    It clones the checkout's remote, because a clone of the folder would never push to the host.
    """
    top = os.fsencode(folder)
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
