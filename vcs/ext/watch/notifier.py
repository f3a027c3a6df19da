"""Run the hook `notify` when a watcher begins to need a person, and when that ends."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from threading import Thread

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.errors import PyvcsError
from pyvcs.hooks import Hooks
from pyvcs.path_text import some_paths
from pyvcs.replica import Replica

_PATIENT_ROUNDS = 12
"""A problem must last as long as this many rounds, because most outages end by themselves."""

_MAX_PATIENCE_SECONDS = 60.0
_MAX_EXIT_SECONDS = 30.0


class Notifier:
    """Reports each topic once, however its text changes. A restarted watcher reports it again."""

    def __init__(self, every: float, clock: Callable[[], float] = time.monotonic) -> None:
        self.thread: Thread | None = None
        self._patience = min(_PATIENT_ROUNDS * every, _MAX_PATIENCE_SECONDS)
        self._clock = clock
        self._due: dict[str, float] = {}
        self._told: set[str] = set()

    def poll(self, replica: Replica, problems: Mapping[str, Sequence[str]]) -> None:
        """Start the hook if it is due, unless it still runs. `problems` are this round's."""
        hooks = Hooks(replica)
        if hooks.find("notify") is None or (self.thread and self.thread.is_alive()):
            return
        problems = {**problems, "conflict": _conflict_lines(replica)}
        self.thread = _start(lambda: self._report(hooks, problems))

    def _report(self, hooks: Hooks, problems: Mapping[str, Sequence[str]]) -> None:
        now = self._clock()
        later = now + self._patience
        for topic, lines in problems.items():
            if not any(lines):
                self._due.pop(topic, None)
                if topic in self._told:
                    self._told.remove(topic)
                    hooks.after("notify", topic, "end")
            elif topic not in self._told and now >= self._due.setdefault(topic, later):
                self._due[topic] = later  # Without a network, the hook may fail, too.
                if hooks.after("notify", topic, "begin", stdin="\n".join([*lines, ""])):
                    self._told.add(topic)


def notify_of_exit(replica: Replica, failure: str) -> None:
    """Run the hook for a watcher that has failed, but don't let it prevent a restart."""
    thread = _start(lambda: Hooks(replica).after("notify", "exit", "begin", stdin=f"{failure}\n"))
    thread.join(_MAX_EXIT_SECONDS)


def _start(report: Callable[[], object]) -> Thread:
    """Report in the background: the hook may wait for a click, or for the network that is down."""

    def run() -> None:
        with suppress(PyvcsError, OSError):  # The hook may be on the drive that is away.
            report()

    thread = Thread(target=run, name="notify", daemon=True)
    thread.start()
    return thread


def _conflict_lines(replica: Replica) -> list[str]:
    tip = replica.refs.current_tip
    paths = {each.path for each in conflicts_without_pointers(replica, tip)} if tip else set()
    return [f"a conflict waits in {some_paths(sorted(paths))}"] if paths else []
