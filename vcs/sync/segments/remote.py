"""StorageRemote: pull from a storage and push to it, without any coordination.

Idea.        Each push writes one segment that never changes. Segments name the commits that they
             build on, never each other's packs. So any writer may replace some segments by one
             that has their commits and refs, while others build on them.
Invariant.   1. A segment builds only on commits in segments of lower levels.
             2. A segment is deleted only after another was written that has all its commits and
             refs, and no higher level. So what the levels up to any n hold only grows. Without
             levels, two compactions could each build on what the other one deletes.
Cost.        One listing, one request for each new file, and one for all deletions. Compaction
             leaves about a dozen segments, and writes each byte O(log n) times.
Source.      Log-structured merge trees (O'Neil et al., 1996), with size-tiered compaction.
Not handled. The commits of a deleted branch stay, because a writer may be building on them.
"""

from __future__ import annotations

import random
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from functools import partial, reduce
from itertools import groupby

from pyvcs.errors import (
    Corrupt,
    NotFound,
    PyvcsError,
    Refused,
)
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Position, Ref, Refs
from pyvcs.replica import Replica
from pyvcs.sync.segments.contents import (
    BAD_OBJECTS,
    count_commits,
    lacking,
    read_blocks,
    read_segment,
    receive_blocks,
    write_segment,
)
from pyvcs.sync.segments.files import StorageFiles
from pyvcs.sync.segments.header_cache import HeaderCache
from pyvcs.sync.segments.segment import (
    MAX_NUMBER,
    PACK_NAME,
    PACKS,
    SEGMENT_NAME,
    SEGMENTS,
    Header,
    Segment,
    by_level,
    compaction_start,
)
from pyvcs.sync.storages.storage import FileInfo
from pyvcs.sync.transfer.merge_refs import (
    branch_heads,
    heads_of,
    merge_known,
    offers_better_tip,
    with_valid_tips,
    would_update_refs,
)
from pyvcs.sync.transfer.stubs import stubs_here
from pyvcs.worktree.disk import is_out_of_space

COMPACT_AT = (8, 16)
"""A push compacts a run of so many segments. It draws the number, so that writers differ."""

MAX_LISTINGS = 20
"""A pull lists again if a file was missing, until the listing stays the same, or this often."""

ABANDONED_SECONDS = 7 * 24 * 60 * 60
"""A repack removes files of this age that are unreadable, or that no segment names."""


