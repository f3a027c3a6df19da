"""Install the merge driver for git: its configuration, and lines in a gitattributes file.

Idea.        Our lines are in one block between two comments, at the top of the file. Git uses the
             last line that matches, so the lines that people wrote below take precedence.
Invariant.   No other byte of the file changes, and removing the block restores the file. If the
             block is committed, it belongs to the team, so it stays or is restored.
"""

import os
import re
import shlex
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from pyvcs.errors import NotARepository, Refused
from pyvcs.ext.git_driver.merge_driver import IN_CONFLICT
from pyvcs.git.run_git import GitRepository, find_in_git, git_worktree
from pyvcs.merge.file_format import NAMES, format_of
from pyvcs.state.atomic_write import replace_file
from pyvcs.state.programs import command_line

_TABLES = "*.[cCtT][sS][vV]"
"""CSV and TSV files. Many programs export `DATA.CSV`, and git's patterns are case-sensitive."""

KNOWN_PATTERNS = (
    *(name for kind, names in NAMES.items() if kind != "table" for name in names),
    _TABLES,
)
"""All files that pyvcs merges by their format."""

COMMON_PATTERNS = (
    *("*.json", "*.json[cl]", "*.ipynb", "*.yaml", "*.yml", "*.toml", "*.lock"),
    ".*ignore",
    _TABLES,
)
"""What .gitattributes always gets. It only gets other patterns if the project has such files."""

NAME = "pyvcs"
ATTRIBUTES = ".gitattributes"
_BEGIN = b"# written by `pyvcs git install-driver`, which `uninstall-driver` undoes"
_END = b"# end of what pyvcs wrote"
_MERGE, _DIFF = f" merge={NAME}".encode(), f" diff={NAME}".encode()
_DRIVER_KEY, _DIFF_KEY = f"merge.{NAME}.driver", f"diff.{NAME}.command"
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
    """

    path: str
    patterns: tuple[str, ...]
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
    all repositories of the user. The `patterns` add to the existing ones; without any, the usual
    ones are used. With `only_conflicts`, git merges first, and pyvcs only where git stops. With
    `diff`, `git diff` shows documents by value. None keeps the choice of an earlier call.

    A call that asks for nothing new never changes the working tree, so a hook may repeat it on any
    commit. Raises NotARepository if the folder is no git repository, Refused if the attributes
    would go into a symlink in the working tree, and GitFailed.
    """
    git = _repository(folder, is_global=is_global)
    files = _attributes_files(git, folder, is_global=is_global)
    scope = "--global" if is_global else "--local"

    old_driver = _setting(git, _DRIVER_KEY, scope)
    had_diff = bool(_setting(git, _DIFF_KEY, scope))
    if diff is None:
        diff = had_diff
    if only_conflicts is None:
        only_conflicts = old_driver.startswith(_GIT_FIRST)

    request = shlex.join(["--private", *patterns] if is_private else patterns)
    is_repeated = bool(old_driver) and _asks_nothing_new(git, scope, request)
    if is_private:
        path = files[-1]  # .git/info/attributes
    elif is_repeated and not patterns:
        path = _file_with_block(files) or files[0]
    else:
        path = files[0]

    wants_worktree = not (is_global or is_private or is_repeated)
    if wants_worktree and _has_linked_attributes(git_worktree(folder)):
        raise Refused(
            f"{ATTRIBUTES} is a symlink, which neither git nor pyvcs follows",
            hint="replace it with a file, or run `pyvcs git install-driver --private`",
        )

    is_in_worktree = os.path.basename(path) == ATTRIBUTES and not is_global
    turns_diff_on = diff and not had_diff
    may_change_worktree = turns_diff_on or not is_repeated
    if may_change_worktree or not is_in_worktree:
        if not patterns and not _our_patterns(path):
            patterns = _usual_patterns(folder) if is_in_worktree else KNOWN_PATTERNS
        # The other files are about to lose their uncommitted patterns, so copy them here.
        moved = [] if is_repeated else [each for file in files for each in _our_patterns(file)]
        _add_patterns(path, [*moved, *patterns], diff=diff)
    if not is_repeated:
        _remove_other_blocks(files, keep=path)

    _configure(git, scope, only_conflicts=only_conflicts, diff=diff)
    if request:
        git.run("config", scope, "--", _LAST_REQUEST, request)

    if is_global:
        return Installed(path, _our_patterns(path))
    return _installed_in_repository(folder, path, is_in_worktree=is_in_worktree)


