"""What the states of a working tree block: the table in docs/internals/architecture.md.

`Transaction` calls these checks for every change, so a command needn't know of a state. A command
repeats one only to fail before it opens an editor or a connection.

The states that concern the content of a new commit, such as conflict markers, are enforced where
files are chosen and read: in queries/taken_changes.py and operations/steps/recording.py.
tests/laws/test_states.py crosses every command with every state.
"""

from collections import Counter
from collections.abc import Callable, Iterable

from pyvcs.errors import Refused, WouldOverwrite
from pyvcs.merge.file_format import BY_VALUE, format_of
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.tree_files import Changes, Difference, File
from pyvcs.paths.path_text import some_in_quotes
from pyvcs.refs.ref import Refs
from pyvcs.refs.removals import changed
from pyvcs.refs.stage import staged_files, unstaged_by
from pyvcs.worktree.changes import version_of
from pyvcs.worktree.held_files import check_not_held
from pyvcs.worktree.worktree import Worktree
lazy from pyvcs.merge.file.merge_file import merge_versions

MAX_COMPARED_BYTES = 8 << 20
"""The largest staged file whose changes are compared with those on disk, for a warning."""

_WAIT_FOR_A_MERGE = frozenset(
    ("cherry-pick", "filter", "merge", "rebase", "revert", "stash", "stash pop", "sync --reset")
)
"""The commands that can't even begin during a merge. No other may move HEAD away from it."""

_MAY_EDIT_HELD_FILES = frozenset(("clean", "commit", "redo", "resolve", "restore", "rm", "undo"))
"""The commands that work on your version of a held file. Others would take it for HEAD's."""


def check_may_begin(command: str, read_refs: Callable[[], Refs]) -> None:
    """Raise MergeInProgress if `command` has to wait for the end of a merge."""
    if command in _WAIT_FOR_A_MERGE:  # A repair can't read the refs.
        read_refs().check_not_merging()


def check_merge_goes_on(store: ObjectStore, *, old: Refs, new: Refs) -> None:
    """Raise Refused if HEAD walks away from a merge, or if a peer could pull its draft."""
    merging = old.merging
    if merging is None:
        return
    if new.position != old.position and new.merging == merging:
        new.check_not_merging()
    if merging.draft is None:
        return
    named = [oid for _, _, ref in changed(old, new) for oid in ref.oids]
    if merging.draft in (*new.tips.values(), *store.commits_of(named)):
        raise Refused(
            f"{merging.draft.short()} is the unfinished {merging.command}, with its conflicts",
            hint="finish it first, or name another commit, such as HEAD",
        )


def check_checkout(store: ObjectStore, worktree: Worktree, *, old: Refs, new: Refs) -> None:
    """Raise WouldOverwrite if a checkout takes staged changes into a merge, or loses them.

    A command that sets the staging area itself, such as `reset --hard`, has decided about them.
    """
    if old.stage is None or new.stage != old.stage:
        return
    if new.merging is not None and new.merging != old.merging:
        check_nothing_staged(store, old, new.merging.command)
    if old.merging is not None:
        return  # Its next step commits what is staged, or was asked to discard it.
    staged = staged_files(store, old)
    unstaged = {path: staged[path] for path in unstaged_by(store, old, new.position.commit)}
    if lost := only_staged(worktree, unstaged):
        raise WouldOverwrite(
            f"staged changes would be lost: {some_in_quotes(lost)}",
            hint="your files have another version; keep the staged one with `pyvcs commit` or"
            " `pyvcs stash`, or replace it with `pyvcs add PATH`, and try again",
        )


def check_held_files(
    store: ObjectStore, command: str, *, old: Refs, new: Refs, edited: Iterable[bytes]
) -> None:
    """Raise Refused if a change stages a file that stays held, or if it is among the `edited`."""
    if not new.held:
        return
    if new.stage != old.stage:
        staged = staged_files(store, new).items() - staged_files(store, old).items()
        check_not_held(new.held, sorted(path for path, _ in staged))
    if command not in _MAY_EDIT_HELD_FILES:
        check_not_held(new.held, edited)


def check_nothing_staged(store: ObjectStore, refs: Refs, command: str) -> None:
    """Raise WouldOverwrite if changes are staged, since they would end up in a merge's commit."""
    if staged := staged_files(store, refs):
        raise WouldOverwrite(
            f"staged changes would get into the {command}: {some_in_quotes(sorted(staged))}",
            hint="commit or stash them, and try again",
        )


def only_staged(worktree: Worktree, versions: Changes) -> list[bytes]:
    """Return the sorted paths of those staged `versions` that the working tree doesn't have."""

    def is_in_worktree(path: bytes, file: File) -> bool:
        entry = worktree.look(path)
        return entry is not None and version_of(worktree, entry, file) == file

    return sorted(
        path for path, file in versions.items() if file and not is_in_worktree(path, file)
    )


def is_in_file(store: ObjectStore, worktree: Worktree, change: Difference) -> bool:
    """Return whether a file has all of a staged change. It may have further edits."""
    path, before, after = change
    entry = worktree.look(path)
    if not (after and entry) or worktree.with_mode(entry, after.mode).mode is not after.mode:
        return False
    base = store.blob_up_to(before.oid, MAX_COMPARED_BYTES) if before else b""
    staged = store.blob_up_to(after.oid, MAX_COMPARED_BYTES)
    if base is None or staged is None or entry.stat.size > MAX_COMPARED_BYTES:
        return False
    now = worktree.content(entry)
    # A merge would have a conflict between neighbouring lines. In a document, lines prove nothing.
    if format_of(path) not in BY_VALUE:
        old, wanted, new = (Counter(text.splitlines()) for text in (base, staged, now))
        has_lines = wanted != old and wanted - old <= new - old and old - wanted <= old - new
        if has_lines or format_of(path) != "table":
            return has_lines
    merged = merge_versions(path, base=base or None, ours=staged, theirs=now)
    return merged.is_clean and merged.content == now
