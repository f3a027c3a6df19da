"""Run the hook `notify` when a problem of a watcher has lasted a while, and when it ends.

Idea.        Each problem belongs to a topic, such as "sync". After each round, compare the topics
             that have problems with those that were reported, and run the hook for the difference.
             The reported topics are stored, because a service manager may restart a failing
             watcher every few seconds, and because people often restart it to fix a problem.
             A file can wait for years, so each file counts by itself, as "commit PATH" or
             "conflict PATH". With a further file, its topic begins again. So does "machine", with
             each change in the trouble of another machine.
Invariant.   No round waits for the hook, which may need a click, or the network that is down.
"""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from threading import Thread

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.errors import PyvcsError
from pyvcs.history.violations import describe_violations, violations_in
from pyvcs.hooks import Hooks
from pyvcs.merge.values.violations import Violation
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.other_machines import alarms
from pyvcs.paths.path_text import path_text, printable, some_of, some_paths
from pyvcs.replica import Replica
from pyvcs.state.watcher import WATCHER
from pyvcs.sync.peer.contacts import silence_warnings

_MAX_DELAY_SECONDS = 60.0
"""How long a problem must last to be reported, because most outages end by themselves."""

_MAX_DELAY_ROUNDS = 12
"""A watcher that syncs more often than by default also reports sooner."""

_MAX_EXIT_SECONDS = 30.0
"""How long a failed watcher waits for the hook. It must exit, so that it can be restarted."""

type Problems = Mapping[str, Sequence[str]]
"""The sentences that describe the problems of each topic. A topic without any is fine."""


class Notifier:
    """Reports each topic and file once, not each new text. A round takes about `every` seconds."""

    def __init__(
        self, replica: Replica, every: float, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._delay = min(_MAX_DELAY_ROUNDS * every, _MAX_DELAY_SECONDS)
        self._clock = clock
        self._due_at: dict[str, float] = {}
        self._notified = WATCHER.read(replica.backend).notified
        self._current: dict[str, frozenset[str]] = {}
        self._thread: Thread | None = None
        self._checked: Oid | None = None
        self._violations: list[Violation] = []

    def poll(self, replica: Replica, problems: Problems, waiting: Collection[bytes] = ()) -> None:
        """Start the hook if the `problems` of this round call for it, unless it is still running.

        The `waiting` paths are not committed. This adds the topics "conflict", "data", "machine"
        and "exit". A beginning that the hook fails to report is retried after the same delay.
        """
        if Hooks(replica).find("notify") is None:
            return
        problems = dict(problems)
        items = {"commit": _texts(waiting)}
        with suppress(PyvcsError, OSError):  # A damaged repository must not hide the other topics.
            others, silent = alarms(replica), silence_warnings(replica)
            items["machine"] = [*(each.trouble for each in others), *silent]
            problems["machine"] = [*(each.sentence for each in others), *silent]
            paths = _conflict_paths(replica)
            items["conflict"] = _texts(paths)
            problems["conflict"] = _conflict_lines(paths)
            if (tip := replica.refs.current_tip) and tip != self._checked:
                self._checked, self._violations = tip, violations_in(replica.store, tip)
            found = self._violations
            items["data"] = [each.path for each in found]
            problems["data"] = describe_violations("the data", found).split("\n") if found else []
        if not problems["sync"]:  # Until a sync works, the watcher may well exit again.
            problems["exit"] = []
        now = self._clock()
        later = now + self._delay
        current = {each: _keys(each, items.get(each, ())) for each in problems if problems[each]}
        self._due_at = {
            key: self._due_at.get(key, later) for keys in current.values() for key in keys
        }
        if self._thread and self._thread.is_alive():
            return
        # One machine may hold a file for years. Meanwhile, each stop of another one is news.
        self._notified -= {
            key for key in self._notified if key.startswith("machine ") and key not in self._due_at
        }
        begun = {key for key, due_at in self._due_at.items() if due_at <= now} - self._notified
        ended = {topic for topic, lines in problems.items() if not lines} & self._notified
        self._due_at.update(dict.fromkeys(begun, later))
        self._current = current
        if topics := ended | {topic for topic in current if current[topic] & begun}:
            self._start(replica, {topic: problems[topic] for topic in sorted(topics)})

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
        keys = self._current.get(topic, {topic})
        others = frozenset(key for key in self._notified if key.partition(" ")[0] != topic)
        if lines and topic in self._notified:  # A notification shows only the first lines.
            new = sorted(key.partition(" ")[2] for key in keys - self._notified)
            lines = [f"new: {some_of(new)}", *lines]
        reason = "".join(f"{printable(line)}\n" for line in lines)
        if not reason:
            hooks.after("notify", topic, "end")
            self._notified = others
        elif hooks.after("notify", topic, "begin", stdin=reason):
            self._notified = others | keys


def _keys(topic: str, items: Collection[str]) -> frozenset[str]:
    return frozenset([topic, *(f"{topic} {item}" for item in items)])


def _texts(paths: Collection[bytes]) -> list[str]:
    return [path_text(path) for path in paths]


def _conflict_paths(replica: Replica) -> set[bytes]:
    tip = replica.refs.current_tip
    return {each.path for each in conflicts_without_pointers(replica, tip)} if tip else set()


def _conflict_lines(paths: Collection[bytes]) -> list[str]:
    if not paths:
        return []
    return [f"there are conflicts in {some_paths(sorted(paths))}; `pyvcs conflicts` shows them"]
