"""Run git. Uses only plumbing commands, whose output is stable."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import IO, Self

from pyvcs.errors import GitFailed, InvalidObject, NotARepository, ObjectMissing, Refused
from pyvcs.git.git_objects import Sha
from pyvcs.git.git_pack import PackStream

_SCRUBBED = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_COMMON_DIR")

_MAX_LOOSE = 100
"""The default of git's `transfer.unpackLimit`."""


class GitRepository:
    """A git repository, bare or not. Messages call it `called`."""

    def __init__(self, folder: str) -> None:
        self.folder = self.called = folder

    @classmethod
    def at(cls, path: str) -> Self:
        """Open the repository at a path. Raises NotARepository, or Refused if it uses SHA-256."""
        found = cls(path)
        if not os.path.isdir(path):
            raise NotARepository(f"{path!r} is not a folder", hint="name a git repository")
        try:
            found = cls(found.path("rev-parse", "--absolute-git-dir"))
        except GitFailed:
            raise NotARepository(f"{path!r} is not a git repository") from None
        if found.run("rev-parse", "--show-object-format").strip() != b"sha1":
            raise Refused(f"{path!r} uses SHA-256, which pyvcs doesn't support yet")
        return found

    @classmethod
    def init(cls, path: str) -> Self:
        """Open the repository at a path. If the path doesn't exist, create a bare one."""
        if os.path.isdir(path) and os.listdir(path):
            return cls.at(path)
        os.makedirs(path, exist_ok=True)
        cls(path).run("init", "--quiet", "--bare", ".")
        return cls.at(path)

    def run(self, *arguments: str, stdin: bytes | IO[bytes] = b"") -> bytes:
        """Run a git command; return its output. Raises GitFailed with git's message."""
        code, output, errors = self.attempt(*arguments, stdin=stdin)
        if code:
            raise GitFailed(f"git {arguments[0]} in {self.called}: {_error_text(errors)}")
        return output

    def path(self, *arguments: str) -> str:
        """Return the path that a git command prints, which may not be UTF-8."""
        return os.fsdecode(self.run(*arguments).removesuffix(b"\n"))

    def file(self, name: str) -> str:
        """Return the path of a file in git's folder, such as `info/exclude`."""
        return os.path.join(self.folder, self.path("rev-parse", "--git-path", name))

    def attempt(self, *arguments: str, stdin: bytes | IO[bytes] = b"") -> tuple[int, bytes, bytes]:
        """Run a git command that may fail; return its exit code, output and errors."""
        try:
            done = subprocess.run(
                ["git", *arguments],
                cwd=self.folder,
                env=_environment(),
                input=stdin if isinstance(stdin, bytes) else None,
                stdin=None if isinstance(stdin, bytes) else stdin,
                capture_output=True,
                check=False,
            )
        except FileNotFoundError:
            raise GitFailed("git is not installed", hint="it is needed for this command") from None
        return done.returncode, done.stdout, done.stderr

    def refs(self, *prefixes: str) -> dict[str, Sha]:
        """Return the full names of refs, and the hashes that they point to."""
        lines = self.run("for-each-ref", "--format=%(objectname) %(refname)", *prefixes)
        pairs = (line.partition(" ") for line in lines.decode("utf-8", "replace").splitlines())
        return {name: sha for sha, _, name in pairs}

    def head(self) -> str | None:
        """Return the full name of the branch that HEAD points to, or None."""
        _, found, _ = self.attempt("symbolic-ref", "--quiet", "HEAD")
        return found.decode().strip() or None

    def commits(self, tips: Iterable[Sha], *, without: Iterable[Sha] = ()) -> list[Sha]:
        """Return the commits that commits and tags reach, parents first, always in the same order.

        Those that `without` reaches are skipped, and so are tags of files and missing objects.
        """
        asked = "\n".join([*tips, *(f"^{sha}" for sha in without)]).encode()
        order = ("--topo-order", "--reverse")
        listed = self.run("rev-list", *order, "--ignore-missing", "--stdin", stdin=asked)
        return listed.decode().split()

    def set_refs(self, refs: dict[str, Sha]) -> None:
        """Set refs, given by their full names."""
        orders = "".join(f"update {name} {sha}\n" for name, sha in refs.items())
        self.run("update-ref", "--stdin", stdin=orders.encode())

    def follow(self, wanted: str, refs: Collection[str]) -> None:
        """If HEAD points to a missing branch, point it to `wanted`, or to the first of `refs`."""
        branches = sorted(name for name in refs if name.startswith("refs/heads/"))
        if branches and self.head() not in (None, *self.refs("refs/heads")):
            branch = wanted if wanted in branches else branches[0]
            self.run("symbolic-ref", "HEAD", branch)

    def add_pack(self, pack: PackStream) -> None:
        """Add a finished pack. Objects of a small one become loose, as in git."""
        if pack.count < _MAX_LOOSE:
            self.run("unpack-objects", "-q", stdin=pack.file)
        else:
            self.run("index-pack", "--stdin", stdin=pack.file)

    def repack(self) -> None:
        """Let git store all objects as deltas, and drop none. A failure only costs space."""
        self.attempt("repack", "-a", "-d", "-f", "--local", "--keep-unreachable", "--quiet")

    @contextmanager
    def objects(self) -> Iterator[GitReader]:
        """Yield a reader of objects. Its `git cat-file --batch` process ends with the block."""
        process = subprocess.Popen(
            ["git", "cat-file", "--batch"],
            cwd=self.folder,
            env=_environment(),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert process.stdin is not None
        assert process.stdout is not None
        try:
            yield GitReader(process, process.stdin, process.stdout, self.called)
        finally:
            for pipe in (process.stdin, process.stdout):
                with suppress(BrokenPipeError):  # a request that git can't read any more
                    pipe.close()
            process.wait()


class GitReader:
    """Reads objects through one process of git, one after the other."""

    def __init__(
        self, process: subprocess.Popen[bytes], stdin: IO[bytes], stdout: IO[bytes], called: str
    ) -> None:
        self.process = process
        self._stdin = stdin
        self._stdout = stdout
        self._called = called

    def begin(self, sha: Sha) -> tuple[str, int, GitBody]:
        """Return kind, size and content of an object. Read all content before the next call.

        Raises ObjectMissing if git doesn't have it, GitFailed if git exited.
        """
        try:
            self._stdin.write(sha.encode() + b"\n")
            self._stdin.flush()
        except BrokenPipeError:
            raise self.ended(sha) from None
        words = self._stdout.readline().decode("utf-8", "replace").split()
        if not words:
            raise self.ended(sha)
        if len(words) != 3:
            raise ObjectMissing(
                f"git has no object {sha} in {self._called}",
                hint="run `git fsck` there to see what is missing; a shallow or partial clone"
                " doesn't have all objects",
            )
        return words[1], int(words[2]), GitBody(self, sha, self._stdout, int(words[2]))

    def read(self, sha: Sha, wanted: str) -> bytes:
        """Return the body of an object. Raises InvalidObject if it has another kind."""
        kind, size, body = self.begin(sha)
        content = body.read(size)
        if kind != wanted:
            raise InvalidObject(
                f"git refers to {sha} as a {wanted}, but it is a {kind}",
                hint="run `git fsck` there",
            )
        return content

    def ended(self, sha: Sha) -> GitFailed:
        """Return the error after git exited, when it was asked for an object."""
        code = self.process.wait()
        reason = f"was killed by signal {-code}" if code < 0 else f"exited with {code}"
        return GitFailed(
            f"git {reason} in {self._called}, while reading {sha}",
            hint="import again to continue; `git fsck` there checks for damage",
        )


class GitBody:
    """The content of an object, as a stream from git."""

    def __init__(self, reader: GitReader, sha: Sha, stream: IO[bytes], size: int) -> None:
        self._reader, self._sha, self._stream, self._left = reader, sha, stream, size
        if not size:
            stream.read(1)

    def read(self, size: int = -1, /) -> bytes:
        """Return at most `size` bytes. Raises GitFailed if git exits too early."""
        wanted = self._left if size < 0 else min(size, self._left)
        content = self._stream.read(wanted)
        if len(content) < wanted:
            raise self._reader.ended(self._sha)
        self._left -= wanted
        if wanted and not self._left:
            self._stream.read(1)  # the line break after the object
        return content


def git_worktree(source: str) -> str | None:
    """Return the top of the git working tree that contains `source`, or None.

    >>> print(pyvcs.git_worktree("."))
    None
    """
    if not os.path.isdir(source):
        return None
    try:
        return GitRepository(source).path("rev-parse", "--show-toplevel") or None
    except GitFailed:
        return None


def _error_text(errors: bytes) -> str:
    """Return git's error message, without the advice after it."""
    words = errors.decode("utf-8", "replace").strip().partition("\n\n")[0]
    return "; ".join(map(str.strip, words.splitlines()[-2:]))


def _environment() -> dict[str, str]:
    kept = {key: value for key, value in os.environ.items() if key not in _SCRUBBED}
    return {**kept, "LC_ALL": "C", "GIT_TERMINAL_PROMPT": "0", "GIT_NO_REPLACE_OBJECTS": "1"}
