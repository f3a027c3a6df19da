"""Run a real sshd for each machine, on loopback. They accept only a key that was made for them."""

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from measure import daemon, free_port, run, wait_until

# sshd starts a command in the real home of the account, so `cd` has to enter that of the machine.
SERVER = """\
ListenAddress 127.0.0.1:{port}
HostKey "{folder}/host_key"
AuthorizedKeysFile "{folder}/user_key.pub"
AuthenticationMethods publickey
StrictModes no
PermitUserRC no
PidFile none
SetEnv "HOME={home}" "PATH={path}"
ForceCommand cd && eval "exec $SSH_ORIGINAL_COMMAND"
"""
CLIENT = """\
Host {name}
  HostName 127.0.0.1
  Port {port}
  IdentityFile "{folder}/user_key"
  UserKnownHostsFile "{folder}/known_hosts"
  BatchMode yes
"""


@dataclass(frozen=True)
class SshServers:
    """The running servers, and the command that reaches each of them by its machine's name."""

    process_ids: list[int]
    client: list[str]


@contextmanager
def ssh_servers(folder: Path, names: Sequence[str]) -> Iterator[SshServers]:
    """Serve each machine during the block. Its home is the folder of its name, in `folder`."""
    for key in ("host_key", "user_key"):
        run(folder, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key)
    (folder / "known_hosts").write_text("* " + (folder / "host_key.pub").read_text())
    ports = {name: free_port() for name in names}
    hosts = (CLIENT.format(name=name, port=port, folder=folder) for name, port in ports.items())
    (folder / "ssh_config").write_text("".join(hosts))
    client = ["ssh", "-F", str(folder / "ssh_config")]

    if os.getuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)  # sshd needs it to drop root's privileges.
    sshd = shutil.which("sshd") or "sshd"  # It refuses to start without an absolute path.
    with ExitStack() as running:
        process_ids = []
        for name, port in ports.items():
            config = folder / f"{name}.sshd_config"
            config.write_text(
                SERVER.format(port=port, folder=folder, home=folder / name, path=os.environ["PATH"])
            )
            process_ids.append(running.enter_context(daemon(folder, sshd, "-De", "-f", config)))
            wait_until(partial(_can_log_in, client, name), f"cannot log in to {name}")
        yield SshServers(process_ids, client)


def _can_log_in(client: list[str], name: str) -> bool:
    command = [*client, name, "pyvcs", "--version"]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return result.returncode == 0
