"""Make the reverts of one commit count once, even on replicas that don't know of each other.

Idea.        A merge adds up what both sides have done to a counter, unless its base has that
             change. So a revert that changes a counter gets a second parent, the *common revert*:
             a child of the reverted commit that undoes its files with counters. Every replica
             makes the identical commit, which thus becomes a merge base. It is never signed,
             because each key would give it another id.
Parts.       If Ann reverts a whole commit and Bob only one value, their common reverts differ. So
             each counter also has a common revert of its own, and these are the further parents.
             The merge bases are then those of the counters that both have reverted.
             A commit beyond MAX_CHANGES has none of these, so its counters are reverted together.
Invariant.   The revert has the same files as without that parent. It has the form of a merged
             save, so it counts as one commit, whose changes are those since its first parent.
Not handled. Reverts of a commit that the branch lacks.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import count, islice
from typing import NamedTuple

from pyvcs.errors import InvalidDocument, Refused
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.merge.values.change import Change, Comparison
from pyvcs.merge.values.compare import compare, without
from pyvcs.merge.values.selector import Selector
from pyvcs.objects.commit import NONCE, REVERT_AUTHOR
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File, apply_changes, differences, file_at
from pyvcs.operations.rewrite.earlier_reverts import single_edits
from pyvcs.operations.rewrite.pick import Patch
from pyvcs.operations.steps.heads import publish
from pyvcs.operations.steps.new_commit import CommitInfo, unsigned_commit
from pyvcs.queries.diff import FileDiff, diff_commits, with_renames
from pyvcs.replica import Replica

MAX_CHANGES = 50
"""The most values that a commit may change in files with counters, for each counter to get a common
revert of its own. Each costs a merge and a commit, and their number must fit MAX_MERGE_BASES.
Beyond that, a revert that changes a counter must undo all of these files."""

_BODY = "Each revert of the parent merges this same commit, so that a counter changes only once."

type _RulesFor = Callable[[bytes], FileRules]


class _ChangedValue(NamedTuple):
    """One of the changes between the `versions` of a file."""

    file: FileDiff
    versions: Comparison
    change: Change


def common_revert(replica: Replica, patch: Patch, *, tip: Oid, is_part: bool) -> Oid | None:
    """Store the second parent for a revert on `tip`. Return None if it needs none.

    `is_part` says that the person chose a part of the commit. That raises Refused if it can't be
    made to count once.
    """
    if not patch.after:  # The files of a first commit are just deleted.
        return None
    tree_of, source = replica.history.graph.tree, patch.source
    if not replica.history.is_ancestor(source, tip):  # The parent would merge that other branch.
        return None
    whole = tree_of(patch.after[0])
    overlay, after = patch.after_tree or (OverlayStore(replica.store), whole)
    rules = partial(rules_for_path, rules_in(overlay, tree_of(tip)))
    files = _counted_files(overlay, rules, before=tree_of(source), after=after)
    if not files:
        return None
    if after != whole and _undone_values(replica, overlay, rules, source, after=whole) is None:
        all_files = _counted_files(overlay, rules, before=tree_of(source), after=whole)
        if is_part and files != all_files:
            raise Refused(
                f"cannot revert only a part of {source.short()}: it changed more than {MAX_CHANGES}"
                " values in files with counters, so a counter could be subtracted twice",
                hint=f"revert all of it with `pyvcs revert {source.short()}`,"
                " or edit the values and commit",
                python="revert the whole commit, or save the values that you want",
            )
        files = all_files  # Without a part, earlier reverts on `tip` have undone the others.

    def files_in(commit: Oid) -> dict[bytes, File | None]:
        return {path: file_at(overlay, tree_of(commit), path) for path in files}

    # A save that was merged has one edit, but maybe several merges, and you can revert any of them.
    while (commit := overlay.commit(source)).is_merged_save:
        if files != files_in(commit.parents[0]):
            break
        source = commit.parents[1]
        files = files_in(overlay.commit(source).parents[0])
    tree = apply_changes(overlay, overlay, tree_of(source), files)
    store = partial(_store, replica, overlay, tip=tip)
    singles = {
        store([edit], alone): (edit, alone)
        for edit, alone in _single_counters(replica, overlay, rules, source, after=tree)
    }
    if list(singles.values()) == [(source, tree)]:
        return next(iter(singles))
    return store([source, *sorted(singles)], tree)


def _store(
    replica: Replica, overlay: OverlayStore, parents: Sequence[Oid], tree: Oid, *, tip: Oid
) -> Oid:
    """Store a common revert of the first of `parents`, which the history of `tip` lacks."""
    reverted = overlay.commit(parents[0])
    info = CommitInfo(
        tuple(parents),
        f'Revert the counters of "{reverted.shown_subject}"\n\n{_BODY}',
        REVERT_AUTHOR,
        request_ms=reverted.clock.milliseconds,
        has_old_message=True,
    )

    def numbered(number: int) -> Oid:
        extra = ((NONCE, b"%x" % number),)
        oid = overlay.put(unsigned_commit(replica, replace(info, extra=extra), tree))
        publish(replica, overlay, oid)
        return oid

    # If the branch has one already, that revert was undone, and this one must count again.
    return next(oid for oid in map(numbered, count()) if not replica.history.is_ancestor(oid, tip))


def _counted_files(
    overlay: OverlayStore, rules: _RulesFor, *, before: Oid, after: Oid
) -> dict[bytes, File | None]:
    """Return the changed files with counters, if two equal changes of the trees may add up."""
    files: dict[bytes, File | None] = {}
    adds_up = has_added = False
    for path, old, new in differences(overlay, before, after):
        if not rules(path).has_counters:
            continue
        files[path] = new
        has_added = has_added or old is None
        if old and new and not adds_up:
            adds_up = _adds_up(path, overlay.blob(old.oid), overlay.blob(new.oid), rules(path))
    may_be_renamed = has_added and None in files.values()
    return files if adds_up or may_be_renamed else {}


def _adds_up(path: bytes, base: bytes, once: bytes, rules: FileRules) -> bool:
    """Return whether a merge applies a change twice if both sides have made it."""
    return merge_versions(path, base=base, ours=once, theirs=once, rules=rules).content != once


def _single_counters(
    replica: Replica, overlay: OverlayStore, rules: _RulesFor, source: Oid, *, after: Oid
) -> Iterator[tuple[Oid, Oid]]:
    """For each counter of `source` that the tree `after` undoes, yield a commit and a tree.

    The commit is the one that first made this change, and the tree is its own without the change.
    """
    undone = _undone_values(replica, overlay, rules, source, after=after)
    if undone is None:
        return
    names = {name for value in undone for name in (value.file.path, value.file.source)}
    while (commit := overlay.commit(source)).is_merged_save:
        source = commit.parents[1]
    made = []
    for edit in single_edits(replica, source):
        parent = next(iter(overlay.commit(edit).parents), None)
        changed = with_renames(diff_commits(replica, parent, edit))
        files = [file for file in changed if file.path in names]
        made += [(edit, value) for value in _changed_values(files, rules)]
    for value in undone:
        same = [(edit, other) for edit, other in made if _is_same_value(value, other)]
        if len(same) > 1:  # Lists under numbered keys, such as years, can have the same records.
            pointer = value.change.pointer
            same = [(edit, other) for edit, other in same if other.change.pointer == pointer]
        for edit, (file, versions, change) in same:
            assert file.after is not None
            with suppress(Refused):  # Then no revert can undo this value alone.
                content = without(file.path, versions, [change])
                if _adds_up(file.path, file.new(), content, rules(file.path)):
                    alone = {file.path: File(file.after.mode, overlay.put(content))}
                    yield edit, apply_changes(overlay, overlay, overlay.commit(edit).tree, alone)


def _undone_values(
    replica: Replica, overlay: OverlayStore, rules: _RulesFor, source: Oid, *, after: Oid
) -> list[_ChangedValue] | None:
    """Return the changes of `source` that the tree `after` undoes, or None beyond MAX_CHANGES."""
    reverted = overlay.put(replace(overlay.commit(source), tree=after))
    files = with_renames(diff_commits(replica, reverted, source, objects=overlay))
    undone = list(islice(_changed_values(files, rules), MAX_CHANGES + 1))
    return undone if len(undone) <= MAX_CHANGES else None


def _changed_values(files: Sequence[FileDiff], rules: _RulesFor) -> Iterator[_ChangedValue]:
    """Yield the smallest changes in the edited files that have counters."""
    for file in files:
        if file.before and file.after and rules(file.path).has_counters:
            with suppress(InvalidDocument):
                versions = compare(file.path, file.old(), file.new(), rules(file.path))
                for change in versions.changes(Selector()) or ():
                    yield _ChangedValue(file, versions, change)


def _is_same_value(undone: _ChangedValue, made: _ChangedValue) -> bool:
    """Return whether two changes are of one value. A merge may have moved its record in a list."""

    def position(change: Change) -> str:
        return re.sub(r"/[0-9]+(?=/|$)", "/*", change.pointer) if change.records else change.pointer

    return (
        made.file.path in (undone.file.path, undone.file.source)
        and made.change.records == undone.change.records
        and position(made.change) == position(undone.change)
    )
