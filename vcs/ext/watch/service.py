"""Run the watcher of a folder as a service of the user's systemd, for `pyvcs watch --install`.

Idea.        Each folder has a unit of its own, because each has its own options. The unit's name
             follows from the folder's path, so installing again replaces it.
Invariant.   A file is only replaced or removed if pyvcs wrote it, and it was not edited since. The
             first line of a unit has a checksum of the other lines, which shows both.
Source.      `git maintenance start`, and the manuals systemd.service(5) and systemd.syntax(7).
"""

import getpass
import hashlib
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from pyvcs.errors import Refused
from pyvcs.ext.watch.prepare.new_storage import holds_history
from pyvcs.hooks import Hooks
from pyvcs.paths.path_text import printable
from pyvcs.paths.tree_paths import shell_word
from pyvcs.replica import Replica
from pyvcs.state.atomic_write import replace_file
from pyvcs.state.programs import command_line, find_program
from pyvcs.state.state_file import StateFile
from pyvcs.state.watcher import WATCHER, WatcherState

_UNIT = """\
[Unit]
Description=Keep {description} in sync
StartLimitIntervalSec=0

[Service]
Environment={environment}
UMask={umask:04o}
# If pyvcs is broken, as after an upgrade of Python, run the notify hook until that works, and stop.
ExecCondition=:{check}
# If the folder is gone, so is its hook. Show that on the desktop, at the third attempt to start.
ExecStartPre=-:{missing}
ExecStart=:{watch}
ExecStopPost=-:{stopped}
SyslogIdentifier=pyvcs
Restart=always
RestartSec=30
# The last sync of a watcher that stops still needs its ssh connection.
KillMode=mixed

[Install]
WantedBy=default.target
"""
"""The `:` before a command makes `$` an ordinary character."""

_CHECK_SCRIPT = (
    'folder=$1 hook=$2; shift 2; if "$@" --version; then exit 0; fi;'
    ' cd "$folder" && test -O "$hook" &&'
    ' echo "pyvcs does not start; repair it, and run pyvcs watch --install again,'
    ' with the same options" |'
    ' "$hook" exit begin && exit 1; exit 255'
)
"""For systemd, exit code 1 means "don't start", and 255 "try again later"."""

_ATTEMPTS = '"$XDG_RUNTIME_DIR/$2.missing"'
"""A line for each start without the folder. systemd's NRestarts also counts those of last week."""

_MISSING_SCRIPT = (
    f'if test -d "$1"; then exec rm -f {_ATTEMPTS}; fi;'
    f' echo >> {_ATTEMPTS}; test "$(wc -l < {_ATTEMPTS})" -ne 3 ||'
    ' timeout 30 notify-send -- "$1: exit problem begins" "This folder is missing, so it does not'
    " sync. If you have moved it, run pyvcs watch --install there. If you have deleted it, run"
    ' systemctl --user disable --now $2"'
)
"""The first two attempts give a drive a minute to be mounted after a login."""

_STOPPED_SCRIPT = f'test "$SERVICE_RESULT" = exit-code || rm -f {_ATTEMPTS}'
"""The folder may have come back between `_MISSING_SCRIPT` and the start of the watcher."""

_PYVCS = (sys.executable, "-P", "-m", "pyvcs")
"""A service starts in the home folder, which may sync. `-P` prevents imports from there."""

_VARIABLES = ("XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL", "GIT_SSH_COMMAND", "PYVCS_SSH")
"""What a unit copies from the environment, besides PATH. Secrets don't belong into a unit."""

_CERTIFICATE_VARIABLES = ("SSL_CERT_FILE", "SSL_CERT_DIR", "GIT_SSL_CAINFO", "GIT_SSL_CAPATH")
"""The paths of the certificates that pyvcs and git trust. A unit copies these, too."""

_NOTIFY_HOOK = """\
#!/bin/sh
case "$1 $2" in "commit end" | "conflict end" | "machine end") exit 0 ;; esac
timeout 30 notify-send -- "$PWD: $1 problem ${2}s" "$(cat)"
"""

_INSTALLED_FOLDER: StateFile[str] = StateFile(
    "service", lambda folder: {"folder": folder}, lambda fields: str(fields["folder"]), str
)
"""Where the repository was when its service was installed. It may have been moved since."""

_MAX_FIRST_ROUND_SECONDS = 30.0
_POLL_SECONDS = 0.1


