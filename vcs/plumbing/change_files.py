"""Change the files of the working tree and the refs in one operation: both or neither."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager

from pyvcs.objects.errors import Refused
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import display
from pyvcs.plumbing.update_refs import publish_object, update_refs
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.storage.location import REPLACED_KEY
from pyvcs.worktree.changes import store_file
from pyvcs.worktree.files import Found, is_below
from pyvcs.worktree.path_text import in_quotes
from pyvcs.worktree.replace_files import Replacement, replace_files, restore_files
from pyvcs.worktree.stat_scan import scan


@contextmanager
def all_or_nothing(replica: Replica) -> Iterator[None]:
    """Keep what the block does with `replace_files` or `move_files` if it also updates the refs.

    After any error, or a crash, files and refs are both as before, or both new.
    """
    try:
        yield
    except BaseException:
        restore_files(replica.store, replica.worktree, replica.refs.operation)
        replica.backend.delete(REPLACED_KEY)
        raise
    replica.backend.delete(REPLACED_KEY)


@contextmanager
def replaced_files(
    replica: Replica, replacements: Sequence[Replacement]
) -> Iterator[dict[bytes, Found | None]]:
    """Replace files of the working tree, and keep this if the block updates the refs.

    Yields the new files as `replace_files` does, and raises its errors.
    """
    if not replacements:
        yield {}
        return
    store, worktree, progress = replica.store, replica.worktree, replica.progress
    operation = replica.refs.operation
    with all_or_nothing(replica):
        yield replace_files(store, worktree, replacements, operation=operation, progress=progress)


def change_files(
    replica: Replica, old: Refs, new: Refs, command: str, files: Mapping[bytes, File | None]
) -> dict[bytes, File | None]:
    """Replace files of the working tree (None removes one), then the refs; return the old files.

    The old files are saved to the store first, and recorded in the operation log.
    """
    planned = save_files(replica, old, files)
    with replaced_files(replica, planned):
        changes = {each.path: (each.before, each.after) for each in planned}
        update_refs(replica, old, new, command, files=changes)
    return {each.path: each.before for each in planned}


def logged_command(name: str, paths: Iterable[bytes]) -> str:
    """Return a command as the operation log shows it: `rm 'old.json'`."""
    return " ".join((name, *(display(path or b".") for path in paths)))


def save_files(
    replica: Replica, refs: Refs, files: Mapping[bytes, File | None]
) -> list[Replacement]:
    """Save the current files at some paths; return how to replace them."""
    store, worktree = replica.store, replica.worktree
    cache = replica.stat_cache(refs.position.commit)
    planned = []
    with StoreWriter(store) as writer:
        for path, after in files.items():
            found, cached = worktree.look(path), cache.get(path)
            before: File | None = None
            if found is not None and cached is not None and cached.stat == found.stat:
                before = cached.mode, cached.oid
            elif found is not None:
                before = found.mode, store_file(worktree, writer, found)
            planned.append(Replacement(path, found, before, after))
        writer.publish()
    return planned


class PlannedFiles:
    """The working tree with planned changes: reads return the planned content."""

    def __init__(self, replica: Replica) -> None:
        self.replica = replica
        self.changes: dict[bytes, File | None] = {}

    def file(self, path: bytes) -> File | None:
        """Return the file at a path. A file without planned changes is saved to the store."""
        return self.changes[path] if path in self.changes else self._there(path)

    def below(self, path: bytes) -> list[bytes]:
        """Return the files at or below a path, sorted.

        Raises Refused if there are files that pyvcs does not record, such as another repository.
        """
        known = {*self._listed(path), *(each for each in self.changes if is_below(each, path))}
        return sorted(each for each in known if self.changes.get(each, True) is not None)

    def read(self, path: bytes) -> bytes | None:
        """Return the content of a small file, or None if there is no regular file."""
        if path not in self.changes:
            return self.replica.worktree.read(path)
        file = self.changes[path]
        return None if file is None or not file[0].is_file else self.replica.store.blob(file[1])

    def write(self, path: bytes, content: bytes) -> None:
        """Plan new content for a file."""
        file = self.file(path)
        mode = Mode.FILE if file is None else file[0]
        self.changes[path] = mode, publish_object(self.replica, content)

    def _there(self, path: bytes) -> File | None:
        found = self.replica.worktree.look(path)
        if found is None:
            return None
        with StoreWriter(self.replica.store) as writer:
            oid = store_file(self.replica.worktree, writer, found)
            writer.publish()
        return found.mode, oid

    def _listed(self, path: bytes) -> list[bytes]:
        worktree = self.replica.worktree
        if not worktree.is_folder(path):
            return [path] if worktree.look(path) is not None else []
        there = [found.path for found in scan(worktree, lambda _: True, path)]
        if len(worktree.all_files(path)) > len(there):
            raise Refused(
                f"{in_quotes(path)} contains files that pyvcs does not record",
                hint="move them away, and try again",
            )
        return there
