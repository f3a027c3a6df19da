"""Find the files in which something stays that a filter is meant to remove.

A filter must be the same on every replica, so it can't be widened to take these, too. The preview
names them, and you decide whether to filter again before you sync.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress

from pyvcs.errors import Corrupt, ObjectMissing
from pyvcs.filter.rewrite import Rewrite, is_at_paths
from pyvcs.filter.texts import Texts
from pyvcs.history.notices import Notice
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.objects.store.tree_files import commit_differences
from pyvcs.queries.renames import renames_among
from pyvcs.replica import Replica


def in_other_histories(
    replica: Replica, rewrite: Rewrite, notices: Iterable[Notice], texts: Texts
) -> set[bytes]:
    """Return the paths that the filters of a rewrite would change in the histories that it skips.

    For example, you have committed a copy of the files before you joined the others.
    """
    filters = rewrite.added_filters()
    skipped = [old for old, new in rewrite.commits.items() if old == new]
    with StoreWriter(replica.store) as discarded:
        trial = Rewrite(replica, discarded, {each.history: filters for each in notices}, texts)
        trial.add(skipped)
    return {*trial.changes.dropped, *trial.changes.replaced}


def renamed_from(
    store: ObjectStore, commits: Iterable[Oid], paths: Collection[bytes]
) -> set[bytes]:
    """Return the new names that some commits have given to files at dropped `paths`."""
    names: set[bytes] = set()
    for oid in commits:
        parents = store.commit(oid).parents
        if len(parents) != 1:
            continue
        differences = commit_differences(store, parents[0], oid)
        moves = [each for each in differences if each.after or is_at_paths(each.path, paths)]
        with suppress(Corrupt, ObjectMissing):  # A dropped file may be damaged.
            names.update(renames_among(store, moves))
    return {name for name in names if not is_at_paths(name, paths)}