class StorageRemote:
    """One replica's view of a storage. Only one thread may use it at a time.

    A push builds on the last pull, however old that is. The attributes describe the last pull.
    """

    def __init__(self, replica: Replica, files: StorageFiles) -> None:
        self._replica = replica
        self.files = files
        self._cache = HeaderCache(replica.backend, files)
        self._listing: dict[str, FileInfo] = {}
        self._segments: dict[str, Segment] = {}  # those whose header we know
        self._whole: set[str] = set()  # those whose files are all there
        self._replaced: dict[str, str] = {}  # with the name of the replacement
        self._inline: dict[str, bytes] = {}  # blocks that came with a header
        self.exists = True
        """False if the place has no file `format`. The next push writes it."""
        self.damaged: dict[str, str] = {}
        """The segments that can't be read, each with a message that says why."""
        self.too_large: set[str] = set()
        """The segments that were skipped because our disk is full."""
        self.is_rolled_back = False
        """Whether the storage lacks commits or refs that it had at the pull before."""

    # -- pulling ---------------------------------------------------------------------------------

    def pull(self, *, skip_if_full: bool = False) -> Refs:
        """Receive the objects of all segments, and return the join of their refs.

        No ref of the replica moves. Segments that are damaged or incomplete are left out: see
        `skipped`. With `skip_if_full`, so are those that don't fit on our disk, provided that we
        have some commits of the storage. Raises the errors of `check_format`.
        """
        self.too_large = set()
        self.damaged, before = {}, None
        for _ in range(MAX_LISTINGS):
            listed = self.files.storage.list(SEGMENTS)
            self._listing = {name: listed[name] for name in listed if SEGMENT_NAME.fullmatch(name)}
            if self._listing == before:
                break
            self._replica.store.refresh()
            self._read_headers()
            self._replaced = self._still_replaced()
            self._receive(skip_if_full=skip_if_full)
            self._replaced |= self._find_newly_replaced()
            self._receive_tips()
            if not self.skipped():
                break
            before = self._listing
        self.is_rolled_back = self._has_lost(self._cache.segments)
        self._update_cache()
        return self._join(each.header.refs for each in self._live())

    def skipped(self) -> list[str]:
        """Return the segments whose commits or refs we could not take."""
        taken = {each.name for each in self._live()}
        return sorted(self._listing.keys() - taken - self._replaced.keys())

    def faulty(self) -> list[str]:
        """Return the skipped segments, and damaged ones whose commits came from other segments."""
        not_whole = self._listing.keys() - self._whole - self._replaced.keys()
        return sorted(not_whole.union(self.skipped()))

    def _read_headers(self) -> None:
        """Download the segments that we don't know yet, and find out which are whole."""
        known = {**self._segments, **self._cache.segments}
        self._segments = {name: known[name] for name in self._listing.keys() & known.keys()}
        if self._cache.segments.keys().isdisjoint(self._listing):
            self.exists = self.files.check_format()
        new = sorted(self._listing.keys() - self._segments.keys() - self.damaged.keys())
        self._segments |= {each.name: each for each in self.files.map(self._download, new) if each}
        if self._listing and not self._segments and not self.exists:
            raise Corrupt(
                f"{self.files.name} has no file `format`, and no segment that can be read",
                hint="check the address, and the key if it is encrypted",
            )
        self._whole = self._find_whole()

    def _download(self, name: str) -> Segment | None:
        """Return a segment, or None if it is damaged or was just replaced."""
        try:
            found = read_segment(self.files, name, self._listing[name].size)
        except Corrupt as error:
            self.damaged[name] = error.message
            return None
        if found is None:
            return None
        segment, self._inline[name] = found
        return segment

    def _find_whole(self) -> set[str]:
        """Return the segments whose files have all arrived, and have no known damage.

        Where no other tool touches the files, the packs of cached segments are still there.
        """
        storage = self.files.storage
        cached = () if storage.delete_delay else self._cache.segments
        packs = {name: segment.packs for name, segment in self._segments.items()}
        packs = {name: packs[name] for name in packs if packs[name] and name not in cached}
        listed = storage.list(PACKS) if packs else {}
        sizes = {(name, info.size) for name, info in listed.items()}
        return {
            name
            for name, each in self._segments.items()
            if each.size == self._listing[name].size
            and sizes.issuperset(packs.get(name, {}).items())
        }.difference(self.damaged, self.too_large)

    def _receive(self, *, skip_if_full: bool) -> None:
        """Receive the segments whose heads we lack. A replacement comes before what it replaces."""
        waiting = by_level(self._segments[name] for name in self._whole - self._replaced.keys())
        before = 0
        while len(waiting) != before:  # a higher level may have repaired a lower one
            before = len(waiting)
            for segment in waiting:
                if not self._has(segment.header.heads) and self._has(segment.header.needs):
                    self._receive_if_it_fits(segment, skip_if_full=skip_if_full)
            waiting = [each for each in waiting if each.name in self._whole]
            waiting = [each for each in waiting if not self._has(each.header.heads)]

    def _receive_if_it_fits(self, segment: Segment, *, skip_if_full: bool) -> None:
        try:
            self._receive_segment(segment)
        except OSError as error:
            # Without any commit of the storage, a push could mix two unrelated projects.
            may_skip = skip_if_full and bool(self._live())
            if not may_skip or not is_out_of_space(error):
                raise
            self.too_large.add(segment.name)
            self._whole.remove(segment.name)

    def _receive_tips(self) -> None:
        """Receive the segments that offer a tip which we lack, unless its heads are outdated."""
        live = self._live()
        lacked = [
            (each, name, ref)
            for each in live
            for name, ref in each.header.refs.branches.items()
            if ref.tip and not self._has([ref.tip]) and self._has(each.header.needs)
        ]
        stored = self._join(each.header.refs for each in live if lacked)
        for segment, name, ref in lacked:
            is_wanted = stored.branch(name).oids == ref.oids and segment.name in self._whole
            if is_wanted and ref.tip and not self._has([ref.tip]):
                self._receive_segment(segment)
        self._inline = {}

    def _receive_segment(self, segment: Segment) -> None:
        blocks = read_blocks(self.files, segment, self._inline.get(segment.name))
        try:
            receive_blocks(self._replica, blocks, segment.header)
        except BAD_OBJECTS as error:
            self.damaged[segment.name] = f"{segment.name} can't be used: {error.message[:300]}"
            self._whole.remove(segment.name)

    def _has_lost(self, before: Mapping[str, Segment]) -> bool:
        """Return whether a segment is gone without a replacement."""
        gone = [each for name, each in before.items() if name not in self._listing]
        gone = [each for each in gone if self._is_here(each)]
        if not gone or self.skipped():  # the replacement may be on its way
            return False
        usable = self._usable()
        refs = self._join(each.header.refs for each in gone)
        stored = self._join(each.header.refs for each in usable)
        return would_update_refs(self._replica, refs, to=stored)

    def _update_cache(self) -> None:
        """Cache the whole segments. A cached one stays if it was damaged, so we can replace it."""
        names = self._segments.keys() & {*self._whole, *self._cache.segments}
        self._cache.update({name: self._segments[name] for name in names}, self._replaced)

    # -- what the storage holds ------------------------------------------------------------------

    def stored_refs(self) -> Refs:
        """Return the refs that a clone of the storage would get, as far as we can tell."""
        return self._join(each.header.refs for each in self._usable())

    def _live(self) -> list[Segment]:
        """Return the segments whose commits we have and that are not replaced, by level."""
        found = (each for name, each in self._segments.items() if name not in self._replaced)
        return by_level(filter(self._is_here, found))

    def _usable(self) -> list[Segment]:
        """Return the live segments that are whole, and whose needs lower levels meet."""
        usable: list[Segment] = []
        whole = (each for each in self._live() if each.name in self._whole)
        for _, same_level in groupby(whole, lambda each: each.header.level):
            known = _heads(usable)
            usable += [
                each
                for each in same_level
                if self._has(each.header.needs)
                and not lacking(self._replica, each.header.needs, known)
            ]
        return usable

    def _still_replaced(self) -> dict[str, str]:
        """Return the segments that the cache knows as replaced, if the replacement is still whole.

        Headers never change, so two of them are compared only once. But files can be lost at any
        time, both in the storage and here, and then we need the replaced segments again.
        """
        replaced = {
            old: new
            for old, new in self._cache.replaced.items()
            if old in self._listing and new in self._whole
        }
        newest = set(replaced.values()) - replaced.keys()
        has_their_commits = all(self._is_here(self._segments[name]) for name in newest)
        return replaced if has_their_commits else {}

    def _find_newly_replaced(self) -> dict[str, str]:
        """Return the further segments that a whole one replaces, each with the name of that one."""
        candidates = self._listing.keys() - self._replaced.keys()
        whole = (self._segments[name] for name in self._whole)
        replacements = [segment for segment in whole if not candidates.isdisjoint(segment.replaces)]
        replaced = {}
        for new in by_level(filter(self._is_here, replacements)):
            for name in candidates.intersection(new.replaces):
                old = self._segments.get(name)
                if old is None or (self._is_here(old) and self._covers(new.header, old.header)):
                    replaced[name] = new.name
        return replaced

    def _covers(self, new: Header, old: Header) -> bool:
        """Return whether a header has the commits and refs of another, and no higher level."""
        return (
            new.level <= old.level
            and self._has(new.needs)
            and not lacking(self._replica, old.heads, {*new.heads, *new.needs})
            and not would_update_refs(self._replica, old.refs, to=new.refs)
        )

    def _is_here(self, segment: Segment) -> bool:
        """Return whether we have the heads of a segment and of its refs."""
        header, kind = segment.header, self._replica.store.kind
        return self._has([*header.heads, *heads_of(header.refs)]) and all(
            kind(oid) is Kind.COMMIT for oid in branch_heads(header.refs)
        )

    def _has(self, oids: Iterable[Oid]) -> bool:
        store = self._replica.store
        return all(store.has(oid) and not store.is_stub(oid) for oid in oids)

    def _join(self, states: Iterable[Refs]) -> Refs:
        replica = self._replica
        joined = reduce(partial(merge_known, replica), [*states] or [Refs(Position(None))])
        return with_valid_tips(replica, joined)

    # -- pushing ---------------------------------------------------------------------------------

    def push(self, refs: Refs, *, repack: bool = False) -> int | None:
        """Store refs, and return the number of commits that the storage lacked.

        Returns None if it had everything. With `repack`, the new segment replaces all others whose
        commits we have. Raises NotFound or Corrupt if `refs` need an object that is lost here.
        """
        if not self.exists:
            if not self.files.check_format():  # another machine may have written it since the pull
                self.files.write_format()
            self.exists = True
        usable = self._usable()
        stored = self._join(each.header.refs for each in usable)
        changed = _changed(refs, since=stored)
        count = None
        if would_update_refs(self._replica, changed, to=stored):
            new = lacking(self._replica, heads_of(changed), _heads(usable))
            count = count_commits(self._replica, new)
        if repack:
            self._repack(changed, usable)
        elif count is not None or any(each.name in self.damaged for each in self._live()):
            self._write_and_compact(changed, usable)
        elif offers_better_tip(self._replica, changed, to=stored):
            with suppress(OSError, PyvcsError):  # we may only read, and have nothing else to write
                self._write_and_compact(changed, usable)
        with suppress(OSError, PyvcsError):  # the push is done, and the next one tries again
            self._delete_replaced(self.files.storage.delete_delay)
        self._update_cache()
        return count

    def _repack(self, refs: Refs, usable: list[Segment]) -> None:
        """Replace all segments that we have read. Erased content gets no time of grace.

        A stub that we didn't erase must not destroy content, so that is read from there first.
        """
        store = self._replica.store
        if any(map(store.wants, {*stubs_here(self._replica)} - self.forgotten())):
            for segment in usable:
                self._receive_segment(segment)
        written = self._write(refs, usable, replaces=self._live())
        if written.header.stubs or store.erased:
            self._delete_replaced(0)
        self._delete_abandoned()

    def forgotten(self) -> set[Oid]:
        """Return the blobs for which a segment that is not replaced has a stub."""
        names = self._segments.keys() - self._replaced.keys()
        return {oid for name in names for oid in self._segments[name].header.stubs}

    def _write_and_compact(self, refs: Refs, usable: list[Segment]) -> None:
        """Write a segment that replaces the unusable ones, and the top levels if they are many."""
        run = usable[compaction_start([each.total_size for each in usable]) :]
        replaces = [each for each in self._live() if each not in usable]
        replaces += run if len(run) >= random.randint(*COMPACT_AT) else []
        if replaces:
            with suppress(NotFound, Corrupt, Refused):  # objects lost here, or too many refs
                self._write(refs, usable, replaces=replaces, may_forget=False)
                return
        self._write(refs, usable, replaces=())

    def _write(
        self,
        refs: Refs,
        usable: list[Segment],
        *,
        replaces: Collection[Segment],
        may_forget: bool = True,
    ) -> Segment:
        highest = max((each.number for each in self._segments.values()), default=0)
        number = min(highest + 1, MAX_NUMBER)
        level = min([number, *(old.header.level for old in replaces)])
        segment = write_segment(
            self._replica,
            self.files,
            self._join([refs, *(old.header.refs for old in replaces)]),
            known=_heads(each for each in usable if each.header.level < level),
            number=number,
            level=level,
            replaces=replaces,
            forgotten=self.forgotten(),
            may_forget=may_forget,
        )
        self._segments[segment.name] = segment
        self._listing[segment.name] = FileInfo(segment.size, self._now())
        self._whole.add(segment.name)
        self._replaced |= dict.fromkeys(segment.replaces, segment.name)
        return segment

    def _delete_replaced(self, delay: float) -> None:
        """Delete the replaced segments and their packs, also those that killed writers left."""
        now = self._now()
        old_enough = {name for name, info in self._listing.items() if info.modified + delay < now}
        names = {old for old, new in self._replaced.items() if not delay or new in old_enough}
        if names:
            rest = {name: each for name, each in self._segments.items() if name not in names}
            packs = _packs(self._segments.values()) - _packs(rest.values())
            self.files.storage.delete([*sorted(names), *sorted(packs)])
            self._segments = rest
            self._listing = {name: self._listing[name] for name in self._listing.keys() - names}
            self._whole -= names
            self._replaced = {name: self._replaced[name] for name in self._replaced.keys() - names}

    def _delete_abandoned(self) -> None:
        """Delete old files: segments without a readable header, and packs that none names."""
        if not self.files.unreadable.isdisjoint(self._listing):
            return  # it may be whole for others, and we don't know which packs it names
        named = _packs(self._segments.values())
        packs = self.files.storage.list(PACKS)
        unused = {name: packs[name] for name in packs.keys() - named if PACK_NAME.fullmatch(name)}
        unreadable = self._listing.keys() & self.damaged.keys() - self._segments.keys()
        unused |= {name: self._listing[name] for name in unreadable}
        old = [name for name in unused if unused[name].modified + ABANDONED_SECONDS < self._now()]
        if old:
            self.files.storage.delete(old)

    def _now(self) -> float:
        return self._replica.now_ms() / 1000


def _heads(segments: Iterable[Segment]) -> set[Oid]:
    return {oid for each in segments for oid in each.header.heads}


def _packs(segments: Iterable[Segment]) -> set[str]:
    return {name for segment in segments for name in segment.packs}


def _changed(refs: Refs, *, since: Refs) -> Refs:
    """Return the branches and tags that differ, without those whose heads are lost."""
    branches, tags = (
        {name: ref for name, ref in new.items() if ref not in (old.get(name), Ref())}
        for new, old in ((refs.branches, since.branches), (refs.tags, since.tags))
    )
    return Refs(Position(None), branches=branches, tags=tags)
