"""A real sshd on loopback, with keys of its own."""

import getpass
import os
import shlex
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from support.terminals.terminal import Terminal
from support.waiting import wait_until
from support.warm_pyvcs import warm_pyvcs

SSHD = shutil.which("sshd", path=f"{os.environ.get('PATH', '')}{os.pathsep}/usr/sbin")

SERVER = """\
ListenAddress 127.0.0.1
Port {port}
HostKey {folder}/host
AuthorizedKeysFile {folder}/user.pub
PidFile none
StrictModes no
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin prohibit-password
# The default takes twice as long as all the rest of a login.
KexAlgorithms curve25519-sha256
# With SHLVL, bash doesn't run the ~/.bashrc of the person who runs the tests.
SetEnv PATH={folder}/bin:/usr/bin:/bin SHLVL=1 {variables}
"""

SSH_HOST = """\
Host {name}
    HostName 127.0.0.1
    Port {via}
    HostKeyAlias [127.0.0.1]:{port}
    UserKnownHostsFile {folder}/known
    IdentityFile {folder}/user
    IdentitiesOnly yes
    BatchMode yes
"""
"""Settings of ssh that name the server with this `port` and `folder`. It is called `via` a port."""


@dataclass(frozen=True)
class Sshd:
    """Where the server is, and how to call it."""

    port: int
    folder: Path
    pid: int

    def url(self, path: Path) -> str:
        return f"ssh://{getpass.getuser()}@127.0.0.1:{self.port}{path}"

    def command(self, known_hosts: str = "known") -> str:
        return (
            f"ssh -F none -i {self.folder}/user -o IdentitiesOnly=yes -o BatchMode=yes"
            f" -o UserKnownHostsFile={self.folder}/{known_hosts} -o StrictHostKeyChecking=yes"
        )

    def kill_sessions(self) -> None:
        """Kill all that runs for those who have logged in. It needs Linux."""
        for pid in _descendants(self.pid):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)


def _descendants(pid: int) -> list[int]:
    """Return the processes below one, each before its parent."""
    try:
        children = map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
    except OSError:  # It has just ended.
        return []
    return [each for child in children for each in (*_descendants(child), child)]


@contextmanager
def running_sshd(
    folder: Path, port: int, home: Path | None = None, *, is_warm: bool = False
) -> Iterator[Sshd]:
    """Run a server that lets this user in. Its keys and settings are written to `folder`.

    With `home`, pyvcs runs in that folder, and takes it for the user's home.
    With `is_warm`, each login starts `warm_pyvcs`.
    """
    enter = "cd\n" if home else ""
    (folder / "bin").mkdir()
    pyvcs = shlex.join(warm_pyvcs() if is_warm else [sys.executable, "-m", "pyvcs"])
    (folder / "bin" / "pyvcs").write_text(f'#!/bin/sh\n{enter}exec {pyvcs} "$@"\n')
    (folder / "bin" / "pyvcs").chmod(0o755)
    for name in ("host", "user"):
        subprocess.run(
            ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name], check=True
        )
    key = (folder / "host.pub").read_text().split()
    (folder / "known").write_text(f"[127.0.0.1]:{port} {key[0]} {key[1]}\n")
    (folder / "nobody").write_text("")
    variables = f"HOME={home}" if home else ""
    (folder / "config").write_text(SERVER.format(port=port, folder=folder, variables=variables))
    if os.getuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)
    assert SSHD is not None, "sshd is not installed"
    log = folder / "log"  # A pipe would be full after some hundred logins.
    log.touch()
    with subprocess.Popen([SSHD, "-D", "-E", log, "-f", folder / "config"]) as server:
        try:
            wait_until(lambda: "listening" in log.read_text() or bool(server.poll()), "sshd")
            assert server.poll() is None, log.read_text()
            yield Sshd(port, folder, server.pid)
        finally:
            server.terminate()


def notes_in(home: Path, ssh_config: Path) -> Terminal:
    """Return a terminal in `~/notes` of a machine, which is named after its home folder."""
    notes = Terminal(home / "notes")
    notes.environ |= {
        "HOME": str(home),
        "XDG_CONFIG_HOME": str(home / ".config"),
        "PYVCS_SSH": f"ssh -F {ssh_config}",
    }
    notes.run("config", "--global", "user.machine", home.name)
    return notes
