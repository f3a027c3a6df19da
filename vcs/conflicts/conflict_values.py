"""Return conflicts with the values of their sides, for programs."""

from __future__ import annotations

import json
from dataclasses import dataclass
from functools import partial
from typing import Any

from pyvcs.conflicts.answers import side_text
from pyvcs.conflicts.open_conflict import OpenConflict, conflicts_of
from pyvcs.conflicts.suggested import suggestions_for
from pyvcs.merge.json.value import ABSENT
from pyvcs.merge.result import Suggestion
from pyvcs.objects.arguments import path_text
from pyvcs.objects.conflict import ConflictSide
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import content_at
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class ConflictValues:
    """A conflict in a file, or in one value of a document.

    In a document, `pointer` (RFC 6901) leads to the value, and `base`, `ours` and `theirs` are
    its versions. Otherwise `pointer` is None, and they are the contents of the file as bytes. A
    side is ABSENT if it has no value or file. `kind` is a `pyvcs.merge.ConflictKind`. `suggestion`
    has a value or content that would resolve the conflict, if pyvcs has a guess. If three or more
    sides disagree, `others` are those beside ours and theirs.
    """

    kind: str
    path: str
    pointer: str | None
    base: Any
    ours: Any
    theirs: Any
    suggestion: Suggestion | None = None
    others: tuple[Any, ...] = ()


def conflict_values(replica: Replica, commit: Oid) -> list[ConflictValues]:
    """Return the conflicts of a commit, sorted by path and pointer."""
    items, store = conflicts_of(replica, commit), replica.store
    found = suggestions_for(store, items, partial(content_at, store, store.commit(commit).tree))
    return [
        ConflictValues(
            str(item.conflict.kind),
            path_text(item.conflict.path),
            item.conflict.pointer,
            _value(replica, item, item.conflict.base),
            _value(replica, item, item.ours),
            _value(replica, item, item.theirs),
            found.get(item.oid),
            tuple(_value(replica, item, side) for side in item.others),
        )
        for item in items
    ]


def _value(replica: Replica, item: OpenConflict, side: ConflictSide) -> Any:
    if side.oid is None or side.mode is Mode.TREE:
        return ABSENT
    if item.conflict.pointer is None:
        return replica.store.blob(side.oid)
    return json.loads(side_text(replica.store, item, side))
