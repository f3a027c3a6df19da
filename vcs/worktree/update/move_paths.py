"""Move folders together with their ignored files, which neither the store nor the log has.

`pyvcs mv` renames a folder as a whole. But a rollback and `undo` write the old files one by one, so
they also need to know what else was *carried* along, to bring that back, too.
"""

import errno
import os
from collections.abc import Collection, Iterator, Sequence
from contextlib import closing, suppress

from pyvcs.errors import WouldOverwrite
from pyvcs.paths.tree_paths import folder_of, folders_above, join
from pyvcs.state.permissions import Permissions
from pyvcs.worktree.update.replace_files import OpenFolders, create_folder, rename_paths
from pyvcs.worktree.worktree import Worktree

type Moves = Sequence[tuple[bytes, bytes]]
"""Old and new paths."""


def carried_paths(worktree: Worktree, moves: Moves, files: Collection[bytes]) -> Moves:
    """Return the moves of all that is in the moved folders besides the `files`, topmost only.

    What has a namesake at its new path stays where it is.
    """
    occupied = {folder for path in files for folder in folders_above(path)}

    def carried(old: bytes, new: bytes) -> Iterator[tuple[bytes, bytes]]:
        if old in occupied and worktree.is_folder(old):
            for name in map(worktree.spelling, sorted(os.listdir(worktree.absolute(old)))):
                yield from carried(join(old, name), join(new, name))
        elif old not in files and worktree.status(old) and worktree.is_free(new):
            yield old, new

    return [move for old, new in moves for move in carried(old, new)]


def move_paths(worktree: Worktree, moves: Moves) -> None:
    """Move files and folders to free paths, as `rename_paths` does, but also on overlayfs."""
    try:
        rename_paths(worktree, moves)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        for old, new in moves:
            _move(worktree, old, new)


def carry(worktree: Worktree, moves: Moves) -> list[bytes]:
    """Move what is still at its old path. Return what can't be moved."""
    for old, new in moves:
        worktree.listings.forget()
        with suppress(OSError, WouldOverwrite):
            _move(worktree, old, new)
    return [old for old, _ in moves if worktree.status(old)]


def backwards(moves: Moves) -> Moves:
    """Return the moves that undo some."""
    return [(new, old) for old, new in moves]


def _move(worktree: Worktree, old: bytes, new: bytes) -> None:
    """Move a file to a free path, or the content of a folder into another one."""
    is_folder = worktree.is_folder(old)
    if worktree.status(old) is None or not worktree.is_folder(folder_of(old)):
        return
    if worktree.is_free(new):
        _create_like(worktree, folder_of(old), folder_of(new))
        try:
            rename_paths(worktree, [(old, new)])
            return
        except OSError as error:  # overlayfs renames the files of an image, but not its folders.
            if error.errno != errno.EXDEV or not is_folder:
                raise
        _create_like(worktree, old, new)
    if is_folder and worktree.is_folder(new):
        for name in sorted(os.listdir(worktree.absolute(old))):
            _move(worktree, join(old, name), join(new, name))
        with closing(OpenFolders(worktree)) as folders:
            folders.remove_empty(old)


def _create_like(worktree: Worktree, old: bytes, new: bytes) -> None:
    """Create the missing folders of `new`, for the same readers as those of `old`."""
    if not old or not worktree.is_free(new):
        return
    _create_like(worktree, folder_of(old), folder_of(new))
    if not worktree.is_folder(folder_of(new)):
        return  # A symlink may lead out of the working tree.
    model, folder = worktree.absolute(old), worktree.absolute(new)
    create_folder((folder, None), folder, Permissions.of(model, os.lstat(model)))
    worktree.listings.forget()
