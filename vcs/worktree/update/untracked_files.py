"""Find the files that someone has only stopped tracking, in the commits that a checkout skips.

After `rm --cached`, a commit lacks the file and has a rule for it, so every machine keeps its copy.
A machine that was away may get a much later commit, in which the rule or the folder has moved.

Idea.        Follow each file through the commits in between, also through renames, and ask the
             rules of the one that removes it. If that commit also moves the file's folder, ask
             about the path that the file would have had.
Cost.        One comparison of trees for each commit.
"""

from collections.abc import Collection, Iterable, Mapping

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import File
from pyvcs.paths.tree_paths import base_name, folder_of, folders_above, join
from pyvcs.worktree.ignore_rules import committed_ignore
from pyvcs.worktree.repeated_folders import checkout_differences


def untracked_files(
    objects: ObjectReader, commits: Iterable[Oid], paths: Collection[bytes]
) -> set[bytes]:
    """Return the `paths` that one of the `commits` removes and ignores. Parents must come first."""
    first_paths = {path: path for path in paths}
    untracked: set[bytes] = set()
    for commit in commits:
        parents = objects.commit(commit).parents
        if len(parents) != 1:
            continue
        differences = checkout_differences(objects, parents[0], commit).found
        removed = {path: old for path, old, new in differences if old and not new}
        added = {path: new for path, old, new in differences if new and not old}
        untracked -= {first_paths[path] for path in added if path in first_paths}
        followed = [path for path in removed if path in first_paths]
        if not followed:
            continue
        ignore = committed_ignore(objects, commit)
        moves = _folder_moves(removed, added)
        by_content = {file: path for path, file in added.items()}
        for path in followed:
            moved = _moved_paths(path, moves)
            if renamed := [new for new in moved if new in added]:
                first_paths[renamed[0]] = first_paths[path]
            elif ignore.ignored_files([path, *moved]):
                untracked.add(first_paths[path])
            elif removed[path] in by_content:
                first_paths[by_content[removed[path]]] = first_paths[path]
    return untracked


def _folder_moves(removed: Mapping[bytes, File], added: Mapping[bytes, File]) -> dict[bytes, bytes]:
    """Return the new path of each folder from which a file has moved without changing its name."""
    by_name = {base_name(path): path for path in added}
    by_version = {(base_name(path), file): path for path, file in added.items()}
    moves = {}
    for old, file in removed.items():
        new = by_version.get((base_name(old), file)) or by_name.get(base_name(old))
        while old and new and base_name(old) == base_name(new):
            old, new = folder_of(old), folder_of(new)
            moves[old] = new
    return moves


def _moved_paths(path: bytes, moves: Mapping[bytes, bytes]) -> list[bytes]:
    """Return where a file would be if it had moved with one of the folders above it."""
    return [
        join(moves[folder], path.removeprefix(folder).lstrip(b"/"))
        for folder in folders_above(path)
        if folder in moves
    ]
