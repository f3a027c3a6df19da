"""Three watchers, each behind its own sshd, are disturbed in the middle of their syncs."""

import json
import os
import signal
import subprocess
import sys
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from functools import partial
from itertools import permutations
from pathlib import Path

import pytest

from pyvcs.cli import exit_codes
from support.replication.ports import reserved_ports
from support.replication.sshd import SSH_HOST, Sshd, notes_in, running_sshd
from support.replication.stalling_link import StallingLink
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.needs("ssh", "ssh-keygen"),
    pytest.mark.skipif(sys.platform != "linux", reason="it finds the sessions of sshd in /proc"),
]

NAMES = ("desktop", "laptop", "nas")


class Machine:
    """A home folder with `notes` in it, the sshd that leads there, and the watcher of `notes`."""

    def __init__(self, home: Path, sshd: Sshd) -> None:
        self.name = home.name
        self.sshd = sshd
        self.links: dict[str, StallingLink] = {}
        """The ways from here to the other machines."""
        self.log = home / "watch.log"
        self.written: dict[str, str] = {}
        """The files that were saved here, and that nobody else changes."""
        self._ssh_config = home / "ssh_config"
        self.person = notes_in(home, self._ssh_config)

    def connect(self, other: Machine, link: StallingLink) -> None:
        self.links[other.name] = link
        with self._ssh_config.open("a") as file:
            port, folder = other.sshd.port, other.sshd.folder
            file.write(SSH_HOST.format(name=other.name, via=link.port, port=port, folder=folder))

    def start_watcher(self) -> None:
        """Start it in a process group of its own, as a shell does."""
        addresses = [f"{name}:notes" for name in NAMES]
        starts = self._starts()
        with self.log.open("a") as log:
            self.watcher = subprocess.Popen(
                [sys.executable, "-m", "pyvcs", "watch", "--every", "0.3", *addresses],
                cwd=self.person.folder,
                env=self.person.environ,
                stdin=subprocess.DEVNULL,
                stderr=log,
                start_new_session=True,
            )
        self.wait_until(lambda: self._starts() > starts, "the watcher's start")

    def _starts(self) -> int:
        return self.log.read_text().count("press Ctrl-C") if self.log.exists() else 0

    def signal_watcher(self, number: int) -> int:
        """Send a signal to the watcher and its ssh, as a terminal does. Return its exit code."""
        os.killpg(self.watcher.pid, number)
        return self.watcher.wait(PATIENCE_SECONDS)

    def wait_until(self, holds: Callable[[], bool], what: str) -> None:
        """Wait for something that the watcher must bring about without ending."""
        wait_until(lambda: self.watcher.poll() is not None or holds(), f"{what} on {self.name}")
        assert self.watcher.poll() is None, self.log.read_text()

    def hold_syncs(self) -> None:
        """Return when the watcher is in a sync with each other machine, whose answer is late."""
        links = self.links.values()
        for link in links:
            link.hold()
        self.type("tag", f"hold-{uuid.uuid4()}")  # Without news, it would rest.
        self.wait_until(lambda: all(link.is_holding for link in links), "two syncs at once")

    def release_syncs(self) -> None:
        for link in self.links.values():
            link.release()

    def save(self) -> str:
        """Write a new file, and return its name."""
        name = f"{self.name}-{len(self.written)}.txt"
        self.written[name] = f"This is {name}.\n"
        self.person.write(name, self.written[name])
        return name

    def wait_for_commit(self, name: str) -> None:
        def is_committed() -> bool:
            committed = self.person.run("cat", f"HEAD:{name}", check=False).out
            return committed == self.person.read(name)

        self.wait_until(is_committed, f"the commit of {name}")

    def type(self, *words: str) -> None:
        """Run a command. Like a person, repeat it if the watcher was in its way."""

        def is_done() -> bool:
            done = self.person.run(*words, check=False)
            may_repeat = (exit_codes.REFUSED, exit_codes.LOCKED)
            assert done.code in (exit_codes.DONE, exit_codes.CONFLICTS, *may_repeat), done
            return done.code not in may_repeat or "nothing to " in done.err

        self.wait_until(is_done, " ".join(words))

    def commits(self) -> set[str]:
        """Return the commits on main, except automatic merges, which later ones may replace."""
        lines = self.person.run("log", "--format=%H %an", "main").out.splitlines()
        return {line for line in lines if not line.endswith(" pyvcs")}

    def has(self, files: dict[str, str]) -> bool:
        with suppress(FileNotFoundError):
            return all(self.person.read(name) == text for name, text in files.items())
        return False

    def head(self) -> str:
        return self.person.run("rev-parse", "HEAD").out


