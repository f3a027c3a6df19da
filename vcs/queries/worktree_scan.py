"""Compare the working tree with the checked out commit."""

from collections.abc import Collection, Iterable

from pyvcs.errors import PathUnknown, PyvcsError, WouldOverwrite
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import in_quotes
from pyvcs.paths.tree_paths import is_selected
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile, ChangeKind, changes
from pyvcs.worktree.formerly_ignored import SkipTracker
from pyvcs.worktree.worktree import WorktreeEntry


class WorktreeScan:
    """The files of the working tree, and their `changes` since the checked out commit, by path.

    `taken_changes` says which of them a commit takes. For `named`, see `SkipTracker`.
    The `forced` paths don't stop a commit. Unlike a named path, they release nothing else.
    """

    def __init__(
        self,
        replica: Replica,
        commit: Oid | None,
        named: Collection[bytes] = (),
        forced: Collection[bytes] = (),
    ) -> None:
        self.store = replica.store
        self.worktree = replica.worktree
        self.cache = replica.stat_cache(commit)
        self.skips = SkipTracker(self.worktree, named)
        self.forced = frozenset(forced)
        self.overruled: set[bytes] = set()
        """The changes that a guard would have held, had you not named them."""
        changed = changes(
            self.worktree, self.cache, self.skips, forced, quiet=replica.quiet_folders
        )
        self.changes = {change.path: change for change in changed}
        self.cache.save(replica.backend)

    def include_ignored(self, paths: Iterable[bytes]) -> dict[bytes, WorktreeEntry]:
        """Add the ignored files among `paths` to `changes`, and return them."""
        found = {}
        for path in sorted(set(paths) - self.changes.keys()):
            if not self.is_committed(path) and (entry := self.worktree.look(path)):
                found[path] = self.worktree.with_mode(entry, committed=None)
                self.changes[path] = ChangedFile(path, ChangeKind.ADDED, None, found[path])
        return found

    def is_edited(self, path: bytes) -> bool:
        """Return whether there is a file at a path whose content is not committed."""
        return path in self.changes and self.changes[path].found is not None

    def is_committed(self, path: bytes) -> bool:
        """Return whether the commit has a file or folder at a path."""
        return self.cache.get(path) is not None or self.cache.holds_folder(path)

    def committed(self, *paths: bytes) -> list[bytes]:
        """Return the files of the commit at or below some paths, sorted, including deleted ones.

        A folder costs a look at all files, so ask about all paths at once.
        """
        named = set(paths)
        files = {path for path in named if self.cache.get(path)}
        if not any(map(self.cache.holds_folder, named - files)):
            return sorted(files)
        return sorted(file for file, _ in self.cache.items() if is_selected(file, named))

    def below(self, *paths: bytes) -> list[bytes]:
        """Like `committed`, but return the files that exist: also new ones, but no ignored ones."""
        named = set(paths)
        unchanged = [file for file in self.committed(*paths) if file not in self.changes]
        edited = filter(self.is_edited, self.changes if named else ())
        return sorted(unchanged + [file for file in edited if is_selected(file, named)])

    def unknown(self, path: bytes) -> PyvcsError:
        """Return the error for a path without a committed file."""
        if self.worktree.look(path) is None and not self.worktree.is_folder(path):
            return unknown_path(path)
        return WouldOverwrite(
            f"{in_quotes(path)} is not committed",
            hint="use the command of your system instead",
        )


def unknown_path(path: bytes) -> PathUnknown:
    """Return the error for a path that exists nowhere."""
    return PathUnknown(
        f"{in_quotes(path)} exists neither in the commit nor in the working tree",
        hint="`pyvcs status` lists changed files",
    )
