"""The system calls that replace, move and remove files. Only updates and rollbacks use them.

Files are created, replaced and removed relative to their open directory. So nothing outside the
tree changes, even if a symlink replaces a directory at the same time. Systems without `dir_fd`
(Windows) check the directories right before.
"""

import os
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from functools import partial
from stat import S_IROTH, S_ISDIR
from typing import NamedTuple, Self

from pyvcs.errors import ChangedWhileRead, WouldOverwrite
from pyvcs.objects.backends.directory import write_all
from pyvcs.objects.backends.files_in_use import retry_if_in_use
from pyvcs.objects.backends.flush import flush_paths
from pyvcs.objects.kind import Mode
from pyvcs.objects.progress import Progress, quiet
from pyvcs.objects.store.damage import reading_file
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import File
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import base_name, folder_of, path_prefixes
from pyvcs.state.permissions import EVERYONE, EXECUTE, OWNER_ONLY, Permissions, copy_permissions
from pyvcs.worktree.disk import IMPOSSIBLE, temporary_path
from pyvcs.worktree.private_files import private_among
from pyvcs.worktree.unread import mark_unread
from pyvcs.worktree.update.permissions import NewPermissions
from pyvcs.worktree.update.temporary_files import TemporaryNames, remove_temporary_files
from pyvcs.worktree.update.updated_files import UpdatedFiles
from pyvcs.worktree.worktree import FileStat, Worktree, WorktreeEntry, entry_of_stat

HAS_DIR_FD = {os.open, os.mkdir, os.symlink, os.stat, os.unlink, os.rename} <= os.supports_dir_fd
_ROOT = os.O_RDONLY | getattr(os, "O_DIRECTORY", 0) | getattr(os, "O_CLOEXEC", 0)
_DIRECTORY = _ROOT | getattr(os, "O_NOFOLLOW", 0)
"""Flags for opening a directory that must not be a symlink."""

Location = tuple[bytes, "int | None"]
"""A name and its open directory: `path` and `dir_fd` of the functions in `os`."""


class Replacement(NamedTuple):
    """A file to create, replace or remove. If `before` equals `after`, it stays as it is."""

    path: bytes
    found: WorktreeEntry | None
    """What was at the path during planning. It is replaced only if it still has this stat."""
    before: File | None
    """The version of that file."""
    after: File | None
    """The version to write, or None to remove the file."""

    @classmethod
    def creating(cls, path: bytes, file: File | None) -> Replacement:
        """Return the replacement for a path that has no file yet."""
        return cls(path, None, None, file)

    @property
    def is_creation(self) -> bool:
        """Whether a file is written where there was none."""
        return self.found is None and self.after is not None


def updated_files(store: ObjectStore, replacements: Iterable[Replacement]) -> UpdatedFiles:
    """Return what some replacements do to the files."""
    changed = {path: (found and old, new) for path, found, old, new in replacements if old != new}
    return UpdatedFiles(store, changed)


def rename_paths(worktree: Worktree, moves: Sequence[tuple[bytes, bytes]]) -> None:
    """Move files or directories to free paths, and remove directories that become empty.

    A path is also free if only its spelling changes. If a move fails, the earlier ones are moved
    back, because the journal doesn't know the ignored files in a directory.
    """
    with closing(OpenFolders(worktree, NewPermissions(worktree).of_folder)) as folders:
        # Create all folders first, so that no file has moved if one of them can't be created.
        for _, target in moves:
            _respell_folders(worktree, target)
            folders.locate(target, create=True)
    with ExitStack() as moves_back:
        for source, target in moves:
            _rename_path(worktree, source, target)
            moves_back.callback(_rename_path, worktree, target, source)
        moves_back.pop_all()
    with closing(OpenFolders(worktree)) as folders:
        for source, _ in moves:
            folders.remove_empty(folder_of(source))
    worktree.listings.forget()


