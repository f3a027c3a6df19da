"""Decide when the pause between two rounds of syncs ends.

    an ordinary pause   lasts `every` seconds on average, and ends early for news
    a rest              lasts up to a minute, while a round would have nothing to do
    a deaf pause        ignores news, while a file is settling, or after a round that has failed

Idea.        Events only set `wake`. The pause then looks for itself, as it does every few seconds
             anyway, so a lost event only causes a delay.
Invariant.   A rest follows only a round that nothing has hurried, so that whatever takes two rounds
             has had them. A round that news has brought forward doesn't postpone the next poll.
"""

import math
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from random import Random
from threading import Event, Thread

from pyvcs.errors import PyvcsError
from pyvcs.ext.watch.news import OwnChanges
from pyvcs.replica import Replica
from pyvcs.state.remote import LocalPath, parse_remote

_SETTLE_SECONDS = 1.0
"""The least length of a deaf pause, unless that is more than half of `every`, or under a fifth."""

_REST_ROUNDS, _REST_SECONDS = 12, 60.0
"""A rest lasts so many rounds or seconds, whichever is less. Its end finds what had no event."""

_MAX_LOOK_SECONDS = 5.0
"""How often a pause looks for what has no event, such as a stick or a suspend."""

_MAX_QUICK_ROUNDS = 20
"""After so many rounds in a row, as beside a program that keeps saving, news has to wait a bit."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Signs:
    """The questions that a pause asks at each look."""

    is_urgent: Callable[[], bool]
    """Whether there is work that ends even a deaf pause."""
    has_news: Callable[[], bool]
    """Whether a remote has changed."""
    has_result: Callable[[], bool]
    """Whether a sync that has outlasted its round has ended."""
    may_rest: Callable[[], bool]
    """Whether a round would have nothing to do."""
    needs_looks: Callable[[], bool]
    """Whether some remote can change without an event, so that we must look more often."""


class Pace:
    """Waits between rounds, which are `every` seconds apart on average if they have to poll."""

    def __init__(self, every: float, random: Random) -> None:
        self.wake = Event()
        """Any thread may set it, so that a pause checks whether to end."""
        self.rest_seconds = min(_REST_ROUNDS * every, _REST_SECONDS)
        self.may_poll = True
        """Whether this round was due anyway. One that news has brought forward polls nobody."""
        self._every, self._random = every, random
        self._settle_seconds = min(every / 2, max(every / 5, _SETTLE_SECONDS))
        self._own_changes: OwnChanges | None = None
        self._was_hurried = True
        self._poll_at = self._quota_at = -math.inf

    @contextmanager
    def listening(self, stop: Event, open_replica: Callable[[], Replica]) -> Iterator[None]:
        """During the block, end a pause for `stop`, and for a change of our own repository."""

        def wake_at_stop() -> None:
            stop.wait()  # The thread of the rounds can't wait for two events at once.
            self.wake.set()

        Thread(target=wake_at_stop, daemon=True).start()
        with ExitStack() as stack:
            with suppress(PyvcsError, OSError):  # The first round reports it.
                replica = open_replica()
                # Others write to a bucket without a sign here, so then we never rest.
                if replica.address and isinstance(parse_remote(replica.address), LocalPath):
                    self._own_changes = OwnChanges(replica, self.wake)
                    stack.callback(self._own_changes.close)
            yield

    def pause(self, stop: Event, signs: Signs, *, is_deaf: bool) -> None:
        """Wait for the next round, or for `stop`."""
        start = time.monotonic()
        if self.may_poll or is_deaf:
            self._poll_at = start + self._every / 2 + self._random.uniform(0, self._every)
        self._keep_distance(stop, start, is_deaf=is_deaf)

        is_calm = not (is_deaf or self._was_hurried) and self._own_changes is not None
        while True:
            self.wake.clear()
            self._was_hurried = signs.is_urgent() or (not is_deaf and self._has_news(signs))
            has_result = not is_deaf and signs.has_result()
            now = time.monotonic()
            is_resting = is_calm and now < start + self.rest_seconds and signs.may_rest()
            remaining = math.inf if is_resting else self._poll_at - now
            if stop.is_set() or self._was_hurried or has_result or remaining <= 0:
                break
            self.wake.wait(min(remaining, self._look_seconds(signs)))
        self.may_poll = is_deaf or now >= self._poll_at
        if self._own_changes is not None:
            self._own_changes.note_start()

    def _keep_distance(self, stop: Event, start: float, *, is_deaf: bool) -> None:
        """Wait for the part of a pause that only `stop` can end.

        Each round uses up one `gap` of a quota, which time refills. Once it is used up, they wait.
        """
        gap = self._settle_seconds / 2
        self._quota_at = max(self._quota_at, start - _MAX_QUICK_ROUNDS * gap) + gap
        stop.wait(self._settle_seconds if is_deaf else min(self._quota_at - start, gap))
        self._quota_at = min(self._quota_at, time.monotonic())

    def _has_news(self, signs: Signs) -> bool:
        is_changed_here = self._own_changes is not None and self._own_changes.has_news()
        return is_changed_here or signs.has_news()

    def _look_seconds(self, signs: Signs) -> float:
        seconds = min(self._every, _MAX_LOOK_SECONDS)
        return seconds / 5 if signs.needs_looks() else seconds
