"""Decide which typed paths are patterns, such as `'*.csv'`, and which files they match.

All commands use this matcher, except `filter`: its patterns are stored and sent to other replicas,
so their meaning can't depend on the files that you have.
"""

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.paths.tree_paths import has_wildcards, is_selected, path_prefixes
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class Pathspec:
    """A selection of files: those at or below `paths`, and those that match `patterns`.

    Without `paths`, it selects all files. As in git, a `*` also matches slashes.

    >>> Pathspec([b"*.csv"]).selects(b"data/a.csv")
    False
    >>> Pathspec([b"*.csv"], patterns=[b"*.csv"]).selects(b"data/a.csv")
    True
    """

    paths: Collection[bytes] = ()
    patterns: Collection[bytes] = ()

    def selects(self, path: bytes) -> bool:
        """Return whether the file at `path` is selected."""
        if is_selected(path, self.paths):
            return True
        return any(fnmatchcase(path, pattern) for pattern in self.patterns)


ALL_FILES = Pathspec()


def parse_pathspec(replica: Replica, paths: Collection[bytes], *commits: Oid | None) -> Pathspec:
    """Return what typed paths select. They are relative to the root of the working tree.

    A path is literal as far as it exists: on disk, in the index, in HEAD, or in one of `commits`.
    So your file `[id].tsx` doesn't stand for `i.tsx`, nor does your folder in `[s]/*.js` for `s`.
    """
    patterns = []
    for path in filter(has_wildcards, paths):
        existing = [prefix for prefix in path_prefixes(path) if _exists(replica, prefix, commits)]
        literal = max(existing, key=len, default=b"")
        rest = path.removeprefix(literal)
        if has_wildcards(rest):
            patterns.append(_escaped(literal) + rest)
    return Pathspec(frozenset(paths), tuple(patterns))


def _exists(replica: Replica, path: bytes, commits: Iterable[Oid | None]) -> bool:
    if replica.has_worktree and not replica.worktree.is_free(path):
        return True
    refs, store = replica.refs, replica.store
    known = filter(None, (refs.index, refs.position.commit, *commits))
    return any(entry_at(store, store.commit(oid).tree, path) is not None for oid in known)


def _escaped(path: bytes) -> bytes:
    return re.sub(rb"[*?[]", rb"[\g<0>]", path)
