"""Install the merge driver for git: its configuration, and lines in a gitattributes file.

Idea.        Our lines are in one block between two comments, at the top of the file. Git uses the
             last line that matches, so the lines that people wrote below take precedence.
Invariant.   No other byte of the file changes, and removing the block restores the file. If the
             block is committed, it belongs to the team, so it stays or is restored.
"""

from __future__ import annotations

import os
import shlex
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from pyvcs.errors import NotARepository
from pyvcs.git.merge_driver import IN_CONFLICT
from pyvcs.git.run_git import GitRepository, find_in_git, git_worktree
from pyvcs.merge.file_format import NAMES
from pyvcs.merge.suggestions.names import CHANGELOGS, SETTING
from pyvcs.state.atomic_write import replace_file

PATTERNS = (*(name for names in NAMES.values() for name in names), *CHANGELOGS)
"""Default patterns: all files that pyvcs merges by their format, and changelogs."""

NAME = "pyvcs"
ATTRIBUTES = ".gitattributes"
_BEGIN = b"# written by `pyvcs git install-driver`, which `uninstall-driver` undoes"
_END = b"# end of what pyvcs wrote"
_OURS = f" merge={NAME}".encode()
_HAS_SET_ACCEPT = f"merge.{NAME}.hasSetAccept"
_BOM = b"\xef\xbb\xbf"

_RUN = "-P -c 'from pyvcs.cli.main import main; main()'"
"""Runs pyvcs. `-P` prevents imports of modules from the project that git merges."""

_DRIVER = (
    "git driver %O %A %B --path %P --marker-size %L --labels %S %X %Y; case $? in 0) ;;"
    f" {IN_CONFLICT}) exit 1;; *) git merge-file --marker-size=%L -L ours -L base -L theirs"
    " %A %O %B || exit 1;; esac"
)
"""If this Python is gone or fails, git merges the file itself."""


@dataclass(frozen=True, slots=True)
class Installed:
    """The attributes file, the patterns in it, and files for which other lines take precedence.

    `to_commit`: whether the patterns are in the working tree, but not in the last commit.
    `accepted` has the values of the setting `merge.accept`.
    """

    path: str
    patterns: tuple[str, ...]
    accepted: str
    overridden: tuple[str, ...] = ()
    to_commit: bool = False


def install_merge_driver(
    folder: str, *, is_global: bool = False, is_private: bool = False, patterns: Sequence[str] = ()
) -> Installed:
    """Let git merge files with pyvcs, in the git repository in `folder`. Replaces an earlier call.

    By default, the attributes go into the working tree, where others get them, too. With
    `is_private`, or in a bare repository, they only apply to this repository; with `is_global`, to
    all repositories of the user. Without `patterns`, existing ones stay, or else the usual ones are
    used.

    Raises NotARepository if the folder is no git repository, and GitFailed.

    >>> _ = repository.git.export("../project")
    >>> pyvcs.install_merge_driver("../project", patterns=["*.json"]).patterns
    ('*.json',)
    """
    git = _repository(folder, is_global=is_global)
    places = _places(git, folder, is_global=is_global)
    path = places[-1] if is_private else places[0]
    lines, kept = _split_block(_read(path))
    lines = [_line(pattern) for pattern in patterns] or lines or [_line(each) for each in PATTERNS]
    scope = "--global" if is_global else "--local"
    _configure(git, scope)
    accepted = _accept_changelogs(git, scope)
    for other in places:
        if other != path:
            _take_out(other)
    _write(path, _joined(lines, kept))
    found = tuple(_pattern(line) for line in lines)
    if is_global:
        return Installed(path, found, accepted)
    to_commit = os.path.basename(path) == ATTRIBUTES and _committed(path) != lines
    return Installed(path, found, accepted, tuple(_overridden(folder, found)), to_commit)


def uninstall_merge_driver(folder: str, *, is_global: bool = False) -> bool:
    """Remove the driver from git, except committed patterns. Returns whether there are any.

    The arguments and errors are those of `install_merge_driver`.

    >>> _ = repository.git.export("../project")
    >>> pyvcs.uninstall_merge_driver("../project")
    False
    """
    git = _repository(folder, is_global=is_global)
    places = _places(git, folder, is_global=is_global)
    stays = [_take_out(path) for path in places]
    scope = "--global" if is_global else "--local"
    if git.attempt("config", scope, _HAS_SET_ACCEPT)[0] == 0:
        git.attempt("config", scope, "--unset-all", SETTING, "^changelog$")
    git.attempt("config", scope, "--remove-section", f"merge.{NAME}")  # maybe it wasn't installed
    return any(stays)


