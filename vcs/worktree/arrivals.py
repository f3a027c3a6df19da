"""Remember what has arrived in each file, and find the saves that would undo it.

Idea.        An editor may still show a file as it was before a sync. So each update records the
             versions that it has replaced, and every commit compares its files with them
             (merge/file/stale_save.py). A person has to confirm a stale save, while a watcher keeps
             what has arrived in a conflict.
Invariant.   An arrival counts until a commit changes its file other than by appending to it, or
             until pyvcs is told to undo it. It is recorded before the refs change.
Not handled. A rename that comes with so large an edit that it looks like a deletion and a new file.

The record is the file `unread`, a cache. It has a text for each `Arrival`, with the ids of blobs.
"""

import os
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise
from typing import Any, NamedTuple

from pyvcs.errors import PyvcsError
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.merge.file.stale_save import nearest_version, old_copy_of, undoes_a_line
from pyvcs.merge.file_format import MAX_MERGE_BYTES
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import Changes, File
from pyvcs.refs.operation_log import FileChanges
from pyvcs.refs.ref import Refs
from pyvcs.state.state_file import StateFile
from pyvcs.state.watcher import is_watched
from pyvcs.worktree.changes import oid_if_readable
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.worktree import Worktree, WorktreeEntry
lazy from pyvcs.merge.tree.renames.detect import detect_renames

MAX_FILES = 10_000
"""The record keeps the arrivals of so many files: those that were updated last."""

MAX_OLD_VERSIONS = 20
"""Of a longer run of updates, it keeps the first version and the last ones."""

_DELETED = Oid(bytes(OID_BYTES))
"""The version of a file that an update has deleted. It may come back while it is still open."""

type Save = WorktreeEntry | File | bytes | None
"""A file of a commit: on disk, in the store or in memory. None is a deletion."""

type IsUnread = Callable[[bytes, str], bool]
"""Whether no program has read the version with a hex id at a path. No save is an edit of that."""


class Arrival(NamedTuple):
    """The `version` that updates have written over the `olds`, with no save in between."""

    version: Oid
    committed: Oid
    """The same, unless it was merged with an uncommitted edit."""
    olds: list[Oid]
    """Oldest first. A new file has none."""


class Overwritten(NamedTuple):
    """A `version` that a save has overwritten, and the `base` that the save was made from."""

    base: Oid | None
    version: Oid


type _Record = dict[bytes, list[str]]
"""A file has several arrivals if each was merged with a save that is still uncommitted."""


def _to_json(record: _Record) -> dict[str, Any]:
    rows = [f"{','.join(texts)}, {os.fsdecode(path)}" for path, texts in record.items()]
    return {"arrivals": rows}


def _from_json(document: dict[str, Any]) -> _Record:
    rows = (str(row).partition(", ") for row in document.get("arrivals", ()))
    record = {os.fsencode(name): texts.split(",") for texts, _, name in rows}
    for name, base, version, _ in document.get("files", ()):  # 1.0.0rc7 wrote "MODE OID".
        new, old = (str(file).rpartition(" ")[2] for file in (version, base))
        record[os.fsencode(name)] = [f"{new} {new} {old}"]
    return record


ARRIVALS = StateFile[_Record]("unread", _to_json, _from_json, dict)


def versions_in(record: _Record) -> dict[bytes, list[str]]:
    """Return the hex ids that each path has had, without parsing them. The newest comes first."""
    return {path: " ".join(reversed(texts)).split() for path, texts in record.items()}


