"""Track the state of each segment (the data of one push) on a folder or bucket remote.

Files can arrive late, be damaged, or become redundant. The code uses these words for a segment:

whole       All its files have arrived on the remote, and no damage has been found.
received    Its commits are in the local store, whether they came from this segment or elsewhere.
            Commits that we never shared count only if we downloaded them from this remote.
            Otherwise, a forged header could make us publish a private commit by listing its id.
replaced    Another whole segment contains all its commits and refs, so it is obsolete.
live        It is received and not replaced. A pull returns the refs of the live segments.
usable      It is live and whole, and so are the segments it depends on. A new clone could read it,
            so a push doesn't need to upload its commits again.
"""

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
from pyvcs.sync.transfer.merge_refs import branch_heads, heads_of, merge_known, with_valid_tips
from pyvcs.sync.transfer.visible_store import VisibleStore


@dataclass(slots=True)
class SegmentFile:
    """A file in the remote's `segments/` folder, and its state, such as damaged or obsolete."""

    name: str
    info: FileInfo
    segment: Segment | None = None
    """None until we have read its header."""
    is_whole: bool = False
    replaced_by: str | None = None
    """The name of the segment that replaces it."""
    damage: str | None = None
    """A message that says why it can't be read."""
    has_stub: bool = False
    """Whether it can't be read because an old release has erased a file in it."""


