"""Make the reverts of one commit count once, even on replicas that don't know of each other.

Idea.        A merge adds up what both sides have done to a counter, unless its base has that
             change. So a revert that changes a counter gets a second parent, the *common revert*:
             a child of the reverted commit that undoes its files with counters. Every replica
             makes the identical commit, which thus becomes a merge base.
Invariant.   The revert has the same files as without that parent. It has the form of a merged
             save, so it counts as one commit, whose changes are those since its first parent.
Not handled. Reverts of different, overlapping parts of a commit, or of one that the branch lacks.
             Reverts that are signed with different keys, because a host may refuse a common revert
             without a signature.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import count

from pyvcs.identity import Identity
from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.commit import NONCE, REVERT_AUTHOR, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import File, apply_changes, differences, file_at
from pyvcs.operations.rewrite.pick import Patch
from pyvcs.operations.steps.heads import publish
from pyvcs.operations.steps.new_commit import CommitInfo, new_commit
from pyvcs.replica import Replica
from pyvcs.state.config import SIGN_KEY, is_on

_BODY = "Each revert of the parent merges this same commit, so that a counter changes only once."


def common_revert(replica: Replica, patch: Patch, *, tip: Oid, person: Identity) -> Oid | None:
    """Store the second parent for a revert by `person` on `tip`. Return None if it needs none."""
    if not patch.after:  # The files of a first commit are just deleted.
        return None
    tree_of, source = replica.history.graph.tree, patch.source
    if not replica.history.is_ancestor(source, tip):  # The parent would merge that other branch.
        return None
    overlay, after = patch.after_tree or (OverlayStore(replica.store), tree_of(patch.after[0]))
    files = _counted_files(overlay, before=tree_of(source), after=after, rules_of=tree_of(tip))
    if not files:
        return None

    def files_in(commit: Oid) -> dict[bytes, File | None]:
        return {path: file_at(overlay, tree_of(commit), path) for path in files}

    # A save that was merged has one edit, but maybe several merges, and you can revert any of them.
    while (commit := overlay.commit(source)).is_merged_save:
        if files != files_in(commit.parents[0]):
            break
        source = commit.parents[1]
        files = files_in(overlay.commit(source).parents[0])
    tree = apply_changes(overlay, overlay, tree_of(source), files)
    committer = person if is_on(replica.config, SIGN_KEY) else REVERT_AUTHOR
    info = CommitInfo(
        (source,),
        f'Revert the counters of "{commit.shown_subject}"\n\n{_BODY}',
        REVERT_AUTHOR,
        request_ms=commit.clock.milliseconds,
        has_old_message=True,
    )

    def numbered(number: int) -> Oid:
        def finish(new: Commit) -> Commit:
            return replace(new, committer=committer, extra=((NONCE, b"%x" % number),))

        oid = overlay.put(new_commit(replica, info, tree, finish, overlay))
        publish(replica, overlay, oid)
        return oid

    # If the branch has one already, that revert was undone, and this one must count again.
    return next(oid for oid in map(numbered, count()) if not replica.history.is_ancestor(oid, tip))


def _counted_files(
    overlay: OverlayStore, *, before: Oid, after: Oid, rules_of: Oid
) -> dict[bytes, File | None]:
    """Return the changed files with counters, if two equal changes of the trees may add up."""
    all_rules = rules_in(overlay, rules_of)
    files: dict[bytes, File | None] = {}
    adds_up = has_added = False
    for path, old, new in differences(overlay, before, after):
        rules = rules_for_path(all_rules, path)
        if not rules.has_counters:
            continue
        files[path] = new
        has_added = has_added or old is None
        if old and new and not adds_up:
            base, once = overlay.blob(old.oid), overlay.blob(new.oid)
            twice = merge_versions(path, base=base, ours=once, theirs=once, rules=rules)
            adds_up = twice.content != once
    may_be_renamed = has_added and None in files.values()
    return files if adds_up or may_be_renamed else {}