def _repository(folder: str, *, is_global: bool) -> GitRepository:
    """Return the repository that contains a folder, whatever its hash algorithm is."""
    found = find_in_git(folder, "--absolute-git-dir")
    if found is None and not is_global:
        raise NotARepository(
            f"{folder!r} is not a git repository", hint="use `is_global=True` for all"
        )
    return GitRepository(found or folder, is_named=found is not None)


def _configure(git: GitRepository, scope: str) -> None:
    command = f"{shlex.quote(sys.executable)} {_RUN} {_DRIVER}"
    git.run("config", scope, f"merge.{NAME}.name", "pyvcs: JSON by its values")
    git.run("config", scope, f"merge.{NAME}.driver", command)
    git.run("config", scope, f"merge.{NAME}.recursive", "text")


def _accept_changelogs(git: GitRepository, scope: str) -> str:
    """Set `merge.accept`, unless it is set already. Returns its values."""
    code, found, _ = git.attempt("config", *[scope] * (scope == "--global"), "--get-all", SETTING)
    if code == 0:
        return os.fsdecode(found)
    git.run("config", scope, SETTING, "changelog")
    git.run("config", scope, _HAS_SET_ACCEPT, "true")
    return "changelog"


def _places(git: GitRepository, folder: str, *, is_global: bool) -> list[str]:
    """Return the paths of the attributes files that can have our lines.

    They are that of the user, or else .gitattributes, if there is a working tree, and
    .git/info/attributes.
    """
    if is_global:
        _, found, _ = git.attempt("config", "--global", "--path", "core.attributesFile")
        home = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
        return [os.fsdecode(found.removesuffix(b"\n")) or os.path.join(home, "git", "attributes")]
    top = git_worktree(folder)
    shared = [] if top is None else [os.path.join(top, ATTRIBUTES)]
    return [*shared, git.file("info/attributes")]


def _overridden(folder: str, patterns: Sequence[str]) -> Iterator[str]:
    """Yield files that match the patterns, but have another merge driver."""
    top = git_worktree(folder)
    if top is None:
        return
    git = GitRepository(top)
    names = git.run("ls-files", "-z", "--", *map(_pathspec, patterns))
    words = git.run("check-attr", "-z", "--stdin", "merge", stdin=names).split(b"\0")
    for path, merge in zip(words[0::3], words[2::3], strict=False):
        if merge != NAME.encode():
            yield os.fsdecode(path)


def _pathspec(pattern: str) -> str:
    """Return the git pathspec for a pattern of attributes."""
    return f":(glob){pattern.lstrip('/')}" if "/" in pattern else f":(glob)**/{pattern}"


def _line(pattern: str) -> bytes:
    quoted = f'"{pattern}"' if any(letter.isspace() for letter in pattern) else pattern
    return os.fsencode(quoted) + _OURS


def _pattern(line: bytes) -> str:
    return os.fsdecode(line.removesuffix(_OURS)).strip('"')


def _split_block(content: bytes) -> tuple[list[bytes], bytes]:
    """Return our lines in a file, and the file without them."""
    ours: list[bytes] = []
    kept: list[bytes] = []
    is_inside = False
    for line in content.splitlines(keepends=True):
        plain = line.rstrip(b"\r\n").removeprefix(_BOM)
        if plain == _BEGIN:
            is_inside = True
            kept += [_BOM] * line.startswith(_BOM)
        elif is_inside and plain == _END:
            is_inside = False
        elif is_inside and plain.endswith(_OURS):
            ours.append(plain)
        else:
            kept.append(line)
    return ours, b"".join(kept)


def _joined(lines: list[bytes], kept: bytes) -> bytes:
    """Return a file with our lines at the top."""
    if not lines:
        return kept
    mark, rest = (_BOM, kept[len(_BOM) :]) if kept.startswith(_BOM) else (b"", kept)
    return mark + b"\n".join([_BEGIN, *lines, _END, b""]) + rest


def _take_out(path: str) -> bool:
    """Remove our patterns from a file, except committed ones. Returns whether there are any."""
    if not os.path.exists(path):
        return False
    lines, kept = _split_block(_read(path))
    committed = _committed(path)
    content = _joined(committed, kept)
    if not content:
        os.unlink(path)
    elif lines != committed:
        _write(path, content)
    return bool(committed)


def _committed(path: str) -> list[bytes]:
    """Return our lines in the last commit of a file; [] outside a working tree."""
    folder, name = os.path.split(path)
    code, content, _ = GitRepository(folder).attempt("cat-file", "blob", f"HEAD:./{name}")
    return [] if code else _split_block(content)[0]


def _read(path: str) -> bytes:
    if not os.path.exists(path):
        return b""
    with open(path, "rb") as file:
        return file.read()


def _write(path: str, content: bytes) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    replace_file(path, content)
