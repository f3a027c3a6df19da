"""Read the files of the working tree. Paths are bytes, relative, with `/`.

This module only reads, and never follows symlinks. `replace_files` writes.
"""

from __future__ import annotations

import errno
import os
import stat
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial
from io import FileIO
from operator import attrgetter
from typing import NamedTuple

from pyvcs.errors import ChangedWhileRead, PathUnknown
from pyvcs.objects.backends.directory import read_exactly
from pyvcs.objects.backends.files_in_use import patiently
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import is_own_folder
from pyvcs.state.location import FOLDER
from pyvcs.state.trust import REPOSITORY_FOLDERS
from pyvcs.worktree.content import PIECE, Content
from pyvcs.worktree.path_text import in_quotes

IMPOSSIBLE = (errno.ENAMETOOLONG, errno.EINVAL, errno.EILSEQ)
"""Errors for names that the file system doesn't support."""

_UNPORTABLE = b':*?"<>|\\'
"""Characters that Windows and most USB sticks don't allow in names."""

ABSENT = (errno.ENOENT, errno.ENOTDIR, *IMPOSSIBLE)
"""Errors of `lstat` for paths without a file."""


class FileStat(NamedTuple):
    """If the stat of a file is equal, the file is unchanged. Times in ns, size in bytes, inode."""

    modified: int
    changed: int
    size: int
    inode: int


stat_numbers = attrgetter("st_mtime_ns", "st_ctime_ns", "st_size", "st_ino")
"""Returns the numbers of a `FileStat` from the result of `lstat`."""


class WorktreeEntry(NamedTuple):
    """A file or symlink of the working tree."""

    path: bytes
    mode: Mode
    stat: FileStat


