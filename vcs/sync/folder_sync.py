"""Sync through a plain folder: read the heads files of all replicas, write what the folder lacks.

Idea.        Nothing runs in the folder, so nothing there merges or responds. Each replica reads all
             heads files, receives the parts that it lacks, and writes what the folder lacks: first
             a part, then its own heads file.
Invariant.   Only complete data is accepted. If some objects of a heads file have not arrived, it
             waits for the next sync, with a message, and nothing from it becomes visible.
Result.      The join of all heads files and ours. Refs can be joined in any order and repeatedly,
             so late, lost and duplicate files cost time, but never change the result.
"""

from __future__ import annotations

import errno
from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import (
    Corrupt,
    InvalidObject,
    NotFound,
    ObjectsLacking,
    PyvcsError,
    RemoteProtocolError,
    UnsupportedFormat,
)
from pyvcs.objects.kind import Kind
from pyvcs.operations.remote_tracking import note_shared
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.sync.report import FetchResult, SyncOptions, moved_branches
from pyvcs.sync.transfer.merge_refs import (
    are_related,
    branch_heads,
    check_refs,
    commits_of,
    heads_of,
    local_commits,
    lost_refs,
    merge_known,
    offered_refs,
    unrelated,
    would_update_refs,
)
from pyvcs.sync.transfer.parts import count_commits, lacking, new_part, receive_part
from pyvcs.sync.transfer.reachable_objects import leaving_out_lost
from pyvcs.sync.transfer.receive import object_receiver, publish
from pyvcs.sync.transports.folder import Folder
from pyvcs.sync.transports.heads_file import HeadsFile, Part, decode_heads
from pyvcs.transaction import Scope

_LEFT_BEHIND_MS = 24 * 60 * 60 * 1000
"""An unlisted file that is older than this was left behind by a killed process."""


def exchange_with_folder(
    replica: Replica, path: str, options: SyncOptions, notes: list[str]
) -> tuple[FetchResult, FetchResult, Refs]:
    """Receive what a folder has, and write what it lacks; return both, and the refs there.

    With `repack`, everything in this replica goes into one new part, which replaces those that it
    wrote before: for a folder with many parts, or with lost ones. Adds messages about skipped files
    to `notes`. Raises OSError if the folder is not writable; what was received before that stays.
    """
    folder = Folder.at(path)
    if folder is None:
        raise FileNotFoundError(errno.ENOENT, "there is no folder to sync through", path)
    visit = _Visit(replica, folder, notes)
    pulled = visit.receive(options)
    try:
        pushed = visit.write(repack=options.repack) if options.push else FetchResult()
    except OSError as error:
        hint = "`push=False` only reads"
        why = f"cannot be written: {error.strerror}; what it had was received; {hint}"
        raise OSError(error.errno, why, str(folder.root)) from error
    declared = visit.declared()
    return (
        pulled,
        pushed,
        merge_known(replica, declared, offered_refs(replica)) if options.push else declared,
    )


def read_heads(folder: Folder, notes: list[str]) -> list[HeadsFile]:
    """Return the heads files of a folder. Adds messages about those that can't be read."""
    files = []
    for name, content in folder.heads_files():
        label = f"heads/{name}.json"
        try:
            heads = decode_heads(content, label)
            if heads.replica != name:
                raise InvalidObject(f"{label} belongs to the replica {heads.replica}")
            check_refs(heads.refs)
            files.append(heads)
        except PyvcsError as error:
            notes.append(f"{error.message}; it was skipped")
    return files


