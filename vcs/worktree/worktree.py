"""Read the files of the working tree. Paths are bytes, relative, with `/`.

This module only reads, and never follows symlinks. `replace_files` writes. It shows every disk
as if it could store all that a commit can: a path exists only as it is spelled, and a mode that the
disk lacks is that of the commit. `disk` finds out what it lacks.
"""

import os
import stat
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import cached_property, partial
from io import BufferedReader, RawIOBase
from operator import attrgetter
from typing import Any, NamedTuple

from pyvcs.errors import ChangedWhileRead, PathUnknown
from pyvcs.objects.backends.directory import read_exactly
from pyvcs.objects.backends.files_in_use import retry_if_in_use
from pyvcs.objects.codec import BlobHash
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import folded, is_own_folder
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import folder_of, is_within, join, path_prefixes
from pyvcs.state.location import FOLDER, is_plain_folder, is_repository
from pyvcs.state.private_folders import is_own_home
from pyvcs.state.trust import REPOSITORY_FOLDERS
from pyvcs.worktree import disk
from pyvcs.worktree.disk import ABSENT, IMPOSSIBLE, Limit, Listings
from pyvcs.worktree.own_files import OwnFiles, read_by_child
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.unread import open_unnoticed

BARE_MARKERS = (b"format", b"HEAD")
"""The names of the files that identify a bare repository or a storage: of pyvcs, and of git."""

PIECE = 64 * 1024
"""Files of this size or more are read in pieces."""


_SEPARATOR = os.sep.encode()
_NOFOLLOW = getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_BINARY", 0)


class FileStat(NamedTuple):
    """If the stat of a file is equal, the file is unchanged. Times in ns, size in bytes, inode."""

    modified: int
    changed: int
    size: int
    inode: int


type Numbers = tuple[int, int, int, int]
"""Those of a `FileStat` as a plain tuple, which `marshal` can write."""

stat_numbers = attrgetter("st_mtime_ns", "st_ctime_ns", "st_size", "st_ino")
"""Returns the numbers of a `FileStat` from the result of `lstat`."""


class WorktreeEntry(NamedTuple):
    """A file or symlink of the working tree."""

    path: bytes
    mode: Mode
    stat: FileStat


class Clash(NamedTuple):
    """Two spellings of a path that the disk can't have at once, such as `docs` and `Docs`."""

    wanted: bytes
    existing: bytes


