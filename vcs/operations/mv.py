"""Move or rename files and folders of the working tree: `pyvcs mv`."""

import posixpath
from collections import Counter
from collections.abc import Collection, Iterable, Mapping

from pyvcs.arguments import FilePath
from pyvcs.conflicts.open_conflicts import conflicts_in_worktree
from pyvcs.errors import InvalidObject, Refused, Usage, WouldOverwrite
from pyvcs.merge.conflicts.names import moved_conflict_path
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import check_path
from pyvcs.operations.rm import without_local_deletions
from pyvcs.operations.steps.recording import ignored_additions
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import folder_of, folders_above, is_within, path_prefixes, with_folders
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.refs.operation_log import command_text
from pyvcs.refs.ref import Refs
from pyvcs.refs.stage import with_staged
from pyvcs.replica import Replica
from pyvcs.state.moved_paths import record_moves
from pyvcs.transaction import transaction
from pyvcs.worktree.held_files import base_file
from pyvcs.worktree.skip_record import record_forced
from pyvcs.worktree.unwanted_files import becomes_secret
from pyvcs.worktree.update.plan_update import UpdatePlan, check_spellings
from pyvcs.worktree.update.replace_files import Replacement
from pyvcs.worktree.worktree import Worktree


def move(
    replica: Replica, sources: Iterable[FilePath], target: FilePath
) -> list[tuple[bytes, bytes]]:
    """Move or rename files and folders, like `git mv`. Return the old and new path of each.

    If `target` is a folder, the sources are moved into it. Otherwise, the single source is renamed
    to `target`. Files keep their uncommitted edits and unresolved conflicts. Ignored files move
    with their folder.

    Raises WouldOverwrite if a new path exists, and PathUnknown if a source is missing or ignored.
    Raises Refused if a folder would be moved into itself, if a file can't be checked out on this
    system, or if a newer version of it is waiting to be written. After an error, nothing has been
    moved.
    """
    selected = replica.paths(sources)
    target = replica.path(target, "target")
    worktree = replica.worktree
    with transaction(replica, "mv") as tx:
        refs = tx.refs
        moves = _plan_targets(worktree, selected, target)
        scan = WorktreeScan(replica, refs.index)
        paths = scan.below(*selected)
        known = with_folders(paths)
        for source, _ in moves:
            if source not in known:
                raise scan.unknown(source)
            if worktree.look(source) is None and not worktree.is_folder(source):
                raise Refused(
                    f"{in_quotes(source)} can't be checked out here, so it can't be moved",
                    hint="`pyvcs status` says why; move it on a replica that has it",
                )
        following, answered = _conflict_files_left(scan, dict(moves))
        all_moves = dict(moves) | following
        update = _plan_moves(replica, refs.position.commit, all_moves, [*paths, *following])
        refs = _with_moves(scan, refs, all_moves)
        if answered:
            removal = replica.planner.plan_overwrite(refs.position.commit, answered)
            update = update.also_removing(removal.replacements)
            refs = with_staged(replica.store, refs, answered)
        command = command_text("mv", (*selected, target))
        record_moves(replica.backend, tx.refs.operation + 1, command, moves)
        tx.commit(refs, command, update.carrying(worktree, moves))
        _keep_tracking(replica, scan, dict(moves))  # Ignore files may have moved, too.
    return moves


def _keep_tracking(replica: Replica, scan: WorktreeScan, moves: Mapping[bytes, bytes]) -> None:
    """Let commits take a file under an ignored name, if it was committed or forced before."""
    moved = {_new_path(path, moves): path for path in scan.committed(*moves)}
    forced, head = scan.skips.record.notes.forced, replica.refs.position.commit
    if tracked := {
        path
        for path in ignored_additions(replica, moved)
        if moved[path] in forced or base_file(replica.store, head, {}, moved[path])
    }:
        record_forced(replica.backend, tracked)


