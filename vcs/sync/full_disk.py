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
    """If our disk is too full for the block, still send our commits, and then raise the OSError.

    We can do that only if ours may go whatever the remote has, as `options.send_early` says.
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
    """Return whether our own disk is full. An error of a storage always has the path of that."""
    from pathlib import Path  # Most syncs needn't load it.

    if not is_out_of_space(error) or replica.directory is None:
        return False
    if error.filename is None:
        return True
    return Path(os.fsdecode(error.filename)).is_relative_to(replica.directory)
