"""Run the hook `notify` when a watcher begins to need a person, and when that ends."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.hooks import Hooks
from pyvcs.path_text import some_paths
from pyvcs.replica import Replica

_PATIENT_ROUNDS = 12
"""A problem must last as long as this many rounds, because most outages end by themselves."""

_MAX_PATIENCE_SECONDS = 60.0


class Notifier:
    """Reports each topic once, however its text changes. A restarted watcher reports it again."""

    def __init__(self, every: float, clock: Callable[[], float] = time.monotonic) -> None:
        self._patience = min(_PATIENT_ROUNDS * every, _MAX_PATIENCE_SECONDS)
        self._clock = clock
        self._due: dict[str, float] = {}
        self._told: set[str] = set()

    def poll(self, replica: Replica, problems: Mapping[str, Sequence[str]]) -> None:
        """Run the hook if it is due. `problems` are those of this round, by topic."""
        hooks, now = Hooks(replica), self._clock()
        if hooks.find("notify") is None:
            return
        for topic, lines in {**problems, "conflict": _conflict_lines(replica)}.items():
            if not any(lines):
                self._due.pop(topic, None)
                if topic in self._told:
                    self._told.remove(topic)
                    hooks.after("notify", topic, "end")
            elif topic not in self._told and now >= self._due.setdefault(
                topic, now + self._patience
            ):
                self._due[topic] = (
                    now + self._patience
                )  # Without a network, the hook may fail, too.
                if hooks.after("notify", topic, "begin", stdin="\n".join([*lines, ""])):
                    self._told.add(topic)


def _conflict_lines(replica: Replica) -> list[str]:
    tip = replica.refs.current_tip
    paths = {each.path for each in conflicts_without_pointers(replica, tip)} if tip else set()
    return [f"a conflict waits in {some_paths(sorted(paths))}"] if paths else []
