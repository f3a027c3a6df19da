"""Find git's excludes files.

Only git reads its settings correctly, with their comments, quotes and conditional includes. But
starting it would slow down every `status`, so we ask only if the settings may name such a file.
"""

import os
import re
from codecs import BOM_UTF8
from contextlib import suppress

from pyvcs.errors import InvalidConfig
from pyvcs.state.config import git_settings, git_settings_in_clone, is_address_key, load_config
from pyvcs.state.trust import upwards

_KEY = "core.excludesfile"
_SETTINGS_VARIABLES = ("GIT_CONFIG_COUNT", "GIT_CONFIG_PARAMETERS", "GIT_DIR")


def global_excludes(root: bytes) -> dict[bytes, bytes]:
    """Return the rules of each excludes file that git might use in `root`, by the file's path.

    There can be several if git is missing, as in some services, if it can't parse its settings, or
    if `includeIf` chooses one. So that none cancels another, `!` lines then count as comments.
    """
    names = map(os.path.expanduser, _configured_paths(root))
    paths = [os.path.join(root, os.fsencode(name)) for name in names]
    files = {path: content_or_empty(path).removeprefix(BOM_UTF8) for path in paths}
    if sum(map(bool, files.values())) < 2:
        return files
    return {path: re.sub(rb"(?m)^!", b"#", rules) for path, rules in files.items()}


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
        chosen = _chosen_by_condition(os.fsdecode(root)) if b"[include" in config.lower() else []
        # Git would use only the chosen file, but a watcher would then send what the other ignores.
        return ([settings[_KEY]] if _KEY in settings else default) + chosen
    included = b"\n".join(map(content_or_empty, sorted(settings_paths(root))))
    named = list(map(os.fsdecode, _values(b"excludesfile", included)))
    # An include may not apply here, so only your main setting replaces the default.
    return named if _values(b"excludesfile", config) else named + default


def _chosen_by_condition(root: str) -> list[str]:
    """Return the file that git would use if `root`, which is in no git project, became one."""
    if git_top(root):
        return []
    directory = os.path.join(root, ".pyvcs")
    urls = []
    with suppress(OSError, InvalidConfig):  # This may be someone else's repository around ours.
        own_settings = load_config(directory, os.environ).items()
        urls = [str(value) for key, value in own_settings if is_address_key(key)]
    settings = git_settings_in_clone(_KEY, os.environ, directory, urls) or {}
    return [settings[_KEY]] if _KEY in settings else []


def _user_folder() -> str:
    return os.path.join(os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config"), "git")


def _config_files(root: str) -> list[str]:
    system = os.environ.get("GIT_CONFIG_SYSTEM", "/etc/gitconfig")
    personal = [os.path.join(_user_folder(), "config"), os.path.expanduser("~/.gitconfig")]
    if chosen := os.environ.get("GIT_CONFIG_GLOBAL"):
        personal = [chosen]
    return [system, *personal, os.path.join(_git_folder(git_top(root) or root), "config")]


def git_top(folder: str) -> str | None:
    """Return the top of the git project that has this folder, or None."""
    for top in upwards(os.path.realpath(os.fsencode(folder))):
        if os.path.lexists(os.path.join(top, b".git")):
            return os.fsdecode(top)
    return None


def _git_folder(top: str) -> str:
    """Return the folder with git's settings. In a submodule or linked worktree, `.git` names it."""
    folder = os.path.join(top, ".git")
    if link := content_or_empty(folder).removeprefix(b"gitdir:").strip():
        folder = os.path.join(top, os.fsdecode(link))
    common = content_or_empty(os.path.join(folder, "commondir")).strip()
    return os.path.join(folder, os.fsdecode(common))


def _values(key: bytes, config: bytes) -> list[bytes]:
    """Return the values of a key in all sections, without quotes and comments."""
    pattern = rb'(?im)^[^#;\n]*?\b%b[ \t]*=[ \t]*((?:"[^"\n\0]*"?|[^"#;\n\0])+)' % key
    return [value.strip().replace(b'"', b"") for value in re.findall(pattern, config)]