@dataclass(frozen=True, slots=True)
class Service:
    """The service for a `folder`, installed or not. The path is absolute, and has no symlinks."""

    folder: str

    @property
    def name(self) -> str:
        """The unit's name, such as `pyvcs-notes-1f0e3dad.service`. A shell needs no quotes."""
        words = re.findall("[A-Za-z0-9]+", os.path.basename(self.folder)[:40])
        return "-".join(["pyvcs", *words, _checksum(os.fsencode(self.folder))]) + ".service"

    @property
    def path(self) -> Path:
        """The unit's file."""
        settings = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
        return Path(settings, "systemd", "user", self.name)

    @property
    def is_installed(self) -> bool:
        """Whether the unit's file exists."""
        return self.path.exists()

    def arguments(self) -> list[str] | None:
        """Return the arguments of `pyvcs watch` in the unit, or None if it is missing or edited."""
        if not (self.is_installed and self._is_as_written()):
            return None
        line = self.path.read_bytes().partition(b"\nExecStart=")[2].partition(b"\n")[0]
        words = _read_unit_words(line)
        _folder, _watch, *arguments = words[words.index("-C") + 1 :]
        return arguments

    def install(self, arguments: Sequence[str], hook: str | None) -> None:
        """Write a unit that runs `pyvcs watch` with `arguments`, enable it, and start it anew.

        `hook` is the path of the folder's notify hook. Raises Refused if systemd fails, or if you
        have edited the unit.
        """
        if self.is_installed and not self._is_as_written():
            raise Refused(
                f"{self.path} was edited, or pyvcs didn't write it, so it was not replaced",
                hint="remove it, and try again; to customize the service, use"
                f" `systemctl --user edit {self.name}`",
            )
        self.path.parent.mkdir(parents=True, exist_ok=True)
        replace_file(str(self.path), _with_header(self._unit(arguments, hook).encode()))
        # Given a path, systemd also finds the unit if only your shell sets XDG_CONFIG_HOME.
        _systemctl("enable", str(self.path))
        _systemctl("restart", self.name)

    def uninstall(self) -> None:
        """Stop and disable the service, and remove its unit unless you have edited it."""
        _systemctl("stop", self.name)
        _systemctl("disable", self.name)
        if self._is_as_written():
            self.path.unlink()
            _systemctl("daemon-reload")

    def _is_as_written(self) -> bool:
        content = self.path.read_bytes()
        return content == _with_header(content.partition(b"\n")[2])

    def _unit(self, arguments: Sequence[str], hook: str | None) -> str:
        return _UNIT.format(
            umask=_umask(),
            description=printable(self.folder).replace("%", "%%"),
            environment=_unit_words(*_environment()),
            check=_unit_words(
                "/bin/sh", "-c", _CHECK_SCRIPT, "sh", self.folder, hook or "", *_PYVCS
            ),
            missing=_unit_words("/bin/sh", "-c", _MISSING_SCRIPT, "sh", self.folder, self.name),
            stopped=_unit_words("/bin/sh", "-c", _STOPPED_SCRIPT, "sh", self.folder, self.name),
            watch=_unit_words(*_PYVCS, "-C", self.folder, "watch", *arguments),
        )


def check_systemd() -> None:
    """Raise Refused unless a systemd for this user is running."""
    try:
        _systemctl("show-environment")
    except Refused as error:
        raise Refused(
            f"a service needs a systemd for your user, but {error.message}",
            hint="on Linux, log in as this user, without su or sudo; for macOS and Windows, the"
            " guide docs/guides/watch.md has the files pyvcs.notes.plist and pyvcs-notes.cmd",
        ) from None


def starts_at_boot() -> bool:
    """Return whether `loginctl enable-linger` is in effect. Otherwise, services need a login."""
    return Path("/var/lib/systemd/linger", getpass.getuser()).exists()


def add_notify_hook(replica: Replica) -> str | None:
    """Add a hook that shows problems on the desktop, and return its path.

    Returns None if there is a hook already, if you keep your hooks in a folder of your own, or if
    `notify-send` is not installed.
    """
    assert replica.directory is not None
    hook = Path(replica.directory, "hooks", "notify")
    has_own_hooks = os.path.lexists(hook) or replica.config.get("core.hooksPath")
    if has_own_hooks or find_program("notify-send") is None:
        return None
    hook.parent.mkdir(exist_ok=True)
    replace_file(str(hook), _NOTIFY_HOOK.encode())
    hook.chmod(0o755)
    return str(hook)