def _rename_path(worktree: Worktree, source: bytes, target: bytes) -> None:
    """Move one file or directory into a folder that exists."""
    source = worktree.on_disk(source) or source
    if source == worktree.on_disk(target):
        _respell(worktree, source, target)
        return
    with closing(OpenFolders(worktree)) as sources, closing(OpenFolders(worktree)) as targets:
        old, old_folder = sources.locate(source)
        new, new_folder = targets.locate(target)
        if not worktree.is_free(target):
            raise WouldOverwrite(f"{in_quotes(target)} already exists")
        try:
            retry_if_in_use(os.rename, old, new, src_dir_fd=old_folder, dst_dir_fd=new_folder)
        except OSError as error:
            error.filename = worktree.absolute(source)
            error.filename2 = worktree.absolute(target)
            raise
    worktree.listings.forget()


def _respell_folders(worktree: Worktree, path: bytes) -> None:
    """Give the folders above `path` its spelling, if the disk has them in another one."""
    folder = folder_of(path)
    if worktree.clash(folder) is None:
        return
    for wanted in path_prefixes(folder):
        existing = worktree.on_disk(wanted)
        if existing and worktree.is_folder(existing):
            _respell(worktree, existing, wanted)


def _respell(worktree: Worktree, existing: bytes, wanted: bytes) -> None:
    """Change the spelling of the last name of a path."""
    if existing == wanted:
        return
    with closing(OpenFolders(worktree)) as folders:
        old, directory = folders.locate(existing)
        new, _ = folders.locate(wanted)
        rename = partial(os.rename, src_dir_fd=directory, dst_dir_fd=directory)
        retry_if_in_use(rename, old, new)
        worktree.listings.forget()
        if worktree.on_disk(wanted) == existing:  # Linux does nothing if both are the same inode
            between = temporary_path(os.path.dirname(old))
            retry_if_in_use(rename, old, between)
            retry_if_in_use(rename, between, new)
            worktree.listings.forget()


def close_paths(worktree: Worktree, paths: Collection[bytes]) -> None:
    """Make files and folders only for their owner, as far as we may. No symlink is followed.

    What you have closed yourself stays as it is, since you may have left its group in on purpose.
    """
    if not HAS_DIR_FD:  # Windows has no such permissions.
        return
    with closing(OpenFolders(worktree)) as folders:
        for path in sorted(set(paths).difference(private_among(worktree, paths))):
            with suppress(OSError, WouldOverwrite):
                name, directory = folders.locate(path)
                status = os.stat(name, dir_fd=directory, follow_symlinks=False)
                if worktree.own_files.has(worktree.absolute(path), status.st_ino):
                    os.chmod(name, status.st_mode & OWNER_ONLY, dir_fd=directory)
                    continue
                flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
                descriptor = os.open(name, flags, dir_fd=directory)
                try:
                    os.fchmod(descriptor, os.fstat(descriptor).st_mode & OWNER_ONLY)
                finally:
                    os.close(descriptor)


def same_name(path: bytes, existing: bytes) -> WouldOverwrite:
    """Return the error for a path that the disk confuses with an existing one."""
    return WouldOverwrite(
        f"{in_quotes(path)} and {in_quotes(existing)} are the same name on this disk",
        hint=f"rename {in_quotes(existing)} or move it away, and try again",
    )


