"""Filter the history in a folder or bucket remote, where no program runs that could follow.

Idea.        Read the whole storage into a temporary repository, filter that like any other, write
             it back as one segment, and delete the old files. So the storage keeps the commits that
             none of our branches has, such as those of a laptop that is gone.
Invariant.   A segment is deleted only after its commits were written in their new form. Higher
             levels go first, so whatever a crash leaves can be read, and filtered again.
Cost.        Only what we lack is downloaded, because the copy begins with hard links to our packs.
             The storage needs room for both histories.
"""

import os
import shutil
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager, suppress

from pyvcs.errors import Refused
from pyvcs.ext.filter.rewrite import notices_below
from pyvcs.history.notices import Notice, NoticeGuard
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.packs.pack import WAS_ERASED
from pyvcs.paths.path_text import some_of
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.sync.results.wording import filter_with_0_8_0
from pyvcs.sync.storage.contents import Placement, write_segment
from pyvcs.sync.storage.file_codec import StorageFiles, nothing_there
from pyvcs.sync.storage.inventory import join_refs, segment_heads
from pyvcs.sync.storage.remote import StorageRemote
from pyvcs.sync.storage.segment import (
    CLAIM_NAME,
    MAX_NUMBER,
    PACK_NAME,
    PACKS,
    REQUESTS,
    SEGMENT_NAME,
    SEGMENTS,
    by_level,
)
from pyvcs.sync.transfer.merge_refs import offered_refs, wants_of
from pyvcs.sync.transfer.quarantine import ObjectReceiver

COPY_FOLDER = "storage-copy"


class StorageCopy:
    """All commits of a storage, in a temporary `replica`. Get one from `copy_of_storage`."""

    def __init__(self, replica: Replica, files: StorageFiles) -> None:
        self.replica = replica
        self.name = files.name
        self._files = files
        # A pack that appears later may belong to a push that is not finished yet.
        self._packs = list(filter(PACK_NAME.fullmatch, files.storage.list(PACKS)))
        remote = _TolerantRemote(replica, files)
        remote.pull()
        self._inventory = remote.inventory
        unread = self._inventory.skipped()
        if any(self._inventory.files[name].has_stub for name in unread):
            raise Refused(
                f"a file in {self.name} {WAS_ERASED}; nothing was changed",
                hint=filter_with_0_8_0(self.name),
            )
        if unread:
            raise Refused(
                f"{some_of(unread)} in {self.name} can't be read, so its commits would be lost;"
                " nothing was changed",
                hint="wait until all files have arrived there; if it stays so, delete that file,"
                " and the repository that has written it sends its commits again",
            )
        self._segments = self._inventory.live()
        self.refs = [segment.header.refs for segment in self._segments]
        """The refs of each segment. After a crash, some may have new ids, and others old ones."""

    @property
    def heads(self) -> list[Oid]:
        """The commits and tags that reach all others, also those of deleted branches."""
        wanted = segment_heads(self._segments).union(*map(wants_of, self.refs))
        return self._only_received(wanted)

    @property
    def current_commits(self) -> list[Oid]:
        """The commits that its branches and tags have now."""
        wanted = wants_of(self._inventory.refs_of(self._segments))
        return self.replica.store.commits_of(self._only_received(wanted))

    def _only_received(self, oids: Iterable[Oid]) -> list[Oid]:
        """Leave out our private commits. The copy has them, and a header can name any id."""
        return sorted(filter(self._inventory.visible.has, oids))

    def replace(self, refs: list[Refs], heads: Collection[Oid]) -> None:
        """Write these refs and what `heads` reach, and then delete all that was there before."""
        replica, files = self.replica, self._files
        old = by_level(self._inventory.segments())
        number = min(max((segment.number for segment in old), default=0) + 1, MAX_NUMBER)
        files.add_notices(notices_below(replica, heads))
        placement = Placement(number, level=number, lower_heads=(), replaces=())
        new = write_segment(replica, files, join_refs(replica, refs), placement, keep=heads)
        # From now on, a replica that hasn't followed is refused. One may have been faster.
        listed = set(filter(SEGMENT_NAME.fullmatch, files.storage.list(SEGMENTS)))
        if listed - {new.name, *self._inventory.files}:
            raise Refused(
                f"another machine has just written to {self.name}, so it still has the old history",
                hint="run this command again",
            )
        files.storage.delete(self._inventory.replacements())
        for segment in reversed(old):
            files.storage.delete([segment.name])
        self._delete_packs(self._packs)

    def clean_up(self) -> None:
        """Finish a storage that has the right history, in case a run was killed at its end."""
        notices = notices_below(self.replica, self.heads)
        if not any(notice.filters for notice in notices):
            return
        self._files.add_notices(notices)
        used = {name for segment in self._inventory.segments() for name in segment.packs}
        self._delete_packs(set(self._packs) - used)

    def _delete_packs(self, names: Collection[str]) -> None:
        """Delete packs, what killed pushes have left, and claims, which have old ids."""
        storage = self._files.storage
        storage.delete([*names, *filter(CLAIM_NAME.fullmatch, storage.list(REQUESTS))])
        for folder in (SEGMENTS, PACKS):
            storage.sweep(folder)


@contextmanager
def copy_of_storage(replica: Replica, files: StorageFiles) -> Iterator[StorageCopy]:
    """Read a storage into a temporary folder of `replica`, whose lock the caller must hold.

    Raises NotARepository, and Refused for a wrong key, or if any segment can't be read.
    """
    if not files.check_format():
        raise nothing_there(files.name)
    remove_copy(replica)
    try:
        with Replica.begin(_copy_folder(replica), bare=True) as copy:
            copy.progress = replica.progress
            _link_packs(replica, to=copy)
            yield StorageCopy(copy, files)
    finally:
        remove_copy(replica)


def remove_copy(replica: Replica) -> None:
    """Remove the temporary repository, which a killed process may have left."""
    with suppress(FileNotFoundError):
        shutil.rmtree(_copy_folder(replica))


def _copy_folder(replica: Replica) -> str:
    assert replica.directory is not None
    return os.path.join(replica.directory, COPY_FOLDER)


def _link_packs(replica: Replica, *, to: Replica) -> None:
    """Give the copy our objects, so that it need not download those that we have shared."""
    assert replica.directory is not None
    assert to.directory is not None
    for key in replica.store.packs:
        source, target = (os.path.join(folder, key) for folder in (replica.directory, to.directory))
        os.makedirs(os.path.dirname(target), exist_ok=True)
        try:
            os.link(source, target)
        except OSError:  # The disk has no hard links.
            shutil.copyfile(source, target)
    to.store.refresh()
    to.shared.add(replica.shared.heads())
    to.ref_store.create(Refs(Position(None), tags=offered_refs(replica).tags))


class _NoGuard(NoticeGuard):
    """After a crash, a storage has a history in two forms, and the copy has ours as well."""

    def check(self, theirs: Collection[Notice]) -> None:
        """Accept any form."""

    def accept(self, roots: Iterable[Commit]) -> None:
        """Accept any form."""


class _TolerantRemote(StorageRemote):
    """Reads a storage that no ordinary replica would accept, since a filter is what mends it."""

    def _check_notices(self) -> None:
        """Don't read the notices: they may be lost, and `replace` writes them again."""

    def _new_receiver(self) -> ObjectReceiver:
        store = self._replica.store
        return ObjectReceiver(
            store,
            guard=_NoGuard(store, self._replica.history.graph, heads=tuple),
            progress=self._replica.progress,
            visible=self.inventory.visible,
        )
