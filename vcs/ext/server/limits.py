"""Limits for each client: bytes, time, and requests per minute."""

from dataclasses import dataclass

_MAX_CLIENTS = 10_000


@dataclass(frozen=True, slots=True)
class Limits:
    """The limits of a server."""

    body_bytes: int = 4 * 1024**3
    """The most bytes in one request, also if it comes in parts."""
    idle_seconds: float = 30.0
    """How long a client may be silent during a request."""
    request_seconds: float = 3600.0
    """After this time, the server no longer waits for the client of a request."""
    per_minute: int = 600
    """The most requests from one address, including refused ones."""
    at_once: int = 32
    """The most requests handled at the same time. Others that have arrived wait for up to
    `idle_seconds`."""
    per_client: int = 64
    """The most requests that arrive at the same time for one token, or from one address without a
    token."""
    bytes_per_second: int = 1024
    """The lowest speed of a request, after the first `idle_seconds`."""
    connections: int = 256
    """The most open connections. As many further clients may wait for news."""
    repositories: int = 64
    """The most repositories that `serve --all` keeps open, unless more have running requests."""


class RateLimit:
    """A token bucket for each client: at most `per_minute`, refilled evenly.

    It remembers the last 10,000 clients. If it forgets a client, that client gets a full bucket.

    >>> rate = RateLimit(per_minute=2)
    >>> [rate.allows("ada", now) for now in (0.0, 1.0, 2.0, 32.0)]
    [True, True, False, True]
    """

    def __init__(self, per_minute: int) -> None:
        self._capacity = float(per_minute)
        self._buckets: dict[str, tuple[float, float]] = {}

    def allows(self, client: str, now: float) -> bool:
        """Return whether a request at `now` is allowed.

        `now` is in seconds, from any clock that never goes back.
        """
        # The client is removed and added again, so the first key is the least recently seen.
        tokens, last_seen = self._buckets.pop(client, (self._capacity, now))
        refill = (now - last_seen) * self._capacity / 60
        tokens = min(self._capacity, tokens + refill)
        is_allowed = tokens >= 1
        if is_allowed:
            tokens -= 1
        self._buckets[client] = (tokens, now)
        if len(self._buckets) > _MAX_CLIENTS:
            del self._buckets[next(iter(self._buckets))]
        return is_allowed

    def refund(self, client: str) -> None:
        """Don't count a request that was allowed."""
        if client in self._buckets:
            tokens, last_seen = self._buckets[client]
            self._buckets[client] = (tokens + 1, last_seen)