class Worktree:
    """The files below the directory `root`. The disk is probed in the `repository_folder`.

    `read_filtered_paths` returns the paths that `pyvcs filter` has dropped from their history.
    `was_private` says whether a commit has listed a path as one that only its owner may read.
    """

    def __init__(
        self,
        root: bytes,
        repository_folder: bytes,
        read_filtered_paths: Callable[[], set[bytes]] = set,
        was_private: Callable[[bytes, Oid | None], bool] = lambda _path, _arriving: False,
    ) -> None:
        self.root = root
        self.repository_folder = repository_folder
        self.refused: dict[bytes, str] = {}
        """Files that the file system doesn't support, with the reason, as far as they were
        checked."""
        self.skipped: dict[bytes, SkipReason] = {}
        """New paths that commits skip, although no rule ignores them, with the reason."""
        self._prefix = os.path.join(root, b"")
        self.listings = Listings(partial(disk.system_path, self._prefix))
        self.own_files = OwnFiles()
        self._read_filtered_paths = read_filtered_paths
        self._was_private = was_private
        self.arriving: Oid | None = None
        """The commit whose files are being written. During a pull, no branch has it yet."""
        self.bytes_to_keep = 0
        """Room for small files, which are then read once. It hides edits, so no update sets it."""
        self._kept: dict[WorktreeEntry, bytes] = {}

    def was_filtered(self, path: bytes) -> bool:
        """Return whether a filter has named this path, or a folder above it.

        Patterns don't count: after `filter '*.csv'`, a new CSV file is an ordinary one.
        """
        return any(is_within(path, filtered) for filtered in self._filtered_paths)

    @cached_property
    def _filtered_paths(self) -> set[bytes]:
        return self._read_filtered_paths()

    def ignore_file(self, folder: bytes = b"") -> bytes:
        """Return the file in `folder` that hints suggest for a new ignore rule.

        A `.pyvcsignore`, such as that of a home folder, would override a rule in `.gitignore`.
        """
        own = join(folder, b".pyvcsignore")
        return join(folder, b".gitignore") if self.is_free(own) else own

    def is_private(self, path: bytes) -> bool:
        """Return whether a new file or folder is only for you, as it was where it came from.

        So is each dotfile of your home folder. Other files there may be meant for other accounts.
        """
        return (path.startswith(b".") and self._is_home) or self._was_private(path, self.arriving)

    @cached_property
    def _is_home(self) -> bool:
        return is_own_home(self.root)

    # -- what the disk can store ---------------------------------------------------------------

    @cached_property
    def limits(self) -> Limit:
        """What the disk does differently from a commit."""
        return disk.limits_of(self.repository_folder)

    @property
    def has_modes(self) -> bool:
        """Whether the executable bit of a file counts."""
        return Limit.MODES not in self.limits

    @property
    def has_symlinks(self) -> bool:
        """Whether there are symlinks. If not, each is a file that contains its target."""
        return Limit.SYMLINKS not in self.limits

    def mode_of(self, seen: Mode, committed: Mode | None) -> Mode:
        """Return the mode that a commit would record for a file.

        That is the mode `seen` on disk. If the disk can't store the difference, the file keeps its
        `committed` mode, which is None for a new file.
        """
        committed = committed or Mode.FILE
        if seen is committed or seen is Mode.SYMLINK:
            return seen
        if committed is Mode.SYMLINK and not self.has_symlinks:
            return committed
        fallback = committed if committed.is_file else Mode.FILE
        if seen is fallback or self.has_modes:
            return seen
        return fallback

    def with_mode(self, entry: WorktreeEntry, committed: Mode | None) -> WorktreeEntry:
        """Return a file with the mode that a commit would record; see `mode_of`."""
        if committed is Mode.SYMLINK and not 0 < entry.stat.size <= disk.MAX_TARGET:
            committed = None  # This content can't be the target of a symlink.
        mode = self.mode_of(entry.mode, committed)
        return entry if mode is entry.mode else entry._replace(mode=mode)

    def as_one_of(self, seen: File, *versions: File | None) -> File:
        """Return the first of the `versions` that would look like `seen` on this disk.

        If there is none, the file counts as an edit of the first version.
        """
        seen_mode, seen_oid = seen
        candidates = [version for version in versions if version is not None]
        for mode, oid in candidates:
            if oid == seen_oid and mode is self.mode_of(seen_mode, mode):
                return File(mode, seen_oid)
        committed_mode = file_mode(candidates[0]) if candidates else None
        return File(self.mode_of(seen_mode, committed_mode), seen_oid)

    def spelling(self, path: bytes) -> bytes:
        """Return a path in a form that is equal for all paths that the disk lists alike."""
        if path.isascii() or Limit.COMPOSITION not in self.limits:
            return path
        return disk.composed(path)

    def on_disk(self, path: bytes) -> bytes | None:
        """Return `path` with each existing name spelled as it is on disk.

        If the disk ignores case, and has a folder `Docs`, then `docs/new` is `Docs/new`. Returns
        None if the path would lead to something else, such as a device or the short name of a file.
        """
        if not disk.is_reachable(path):
            return None
        if not path or Limit.SPELLING not in self.limits:
            return path
        names = path.split(b"/")
        spelled = b""
        for depth, name in enumerate(names):
            listed = self.listings.name_for(join(spelled, name))
            if listed is None:
                return join(spelled, b"/".join(names[depth:]))
            if listed == name or self.spelling(listed) == self.spelling(name):
                spelled = join(spelled, name)
            elif folded(listed) == folded(name):
                spelled = join(spelled, self.spelling(listed))
            else:
                return None
        return spelled

    def clash(self, path: bytes) -> Clash | None:
        """Return the topmost folder or file of `path` that exists in another spelling, if any."""
        spelled = self.on_disk(path) or path
        if spelled == path:
            return None
        pairs = zip(path_prefixes(path), path_prefixes(spelled), strict=True)
        return next(Clash(wanted, existing) for wanted, existing in pairs if wanted != existing)

    def forbids(self, path: bytes) -> bool:
        """Return whether the known `limits` rule out a path, and update its entry in `refused`.

        On a disk without limits, return whether an earlier attempt has put the path there.
        """
        if self.limits:
            reasons = (disk.name_refusal(self.limits, name) for name in path.split(b"/"))
            if reason := next(filter(None, reasons), None):
                self.refused[path] = reason
            elif self.on_disk(path) is None:
                self.refused[path] = "the same name as another file here"
            else:
                self.refused.pop(path, None)
        return path in self.refused

    def refusal(self, path: bytes, mode: Mode = Mode.FILE) -> str | None:
        """Return why the disk can't have a file that is missing at `path`, or None if it can.

        Unlike `forbids`, this also tries out the name. The reason is added to `refused`.
        """
        if not self.forbids(path):
            if reason := self._probe_names(path):
                self.refused[path] = reason
            elif mode is Mode.SYMLINK and Limit.LOST_SYMLINKS in self.limits:
                self.refused[path] = "a symlink that was lost in a copy"
        return self.refused.get(path)

    def is_deleted(self, path: bytes, committed: File) -> bool:
        """Return whether a file is missing because you deleted it, and not because of the disk."""
        mode, _ = committed
        return self.refusal(path, mode) is None

    def _probe_names(self, path: bytes) -> str | None:
        """Return why the disk rejects a path, or None if it doesn't."""
        # Ask about each name alone, too, because its folder may be missing.
        for name in {path, *path.split(b"/")}:
            try:
                os.lstat(self.absolute(name))
            except OSError as error:
                if error.errno in IMPOSSIBLE:
                    return str(error.strerror)
        if not self.limits:
            return None
        # APFS refuses characters that it doesn't know yet, but only when a file is created. Windows
        # learns only then that a network disk limits a name in bytes.
        for name in path.split(b"/"):
            with suppress(OSError):
                if not name.isascii() and not disk.allows_name(self.repository_folder, name):
                    return "a name that the disk does not allow"
        return None

    # -- the files -----------------------------------------------------------------------------

    def status(self, path: bytes) -> os.stat_result | None:
        """Return the result of `lstat`, or None if the path doesn't exist in this spelling."""
        is_listed = self.on_disk(path) == path and not self._is_unlisted(path)
        return self.listed_status(path) if is_listed else None

    def _is_unlisted(self, path: bytes) -> bool:
        """Return whether a path is gone. `lstat` may still remember it in another spelling."""
        return bool(path) and Limit.SPELLING in self.limits and not self.listings.name_for(path)

    def listed_status(self, path: bytes) -> os.stat_result | None:
        """Return the result of `lstat`, or None, for a path that is known to be spelled right."""
        try:
            return os.lstat(self.absolute(path))
        except OSError as error:
            if error.errno in ABSENT:
                return None
            raise

    def start_of(self, entry: WorktreeEntry | None, size: int) -> bytes:
        """Return the first bytes of a file, or none if it is missing, unreadable or a symlink."""
        if entry is None or not entry.mode.is_file:
            return b""
        try:
            if entry.stat.size < min(size, self.bytes_to_keep):
                with suppress(ChangedWhileRead):  # A guard must still see how it begins now.
                    return self.content(entry)
            with self.opened(entry, may_change=True) as descriptor:
                return read_exactly(descriptor, size)
        except OSError, PathUnknown:
            return b""

    def is_repository(self, path: bytes) -> bool:
        """Return whether the directory at `path` is the working tree of another repository."""
        folder = os.path.join(self.absolute(path), FOLDER)
        if os.path.lexists(os.path.join(folder, b"format")):
            return True
        return os.path.isdir(folder) and not os.access(folder, os.X_OK)  # that of another account

    def marks_bare_folder(self, path: bytes) -> bool:
        """Return whether the file at `path` makes its subfolder a bare repository, or a storage."""
        folder, _, name = path.rpartition(b"/")
        if not folder or name not in BARE_MARKERS:
            return False
        try:
            absolute = self.absolute(folder)
        except OSError:  # An incoming folder may have a name that Windows refuses.
            return False
        if name == b"HEAD":
            parts = (b"HEAD", b"objects", b"refs")
            return all(os.path.exists(os.path.join(absolute, part)) for part in parts)
        return is_repository(absolute) or is_plain_folder(os.fsdecode(absolute))

    def has_git(self, path: bytes) -> bool:
        """Return whether the directory at `path` is the top of a working tree of git."""
        try:
            return os.path.lexists(os.path.join(self.absolute(path), b".git"))
        except OSError:  # An incoming folder may have a name that Windows refuses, such as `nul`.
            return False

    def is_submodule(self, path: bytes) -> bool:
        """Return whether the directory at `path` is a git submodule, even if it isn't fetched yet.

        The commit has a file there, which names the commit of the submodule.
        """
        if not self.is_folder(path):
            return False
        if self.has_git(path):
            return True
        is_empty = not os.listdir(self.absolute(path))
        return is_empty and os.path.lexists(self.absolute(b".gitmodules"))

    def look(self, path: bytes, committed: Mode | None = None) -> WorktreeEntry | None:
        """Return the file or symlink at `path`; None if there is nothing, or a directory.

        `committed` is its mode in the commit, which counts if the disk can't store modes.
        """
        status = self.status(path)
        if status is None or not self.is_folder(folder_of(path)):
            return None
        entry = entry_of_stat(path, status)
        return None if entry is None else self.with_mode(entry, committed)

    def is_folder(self, path: bytes) -> bool:
        """Return whether `path` is a directory, in this spelling; b"" is the whole tree.

        A directory behind a symlink doesn't count, because it may be outside the tree.
        """
        if not path:
            return True
        if self.on_disk(path) != path:
            return False
        statuses = (self.listed_status(folder) for folder in path_prefixes(path))
        return all(status is not None and stat.S_ISDIR(status.st_mode) for status in statuses)

    def is_free(self, path: bytes) -> bool:
        """Return whether `path` doesn't exist, in any spelling."""
        spelled = self.on_disk(path)
        return spelled is None or self.status(spelled) is None

    def all_files(self, path: bytes) -> list[bytes]:
        """Return every file below the directory `path`, also those that `scan` skips."""
        if not self.is_folder(path):
            return []
        top = self.absolute(path)
        files = []
        for parent, folders, names in os.walk(top):
            # `os.walk` lists a symlink to a folder as a folder, but for us it is a file.
            links = [name for name in folders if os.path.islink(os.path.join(parent, name))]
            for name in names + links:
                relative = os.path.join(parent, name).removeprefix(top)
                files.append(path + self.spelling(relative.replace(_SEPARATOR, b"/")))
        return files

    def is_blocked(self, path: bytes, leaving: Collection[bytes]) -> bool:
        """Return whether no file can be written at `path`, even after removing the `leaving` files.

        Either a folder with other files is there, a file in another spelling, or a file where a
        folder is needed.
        """
        spelled = self.on_disk(path)
        if spelled is None:
            return False
        if any(file not in leaving for file in self.all_files(spelled)):
            return True
        staying = (part for part in path_prefixes(spelled) if part != path and part not in leaving)
        return any(self.look(part) is not None for part in staying)

    def absolute(self, path: bytes) -> bytes:
        """Return the full path. Raises OSError if the system would take it for another one."""
        return disk.system_path(self._prefix, path)

    def failed_path(self, error: OSError) -> bytes | None:
        """Return the path in the working tree that an error names, if it names one."""
        if not isinstance(error.filename, str | bytes):
            return None
        _, _, relative = os.fsencode(error.filename).partition(self.absolute(b""))
        return relative.replace(_SEPARATOR, b"/") or None

    def stream(self, entry: WorktreeEntry) -> Content:
        """Return the bytes of a file, in pieces. They raise ChangedWhileRead."""
        if entry.stat.size < PIECE:
            return Content(entry.stat.size, lambda: [self.content(entry)])
        return Content(entry.stat.size, partial(self._pieces, entry))

    def _pieces(self, entry: WorktreeEntry) -> Iterator[bytes]:
        remaining = entry.stat.size
        with self.opened(entry) as descriptor:
            while remaining >= 0 and (piece := read_exactly(descriptor, PIECE)):
                remaining -= len(piece)
                yield piece
        if remaining:
            raise changed_while_read(entry)

    @contextmanager
    def opened(self, entry: WorktreeEntry, *, may_change: bool = False) -> Iterator[int]:
        """Yield a descriptor with a file's content. Every read of the working tree comes here.

        Raises ChangedWhileRead if the file is written during the block, unless it `may_change`.
        """
        path = self.absolute(entry.path)
        try:
            if self.own_files.has(path, entry.stat.inode):
                before = os.lstat(path)
                with read_by_child(path) as descriptor:
                    yield descriptor
                after = os.lstat(path)
            else:
                descriptor = retry_if_in_use(open_unnoticed, path, os.O_RDONLY | _NOFOLLOW)
                try:
                    if may_change:
                        yield descriptor
                        return
                    before = os.fstat(descriptor)
                    yield descriptor
                    after = os.fstat(descriptor)
                finally:
                    self.own_files.close(descriptor)
        except FileNotFoundError as error:
            if error.filename != path:
                raise
            raise PathUnknown(
                f"{in_quotes(entry.path)} was removed in the meantime", hint="try again"
            ) from None
        if stat_numbers(before) != stat_numbers(after) and not may_change:
            raise changed_while_read(entry)

    def content(self, entry: WorktreeEntry) -> bytes:
        """Return the bytes of a file, or the path that a symlink points to.

        Raises ChangedWhileRead if the file has another size now, or is written meanwhile.
        """
        if entry in self._kept:
            return self._kept[entry]
        if entry.mode is Mode.SYMLINK and os.path.islink(self.absolute(entry.path)):
            return os.readlink(self.absolute(entry.path))
        with self.opened(entry) as descriptor:
            content = os.read(descriptor, entry.stat.size + 1)
            if len(content) < entry.stat.size:  # a single call reads at most 2 GiB
                content += read_exactly(descriptor, entry.stat.size + 1 - len(content))
        if len(content) != entry.stat.size:
            raise changed_while_read(entry)
        if len(content) < min(PIECE, self.bytes_to_keep):
            self._kept[entry] = content
            self.bytes_to_keep -= len(content)
        return content

    def read(self, path: bytes) -> bytes | None:
        """Return the content of a file, or None if there is no regular file at `path`."""
        entry = self.look(path)
        return self.content(entry) if entry is not None and entry.mode.is_file else None


