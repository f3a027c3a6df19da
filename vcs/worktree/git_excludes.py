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


def global_excludes_paths(root: bytes) -> list[bytes]:
    """Return the path of the excludes file that git would use in `root`. It may not exist.

    If git is missing, as in some services, or can't parse its settings, return each that it might.
    """
    paths = dict.fromkeys(map(os.path.expanduser, _configured_paths(root)))
    return [os.path.join(root, os.fsencode(path)) for path in paths]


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
    names = map(os.path.expanduser, _values(b"path", config))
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


def _configured_paths(root: bytes) -> list[str]:
    default = [os.path.join(_user_folder(), "ignore")]
    config = b"\n".join(map(content_or_empty, _config_files(os.fsdecode(root))))
    may_be_set = (
        b"excludesfile" in config.lower()
        or b"[include" in config.lower()
        or b"worktreeconfig" in config.lower()
        or any(name in os.environ for name in _SETTINGS_VARIABLES)
    )
    settings = git_settings(_KEY, os.environ, os.fsdecode(root)) if may_be_set else {}
    if settings is not None:
        return [settings[_KEY]] if _KEY in settings else default
    included = b"\n".join(map(content_or_empty, sorted(settings_paths(root))))
    # An include may not apply here, so it replaces neither the default nor your main setting.
    main = list(map(os.fsdecode, _values(b"excludesfile", config))) or default
    others = map(os.fsdecode, _values(b"excludesfile", included))
    return [*(path for path in others if path not in main), *main]  # The last rule wins.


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


def _values(key: bytes, config: bytes) -> list[bytes]:
    """Return the values of a key in all sections, without quotes and comments."""
    pattern = rb'(?im)^[^#;\n]*?\b%b[ \t]*=[ \t]*(?:"([^"\n\0]+)|([^"#;\n\0]+))' % key
    return [quoted or plain.strip() for quoted, plain in re.findall(pattern, config)]
