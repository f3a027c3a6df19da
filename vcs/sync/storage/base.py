"""Define `Storage`, the file interface that folder remotes and bucket remotes have in common.

A file name has the form `FILE` or `FOLDER/FILE`, and must satisfy `is_key`. Any other name raises
ValueError. A storage has no locks and no conditional writes. Any number of machines may use it at
once, and threads may share one `Storage` object.

Anyone with write access can put arbitrary files there, so callers must validate what they read, and
ignore file names that they don't recognize.

Source.      The `Backend` of restic, without ranges and locks.
"""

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
    """The interface for reading, writing, listing and deleting files in a folder or a bucket.

    If the storage fails, is full or is unreachable, methods raise a PyvcsError or an OSError. They
    never report such a failure as a missing file. Implementations retry temporary failures, so
    callers don't need to. Every call is safe to repeat.
    """

    name: str
    """The path or URL to show in messages. It contains no credentials."""

    delete_delay: float
    """How many seconds to wait after writing a file before deleting the files that it replaces.

    A tool such as Dropbox may deliver a deletion before the new file. It is 0 where no such tool
    is involved, as in a bucket.
    """

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None if it doesn't exist.

        Raises Corrupt if the file has more than `limit` bytes, without reading more than that.
        """

    def put(self, name: str, content: bytes) -> None:
        """Write a new file. Writing an existing file again is only allowed with the same content.

        When the call returns, the file is durable, and `get` and `list` see it. After an error or
        a crash, the file is either absent or complete; it may even appear later.
        """

    def overwrite(self, name: str, content: bytes) -> None:
        """Write a file as `put` does, but atomically replace any existing file of that name."""

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files directly in `folder`, keyed by `FOLDER/FILE`. Pass "" for the root.

        A missing folder is treated as empty. Files that are created or deleted during the call may
        or may not be listed. All other files are always listed.
        """

    def delete(self, names: Collection[str]) -> None:
        """Delete the named files, in any order, ignoring those that don't exist.

        After an error or a crash, any of them may be left.
        """

    def sweep(self, folder: str) -> None:
        """Delete the temporary files of unfinished writes in `folder`, which `list` doesn't show.

        A write that is still in progress will fail as a result.
        """


def folder_of(name: str) -> str:
    """Return the folder of a file, or "" for the top folder."""
    return name.rpartition("/")[0]


def check_size(storage: Storage, name: str, *, size: int, limit: int) -> None:
    """Raise Corrupt if the `size` of the file `name` exceeds `limit`. Both are in bytes."""
    if size > limit:
        raise Corrupt(
            f"{name} in {storage.name} has more than {limit} bytes",
            hint="pyvcs did not write this file: remove it",
        )
