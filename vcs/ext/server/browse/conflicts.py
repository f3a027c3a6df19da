"""All open conflicts of a branch, for the page."""

from __future__ import annotations

from pyvcs.conflicts import open_conflicts
from pyvcs.errors import Refused
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.merge.conflicts.conflict import Conflict
from pyvcs.merge.json.value import Json

PAGE_CONFLICTS = 20
"""The conflicts in one page."""


def conflicts(documents: Documents, revision: str, skip: int) -> Json:
    """Return a page of the conflicts in a revision."""
    found = open_conflicts.conflicts(documents.replica, documents.commit(revision))
    end = skip + PAGE_CONFLICTS
    return {
        "branch": revision or documents.branch,
        "editable": False,
        "conflicts": [_conflict(conflict) for conflict in found[skip:end]],
        "next": end if len(found) > end else None,
    }


def _conflict(conflict: Conflict) -> Json:
    return {
        "id": conflict.place.id,
        "path": path_json(conflict.path),
        "pointer": conflict.pointer,
        "kind": str(conflict.kind),
        "sides": [
            {"take": number, "by": side.label, "value": side.content.decode(errors="replace")}
            for number, side in enumerate(conflict.place.sides, 1)
        ],
        "uncommitted": False,
    }


def resolve(_documents: Documents, _request: Json) -> Json:
    """Raise Refused, because the page only lists conflicts."""
    raise Refused("the page can't resolve conflicts", hint="run `pyvcs resolve`")
