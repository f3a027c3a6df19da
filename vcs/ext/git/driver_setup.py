"""Install the merge driver for git: its configuration, and lines in a gitattributes file.

Idea.        Our lines are in one block between two comments, at the top of the file. Git uses the
             last line that matches, so the lines that people wrote below take precedence.
Invariant.   No other byte of the file changes, and removing the block restores the file. If the
             block is committed, it belongs to the team, so it stays or is restored.
"""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import partial

from pyvcs.errors import NotARepository
from pyvcs.ext.git.merge_driver import IN_CONFLICT
from pyvcs.ext.git.run_git import GitRepository, find_in_git, git_worktree
from pyvcs.merge.file_format import NAMES, format_of
from pyvcs.merge.suggestions.names import CHANGELOGS, SETTING, is_changelog
from pyvcs.state.atomic_write import replace_file
from pyvcs.state.programs import command_line

KNOWN_PATTERNS = (*(name for names in NAMES.values() for name in names), *CHANGELOGS)
"""All files that pyvcs merges by their format, and changelogs."""

COMMON_PATTERNS = (
    *("*.json", "*.json[cl]", "*.ipynb", "*.yaml", "*.yml", "*.toml", "*.lock"),
    *(".*ignore", "CHANGELOG*", "CHANGES*"),
)
"""What .gitattributes always gets. It only gets other patterns if the project has such files."""

NAME = "pyvcs"
ATTRIBUTES = ".gitattributes"
_BEGIN = b"# written by `pyvcs git install-driver`, which `uninstall-driver` undoes"
_END = b"# end of what pyvcs wrote"
_MERGE, _DIFF = f" merge={NAME}".encode(), f" diff={NAME}".encode()
_DRIVER_KEY, _DIFF_KEY = f"merge.{NAME}.driver", f"diff.{NAME}.command"
_HAS_SET_ACCEPT = f"merge.{NAME}.hasSetAccept"
_LAST_REQUEST = f"merge.{NAME}.installedFor"
_BOM = b"\xef\xbb\xbf"

_RUN = ("-P", "-c", "from pyvcs.cli.main import main; main()")
"""Runs pyvcs. `-P` prevents imports of modules from the project that git merges."""

_PYTHON = re.compile(r"""(?:'[^']*'|"'"|[^\s'"\\])+""")
"""The first word of a command, as `shlex.quote` writes it."""

_DRIVER = (
    "git driver %O %A %B --path %P --marker-size %L --labels %S %X %Y; case $? in 0) ;;"
    f" {IN_CONFLICT}) exit 1;; *) git merge-file --marker-size=%L -L ours -L base -L theirs"
    " %A %O %B || exit 1;; esac"
)
"""If this Python is gone or fails, git merges the file itself."""

_GIT_FIRST = "git merge-file -q -p %A %O %B >/dev/null && exec git merge-file %A %O %B; "
"""Ends the driver if git merges cleanly. The first run is a trial: a conflict would destroy %A."""

_DIFF_DRIVER = (
    "f() {{ c=never; git config --get-colorbool color.diff && c=always;"
    ' {pyvcs} git diff-driver --color=$c -- "$@" ||'
    ' git --no-pager diff --no-ext-diff --no-index -- "$2" "$5"; return 0; }}; f'
)
"""Git appends the arguments. If this Python is gone or fails, git compares the files itself."""


@dataclass(frozen=True, slots=True)
class Installed:
    """The attributes file, the patterns in it, and files for which other lines take precedence.

    There are no `patterns` in a commit from before the driver was installed.
    `to_commit`: whether the patterns are in the working tree, but not in the last commit.
    `accepted` has the values of the setting `merge.accept`.
    """

    path: str
    patterns: tuple[str, ...]
    accepted: str
    overridden: tuple[str, ...] = ()
    to_commit: bool = False


@dataclass(frozen=True, slots=True)
class DriverStatus:
    """Whether git merges with pyvcs in a working tree, and which files.

    `python` is the program in git's configuration, or None if the driver is not installed; `runs`
    says whether it can start pyvcs. `files` are the tracked files whose attributes name the driver.
    `other_files` have a format that pyvcs knows, but git doesn't pass them to it.
    """

    python: str | None
    runs: bool
    only_conflicts: bool
    diff: bool
    files: tuple[bytes, ...]
    other_files: tuple[bytes, ...]

    @property
    def is_active(self) -> bool:
        """Whether git merges any file with pyvcs."""
        return self.runs and bool(self.files)


