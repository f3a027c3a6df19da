"""Open the repository that a server serves."""

from __future__ import annotations

from pyvcs.replica import Replica
from pyvcs.state.location import is_bucket


def open_replica(place: str) -> Replica:
    """Open the repository in a folder, or at an address in object storage."""
    if not is_bucket(place):
        return Replica.open(place, search=False)
    from pyvcs.sync.bucket_repository import open_bucket

    return open_bucket(place)