class FileWriter:
    """Replaces files in two phases: `stage` writes them aside, and `put_all` moves them in.

    A file that only gets a new name is renamed instead, so that it keeps its date.
    Use it in a `with` block, whose end removes the temporary files that are left. `NewPermissions`
    decides who may read what it creates, with the help of those that a journal has `recorded`.
    """

    def __init__(
        self,
        store: ObjectStore,
        worktree: Worktree,
        recorded: Mapping[bytes, Permissions] | None = None,
    ) -> None:
        self.untouched: set[bytes] = set()
        """The paths that were given to `stage`, and that this writer has not tried to change."""
        self.stats: dict[bytes, FileStat] = {}
        """The stat that each new file had before it got its name."""
        self.permissions = NewPermissions(worktree, recorded)
        self._store = store
        self._worktree = worktree
        self._folders = OpenFolders(worktree, self.permissions.of_folder)
        self._temporary_folders = OpenFolders(worktree)
        self._names = TemporaryNames(store.backend, worktree)
        self._staging_folders = {b"": b""}  # where the files of each folder are written first
        self._staged: dict[bytes, bytes] = {}  # the temporary file for each path
        self._sources: dict[bytes, Replacement] = {}  # the removal of each file that moves
        self._moved: set[bytes] = set()  # both paths of those that have been renamed
        self._inodes: set[int] = set()  # of the old files that we have begun to change

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._folders.close()
        self._temporary_folders.close()
        self._worktree.listings.forget()
        remove_temporary_files(self._store.backend, self._worktree)

    def stage(
        self,
        replacements: Collection[Replacement],
        update: UpdatedFiles,
        progress: Progress = quiet,
    ) -> None:
        """Write each new file beside its path, and flush it to disk."""
        by_path = {file.path: file for file in replacements}
        self.untouched = set(by_path)
        self.permissions.follow_renames(self._store, update)
        self._sources = {new: by_path[old] for new, old in update.moved.items()}
        self._names.reserve_beside(
            file.path for file in replacements if file.after not in (None, file.before)
        )
        self._stage_all([file for file in replacements if not self._can_move(file)], progress)

    def temporary_files(self, files: Iterable[Replacement]) -> dict[tuple[bytes, str], bytes]:
        """Return the absolute paths of the files that `stage` has written, by path and hex id."""
        return {
            (path, str(after.oid)): self._worktree.absolute(self._staged[path])
            for path, _, _, after in files
            if after and path in self._staged
        }

    def _can_move(self, file: Replacement) -> bool:
        """Return whether an old file can be renamed to this one before any other has changed."""
        source, worktree = self._sources.get(file.path), self._worktree
        if source is None or not self.permissions.are_kept(source.path, file.path):
            return False
        is_taken = worktree.clash(file.path) or worktree.is_blocked(file.path, leaving=())
        return worktree.is_free(file.path) and not (is_taken or worktree.forbids(file.path))

    def _stage_all(self, files: Sequence[Replacement], progress: Progress = quiet) -> None:
        staged = []
        for number, (path, _, before, after) in enumerate(files):
            progress("writing files", number, len(files))
            if after is not None and after != before:
                with reading_file(path):
                    self._stage_file(path, after.mode, self._store.blob_stream(after.oid))
                staged.append(self._worktree.absolute(self._staged[path]))
        mark_unread(staged)
        try:
            flush_paths(staged)
        except FileNotFoundError, NotADirectoryError:  # Somebody has moved a folder meanwhile.
            for path, temporary in self._staged.items():
                with self._errors_about(path):
                    if self._worktree.look(temporary) is None:
                        self._folders.locate(path)  # It says so if something else is there now.
                        raise _edited(path) from None
            raise

    def rewrite(self, entry: WorktreeEntry, content: Iterable[bytes]) -> None:
        """Replace one file in a single step, with content that is not in the store."""
        self._names.reserve_beside([entry.path])
        self._stage_file(entry.path, entry.mode, content)
        staged = self._staged[entry.path]
        flush_paths([self._worktree.absolute(staged)])
        _replace(self._temporary_folders.locate(staged), self._folders.locate(entry.path))

    def _stage_file(self, path: bytes, mode: Mode, content: Iterable[bytes]) -> None:
        is_link = mode is Mode.SYMLINK and self._worktree.has_symlinks
        target = b"".join(content) if is_link else None
        with self._errors_about(path):
            staged = self._staged[path] = self._names.next_in(self._staging_folder(folder_of(path)))
            name, directory = self._temporary_folders.locate(staged)
            if target is not None:
                os.symlink(target, name, dir_fd=directory)
                return
            permissions = self.permissions.of_file(path)
            descriptor = _create_file((name, directory), mode, is_open=permissions is None)
            if permissions is not None:
                absolute, is_executable = self._worktree.absolute(staged), mode is Mode.EXECUTABLE
                copy_permissions(
                    permissions, absolute, descriptor, is_executable=is_executable, name=path
                )
        try:
            for piece in content:
                with self._errors_about(path):
                    write_all(descriptor, piece)
        finally:
            os.close(descriptor)
        with suppress(OSError):  # Some shares let only their owner set a date.
            if (source := self._sources.get(path)) and source.found:
                os.utime(name, ns=(time.time_ns(), source.found.stat.modified), dir_fd=directory)
            elif stat := _stat_of(path, name, directory):
                self.stats[path] = stat

    def _staging_folder(self, folder: bytes) -> bytes:
        """Return where to create a file, so that it gets what its `folder` gives to new files.

        If that doesn't exist yet, it will hand down the same as its parent. But if it will have
        permissions of its own, a temporary folder stands in for it, to keep others out meanwhile.
        """
        if folder not in self._staging_folders:
            staging = folder
            if not self._worktree.is_folder(folder):
                staging = self._staging_folder(folder_of(folder))
                if permissions := self.permissions.of_folder(folder):
                    staging = self._names.next_in(staging)
                    location = self._temporary_folders.locate(staging)
                    create_folder(location, self._worktree.absolute(staging), permissions)
            self._staging_folders[folder] = staging
        return self._staging_folders[folder]

    @contextmanager
    def _errors_about(self, path: bytes) -> Iterator[None]:
        """Name a path in the errors of its temporary file."""
        try:
            yield
        except FileNotFoundError:
            raise _edited(path) from None
        except OSError as error:
            error.filename = self._worktree.absolute(path)
            raise

    def put_all(self, replacements: Sequence[Replacement]) -> None:
        """Rename and remove files, put the staged ones in place, and flush the changed folders.

        Removals come before writes, because a file may replace a folder. Raises ChangedWhileRead if
        a file has changed since it was planned, and WouldOverwrite if something else has its path.
        """
        removals = [file for file in replacements if file.after is None]
        writes = [file for file in replacements if file.after is not None]
        unstaged = self._sources.keys() - self._staged.keys()
        moves = [file for file in writes if file.path in unstaged]
        self._stage_all([file for file in moves if not self._move(file.path)])
        self._temporary_folders.close()  # It may have a folder open that is about to be removed.
        changed_folders = self._remove_files(removals, writes)
        for file in writes:
            if file.is_creation and self._worktree.forbids(file.path):
                continue
            self._put(file)
            changed_folders.add(folder_of(file.path))
        flush_paths({self._existing_folder(folder) for folder in changed_folders})

    def _move(self, path: bytes) -> bool:
        """Rename an old file to `path`. Return False if it must be copied, as to another disk."""
        source = self._sources[path]
        try:
            old = self._temporary_folders.locate(source.path)
            new = self._folders.locate(path, create=True)
            if _stat_of(path, *new) is not None:
                return False
            self._check_unchanged(source, _stat_of(source.path, *old))
            self.untouched -= {source.path, path}
            _replace(old, new)
        except OSError:  # If the copy fails too, it reports the error.
            return False
        self._moved.update((source.path, path))
        assert source.found is not None
        self.stats[path] = source.found.stat
        return True

    def _remove_files(
        self, removals: Sequence[Replacement], writes: Sequence[Replacement]
    ) -> set[bytes]:
        """Remove files and emptied folders, unless `writes` need them. Return their parents."""
        spelling = self._worktree.spelling
        # If only the Unicode composition of a name changes, both paths are the same file.
        overwritten = {spelling(file.path) for file in writes if file.found is not None}
        folders = set()
        for file in removals:
            if spelling(file.path) in overwritten:
                self.untouched.discard(file.path)
            elif file.found is not None:
                self._put(file)
                folders.add(folder_of(file.path))
        # A folder that is removed and created again would lose its permissions.
        needed = {folder for file in writes for folder in path_prefixes(file.path)[:-1]}
        for folder in sorted(folders, reverse=True):
            self._folders.remove_empty(folder, keep=needed)
        self._folders.close()
        self._worktree.listings.forget()
        return folders

    def _existing_folder(self, path: bytes) -> bytes:
        """Return a directory, or the nearest parent directory that still exists."""
        folder = self._worktree.absolute(path)
        while not os.path.isdir(folder):
            folder = os.path.dirname(folder)
        return folder

    def _put(self, replacement: Replacement) -> None:
        """Move one file into place, or remove it. Skips names that can't exist here."""
        path, entry, before, after = replacement
        if before == after or path in self._moved:
            return
        try:
            if entry is None:
                _respell_folders(self._worktree, path)
            name, directory = self._folders.locate(path, create=entry is None)
            self._check_unchanged(replacement, _stat_of(path, name, directory))
            self.untouched.discard(path)
            if after is None:
                retry_if_in_use(os.unlink, name, dir_fd=directory)
            else:
                _rename(self._temporary_folders.locate(self._staged[path]), path, name, directory)
        except FileNotFoundError:
            if entry is None and self._worktree.refusal(path):
                return  # some systems report an impossible name as a missing one
            raise _edited(path) from None
        except OSError as error:
            if error.errno in IMPOSSIBLE and entry is None:
                self._worktree.refused[path] = str(error.strerror)
                return
            error.filename = self._worktree.absolute(path)
            raise

    def _check_unchanged(self, replacement: Replacement, now: FileStat | None) -> None:
        """Raise an error unless the path of a file is as it was found."""
        expected = None if replacement.found is None else replacement.found.stat
        if now and expected:
            if now.inode in self._inodes:  # We have changed a hard link to it, and so its stat.
                expected = expected._replace(changed=now.changed)
            self._inodes.add(now.inode)
        if now == expected:
            return
        if replacement.found is None and self._worktree.is_free(replacement.path):
            return  # the system still remembers a removed file under this spelling
        if clash := self._worktree.clash(replacement.path):
            raise same_name(clash.wanted, clash.existing)
        raise _edited(replacement.path)


