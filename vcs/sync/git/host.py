"""Talk to a git host. The program git does it, so your logins, ssh settings and proxies apply."""

from __future__ import annotations

import errno
import os
import re
import threading
from collections.abc import Iterable, Mapping
from tempfile import TemporaryFile
from typing import NamedTuple
from urllib.parse import unquote

from pyvcs.errors import ConnectionLost, NotARepository, Refused
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import GitRepository, GitResult, git_environment, try_git
from pyvcs.objects.progress import Progress
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.state.location import is_git_folder
from pyvcs.sync.git.export_target import open_target

_SETTINGS = ("protocol.ext.allow=never", "http.lowSpeedLimit=1", "http.lowSpeedTime=120")
_FETCH = (
    *("fetch", "--progress", "--stdin", "--no-tags", "--no-write-fetch-head", "--no-auto-gc"),
    "--no-recurse-submodules",
)
_TOKEN_HELPER = """!f() { printf 'password=%s\\n' "$PYVCS_TOKEN"; }; f"""


class Listing(NamedTuple):
    """The branches and tags of a host by their full names, and its default branch if known."""

    refs: dict[str, Sha]
    default_branch: str | None


def url_for_git(address: str, *, start: str) -> str:
    """Return an address as git takes it. Raises Refused if it could run a stranger's program."""
    if address.startswith("file://"):
        path = unquote(re.sub(r"^file://(/(?=[A-Za-z]:))?", "", address))
        if not (os.path.isabs(path) and is_git_folder(path)):
            hint = "write file:// and an absolute path; if it is on a drive, connect it"
            raise NotARepository(f"there is no git repository at {address}", hint=hint)
        return open_target(path, start=start).folder  # Its hooks will run.
    url = address.removeprefix("git+")
    if url.startswith("-") or "::" in url.partition("[")[0]:
        raise Refused(f"git would take {url!r} for an option or a program", hint="")
    return url


class Host:
    """The three requests to a host. Objects come from the repository `git`, and arrive there."""

    def __init__(self, git: GitRepository, url: str, token: str | None) -> None:
        self._git = git
        self._url = url
        self._token = token = (token or "").strip()  # A file or a variable may add a newline.
        may_ask = os.isatty(0) and threading.current_thread() is threading.main_thread()
        self._environment = git_environment(may_ask=may_ask)
        for secret in ("PYVCS_TOKEN", "PYVCS_KEY"):  # The hooks of a `file://` would see them.
            self._environment.pop(secret, None)
        settings = list(_SETTINGS)
        if token and (server := re.match(r"(https?://)(?:[^/@]*@)?([^/=]+)", url)):
            # Only this server gets it, even after a redirect, and no other helper stores it.
            scope = f"credential.{server[1]}{server[2]}"
            settings += [f"{scope}.helper=", f"{scope}.helper={_TOKEN_HELPER}"]
            settings += [f"{scope}.username=x-access-token"]  # One in the URL comes first.
            self._environment["PYVCS_TOKEN"] = token
        self._options = [word for setting in settings for word in ("-c", setting)]

    def list_refs(self, *, with_default: bool) -> Listing:
        """Return the refs. For its default branch, a host must also list all its pull requests."""
        options = ("--symref",) if with_default else ("--heads", "--tags")
        refs, default = {}, None
        for line in self._output(self._run("ls-remote", *options, "--", self._url)).splitlines():
            value, _, name = os.fsdecode(line).partition("\t")
            if value.startswith("ref: "):
                default = value.removeprefix(f"ref: {HEADS}") if name == "HEAD" else default
            elif not re.fullmatch("[0-9a-f]{40}", value):
                raise Refused(f"{self._url} uses SHA-256, and pyvcs only knows git's SHA-1")
            elif name.startswith((HEADS, TAGS)) and not name.endswith("^{}"):
                refs[name] = value
        return Listing(refs, default if f"{HEADS}{default}" in refs else None)

    def fetch(self, shas: Iterable[Sha], progress: Progress) -> None:
        """Get these commits or tags. Raises ConnectionLost."""
        with TemporaryFile(dir=self._git.folder) as wanted:
            wanted.write("\n".join(set(shas)).encode())
            wanted.seek(0)
            words = (*self._options, *_FETCH, "--", self._url)
            self._output(
                self._git.attempt_with_progress(words, wanted, self._environment, progress)
            )

    def push(self, moves: Mapping[str, tuple[Sha, Sha]]) -> tuple[bool, list[str]]:
        """Move each ref from one hash to another, where "" means none.

        Returns whether the host took all, and what it said. Even a fast-forward gets a lease:
        a plain push would undo a deletion or a reset that has happened since we looked.
        """
        leases = [f"--force-with-lease={name}:{old}" for name, (old, _) in moves.items()]
        refspecs = [f"{new}:{name}" for name, (_, new) in moves.items()]
        options = ("--quiet", "--no-recurse-submodules", *leases)
        result = self._run("push", *options, "--", self._url, *refspecs)
        return result.code == 0, self._said(result)

    def _run(self, *arguments: str) -> GitResult:
        words = (*self._git.options, *self._options, *arguments)
        return try_git(self._git.folder, *words, environment=self._environment)

    def _output(self, result: GitResult) -> bytes:
        if result.code:
            hint = "pyvcs uses git's logins, so try `git ls-remote` with this address"
            if "PYVCS_TOKEN" in self._environment:
                hint = "check the address, and the token in remote.NAME.token or PYVCS_TOKEN"
            reason = "; ".join(self._said(result)[:2])
            if os.strerror(errno.ENOSPC) in reason:
                hint = "free some space, and try again"
            raise ConnectionLost(f"git can't read {self._url}: {reason}", hint=hint)
        return result.output

    def _said(self, result: GitResult) -> list[str]:
        """Return the lines of git and the host, without advice, control characters or our token."""
        text = result.errors.decode("utf-8", "replace")
        lines = (text.replace(self._token, "***") if self._token else text).splitlines()
        clean = (" ".join("".join(filter(str.isprintable, line)).split()) for line in lines)
        noise = ("hint:", "To ", "error: failed to push", "remote: Enumerating", "remote: Total")
        return [
            line for line in clean if line not in ("", "remote:") and not line.startswith(noise)
        ]
