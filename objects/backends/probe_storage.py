"""Probe whether object storage keeps its promises before anyone trusts it with commits.

Idea.        Many services call themselves compatible with S3, but ignore conditions or check them
             only most of the time. Then two writers overwrite each other, and commits are lost.
             So try it: on new keys, through all endpoints, with several writers at once.
Result.      Whether the service wants the version of an object in quotes, as HTTP says.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from threading import Barrier
from typing import TYPE_CHECKING

import obstore
from obstore.exceptions import AlreadyExistsError, PreconditionError

from pyvcs.errors import Refused
from pyvcs.objects.backends.object_storage import ObjectStorage, condition
from pyvcs.objects.backends.object_storage_errors import clear_errors

if TYPE_CHECKING:
    from obstore import PutMode
    from obstore.store import ObjectStore as Storage

RACERS = 8
ROUNDS = 3


def probe_storage(storages: Sequence[Storage], name: str) -> bool:
    """Check conditional writes; return whether versions must be quoted.

    `storages` are connections to the same prefix, through all endpoints. Raises Refused if a
    condition is ignored. The probe removes the keys that it writes.
    """
    folder = f"probe/{os.urandom(8).hex()}"
    keys = [f"{folder}/{number}" for number in range(2 * ROUNDS + 1)]
    with clear_errors(name):
        try:
            quoted = _check_alone(storages[0], keys[0], name)
            for key in keys[1 : ROUNDS + 1]:
                _race(storages, key, ["create"] * RACERS, f"{name} lets two writers create one key")
            for key in keys[ROUNDS + 1 :]:
                obstore.put(storages[0], key, b"before")
                mode = condition(obstore.head(storages[0], key), quoted=quoted)
                _race(storages, key, [mode] * RACERS, f"{name} lets two writers replace a value")
        finally:
            ObjectStorage(storages[0], name=name).delete(keys)
    return quoted


def _check_alone(storage: Storage, key: str, name: str) -> bool:
    """Check conditions with one writer; return whether versions must be quoted."""
    if not _wrote(storage, key, b"first", "create"):
        raise _refused(f"{name} can't create a new key")
    if _wrote(storage, key, b"again", "create"):
        raise _refused(f"{name} overwrites a key that should only be created")
    stale = obstore.head(storage, key)
    obstore.put(storage, key, b"second")
    fresh = obstore.head(storage, key)
    for quoted in (True, False):
        if _wrote(storage, key, b"lost", condition(stale, quoted=quoted)):
            raise _refused(f"{name} overwrites a value that has changed")
    for quoted in (True, False):
        if _wrote(storage, key, b"third", condition(fresh, quoted=quoted)):
            return quoted
    raise _refused(f"{name} can't replace a value on condition")


def _race(storages: Sequence[Storage], key: str, modes: Sequence[PutMode], wrong: str) -> None:
    """Write one key from several threads at once. Raises Refused unless exactly one succeeds."""
    from concurrent.futures import ThreadPoolExecutor

    start = Barrier(len(modes))

    def write(number: int) -> bool:
        start.wait()
        content = str(number).encode()
        return _wrote(storages[number % len(storages)], key, content, modes[number])

    with ThreadPoolExecutor(len(modes)) as pool:
        won = list(pool.map(write, range(len(modes))))
    winners = [b"%d" % number for number, has_won in enumerate(won) if has_won]
    if winners != [bytes(obstore.get(storages[0], key).bytes())]:
        raise _refused(f"{wrong} at the same time")


def _wrote(storage: Storage, key: str, content: bytes, mode: PutMode) -> bool:
    try:
        obstore.put(storage, key, content, mode=mode)
    except (AlreadyExistsError, PreconditionError):
        return False
    return True


def _refused(why: str) -> Refused:
    return Refused(
        f"{why}, so commits could be lost",
        hint="use storage with conditional writes, such as AWS S3, Cloudflare R2 or Ceph",
    )
