"""Find the files whose content has vanished, as after a crash or a wrong `rm`.

A file counts as lost if it was deleted, cut to less than half its size, or overwritten with
garbage. A renamed file doesn't count, and only the changes that a commit would take are checked.

The watcher and the hook `deploy` use this to notice an accident. They only stop if most files are
lost, because people delete files every day.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from itertools import islice

from pyvcs.errors import PyvcsError
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.file_format import BINARY_PROBE, is_binary
from pyvcs.objects.oid import Oid
from pyvcs.queries.renames import uncommitted_renames
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.worktree import WorktreeEntry


@dataclass(frozen=True, slots=True)
class VanishedContent:
    """The files that have lost most of their content. `total_files` stops at twice as many."""

    lost: frozenset[bytes] = frozenset()
    """A renamed file is not lost."""
    total_files: int = 0

    @property
    def is_most_files(self) -> bool:
        """Whether these are several files, and more than half of all."""
        return len(self.lost) > 1 and 2 * len(self.lost) > self.total_files

    @property
    def sentence(self) -> str:
        """The number of vanished files, as a message gives it."""
        return (
            f"{len(self.lost):,} of {self.total_files:,} files have vanished"
            " or lost most of their content"
        )


def vanished_content(replica: Replica, changes: Collection[ChangedFile]) -> VanishedContent:
    """Find the files that were deleted, cut to less than half, or overwritten with garbage."""
    damaged = frozenset(change.path for change in changes if _has_lost_content(replica, change))
    if not damaged:
        return VanishedContent()
    lost = damaged.difference(uncommitted_renames(replica, changes).values())
    files = replica.stat_cache(replica.refs.position.commit).items()
    return VanishedContent(lost, total_files=sum(1 for _ in islice(files, 2 * len(lost))))


def _has_lost_content(replica: Replica, change: ChangedFile) -> bool:
    if change.before is None or parse_conflict_name(change.path):
        return False
    if change.found is None:
        return True
    _, blob = change.before
    has_shrunk = 2 * change.found.stat.size < _blob_size(replica, blob)
    return has_shrunk or _is_garbled(replica, blob, change.found)


def _blob_size(replica: Replica, blob: Oid) -> int:
    return replica.store.blob_size(blob) if replica.store.has(blob) else 0


def _is_garbled(replica: Replica, blob: Oid, found: WorktreeEntry) -> bool:
    """Return whether the start of a file has turned into zeros, or from text into binary data."""
    if not found.mode.is_file:
        return False
    try:
        new = _start_of(replica.worktree.stream(found).pieces())
        if not is_binary(new):
            return False
        old = _start_of(replica.store.blob_stream(blob))
    except PyvcsError, OSError:  # the commit will report this
        return False
    had_content = any(old)
    is_zeroed = not any(new)
    return had_content and (is_zeroed or not is_binary(old))


def _start_of(pieces: Iterable[bytes]) -> bytes:
    return next(iter(pieces), b"")[:BINARY_PROBE]