def _edited(path: bytes) -> ChangedWhileRead:
    return ChangedWhileRead(f"{in_quotes(path)} was edited at the same time", hint="try again")


def _stat_of(path: bytes, name: bytes, directory: int | None) -> FileStat | None:
    try:
        entry = entry_of_stat(path, os.stat(name, dir_fd=directory, follow_symlinks=False))
    except FileNotFoundError:
        return None
    return None if entry is None else entry.stat


def _rename(staged: Location, path: bytes, name: bytes, directory: int | None) -> None:
    """Rename a new file into place. Removes empty directories there."""
    try:
        _replace(staged, (name, directory))
    except IsADirectoryError, PermissionError:  # the second one on Windows
        if not _is_directory(name, directory):
            raise
        try:
            _remove_empty(name, directory)
        except PermissionError:
            raise
        except OSError:
            raise WouldOverwrite(
                f"{in_quotes(path)} is a folder, but a file should be written there",
                hint="move the folder away, and try again",
            ) from None
        _replace(staged, (name, directory))


def _is_directory(name: bytes, directory: int | None) -> bool:
    try:
        return S_ISDIR(os.stat(name, dir_fd=directory, follow_symlinks=False).st_mode)
    except FileNotFoundError:
        return False


def _replace(source: Location, target: Location) -> None:
    (old, old_folder), (new, new_folder) = source, target
    retry_if_in_use(os.replace, old, new, src_dir_fd=old_folder, dst_dir_fd=new_folder)


