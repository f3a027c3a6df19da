"""Show conflicts to people: the value of each side, and the commit that it comes from."""

from __future__ import annotations

from collections.abc import Iterator

from pyvcs.cli.format.json import Shape, conflict_shape, oid_shape
from pyvcs.merge.result import ConflictKind
from pyvcs.worktree.path_text import path_text

TYPE_CHECKING = False
if TYPE_CHECKING:
    from pyvcs.conflicts.open_conflict import OpenConflict, SideName
    from pyvcs.objects.conflict import ConflictSide
    from pyvcs.repository import Repository

_SHOWN = 60
SIDES: tuple[SideName, ...] = ("base", "ours", "theirs")

_EDIT = "take a side, or edit the file, then `resolve` without a side"
_KEEP = "keep it (`resolve` without a side), or take the side that deleted it"
ADVICE = {
    ConflictKind.CONTENTS: "edit the file between the markers, or take a side",
    ConflictKind.ADD_ADD: "edit the file between the markers, or take a side",
    ConflictKind.BINARY: _EDIT,
    ConflictKind.MODIFY_DELETE: _KEEP,
    ConflictKind.FILE_DIRECTORY: "take a side, or rename one of the two",
    ConflictKind.RENAME_RENAME: "take the side with the right name, or delete one of the two",
    ConflictKind.RENAME_DELETE: _KEEP,
    ConflictKind.LOCATION: "keep it (`resolve` without a side), or take the side with its folder",
    ConflictKind.MODE: "set the mode, then `resolve` without a side",
    ConflictKind.TYPE: _EDIT,
    ConflictKind.NAME: "take a side, or rename one of the two",
    ConflictKind.VALUE: "take a side, or give a --value",
    ConflictKind.VALUE_DELETE: "take a side, or give a --value",
    ConflictKind.ORDER: "take a side, or edit the list",
    ConflictKind.KEY: "remove one of the two members, then `resolve` without a side",
    ConflictKind.REVIEW: "look at the file, then `resolve` without a side",
}
"""How to resolve a conflict, by its kind."""


def advice(kind: str) -> str:
    """Return how to resolve a conflict of this kind."""
    return ADVICE.get(ConflictKind(kind), _EDIT) if kind in set(ConflictKind) else _EDIT


def side_lines(repository: Repository, item: OpenConflict) -> Iterator[str]:
    """Yield a line for each side; those that are neither ours nor theirs are called `other`."""
    named = {name: item.side(name) for name in SIDES}
    others = [side for side in item.conflict.sides if side not in named.values()]
    for name, side in (*named.items(), *(("other", side) for side in others)):
        yield f"{name + ':':7} {side_line(repository, item, side)}"


def side_line(repository: Repository, item: OpenConflict, side: ConflictSide) -> str:
    """Return the value of a side and its commit, such as `"Soup"  [3f2a9c Ada: a soup]`."""
    if side.oid is None or side.mode is None:
        held = "(nothing)"
    elif item.conflict.pointer is not None:
        from pyvcs.cli.format.json_changes import with_aliases

        text = with_aliases(repository.store.blob(side.oid).decode("utf-8", "replace").strip())
        held = text if len(text) <= _SHOWN else text[:_SHOWN] + "…"
    else:
        held = f"{side.mode.word} {side.oid.short()}"
        held += "" if side.path is None else f" at {path_text(side.path)}"
    return f"{held}  [{_origin_text(repository, item, side)}]"


def _origin_text(repository: Repository, item: OpenConflict, side: ConflictSide) -> str:
    from pyvcs.conflicts.origins import origin
    from pyvcs.merge.tree.merge_entries import marker_label

    oid = origin(repository, item, side)
    if oid is None:
        return marker_label(side.label)
    commit = repository.store.commit(oid)
    author = "canonical merge" if commit.author is None else commit.author.name
    return f"{oid.short()} {author}: {commit.subject}"


def open_conflict_shape(repository: Repository, item: OpenConflict) -> Shape:
    """Return an open conflict as JSON, with the commit of each side."""
    from pyvcs.conflicts.origins import origin

    sides = item.conflict.sides
    return {
        "oid": str(item.oid),
        **conflict_shape(item.conflict),
        "ours": sides.index(item.ours),
        "theirs": sides.index(item.theirs),
        "made_by": {name: oid_shape(origin(repository, item, item.side(name))) for name in SIDES},
    }
