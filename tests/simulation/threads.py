"""A real `Watcher`, whose threads run one at a time, so that a seed can choose their order.

Each sync stops wherever it would wait for the network, and goes on only when a step says so. No
real time passes: a wait with a time limit ends at once, since nothing else could run meanwhile.
"""

import os
import random
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

import pytest

from pyvcs.errors import ConnectionLost
from pyvcs.ext.watch.file_events import FileEvents
from pyvcs.ext.watch.gossip import SyncAttempt
from pyvcs.ext.watch.reporter import Reporter
from pyvcs.ext.watch.watcher import Watcher, WatchOptions
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.peer import client
from pyvcs.sync.peer.transports.local import LocalTransport
from support.waiting import PATIENCE_SECONDS

_OPTIONS = WatchOptions(
    remote=None,
    every=1,
    once=False,
    commits=True,
    only_pull=False,
    verify=False,
    allow_unrelated=False,
)
_START, _WAIT, _SEED = threading.Thread.start, threading.Event.wait, random.Random.seed


def address_of(name: str) -> str:
    """Return the address at which watchers call a replica."""
    return f"ssh://{name}/{name}"


class SlowSync:
    """A thread that a watcher has started. It runs only during `start` and `go_on`."""

    def __init__(self, thread: threading.Thread) -> None:
        self.peer = ""
        """The replica that it calls."""
        self.waits_for = ""
        """What the network has to do next, or "" once the thread has ended."""
        self.is_cut_off = False
        """Whether its connection breaks when it goes on."""
        self.may_fail = False
        """Whether it may leave its work to the next sync, because objects were taken from it.

        tests/vcs/ext/watch/test_slow_syncs.py has the exact result for both causes.
        """
        self.began_before_stopping = False
        """Whether it had read its settings before its replica began to stop at conflicts."""
        self._thread = thread
        self._its_turn = threading.Semaphore(0)
        self._our_turn = threading.Semaphore(0)

    def start(self) -> None:
        """Run the thread until it first waits for the network."""
        run = self._thread.run

        def run_and_hand_back() -> None:
            _current.sync = self
            try:
                run()
            finally:
                self.waits_for = ""
                self._our_turn.release()

        vars(self._thread)["run"] = run_and_hand_back
        _START(self._thread)
        self._wait_for_turn()

    def go_on(self) -> None:
        """Run the thread until it waits for the network again, or ends."""
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(client, "open_transport", _connect)
            self._its_turn.release()
            self._wait_for_turn()

    def wait_for(self, what: str) -> None:
        """Stop until `go_on`. The thread itself calls this."""
        self.waits_for = what
        self._our_turn.release()
        self._its_turn.acquire()
        if self.is_cut_off:
            raise ConnectionLost("the network is down", hint="")

    def _wait_for_turn(self) -> None:
        if not self._our_turn.acquire(timeout=PATIENCE_SECONDS):
            raise TimeoutError(f"the sync with {self.peer} waits for another one")
        if not self.waits_for:
            self._thread.join()


class _Current(threading.local):
    sync: SlowSync


_current = _Current()


class _SlowLink:
    """A transport to the real server code of a replica, with a stop before each thing it does."""

    def __init__(self, there: Replica, address: str) -> None:
        self.address = address
        self._there = there

    def exchange(self, request: Iterable[bytes]) -> Iterator[bytes]:
        sync = _current.sync
        sent = list(request)  # A real transport, too, buffers a short request without waiting.
        sync.wait_for("deliver the request")
        self._there.reload_config()
        *beginning, end = LocalTransport(self._there, self.address).exchange(sent)
        sync.wait_for("deliver the response")
        if beginning:
            yield from beginning
            sync.wait_for("deliver the end of the response")
        yield end


@contextmanager
def _connect(_replica: Replica, remote: Remote, **_options: object) -> Iterator[_SlowLink]:
    _current.sync.peer = os.path.basename(remote.address)
    with Replica.open(_current.sync.peer, search=False) as there:
        yield _SlowLink(there, remote.address)


class RunningWatcher:
    """The watcher of the replica `name`, which takes a round only when it is told to."""

    def __init__(self, name: str) -> None:
        self.errors: list[str] = []
        """Why syncs have failed that were not cut off, and had no other reason to."""
        self.excused_errors: list[str] = []
        """Why those have failed that `may_fail`."""
        self._syncs: list[SlowSync] = []
        self._reporter = Reporter(os.path.abspath(name))
        with self._in_control():
            replica = Replica.open(name, search=False)
            self._watcher = Watcher(replica, _OPTIONS, self._reporter, self._note_errors)

    @property
    def syncs(self) -> list[SlowSync]:
        """The syncs that have begun, and not ended."""
        return [each for each in self._syncs if each.waits_for]

    def run_round(self) -> None:
        """Commit, report the syncs that have ended, and begin others. Raises their crashes."""
        with self._in_control():
            self._watcher.run_round()

    def close(self) -> None:
        """Break the connections of the unfinished syncs, and stop."""
        while syncs := self.syncs:
            syncs[0].is_cut_off = True
            syncs[0].go_on()
        self._reporter.record_stop()

    def _note_errors(self, attempts: list[SyncAttempt], _replica: Replica) -> list[str]:
        ended = [each for each in self._syncs if not each.waits_for]
        cut_off = {each.peer for each in ended if each.is_cut_off}
        excused = {each.peer for each in ended if each.may_fail}
        for attempt in attempts:
            peer = os.path.basename(attempt.address)
            if attempt.report is None and peer not in cut_off:
                (self.excused_errors if peer in excused else self.errors).append(attempt.error)
        self._syncs = self.syncs
        return []

    @contextmanager
    def _in_control(self) -> Iterator[None]:
        """Take threads, waits, chance and the network away from the operating system."""

        def start(thread: threading.Thread) -> None:
            self._syncs.append(SlowSync(thread))
            self._syncs[-1].start()

        def wait(event: threading.Event, timeout: float | None = None) -> bool:
            return _WAIT(event, None if timeout is None else 0)

        def seed(generator: random.Random, value: bytes | None = None) -> None:
            _SEED(generator, os.urandom(8) if value is None else value)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(threading.Thread, "start", start)
            patch.setattr(threading.Event, "wait", wait)
            patch.setattr(time, "sleep", lambda _: None)
            patch.setattr(random.Random, "seed", seed)
            patch.setattr(FileEvents, "_listen", lambda *_: None)  # so each round scans
            patch.setattr(client, "open_transport", _connect)
            yield