def belongs_to_repository(name: bytes) -> bool:
    """Return whether a directory with this name contains the data of a repository."""
    return name in REPOSITORY_FOLDERS or is_own_folder(name)


def file_mode(file: File | None) -> Mode | None:
    """Return the mode of a file, or None if there is no file."""
    if file is None:
        return None
    mode, _ = file
    return mode


def changed_while_read(entry: WorktreeEntry) -> ChangedWhileRead:
    """Return the error for a file that another program is writing."""
    return ChangedWhileRead(
        f"{in_quotes(entry.path)} changed while reading it",
        hint="try again when the other program is done",
    )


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


class Content(NamedTuple):
    """A size in bytes, and a function that yields these bytes. You can call it again."""

    size: int
    pieces: Callable[[], Iterable[bytes]]

    @classmethod
    def of(cls, content: bytes) -> Content:
        """Return the content for bytes in memory."""
        return cls(len(content), lambda: (content,))

    def oid(self) -> Oid:
        """Return the oid of a blob with this content."""
        digest = BlobHash(self.size)
        for piece in self.pieces():
            digest.update(piece)
        return digest.oid()

    def open(self) -> BufferedReader:
        """Return the content as a stream."""
        return BufferedReader(_Stream(self.pieces()))


class _Stream(RawIOBase):
    def __init__(self, pieces: Iterable[bytes]) -> None:
        self._pieces = filter(None, pieces)
        self._rest = memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any, /) -> int:
        rest = self._rest or memoryview(next(self._pieces, b""))
        size = min(len(buffer), len(rest))
        buffer[:size] = rest[:size]
        self._rest = rest[size:]
        return size