class Worktree:
    """The files below one directory. `aside` is a folder for files on their way into it."""

    converts = False
    """Whether files may have other bytes than in commits, see `GitWorktree`."""

    def __init__(self, root: bytes, aside: bytes) -> None:
        self.root = root
        self.aside = aside
        self.refused: dict[bytes, str] = {}
        """Files that the file system doesn't support, with the reason, as far as they were
        checked."""
        self.skipped: dict[bytes, str] = {}
        """New folders that commits skip, although they are not ignored, with the reason."""
        self._prefix = os.path.join(root, b"")

    def status(self, path: bytes) -> os.stat_result | None:
        """Return the result of `lstat`, or None if the path doesn't exist."""
        try:
            return os.lstat(self.absolute(path))
        except OSError as error:
            if error.errno in ABSENT:
                return None
            raise

    def is_repository(self, path: bytes) -> bool:
        """Return whether the directory at `path` is the working tree of another repository."""
        return os.path.lexists(os.path.join(self.root, path, FOLDER, b"format"))

    def is_submodule(self, path: bytes) -> bool:
        """Return whether the directory at `path` is a git submodule, even if it isn't fetched yet.

        The commit has a file there, which names the commit of the submodule.
        """
        if not self.is_folder(path):
            return False
        if self.is_of_git(path):
            return True
        is_empty = not os.listdir(self.absolute(path))
        return is_empty and os.path.lexists(self.absolute(b".gitmodules"))

    def is_of_git(self, path: bytes) -> bool:
        """Return whether the directory at `path` is a git working tree."""
        return os.path.lexists(os.path.join(self._prefix, path, b".git"))

    def look(self, path: bytes) -> WorktreeEntry | None:
        """Return the file or symlink at `path`; None if there is nothing, or a directory."""
        status = self.status(path)
        return None if status is None or not self._is_inside(path) else entry_of_stat(path, status)

    def refusal(self, path: bytes) -> str | None:
        """Return why the file system doesn't support a file at `path`, or None if it does."""
        try:
            os.lstat(self.absolute(path))
        except OSError as error:
            if error.errno in IMPOSSIBLE:
                self.refused[path] = str(error.strerror)
        if path not in self.refused and any(character in path for character in _UNPORTABLE):
            self._try(path)
        return self.refused.get(path)

    def _try(self, path: bytes) -> None:
        """Create directories with these names elsewhere, to find out if they are allowed."""
        aside = os.path.join(self.aside, b"tmp-" + os.urandom(8).hex().encode())
        try:
            os.makedirs(os.path.join(aside, path))
        except OSError as error:
            if error.errno in IMPOSSIBLE:
                self.refused[path] = str(error.strerror)
        finally:
            from shutil import rmtree  # it loads three compression libraries

            rmtree(aside, ignore_errors=True)

    def is_folder(self, path: bytes) -> bool:
        """Return whether `path` is a directory; b"" is the whole tree."""
        return not path or self._is_inside(path + b"/x")

    def is_free(self, path: bytes) -> bool:
        """Return whether `path` doesn't exist."""
        return not os.path.lexists(self.absolute(path))

    def all_files(self, path: bytes) -> list[bytes]:
        """Return every file below the directory `path`, also those that `scan` skips."""
        if not self._is_inside(path + b"/x"):
            return []
        root = self.absolute(path)
        return [
            path + os.path.join(above, name)[len(root) :].replace(os.sep.encode(), b"/")
            for above, folders, names in os.walk(root)
            for name in [*names, *(n for n in folders if os.path.islink(os.path.join(above, n)))]
        ]

    def is_blocked(self, path: bytes, leaving: Collection[bytes]) -> bool:
        """Return whether no file can be written at `path`, even after removing the `leaving` files.

        Either a folder with other files is there, or a file where a folder is needed.
        """
        if any(file not in leaving for file in self.all_files(path)):
            return True
        parts = path.split(b"/")
        above = (b"/".join(parts[:end]) for end in range(1, len(parts)))
        return any(self.look(folder) is not None and folder not in leaving for folder in above)

    def absolute(self, path: bytes) -> bytes:
        """Return the full path."""
        return self._prefix + path

    def raw_stream(self, found: WorktreeEntry) -> Content:
        """Return the bytes of a large file, in pieces. They raise ChangedWhileRead."""
        return Content(found.stat.size, partial(self._pieces, found))

    def _pieces(self, found: WorktreeEntry) -> Iterator[bytes]:
        left = found.stat.size
        with FileIO(self._open(found)) as file:
            while left >= 0 and (piece := file.read(PIECE)):
                left -= len(piece)
                yield piece
        if left:
            raise changed_while_read(found)

    def _open(self, found: WorktreeEntry) -> int:
        try:
            return patiently(os.open, self.absolute(found.path), os.O_RDONLY | _NOFOLLOW)
        except FileNotFoundError:
            raise PathUnknown(
                f"{in_quotes(found.path)} was removed in the meantime", hint="try again"
            ) from None

    def raw_content(self, found: WorktreeEntry) -> bytes:
        """Return the bytes of a file, or the path that a symlink points to.

        Raises ChangedWhileRead if the file has another size now.
        """
        if found.mode is Mode.SYMLINK:
            return os.readlink(self.absolute(found.path))
        descriptor = self._open(found)
        try:
            content = os.read(descriptor, found.stat.size + 1)
            if len(content) < found.stat.size:  # a single call reads at most 2 GiB
                content += read_exactly(descriptor, found.stat.size + 1 - len(content))
        finally:
            os.close(descriptor)
        if len(content) != found.stat.size:
            raise changed_while_read(found)
        return content

    def read(self, path: bytes) -> bytes | None:
        """Return the content of a file, or None if there is no regular file at `path`."""
        found = self.look(path)
        return self.content(found) if found is not None and found.mode.is_file else None

    def read_raw(self, path: bytes) -> bytes | None:
        """As `read`, without a conversion: for files with settings."""
        found = self.look(path)
        return self.raw_content(found) if found is not None and found.mode.is_file else None

    # -- conversions: none, unless the working tree is shared with git -------------------------

    def content(self, found: WorktreeEntry) -> bytes:
        """Return the content of a file or symlink, as a commit would have it."""
        return self.raw_content(found)

    def stream(self, found: WorktreeEntry) -> Content:
        """Return the content of a large file, as a commit would have it."""
        return self.raw_stream(found)

    def expect(self, paths: Iterable[bytes]) -> None:
        """Announce the files that a command may read next."""

    def has_version(self, found: WorktreeEntry, file: File) -> bool:  # noqa: ARG002
        """Return whether a file is known to be this version, whatever its `content` is now."""
        return False

    def check_commit(self, found: WorktreeEntry) -> None:
        """Raise Refused if a file can't be committed, because it needs another conversion."""

    def checked_out(
        self,
        store: ObjectStore,
        files: Mapping[bytes, File | None],  # noqa: ARG002
    ) -> Callable[[bytes, File], Iterable[bytes]]:
        """Return a function that yields the bytes to write for one of the new `files`."""
        return lambda _, file: store.blob_stream(file[1])

    def _is_inside(self, path: bytes) -> bool:
        """Return whether no directory above `path` is a symlink, which may leave the tree."""
        folder = path.rpartition(b"/")[0]
        if not folder:
            return True
        status = self.status(folder)
        return status is not None and stat.S_ISDIR(status.st_mode) and self._is_inside(folder)


def belongs_to_repository(name: bytes) -> bool:
    """Return whether a directory with this name contains the data of a repository."""
    return name in REPOSITORY_FOLDERS or is_own_folder(name)


def join(directory: bytes, name: bytes) -> bytes:
    """Return the path of a name in a directory; b"" is the whole tree."""
    return directory + b"/" + name if directory else name


def is_below(path: bytes, folder: bytes) -> bool:
    """Return whether `path` is `folder` or below it; b"" is the whole tree."""
    return not folder or path == folder or path.startswith(folder + b"/")


def is_selected(path: bytes, paths: Collection[bytes]) -> bool:
    """Return whether `path` is at or below one of `paths`. An empty collection selects all."""
    return not paths or any(is_below(path, each) for each in paths)


def changed_while_read(found: WorktreeEntry) -> ChangedWhileRead:
    """Return the error for a file that another program is writing."""
    return ChangedWhileRead(
        f"the size of {in_quotes(found.path)} changed while reading it",
        hint="try again when the other program is done",
    )


_NOFOLLOW = getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_BINARY", 0)


def entry_of_stat(path: bytes, status: os.stat_result) -> WorktreeEntry | None:
    """Return the file or symlink for a stat; None for a directory or special file."""
    kind = stat.S_IFMT(status.st_mode)
    if kind == stat.S_IFLNK:
        mode = Mode.SYMLINK
    elif kind == stat.S_IFREG:
        mode = Mode.EXECUTABLE if status.st_mode & 0o100 else Mode.FILE
    else:
        return None
    return WorktreeEntry(path, mode, FileStat._make(stat_numbers(status)))