class Inventory:
    """An in-memory list of the segments (one file per push) on a remote, with the state of each.

    It reflects the last directory listing, plus what we have written or deleted since. Its methods
    never contact the remote.
    """

    def __init__(self, replica: Replica) -> None:
        self._replica = replica
        self.files: dict[str, SegmentFile] = {}
        """The segment files by name."""
        self.visible = VisibleStore(replica, offered=())
        """The local objects that a segment may refer to without including them. Reset by `pull`."""

    def update(self, listing: Mapping[str, FileInfo]) -> None:
        """Apply a new directory listing: add new files, drop deleted ones, and keep the rest."""
        for name in self.files.keys() - listing.keys():
            del self.files[name]
        for name, info in listing.items():
            if name in self.files:
                self.files[name].info = info
            else:
                self.files[name] = SegmentFile(name, info)

    def add_written(self, segment: Segment, *, now: float) -> None:
        """Add a segment file that we have just uploaded. `now` is in seconds since 1970."""
        info = FileInfo(segment.size, now)
        self.files[segment.name] = SegmentFile(segment.name, info, segment, is_whole=True)
        self.visible.add(heads_of(segment.header.refs).union(segment.header.heads))
        for name in segment.replaces:
            self.files[name].replaced_by = segment.name

    def mark_damaged(self, name: str, *, reason: str, has_stub: bool = False) -> None:
        """Record that the segment file `name` can't be read.

        Any older segments that were compacted into it are needed again, unless the damaged segment
        has itself been compacted into a newer one.
        """
        damaged = self.files[name]
        damaged.damage = f"{name} can't be used: {reason}"
        damaged.has_stub = has_stub
        damaged.is_whole = False
        for file in self.files.values():
            if file.replaced_by == name:
                file.replaced_by = damaged.replaced_by

    def forget_failures(self) -> None:
        """Let the next pull retry the files that were damaged."""
        for file in self.files.values():
            file.damage = None
            file.has_stub = False

    def is_whole(self, name: str) -> bool:
        """Return whether all files of the segment `name` are on the remote and seem intact."""
        return name in self.files and self.files[name].is_whole

    def replacements(self) -> dict[str, str]:
        """Map the name of each obsolete segment file to that of the newer one that has its data."""
        return {file.name: file.replaced_by for file in self.files.values() if file.replaced_by}

    def replaced_by_any(self, replacements: set[str]) -> set[str]:
        """Return the names of the segment files made obsolete by any file in `replacements`."""
        return {file.name for file in self.files.values() if file.replaced_by in replacements}

    def segments(self) -> list[Segment]:
        """Return all segments whose header we have read."""
        return [file.segment for file in self.files.values() if file.segment]

    def not_replaced(self) -> list[Segment]:
        """Return the segments whose header we have read, except those replaced by a newer one."""
        return [
            file.segment for file in self.files.values() if file.segment and not file.replaced_by
        ]

    def live(self) -> list[Segment]:
        """Return the segments whose commits we have locally, and that no newer segment replaces.

        They are sorted by level, so each comes after the segments it depends on.
        """
        return by_level(segment for segment in self.not_replaced() if self.is_received(segment))

    def usable(self) -> list[Segment]:
        """Return the segments that a push can rely on, because a new clone could read them.

        These are the `live()` segments whose files are complete on the remote, and that depend only
        on other usable segments. Each is listed after the segments it depends on.
        """
        usable: list[Segment] = []
        whole = [segment for segment in self.live() if self.is_whole(segment.name)]
        for _, same_level in groupby(whole, lambda segment: segment.header.level):
            lower_heads = segment_heads(usable)
            usable += [
                segment for segment in same_level if self._builds_only_on(segment, lower_heads)
            ]
        return usable

    def _builds_only_on(self, segment: Segment, heads: set[Oid]) -> bool:
        """Return whether everything that `segment` depends on is reachable from `heads`."""
        needs = segment.header.needs
        if heads.issuperset(needs):
            return True  # This is the usual case, and needs no walk through the history.
        return self.has_all(needs) and not lacking(self._replica, needs, heads)

    def skipped(self) -> list[str]:
        """Return the sorted names of the segment files that the last pull needed but couldn't use.

        For example, a file may be damaged, or not fully copied to the remote yet.
        """
        live = {segment.name for segment in self.live()}
        needed = {file.name for file in self.files.values() if not file.replaced_by}
        return sorted(needed - live)

    def faulty(self) -> list[str]:
        """Return the sorted names of the segment files that `fsck` should report.

        Besides those that the pull had to skip, this includes damaged or incomplete files whose
        commits we were able to get elsewhere.
        """
        needed = [file for file in self.files.values() if not file.replaced_by]
        not_whole = {file.name for file in needed if not file.is_whole}
        return sorted(not_whole.union(self.skipped()))

    def refs_of(self, segments: Iterable[Segment]) -> Refs:
        """Combine the branches and tags stored in `segments`. Their commits must exist locally."""
        return join_refs(self._replica, [segment.header.refs for segment in segments])

    def is_received(self, segment: Segment) -> bool:
        """Return whether we have all commits and tags that `segment` holds or its refs point to."""
        header = segment.header
        if not self.has_all(heads_of(header.refs).union(header.heads)):
            return False
        # A hostile header may name one of our trees or blobs as the head of a branch.
        store = self._replica.store
        return all(store.kind(oid) is Kind.COMMIT for oid in branch_heads(header.refs))

    def has_all(self, oids: Iterable[Oid]) -> bool:
        """Return whether all of `oids` are in the local store.

        Objects that we never shared are treated as missing, so that a malicious remote can't make
        us publish one by referring to its id.
        """
        return all(map(self.visible.has, oids))

    def received_heads(self) -> set[Oid]:
        """Return the newest commits and tags that both we and the remote are known to have.

        They are collected from the headers of the `live()` segments, including their refs.
        """
        live = self.live()
        return segment_heads(live).union(*(heads_of(segment.header.refs) for segment in live))


def join_refs(replica: Replica, states: list[Refs]) -> Refs:
    """Combine several versions of the branches and tags into one, as a sync does.

    `replica` must already have the commits that they point to.
    """
    joined = states[0] if states else Refs(Position(None))
    for refs in states[1:]:
        joined = merge_known(replica, joined, refs)
    return with_valid_tips(replica, joined)


def segment_heads(segments: Iterable[Segment]) -> set[Oid]:
    """Return the newest commits and tags stored in each of `segments`, as one set."""
    return {oid for segment in segments for oid in segment.header.heads}
