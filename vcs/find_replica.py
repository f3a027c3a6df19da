"""Find the repository that a person or a program means by a path or an address."""

from contextlib import suppress

from pyvcs.arguments import FilePath
from pyvcs.errors import LocationTaken, NotARepository, Usage
from pyvcs.replica import Replica
from pyvcs.state.remote import Bucket, parse_remote
lazy from pyvcs.bucket.bucket_repository import BucketReplica, create_in_bucket


def find_replica(path: FilePath, *, search: bool = True, repair_format: bool = False) -> Replica:
    """Open the repository that contains `path`, or the one at an address in object storage.

    The options are those of `Replica.open`. Raises NotARepository, UnsupportedFormat if a newer
    pyvcs wrote the repository, and Usage for the URL of a server.
    """
    remote = parse_remote(path) if isinstance(path, str) else None
    if isinstance(remote, Bucket):
        replica = open_replica(str(path))
        replica.ref_store.read()  # This pulls what is new.
        return replica
    if isinstance(path, str) and "://" in path:
        raise Usage(
            f"{remote} is on another machine",
            hint="copy it with `pyvcs clone`, then sync",
            python="copy it with `Repository.clone`, then sync",
        )
    return Replica.open(path, search=search, repair_format=repair_format)


def create_replica(path: FilePath, *, branch: str, bare: bool) -> Replica:
    """Create a repository in a folder, or at an address in object storage, where it is always bare.

    Raises LocationTaken if there already is one.
    """
    remote = parse_remote(path) if isinstance(path, str) else None
    if not isinstance(remote, Bucket):
        return Replica.init(path, branch=branch, bare=bare)
    return create_in_bucket(remote, branch=branch)


def open_or_create(path: FilePath, *, branch: str, bare: bool) -> Replica:
    """Open the repository that is exactly at `path`, or create it with `branch` and `bare`.

    Several processes may do this at once. Raises LocationTaken if something else is in the way.
    """
    with suppress(NotARepository):
        return find_replica(path, search=False)
    try:
        return create_replica(path, branch=branch, bare=bare)
    except LocationTaken:
        with suppress(NotARepository):
            return find_replica(path, search=False)  # Another process was faster.
        raise


def open_replica(address: str) -> Replica:
    """Open the repository in a folder, or at an address in object storage."""
    remote = parse_remote(address)
    if not isinstance(remote, Bucket):
        return Replica.open(address, search=False)
    return BucketReplica(remote)
