"""Start git as a process, and turn what it says into errors."""

from __future__ import annotations

import os
import subprocess
from typing import IO, NamedTuple

from pyvcs.errors import GitFailed
from pyvcs.state.programs import command_line
from pyvcs.state.trust import is_in_worktree

_REPOSITORY_VARIABLES = (
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_INDEX_FILE",
    "GIT_OBJECT_DIRECTORY",
    "GIT_COMMON_DIR",
)


class GitResult(NamedTuple):
    """The exit code of a git command, and what it wrote to stdout and stderr."""

    code: int
    output: bytes
    errors: bytes


def try_git(
    folder: str | bytes, *arguments: str, stdin: bytes | IO[bytes] = b"", is_named: bool = False
) -> GitResult:
    """Run git in a folder; return its exit code, output and errors.

    Only `git clone` may ask for a password. Raises GitFailed if git is not installed.
    Inside a working tree, git (since 2.38) uses a bare repository only if it `is_named` by the
    user: a commit could have brought it, with settings that start programs.
    """
    may_be_bare = is_named or not is_in_worktree(os.path.abspath(os.fsencode(folder)))
    guard = [] if may_be_bare else ["-c", "safe.bareRepository=explicit"]
    try:
        process = subprocess.run(
            command_line(["git", *guard, *arguments]),
            cwd=folder,
            env=git_environment(may_ask=arguments[0] == "clone"),
            input=stdin if isinstance(stdin, bytes) else None,
            stdin=None if isinstance(stdin, bytes) else stdin,
            capture_output=True,
            check=False,
        )
    except FileNotFoundError:
        raise GitFailed("git is not installed", hint="it is needed for this command") from None
    return GitResult(process.returncode, process.stdout, process.stderr)


def git_environment(*, may_ask: bool = False) -> dict[str, str]:
    """Return our environment, without what would lead git to another repository."""
    inherited = {
        key: value for key, value in os.environ.items() if key not in _REPOSITORY_VARIABLES
    }
    prompt = {} if may_ask else {"GIT_TERMINAL_PROMPT": "0"}
    return {**inherited, **prompt, "LC_ALL": "C", "GIT_NO_REPLACE_OBJECTS": "1"}


def git_failed(what: str, errors: bytes) -> GitFailed:
    """Return the error that `what` failed, with git's message but without its advice."""
    message = errors.decode("utf-8", "replace").strip().partition("\n\n")[0]
    if "unknown repository extension" in message and "refstorage" in message:
        return GitFailed(f"{what}: it uses reftable", hint="that needs git 2.45 or later")
    return GitFailed(f"{what}: {'; '.join(map(str.strip, message.splitlines()[-2:]))}")
