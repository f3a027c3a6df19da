"""Find the commits that the side of a conflict came from."""

from __future__ import annotations

from contextlib import suppress

from pyvcs.errors import PyvcsError
from pyvcs.merge.conflicts.conflict import ConflictSide
from pyvcs.merge.conflicts.labels import commit_prefixes
from pyvcs.objects.oid import Oid
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica


def commits_of_side(replica: Replica, side: ConflictSide) -> list[Oid]:
    """Return the commits that the label of a side names, as far as this replica has them."""
    commits = []
    for prefix in commit_prefixes(side.label):
        with suppress(PyvcsError):
            commits.append(resolve_commit(replica, prefix))
    return commits
