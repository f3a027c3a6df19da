"""Implement `Storage` for a directory, such as a USB drive, a network share or a Dropbox folder.

To work on FAT and exFAT, it uses lower-case names, and no links, locks or permissions. Each file is
written under a temporary name, flushed to disk, and then renamed.
"""

import errno
import os
import posixpath
import stat
import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress

from pyvcs.errors import NotFound
from pyvcs.objects.backends.base import check_key
from pyvcs.objects.backends.flush import flush_file, flush_folder
from pyvcs.objects.backends.folder import Folder
from pyvcs.state.trust import peer_folder
from pyvcs.sync.storage.base import FileInfo, check_size, folder_of

DAY = 24 * 3600.0

_TEMPORARY = ".~pyvcs-"  # Dropbox and Nextcloud don't copy such names
_ABSENT = (FileNotFoundError, NotADirectoryError)


class DirectoryStorage:
    """A `Storage` that keeps its files in an existing directory. Use `create` to make a new one.

    The constructor and all methods raise NotFound if the directory is missing, for example because
    its drive was unmounted. After the drive is mounted again, you may need a new instance.
    """

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self.name = os.path.abspath(path)
        self._folder = peer_folder(self.name, os.environ)
        self.delete_delay = DAY
        self._device = _device_of(self.name)
        self._check_present()

    @classmethod
    def create(cls, path: str | os.PathLike[str]) -> DirectoryStorage:
        """Create the directory and its parents if needed, and return a storage for it."""
        os.makedirs(path, exist_ok=True)
        _flush(os.path.dirname(os.path.abspath(path)))
        return cls(path)

    def is_empty(self) -> bool:
        """Return whether the directory is empty, ignoring pyvcs's own temporary files."""
        return all(name.startswith(_TEMPORARY) for name in os.listdir(self.name))

    def get(self, name: str, *, limit: int) -> bytes | None:
        """Return the content of a file, or None if it doesn't exist.

        Raises Corrupt if it is larger than `limit` bytes, and UnsafeFile for a link or a FIFO.
        """
        with (
            self._using(self._folder.path(check_key(name))),
            suppress(*_ABSENT, IsADirectoryError),
            open(name, "rb", opener=self._folder.open) as file,
        ):
            size = os.fstat(file.fileno()).st_size
            check_size(self, name, size=size, limit=limit)
            return file.read(size)
        return None

    def put(self, name: str, content: bytes) -> None:
        """Write a file unless it exists, and flush both the file and its directory to disk."""
        self._put(name, content, overwrite=False)

    def overwrite(self, name: str, content: bytes) -> None:
        """Write or replace a file, and flush both the file and its directory to disk."""
        self._put(name, content, overwrite=True)

    def _put(self, name: str, content: bytes, *, overwrite: bool) -> None:
        path = self._folder.path(check_key(name))
        folder = os.path.dirname(path)
        with self._using(path):
            if not os.path.isdir(folder) and folder_of(name):
                with suppress(FileExistsError):
                    self._folder.make_folder(folder_of(name))
                _flush(self.name)
            _write(self._folder, name, content, overwrite=overwrite)
            _flush(folder)

    def list(self, folder: str) -> dict[str, FileInfo]:
        """Return the regular files in a folder, except those that are still being written."""
        with self._using(os.path.join(self.name, folder)):
            files = self._files(folder)
        prefix = f"{folder}/" if folder else ""
        return {prefix + name: files[name] for name in files if not name.startswith(_TEMPORARY)}

    def delete(self, names: Collection[str]) -> None:
        """Delete the named files, ignoring those that don't exist.

        Temporary files that crashed writers left in the same folders are also deleted, once they
        are more than a day old.
        """
        with self._using(self.name):
            for folder in set(map(folder_of, names)):
                doomed = [check_key(name) for name in names if folder_of(name) == folder]
                for name in [*doomed, *self._abandoned(folder)]:
                    with suppress(*_ABSENT):
                        self._folder.remove(name)
                with suppress(*_ABSENT):
                    _flush(os.path.join(self.name, folder))

    def sweep(self, folder: str) -> None:
        """Delete all of pyvcs's temporary files in `folder`, even those still being written."""
        with self._using(os.path.join(self.name, folder)):
            for name in self._files(folder):
                if name.startswith(_TEMPORARY):
                    with suppress(*_ABSENT):
                        self._folder.remove(posixpath.join(folder, name))

    def _abandoned(self, folder: str) -> Iterator[str]:
        for name, info in self._files(folder).items():
            if name.startswith(_TEMPORARY) and info.modified < time.time() - DAY:
                yield posixpath.join(folder, name)

    def _files(self, folder: str) -> dict[str, FileInfo]:
        files = {}
        with suppress(*_ABSENT), self._folder.scan(folder) as entries:
            for entry in entries:
                with suppress(*_ABSENT):
                    if entry.is_file(follow_symlinks=False):
                        status = entry.stat()
                        files[entry.name] = FileInfo(status.st_size, status.st_mtime)
        return files

    @contextmanager
    def _using(self, path: str) -> Iterator[None]:
        """Raise NotFound if the directory is missing or unmounted before or after a `with` block.

        An OSError from the block is raised again with `path` as its file name.
        """
        self._check_present()
        try:
            yield
        except OSError as error:
            raise OSError(error.errno, error.strerror, path) from None
        finally:
            self._check_present()

    def _check_present(self) -> None:
        # An unmount leaves an empty directory behind, but on another device.
        if self._device is None or _device_of(self.name) != self._device:
            raise NotFound(
                f"the folder {self.name} is not there",
                hint="connect or mount its drive, or check the path",
            )


def _device_of(directory: str) -> int | None:
    """Return the device number (`st_dev`) of a directory, or None if there is no such directory."""
    try:
        status = os.stat(directory)
    except _ABSENT:
        return None
    return status.st_dev if stat.S_ISDIR(status.st_mode) else None


def _write(folder: Folder, name: str, content: bytes, *, overwrite: bool) -> None:
    """Write a file atomically, by writing a temporary file and renaming it."""
    temporary = posixpath.join(folder_of(name), f"{_TEMPORARY}{os.urandom(8).hex()}.tmp")
    try:
        with open(temporary, "xb", opener=folder.open) as file:
            file.write(content)
            file.flush()
            flush_file(file.fileno())
        # If two machines create a storage at once, the first `format` file must win.
        if not overwrite and os.path.isfile(folder.path(name)):
            folder.remove(temporary)
        else:
            folder.replace(temporary, name)
    except BaseException:
        with suppress(OSError):
            folder.remove(temporary)
        raise


def _flush(folder: str) -> None:
    """Flush a directory's entries to disk, if supported. Some network drives don't support it."""
    try:
        flush_folder(folder)
    except OSError as error:
        if error.errno not in (errno.EINVAL, errno.ENOTSUP):
            raise
