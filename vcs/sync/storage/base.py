"""The interface of a storage: files that never change, at a location where no program runs.

A name is `FILE` or `FOLDER/FILE`, and is valid as a key of a backend: see `is_key`. Any other name
raises ValueError. A storage has no locks and no conditional writes. Any number of machines may use
it at once, and threads may share one object.

Anyone who can write to the storage can put anything there. So callers check what they get, and
ignore names that they don't know.

Source.      The `Backend` of restic, without ranges and locks.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Protocol

from pyvcs.errors import Corrupt


@dataclass(frozen=True, slots=True)
class FileInfo:
    """The `size` of a file in bytes, and when it was `modified`, in seconds since 1970 UTC.

    The time comes from the clock of the storage, and may be rounded to two seconds.
    """

    size: int
    modified: float


class Storage(Protocol):
    """Files by name.

    If the storage fails, is full or is gone, methods raise a PyvcsError or an OSError. They never
    report such a failure as a missing file. They retry where that helps, so callers don't. Every
    call may be repeated.
    """

    name: str
    """The address, for messages. It contains no secret."""

    delete_delay: float
    """How many seconds a file must outlive the writing of its replacement.

    It is 0, unless another tool copies the files: that may copy a deletion first.
    """

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None if it doesn't exist.

        Raises Corrupt if the file has more than `limit` bytes, without reading more than that.
        """

    def put(self, name: str, content: bytes) -> None:
        """Write a file. If it exists, `content` must be what was put there before.

        When the call returns, the file is durable, and `get` and `list` see it. After an error or
        a crash, the file is either absent or complete; it may even appear later.
        """

    def overwrite(self, name: str, content: bytes) -> None:
        """Write a file as `put` does, but replace an existing one, in one step."""

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files that are directly in a folder, by full name. "" is the top folder.

        A folder that doesn't exist is empty. A listing is not a snapshot: it has every file that
        existed during the whole call, and perhaps those that came or went meanwhile.
        """

    def delete(self, names: Collection[str]) -> None:
        """Remove the files that exist, in any order.

        After an error or a crash, any of them may be left.
        """

    def sweep(self, folder: str) -> None:
        """Remove the unfinished files in a folder, which `list` hides. Their writers then fail."""


def folder_of(name: str) -> str:
    """Return the folder of a file, or "" for the top folder."""
    return name.rpartition("/")[0]


def check_size(storage: Storage, name: str, *, size: int, limit: int) -> None:
    """Raise Corrupt if a file is larger than its reader allows."""
    if size > limit:
        raise Corrupt(
            f"{name} in {storage.name} has more than {limit} bytes",
            hint="pyvcs did not write this file: remove it",
        )
