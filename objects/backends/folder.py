"""Folder: reach the files below a folder, without following a link out of it.

Others may be able to write to a repository or a storage. If they make its `lock` a symlink to your
notes, locking must not empty them; and if a folder leads to your packs, a sync must not send them.

Idea.        Open each folder on the way with O_NOFOLLOW, and name the next one relative to it. So
             it does no harm if a link replaces a name after it was checked.
Invariant.   Only regular files are read or written. Opening a FIFO does not wait.
Cost.        One `lstat` and one `open` for each component of a name.
Not handled. Windows has neither O_NOFOLLOW nor `dir_fd`, so there is only the check before.
Source.      git's CVE-2022-39253, and CVE-2024-32021, which was a race against such a check.
"""

import errno
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
lazy from shutil import rmtree

from pyvcs.errors import HardLinked, UnsafeFile
from pyvcs.objects.backends.files_in_use import retry_if_in_use

_HAS_DIR_FD = os.name != "nt"
_NO_FOLLOW = getattr(os, "O_NOFOLLOW", 0)
_FILE_FLAGS = _NO_FOLLOW | getattr(os, "O_NONBLOCK", 0) | getattr(os, "O_BINARY", 0)
_FOLDER_FLAGS = _NO_FOLLOW | getattr(os, "O_DIRECTORY", 0) | os.O_RDONLY
_NAME_SURROGATE = 0x20000000  # Windows sets it for junctions, but not for files in a cloud.


class Folder:
    """The files below `root`, by relative names such as "objects/ab12.pack", without `..`.

    A method raises UnsafeFile if it would have to follow a symlink, or open a FIFO or a device. It
    can still list, replace and remove these. Other failures raise OSError. Both errors have the
    full path. `root` itself may be a symlink, because you have chosen it.
    """

    is_foreign = False

    def __init__(self, root: str | bytes | os.PathLike[str]) -> None:
        self.root = os.fsdecode(root)
        self._prefix = os.path.join(self.root, "")

    def path(self, name: str) -> str:
        """Return the full path of a name, for messages and for flushing. Don't read or write it."""
        return self._prefix + name

    def open(self, name: str, flags: int = os.O_RDONLY) -> int:
        """Open a regular file, and return its descriptor.

        For a file object, call `open(name, "rb", opener=folder.open)`.
        """
        harmless_flags = (flags | _FILE_FLAGS) & ~os.O_TRUNC
        with self._locate(name) as (last, parent):
            with suppress(FileNotFoundError):
                self._check_kind(name, _lstat(last, parent))
            descriptor = retry_if_in_use(os.open, last, harmless_flags, 0o666, dir_fd=parent)
        try:
            self._check_opened(name, os.fstat(descriptor), flags)
            if flags & os.O_TRUNC:
                os.ftruncate(descriptor, 0)
        except BaseException:
            os.close(descriptor)
            raise
        return descriptor

    def status(self, name: str) -> os.stat_result:
        """Return the status of a regular file or a folder."""
        with self._locate(name) as (last, parent):
            status = _lstat(last, parent)
        self._check_kind(name, status)
        return status

    @contextmanager
    def scan(self, name: str) -> Iterator[Iterator[os.DirEntry[str]]]:
        """Yield the entries of a folder, which are valid during the block. "" is the root."""
        inside = f"{name}/" if name else ""
        with (
            self._locate(inside) as (path, folder),
            os.scandir(path if folder is None else folder) as entries,
        ):
            yield entries

    def make_folder(self, name: str) -> None:
        """Create a folder in one that exists."""
        with self._locate(name) as (last, parent):
            os.mkdir(last, dir_fd=parent)

    def remove_folder(self, name: str) -> None:
        """Remove a folder with all that is in it."""
        with self._locate(name) as (last, parent):
            rmtree(last, dir_fd=parent)

    def replace(self, source: str, target: str) -> None:
        """Rename a file atomically. If `target` is a link, the link itself is replaced."""
        with self._locate(target) as (new, new_parent), self._locate(source) as (old, old_parent):
            retry_if_in_use(os.replace, old, new, src_dir_fd=old_parent, dst_dir_fd=new_parent)

    def remove(self, name: str) -> None:
        """Remove a file, or a link itself."""
        with self._locate(name) as (last, parent):
            retry_if_in_use(os.unlink, last, dir_fd=parent)

    @contextmanager
    def _locate(self, name: str) -> Iterator[tuple[str, int | None]]:
        """Yield `path` and `dir_fd` for a function of `os`. The last component is unchecked."""
        *folders, last = name.split("/")
        parent = None  # Until a folder is open, and always on Windows, we use full paths.
        try:
            parent = self._open_root()
            for depth, word in enumerate(folders, start=1):
                folder = "/".join(folders[:depth])
                path = self.path(folder) if parent is None else word
                above, parent = parent, self._open_folder(folder, path, parent)
                _close(above)
            yield (self.path(name) if parent is None else last), parent
        except OSError as error:
            error.filename = self.path(name)
            raise
        finally:
            _close(parent)

    def _open_root(self) -> int | None:
        """Return a descriptor of the root, or None if its path is good enough."""
        return None

    def _open_folder(self, name: str, path: str, parent: int | None) -> int | None:
        """Check the folder `name`, at `path` in `parent`, and return its descriptor if possible."""
        status = _lstat(path, parent)
        self._check_kind(name, status)
        if not stat.S_ISDIR(status.st_mode):
            raise NotADirectoryError(errno.ENOTDIR, os.strerror(errno.ENOTDIR))
        return os.open(path, _FOLDER_FLAGS, dir_fd=parent) if _HAS_DIR_FD else None

    def _check_kind(self, name: str, status: os.stat_result) -> None:
        """Raise UnsafeFile unless this is the status of a regular file or a folder."""
        if _is_symlink(status):
            raise UnsafeFile(
                f"{self.path(name)} is a symlink, and pyvcs follows no link there",
                hint="if you made the link, replace it with its target; otherwise remove it",
            )
        if not stat.S_ISREG(status.st_mode) and not stat.S_ISDIR(status.st_mode):
            raise UnsafeFile(
                f"{self.path(name)} is a FIFO, a socket or a device, and pyvcs opens none there",
                hint="pyvcs did not make it: remove it",
            )

    def _check_opened(self, name: str, status: os.stat_result, _flags: int, /) -> None:
        """Check a file again once it is open, because someone may just have replaced it."""
        self._check_kind(name, status)
        if stat.S_ISDIR(status.st_mode):
            raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), self.path(name))


