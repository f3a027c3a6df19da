"""Run a filter: plan the new history, ask, and apply it.

The repository is locked from the plan to the end, so a filter takes only what it has shown.
"""

from collections.abc import Callable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace

from pyvcs.errors import Refused
from pyvcs.ext.filter.choose_filters import (
    Apply,
    Request,
    applied_filters,
    has_been_through,
    new_filters,
    with_new_filters,
)
from pyvcs.ext.filter.local_files import DroppedFile, WorktreePlan, set_aside
from pyvcs.ext.filter.rewrite import Changes
from pyvcs.ext.filter.storage_copy import copy_of_storage, remove_copy
from pyvcs.ext.filter.targets import RepositoryTarget, StorageTarget, Target
from pyvcs.history.notices import DropPath
from pyvcs.paths.path_text import path_argument, some_paths
from pyvcs.replica import Replica
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.transaction import recover_checkout, transaction
from pyvcs.worktree.removed_texts import Texts


@dataclass(frozen=True, slots=True)
class Preview:
    """What a filter does. `here` and `in_storage` are None if that history stays as it is."""

    here: Changes | None
    in_storage: Changes | None
    worktree: WorktreePlan
    dropped: Sequence[DroppedFile]
    """The files that may exist nowhere else."""
    leftovers: set[bytes]
    """The paths at which something stays that the filter removes elsewhere."""
    originals: Sequence[DroppedFile]
    """The current files that may break. They are set aside with the text still in them."""

    @property
    def may_break(self) -> set[bytes]:
        """The paths of all originals that are set aside, from commits and from the working tree."""
        return {file.path for file in self.originals}.union(self.worktree.may_break)

    def all_changes(self) -> Changes:
        """Return the changes of both histories together."""
        total = Changes()
        for changes in filter(None, (self.here, self.in_storage)):
            total.update(changes)
        return total


def filter_history(
    replica: Replica,
    request: Request,
    *,
    texts: Texts,
    confirm: Callable[[Preview], None],
    storage: StorageFiles | None = None,
) -> Preview | None:
    """Filter a repository, and a `storage` alike. Return what was done, or None if nothing was.

    `confirm` may raise an error, and then nothing has changed. This also finishes an earlier run
    that was interrupted. Raises Refused if a text is mistyped, if the secret would stay, or if
    another command is in progress. Raises Corrupt or ObjectMissing for damage in what stays.
    """
    if storage is not None:
        replica.check_may_send()
    recover_checkout(replica)
    with transaction(replica, "filter", maintenance=True) as tx, ExitStack() as stack:
        remove_copy(replica)
        ours = RepositoryTarget(replica, tx)
        theirs = None
        if storage is not None:
            theirs = StorageTarget(stack.enter_context(copy_of_storage(replica, storage)))
        _plan(request, ours, theirs, texts, stack)
        preview = _preview(ours, theirs, texts)
        _confirm_and_set_aside(replica, preview, confirm)
        ours.apply()
        if theirs is not None:
            theirs.apply()
        return preview


def filter_bucket(
    cache: Replica,
    bucket: StorageFiles,
    request: Request,
    *,
    texts: Texts,
    confirm: Callable[[Preview], None],
) -> Preview | None:
    """Filter a repository that lives in a bucket, as `filter_history` does.

    Its `cache` only lends its folder and its objects. Each machine empties its own when it reads.
    """
    with transaction(cache, "filter", maintenance=True), ExitStack() as stack:
        target = StorageTarget(stack.enter_context(copy_of_storage(cache, bucket)))
        _plan(request, target, None, texts, stack)
        preview = None
        if target.is_needed:
            dropped = target.current_but_dropped(target.current)
            preview = Preview(
                target.rewrite.changes,
                None,
                WorktreePlan(),
                dropped,
                target.leftovers(texts),
                target.originals(),
            )
        _confirm_and_set_aside(cache, preview, confirm)
        target.apply()
        return preview


def _plan(
    request: Request, ours: Target, theirs: StorageTarget | None, texts: Texts, stack: ExitStack
) -> None:
    """Plan the same filters for both targets."""
    targets = [ours] if theirs is None else [ours, theirs]
    applied = applied_filters(request, ours, theirs, texts)
    new = new_filters(request, ours, theirs)
    for target in targets:
        target.plan(with_new_filters(applied, new), texts, stack)
    # If you repeat a command, as after a crash, that is no new filter for others to follow.
    repeating = [target for target in targets if has_been_through(target.notices, new)]
    is_back = any(not target.rewrite.changes.is_empty for target in repeating)
    if new and ours.notices and ours in repeating and not is_back:
        for target in targets:
            target.plan(applied, texts, stack)
    if isinstance(request, Apply) and not request.force:  # A follower has no choice.
        for target in targets:
            _check_nothing_stays(target, request, texts)


def _check_nothing_stays(target: Target, request: Apply, texts: Texts) -> None:
    """Raise Refused if the new history would still have what you have asked to remove."""
    changes = target.rewrite.changes
    typed = sorted(each.path for each in request.filters if isinstance(each, DropPath))
    paths = sorted(target.forgotten_paths if typed else changes.in_utf16)
    where = "under another name" if typed else "as UTF-16"
    hint = f"`pyvcs filter -- {' '.join(map(path_argument, typed + paths))}` drops all of that"
    if changes.names_with_text and not typed:
        paths, where = sorted(map(texts.removed_from, changes.names_with_text)), "in a file name"
        hint = "run `pyvcs filter PATTERN` first, with a pattern that doesn't spell out the text"
    if paths:
        names = some_paths(paths, len(paths))
        hint += "; if it may stay there, repeat your command with --force"
        raise Refused(f"nothing was changed: the content would stay {where}, in {names}", hint=hint)


def _preview(ours: RepositoryTarget, theirs: StorageTarget | None, texts: Texts) -> Preview | None:
    here = ours.rewrite.changes if ours.is_needed else None
    leftovers = ours.leftovers(texts) | ours.worktree.leftovers
    preview = Preview(here, None, ours.worktree, ours.only_here, leftovers, ours.originals())
    if theirs is None or not theirs.is_needed:
        return None if here is None else preview
    has = ours.replica.store.has
    unseen = [oid for oid in theirs.current if not has(oid) and not has(theirs.rewrite.head(oid))]
    return replace(
        preview,
        in_storage=theirs.rewrite.changes,
        dropped=[*ours.only_here, *theirs.current_but_dropped(unseen)],
        leftovers=leftovers | theirs.leftovers(texts),
        originals=[*preview.originals, *theirs.originals()],
    )


def _confirm_and_set_aside(
    replica: Replica, preview: Preview | None, confirm: Callable[[Preview], None]
) -> None:
    if preview is not None:
        confirm(preview)
        for file in (*preview.dropped, *preview.originals):
            set_aside(replica, file)
