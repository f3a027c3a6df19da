"""A real sshd on loopback, with keys of its own."""

from __future__ import annotations

import getpass
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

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
SetEnv PATH={folder}/bin:/usr/bin:/bin
"""


@dataclass(frozen=True)
class Sshd:
    """Where the server is, and how to call it."""

    port: int
    folder: Path

    def url(self, path: Path) -> str:
        return f"ssh://{getpass.getuser()}@127.0.0.1:{self.port}{path}"

    def command(self, known_hosts: str = "known") -> str:
        return (
            f"ssh -F none -i {self.folder}/user -o IdentitiesOnly=yes -o BatchMode=yes"
            f" -o UserKnownHostsFile={self.folder}/{known_hosts} -o StrictHostKeyChecking=yes"
        )


@contextmanager
def running_sshd(folder: Path, port: int) -> Iterator[Sshd]:
    """Run a server that lets this user in. Its keys and settings are written to `folder`."""
    (folder / "bin").mkdir()
    (folder / "bin" / "pyvcs").write_text(f'#!/bin/sh\nexec {sys.executable} -m pyvcs "$@"\n')
    (folder / "bin" / "pyvcs").chmod(0o755)
    for name in ("host", "user"):
        subprocess.run(
            ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name], check=True
        )
    key = (folder / "host.pub").read_text().split()
    (folder / "known").write_text(f"[127.0.0.1]:{port} {key[0]} {key[1]}\n")
    (folder / "nobody").write_text("")
    (folder / "config").write_text(SERVER.format(port=port, folder=folder))
    if os.getuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)
    assert SSHD is not None, "sshd is not installed"
    with subprocess.Popen(
        [SSHD, "-D", "-e", "-f", folder / "config"], stderr=subprocess.PIPE, text=True
    ) as server:
        assert server.stderr is not None
        for line in server.stderr:
            if "listening" in line:
                break
        else:
            pytest.fail("sshd did not start")
        try:
            yield Sshd(port, folder)
        finally:
            server.terminate()
