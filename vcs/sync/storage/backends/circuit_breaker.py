"""Stop asking a service that is down, so that requests in a queue don't time out one by one.

Source.      The circuit breaker of Michael Nygard, "Release It!".
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from pyvcs.errors import ConnectionLost


class CircuitBreaker:
    """Repeats a ConnectionLost for `pause_seconds`, without a new request. Threads may share it.

    `now` returns the time in seconds; tests pass their own.
    """

    def __init__(self, pause_seconds: float, now: Callable[[], float] = time.monotonic) -> None:
        self._pause_seconds = pause_seconds
        self._now = now
        self._paused_until = now()
        self._message = ""

    @contextmanager
    def attempt(self) -> Iterator[None]:
        """Surround one request. Raises ConnectionLost at once if another one has just failed."""
        if self._now() < self._paused_until:
            raise ConnectionLost(self._message, hint="try again in a few seconds")
        try:
            yield
        except ConnectionLost as error:
            self._message = error.message
            self._paused_until = self._now() + self._pause_seconds
            raise
