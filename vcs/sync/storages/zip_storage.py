"""A storage in a zip file, as a bundle is. It is written once, and then only read."""

from __future__ import annotations

import zipfile
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from io import BufferedReader, FileIO
from threading import Lock
from typing import IO

from pyvcs.errors import Corrupt, NotFound, Refused
from pyvcs.objects.backends.base import check_key
from pyvcs.objects.backends.files_in_use import patiently
from pyvcs.sync.storages.storage import FileInfo, check_size, folder_of

_DAMAGE = (zipfile.BadZipFile, EOFError, RuntimeError, ValueError, OverflowError, OSError)
"""What `zipfile` raises for invalid headers. An offset before the start is an OSError."""

_NEW_COPY = "get a new copy"


class ZipStorage:
    """The files of an open zip file. They are not compressed, and have the time 0.

    New files are durable only when the zip file is closed and flushed. None can be deleted.
    """

    def __init__(self, archive: zipfile.ZipFile, name: str) -> None:
        self.name = name
        self.delete_delay = 0.0
        self._archive = archive
        self._files = {info.filename: info for info in archive.infolist()}
        self._lock = Lock()

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None. Raises Corrupt if it is damaged."""
        info = self._files.get(check_key(name))
        if info is None:
            return None
        check_size(self, name, size=info.file_size, limit=limit)
        if info.compress_type != zipfile.ZIP_STORED:  # it could expand without a limit
            raise Corrupt(f"{name} in {self.name} is compressed", hint=_NEW_COPY)
        try:
            with self._lock, self._archive.open(info) as file:
                return file.read(info.file_size)
        except _DAMAGE:
            raise Corrupt(f"{name} in {self.name} is damaged", hint=_NEW_COPY) from None

    def put(self, name: str, content: bytes) -> None:
        """Add a file. Raises Refused if the zip file is open for reading."""
        if self._archive.mode == "r":
            raise self._unchangeable()
        with self._lock:
            if check_key(name) not in self._files:
                self._archive.writestr(zipfile.ZipInfo(name), content)
                self._files[name] = self._archive.getinfo(name)

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the files in a folder."""
        return {
            name: FileInfo(info.file_size, 0.0)
            for name, info in self._files.copy().items()
            if folder_of(name) == folder and not name.endswith("/")
        }

    def delete(self, names: Collection[str]) -> None:
        """Raise Refused if one of the files exists."""
        if any(check_key(name) in self._files for name in names):
            raise self._unchangeable()

    def _unchangeable(self) -> Refused:
        return Refused(f"{self.name} can't be changed", hint="create a new bundle")


@contextmanager
def read_zip(path: str) -> Iterator[ZipStorage]:
    """Open a zip file for reading. Raises NotFound, or Corrupt if it is no complete zip file."""
    try:
        file = BufferedReader(patiently(FileIO, path))
    except (FileNotFoundError, IsADirectoryError):
        raise NotFound(f"there is no bundle at {path}", hint="check the path") from None
    with file:
        try:
            archive = zipfile.ZipFile(file)
        except _DAMAGE:
            raise Corrupt(f"{path} is not a complete bundle", hint=_NEW_COPY) from None
        yield ZipStorage(archive, path)


@contextmanager
def write_zip(file: IO[bytes], name: str = "the bundle") -> Iterator[ZipStorage]:
    """Write a zip file to a stream. It is complete when the block ends."""
    with zipfile.ZipFile(file, "w") as archive:
        yield ZipStorage(archive, name)
