"""Find git's excludes files.

Only git reads its settings correctly, with their comments, quotes and conditional includes. But
starting it would slow down every `status`, so we ask only if the settings may name such a file.
"""

from __future__ import annotations

import os
import re

from pyvcs.state.config import git_settings

_KEY = "core.excludesfile"
_SETTINGS_VARIABLES = ("GIT_CONFIG_COUNT", "GIT_CONFIG_PARAMETERS", "GIT_DIR")
_INCLUDED_PATH = re.compile(rb'(?i)\bpath[ \t]*=[ \t]*"?([^"#;\n\0]+)')


def global_excludes_path(root: bytes) -> bytes:
    """Return the path of the excludes file that git would use in `root`. It may not exist."""
    path = _configured_path(os.fsdecode(root))
    if path is None:
        path = os.path.join(_user_folder(), "ignore")
    return os.path.join(root, os.fsencode(os.path.expanduser(path)))


def repository_excludes_path(root: bytes) -> bytes:
    """Return the path of `info/exclude` for a git repository in `root`. It may not exist."""
    return os.fsencode(os.path.join(_git_folder(os.fsdecode(root)), "info", "exclude"))


def settings_paths(root: bytes) -> set[bytes]:
    """Return the real paths of all files whose settings may name the excludes file of `root`.

    They may not exist. That includes the files that they include, under whichever condition.
    """
    found: set[bytes] = set()
    pending = [os.fsencode(path) for path in _config_files(os.fsdecode(root))]
    while pending:
        path = pending.pop()
        if os.path.realpath(path) not in found:
            found.add(os.path.realpath(path))
            pending += _included_paths(path)
    return found


def _included_paths(path: bytes) -> list[bytes]:
    """Return the files that a file of settings includes. git only tells of those that exist."""
    config = content_or_empty(path)
    if b"[include" not in config.lower():
        return []
    names = (os.path.expanduser(name.strip()) for name in _INCLUDED_PATH.findall(config))
    return [os.path.join(os.path.dirname(path), name) for name in names]


def content_or_empty(path: str | bytes) -> bytes:
    """Return the content of a file. As in git, one that can't be read counts as empty."""
    if not os.path.isfile(path):  # Opening a FIFO would wait for ever.
        return b""
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""


def _configured_path(root: str) -> str | None:
    config = b"\n".join(map(content_or_empty, _config_files(root)))
    may_be_set = (
        b"excludesfile" in config.lower()
        or b"[include" in config.lower()
        or b"worktreeconfig" in config.lower()
        or any(name in os.environ for name in _SETTINGS_VARIABLES)
    )
    if not may_be_set:
        return None
    settings = git_settings(_KEY, os.environ, root)
    return _guess_without_git(config) if settings is None else settings.get(_KEY)


def _user_folder() -> str:
    return os.path.join(os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config"), "git")


def _config_files(root: str) -> list[str]:
    system = os.environ.get("GIT_CONFIG_SYSTEM", "/etc/gitconfig")
    personal = [os.path.join(_user_folder(), "config"), os.path.expanduser("~/.gitconfig")]
    if chosen := os.environ.get("GIT_CONFIG_GLOBAL"):
        personal = [chosen]
    top = root
    while not os.path.lexists(os.path.join(top, ".git")) and top != os.path.dirname(top):
        top = os.path.dirname(top)
    return [system, *personal, os.path.join(_git_folder(top), "config")]


def _git_folder(top: str) -> str:
    """Return the folder with git's settings. In a submodule or linked worktree, `.git` names it."""
    folder = os.path.join(top, ".git")
    if link := content_or_empty(folder).removeprefix(b"gitdir:").strip():
        folder = os.path.join(top, os.fsdecode(link))
    common = content_or_empty(os.path.join(folder, "commondir")).strip()
    return os.path.join(folder, os.fsdecode(common))


def _guess_without_git(config: bytes) -> str | None:
    """Return the last value of `excludesFile`. A service may not have git on its PATH."""
    path = None
    for line in config.splitlines():
        key, _, value = line.partition(b"=")
        if key.strip().lower() == b"excludesfile":
            path = os.fsdecode(value.strip().strip(b'"'))
    return path
