"""Find the commits that the side of a conflict came from."""

from __future__ import annotations

from pyvcs.errors import Corrupt, PyvcsError
from pyvcs.merge.conflicts.conflict import ConflictSide
from pyvcs.objects.oid import Oid
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica


def commits_of_side(replica: Replica, side: ConflictSide) -> list[Oid]:
    """Return the commits that wrote a side, as far as this replica has them."""
    commits = []
    for prefix in filter(None, (origin.commit for origin in side.origins)):
        try:
            commits.append(resolve_commit(replica, prefix))
        except Corrupt:
            raise  # Otherwise, damage would look like a side without an author.
        except PyvcsError:
            continue
    return commits
