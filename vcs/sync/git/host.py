"""Talk to a git host. The program git does it, so your logins, ssh settings and proxies apply."""

import errno
import json
import math
import os
import re
import threading
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from urllib.parse import unquote

from pyvcs.errors import ConnectionLost, NotARepository, Refused
from pyvcs.git.git_objects import Sha
from pyvcs.git.run_git import OLD_GIT_HINT, GitRepository, GitResult, git_environment
from pyvcs.objects.progress import Progress, quiet
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.state.location import is_git_folder
from pyvcs.sync.git.export_target import open_target
from pyvcs.sync.git.silent_hosts import http_timeouts, run_until_silent, ssh_variables
from pyvcs.sync.remote_programs import UNSHARED_SSH_OPTIONS
from pyvcs.sync.timeout import TIMEOUT_HINT

_FETCH = (
    *("fetch", "--progress", "--stdin", "--no-tags", "--no-write-fetch-head", "--no-auto-gc"),
    "--no-recurse-submodules",
)
_PUSH_TIMEOUTS = 3
"""A push may be silent for so many timeouts: git can't see its last megabytes leave the buffers."""

_NOISE = (
    *("hint:", "To ", "error: failed to push", "remote: Enumerating", "remote: Total"),
    *("Enumerating objects", "Delta compression", "Total "),
)
_TOKEN_HELPER = """!f() { printf 'password=%s\\n' "$PYVCS_TOKEN"; }; f"""


class Listing(NamedTuple):
    """The branches and tags of a host by their full names, and its default branch if known."""

    refs: dict[str, Sha]
    default_branch: str | None


class PushResult(NamedTuple):
    """Whether a host has taken all refs, and the lines that it and git have printed."""

    is_done: bool
    said: list[str]
    failed_hook: str | None
    """The path of your own pre-push hook of git, if that has stopped the push."""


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
    """The three requests to a host. Objects come from the repository `git`, and arrive there.

    Each raises ConnectionLost if the host is silent for `seconds`; a push waits longer.
    """

    def __init__(
        self, git: GitRepository, url: str, token: str | None, seconds: float, *, is_watcher: bool
    ) -> None:
        self._ssh_options = UNSHARED_SSH_OPTIONS if is_watcher else ()
        self._git = git
        self._url = url
        self._token = token = (token or "").strip()  # A file or a variable may add a newline.
        may_ask = os.isatty(0) and threading.current_thread() is threading.main_thread()
        self._environment = git_environment(may_ask=may_ask)
        for secret in ("PYVCS_TOKEN", "PYVCS_KEY"):  # The hooks of a `file://` would see them.
            self._environment.pop(secret, None)
        self._seconds = seconds
        settings = ["protocol.ext.allow=never", *http_timeouts(seconds)]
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
        wanted = "\n".join(set(shas)).encode()
        self._output(self._run(*_FETCH, "--", self._url, stdin=wanted, progress=progress))

    def push(self, moves: Mapping[str, tuple[Sha, Sha]]) -> PushResult:
        """Move each ref from one hash to another, where "" means none.

        Even a fast-forward gets a lease: a plain push would undo a deletion or a reset that has
        happened since we looked.
        """
        leases = [f"--force-with-lease={name}:{old}" for name, (old, _) in moves.items()]
        refspecs = [f"{new}:{name}" for name, (_, new) in moves.items()]
        options = ("--quiet", "--progress", "--no-recurse-submodules", *leases)
        with TemporaryDirectory(prefix="pyvcs-", ignore_cleanup_errors=True) as folder:
            events = Path(folder, "events")
            events.touch()
            result = self._run("push", *options, "--", self._url, *refspecs, events=events)
            hook = _failed_hook(events.read_bytes()) if result.code else None
        printed = result.output + result.errors if hook else result.errors
        return PushResult(result.code == 0, self._said(printed), hook)

    def _run(
        self,
        *arguments: str,
        stdin: bytes = b"",
        progress: Progress = quiet,
        events: Path | None = None,
    ) -> GitResult:
        """Run a git command that calls the host. It logs what it does in the file `events`."""
        is_push = arguments[0] == "push"
        url = self._real_url(is_push=is_push)
        is_http = url.startswith(("http://", "https://"))
        environment = self._environment | ({"GIT_TRACE2_EVENT": str(events)} if events else {})
        seconds = self._seconds * (_PUSH_TIMEOUTS if is_push else 1)
        if os.path.isabs(url):  # It has no connection to lose, and its hooks may take long.
            seconds = math.inf
        elif not is_http:
            environment |= ssh_variables(
                self._git, url, environment, self._seconds, self._ssh_options
            )
        try:
            return run_until_silent(
                self._git,
                (*self._options, *arguments),
                stdin=stdin,
                environment=environment,
                progress=progress,
                seconds=seconds,
                # Git may buffer a whole HTTP upload, so only its own timeout sees that progress.
                seconds_after_response=math.inf if is_http else seconds,
            )
        except TimeoutError:
            message = f"{self._url} said nothing for {seconds:g} s"
            raise ConnectionLost(message, hint=TIMEOUT_HINT) from None

    def _real_url(self, *, is_push: bool) -> str:
        """Return the address that git will use. Its setting `insteadOf` may turn HTTP into ssh."""
        # `git remote get-url` would refuse a remote that only the command line defines.
        listing = self._git.attempt("-c", f"remote.host.url={self._url}", "remote", "-v").output
        use = "push" if is_push else "fetch"
        found = re.search(rf"^host\t(.*) \({use}\)$", os.fsdecode(listing), re.MULTILINE)
        return found[1] if found else self._url

    def _output(self, result: GitResult) -> bytes:
        if result.code:
            hint = "pyvcs uses git's logins, so try `git ls-remote` with this address"
            if "PYVCS_TOKEN" in self._environment:
                hint = "check the address, and the token in remote.NAME.token or PYVCS_TOKEN"
            reason = "; ".join(self._said(result.errors)[:2])
            if os.strerror(errno.ENOSPC) in reason:
                hint = "free some space, and try again"
            elif reason.startswith("error: unknown option"):
                hint = OLD_GIT_HINT
            raise ConnectionLost(f"git can't read {self._url}: {reason}", hint=hint)
        return result.output

    def _said(self, printed: bytes) -> list[str]:
        """Return the lines of git and the host, without advice, control characters or our token."""
        text = printed.decode("utf-8", "replace")
        lines = (text.replace(self._token, "***") if self._token else text).splitlines()
        clean = (" ".join("".join(filter(str.isprintable, line)).split()) for line in lines)
        return [
            line for line in clean if line not in ("", "remote:") and not line.startswith(_NOISE)
        ]


def _failed_hook(trace: bytes) -> str | None:
    """Return the path of the pre-push hook if it has failed. git says that only in its trace.

    The trace has a line of JSON for each event of git and its children, which have other `sid`s.
    """
    events = []
    for line in trace.splitlines():
        with suppress(ValueError):  # A process that was killed can leave half a line.
            events.append(json.loads(line.decode("utf-8", "replace")))
    own = [event for event in events if event["sid"] == events[0]["sid"]]
    failed = {
        event["child_id"] for event in own if event["event"] == "child_exit" and event["code"]
    }
    for event in own:
        if event.get("hook_name") == "pre-push" and event["child_id"] in failed:
            return str(event["argv"][0])
    return None
