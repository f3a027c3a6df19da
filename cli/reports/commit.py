"""Report a new commit: the files that it changed, and the conflicts that it resolved."""

from collections.abc import Collection

from pyvcs.cli.format.json import commit_shape, skipped_shape
from pyvcs.cli.format.text import behind_line, conflict_lines, counted
from pyvcs.cli.output import info, is_silenced, write, write_json
from pyvcs.conflicts.open_conflicts import conflicts_without_pointers
from pyvcs.merge.conflicts.conflict import ConflictForm, OpenConflict
from pyvcs.merge.conflicts.names import parse_conflict_name
from pyvcs.merge.file_format import format_of
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.operations.status import count_waiting
from pyvcs.operations.steps.new_commit import invalid_rules_warnings, warn_of_unfit_rules
from pyvcs.paths.path_text import path_text, some_paths
from pyvcs.queries.branches import branches_at, head
from pyvcs.queries.commit_files import read_commit
from pyvcs.queries.renames import stored_renames
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import Skipped
from pyvcs.worktree.unwanted_files import by_top_folder
lazy from pyvcs.cli.reports.damaged_tables import print_damaged_tables
lazy from pyvcs.cli.reports.pick import report_dropped
lazy from pyvcs.conflicts.messages import conflict_sentence

KEEP_FILE = "to keep a file as it is, run `pyvcs resolve FILE`, and commit"


def print_dropped(replica: Replica, source: Oid, as_json: bool) -> None:
    """Report that the picked commit `source` is skipped, because your resolution made it empty."""
    report_dropped(replica, source, "with your resolution, it changes nothing")
    if as_json:
        write_json(None)


def _closed_conflicts(
    *, earlier: Collection[OpenConflict], remaining: Collection[OpenConflict]
) -> list[OpenConflict]:
    """Return the `earlier` conflicts that don't remain, not even in a renamed file."""
    old = {(conflict.path, conflict.hunk.id): conflict for conflict in earlier}
    new = {(conflict.path, conflict.hunk.id) for conflict in remaining}
    moved_ids = {hunk_id for _, hunk_id in new.difference(old)}
    return [each for key, each in old.items() if key not in new and each.hunk.id not in moved_ids]


def print_resolved_by_edit(replica: Replica, resolved: Collection[OpenConflict]) -> None:
    """List the conflicts that you have resolved by editing, keeping or deleting a file."""
    by_edit = [conflict for conflict in resolved if conflict.form is not ConflictForm.PATHS]
    for line in conflict_lines(replica, by_edit, commit=None):
        info(f"Resolved by your edit: {line}")
    for conflict in resolved:
        if conflict.form is ConflictForm.PATHS:
            verb = "keeping" if replica.worktree.look(conflict.path) else "deleting"
            info(f"Resolved by {verb} the file: {conflict_sentence(conflict)}")


def print_commit(
    replica: Replica,
    oid: Oid,
    *,
    skipped: Skipped,
    before: Oid | None,
    is_picked: bool,
    edited: Collection[OpenConflict],
    as_json: bool,
) -> None:
    """Report a new commit, with the conflicts that it has closed, and those that remain.

    `before` is the commit that was checked out until now, and `skipped` lists the files that were
    left out. `edited` are the conflicts that you have resolved by editing their files.
    If the commit `is_picked`, as in a rebase, `before` is a draft that has most of its changes.
    """
    committed = () if before is None else conflicts_without_pointers(replica, before)
    remaining = conflicts_without_pointers(replica, oid)
    resolved = _closed_conflicts(earlier=[*committed, *edited], remaining=remaining)
    closed = set(resolved)
    print_resolved_by_edit(replica, [conflict for conflict in edited if conflict in closed])
    warn_of_unfit_rules(replica, oid)
    for warning in invalid_rules_warnings(replica):
        info(f"warning: {warning}")
    commit = read_commit(replica, oid)
    if as_json:
        shape = commit_shape(oid, commit, branches_at(replica, oid))
        write_json(shape | {"skipped": skipped_shape(skipped)})  #: as in `status`
        return
    current = head(replica)
    branch = current.branch
    write(f"[{branch or 'detached'} {oid.short()}] {commit.subject}")
    base = next(iter(commit.parents), None) if is_picked else before
    counts = [summary] if (summary := _summary(replica, base, oid)) else []
    if resolved:
        counts.append(f"{counted(len(resolved), 'conflict')} resolved")
    if counts:
        write(f" {', '.join(counts)}")
    if commit.parents and not (replica.refs.merging or is_silenced()):
        _print_damage(replica, commit.parents[0], oid)
    if branch is not None and current.is_behind:
        info(f"hint: {behind_line(replica, branch, count_waiting(replica))}")
    if remaining:
        info(f"{counted(len(remaining), 'conflict')} still to resolve (`pyvcs conflicts`)")
        info(f"hint: {KEEP_FILE}")


def _print_damage(replica: Replica, parent: Oid, oid: Oid) -> None:
    differences = commit_differences(replica.store, parent, oid)
    if any(format_of(path) == "table" for path, _, _ in differences):
        print_damaged_tables(replica, oid)


def _summary(replica: Replica, before: Oid | None, after: Oid) -> str:
    """Return how many files changed: `2 files added (a.txt, b.txt), 1 file removed`."""
    differences = commit_differences(replica.store, before, after)
    changes = [change for change in differences if not parse_conflict_name(change.path)]
    renames = stored_renames(replica, {path: (old, new) for path, old, new in changes})
    moved = {*renames, *renames.values()}
    not_moved = [change for change in changes if change.path not in moved]
    new = [change.path for change in not_moved if change.before is None]
    added = len(new)
    removed = sum(change.after is None for change in not_moved)
    counts = {
        f"added ({_some_new_files(new)})": added,
        "changed": len(not_moved) - added - removed,
        "moved": len(renames),
        "removed": removed,
    }
    return ", ".join(f"{counted(count, 'file')} {word}" for word, count in counts.items() if count)


def _some_new_files(paths: list[bytes], limit: int = 5) -> str:
    """Name a few files. Of many, name the fullest folders first: one may be `node_modules`."""
    if len(paths) <= limit:
        return some_paths(paths, limit)
    groups = sorted(by_top_folder(paths).items(), key=lambda group: -len(group[1]))
    names = ", ".join(
        f"{len(files):,} in {path_text(top)}/" if len(files) > 1 else path_text(files[0])
        for top, files in groups[:limit]
    )
    more = sum(len(files) for _, files in groups[limit:])
    return f"{names} and {more:,} more" if more else names
