"""A backend in a directory: each key is a file.

To survive crashes, new bytes are written to a file `tmp-…`, which has no key, and flushed to disk.
Then the file gets its name by a rename, which file systems do atomically, and the
directory is flushed, too. If a process is killed, its `tmp-…` files stay behind, and `sweep`
removes them.
"""

import math
import os
import stat
from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from io import FileIO
from mmap import ACCESS_READ, mmap
from posixpath import basename, dirname, join
from typing import IO

from pyvcs.errors import NoLocks, ObjectMissing
from pyvcs.objects.backends.base import BackendWriter, View, check_key, is_key
from pyvcs.objects.backends.file_lock import WAIT_SECONDS, locked, try_lock
from pyvcs.objects.backends.files_in_use import CAN_MAP, unless_in_use
from pyvcs.objects.backends.flush import flush_file, flush_folder, flush_paths
from pyvcs.objects.backends.folder import Folder

_ABSENT = (FileNotFoundError, IsADirectoryError, NotADirectoryError)
_NEW_FILE = os.O_RDWR | os.O_CREAT | os.O_EXCL


class DirectoryBackend:
    """Bytes by key in files below `root`. The first write creates it, unless it has vanished.

    Processes and threads may share a directory. `durable=False` never flushes to disk: use it for
    tests, and for data that can be created again. If the system fails (disk full, no permission,
    read-only disk), methods raise OSError, and no key changes. If they meet a link, they raise
    UnsafeFile. For the repository of a peer, pass a `ForeignFolder` as `root`.
    """

    def __init__(self, root: str | os.PathLike[str] | Folder, *, durable: bool = True) -> None:
        self.folder = root if isinstance(root, Folder) else Folder(root)
        self.root = self.folder.root
        self.is_foreign = self.folder.is_foreign
        self.durable = durable
        self._had_root = os.path.isdir(self.root)

    def read(self, key: str) -> bytes | None:
        """Return all bytes under `key`, or None."""
        try:
            with self._open(key) as file:
                return file.readall()
        except _ABSENT:
            return None

    def read_range(self, key: str, start: int, length: int) -> bytes:
        """Return `length` bytes from `start`, fewer at the end."""
        try:
            with self._open(key) as file:
                file.seek(start)
                return read_exactly(file.fileno(), length)
        except _ABSENT:
            raise ObjectMissing(f"the key {key} does not exist") from None

    def view(self, key: str) -> View | None:
        """Return all bytes under `key`, memory-mapped if possible, or None."""
        if not CAN_MAP:
            return self.read(key)
        try:
            with self._open(key) as file:
                if os.fstat(file.fileno()).st_size == 0:
                    return b""  # empty files can't be mapped
                return mmap(file.fileno(), 0, access=ACCESS_READ)
        except _ABSENT:
            return None

    def size(self, key: str) -> int | None:
        """Return how many bytes are under `key`, or None."""
        try:
            status = self.folder.status(check_key(key))
        except _ABSENT:
            return None
        return status.st_size if stat.S_ISREG(status.st_mode) else None

    def keys(self, prefix: str = "") -> Iterator[str]:
        """Yield the keys that begin with `prefix`, sorted."""
        folder = prefix.rpartition("/")[0]
        if folder and not is_key(folder):
            return iter(())
        found = self._keys_below(folder)
        return iter(sorted(key for key in found if key.startswith(prefix)))

    @contextmanager
    def writer(self) -> Iterator[BackendWriter]:
        """Yield a stream to a new file, which is removed at the end unless it was published."""
        stream = _DirectoryWriter(self)
        try:
            yield stream
        finally:
            stream.close()

    def swap(self, key: str, *, expected: bytes | None, new: bytes) -> bool:
        """Replace `expected` by `new`, and return whether `key` had that value.

        If several processes try this at the same time, exactly one succeeds. They lock a file
        `lock-…` next to the key, which is never removed.
        """
        with self._write_lock(key):
            if self.read(key) != expected:
                return False
            stream = _DirectoryWriter(self)
            try:
                stream.write(new)
                stream.replace(key)
            finally:
                stream.close()
            return True

    def extend(self, key: str, data: bytes, *, at: int) -> bool:
        """Append `data` if `key` has `at` bytes now, and return whether it had."""
        with self._write_lock(key):
            has_size = (self.size(key) or 0) == at
            if has_size:
                self.append(key, data, at=at, durable=False)
            return has_size

    def append(self, key: str, *data: bytes, at: int, durable: bool = True) -> None:
        """Cut `key` to its first `at` bytes, and append `data`."""
        path = self._path(key)
        is_new = at == 0 and self.size(key) is None
        if is_new:
            self._make_folder(dirname(key))
        try:
            descriptor = self.folder.open(key, os.O_RDWR | os.O_CREAT if is_new else os.O_RDWR)
        except FileNotFoundError:
            if is_new:
                raise  # The root has vanished.
            raise ValueError(f"{key} does not exist, so nothing can follow at {at}") from None
        with open(descriptor, "r+b", buffering=0) as file:
            size = os.fstat(descriptor).st_size
            if not 0 <= at <= size:
                raise ValueError(f"{key} has {size} bytes, so nothing can follow at {at}")
            file.seek(at)
            try:
                for piece in data:
                    write_all(descriptor, piece)
            except OSError as error:
                raise _with_path(path, error) from None
            end = at + sum(map(len, data))
            if size > end:
                file.truncate(end)
            if durable:
                self.flush(descriptor)
        if is_new and durable:
            self.flush_folder(os.path.dirname(path))

    def delete(self, key: str, *, durable: bool = True) -> None:
        """Remove `key` if it exists."""
        path = self._path(key)
        with suppress(*_ABSENT):
            self.folder.remove(key)
        if durable:
            with suppress(*_ABSENT):
                self.flush_folder(os.path.dirname(path))

    def delete_together(self, folder: str, keys: Collection[str]) -> None:
        """Move the files into a subfolder, which is listed, too, and then rename that away."""
        leaving = join(folder, "leaving")
        self._make_folder(leaving)
        for key in set(self.keys(f"{leaving}/")).difference(keys):  # A crash has left them here.
            self.folder.replace(key, join(folder, basename(key)))
        for key in keys:
            self.folder.replace(check_key(key), join(leaving, basename(key)))
        gone = f"tmp-{os.urandom(8).hex()}"  # If we are killed now, `sweep` removes it.
        self.folder.replace(leaving, gone)
        self.flush_folder(self.folder.path(folder))
        self.folder.remove_folder(gone)

    def sweep(self) -> int:
        """Remove temporary files of killed processes, and return their number.

        Files that a process is still writing are locked, and stay. On a disk without locks, all do.
        """
        removed = 0
        with suppress(*_ABSENT), self.folder.scan("") as entries:
            for entry in list(entries):
                if entry.name.startswith("tmp-"):
                    with suppress(NoLocks, FileNotFoundError), unless_in_use():
                        if _remove_if_abandoned(self.folder, entry):
                            removed += 1
        return removed

    def new_file(self) -> tuple[str, int]:
        """Create an empty file without a key; return its name and its locked descriptor."""
        self._make_folder("")
        while True:
            name = f"tmp-{os.urandom(8).hex()}"
            try:
                descriptor = self.folder.open(name, _NEW_FILE)
            except OSError as error:
                raise _with_path(self.folder.root, error) from None
            try:
                # Until the file is locked, `sweep` may take it for abandoned, and remove it.
                is_ours = try_lock(descriptor) and os.fstat(descriptor).st_nlink > 0
            except NoLocks:
                is_ours = True  # Without locks, `sweep` leaves all files alone.
            if is_ours:
                return name, descriptor
            os.close(descriptor)

    def publish_file(self, file: str, key: str) -> None:
        """Give a flushed file its key. If the key exists, its file may be damaged: replace it."""
        path = self._path(key)
        self._make_folder(dirname(key))
        # Windows can't replace an open file. Keys are named by their content, so that one may stay.
        with unless_in_use() if os.path.exists(path) else nullcontext():
            self.folder.replace(file, key)
        self.flush_folder(os.path.dirname(path))

    def flush(self, descriptor: int) -> None:
        """Flush an open file to disk."""
        if self.durable:
            flush_file(descriptor)

    def flush_folder(self, folder: str | os.PathLike[str]) -> None:
        """Flush the names in a folder to disk."""
        if self.durable:
            flush_folder(folder)

    def flush_all(self) -> None:
        """Flush all files to disk, also those that other programs wrote."""
        for folder, _, names in os.walk(os.fsencode(self.root)):
            paths = (os.path.join(folder, name) for name in names)
            flush_paths([*filter(os.path.getsize, paths), folder])  # lock files are empty

    def _open(self, key: str) -> FileIO:
        return FileIO(self.folder.open(check_key(key)))

    def _path(self, key: str) -> str:
        return self.folder.path(check_key(key))

    def _write_lock(self, key: str) -> AbstractContextManager[int]:
        """Lock a key against other writers. One in a foreign folder may never let go."""
        folder = dirname(check_key(key))
        self._make_folder(folder)
        timeout = WAIT_SECONDS if self.is_foreign else math.inf
        return locked(self.folder, join(folder, f"lock-{basename(key)}"), timeout=timeout)

    def _make_folder(self, name: str) -> None:
        """Create a folder and those above it, unless they exist. "" is the root."""
        if not name:
            if not self._had_root:  # If it has vanished, don't write into a mount point.
                self._make_root(self.root)
        elif not os.path.isdir(self.folder.path(name)):
            self._make_folder(dirname(name))
            with suppress(FileExistsError):
                self.folder.make_folder(name)
            self.flush_folder(self.folder.path(dirname(name)))

    def _make_root(self, path: str) -> None:
        if not os.path.isdir(path):
            above = os.path.dirname(path) or os.curdir
            self._make_root(above)
            with suppress(FileExistsError):
                os.mkdir(path)
            self.flush_folder(above)

    def _keys_below(self, folder: str) -> Iterator[str]:
        try:
            with self.folder.scan(folder) as entries:
                found = {entry.name: entry.is_dir(follow_symlinks=False) for entry in entries}
        except _ABSENT:
            return
        prefix = join(folder, "")
        for name, is_folder in found.items():
            key = prefix + name
            if not is_key(key):
                continue
            if is_folder:
                yield from self._keys_below(key)
            else:
                yield key