@pytest.fixture
def machines(tmp_path: Path) -> Iterator[list[Machine]]:
    """Three machines, on each of which somebody has typed the same `pyvcs watch` command."""
    with ExitStack() as stack:
        machines = []
        for name, port in zip(NAMES, stack.enter_context(reserved_ports(3)), strict=True):
            home = tmp_path / name
            (home / "sshd").mkdir(parents=True)
            sshd = stack.enter_context(running_sshd(home / "sshd", port, home))
            stack.callback(sshd.kill_sessions)
            machines.append(Machine(home, sshd))
        for caller, called in permutations(machines, 2):
            caller.connect(called, stack.enter_context(StallingLink(called.sshd.port)))
        machines[0].person.write("shared.json", "{}\n")
        for each in machines:
            stack.callback(_clean_up, each)
            each.start_watcher()
            each.wait_until((each.person.folder / "shared.json").exists, "the first file")
            each.wait_for_commit("shared.json")
        yield machines


def _clean_up(machine: Machine) -> None:
    if machine.watcher.poll() is None:
        machine.signal_watcher(signal.SIGKILL)
    sys.stdout.write(f"--- {machine.name}\n{machine.log.read_text()}")  # shown after a failure


# -- what a person does while two syncs wait for their answers -----------------------------------


def commit_and_tag(here: Machine) -> None:
    here.save()
    here.type("commit", "-A", "-m", "by hand")
    here.type("tag", f"{here.name}-{len(here.written)}")


def collect_garbage(here: Machine) -> None:
    here.type("gc", "--prune=now")


def rebase_a_topic(here: Machine) -> None:
    topic = f"topic-{len(here.written)}"
    here.type("switch", "-c", topic)
    here.wait_for_commit(here.save())
    here.type("switch", "main")
    here.wait_for_commit(here.save())
    here.type("switch", topic)
    here.type("rebase", "main")
    here.type("switch", "main")
    here.type("merge", topic)


# -- what happens when the answers arrive --------------------------------------------------------


def kill(here: Machine, _others: list[Machine]) -> None:
    here.signal_watcher(signal.SIGKILL)
    here.start_watcher()


def press_ctrl_c(here: Machine, _others: list[Machine]) -> None:
    assert here.signal_watcher(signal.SIGINT) == exit_codes.DONE
    here.start_watcher()


def kill_servers(_here: Machine, others: list[Machine]) -> None:
    for each in others:
        each.sshd.kill_sessions()


def sync_by_hand(here: Machine, others: list[Machine]) -> None:
    here.type("sync", "--no-stop-on-conflict", f"{others[0].name}:notes")


WORK = (commit_and_tag, collect_garbage, rebase_a_topic)
DISTURBANCES = (kill, press_ctrl_c, kill_servers, sync_by_hand)


def test_nothing_committed_is_lost_and_all_end_with_one_id(machines: list[Machine]) -> None:
    """Law: A watcher loses no commit if its syncs overlap with each other or with your commands, or
    if it is stopped during a sync.
    """
    _make_a_conflict(machines)
    committed: set[str] = set()
    for turn in range(len(WORK) * len(DISTURBANCES)):  # Each work meets each disturbance.
        here = machines[turn // len(DISTURBANCES)]
        others = [each for each in machines if each is not here]
        here.hold_syncs()
        for each in others:
            each.save()
        here.wait_for_commit(here.save())
        WORK[turn % len(WORK)](here)
        committed.update(*(each.commits() for each in machines))

        here.release_syncs()
        DISTURBANCES[turn % len(DISTURBANCES)](here, others)

    written = {name: text for each in machines for name, text in each.written.items()}
    for each in machines:
        each.wait_until(partial(each.has, written), "all files")
    wait_until(lambda: len({each.head() for each in machines}) == 1, "one id")
    for each in machines:
        assert each.signal_watcher(signal.SIGINT) == exit_codes.DONE

    assert len({each.head() for each in machines}) == 1
    for each in machines:
        assert each.has(written)
        assert committed <= each.commits()
        each.person.run("fsck")
        assert "Traceback" not in each.log.read_text()
        [conflict] = each.person.folder.glob("shared.json?*")
        assert all(f"value of {name}" in conflict.read_text() for name in NAMES)


def _make_a_conflict(machines: list[Machine]) -> None:
    """Let all machines commit another value for one key, before any hears of the others."""
    for each in machines:
        each.hold_syncs()
    for each in machines:
        each.person.write("shared.json", json.dumps({"key": f"value of {each.name}"}) + "\n")
    for each in machines:
        each.wait_for_commit("shared.json")
    for each in machines:
        each.release_syncs()
