"""Open a repository in object storage, for programs and servers without a disk of their own.

Idea.        A cache folder has an ordinary repository, which receives what is new in the bucket
             before its refs are read. A change of the refs goes to the bucket first.
Invariant.   When a command ends, the bucket has its changes. So any machine can die, and the cache
             can be deleted at any time.
Cost.        One request to read, three to commit. The first time, the history is downloaded,
             without the contents of large parts: see bucket_cache.py.
"""

from __future__ import annotations

import os
from contextlib import AbstractContextManager, nullcontext, suppress
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any

from pyvcs.errors import Locked, NotARepository, Refused
from pyvcs.objects.backends.directory import DirectoryBackend
from pyvcs.objects.store.pack_list import STORAGE_PREFIX
from pyvcs.refs.ref import Refs
from pyvcs.refs.ref_store import RefStore
from pyvcs.replica import Replica
from pyvcs.state.location import TOKENS_KEY, RepositoryLocation
from pyvcs.state.lock import lock
from pyvcs.sync.bucket_cache import CachedBucket
from pyvcs.sync.bucket_sync import exchange_with_bucket, nothing_there, push_refs
from pyvcs.sync.clone import choose_branch
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transports.bucket import Bucket

_PULL = SyncOptions(push=False, allow_unrelated=True)


def open_bucket(address: str) -> Replica:
    """Open the repository at an address in object storage. Raises NotARepository."""
    try:
        return _open(address, _identity_at(address))
    except NotARepository:  # there may be another one since we asked for its id
        _identity_at.cache_clear()
        return _open(address, _identity_at(address))


def _open(address: str, identity: str) -> Replica:
    folder = cache_folder(identity, address)
    bucket = CachedBucket(address, identity, DirectoryBackend(folder))
    with suppress(NotARepository):  # it is there, or another process creates it right now
        Replica.init(folder, bare=True)
    location = RepositoryLocation.bare(folder)
    replica = Replica(_Backend(folder, bucket), location)
    replica.ref_store = _RefStore(replica, folder, bucket)
    choose_branch(replica, "")
    return replica


@cache
def _identity_at(address: str) -> str:
    """Return the id of the repository at an address. A server opens it again and again."""
    bucket = Bucket(address)
    index = bucket.read()
    if index is None:
        raise nothing_there(bucket)
    return index.id


def cache_folder(identity: str, address: str) -> str:
    """Return the folder for the cache of a repository, in the user's folder for caches.

    A copy of a bucket has the same identity, so each address has a cache of its own.
    """
    home = os.environ.get("XDG_CACHE_HOME") or Path("~/.cache").expanduser()
    place = sha256(os.fsencode(address)).hexdigest()[:16]
    return os.path.join(home, "pyvcs", f"{identity}-{place}")


class _Backend(DirectoryBackend):
    """The cache folder. Large files stay in the bucket, as do the tokens that all servers share."""

    def __init__(self, folder: str, bucket: CachedBucket) -> None:
        super().__init__(folder)
        self._bucket = bucket

    def read(self, key: str) -> bytes | None:
        return self._bucket.settings().read(key) if key == TOKENS_KEY else super().read(key)

    def read_range(self, key: str, start: int, length: int) -> bytes:
        if key.startswith(STORAGE_PREFIX):
            key, start = self._bucket.copy_of(key, start)
        return super().read_range(key, start, length)

    def swap(self, key: str, *, expected: bytes | None, new: bytes) -> bool:
        if key == TOKENS_KEY:
            return self._bucket.settings().swap(key, expected=expected, new=new)
        return super().swap(key, expected=expected, new=new)


class _Cache(Replica):
    """The repository in the cache folder, while somebody else holds its lock."""

    def _lock(self, command: str) -> AbstractContextManager[object]:  # noqa: ARG002
        return nullcontext()


class _RefStore(RefStore):
    """The refs in the cache. They are exchanged with the bucket."""

    def __init__(self, replica: Replica, folder: str, bucket: Bucket) -> None:
        super().__init__(replica.backend)
        self._folder = folder
        self._replica = replica
        self._bucket = bucket
        self._cache = _Cache(replica.backend, replica.location)

    def read(self) -> Refs:
        """Return the refs, with what others did until now."""
        if not self._bucket.is_fresh:
            with suppress(Locked), lock(self._folder, command="sync", timeout=0):
                exchange_with_bucket(self._cache, self._bucket, _PULL)
        return super().read()

    def swap(self, old: Refs, new: Refs, **details: Any) -> Refs:
        """Replace the refs, first in the bucket."""
        if super().read() == old:  # otherwise, the change fails
            push_refs(self._replica, self._bucket, new)
        return super().swap(old, new, **details)

    def state_after(self, number: int) -> Refs:  # noqa: ARG002
        """Raise Refused. An undo is local, so the next read would bring back what it undid."""
        raise Refused(
            "changes in object storage are shared at once, so they can't be undone",
            hint="`pyvcs revert` reverses a commit for everyone",
        )