def _new_path(path: bytes, moves: Mapping[bytes, bytes]) -> bytes:
    """Return where a file ends up that is moved itself, or with a folder."""
    source = next(each for each in path_prefixes(path) if each in moves)
    return moves[source] + path.removeprefix(source)


def _with_moves(scan: WorktreeScan, refs: Refs, moves: Mapping[bytes, bytes]) -> Refs:
    """Return `refs` with the moves staged. As in git, edits of moved files stay unstaged."""
    targets = {path: _new_path(path, moves) for path in scan.committed(*moves)}
    files: dict[bytes, File | None] = {}
    for path in without_local_deletions(scan, targets):
        if becomes_secret(scan.worktree, path, targets[path]):
            continue  # Staging it would bypass the check for secrets in new files.
        files[path] = None
        files[targets[path]] = base_file(scan.store, scan.cache.commit, {}, path)
    return with_staged(scan.store, refs, files)


def _plan_moves(
    replica: Replica,
    commit: Oid | None,
    moves: Mapping[bytes, bytes],
    paths: Iterable[bytes],
) -> UpdatePlan:
    """Plan the working tree update for `moves`. `paths` lists every file that they affect.

    For crash recovery and `undo`, each move is recorded as a deletion and a creation.
    """
    removals = replica.planner.plan_overwrite(commit, dict.fromkeys(paths)).replacements
    replacements = []
    for removal in removals:
        replacements.append(removal)
        replacements.append(Replacement.creating(_new_path(removal.path, moves), removal.before))
    check_spellings(replica.worktree, replacements)
    return UpdatePlan.of_edits(replacements, list(moves.items()))


def _conflict_files_left(
    scan: WorktreeScan, moves: Mapping[bytes, bytes]
) -> tuple[dict[bytes, bytes], dict[bytes, None]]:
    """Return the conflict files that follow their file, and those that its new name answers."""
    following = {}
    answered: dict[bytes, None] = {}
    for conflict in conflicts_in_worktree(scan):
        target = moved_conflict_path(conflict.file, moves)
        if not target or conflict.file in moves:
            continue
        if conflict.hunk.is_answered_by_path(moves[conflict.path]):
            answered[conflict.file] = None
        else:
            _check_move(
                scan.worktree,
                conflict.file,
                target,
                is_only_source=target not in moves.values(),
            )
            following[conflict.file] = target
    return following, answered


def _plan_targets(
    worktree: Worktree, sources: Collection[bytes], target: bytes
) -> list[tuple[bytes, bytes]]:
    """Return the old and new path of each source. Raises an error if one can't be moved."""
    into_folder = worktree.is_folder(target)
    if len(sources) > 1 and not into_folder:
        raise Usage(f"{in_quotes(target)} is not a folder, so only one file can be moved there")
    moves = [
        (path, posixpath.join(target, posixpath.basename(path)) if into_folder else target)
        for path in sources
    ]
    named, targets = set(sources), Counter(new for _, new in moves)
    for source, new in moves:
        _check_move(worktree, source, new, is_only_source=targets[new] == 1)
        if not named.isdisjoint(folders_above(source)):
            raise Usage(f"{in_quotes(source)} is inside another folder that you want to move")
    return moves


def _check_move(worktree: Worktree, source: bytes, target: bytes, *, is_only_source: bool) -> None:
    """Raise an error if `target` is invalid, already exists, or is the target of another move."""
    spelling_on_disk = worktree.on_disk(target) or target
    if is_within(target, source) or is_within(folder_of(spelling_on_disk), source):
        raise Refused(f"{in_quotes(source)} can't be moved into itself")
    try:
        check_path(target)
    except InvalidObject as error:
        raise Usage(error.message) from None
    if reason := worktree.refusal(target):
        raise Usage(f"this disk can't store {in_quotes(target)}: {reason}", hint="use another name")
    changes_only_case = spelling_on_disk == source
    is_free = changes_only_case or worktree.is_free(target)
    if not is_free or not is_only_source:
        raise WouldOverwrite(
            f"{in_quotes(target)} already exists",
            hint="move it away, or remove it with `pyvcs rm`",
        )