def _remove_empty(name: bytes, directory: int | None) -> None:
    """Remove a directory if it contains only empty ones. Raises OSError if it contains a file."""
    if directory is None:
        for above, _, _ in os.walk(name, topdown=False):
            os.rmdir(above)
        return
    for _, folders, _, parent in os.fwalk(name, topdown=False, dir_fd=directory):
        for folder in folders:
            os.rmdir(folder, dir_fd=parent)
    os.rmdir(name, dir_fd=directory)


def _create_file(location: Location, mode: Mode, *, is_open: bool) -> int:
    """Create and open a file for its owner. If it `is_open`, its folder and the umask decide."""
    name, directory = location
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0)
    bits = EVERYONE if is_open else OWNER_ONLY
    is_executable = mode is Mode.EXECUTABLE
    return os.open(name, flags, bits if is_executable else bits & ~EXECUTE, dir_fd=directory)


def create_folder(location: Location, absolute: bytes, permissions: Permissions | None) -> None:
    """Create a folder. Without `permissions`, its parent and the umask decide."""
    name, directory = location
    is_open = permissions is None or bool(os.name == "nt" and permissions.mode & S_IROTH)
    # Windows makes an access list for the owner out of mode 700, and ignores other modes.
    os.mkdir(name, EVERYONE if is_open else OWNER_ONLY, dir_fd=directory)
    if permissions is None:
        return
    with ExitStack() as stack:
        descriptor = -1
        if os.name != "nt":  # Windows can't open a folder.
            descriptor = os.open(name, _DIRECTORY, dir_fd=directory)
            stack.callback(os.close, descriptor)
        writable = permissions._replace(mode=permissions.mode | OWNER_ONLY)
        copy_permissions(writable, absolute, descriptor, is_executable=True, name=absolute)


