"""Hold the changes of a watched folder that may be private. Elsewhere, commits take them like git.

In git, an ignore rule has no effect on a committed file, but you see what you commit. With a
watcher, people add a rule to stop the sync, and then write something private into the file.
"""

from collections.abc import Iterable, Iterator

from pyvcs.merge.conflicts.names import subject_of
from pyvcs.operations.watched.ignored_copies import Original, copies_of_ignored
from pyvcs.queries.taken_changes import Review
from pyvcs.worktree.changes import edited_paths, oid_if_readable
from pyvcs.worktree.filtered_content import HOW_TO_GO_ON, returned_texts
from pyvcs.worktree.ignore_rules import committed_ignore, is_ignored_edit, worktree_ignore
from pyvcs.worktree.skipped import HOW_TO_SHARE, Hold, SkipReason, as_arguments
from pyvcs.worktree.unwanted_files import edits_that_add_a_secret


def ignored_edits(review: Review) -> Iterator[Hold]:
    """Hold the edits of ignored files, and note them, so that copies and renames stay out, too.

    A committed rule counts until its removal is committed, which waits if its file was emptied.
    """
    scan = review.scan
    edited = edited_paths(scan.cache, review.changes)
    if not edited:
        return
    rules = worktree_ignore(scan.worktree), committed_ignore(scan.store, scan.cache.commit)
    ignored = [
        path for path in edited if any(is_ignored_edit(scan.worktree, each, path) for each in rules)
    ]
    names = as_arguments(sorted(set(map(subject_of, ignored))))
    advice = (
        f"to stop syncing it, run `pyvcs rm --cached {names}`; `pyvcs add PATH` shares this edit,"
        " and the line `!/PATH` in .pyvcs/exclude shares all"
    )
    yield Hold(SkipReason.IGNORED, ignored, advice=advice, followed=ignored)


def uncovered_edits(review: Review) -> Iterator[Hold]:
    """Hold the edits whose rule an update has removed, and note them, as `ignored_edits` does.

    A conflict file counts even if its file is no longer committed, because it may quote the edit.
    """
    skips, forced = review.scan.skips, review.scan.forced
    edited = (change.path for change in review.changes if change.found)
    held = [path for path in edited if skips.holds_edit(subject_of(path)) and path not in forced]
    for path in held:
        subject = subject_of(path)
        yield Hold(skips.reason(subject), [path], followed=[path], kept_out=[subject])


def pasted_secrets(review: Review) -> Iterator[Hold]:
    """Hold the edits that turn a committed file into a secret."""
    scan = review.scan
    pasted = edits_that_add_a_secret(scan.store, scan.worktree, scan.cache, review.changes)
    yield Hold(SkipReason.SECRET, pasted, advice=f"take the secret out, or {HOW_TO_SHARE}")


def filtered_texts(review: Review) -> Iterator[Hold]:
    """Hold the files into which an old copy has brought back a text that a filter has removed."""
    scan = review.scan
    if filters := review.replica.filters(scan.cache.commit):
        paths = returned_texts(scan.store, filters, scan.worktree, review.changes)
        yield Hold(SkipReason.FILTERED, paths, advice=HOW_TO_GO_ON)


def copies(review: Review, remembered: Iterable[Original]) -> Iterator[Hold]:
    """Hold the copies of ignored files and of new secrets, and record them for all commits."""
    scan = review.scan
    secrets = [  # The copy of one may be called `.netrc.bak`.
        path
        for path, reason in review.skipped.items()
        if reason in (SkipReason.SECRET, SkipReason.FILTERED)
        if path in scan.changes and scan.changes[path].before is None
    ]
    private = scan.skips.noted.union(secrets)
    found = copies_of_ignored(scan, private, review.changes, remembered)
    yield Hold(SkipReason.COPY, found, followed=secrets, kept_out=found)


def moved_edits(review: Review) -> Iterator[Hold]:
    """Hold the ignored files that `pyvcs mv` has moved with an uncommitted edit."""
    scan = review.scan
    if moved := review.moved_in.keys() & review.taken.keys():
        committed = {change.before.oid for change in scan.changes.values() if change.before}
        oids = {path: oid_if_readable(scan.worktree, review.moved_in[path]) for path in moved}
        yield Hold(SkipReason.COPY, [path for path in moved if oids[path] not in committed])