class Arrivals:
    """The recorded arrivals of a working tree that is checked out as `refs` say."""

    def __init__(self, store: ObjectStore, worktree: Worktree, refs: Refs) -> None:
        self._store = store
        self._worktree = worktree
        self._refs = refs
        self._record = ARRIVALS.read(store.backend)

    def stale_saves(
        self,
        saves: Mapping[bytes, Save],
        renames: Callable[[], Mapping[bytes, bytes]],
        is_unread: IsUnread = lambda _path, _version: False,
    ) -> dict[bytes, Overwritten]:
        """Return what the stale ones among the files of a commit have overwritten.

        `renames` returns their old paths by new path. To resolve a conflict is never a stale save.
        """
        if not self._record:
            return {}
        removed = {path for path, save in saves.items() if save is None}
        old_paths = renames() if not removed.isdisjoint(self._record) else {}
        found = {}
        for path in saves.keys() - removed - _resolved(saves):
            with suppress(PyvcsError, OSError):  # `gc` may have removed an uncommitted version.
                source = old_paths.get(path, path)
                if overwritten := self._overwritten(source, saves[path], is_unread):
                    found[path] = overwritten
        return found

    def _overwritten(self, path: bytes, save: Save, is_unread: IsUnread) -> Overwritten | None:
        head = self._oid_in(self._refs, path)
        if head is None or not (arrivals := self._current(path, head)):
            return None
        for arrival, later in pairwise(arrivals):
            # The save that has met this arrival is the one that the next was merged with.
            saves = [File(Mode.FILE, later.olds[0]), save]
            if lost := self._compare(path, arrival, arrival.version, saves, is_unread):
                # HEAD also has the later arrivals, which a second save may lack. It is only the
                # second choice, because another machine's stale save may have changed it.
                is_one_save = isinstance(save, File) and save.oid == later.version
                return lost if is_one_save and len(arrivals) == 2 else lost._replace(version=head)
        last = arrivals[-1]
        has_appended = head != last.committed
        return self._compare(path, last, head if has_appended else last.version, [save], is_unread)

    def _compare(
        self, path: bytes, arrival: Arrival, arrived: Oid, saves: list[Save], is_unread: IsUnread
    ) -> Overwritten | None:
        """Return what the first of the `saves` has overwritten, unless another has repaired it."""
        olds = [old for old in arrival.olds if old != arrived and self._store.has(old)]
        if is_unread(path, str(arrival.version)):
            seen = [old for old in olds if not is_unread(path, str(old))]
            return Overwritten(self._nearest(seen, saves[0]), arrived)
        if not olds or not (after := self._text(arrived)):
            return None
        before = list(map(self._text, olds))
        first, *others = map(self._content, saves)
        index = old_copy_of(path, olds=before, arrived=after, save=first)
        if index is None:
            return None
        is_lost = all(undoes_a_line(old=before[index], arrived=after, save=it) for it in others)
        return Overwritten(olds[index], arrived) if is_lost else None

    def _nearest(self, olds: Sequence[Oid], save: Save) -> Oid | None:
        if len(olds) < 2:
            return olds[0] if olds else None
        return olds[nearest_version(list(map(self._text, olds)), self._content(save))]

    def has_replaced(self, old: WorktreeEntry, new: WorktreeEntry) -> bool:
        """Return whether updates have turned `old` into `new`. We know only the size of `old`."""
        for last in self._of(new.path)[-1:]:
            sizes = map(self._store.blob_size, filter(self._store.has, last.olds))
            return old.stat.size in sizes and oid_if_readable(self._worktree, new) == last.version
        return False

    def record_arrived(
        self, changed: FileChanges, renames: Mapping[bytes, bytes], edited: FileChanges, new: Refs
    ) -> None:
        """Record what an update to `new` has `changed`. The `edited` files weren't committed."""
        changed = {**edited, **changed}  # After a conflict, an edited file may be the same.
        has_watcher = is_watched(self._store.backend)  # Only a watcher can guard a new file.
        old_names = self._committed_names(self._refs, {p: it[0] for p, it in edited.items()})
        new_names = self._committed_names(new, {p: it[1] for p, it in edited.items()})
        sources = set(renames.values())
        rows: dict[bytes, list[Arrival]] = {}
        for path, (_, after) in changed.items():
            if (path in sources and not after) or parse_conflict_name(path):
                continue
            source = renames.get(path, path)
            old, version = _oid_of(changed[source][0]), _oid_of(after)
            old_name, new_name = old_names.get(source, source), new_names.get(path, path)
            head = self._oid_in(self._refs, old_name) if source in edited else old
            earlier = self._current(old_name, head) if head and old else []
            deletion = [] if old else self._of(path)[-1:]  # An editor may still have that file.
            is_guarded = old != version and (old or deletion or has_watcher)
            if not (earlier or is_guarded):
                continue
            olds = [old] if old else [oid for each in deletion for oid in each.olds]
            if old and earlier and (old == head or self._extends(old, earlier[-1])):
                olds = [*earlier.pop().olds, old]  # With no save in between, both count as one.
                del olds[1 : 1 - MAX_OLD_VERSIONS]
            version = version or _DELETED
            committed = self._oid_in(new, new_name) if source in edited else None
            last = Arrival(version, committed or version, olds)
            rows[path] = [*earlier[-MAX_OLD_VERSIONS:], last]
        # Until your rename is committed, a commit looks for the file under its old name.
        rows = {name: rows[path] for path, name in new_names.items() if path in rows} | rows
        self._save(rows, without=changed)

    def _committed_names(self, refs: Refs, files: Changes) -> dict[bytes, bytes]:
        """Return the path in `refs` of those `files` that you have renamed since."""
        bases = {it: base_file(self._store, refs.position.commit, refs.held, it) for it in files}
        deleted = {path: base for path, base in bases.items() if base and not files[path]}
        added = {path: file for path, file in files.items() if file and not bases[path]}
        if not (deleted and added):
            return {}
        return detect_renames(self._store, deleted, added)

    def record_renamed(self, files: Changes) -> None:
        """Follow the renames among the `files` of a commit. The old paths stay, for `undo`."""
        if any(path in self._record and not file for path, file in files.items()):
            with suppress(PyvcsError, OSError):  # The record is a cache, and stops no commit.
                names = self._committed_names(self._refs, files).items()
                self._save({new: self._of(old) for new, old in names if old in self._record}, ())

    def record_replaced(self, changed: FileChanges) -> None:
        """Forget the arrivals that a command has undone, as `revert` or `switch` does."""
        written = {path: new for path, (_, new) in changed.items() if new and path in self._record}
        self.forget([path for path, new in written.items() if not self._is_kept(path, new.oid)])

    def forget(self, paths: Collection[bytes]) -> None:
        """Let the next save of these files count as an ordinary edit."""
        self._save({}, without=paths)

    def _save(self, arrivals: Mapping[bytes, list[Arrival]], without: Collection[bytes]) -> None:
        rows = {
            path: [" ".join(map(str, (it.version, it.committed, *it.olds))) for it in row]
            for path, row in arrivals.items()
        }

        def updated(record: _Record) -> _Record:
            kept = {path: texts for path, texts in record.items() if path not in without}
            return dict(list((kept | rows).items())[-MAX_FILES:])

        if rows or not self._record.keys().isdisjoint(without):
            self._record = ARRIVALS.update(self._store.backend, updated)

    def _of(self, path: bytes) -> list[Arrival]:
        rows = (map(Oid.from_hex, text.split()) for text in self._record.get(path, ()))
        try:
            return [Arrival(version, committed, olds) for version, committed, *olds in rows]
        except ValueError, PyvcsError:
            return []

    def _current(self, path: bytes, head: Oid) -> list[Arrival]:
        """Return the arrivals of a file that still count while its committed version is `head`."""
        arrivals = self._of(path)
        if not arrivals or head == arrivals[-1].version:
            return arrivals[-1:]
        last = arrivals[-1]
        if head == last.committed:
            return arrivals
        # The last update may have been rolled back.
        if head in (each.committed for each in arrivals[-2:]):
            return arrivals[:-1]
        if head in last.olds[1:]:
            return [last._replace(olds=last.olds[: last.olds.index(head, 1)])]
        return [last] if self._extends(head, last) else []

    def _extends(self, version: Oid, arrival: Arrival) -> bool:
        """Return whether a version only appends, as `echo tea >> list`, which reloads no editor."""
        if arrival.version in (version, _DELETED):
            return arrival.version == version
        with suppress(PyvcsError):
            arrived, text = self._text(arrival.version), self._text(version)
            olds = map(self._text, arrival.olds)  # It may bring back a last line that was removed.
            undoes = (undoes_a_line(old=old, arrived=arrived, save=text) for old in olds)
            return bool(arrived) and text.startswith(arrived) and not any(undoes)
        return False

    def _is_kept(self, path: bytes, written: Oid) -> bool:
        """Return whether a version has all that has arrived, as one with conflict markers may."""
        for last in self._of(path)[-1:]:
            if last.version in (written, _DELETED) or not last.olds:
                return written == last.version
            with suppress(PyvcsError):
                texts = list(map(self._text, (*last.olds, last.version, written)))
                *olds, arrived, save = texts
                undoes = (undoes_a_line(old=old, arrived=arrived, save=save) for old in olds)
                return all(texts) and not any(undoes)
        return False

    def _oid_in(self, refs: Refs, path: bytes) -> Oid | None:
        return _oid_of(base_file(self._store, refs.position.commit, refs.held, path))

    def _text(self, oid: Oid) -> bytes:
        """Return the content of a version, or nothing if it is too large to compare."""
        return self._store.blob_up_to(oid, MAX_MERGE_BYTES) or b""

    def _content(self, save: Save) -> bytes:
        if isinstance(save, WorktreeEntry):
            return self._worktree.content(save) if save.stat.size <= MAX_MERGE_BYTES else b""
        return self._text(save.oid) if isinstance(save, File) else save or b""


def _oid_of(file: File | None) -> Oid | None:
    return file.oid if file and file.mode.is_file else None


def _resolved(saves: Mapping[bytes, Save]) -> set[bytes]:
    """Return the files whose conflict files are gone. An update may only have renamed them."""
    conflict_files = {path: new for path, new in saves.items() if parse_conflict_name(path)}
    removed = {subject_of(path) for path, new in conflict_files.items() if new is None}
    return removed - {subject_of(path) for path, new in conflict_files.items() if new is not None}
