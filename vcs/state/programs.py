"""Find and start other programs: git, ssh, hooks, editors, pagers and merge tools.

On Windows, they start as with Git for Windows: commands are written for `sh`, scripts name their
interpreter after `#!`, and the programs that come with git count as installed.
"""

import errno
import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence

_IS_WINDOWS = os.name == "nt"
_SHELL_SYNTAX = re.compile(r"[|&;<>`\n]|\$[({]|^\s*\w+=")
_VARIABLE = re.compile(r"\$(\w+)")
_SUFFIXES = (".exe", ".com", ".bat", ".cmd", "")


def command_line(words: Sequence[str], environ: Mapping[str, str] = os.environ) -> list[str]:
    """Return what to give to `subprocess`, to run a program with arguments.

    On Windows, raises FileNotFoundError if it is not installed. Windows itself would look in the
    current folder first, where a commit may have put a `git.exe`.
    """
    if not _IS_WINDOWS:
        return list(words)
    path = _installed(words[0], environ)
    interpreter = _interpreter(path)
    start = [_installed(interpreter[0], environ), *interpreter[1:]] if interpreter else []
    return [*start, path, *words[1:]]


def shell_command(text: str, *arguments: str, environ: Mapping[str, str] = os.environ) -> list[str]:
    """Return what to give to `subprocess`, to run a shell command with more arguments.

    On Windows, a program with words and `$VARIABLES` needs no shell, and keeps its backslashes.
    Anything else raises FileNotFoundError if `sh` is not installed.
    """
    if _IS_WINDOWS and not _SHELL_SYNTAX.search(text):
        words = [_expanded(word, environ) for word in split_words(text)]
        if words and find_program(words[0], environ):
            return command_line([*words, *arguments], environ)
    script = f'{text} "$@"' if arguments else text
    shell = "sh" if _IS_WINDOWS else "/bin/sh"
    return command_line([shell, "-c", script, shell, *arguments], environ)


def split_words(text: str) -> list[str]:
    """Split a command at spaces outside quotes. Returns [] if a quote is not closed."""
    lexer = shlex.shlex(text, posix=True)
    lexer.whitespace_split = True
    lexer.commenters = ""
    if _IS_WINDOWS:
        lexer.escape = ""
    try:
        return list(lexer)
    except ValueError:
        return []


def hook_variable(name: str, pyvcs_dir: str | None) -> str:
    """Return an environment variable if a hook of this repository started us, and otherwise ""."""
    of_hook = os.environ.get("PYVCS_DIR")
    is_ours = of_hook and pyvcs_dir and os.path.realpath(of_hook) == os.path.realpath(pyvcs_dir)
    return os.environ.get(name, "") if is_ours else ""


def find_program(name: str, environ: Mapping[str, str] = os.environ) -> str | None:
    """Return the path of a program, or None if it is not installed."""
    folders = [""] if os.path.dirname(name) else _folders(environ)
    for folder in folders:
        for suffix in _SUFFIXES if _IS_WINDOWS else ("",):
            path = os.path.join(folder, name + suffix)
            if os.path.isfile(path) and os.access(path, os.X_OK):
                return path
    return None


def _folders(environ: Mapping[str, str]) -> Iterator[str]:
    """Yield the folders of PATH, then those of Git for Windows, which has only git in PATH."""
    listed = list(filter(os.path.isabs, os.get_exec_path(environ)))
    yield from listed
    if not _IS_WINDOWS:
        return
    for folder in listed:
        if os.path.isfile(os.path.join(folder, "git.exe")):
            top = os.path.dirname(os.path.normpath(folder))
            yield os.path.join(top, "bin")  # this sh finds the other programs of git
            yield os.path.join(top, "usr", "bin")


def _installed(name: str, environ: Mapping[str, str]) -> str:
    path = find_program(name, environ)
    if path is None:
        advice = "; Git for Windows has it" if name in ("sh", "bash") else ""
        raise FileNotFoundError(errno.ENOENT, f"{name} is not installed{advice}")
    return path


def _interpreter(path: str) -> list[str]:
    """Return the program after `#!` in a script, without its folder, and its options; or []."""
    if path.lower().endswith(_SUFFIXES[:-1]):
        return []
    with open(path, "rb") as file:
        line = file.readline(500).decode("utf-8", "replace")
    words = line.removeprefix("#!").split()
    if not line.startswith("#!") or not words:
        return []
    program = os.path.basename(words[0])
    arguments = words[1:]
    return arguments if program == "env" else [program, *arguments]


def _expanded(word: str, environ: Mapping[str, str]) -> str:
    return _VARIABLE.sub(lambda match: environ.get(match[1], ""), os.path.expanduser(word))
