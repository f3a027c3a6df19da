"""Find git's global excludes file.

Only git reads its settings correctly, with their comments, quotes and conditional includes. But
starting it would slow down every `status`, so we ask only if the settings may name such a file.
"""

from __future__ import annotations

import os

from pyvcs.state.config import git_settings

_KEY = "core.excludesfile"
_SETTINGS_VARIABLES = ("GIT_CONFIG_COUNT", "GIT_CONFIG_PARAMETERS")


def global_excludes_path(root: bytes) -> bytes:
    """Return the path of the excludes file that git would use in `root`. It may not exist."""
    path = _configured_path(os.fsdecode(root))
    if path is None:
        path = os.path.join(_user_folder(), "ignore")
    return os.path.join(root, os.fsencode(os.path.expanduser(path)))


def content_or_empty(path: str | bytes) -> bytes:
    """Return the content of a file. As in git, one that can't be read counts as empty."""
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
        or any(name in os.environ for name in _SETTINGS_VARIABLES)
        or os.path.isfile(os.path.join(root, ".git"))  # It points to settings elsewhere.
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
    return [system, *personal, os.path.join(root, ".git", "config")]


def _guess_without_git(config: bytes) -> str | None:
    """Return the last value of `excludesFile`. A service may not have git on its PATH."""
    path = None
    for line in config.splitlines():
        key, _, value = line.partition(b"=")
        if key.strip().lower() == b"excludesfile":
            path = os.fsdecode(value.strip().strip(b'"'))
    return path