def _asks_nothing_new(git: GitRepository, scope: str, request: str) -> bool:
    """Return whether the arguments of an installation are empty, or the same as the last time."""
    return not request or request == _setting(git, _LAST_REQUEST, scope)


def _file_with_block(files: Sequence[str]) -> str | None:
    """Return the first attributes file that has our lines, or None."""
    return next((file for file in files if _our_lines(file)), None)


def _remove_other_blocks(files: Sequence[str], *, keep: str) -> None:
    """Remove our lines from all files but one, so that the driver is installed only once."""
    for file in files:
        if file != keep:
            _remove_block(file)


def _installed_in_repository(folder: str, path: str, *, is_in_worktree: bool) -> Installed:
    """Describe what the attributes file at `path` means for the repository in `folder`."""
    patterns = _our_patterns(path)
    drivers = _drivers(folder, patterns)
    overridden = tuple(os.fsdecode(name) for name, driver in drivers.items() if driver != NAME)
    to_commit = is_in_worktree and bool(patterns) and _committed_lines(path) != _our_lines(path)
    return Installed(path, patterns, overridden, to_commit)


def merge_driver_status(folder: str) -> DriverStatus:
    """Return whether git merges with pyvcs in the repository around `folder`, and which files.

    Raises NotARepository if the folder is no git repository, and GitFailed.
    """
    if find_in_git(folder, "--absolute-git-dir") is None:
        raise NotARepository(f"{folder!r} is not a git repository", hint="run this inside of one")
    git = _repository(folder, is_global=False)
    driver = _setting(git, _DRIVER_KEY)
    python = _python_of(driver)
    drivers = _drivers(folder, ["*"])
    others = (name for name, merge in drivers.items() if merge != NAME)
    return DriverStatus(
        python=python,
        runs=python is not None and _runs(python),
        only_conflicts=driver.startswith(_GIT_FIRST),
        diff=bool(_setting(git, _DIFF_KEY)),
        files=tuple(name for name, merge in drivers.items() if merge == NAME),
        other_files=tuple(name for name in others if format_of(name)),
    )


def _python_of(driver: str) -> str | None:
    """Return the Python in a command that `_configure` wrote, or None if it has none."""
    command = driver.removeprefix(_GIT_FIRST).replace("%%", "%")
    first_word = _PYTHON.match(command)
    if first_word is None:
        return None
    return shlex.split(first_word[0])[0]  # This removes the quotes.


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
    has_committed_patterns = [_remove_block(path) for path in files]
    scope = "--global" if is_global else "--local"
    for section in ("merge", "diff"):
        git.attempt("config", scope, "--remove-section", f"{section}.{NAME}")  # it may be missing
    return any(has_committed_patterns)


def _repository(folder: str, *, is_global: bool) -> GitRepository:
    """Return the repository that contains a folder, whatever its hash algorithm is."""
    git_folder = find_in_git(folder, "--absolute-git-dir")
    if git_folder is None and not is_global:
        raise NotARepository(f"{folder!r} is not a git repository", hint="use --global for all")
    return GitRepository(git_folder or folder, is_named=git_folder is not None)


def _setting(git: GitRepository, key: str, *scope: str) -> str:
    """Return the value of a key in git's configuration, or ""."""
    return os.fsdecode(git.attempt("config", *scope, "--get", key).output).removesuffix("\n")


def _configure(git: GitRepository, scope: str, *, only_conflicts: bool, diff: bool) -> None:
    pyvcs = shlex.join([sys.executable, *_RUN])
    command = f"{pyvcs.replace('%', '%%')} {_DRIVER}"
    if only_conflicts:
        command = _GIT_FIRST + command
    git.run("config", scope, f"merge.{NAME}.name", "pyvcs: JSON by its values")
    git.run("config", scope, _DRIVER_KEY, command)
    git.run("config", scope, f"merge.{NAME}.recursive", "text")
    if diff:
        git.run("config", scope, _DIFF_KEY, _DIFF_DRIVER.format(pyvcs=pyvcs))
    else:
        git.attempt("config", scope, "--remove-section", f"diff.{NAME}")


def _attributes_files(git: GitRepository, folder: str, *, is_global: bool) -> list[str]:
    """Return the paths of the attributes files that can have our lines.

    They are that of the user, or else .gitattributes, if there is a working tree, and
    .git/info/attributes.
    """
    if is_global:
        _, configured, _ = git.attempt("config", "--global", "--path", "core.attributesFile")
        home = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
        return [
            os.fsdecode(configured.removesuffix(b"\n")) or os.path.join(home, "git", "attributes")
        ]
    top = git_worktree(folder)
    private = git.file("info/attributes")
    if top is None or _has_linked_attributes(top):
        return [private]
    return [os.path.join(top, ATTRIBUTES), private]


