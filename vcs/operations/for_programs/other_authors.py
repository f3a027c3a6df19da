"""Find out whether somebody else wrote the version of a file that a save is about to replace.

Idea.        Follow each file back to the commit that gave it this version. A merge that has
             combined versions stands for the writers of all of them.
Cost.        One search of history/last_change.py, and another for each merge that changed a file.
Not handled. Two people or programs that commit under one name and address.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection

from pyvcs.history.last_change import LastChanges
from pyvcs.identity import Identity
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at
from pyvcs.replica import Replica


def written_by_another(
    replica: Replica, tip: Oid, paths: Collection[bytes], author: Identity
) -> bytes | None:
    """Return one of the files at `paths` in `tip` that another author wrote, or may have."""
    changes = LastChanges(replica.backend, replica.store, replica.history.graph)
    found = _search(replica, changes, tip, set(paths), author)
    changes.save()
    return found


def _search(
    replica: Replica, changes: LastChanges, tip: Oid, paths: set[bytes], author: Identity
) -> bytes | None:
    pending = [(tip, paths)]
    seen: defaultdict[Oid, set[bytes]] = defaultdict(set)  # Histories that have forked meet again.
    while pending:
        for oid, changed in changes.find(*pending.pop()):
            written = changed - seen[oid]
            seen[oid] |= changed
            commit = replica.store.commit(oid)
            for parent in commit.parents[1:]:  # A merge may just have taken a side's version.
                taken = written - changes.changed(parent, oid, written)
                pending.append((parent, taken))
                written -= taken
            if written and _is_by_another(commit, author):
                return min(written)
            for parent in commit.parents if len(commit.parents) > 1 else ():
                tree = replica.history.graph.tree(parent)
                # A side may have edited the file under another name, so any of its authors may.
                missing = {path for path in written if not file_at(replica.store, tree, path)}
                if missing and _joins_other_authors(replica, commit.parents, author):
                    return min(missing)
                pending.append((parent, written - missing))
    return None


def _is_by_another(commit: Commit, author: Identity) -> bool:
    return commit.author != author and not commit.is_automatic


def _joins_other_authors(replica: Replica, parents: Collection[Oid], author: Identity) -> bool:
    """Return whether another author made a commit that only some parents of a merge have."""
    return any(
        _is_by_another(replica.store.commit(oid), author)
        for parent in parents
        for oid in replica.history.missing(wants=parents, haves=[parent])
    )