class _DirectoryWriter:
    """A stream to a file `tmp-…` of a DirectoryBackend.

    Its errors name the folder. With the random name, each retry would look like a new problem.
    """

    def __init__(self, backend: DirectoryBackend) -> None:
        self._backend = backend
        self._name, descriptor = backend.new_file()
        self._path = backend.folder.root
        self._file = open(descriptor, "r+b", buffering=1 << 16)  # noqa: SIM115 - closed by `close`

    def write(self, data: bytes | memoryview) -> int:
        try:
            return self._file.write(data)
        except OSError as error:
            raise _with_path(self._path, error) from None

    def read_back(self, start: int, length: int) -> bytes:
        self._file.seek(start)
        content = self._file.read(length)
        self._file.seek(0, os.SEEK_END)
        return content

    def publish(self, key: str) -> None:
        check_key(key)
        self._finish()
        self._backend.publish_file(self._name, key)

    def replace(self, key: str) -> None:
        """Flush the stream, and replace a file by it atomically."""
        self._finish()
        self._backend.folder.replace(self._name, key)
        self._backend.flush_folder(self._backend.folder.path(dirname(key)))

    def close(self) -> None:
        """Close the file, and remove it if it wasn't published."""
        with suppress(OSError):  # errors while writing don't matter any more
            self._file.close()
        with suppress(FileNotFoundError), unless_in_use():
            self._backend.folder.remove(self._name)

    def _finish(self) -> None:
        try:
            self._file.flush()
            self._backend.flush(self._file.fileno())
        except OSError as error:
            raise _with_path(self._path, error) from None
        _close_for_windows(self._file)


