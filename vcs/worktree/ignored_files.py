"""Let a watcher's scan skip the ignored files that an earlier one has found.

A rule such as `*.jpg` can cover thousands of files, in folders that every scan has to enter.

Invariant.   What we know of a folder counts only while `QuietFolders` returns the very same names
             for it, and its ignore files are equal. So any event in it makes us look again.
"""

from collections.abc import Mapping
from typing import NamedTuple

from pyvcs.worktree.ignore_rules import Ignore, IgnoreRule
from pyvcs.worktree.worktree import Numbers, WorktreeEntry


class IgnoredInFolder(NamedTuple):
    """The `rules` and `stats` of the ignored files among some `names`, and the `other_names`."""

    names: Mapping[bytes, bool]
    ignore_files: object
    other_names: dict[bytes, bool]
    rules: dict[bytes, IgnoreRule]
    stats: dict[bytes, Numbers]


class IgnoredFiles:
    """The ignored files of one scan, `by_folder`. It starts from what an `earlier` one found."""

    def __init__(self, ignore: Ignore, earlier: Mapping[bytes, IgnoredInFolder]) -> None:
        self.by_folder: dict[bytes, IgnoredInFolder] = {}
        self._ignore = ignore
        self._earlier = earlier
        self._names: dict[bytes, Mapping[bytes, bool]] = {}

    def unknown_names(self, folder: bytes, names: dict[bytes, bool]) -> dict[bytes, bool]:
        """Return the changed `names` of a folder, without those that are known to be ignored."""
        self._names[folder] = names
        known = self._earlier.get(folder)
        if known and known.names is names and known.ignore_files == self._ignore.files_for(folder):
            self.by_folder[folder] = known
            return known.other_names
        return names

    def add(self, entry: WorktreeEntry, rule: IgnoreRule) -> None:
        """Add a file that the scan has looked at."""
        folder, _, name = entry.path.rpartition(b"/")
        if folder not in self.by_folder:
            names, files = self._names[folder], self._ignore.files_for(folder)
            self.by_folder[folder] = IgnoredInFolder(names, files, dict(names), {}, {})
        known = self.by_folder[folder]
        known.rules[entry.path] = rule
        known.stats[entry.path] = entry.stat[:]
        known.other_names.pop(name, None)  # The disk may list it in another spelling.
