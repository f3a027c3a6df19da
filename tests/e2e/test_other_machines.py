"""Real watchers tell each other that they hold files back, or have stopped."""

import json
import os
import signal
import subprocess
import sys
from contextlib import ExitStack, suppress
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.operations.remotes.other_machines import MIN_STOP_MS
from pyvcs.replica import Replica
from pyvcs.state.watcher import WATCHER
from support.replication.ports import reserved_ports
from support.replication.servers import Server
from support.replication.sshd import SSH_HOST, notes_in, running_sshd
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="it finds the sessions of sshd in /proc"),
]


class Machine:
    """The folder `notes` in a home of its own, whose hook `notify` writes to `~/told`."""

    def __init__(self, home: Path, stack: ExitStack) -> None:
        self.person = notes_in(home, home.parent / "ssh_config")
        self._stack = stack

    def start(self, *addresses: str) -> None:
        self._watcher = subprocess.Popen(
            [sys.executable, "-m", "pyvcs", "watch", "--every", "0.1", *addresses],
            cwd=self.person.folder,
            env=self.person.environ,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
        )
        self._stack.callback(self.end, signal.SIGKILL)
        wait_until(lambda: "watcher is running" in self.status(), "the start of the watcher")
        self.person.write(".pyvcs/hooks/notify", "#!/bin/sh\necho $@ $(cat) >> ../told\n")
        (self.person.folder / ".pyvcs/hooks/notify").chmod(0o755)

    def end(self, number: int) -> None:
        if self._watcher.poll() is None:
            os.killpg(self._watcher.pid, number)
        self._watcher.wait(PATIENCE_SECONDS)

    def status(self, *options: str) -> str:
        return self.person.run("status", *options, check=False).out

    def alarms(self) -> list[tuple[str, int, bool]]:
        machines = json.loads(self.status("--json"))["machines"]
        return [(each["name"], each["held"], each["stopped"]) for each in machines]

    def hears(self, *alarms: tuple[str, int, bool]) -> None:
        wait_until(lambda: self.alarms() == list(alarms), f"the alarms {alarms}")

    def is_told(self, text: str) -> None:
        def has_text() -> bool:
            with suppress(FileNotFoundError):
                return text in self.person.read("../told")
            return False

        wait_until(has_text, text)

    def sends(self, name: str, other: Machine) -> None:
        self.person.write(name, f"This is {name}.\n")
        wait_until((other.person.folder / name).exists, f"the arrival of {name}")


@pytest.fixture
def stack():
    with ExitStack() as opened:
        yield opened


def hold_and_release(holder: Machine, listener: Machine) -> None:
    name = holder.person.folder.parent.name
    holder.person.write("prod.env", "PASSWORD=correct-horse-battery\n")
    listener.hears((name, 1, False))
    assert f"the watcher on {name} holds back 1 file" in listener.status()
    listener.is_told(f"machine begin the watcher on {name} holds back 1 file")
    holder.person.run("add", "prod.env")
    listener.hears()
    listener.is_told("machine end")


@pytest.mark.needs("ssh", "ssh-keygen")
def test_a_desktop_and_a_laptop_that_nobody_can_call(tmp_path, stack):
    """Law: A watcher learns that another machine holds files back, but not their names."""
    desktop, laptop = Machine(tmp_path / "desktop", stack), Machine(tmp_path / "laptop", stack)
    (folder := tmp_path / "sshd").mkdir()
    (port,) = stack.enter_context(reserved_ports(1))
    sshd = stack.enter_context(running_sshd(folder, port, tmp_path / "desktop"))
    stack.callback(sshd.kill_sessions)
    host = SSH_HOST.format(name="desktop", via=port, port=port, folder=folder)
    (tmp_path / "ssh_config").write_text(f"{host}Host laptop\n    ProxyCommand false\n")
    listed = ("desktop:notes", "laptop:notes")
    desktop.person.write("first.txt", "first\n")
    desktop.start(*listed, "--allow-unrelated-histories")
    laptop.start(*listed)
    laptop.sends("a.txt", desktop)
    hold_and_release(laptop, desktop)

    desktop.end(signal.SIGKILL)
    laptop.person.write("b.txt", "A commit ends the wait, which would take up to a minute.\n")
    laptop.hears(("desktop", 0, True))
    laptop.is_told("machine begin the watcher on desktop has stopped")
    desktop.start(*listed)
    laptop.hears()

    desktop.end(signal.SIGTERM)
    assert laptop.alarms() == []  # The desktop may be shutting down.
    WATCHER.update(
        Replica.open(desktop.person.folder).backend,
        lambda state: replace(state, stopped_ms=state.stopped_ms - MIN_STOP_MS),
    )
    laptop.hears(("desktop", 0, True))
    desktop.start(*listed)
    laptop.hears()

    desktop.end(signal.SIGTERM)
    os.kill(sshd.pid, signal.SIGSTOP)  # Its sessions must be found before it ends.
    sshd.kill_sessions()
    os.kill(sshd.pid, signal.SIGKILL)
    laptop.person.write("c.txt", "Nobody gets this.\n")
    wait_until(lambda: "failed" in laptop.person.run("peers").out, "a failed sync")
    assert laptop.alarms() == []


def test_two_machines_that_meet_only_at_a_hub_over_http(tmp_path, stack):
    desktop, laptop = Machine(tmp_path / "desktop", stack), Machine(tmp_path / "laptop", stack)
    desktop.person.run("init", "--bare", str(tmp_path / "hub"))
    token = desktop.person.at(tmp_path / "hub").run("token", "add", "ann").out.strip()
    url = stack.enter_context(Server(tmp_path / "hub")).url
    for each in (desktop, laptop):
        each.person.environ |= {"PYVCS_HOST": url, "PYVCS_TOKEN": token}
    desktop.person.write("first.txt", "first\n")
    desktop.person.run("watch", "--once", "--every", "0.01", url)
    desktop.start(url)
    laptop.start(url)
    laptop.sends("a.txt", desktop)
    hold_and_release(desktop, laptop)
    assert "prod.env" not in (tmp_path / "hub/summaries").read_text()

    desktop.end(signal.SIGTERM)
    assert laptop.alarms() == []
