"""Find the repository that a person or a program means by a path or an address."""

from __future__ import annotations

from pyvcs.errors import Usage
from pyvcs.objects.arguments import FilePath
from pyvcs.replica import Replica
from pyvcs.state.location import is_bucket


def find_replica(path: FilePath, *, search: bool = True, repair_format: bool = False) -> Replica:
    """Open the repository that contains `path`, or the one at an address in object storage.

    The options are those of `Replica.open`. Raises NotARepository, UnsupportedFormat if a newer
    pyvcs wrote the repository, and Usage for the URL of a server.
    """
    if isinstance(path, str) and is_bucket(path):
        from pyvcs.sync.bucket_repository import open_bucket  # slow to import

        return open_bucket(path)
    if isinstance(path, str) and "://" in path:
        raise Usage(
            f"{path} is on another machine",
            hint="copy it with `pyvcs clone`, then sync",
            python="copy it with `Repository.clone`, then sync",
        )
    return Replica.open(path, search=search, repair_format=repair_format)
