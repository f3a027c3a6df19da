"""Open directories of the working tree without following symlinks.

Files are created, replaced and removed relative to their open directory. So nothing outside the
tree changes, even if a symlink replaces a directory at the same time. Systems without `dir_fd`
(Windows) check the directories right before.
"""

from __future__ import annotations

import os
import stat
from contextlib import suppress

from pyvcs.errors import WouldOverwrite
from pyvcs.worktree.path_text import in_quotes

HAS_DIR_FD = {os.open, os.mkdir, os.symlink, os.stat, os.unlink, os.rename} <= os.supports_dir_fd
_ROOT = os.O_RDONLY | getattr(os, "O_DIRECTORY", 0) | getattr(os, "O_CLOEXEC", 0)
DIRECTORY = _ROOT | getattr(os, "O_NOFOLLOW", 0)
"""Flags for opening a directory that must not be a symlink."""

Place = tuple[bytes, "int | None"]
"""A name and its open directory: `path` and `dir_fd` of the functions in `os`."""


def open_folder(root: bytes, folder: bytes, *, create: bool = False) -> int:
    """Open the directory `folder` below `root`, and return its descriptor."""
    here = os.open(root, _ROOT)
    for name in folder.split(b"/") if folder else ():
        try:
            if create:
                with suppress(FileExistsError):
                    os.mkdir(name, dir_fd=here)
            below = os.open(name, DIRECTORY, dir_fd=here)
        finally:
            os.close(here)
        here = below
    return here


class OpenFolders:
    """Opens the directory of each file. The last one stays open."""

    def __init__(self, root: bytes) -> None:
        self._root = root
        self._folder: bytes | None = None
        self._descriptor: int | None = None

    def place(self, path: bytes, *, create: bool = False) -> Place:
        """Return the place of a file. With `create`, create missing directories.

        Raises FileNotFoundError if its directory is missing, and WouldOverwrite if a file or
        symlink is there instead.
        """
        folder, _, name = path.rpartition(b"/")
        try:
            if not HAS_DIR_FD:
                _check_real(self._root, folder, create=create)
                return os.path.join(self._root, path), None
            if folder != self._folder:
                self.close()
                self._descriptor = open_folder(self._root, folder, create=create)
                self._folder = folder
        except NotADirectoryError:
            raise WouldOverwrite(
                f"{in_quotes(path)} can't be written, because {in_quotes(folder)} is not a folder",
                hint="move it away, or commit it first",
            ) from None
        return name, self._descriptor

    def close(self) -> None:
        """Close the open directory."""
        if self._descriptor is not None:
            os.close(self._descriptor)
        self._folder = self._descriptor = None

    def remove_empty(self, folder: bytes) -> None:
        """Remove a directory if it is empty, and then each parent directory that becomes empty.

        As in git, people keep the folder that they are in.
        """
        with suppress(OSError, WouldOverwrite):
            while folder:
                name, directory = self.place(folder)
                if os.path.samestat(os.stat(name, dir_fd=directory), os.stat(os.curdir)):
                    return
                os.rmdir(name, dir_fd=directory)
                folder = folder.rpartition(b"/")[0]


def _check_real(root: bytes, folder: bytes, *, create: bool) -> None:
    """Raise NotADirectoryError if `folder` or one above it is not a real directory."""
    if not folder:
        return
    _check_real(root, folder.rpartition(b"/")[0], create=create)
    path = os.path.join(root, folder)
    if create:
        with suppress(FileExistsError):
            os.mkdir(path)
    if not stat.S_ISDIR(os.lstat(path).st_mode):
        raise NotADirectoryError(path)
