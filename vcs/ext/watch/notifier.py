"""Run the hook `notify` when a problem of a watcher has lasted a while, and when it ends.

Idea.        Each problem belongs to a topic, such as "sync". After each round, compare the topics
             that have problems with those that were reported, and run the hook for the difference.
             The reported topics are stored, because a service manager may restart a failing
             watcher every few seconds, and because people often restart it to fix a problem.
Invariant.   No round waits for the hook, which may need a click, or the network that is down.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from threading import Thread
from typing import TypeAlias

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.errors import PyvcsError
from pyvcs.hooks import Hooks
from pyvcs.paths.path_text import printable, some_paths
from pyvcs.replica import Replica
from pyvcs.state.watcher import WATCHER

_MAX_DELAY_SECONDS = 60.0
"""How long a problem must last to be reported, because most outages end by themselves."""

_MAX_DELAY_ROUNDS = 12
"""A watcher that syncs more often than by default also reports sooner."""

_MAX_EXIT_SECONDS = 30.0
"""How long a failed watcher waits for the hook. It must exit, so that it can be restarted."""

Problems: TypeAlias = Mapping[str, Sequence[str]]
"""The sentences that describe the problems of each topic. A topic without any is fine."""


class Notifier:
    """Reports each topic once, however its text changes. A round takes about `every` seconds."""

    def __init__(
        self, replica: Replica, every: float, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._delay = min(_MAX_DELAY_ROUNDS * every, _MAX_DELAY_SECONDS)
        self._clock = clock
        self._due_at: dict[str, float] = {}
        self._notified = WATCHER.read(replica.backend).notified
        self._thread: Thread | None = None

    def poll(self, replica: Replica, problems: Problems) -> None:
        """Start the hook if the `problems` of this round call for it, unless it is still running.

        This adds the topics "conflict" and "exit". A beginning that the hook fails to report is
        retried after the same delay.
        """
        if Hooks(replica).find("notify") is None:
            return
        problems = dict(problems)
        with suppress(PyvcsError, OSError):  # A damaged repository must not hide the other topics.
            problems["conflict"] = _conflict_lines(replica)
        if not problems["sync"]:  # Until a sync works, the watcher may well exit again.
            problems["exit"] = []
        now = self._clock()
        later = now + self._delay
        self._due_at = {
            topic: self._due_at.get(topic, later) for topic, lines in problems.items() if lines
        }
        if self._thread and self._thread.is_alive():
            return
        begun = {topic for topic, due_at in self._due_at.items() if due_at <= now} - self._notified
        ended = {topic for topic, lines in problems.items() if not lines} & self._notified
        self._due_at.update(dict.fromkeys(begun, later))
        if begun or ended:
            self._start(replica, {topic: problems[topic] for topic in sorted(begun | ended)})

    def report_exit(self, replica: Replica, failure: str) -> None:
        """Report at once that an error stops the watcher, even if an earlier hook still hangs."""
        if "exit" not in self._notified:
            self._start(replica, {"exit": [failure]})
            self.wait(_MAX_EXIT_SECONDS)

    def wait(self, timeout: float | None = None) -> None:
        """Wait until the hook has finished, or for `timeout` seconds."""
        if self._thread:
            self._thread.join(timeout)

    def _start(self, replica: Replica, problems: Problems) -> None:
        self._thread = Thread(target=self._report, args=(replica, problems), daemon=True)
        self._thread.start()

    def _report(self, replica: Replica, problems: Problems) -> None:
        for topic, lines in problems.items():
            with suppress(PyvcsError, OSError):  # The repository's drive may be full or missing.
                self._run_hook(Hooks(replica), topic, lines)
                WATCHER.update(replica.backend, lambda old: replace(old, notified=self._notified))

    def _run_hook(self, hooks: Hooks, topic: str, lines: Sequence[str]) -> None:
        if hooks.find("notify") is None:
            return
        reason = "".join(f"{printable(line)}\n" for line in lines)
        if not reason:
            hooks.after("notify", topic, "end")
            self._notified -= {topic}
        elif hooks.after("notify", topic, "begin", stdin=reason):
            self._notified |= {topic}


def _conflict_lines(replica: Replica) -> list[str]:
    tip = replica.refs.current_tip
    conflicts = conflicts_without_pointers(replica, tip) if tip else ()
    if not conflicts:
        return []
    paths = some_paths(sorted({conflict.path for conflict in conflicts}))
    return [f"there are conflicts in {paths}; `pyvcs conflicts` shows them"]
