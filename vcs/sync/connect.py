"""Open the right kind of `Connection` for a remote."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager

from pyvcs.errors import FilterMismatch, NotARepository
from pyvcs.history.notices import Notice
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.address_secrets import check_no_secret
from pyvcs.state.remote import Git, Http, LocalPath, Remote, Ssh
from pyvcs.sync.connection import Connection, ConnectOptions
from pyvcs.sync.keys import check_may_be_unencrypted
from pyvcs.sync.results.filter_mismatch import explain_mismatch
from pyvcs.sync.steps.integrate import store_objects
lazy from pyvcs.sync.git import connection as git
lazy from pyvcs.sync.peer import client
lazy from pyvcs.sync.peer.transports.pipe import SshUrl
lazy from pyvcs.sync.storage import connection as storage
lazy from pyvcs.sync.tokens import token_for


@contextmanager
def connect(
    replica: Replica, remote: Remote | Replica, options: ConnectOptions
) -> Iterator[Connection]:
    """Yield a connection to a remote, and update `origin/NAME` if the `with` block succeeds."""
    with _open(replica, remote, options) as connection:
        yield connection
        connection.record()


def probe(replica: Replica, remote: Remote, options: ConnectOptions) -> Connection:
    """Check that a remote is readable and has a related history, without changing any refs.

    If it isn't, raise the error that `sync` would raise. The connection is returned closed.
    """
    with _open(replica, remote, options) as connection:
        connection.list_refs()
    return connection


def preview(replica: Replica, remote: Remote, options: ConnectOptions) -> Refs:
    """Store the commits of a remote, and return its refs. Not even `origin/NAME` changes."""
    with _open(replica, remote, options) as connection:
        store_objects(replica, connection.receive())
    return connection.theirs


def notices_at(replica: Replica, remote: Remote) -> list[Notice]:
    """Ask a remote which `pyvcs filter` rewrites its history has been through.

    No commits are downloaded or uploaded.
    """
    with _open(replica, remote, ConnectOptions()) as connection:
        return connection.notices()


@contextmanager
def _open(
    replica: Replica, remote: Remote | Replica, options: ConnectOptions
) -> Iterator[Connection]:
    is_storage = False
    if isinstance(remote, Remote):
        check_no_secret(remote.address)
        is_storage = remote.is_storage_now()
    if isinstance(remote, Http | Git):
        options = options._replace(token=token_for(replica, remote, options.token))
    try:
        with _open_by_kind(replica, remote, options, is_storage=is_storage) as connection:
            # This comes after opening, so that an unplugged drive is reported as missing.
            if isinstance(remote, LocalPath | Git) and not is_storage:
                check_may_be_unencrypted(replica, remote)
            yield connection
    except FilterMismatch as error:
        if isinstance(remote, Remote):
            raise explain_mismatch(error, replica, remote) from None
        raise
    except NotARepository as error:
        if isinstance(remote, Ssh):  # Only we know how you reach that machine.
            init = SshUrl.parse(remote.url).init_command()
            error.set_hint(error.hint.replace("pyvcs init --bare PATH", init))
        raise


def _open_by_kind(
    replica: Replica, remote: Remote | Replica, options: ConnectOptions, *, is_storage: bool
) -> AbstractContextManager[Connection]:
    if isinstance(remote, Git):
        return git.open_connection(replica, remote, options)
    if isinstance(remote, Remote) and is_storage:
        return storage.open_connection(replica, remote, options)
    return client.open_connection(replica, remote, options)
