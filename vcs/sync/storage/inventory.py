"""The inventory of a storage: its segment files, and what a replica knows about each of them.

These words describe a segment:

whole       All its files have arrived in the storage, and we know of no damage.
received    We have its commits, whether they came from this segment or from elsewhere. Private
            commits count only if they came from this storage: a header can name any id.
replaced    A whole segment has all its commits and refs, so it can be deleted.
live        It is received and not replaced. A pull returns the refs of the live segments.
usable      It is live and whole, and so is what it builds on. A new clone could read it, so
            a push may build on it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import groupby

from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.sync.storage.base import FileInfo
from pyvcs.sync.storage.contents import lacking
from pyvcs.sync.storage.segment import Segment, by_level
from pyvcs.sync.transfer.merge_refs import (
    branch_heads,
    heads_of,
    merge_known,
    with_valid_tips,
)
from pyvcs.sync.transfer.visible_store import VisibleStore


@dataclass(slots=True)
class SegmentFile:
    """A file in `segments/`, and what we have found out about it."""

    name: str
    info: FileInfo
    segment: Segment | None = None
    """None until we have read its header."""
    is_whole: bool = False
    replaced_by: str | None = None
    """The name of the segment that replaces it."""
    damage: str | None = None
    """A message that says why it can't be read."""
    is_too_large: bool = False
    """Whether it was skipped because our disk is full. Then it doesn't count as whole."""


class Inventory:
    """The segment files of the last listing, with the changes of our own pushes since then.

    It makes no request to the storage.
    """

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self.files: dict[str, SegmentFile] = {}
        """The segment files by name."""
        self.visible = VisibleStore(replica, offered=())
        """The objects that a segment may refer to without holding them. Each pull renews it."""

    def update(self, listing: Mapping[str, FileInfo]) -> None:
        """Take over a new listing, and keep what we know about the files that are still there."""
        for name in self.files.keys() - listing.keys():
            del self.files[name]
        for name, info in listing.items():
            if name in self.files:
                self.files[name].info = info
            else:
                self.files[name] = SegmentFile(name, info)

    def add_written(self, segment: Segment, *, now: float) -> None:
        """Record a segment that we have just written. `now` is in seconds since 1970."""
        info = FileInfo(segment.size, now)
        self.files[segment.name] = SegmentFile(segment.name, info, segment, is_whole=True)
        self.visible.add(heads_of(segment.header.refs).union(segment.header.heads))
        for name in segment.replaces:
            self.files[name].replaced_by = segment.name

    def mark_damaged(self, name: str, *, reason: str) -> None:
        """Record that a segment can't be read.

        The segments that it replaced are needed again, unless it has a replacement itself.
        """
        damaged = self.files[name]
        damaged.damage = f"{name} can't be used: {reason}"
        damaged.is_whole = False
        for file in self.files.values():
            if file.replaced_by == name:
                file.replaced_by = damaged.replaced_by

    def forget_failures(self) -> None:
        """Let the next pull try the damaged and the large segments again."""
        for file in self.files.values():
            file.damage = None
            file.is_too_large = False

    def is_whole(self, name: str) -> bool:
        """Return whether a segment is listed and whole."""
        return name in self.files and self.files[name].is_whole

    def replacements(self) -> dict[str, str]:
        """Return the name of each replaced segment, with the name of its replacement."""
        return {file.name: file.replaced_by for file in self.files.values() if file.replaced_by}

    def replaced_by_any(self, replacements: set[str]) -> set[str]:
        """Return the names of the segments that one of these replaces."""
        return {file.name for file in self.files.values() if file.replaced_by in replacements}

    def segments(self) -> list[Segment]:
        """Return all segments whose header we have read."""
        return [file.segment for file in self.files.values() if file.segment]

    def not_replaced(self) -> list[Segment]:
        """Return the segments whose header we have read, except for the replaced ones."""
        return [
            file.segment for file in self.files.values() if file.segment and not file.replaced_by
        ]

    def live(self) -> list[Segment]:
        """Return the live segments, by level."""
        return by_level(segment for segment in self.not_replaced() if self.is_received(segment))

    def usable(self) -> list[Segment]:
        """Return the usable segments, by level."""
        usable: list[Segment] = []
        whole = [segment for segment in self.live() if self.is_whole(segment.name)]
        for _, same_level in groupby(whole, lambda segment: segment.header.level):
            lower_heads = segment_heads(usable)
            usable += [
                segment for segment in same_level if self._builds_only_on(segment, lower_heads)
            ]
        return usable

    def _builds_only_on(self, segment: Segment, heads: set[Oid]) -> bool:
        """Return whether these heads, which we have, reach everything that a segment needs."""
        needs = segment.header.needs
        if heads.issuperset(needs):
            return True  # This is the usual case, and needs no walk through the history.
        return self.has_all(needs) and not lacking(self._replica, needs, heads)

    def skipped(self) -> list[str]:
        """Return the names of the segments whose commits or refs we could not take, sorted."""
        live = {segment.name for segment in self.live()}
        needed = {file.name for file in self.files.values() if not file.replaced_by}
        return sorted(needed - live)

    def faulty(self) -> list[str]:
        """Return the skipped segments, and damaged ones whose commits came from other segments."""
        needed = [file for file in self.files.values() if not file.replaced_by]
        not_whole = {file.name for file in needed if not file.is_whole}
        return sorted(not_whole.union(self.skipped()))

    def refs_of(self, segments: Iterable[Segment]) -> Refs:
        """Return the join of the refs of some received segments."""
        return join_refs(self._replica, [segment.header.refs for segment in segments])

    def is_received(self, segment: Segment) -> bool:
        """Return whether we have the heads of a segment and of its refs."""
        header = segment.header
        if not self.has_all(heads_of(header.refs).union(header.heads)):
            return False
        # A hostile header may name one of our trees or blobs as the head of a branch.
        store = self._replica.store
        return all(store.kind(oid) is Kind.COMMIT for oid in branch_heads(header.refs))

    def has_all(self, oids: Iterable[Oid]) -> bool:
        """Return whether we have all these objects. Private objects don't count."""
        return all(map(self.visible.has, oids))

    def received_heads(self) -> set[Oid]:
        """Return the heads of the live segments and of their refs."""
        live = self.live()
        return segment_heads(live).union(*(heads_of(segment.header.refs) for segment in live))


def join_refs(replica: Replica, states: list[Refs]) -> Refs:
    """Return the join of any number of refs whose heads the replica has."""
    joined = states[0] if states else Refs(Position(None))
    for refs in states[1:]:
        joined = merge_known(replica, joined, refs)
    return with_valid_tips(replica, joined)


def segment_heads(segments: Iterable[Segment]) -> set[Oid]:
    """Return the heads of all these segments."""
    return {oid for segment in segments for oid in segment.header.heads}