def install_merge_driver(
    folder: str,
    *,
    is_global: bool = False,
    is_private: bool = False,
    patterns: Sequence[str] = (),
    only_conflicts: bool | None = None,
    diff: bool | None = None,
) -> Installed:
    """Let git merge files with pyvcs, in the git repository in `folder`.

    By default, the attributes go into the working tree, where others get them, too. With
    `is_private`, or in a bare repository, they only apply to this repository; with `is_global`, to
    all repositories of the user. Without `patterns`, existing ones stay, or else the usual ones are
    used. With `only_conflicts`, git merges first, and pyvcs only where git stops. With `diff`,
    `git diff` shows documents by value. None keeps the choice of an earlier call.

    A call that asks for nothing new never changes the working tree, so a hook may repeat it on any
    commit. Raises NotARepository if the folder is no git repository, and GitFailed.
    """
    git = _repository(folder, is_global=is_global)
    files = _attributes_files(git, folder, is_global=is_global)
    scope = "--global" if is_global else "--local"
    driver, had_diff = _setting(git, _DRIVER_KEY, scope), bool(_setting(git, _DIFF_KEY, scope))
    request = shlex.join(["--private"] * is_private + [*patterns])
    is_again = bool(driver) and request in ("", _setting(git, _LAST_REQUEST, scope))
    path = files[-1] if is_private else files[0]
    if is_again and not request:
        path = next((place for place in files if _split_block(_read(place))[0]), path)
    is_shared = os.path.basename(path) == ATTRIBUTES and not is_global
    diff = had_diff if diff is None else diff
    if not (is_again and is_shared and (had_diff or not diff)):
        usual = partial(_usual_patterns, folder) if is_shared else lambda: KNOWN_PATTERNS
        _write_block(path, patterns, usual, diff=diff)
    for other in () if is_again else files:
        if other != path:
            _remove_block(other)
    if only_conflicts is None:
        only_conflicts = driver.startswith(_GIT_FIRST)
    _configure(git, scope, only_conflicts=only_conflicts, diff=diff)
    if request:
        git.run("config", scope, "--", _LAST_REQUEST, request)
    accepted, lines = _accept_changelogs(git, scope), _split_block(_read(path))[0]
    found = tuple(map(_pattern, lines))
    if is_global:
        return Installed(path, found, accepted)
    overridden = (name for name, merge in _drivers(folder, found).items() if merge != NAME)
    to_commit = is_shared and bool(lines) and _committed(path) != lines
    return Installed(path, found, accepted, tuple(map(os.fsdecode, overridden)), to_commit)


def merge_driver_status(folder: str) -> DriverStatus:
    """Return whether git merges with pyvcs in the repository around `folder`, and which files.

    Raises NotARepository if the folder is no git repository, and GitFailed.
    """
    if find_in_git(folder, "--absolute-git-dir") is None:
        raise NotARepository(f"{folder!r} is not a git repository", hint="run this inside of one")
    git = _repository(folder, is_global=False)
    driver = _setting(git, _DRIVER_KEY)
    found = _PYTHON.match(driver.removeprefix(_GIT_FIRST).replace("%%", "%"))
    python = shlex.split(found[0])[0] if found else None
    drivers = _drivers(folder, ["*"])
    others = (name for name, merge in drivers.items() if merge != NAME)
    return DriverStatus(
        python=python,
        runs=python is not None and _runs(python),
        only_conflicts=driver.startswith(_GIT_FIRST),
        diff=bool(_setting(git, _DIFF_KEY)),
        files=tuple(name for name, merge in drivers.items() if merge == NAME),
        other_files=tuple(name for name in others if format_of(name) or is_changelog(name)),
    )


def _runs(python: str) -> bool:
    """Return whether a Python can start pyvcs."""
    try:
        words = command_line([python, *_RUN, "--version"])
        return subprocess.run(words, input=b"", capture_output=True, check=False).returncode == 0
    except OSError:
        return False


def uninstall_merge_driver(folder: str, *, is_global: bool = False) -> bool:
    """Remove the driver from git, except committed patterns. Returns whether there are any.

    The arguments and errors are those of `install_merge_driver`.
    """
    git = _repository(folder, is_global=is_global)
    files = _attributes_files(git, folder, is_global=is_global)
    stays = [_remove_block(path) for path in files]
    scope = "--global" if is_global else "--local"
    if git.attempt("config", scope, _HAS_SET_ACCEPT)[0] == 0:
        git.attempt("config", scope, "--unset-all", SETTING, "^changelog$")
    for section in ("merge", "diff"):
        git.attempt("config", scope, "--remove-section", f"{section}.{NAME}")  # it may be missing
    return any(stays)


