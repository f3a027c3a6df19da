"""Send our commits even if our disk is too full to receive those of the remote."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager

from pyvcs.errors import Refused
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.connection import ConnectOptions, connect
from pyvcs.sync.outcome import NotSent
from pyvcs.sync.outgoing import SendRules, send_shared
from pyvcs.worktree.disk import is_out_of_space


@contextmanager
def sending_despite_full_disk(
    replica: Replica, remote: Remote | Replica, options: ConnectOptions, *, pulls: bool
) -> Iterator[None]:
    """Wrap a sync so that our commits are still uploaded if the download fills the local disk.

    The OSError is raised after the upload. Nothing is uploaded unless `options.send_early` is set,
    which means that our commits are safe to send without merging the remote's first.
    """
    try:
        yield
    except OSError as error:
        if not (pulls and options.send_early and _is_full_here(replica, error)):
            raise
        with connect(replica, remote, options._replace(pipes=None, repack=False)) as connection:
            connection.list_refs()
            pushed = send_shared(replica, connection, SendRules()).result
        if pushed.lost or pushed.of(NotSent):
            raise
        if refusal := pushed.refusal:
            raise Refused(refusal.message, hint=refusal.hint) from error
        why = f"{error.strerror}; your commits were sent, but the new ones don't fit here"
        raise OSError(error.errno, why, replica.directory) from error


def _is_full_here(replica: Replica, error: OSError) -> bool:
    """Return whether `error` means that the local disk is full, rather than the remote's.

    Errors from a remote always include its path, so an error without a path is local.
    """
    from pathlib import Path  # Most syncs needn't load it.

    if not is_out_of_space(error) or replica.directory is None:
        return False
    if error.filename is None:
        return True
    return Path(os.fsdecode(error.filename)).is_relative_to(replica.directory)