class _Visit:
    """One sync with a folder: what was read, and messages about what was skipped."""

    def __init__(self, replica: Replica, folder: Folder, notes: list[str]) -> None:
        self._replica = replica
        self._folder = folder
        self._notes = notes
        self._files = read_heads(folder, notes)
        own, refs = self._own().refs, replica.refs
        replica.store.refresh()  # last: another process of this replica may be committing
        if would_update_refs(replica, own, to=refs):
            replica.renew_id()  # a copy of this replica wrote it, and needs a heads file of its own

    def _own(self) -> HeadsFile:
        """Return our current heads file, or an empty one if it can't be read."""
        with suppress(Corrupt, InvalidObject, UnsupportedFormat):
            heads = decode_heads(self._folder.heads_of(self._replica.id), self._replica.id)
            if heads.replica == self._replica.id:
                return heads
        return HeadsFile(self._replica.id, Refs(Position(None)))

    def declared(self) -> Refs:
        """Return the refs in the folder, as they were before we wrote."""
        return self._joined([file.refs for file in self._files])

    def _joined(self, known: Iterable[Refs]) -> Refs:
        """Merge the refs of several heads files."""
        declared = Refs(Position(None))
        for refs in known:
            declared = merge_known(self._replica, declared, refs)
        return declared

    # -- receiving -----------------------------------------------------------------------------

    def receive(self, options: SyncOptions) -> FetchResult:
        """Receive each heads file with news whose objects have arrived.

        Raises Refused if both sides have commits, but none in common, unless the options allow it.
        """
        replica = self._replica
        news = [
            file for file in self._files if would_update_refs(replica, file.refs, to=replica.refs)
        ]
        tops = {top for file in self._files for part in file.parts for top in part.tops}
        is_related = not news or options.allow_unrelated or are_related(replica, tops)
        if not news or (is_related and not options.pull):
            return FetchResult()
        count = self._receive_parts()
        heads = {oid for file in self._files for oid in heads_of(file.refs)}
        if not is_related and not are_related(replica, local_commits(replica.store, heads)):
            raise unrelated()
        if not options.pull:
            return FetchResult()
        with object_receiver(replica) as nothing_more:
            late = [file for file in news if not self._has_arrived(file)]
            refs = self._joined([file.refs for file in news if file not in late])
            if late:
                names = ", ".join(f"heads/{file.replica}.json" for file in late)
                self._notes.append(
                    f"some objects of {names} have not arrived yet: they wait for the next sync"
                )
            return replace(publish(replica, nothing_more, refs), commits=count)

    def _receive_parts(self) -> int:
        """Receive the parts that we lack, and return the number of new commits.

        A part may build on those of others. So each heads file waits for the others at such a part.
        """
        has = self._replica.store.has
        waiting = [list(file.parts) for file in self._files]
        count, before = 0, -1
        while (left := sum(map(len, waiting))) != before:
            before = left
            for parts in waiting:
                with suppress(ObjectsLacking):
                    while parts:
                        if not all(map(has, parts[0].tops)) and self._folder.has(parts[0]):
                            count += self._receive_part(parts[0])
                        del parts[0]
        return count

    def _receive_part(self, part: Part) -> int:
        try:
            return receive_part(self._replica, self._folder.read(part), part.tops)
        except ObjectsLacking:
            raise
        except FileNotFoundError:
            pass  # its replica has just replaced it
        except (NotFound, Corrupt, InvalidObject, RemoteProtocolError) as error:
            self._notes.append(
                f"the part {part.name} can't be used: {error.message}; `pyvcs sync --repack` in a"
                " replica with all commits writes them again"
            )
        return 0

    def _has_arrived(self, file: HeadsFile) -> bool:
        """Return whether all heads of a file are here."""
        store = self._replica.store
        return all(map(store.has, heads_of(file.refs))) and all(
            store.kind(oid) is Kind.COMMIT for oid in branch_heads(file.refs)
        )

    # -- writing --------------------------------------------------------------------------------

    def write(self, *, repack: bool) -> FetchResult:
        """Write missing objects as a part, and then our heads file.

        Parts are written without the lock of the repository, because a USB stick may be slow.
        """
        replica, declared = self._replica, self.declared()

        def write(refs: Refs) -> int | None:
            return self._write(refs, declared, repack=repack)

        count, refs = leaving_out_lost(replica.store, offered_refs(replica), write)
        if count is None:
            return FetchResult(lost=lost_refs(refs))
        note_shared(replica, commits_of(replica.store, refs))
        return FetchResult(count, moved_branches(replica, declared, refs), lost_refs(refs))

    def _write(self, refs: Refs, declared: Refs, *, repack: bool) -> int | None:
        """Write refs and what they need; return the number of new commits, or None if the folder
        had everything.

        If one of our parts is lost, or with `repack`, a part with all our objects replaces ours.
        Those with objects that this repository no longer has stay: other replicas may need them.
        """
        replica, heads = self._replica, heads_of(refs)
        listed = [part for file in self._files for part in file.parts]
        there = {part for part in listed if self._folder.has(part)}
        known = {top for part in there for top in part.tops}
        new = lacking(replica, heads, known)
        own = next((file.parts for file in self._files if file.replica == replica.id), ())
        replaced: list[Part] = []
        if repack or not there.issuperset(own):
            replaced = [part for part in own if all(map(replica.store.has, part.tops))]
            heads.update(top for part in replaced for top in part.tops)
            known = set()
        elif not new and not would_update_refs(replica, refs, to=declared):
            return None
        tops, blocks = new_part(replica, heads, known)
        added = [self._folder.write_part(replica.id, blocks, tops)] if tops else []
        self._tell(refs, added, replaced)
        return count_commits(replica, new)

    def _tell(self, refs: Refs, added: list[Part], replaced: Collection[Part]) -> None:
        """Add refs and parts to our heads file, and remove the replaced parts.

        The file is read again, because another process of this replica may have changed it.
        """
        with self._replica.transaction("sync", Scope.REFS):
            own = self._own()
            kept = [part for part in own.parts if part not in replaced]
            parts = [*added, *kept] if replaced else [*kept, *added]  # others may build on the old
            heads = HeadsFile(self._replica.id, self._joined([own.refs, refs]), tuple(parts))
            self._folder.write_heads(heads)
            before_ms = self._replica.now_ms() - _LEFT_BEHIND_MS
            self._folder.clean(heads, replaced, before_ms=before_ms)