def service_of(replica: Replica) -> Service:
    """Return the service for the folder in which a repository is now."""
    folder = replica.root or replica.directory
    assert folder is not None
    return Service(os.path.realpath(folder))


def install_service(replica: Replica, service: Service, arguments: Sequence[str]) -> None:
    """Install the service of a repository, in place of the one from before it was moved."""
    service.install(arguments, Hooks(replica).find("notify"))
    if former := service_before_move(replica):
        former.uninstall()
    _INSTALLED_FOLDER.update(replica.backend, lambda _: service.folder)


def service_before_move(replica: Replica) -> Service | None:
    """Return the service that still watches the former path of this repository, if any."""
    former, current = Service(_INSTALLED_FOLDER.read(replica.backend)), service_of(replica)
    if not former.folder or former == current or not former.is_installed:
        return None
    is_link_to_here = os.path.realpath(former.folder) == current.folder
    # If another repository is there, this one is its copy, and both may need their service.
    return former if is_link_to_here or not holds_history(Path(former.folder)) else None


def first_round(replica: Replica) -> WatcherState | None:
    """Wait until a service that was just started has finished a round, or has failed.

    Returns None if that takes too long. The previous watcher must have recorded its stop.
    """
    deadline = time.monotonic() + _MAX_FIRST_ROUND_SECONDS
    while time.monotonic() < deadline:
        state = WATCHER.read(replica.backend)
        if state.stopped_ms is None or state.failure is not None:
            return state
        time.sleep(_POLL_SECONDS)
    return None


def _environment() -> Iterator[str]:
    """Yield the variables that a service gets from this process, each as NAME=VALUE."""
    # With a relative folder in PATH, a hook could run a program that a sync has brought.
    yield "PATH=" + os.pathsep.join(filter(os.path.isabs, os.get_exec_path()))
    for name in _VARIABLES:
        if name in os.environ:
            yield f"{name}={os.environ[name]}"
    # A desktop tells systemd of its agent only after our start. Other agents end with their login.
    agent, runtime = os.environ.get("SSH_AUTH_SOCK", ""), os.environ.get("XDG_RUNTIME_DIR")
    if runtime and Path(agent).is_relative_to(runtime):
        yield f"SSH_AUTH_SOCK={agent}"
    for name in _CERTIFICATE_VARIABLES:
        if paths := os.environ.get(name):  # A service starts in another folder.
            yield f"{name}=" + os.pathsep.join(map(os.path.abspath, paths.split(os.pathsep)))


def _umask() -> int:
    umask = os.umask(0o077)  # The only portable way to read it is to set it.
    os.umask(umask)
    return umask


def _systemctl(*arguments: str) -> None:
    """Give a command to the user's systemd. Raises Refused if it fails."""
    if find_program("systemctl") is None:
        raise Refused("systemctl is not installed")
    command = ["systemctl", "--user", *arguments]
    done = subprocess.run(command_line(command), capture_output=True, check=False)
    if done.returncode:
        reason = " ".join(done.stderr.decode(errors="replace").split())
        raise Refused(f"`{' '.join(map(shell_word, command))}` failed: {reason}")


def _unit_words(*words: str) -> str:
    r"""Quote words for a line of a unit, so that systemd reads exactly their bytes.

    >>> print(_unit_words("-C", '100% "new"\n'))
    "-C" "100%% \"new\"\x0a"
    """
    return " ".join(f'"{"".join(map(_unit_byte, os.fsencode(word)))}"' for word in words)


def _read_unit_words(line: bytes) -> list[str]:
    r"""Return the words that `_unit_words` has quoted.

    >>> _read_unit_words(_unit_words("-C", '100% "new"\n').encode())
    ['-C', '100% "new"\n']
    """
    words = re.findall(rb'"((?>[^"\\]|\\.)*+)"', line.replace(b"%%", b"%"))
    return [os.fsdecode(word.decode("unicode_escape").encode("latin-1")) for word in words]


def _unit_byte(byte: int) -> str:
    character = chr(byte)
    if not (character.isascii() and character.isprintable()):
        return f"\\x{byte:02x}"
    return {"%": "%%", '"': '\\"', "\\": "\\\\"}.get(character, character)


def _with_header(unit: bytes) -> bytes:
    header = f"# Written by `pyvcs watch --install`; checksum {_checksum(unit)}\n"
    return header.encode() + unit


def _checksum(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:8]
