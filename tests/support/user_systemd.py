"""A real `systemd --user`, also on a machine that was not booted with systemd. Needs root."""

import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from support.terminals.terminal import Done
from support.waiting import wait_until

# This runs with private mounts. The manager gets a new cgroup as its root, and ends with our stdin.
_SCRIPT = """
mount -t tmpfs none /run/systemd
mkdir /run/systemd/system
mount -t tmpfs none /var/lib/systemd
mount -t cgroup2 none "$XDG_RUNTIME_DIR/cgroups"
cgroup=$(mktemp -d "$XDG_RUNTIME_DIR/cgroups/pyvcs-test-XXXXXX")
sh -ec 'echo $$ > "$0/cgroup.procs"; exec unshare --cgroup --mount sh -ec "$1"' "$cgroup" '
    mount -t tmpfs none /sys/fs/cgroup
    mount -t cgroup2 none /sys/fs/cgroup
    exec /usr/lib/systemd/systemd --user --log-target=console' &
read -r line || true
kill $!
wait
find "$cgroup" -depth -type d -delete
"""


@dataclass(frozen=True)
class Login:
    """A user whose systemd is running, in the mount namespace of the process `pid`."""

    home: Path
    environ: Mapping[str, str]
    pid: int

    def run(self, *command: str, folder: Path | None = None, **variables: str) -> Done:
        """Run a program in a folder, by default at home, with further environment variables."""
        start = str(folder or self.home)
        enter = ["nsenter", f"--target={self.pid}", "--mount", "env", "-C", start]
        done = subprocess.run(
            [*enter, *command],
            env={**self.environ, **variables},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="surrogateescape",
            check=False,
        )
        return Done(done.returncode, done.stdout, done.stderr)

    def pyvcs(self, folder: Path, *arguments: str, **variables: str) -> Done:
        """Run pyvcs in a folder."""
        return self.run(sys.executable, "-P", "-m", "pyvcs", *arguments, folder=folder, **variables)

    def systemctl(self, *arguments: str) -> str:
        """Run `systemctl --user`, which must succeed, and return its output."""
        done = self.run("systemctl", "--user", *arguments)
        assert done.code == 0, done
        return done.out.strip()


@contextmanager
def logged_in(home: Path, runtime: Path) -> Iterator[Login]:
    """Run the systemd of a user. `runtime` holds its sockets, so its path must be short."""
    (runtime / "cgroups").mkdir(parents=True, exist_ok=True)
    environ = {"HOME": str(home), "XDG_RUNTIME_DIR": str(runtime), "PATH": "/usr/bin:/bin"}
    command = ["unshare", "--mount", "--cgroup", "sh", "-ec", _SCRIPT]
    with subprocess.Popen(command, env=environ, stdin=subprocess.PIPE) as manager:
        login = Login(home, environ, manager.pid)

        def is_ready() -> bool:
            assert manager.poll() is None, "systemd didn't start"
            return login.run("systemctl", "--user", "is-active", "default.target").code == 0

        wait_until(is_ready, "systemd")
        yield login
    assert manager.returncode == 0, "the cgroup of systemd was not removed"
