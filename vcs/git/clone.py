"""Clone any repository: one of pyvcs with pyvcs, one of git with git."""

from __future__ import annotations

import os

from pyvcs.errors import ConnectionLost, NotARepository, PyvcsError
from pyvcs.git.git_source import has_git_repository, is_git_url
from pyvcs.objects.arguments import FilePath, path_bytes
from pyvcs.objects.progress import Progress
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone as clone_replica


def clone(
    source: FilePath, path: FilePath, *, bare: bool, token: str | None, progress: Progress
) -> Replica:
    """Clone as `Repository.clone` says. Unless the address shows it, git is asked after pyvcs."""
    address = os.fsdecode(path_bytes("source", source))
    if not is_git_url(address):
        try:
            return clone_replica(address, path, bare=bare, token=token, progress=progress)
        except PyvcsError as error:
            is_ours = not isinstance(error, NotARepository) and os.path.isdir(address)
            if is_ours or isinstance(error, ConnectionLost) or not has_git_repository(address):
                raise
    from pyvcs.git.exchange import clone_git

    return clone_git(address, path, bare=bare, progress=progress)
