"""Select the staged and unstaged changes that go into a commit.

`taken_changes` first excludes files that should not be committed, such as new private keys. This
module narrows the remaining changes down according to the paths and options that the user gave.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum, auto

from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.errors import NothingToCommit, Refused, UnconfirmedFiles
from pyvcs.merge.conflicts.conflict import OpenConflict
from pyvcs.merge.conflicts.names import parse_conflict_name, subject_of
from pyvcs.objects.store.tree_files import Changes
from pyvcs.paths.path_text import in_quotes, path_argument, path_text
from pyvcs.paths.tree_paths import (
    base_name,
    folders_above,
    is_selected,
    is_within,
    join,
    with_folders,
)
from pyvcs.queries.taken_changes import Selection, taken_changes
from pyvcs.queries.worktree_scan import WorktreeScan, unknown_path
from pyvcs.refs.ref import Refs
from pyvcs.refs.stage import staged_files
from pyvcs.replica import Replica
from pyvcs.state.watcher import is_watched
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.displaced_files import inseparable_from, paths_before_aside, pending
from pyvcs.worktree.skipped import GUESSES, HOW_TO_SHARE, Skipped, SkipReason, how_to_ignore
from pyvcs.worktree.worktree import BARE_MARKERS, Worktree, belongs_to_repository
lazy from pyvcs.operations.watched.waiting_list import watched_review


class Take(Enum):
    """Which changes a commit includes, for example only the staged ones or all of them."""

    WORKTREE = auto()
    """The files on disk, for `watch`, pages and the library. A merge omits pre-merge edits."""
    NOTHING = auto()
    """No changes, so that `--amend --only` changes only the message or the author."""
    STAGED = auto()
    """What is staged, and the resolutions of conflicts, so that `resolve` needs no `add`."""
    TRACKED = auto()
    """Staged changes, and unstaged changes to tracked files: `commit -a`."""
    ALL = auto()
    """Staged and unstaged changes, including untracked files: `commit -A`."""


@dataclass(frozen=True, slots=True)
class Selected:
    """The contents of a commit: the `staged` files, plus `changes` from the working tree.

    `skipped` lists the paths that were left out, each with the reason. Some have `advice`.
    """

    scan: WorktreeScan
    staged: Changes
    changes: list[ChangedFile]
    skipped: Skipped
    advice: Mapping[bytes, str]


def select(
    replica: Replica,
    refs: Refs,
    paths: Collection[bytes],
    take: Take,
    resolves: Collection[OpenConflict],
    forced: Collection[bytes],
    matched: Collection[bytes] = (),
    named: Collection[bytes] = (),
    *,
    is_unattended: bool = False,
) -> Selected:
    """Scan the working tree, and return the changes to commit under `paths` (default: all).

    The paths that only a pattern has `matched` count like the files of a folder, not as typed.
    Only those that a person has `named` release what commits skip.
    Raises PathUnknown for an unknown path, and NothingToCommit if the paths are ignored or skipped.
    Raises Refused if the commit would leave out an unresolved local conflict, as after `stash pop`.
    """
    if take is Take.WORKTREE:
        scan = WorktreeScan(replica, refs.position.commit, named, forced)
        if is_unattended:  # The watcher has applied the further guards, and chooses by itself.
            return Selected(scan, {}, *taken_changes(replica, scan))
        return Selected(scan, {}, *_taken_at(replica, scan, paths, staged=()))
    scan = WorktreeScan(replica, refs.index, named, forced)
    if take is Take.NOTHING:
        return Selected(scan, {}, [], {}, {})
    all_staged = staged_files(replica.store, refs)
    staged = [path for path in all_staged if is_selected(path, paths) or subject_of(path) in paths]
    wanted = tracked_changes(scan) if take is Take.TRACKED else set()
    changes, skipped, advice = (
        _taken_at(replica, scan, paths, staged=staged) if paths else _recordable(replica, scan)
    )
    if take is not Take.ALL:
        resolved = set(paths).difference(matched)
        resolved.update((conflict.path for conflict in resolves), _resolved_paths(replica, scan))
        check_no_new_conflict(changes, resolved=resolved)
        wanted |= resolved
        relevant = wanted.union(*map(folders_above, paths))
        changes = narrowed(changes, lambda path: path in wanted or subject_of(path) in wanted)
        skipped = {path: reason for path, reason in skipped.items() if path in relevant}
    unstaged = pending(changes)
    taken = inseparable_from([*staged, *unstaged], {**all_staged, **unstaged})
    staged_and_taken = {path: file for path, file in all_staged.items() if path in taken}
    return Selected(scan, staged_and_taken, changes, skipped, advice)


def narrowed(
    changes: list[ChangedFile], is_chosen: Callable[[bytes], bool], staged: Changes | None = None
) -> list[ChangedFile]:
    """Return the changes at the chosen paths, and those that a commit of these paths needs."""
    by_path = {**(staged or {}), **pending(changes)}
    paths = inseparable_from(list(filter(is_chosen, by_path)), by_path)
    return [change for change in changes if change.path in paths]


def _recordable(replica: Replica, scan: WorktreeScan) -> Selection:
    """Return the `taken_changes`, without the private ones if a watcher would send the commit."""
    if not is_watched(replica.backend):
        return taken_changes(replica, scan)
    return watched_review(replica, scan).finish()


def tracked_changes(scan: WorktreeScan) -> set[bytes]:
    """Return the paths at which tracked files have changed.

    On a case-insensitive file system, `src/a` is still tracked after you rename `src` to `SRC`.
    Its new spelling is included, because a commit of only the old one would delete it.
    """
    paths = {path for path, change in scan.changes.items() if change.before}
    deleted = [path for path in paths if scan.changes[path].found is None]
    return paths.union(scan.worktree.on_disk(path) or path for path in deleted)


def _resolved_paths(replica: Replica, scan: WorktreeScan) -> set[bytes]:
    """Return the paths whose conflicts the user has resolved since the last commit, even partly.

    They are recognized by a change to the conflict file, which lists a file's open conflicts.
    """
    if scan.cache.commit is None or not any(map(parse_conflict_name, scan.changes)):
        return set()
    conflicts = conflicts_without_pointers(replica, scan.cache.commit)
    paths = {path for each in conflicts if each.file in scan.changes for path in each.paths}
    return paths.union(moved_aside(scan, paths))


def moved_aside(scan: WorktreeScan, resolved: Collection[bytes]) -> Iterator[bytes]:
    """Yield both paths of each tracked file that `resolve` has moved out of the way, or back.

    If you choose the file `plan` over a folder of that name, `plan/monday` becomes
    `plan (aside 3f2a9c1e00)/monday`. A commit without the new path would delete that file.
    """
    for path, change in scan.changes.items():
        for former, old_path in paths_before_aside(path):
            other = scan.changes.get(old_path)
            # Anyone can send a file with such a name, which must not publish an untracked one.
            has_moved_back = change.found is None and former in resolved
            if other and (other.before or has_moved_back):
                yield from (other.path, path)


def check_no_new_conflict(changes: Iterable[ChangedFile], *, resolved: Collection[bytes]) -> None:
    """Raise Refused if a file has an uncommitted conflict, and is not listed in `resolved`.

    After a conflicting `stash pop`, for example, a commit would otherwise omit part of the stash.
    """
    for change in changes:
        name = parse_conflict_name(change.path)
        if name and change.before is None and name.subject not in resolved:
            raise Refused(
                f"{in_quotes(name.subject)} has a conflict",
                hint=f"edit it, and run `pyvcs add {path_argument(name.subject)}`",
            )


def stopping_paths(worktree: Worktree, skipped: Skipped) -> dict[bytes, SkipReason]:
    """Return the skipped paths that only look unwanted, so that a person must decide."""

    def is_guess(path: bytes, reason: SkipReason) -> bool:
        if reason is SkipReason.NESTED:  # A bare repository may be a fixture for tests.
            is_bare = any(worktree.marks_bare_folder(join(path, name)) for name in BARE_MARKERS)
            return is_bare and not belongs_to_repository(base_name(path))
        if reason is SkipReason.FILTERED:  # Removed content is certain, but a removed path is not.
            return worktree.was_filtered(path)
        return reason in GUESSES

    return {path: reason for path, reason in skipped.items() if is_guess(path, reason)}


def unconfirmed_paths(
    replica: Replica, paths: Collection[bytes], named: Collection[bytes]
) -> Skipped:
    """Return the new paths that the user must confirm before committing, each with the reason.

    Examples are private keys and very large folders. `--force` confirms them all.
    """
    found: dict[bytes, SkipReason] = {}
    while True:  # The next scan looks into a large folder or bare repository, which may have a key.
        scan = WorktreeScan(replica, replica.refs.index, named, forced=found)
        skipped = changes_at(replica, scan, paths).skipped
        # An edit that waits in a watched folder stops no other file, as for the watcher.
        unknown = {
            path: why for path, why in skipped.items() if not scan.cache.get(subject_of(path))
        }
        new = stopping_paths(scan.worktree, unknown)
        if new.keys() <= found.keys():
            return found
        found |= new


def check_confirmed(
    replica: Replica,
    paths: Collection[bytes],
    named: Collection[bytes],
    skipped: Skipped,
    *,
    staging: bool = False,
) -> None:
    """Raise UnconfirmedFiles if a skipped path, such as a private key, needs confirmation."""
    if not stopping_paths(replica.worktree, skipped):
        return
    reasons = unconfirmed_paths(replica, paths, named)
    if not reasons:
        return
    lines = [f"  {path_text(path)} ({reasons[path].value})" for path in sorted(reasons)]
    ignore_it = f"check each path: {how_to_ignore(replica.worktree.ignore_file())}"
    if staging:
        raise UnconfirmedFiles(
            "\n".join(["nothing was staged, because of these new paths:", *lines]),
            hint=f"{ignore_it}, or stage it with `pyvcs add PATH`",
        )
    raise UnconfirmedFiles(
        "\n".join(["nothing was committed, because of these new paths:", *lines]),
        # Only this list includes the keys inside a large folder, so no warning suggests --force.
        hint=f"{ignore_it}, or {HOW_TO_SHARE}; --force shares them all",
        python=f'{ignore_it}, or share it with `paths=[".", PATH]`',
    )


def _taken_at(
    replica: Replica, scan: WorktreeScan, paths: Collection[bytes], *, staged: Collection[bytes]
) -> Selection:
    """Return the changes to commit and the skipped files under `paths` (default: all).

    Unlike `changes_at`, this raises PathUnknown for a path that doesn't exist.
    """
    if not paths:
        return _without_earlier_edits(replica.refs, _recordable(replica, scan))
    selection = changes_at(replica, scan, paths)
    worktree = scan.worktree
    has_staged = with_folders(staged)
    for path in paths:
        exists = worktree.look(path) is not None or worktree.is_folder(path)
        if not (exists or scan.is_committed(path) or path in has_staged):
            raise unknown_path(path)
    if not (selection.changes or staged):
        _check_none_is_left_out(scan, paths)
    return selection


def changes_at(replica: Replica, scan: WorktreeScan, paths: Collection[bytes]) -> Selection:
    """Return the changes to commit and the skipped files under `paths`, which need not exist."""
    changes, skipped, advice = _recordable(replica, scan)
    worktree = scan.worktree
    all_spellings = {*paths, *_case_renames(worktree, changes, paths)}

    def is_chosen(path: bytes) -> bool:
        return is_selected(path, all_spellings) or subject_of(path) in all_spellings

    chosen = changes
    if paths:
        chosen = narrowed(changes, is_chosen, staged_files(replica.store, replica.refs))
    # A file in a large folder can be committed by name, but not one in a folder the scan skips.
    new = [path for path in paths if not scan.is_committed(path)]
    above = with_folders(new).intersection(worktree.skipped)
    skipped_here = {
        path: reason
        for path, reason in skipped.items()
        if is_selected(path, paths) or path in above
    }
    return Selection(chosen, skipped_here, advice)


def _case_renames(
    worktree: Worktree, changes: list[ChangedFile], paths: Collection[bytes]
) -> set[bytes]:
    """Return the other paths to take if the case of a name in `paths` has changed.

    On a case-insensitive file system, `src/a` and `SRC/a` are one file, and you may type either.
    A commit must not have both spellings of a folder, so all its tracked files are renamed at once.
    """
    deleted = [change.path for change in changes if change.found is None]
    renamed: set[bytes] = set()
    for old, new in filter(None, set(map(worktree.clash, deleted))):
        if typed := [path for path in paths if is_selected(path, (old, new))]:
            renamed.update(typed, (path for path in deleted if is_within(path, old)))
    return renamed.union(worktree.on_disk(path) or path for path in renamed)


def _without_earlier_edits(refs: Refs, selection: Selection) -> Selection:
    """During a merge, exclude the files that were already modified before it began, as git does."""
    if refs.merging is None:
        return selection
    earlier = refs.merging.edited
    return Selection(
        [change for change in selection.changes if change.path not in earlier],
        {path: reason for path, reason in selection.skipped.items() if path not in earlier},
        selection.advice,
    )


def _check_none_is_left_out(scan: WorktreeScan, paths: Collection[bytes]) -> None:
    """Raise NothingToCommit, with an explanation, if a path is ignored or in a skipped folder."""
    new = [path for path in paths if not scan.is_committed(path)]
    for path in new:
        for folder, reason in scan.worktree.skipped.items():
            if path != folder and is_within(path, folder):
                raise NothingToCommit(
                    f"nothing to commit: {in_quotes(path)} is in {in_quotes(folder)},"
                    f" which commits leave out ({reason.value})",
                    hint=f"`pyvcs add {path_argument(folder)}` includes all files of that project"
                    if scan.worktree.has_git(folder)
                    else "to commit it here, move it out of that folder",
                )
    if ignored := [path for path in new if scan.worktree.look(path)]:
        raise NothingToCommit(
            f"nothing to commit: {', '.join(map(in_quotes, ignored))} is new, but ignored",
            hint="`pyvcs status --ignored` shows the rule, such as a line of `.gitignore`",
        )
