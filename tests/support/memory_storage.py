"""A storage in memory. It keeps the same contract as the others: see test_storages.py."""

import time
from collections.abc import Collection

from pyvcs.objects.backends.base import check_key
from pyvcs.sync.storage.base import FileInfo, check_size, folder_of


class MemoryStorage:
    """A storage in a dictionary. `files` has the content and the time of each file."""

    def __init__(self) -> None:
        self.name = "the storage in memory"
        self.delete_delay = 0.0
        self.files: dict[str, tuple[bytes, float]] = {}

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None."""
        found = self.files.get(check_key(name))
        if found is None:
            return None
        check_size(self, name, size=len(found[0]), limit=limit)
        return found[0]

    def put(self, name: str, content: bytes) -> None:
        """Write a file."""
        self.files[check_key(name)] = content, time.time()

    def overwrite(self, name: str, content: bytes) -> None:
        self.delete([name])
        self.put(name, content)

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files in a folder."""
        return {
            name: FileInfo(len(content), modified)
            for name, (content, modified) in self.files.copy().items()
            if folder_of(name) == folder
        }

    def sweep(self, folder: str) -> None:
        """Do nothing, because each write is complete at once."""

    def delete(self, names: Collection[str]) -> None:
        """Remove the files that exist."""
        for name in names:
            self.files.pop(check_key(name), None)
