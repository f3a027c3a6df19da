"""LocalTransport: reach a replica on this disk or in memory, in our own process."""

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pyvcs.errors import DECODE_ERRORS, ConnectionLost, Corrupt, PyvcsError
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import PushRules
from pyvcs.sync.peer.server import Server


class LocalTransport:
    """A transport to a local repository, which runs the server code in the current process.

    Errors on the client side are raised unchanged, so that they aren't blamed on the remote.
    `address` is the path that identifies the remote, and defaults to the location of `there`.
    """

    def __init__(self, there: Replica, address: str | None = None) -> None:
        self._there = there
        own_address = f"memory {there.id}" if there.location is None else there.location.name
        self.address = address or own_address

    def exchange(self, request: Iterable[bytes]) -> Iterator[bytes]:
        """Pass a request to an in-process server for the other repository. Yield its response."""
        our_errors: list[Exception] = []

        def request_until_error() -> Iterator[bytes]:
            try:
                yield from request
            except (PyvcsError, OSError) as error:
                our_errors.append(error)

        try:
            with suppress(ConnectionLost):  # if our request broke off
                yield from Server(self._there, PushRules.by_path()).respond(request_until_error())
        except DECODE_ERRORS as error:
            if self._there.is_trusted:
                raise
            # Another user's repository may contain a forged file with a valid checksum. Report it
            # as an ordinary error, so that a watcher goes on to its next remote instead of
            # crashing.
            raise Corrupt(
                f"the repository {self.address} can't be read: {type(error).__name__}: {error}",
                hint="ask its owner to run `pyvcs fsck` there",
            ) from error
        if our_errors:
            raise our_errors[0]
