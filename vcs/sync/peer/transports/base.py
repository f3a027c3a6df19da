"""Transport: the interface to send requests to a peer, and receive responses.

One call of `exchange` is one round trip, over a pipe or over HTTP. The transport handles timeouts;
the session knows what the bytes mean, and how many are allowed.
"""

import errno
from collections.abc import Iterable, Iterator
from typing import Protocol

MEDIA_TYPE = "application/x-pyvcs-sync"
"""The content type of requests and responses over HTTP."""


def peer_is_full(address: str) -> OSError:
    """Return the ENOSPC error to raise when the remote has no disk space left for our push."""
    return OSError(errno.ENOSPC, "no space left", address)


class Transport(Protocol):
    """Carries the bytes of requests and responses between a client and one remote repository."""

    @property
    def address(self) -> str:
        """The address of the peer, without secrets. It never changes for one peer."""

    def exchange(self, request: Iterable[bytes]) -> Iterator[bytes]:
        """Send a whole request; yield the response as it arrives.

        Read a response to its end before the next request. Raises ConnectionLost if the peer can't
        be reached or does not respond. If the connection breaks later, the response just ends.
        """


class NewsTransport(Transport, Protocol):
    """A transport for requests that wait."""

    def abort(self) -> None:
        """Break off the running request, and fail all later ones. Any thread may call this."""