class OpenFolders:
    """Opens the directory of each file. The last one stays open.

    `permissions_of` returns the permissions for a folder that it creates.
    """

    def __init__(
        self,
        worktree: Worktree,
        permissions_of: Callable[[bytes], Permissions | None] = lambda _path: None,
    ) -> None:
        self._permissions_of = permissions_of
        self._worktree = worktree
        self._folder: bytes | None = None
        self._descriptor: int | None = None

    def locate(self, path: bytes, *, create: bool = False) -> Location:
        """Return the name and the open directory of a file. With `create`, make missing folders.

        Raises FileNotFoundError if its directory is missing, and WouldOverwrite if a file or
        symlink is there instead.
        """
        folder, _, name = path.rpartition(b"/")
        try:
            if not HAS_DIR_FD:
                self._check_real(folder, create=create)
                return self._worktree.absolute(path), None
            if folder != self._folder:
                self.close()
                self._descriptor = self._open(folder, create=create)
                self._folder = folder
        except NotADirectoryError:
            raise WouldOverwrite(
                f"{in_quotes(path)} can't be written, because {in_quotes(folder)} is not a folder",
                hint="move it away, and try again",
            ) from None
        return name, self._descriptor

    def close(self) -> None:
        """Close the open directory."""
        if self._descriptor is not None:
            os.close(self._descriptor)
        self._folder = self._descriptor = None

    def remove_empty(self, folder: bytes, keep: Collection[bytes] = ()) -> None:
        """Remove a directory if it is empty, and then each parent directory that becomes empty.

        The folders in `keep` stay. As in git, so does the current directory.
        """
        with suppress(OSError, WouldOverwrite):
            while folder and folder not in keep:
                name, directory = self.locate(folder)
                if os.path.samestat(os.stat(name, dir_fd=directory), os.stat(os.curdir)):
                    return
                os.rmdir(name, dir_fd=directory)
                folder = folder_of(folder)

    def _open(self, folder: bytes, *, create: bool) -> int:
        """Open a directory without following symlinks, and return its descriptor."""
        here = os.open(self._worktree.root, _ROOT)
        for path in path_prefixes(folder):
            name = base_name(path)
            try:
                if create:
                    self._create_if_missing(path, name, here)
                below = os.open(name, _DIRECTORY, dir_fd=here)
            finally:
                os.close(here)
            here = below
        return here

    def _check_real(self, folder: bytes, *, create: bool) -> None:
        """Raise NotADirectoryError if `folder` or one above it is not a real directory."""
        for path in path_prefixes(folder):
            absolute = self._worktree.absolute(path)
            if create:
                self._create_if_missing(path, absolute, None)
            if not S_ISDIR(os.lstat(absolute).st_mode):
                raise NotADirectoryError(absolute)

    def _create_if_missing(self, path: bytes, name: bytes, directory: int | None) -> None:
        with suppress(FileExistsError):
            absolute = self._worktree.absolute(path)
            create_folder((name, directory), absolute, self._permissions_of(path))