class ForeignFolder(Folder):
    """A folder that others may write to. Two things that are fine in your own are refused here.

    Its `root` must be no symlink, because a peer can make its `.pyvcs` one. And a file with a
    second name may be a hard link to one of yours, so it is never written, and only read if
    everyone may read it. `trust_hint` tells the user how to have the folder treated as their own.
    """

    is_foreign = True

    def __init__(self, root: str | bytes | os.PathLike[str], trust_hint: str) -> None:
        super().__init__(root)
        self.trust_hint = trust_hint

    def _open_root(self) -> int | None:
        if _is_symlink(_lstat(self.root, None)):
            raise UnsafeFile(
                f"{self.root} is a symlink, which could lead to another repository of yours",
                hint=self.trust_hint,
            )
        return os.open(self.root, _FOLDER_FLAGS) if _HAS_DIR_FD else None

    def _check_opened(self, name: str, status: os.stat_result, flags: int, /) -> None:
        super()._check_opened(name, status, flags)
        if status.st_nlink <= 1:
            return
        message = f"{self.path(name)} is a hard link, so it could be another file of yours"
        if flags & (os.O_WRONLY | os.O_RDWR):
            raise HardLinked(message, hint=self.trust_hint)
        if not status.st_mode & stat.S_IROTH:
            raise UnsafeFile(message, hint=self.trust_hint)


def _lstat(path: str, parent: int | None) -> os.stat_result:
    return retry_if_in_use(os.lstat, path, dir_fd=parent)


def _is_symlink(status: os.stat_result) -> bool:
    is_junction = getattr(status, "st_reparse_tag", 0) & _NAME_SURROGATE != 0
    return stat.S_ISLNK(status.st_mode) or is_junction


def _close(descriptor: int | None) -> None:
    if descriptor is not None:
        os.close(descriptor)
