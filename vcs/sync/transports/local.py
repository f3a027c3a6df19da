"""Sync with a repository on this disk: both sides of the session run in this process."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pyvcs.errors import ConnectionLost, PyvcsError
from pyvcs.replica import Replica
from pyvcs.sync.server import Server


class LocalTransport:
    """A transport to an open replica. An error of ours is raised as it is, not as one of theirs."""

    def __init__(self, there: Replica) -> None:
        self._there = there
        self.address = f"memory {there.id}" if there.location is None else there.location.name

    def exchange(self, request: Iterable[bytes]) -> Iterator[bytes]:
        """Let the other replica answer a request."""
        ours: list[Exception] = []

        def sent() -> Iterator[bytes]:
            try:
                yield from request
            except (PyvcsError, OSError) as error:
                ours.append(error)

        with suppress(ConnectionLost):  # if our request broke off
            yield from Server(self._there, thin=False).answer(sent())
        if ours:
            raise ours[0]
