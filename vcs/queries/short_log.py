"""A log of oids and subjects, for `log --oneline`, with a cache of the subjects.

Idea.        The subject of a commit never changes, and the commit graph numbers the commits. So a
             list, indexed by these numbers, replaces reading the commits.
Invariant.   The cache is valid only while the graph starts with the same lines as when it was
             written (compared by hash), because only then a number still means the same commit.
Cost.        About 50 bytes per commit. Each short log reads the cache, and few write it.
Not handled. Histories of more than MAX_LINES commits, and subjects longer than MAX_SUBJECT: these
             commits are always read.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from pyvcs.objects.commit import subject_of
from pyvcs.objects.graph.walk import latest_first
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.state.cache_file import checked, with_checksum

KEY, MAGIC = "subject-cache", b"pyvcsSC\x01"

MANY = 500
"""After reading this many commits, save the cache."""

MAX_LINES = 300_000
"""Longest commit graph to cache. The cache then has about 15 MB."""

MAX_SUBJECT = 200
"""Longest subject to cache, in characters."""


def short_log(
    replica: Replica, tips: Collection[Oid], *, many: int = MANY
) -> Iterator[tuple[Oid, str]]:
    """Yield oid and subject of `tips` and their ancestors, newest first.

    Then saves the cache, if more than `many` commits had to be read.
    """
    graph = replica.history.graph
    starts = {graph.ensure(tip) for tip in tips}
    cache = _SubjectCache(replica, many=many)
    subjects = cache.subjects
    for position in latest_first(graph.parents_for_a_walk(), graph.rank_at, starts):
        subject = subjects[position]
        yield graph.oid(position), cache.read(position) if subject is None else subject
    cache.save()


class _SubjectCache:
    """The `subjects` of a replica's commits, by position in the commit graph; None is unknown."""

    def __init__(self, replica: Replica, *, many: int) -> None:
        self._backend, self._store, self._many = replica.backend, replica.store, many
        self._graph = replica.history.graph
        self._added = 0
        digest, subjects = checked(MAGIC, self._backend.read(KEY)) or (b"", [])
        lines = len(self._graph)
        if len(subjects) > lines or digest != self._graph.digest(len(subjects)):
            subjects = []
        self.subjects: list[str | None] = subjects + [None] * (lines - len(subjects))

    def read(self, position: int) -> str:
        """Read the subject of a commit, and add it to the cache."""
        message = self._store.canonical(self._graph.oid(position)).partition(b"\n\n")[2]
        subject = subject_of(message.decode("utf-8", "replace"))
        if len(subject) <= MAX_SUBJECT:
            self.subjects[position] = subject
            self._added += 1
        return subject

    def save(self) -> None:
        """Write the cache if many commits were added. Errors are ignored."""
        lines = len(self.subjects)
        if self._added <= self._many or lines > MAX_LINES:
            return
        value = self._graph.digest(lines), self.subjects
        try:
            self._backend.append(KEY, with_checksum(MAGIC, value), at=0, durable=False)
        except OSError:
            return
        self._added = 0
