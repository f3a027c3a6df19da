"""Write the files of a commit into the empty working tree of a clone.

Idea.        The working tree is empty, so nothing can be overwritten. Create all directories first.
             Then create the files relative to their open directory, and read their stat while they
             are open. If there are many files, a second process writes half of them.
Invariant.   Never follows symlinks, even if one replaces a new directory in the meantime.
Cost.        Four system calls per file. If the files are stored in the order of their paths, each
             block of a pack is decompressed once. A crash may leave only some of the files.
Not handled. Systems without `dir_fd` (Windows): they use `move_head.apply_checkout`.
"""

from __future__ import annotations

import os
import time
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import islice

from pyvcs.objects.backends.directory import write_all
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import FOLDER, tree_entries
from pyvcs.objects.partial_decode import Row as TreeRow
from pyvcs.objects.progress import Progress
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import differences
from pyvcs.objects.tree import is_too_deep
from pyvcs.state.atomic_write import MAX_SINGLE, flush_files
from pyvcs.state.parallel import in_two_processes
from pyvcs.worktree.files import IMPOSSIBLE, stat_numbers
from pyvcs.worktree.open_folders import DIRECTORY, open_folder
from pyvcs.worktree.repeated_folders import folders_at, repeated_folders
from pyvcs.worktree.stat_cache import UNKNOWN, StatCache, is_whole_second
from pyvcs.worktree.stat_scan import Row, pack

_LINK, _EXECUTABLE = (mode.value.encode() for mode in (Mode.SYMLINK, Mode.EXECUTABLE))
_NEW = os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_CLOEXEC", 0)
_MIN_PARALLEL = 1000
"""From this many files on, a second process is faster."""

_Folder = tuple[bytes, list[TreeRow]]
"""A directory: its path, and the entries of its files."""


def write_new_tree(
    store: ObjectStore,
    root: bytes,
    commit: Oid,
    progress: Progress,
    *,
    may_fork: bool = False,
) -> StatCache:
    """Write the files of a commit to an empty directory, and return their stat cache."""
    cache = StatCache(commit)
    tree = store.commit(commit).tree
    repeated = repeated_folders(store, tree)
    cache.left_out = folders_at(store, tree, repeated)
    filling = _TreeWriter(store, root, repeated, progress)
    folders = filling.make_folders(tree)
    may_fork = may_fork and sum(len(files) for _, files in folders) >= _MIN_PARALLEL
    for rows in in_two_processes(filling.write, folders, may_fork=may_fork):
        for folder, packed in rows.items():
            cache.put_directory(folder, packed)
    for folder, oid in filling.impossible:
        for path, _, file in differences(store, None, Oid(oid), folder + b"/", without=repeated):
            assert file is not None
            cache.put(path, file, None)
    new = (os.path.join(root, path) for path, _ in cache.items())
    flush_files([*islice(filter(os.path.lexists, new), MAX_SINGLE + 1)])  # more flush everything
    # Other programs don't edit files of an unfinished clone, so no stat until now is racy.
    cache.begun = time.time_ns()
    return cache


class _TreeWriter:
    def __init__(
        self,
        store: ObjectStore,
        root: bytes,
        left_out: Collection[bytes],
        progress: Progress,
    ) -> None:
        self._store = store
        self._left_out = left_out
        self._root = root
        self._progress = progress
        self._process = os.getpid()
        self._written = 0
        self._is_begun = False
        self.impossible: list[tuple[bytes, bytes]] = []
        """Directories that the file system doesn't support, and their trees."""

    def make_folders(self, tree: bytes) -> list[_Folder]:
        """Create all directories of a tree. Returns them and the root, in the files' order."""
        root = open_folder(self._root, b"")
        try:
            return list(self._made(tree, b"", root))
        finally:
            os.close(root)

    def _made(self, tree: bytes, path: bytes, here: int) -> Iterator[_Folder]:
        """Yield the open directory at `path`, which ends with a `/`, and create all below it."""
        if is_too_deep(path):
            return
        entries = tree_entries(self._store.record(Oid(tree))[1])
        yield path[:-1], [entry for entry in entries if entry[0] != FOLDER]
        folders = [(name, oid) for letter, name, oid in entries if letter == FOLDER]
        for name, oid in folders:
            if oid in self._left_out:
                continue
            try:
                os.mkdir(name, dir_fd=here)
            except OSError as error:
                if error.errno not in IMPOSSIBLE:
                    raise
                self.impossible.append((path + name, oid))
                continue
            below = os.open(name, DIRECTORY, dir_fd=here)
            try:
                yield from self._made(oid, path + name + b"/", below)
            finally:
                os.close(below)

    def write(self, folders: Iterable[_Folder]) -> dict[bytes, bytes]:
        """Write the files of some directories. Returns their packed rows by directory."""
        is_again, self._is_begun = self._is_begun, True
        found = {}
        for path, files in folders:
            if files:
                here = open_folder(self._root, path)
                try:
                    if is_again:
                        _clear(here, [name for _, name, _ in files])
                    rows = {
                        name: (letter, oid, *self._file(letter, name, oid, here))
                        for letter, name, oid in files
                    }
                finally:
                    os.close(here)
                found[path] = pack(without_racy_stats(rows))
                self._tell(len(files))
        return found

    def _tell(self, written: int) -> None:
        self._written += written
        if os.getpid() == self._process:  # only one process may print
            self._progress("writing files", self._written, None)

    def _file(self, letter: bytes, name: bytes, oid: bytes, here: int) -> tuple[int, int, int, int]:
        """Write a file or symlink. Returns the numbers of its stat, or UNKNOWN."""
        content = self._store.blob_stream(Oid(oid))
        try:
            if letter == _LINK:
                os.symlink(b"".join(content), name, dir_fd=here)
                return stat_numbers(os.stat(name, dir_fd=here, follow_symlinks=False))
            file = os.open(name, _NEW, 0o777 if letter == _EXECUTABLE else 0o666, dir_fd=here)
        except OSError as error:
            if error.errno not in IMPOSSIBLE:
                raise
            return UNKNOWN
        try:
            for piece in content:
                write_all(file, piece)
            return stat_numbers(os.fstat(file))
        finally:
            os.close(file)


def without_racy_stats(rows: dict[bytes, Row]) -> dict[bytes, Row]:
    """Return the rows of new files, without stats if the file system may only store full seconds.

    In this case, an edit within the same second would not change the stat. All files of a directory
    use the same clock, and a more precise clock rarely gives a full second.
    """
    _, _, _, changed, *_ = next(iter(rows.values()))
    if not is_whole_second(changed):
        return rows
    return {name: (letter, oid, *UNKNOWN) for name, (letter, oid, *_) in rows.items()}


def _clear(here: int, names: Sequence[bytes]) -> None:
    """Remove the files that a failed second process left in an open directory."""
    for name in set(names).intersection(map(os.fsencode, os.listdir(here))):
        os.unlink(name, dir_fd=here)
