"""A working tree that is shared with git: files are read and written as git would do it.

Idea.        All other code sees files as commits have them. `stream` converts what is read, and
             `checked_out` converts what is written.
Invariant.   A file that a checkout has written is unchanged, even if its commit breaks the rules.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping

from pyvcs.errors import Refused
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import File, file_at
from pyvcs.refs.operation_log import SavedFile
from pyvcs.refs.ref_store import RefStore
from pyvcs.worktree.content import PIECE, Content
from pyvcs.worktree.files import Worktree, WorktreeEntry, join
from pyvcs.worktree.git_settings import ATTRIBUTES, Attributes, GitSettings
from pyvcs.worktree.line_endings import Endings, with_crlf, with_lf
from pyvcs.worktree.path_text import in_quotes


class GitWorktree(Worktree):
    """The files of a git working tree. `refs` say which commit is checked out."""

    converts = True

    def __init__(
        self, root: bytes, aside: bytes, git: GitSettings, store: ObjectStore, refs: RefStore
    ) -> None:
        super().__init__(root, aside)
        self._git, self._store, self._refs = git, store, refs

    @property
    def has_modes(self) -> bool:
        """Whether the executable bit of a file counts, for the disk and for git."""
        return super().has_modes and self._git.is_on("core.filemode")

    @property
    def has_symlinks(self) -> bool:
        """Whether the disk has symlinks, and git uses them."""
        return super().has_symlinks and self._git.is_on("core.symlinks")

    def expect(self, paths: Iterable[bytes]) -> None:
        """Read git's settings again when they are needed, for all these files at once."""
        self._git.forget()
        self._git.expect(paths)

    def content(self, found: WorktreeEntry) -> bytes:
        """Return what git would commit for a file."""
        return b"".join(self.stream(found).pieces())

    def stream(self, found: WorktreeEntry) -> Content:
        """Return what git would commit for a file, in pieces."""
        raw = self._raw(found)
        if found.mode is Mode.SYMLINK or not (endings := Endings.of(raw)).crlf:
            return raw
        oid = self._committed(found.path)
        old = None if oid is None else Content.of_blob(self._store, oid)
        if old is not None and old.size == raw.size and raw.oid() == oid:
            return raw
        rule = self._git.rule(self._git.attributes(found.path))
        if rule.commits_lf(endings, Endings.of(old) if old and rule.is_auto else None):
            new = with_lf(raw, endings)
        else:
            new = raw
        if old is None or endings.lf or not _is_with_crlf(raw, old):
            return new
        # If the rules have changed since git wrote the file, only its index knows.
        return old if rule.writes_crlf(old) or self._git.is_unchanged(found.path) else new

    def has_version(self, found: WorktreeEntry, file: File) -> bool:
        """Return whether a file is a version as it was saved, or as any checkout may write it."""
        if found.mode is not file[0] or not found.mode.is_file:
            return False
        raw = self._raw(found)
        if raw.oid() in (file[1], SavedFile.exact_of(file)):
            return True
        return self._can_read(file) and _is_with_crlf(raw, Content.of_blob(self._store, file[1]))

    def _can_read(self, file: File) -> bool:
        return self._store.has(file[1]) and not self._store.is_stub(file[1])

    def check_commit(self, found: WorktreeEntry) -> None:
        """Raise Refused if git would convert more than the line endings of a file."""
        if found.mode.is_file and (attribute := self._git.other_conversion(found.path)):
            raise Refused(
                f"git converts {in_quotes(found.path)} ({attribute}), but pyvcs can't",
                hint="commit this file with git",
            )

    def checked_out(
        self, store: ObjectStore, files: Mapping[bytes, File | None]
    ) -> Callable[[bytes, File], Iterable[bytes]]:
        """Return a function that yields what git would write for one of the new `files`."""
        attributes = self._attributes_after(files)

        def pieces(path: bytes, file: File) -> Iterable[bytes]:
            if exact := SavedFile.exact_of(file):
                return store.blob_stream(exact)
            content = Content.of_blob(store, file[1])
            if file[0].is_file and self._git.rule(attributes(path)).writes_crlf(content):
                content = with_crlf(content)
            return content.pieces()

        return pieces

    def _attributes_after(
        self, files: Mapping[bytes, File | None]
    ) -> Callable[[bytes], Attributes]:
        """Return the attributes of files once they are written: they may be `.gitattributes`."""
        self.expect(files)
        if not any(path.rpartition(b"/")[2] == ATTRIBUTES for path in files):
            return self._git.attributes
        contents = {}
        for path in (join(folder, ATTRIBUTES) for folder in _folders_above(files)):
            if path in files:  # empty if it is removed, or git would use the one in its index
                file = files[path]
                contents[path] = self._store.blob(file[1]) if file and file[0].is_file else b""
            elif (content := self.read_raw(path)) is not None:
                contents[path] = content
        return self._git.attributes_with(contents, files).__getitem__

    def _raw(self, found: WorktreeEntry) -> Content:
        is_small = found.stat.size < PIECE
        return Content.of(self.raw_content(found)) if is_small else self.raw_stream(found)

    def _committed(self, path: bytes) -> Oid | None:
        """Return the blob of a regular file in the checked out commit, unless it is absent."""
        store, commit = self._store, self._refs.read().position.commit
        file = None if commit is None else file_at(store, store.commit(commit).tree, path)
        return file[1] if file and file[0].is_file and self._can_read(file) else None


def _is_with_crlf(raw: Content, committed: Content) -> bool:
    """Return whether a file is a committed one in which each LF became CRLF."""
    if not committed.size < raw.size <= 2 * committed.size:
        return False
    converted = with_crlf(committed)
    return converted.size == raw.size and converted.oid() == raw.oid()


def _folders_above(paths: Collection[bytes]) -> set[bytes]:
    folders = {b""}
    for path in paths:
        folder = path
        while (folder := folder.rpartition(b"/")[0]) not in folders:
            folders.add(folder)
    return folders