def _has_linked_attributes(top: str | None) -> bool:
    """Return whether .gitattributes is a symlink. A commit could point it at .git/config."""
    return top is not None and os.path.islink(os.path.join(top, ATTRIBUTES))


def _drivers(folder: str, patterns: Sequence[str]) -> dict[bytes, str]:
    """Return the attribute `merge` of the tracked files that match some patterns."""
    top = git_worktree(folder)
    if top is None or not patterns:
        return {}
    git = GitRepository(top)
    names = git.run("ls-files", "-z", "--", *map(_pathspec, patterns))
    words = git.run("check-attr", "-z", "--stdin", "merge", stdin=names).split(b"\0")
    paths, values = words[0::3], words[2::3]  # Git prints path, attribute and value for each file.
    return {path: os.fsdecode(value) for path, value in zip(paths, values, strict=False)}


def _usual_patterns(folder: str) -> list[str]:
    """Return the common patterns, and those that the other documents of a project need."""
    names = {os.fsdecode(path).rpartition("/")[2] for path in _drivers(folder, KNOWN_PATTERNS)}
    rare = [
        name for name in names if not any(fnmatchcase(name, common) for common in COMMON_PATTERNS)
    ]
    needed = (
        pattern for pattern in KNOWN_PATTERNS if any(fnmatchcase(name, pattern) for name in rare)
    )
    return [*COMMON_PATTERNS, *needed]


def _add_patterns(path: str, patterns: Sequence[str], *, diff: bool) -> None:
    """Add patterns to our block in a file, unless it has them already."""
    old_lines, rest = _split_block(_read(path))
    all_patterns = dict.fromkeys([*map(_pattern, old_lines), *patterns])
    lines = [_line(pattern) for pattern in all_patterns]
    had_diff = any(line.endswith(_DIFF) for line in old_lines)
    if diff or had_diff:  # The attribute is never removed, because colleagues may use it.
        lines = [line + _DIFF for line in lines]
    if lines != old_lines:
        _write(path, _with_block(lines, rest))


def _pathspec(pattern: str) -> str:
    """Return the git pathspec for a pattern of attributes."""
    return f":(glob){pattern.lstrip('/')}" if "/" in pattern else f":(glob)**/{pattern}"


def _line(pattern: str) -> bytes:
    quoted = f'"{pattern}"' if any(letter.isspace() for letter in pattern) else pattern
    return os.fsencode(quoted) + _MERGE


def _pattern(line: bytes) -> str:
    return os.fsdecode(line.removesuffix(_DIFF).removesuffix(_MERGE)).strip('"')


def _our_patterns(path: str) -> tuple[str, ...]:
    return tuple(_pattern(line) for line in _our_lines(path))


def _our_lines(path: str) -> list[bytes]:
    """Return the lines in our block of an attributes file, which may be missing."""
    lines, _ = _split_block(_read(path))
    return lines


def _split_block(content: bytes) -> tuple[list[bytes], bytes]:
    """Return our lines in a file, and the file without them."""
    ours: list[bytes] = []
    rest: list[bytes] = []
    is_inside = False
    for line in content.splitlines(keepends=True):
        plain = line.rstrip(b"\r\n").removeprefix(_BOM)
        if plain == _BEGIN:
            is_inside = True
            if line.startswith(_BOM):
                rest.append(_BOM)
        elif is_inside and plain == _END:
            is_inside = False
        elif is_inside and plain.removesuffix(_DIFF).endswith(_MERGE):
            ours.append(plain)
        else:
            rest.append(line)
    return ours, b"".join(rest)


def _with_block(lines: list[bytes], rest: bytes) -> bytes:
    """Return a file with our lines at the top."""
    if not lines:
        return rest
    bom = _BOM if rest.startswith(_BOM) else b""
    block = b"\n".join([_BEGIN, *lines, _END, b""])
    return bom + block + rest.removeprefix(bom)


def _remove_block(path: str) -> bool:
    """Remove our patterns from a file, except committed ones. Returns whether there are any."""
    if not os.path.exists(path):
        return False
    lines, rest = _split_block(_read(path))
    committed = _committed_lines(path)
    content = _with_block(committed, rest)
    if not content:
        os.unlink(path)
    elif lines != committed:
        _write(path, content)
    return bool(committed)


def _committed_lines(path: str) -> list[bytes]:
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