def _repository(folder: str, *, is_global: bool) -> GitRepository:
    """Return the repository that contains a folder, whatever its hash algorithm is."""
    found = find_in_git(folder, "--absolute-git-dir")
    if found is None and not is_global:
        raise NotARepository(f"{folder!r} is not a git repository", hint="use --global for all")
    return GitRepository(found or folder, is_named=found is not None)


def _setting(git: GitRepository, key: str, *scope: str) -> str:
    """Return the value of a key in git's configuration, or ""."""
    return os.fsdecode(git.attempt("config", *scope, "--get", key)[1]).removesuffix("\n")


def _configure(git: GitRepository, scope: str, *, only_conflicts: bool, diff: bool) -> None:
    pyvcs = shlex.join([sys.executable, *_RUN])
    command = f"{_GIT_FIRST * only_conflicts}{pyvcs.replace('%', '%%')} {_DRIVER}"
    git.run("config", scope, f"merge.{NAME}.name", "pyvcs: JSON by its values")
    git.run("config", scope, _DRIVER_KEY, command)
    git.run("config", scope, f"merge.{NAME}.recursive", "text")
    if diff:
        git.run("config", scope, _DIFF_KEY, _DIFF_DRIVER.format(pyvcs=pyvcs))
    else:
        git.attempt("config", scope, "--remove-section", f"diff.{NAME}")


def _accept_changelogs(git: GitRepository, scope: str) -> str:
    """Set `merge.accept`, unless it is set already. Returns its values."""
    code, found, _ = git.attempt("config", *[scope] * (scope == "--global"), "--get-all", SETTING)
    if code == 0:
        return os.fsdecode(found)
    git.run("config", scope, SETTING, "changelog")
    git.run("config", scope, _HAS_SET_ACCEPT, "true")
    return "changelog"


def _attributes_files(git: GitRepository, folder: str, *, is_global: bool) -> list[str]:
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


def _drivers(folder: str, patterns: Sequence[str]) -> dict[bytes, str]:
    """Return the attribute `merge` of the tracked files that match some patterns."""
    top = git_worktree(folder)
    if top is None or not patterns:
        return {}
    git = GitRepository(top)
    names = git.run("ls-files", "-z", "--", *map(_pathspec, patterns))
    words = git.run("check-attr", "-z", "--stdin", "merge", stdin=names).split(b"\0")
    return dict(zip(words[0::3], map(os.fsdecode, words[2::3]), strict=False))


def _usual_patterns(folder: str) -> list[str]:
    """Return the common patterns, and those that the other documents of a project need."""
    names = {os.fsdecode(path).rpartition("/")[2] for path in _drivers(folder, KNOWN_PATTERNS)}
    rare = [name for name in names if not any(fnmatchcase(name, x) for x in COMMON_PATTERNS)]
    needed = (each for each in KNOWN_PATTERNS if any(fnmatchcase(name, each) for name in rare))
    return [*COMMON_PATTERNS, *needed]


def _write_block(
    path: str, patterns: Sequence[str], usual: Callable[[], Sequence[str]], *, diff: bool
) -> None:
    """Put patterns into a file: these, or else those that it has, or else the usual ones."""
    old, kept = _split_block(_read(path))
    with_diff = diff or any(line.endswith(_DIFF) for line in old)  # colleagues may use it
    wanted = patterns or [*map(_pattern, old)] or usual()
    lines = [_line(pattern) + _DIFF * with_diff for pattern in wanted]
    if lines != old:
        _write(path, _joined(lines, kept))


def _pathspec(pattern: str) -> str:
    """Return the git pathspec for a pattern of attributes."""
    return f":(glob){pattern.lstrip('/')}" if "/" in pattern else f":(glob)**/{pattern}"


def _line(pattern: str) -> bytes:
    quoted = f'"{pattern}"' if any(letter.isspace() for letter in pattern) else pattern
    return os.fsencode(quoted) + _MERGE


def _pattern(line: bytes) -> str:
    return os.fsdecode(line.removesuffix(_DIFF).removesuffix(_MERGE)).strip('"')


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
        elif is_inside and plain.removesuffix(_DIFF).endswith(_MERGE):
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


def _remove_block(path: str) -> bool:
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