def _with_path(path: str, error: OSError) -> OSError:
    """Add the path to an error, because errors of open files don't contain it."""
    error.filename = path
    return error


def _remove_if_abandoned(folder: Folder, entry: os.DirEntry[str]) -> bool:
    """Remove a file unless a process is writing it; return whether it was removed.

    Checkouts leave symlinks and directories, too. They hold the same lock as `gc`.
    """
    name = entry.name
    if entry.is_dir(follow_symlinks=False):
        folder.remove_folder(name)
        return True
    if not entry.is_file(follow_symlinks=False):
        folder.remove(name)
        return True
    with FileIO(folder.open(name)) as file:
        if try_lock(file.fileno()):
            _close_for_windows(file)
            folder.remove(name)
            return True
    return False


def _close_for_windows(file: IO[bytes]) -> None:
    """Close a file that is about to be renamed or removed. Other systems can keep its lock."""
    if os.name == "nt":
        file.close()


def read_exactly(descriptor: int, length: int) -> bytes:
    """Read `length` bytes, or fewer at the end. A single `read` may return less."""
    parts = []
    while length and (part := os.read(descriptor, length)):
        parts.append(part)
        length -= len(part)
    return b"".join(parts)


def write_all(descriptor: int, data: bytes) -> None:
    """Write all of `data`. A single `write` may write less."""
    written = os.write(descriptor, data)
    while written < len(data):
        written += os.write(descriptor, memoryview(data)[written:])
