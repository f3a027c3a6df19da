"""Run git so that it gives up on a silent host, but not on a slow one.

By itself, git waits for ever, as on a connection that died when a laptop changed networks. Its only
timeout is for HTTP, and that doesn't cover the handshake of TLS. So we watch git, and end it.

Idea.        Git appends each packet that it sends or receives to a trace file, and reports the
             progress of an upload on stderr. If neither file grows, the host is silent.
Not handled. Ending git doesn't end the ssh that it has started. So ssh gets timeouts of its own.
"""

import math
import os
import re
import shlex
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from pyvcs.git.run_git import GitRepository, GitResult, without_progress
from pyvcs.objects.progress import Progress
from pyvcs.state.programs import command_line, shell_command, split_words
from pyvcs.sync.remote_programs import start_program
from pyvcs.sync.timeout import POLL_SECONDS, SilenceTimer

_SSH_PROBES = 3
"""After so many unanswered keep-alives, and one more interval, ssh disconnects by default."""

_MAX_SSH_CONFIG_SECONDS = 2.0
"""How long ssh may take to print its settings. `Match exec` lets them depend on any program."""


def http_timeouts(seconds: float) -> list[str]:
    """Return the settings with which git gives up on a silent HTTP request."""
    return ["http.lowSpeedLimit=1", f"http.lowSpeedTime={math.ceil(seconds)}"]


def ssh_variables(
    git: GitRepository, url: str, environ: Mapping[str, str], seconds: float, options: Sequence[str]
) -> dict[str, str]:
    """Return the variables that add timeouts and `options` to the ssh command that git would run.

    A timeout that you have set for the host at `url` stays. Any other program, such as plink or a
    script, is left as it is, because it may not know these options.
    """
    command = (
        environ.get("GIT_SSH_COMMAND")
        or os.fsdecode(git.attempt("config", "core.sshCommand").output).strip()
        or shlex.quote(environ.get("GIT_SSH") or "ssh")
    )
    words = split_words(command)
    if not words or os.path.basename(words[0]).lower() not in ("ssh", "ssh.exe"):
        return {}
    timeouts = {"ConnectTimeout": seconds, "ServerAliveInterval": seconds / _SSH_PROBES}
    # An option on the command line would override ~/.ssh/config.
    settings = _ssh_settings(command, url, environ)
    for option, value in timeouts.items():
        if not re.search(rf"^{option.lower()} [1-9]", settings, re.MULTILINE):
            command += f" -o {option}={math.ceil(value)}"
    return {"GIT_SSH_COMMAND": " ".join([command, *options])}


def _ssh_settings(command: str, url: str, environ: Mapping[str, str]) -> str:
    """Return the lines `option value` that an ssh `command` would use for `url`, or "" if unknown.

    This doesn't connect to the host.
    """
    destination = re.match(r"ssh://[^/]+|[^:]+(?=:(?!//))", url)  # or git's short form HOST:PATH
    if destination is None:
        return ""
    try:
        done = subprocess.run(
            shell_command(command, "-G", "--", destination[0], environ=environ),
            env=environ,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=_MAX_SSH_CONFIG_SECONDS,
            check=False,
        )
    except OSError, subprocess.TimeoutExpired:
        return ""
    return done.stdout.decode(errors="replace")


def run_until_silent(
    git: GitRepository,
    arguments: Sequence[str],
    *,
    stdin: bytes,
    environment: Mapping[str, str],
    progress: Progress,
    seconds: float,
    seconds_after_response: float,
) -> GitResult:
    """Run a git command that talks to a host, and report its progress.

    Raises TimeoutError if the host doesn't respond within `seconds`, or if it later falls silent
    for `seconds_after_response`. Both may be infinite.
    """
    # Files, unlike pipes, can be polled on Windows, and no ssh that outlives git can block us.
    with TemporaryDirectory(prefix="pyvcs-", ignore_cleanup_errors=True) as folder:
        given, output, errors, trace = (Path(folder, name) for name in ("in", "out", "err", "log"))
        given.write_bytes(stdin)
        trace.touch()
        tracing = {"GIT_TRACE_PACKET": str(trace), "GIT_TRACE_PACKFILE": str(trace)}
        with given.open("rb") as source, output.open("wb") as out, errors.open("wb") as err:
            process = start_program(
                command_line(["git", *git.options, *arguments]),
                cwd=git.folder,
                env={**environment, **tracing},
                stdin=source,
                stdout=out,
                stderr=err,
            )
        try:
            said = _follow(process, errors, trace, seconds, seconds_after_response)
            messages = without_progress(_lines(said), progress)
        finally:
            process.terminate()  # Unlike `kill`, this lets git remove its locks.
            process.wait()
        return GitResult(process.returncode, output.read_bytes(), messages)


def _follow(
    process: subprocess.Popen[bytes],
    errors: Path,
    trace: Path,
    seconds: float,
    seconds_after_response: float,
) -> Iterator[bytes]:
    """Yield what git writes to the file `errors`, until it exits. Raises TimeoutError."""
    timer = SilenceTimer(seconds)
    with errors.open("rb") as file:
        while process.returncode is None:
            if timer.has_expired():
                raise TimeoutError
            with suppress(subprocess.TimeoutExpired):
                process.wait(POLL_SECONDS)
            has_packets = trace.stat().st_size > 0
            if has_packets:
                os.truncate(trace, 0)  # Otherwise it would grow as large as the download.
                seconds = seconds_after_response
            said = file.read()
            if said or has_packets:
                timer = SilenceTimer(seconds)
            yield said


def _lines(pieces: Iterator[bytes]) -> Iterator[str]:
    """Yield the lines of a stream. A line of progress ends where git returns to its start."""
    unfinished = b""
    for piece in pieces:
        *lines, unfinished = re.split(rb"[\r\n]", unfinished + piece)
        yield from (line.decode("utf-8", "replace") + "\n" for line in lines)
    yield unfinished.decode("utf-8", "replace")
