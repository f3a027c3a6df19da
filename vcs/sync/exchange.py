"""Exchange commits and refs with a remote of any kind."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pyvcs.errors import ConnectionLost, PyvcsError
from pyvcs.operations.remotes import address_of, is_url, open_remote
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.location import is_storage
from pyvcs.sync.client import Client
from pyvcs.sync.report import FetchResult, SyncOptions
from pyvcs.sync.segments.connect import open_files_for
from pyvcs.sync.segments.exchange import exchange_with_storage
from pyvcs.sync.segments.keys import check_never_encrypted, remember_encryption
from pyvcs.sync.segments.remote import StorageRemote
from pyvcs.sync.server import Server
from pyvcs.sync.transports.open_url import open_transport


def exchange(
    replica: Replica,
    remote: str | Replica,
    options: SyncOptions,
    notes: list[str],
    *,
    token: str | None = None,
) -> tuple[FetchResult, FetchResult, Refs]:
    """Pull and push; return what both sides received, and the refs of the other side afterwards.

    `remote` is a name, a path, a URL, or an open replica. Adds messages for the report to `notes`.
    """
    if isinstance(remote, str):
        url = address_of(replica, remote)
        if is_storage(url):
            files = open_files_for(replica, url)
            remember_encryption(replica, url, files)
            results = exchange_with_storage(replica, StorageRemote(replica, files), options, notes)
            remember_encryption(replica, url, files)  # the push may have been the first one
            return results
        if is_url(url):
            with open_transport(replica, url, token=token) as transport:
                return Client(replica, transport, options).run()
        remote = open_remote(replica, remote)
        check_never_encrypted(replica, url)
    return Client(replica, LocalTransport(remote), options).run()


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
            yield from Server(self._there).answer(sent())
        if ours:
            raise ours[0]
