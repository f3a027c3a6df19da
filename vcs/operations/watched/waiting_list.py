"""Make the list of what a watcher doesn't commit, and find what `pyvcs add` has released from it.

The list is a `Review`, with the guards of every commit and those of this module. The watcher's
commit, its log, `status`, the notification and the note in the folder all come from it.
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.objects.store.tree_files import Changes
from pyvcs.operations.watched.archives import private_archives
from pyvcs.operations.watched.ignored_copies import Original, originals_to_remember
from pyvcs.operations.watched.lost_zeros import lost_zeros
from pyvcs.operations.watched.private_changes import (
    copies,
    filtered_texts,
    ignored_edits,
    moved_edits,
    pasted_secrets,
    uncovered_edits,
)
from pyvcs.operations.watched.released_paths import related_names, released_paths
from pyvcs.operations.watched.unguarded_files import unguarded_files
from pyvcs.paths.tree_paths import folders_above, path_prefixes
from pyvcs.queries.renames import uncommitted_renames
from pyvcs.queries.taken_changes import Review
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.ref import Position
from pyvcs.refs.stage import staged_files
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.displaced_files import inseparable_from, pending
from pyvcs.worktree.held_files import TiedPaths
from pyvcs.worktree.skipped import Hold, Notes, SkipReason

_FOR_ALL_COMMITS = ignored_edits, uncovered_edits, pasted_secrets, filtered_texts, unguarded_files
"""A watcher sends each commit, whoever has made it. So `add` and `commit` have these, too."""

_FOR_THE_WATCHER = moved_edits, private_archives, lost_zeros

_REPLACES_NOTHING = SkipReason.DELETION, SkipReason.TIED, SkipReason.LOST_ZEROS


class Release(NamedTuple):
    """The `changes` that waited until you added the `names`."""

    names: frozenset[bytes]
    position: Position
    changes: tuple[ChangedFile, ...]
    files: Changes
    """Their contents as you have added them. A later edit has to pass the guards again."""
    unnamed: list[ChangedFile]
    """All that a commit could take now, except for the deletions that you have named."""


def watched_review(replica: Replica, scan: WorktreeScan, *, is_unattended: bool = False) -> Review:
    """Begin a review with the guards that each commit in a watched folder has."""
    review = Review(replica, scan, is_unattended=is_unattended)
    for guard in _FOR_ALL_COMMITS:
        review.apply(guard(review))
    return review


class WatcherGuards:
    """The guards of one watcher, which remember the ignored files from one poll to the next."""

    def __init__(self) -> None:
        self._originals: list[Original] = []

    def review(self, replica: Replica, named: Collection[bytes] = ()) -> Review:
        """Scan the working tree, and apply all guards."""
        scan = WorktreeScan(replica, replica.refs.position.commit, named)
        review = watched_review(replica, scan, is_unattended=True)
        review.apply(copies(review, self._originals))
        self._originals = originals_to_remember(scan.worktree, scan.skips, self._originals)
        for guard in _FOR_THE_WATCHER:
            review.apply(guard(review))
        review.hold_dependents()
        review.apply(_deleted_together(review))
        review.finish()
        return review

    def release(self, review: Review, busy: Collection[bytes]) -> Release | None:
        """Return what you have added of the list, or of the `busy` files of the previous poll."""
        replica = review.replica
        names = related_names(released_paths(replica), {*review.skipped, *busy})
        if not names:
            return None
        refs = replica.refs
        staged = staged_files(replica.store, refs)
        taken = self.review(replica, names).changes
        freed = [each for each in taken if each.path in busy or each.path not in review.taken]
        added = {each.path for each in freed if names & set(path_prefixes(subject_of(each.path)))}
        added = inseparable_from(added, pending(taken))
        files = {path: staged[path] for path in added if path in staged}
        if files.keys() == added:  # Otherwise, a deletion may belong to a file that came later.
            files |= {each.path: None for each in freed if not (each.found or each.path in added)}
        changes = tuple(change for change in taken if change.path in files)
        unnamed = [change for change in taken if change.path not in added or not change.before]
        return Release(names, refs.position, changes, files, unnamed) if changes else None


def not_updated_yet(review: Review) -> Iterator[Hold]:
    """Hold the edits of files whose newer version a sync could not write. It reports them."""
    tied = TiedPaths(review.replica.refs.held)
    yield Hold(
        SkipReason.OWN_FILE, [path for path in review.taken if path in tied], is_listed=False
    )


def _deleted_together(review: Review) -> Iterator[Hold]:
    """Hold the deletions that turned up together with an entry of the list, which may replace them.

    Its content proves nothing: it may be encrypted, converted, or in a folder that no scan enters.
    """
    deleted = {change.path for change in review.changes if change.found is None}
    arrivals = [path for path, reason in review.skipped.items() if reason not in _REPLACES_NOTHING]
    if arrivals and deleted:
        deleted.difference_update(uncommitted_renames(review.replica, review.changes).values())
    # To delete only a conflict file is a resolution.
    files = frozenset(path for path in deleted if subject_of(path) in deleted)
    ties, old = {}, dict(review.scan.skips.record.notes.ties)
    for path in arrivals:
        # Once you commit a file of a skipped folder, the others are listed, but are not new.
        if known := [each for each in (path, *folders_above(path)) if each in old]:
            ties[path] = files & old[known[0]]
    unexplained = files.difference(*ties.values())
    ties = {path: ties.get(path, unexplained) for path in arrivals}
    notes, outdated = Notes(ties=set(ties.items())), Notes(ties=old.items())
    yield Hold(SkipReason.TIED, set().union(*ties.values()), notes=notes, outdated=outdated)
