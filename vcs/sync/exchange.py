"""Exchange commits and refs with a remote of any kind."""

from __future__ import annotations

from pyvcs.operations.remotes import address_of, has_met, is_url, open_remote
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.location import is_bucket, is_plain_folder
from pyvcs.sync.client import Client
from pyvcs.sync.folder_sync import exchange_with_folder
from pyvcs.sync.report import FetchResult, SyncOptions
from pyvcs.sync.transports.local import LocalTransport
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
        if is_plain_folder(url):
            return exchange_with_folder(replica, url, options, notes)
        if is_bucket(url):
            return _exchange_with_bucket(replica, url, options, notes)
        if is_url(url):
            with open_transport(replica, url, token=token) as transport:
                return Client(replica, transport, options).run()
        remote = open_remote(replica, remote)
    return Client(replica, LocalTransport(remote), options, thin=False).run()


def _exchange_with_bucket(
    replica: Replica, url: str, options: SyncOptions, notes: list[str]
) -> tuple[FetchResult, FetchResult, Refs]:
    from pyvcs.sync.bucket_sync import exchange_with_bucket
    from pyvcs.sync.transports.bucket import Bucket

    bucket = Bucket(url)
    result = exchange_with_bucket(replica, bucket, options)
    if bucket.is_new and has_met(replica, url):
        notes.append(
            f"the index of {bucket.name} was missing, and is there again: sync from every"
            " replica, so that it has all commits"
        )
    return result
