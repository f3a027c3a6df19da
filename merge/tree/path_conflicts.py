"""Merge the conflicts about paths: whether a file exists, where it is, and which type it has.

Idea.        Such a conflict is a question. Merges that find it in another order, or after more
             edits of the file, store it with other labels, bases and contents. So conflicts are
             equal if they offer the same answers, and a tree has each question only once.
Invariant.   A side that is not in the tree is never dropped, unless somebody answered the question.
Cost.        Linear in these conflicts.
Source.      Our own.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Mapping
from dataclasses import replace

from pyvcs.merge.result import PATH_KINDS, ConflictKind
from pyvcs.merge.sides import join_labels
from pyvcs.objects.conflict import Conflict, ConflictSide

KEEP_KINDS = (ConflictKind.MODIFY_DELETE, ConflictKind.RENAME_DELETE)
"""Conflicts that ask whether to keep a file."""


def shown_paths(conflict: Conflict) -> set[bytes]:
    """Return the paths that show a conflict: two if the sides renamed a file differently."""
    if conflict.kind != ConflictKind.RENAME_RENAME:
        return {conflict.path}
    return {conflict.path_of(side) for side in conflict.sides}


def at_new_paths(conflict: Conflict, renamed: Mapping[bytes, bytes]) -> Conflict:
    """Return a conflict at the new path of its file, or at those of both."""
    both = renamed if conflict.kind == ConflictKind.RENAME_RENAME else None
    return conflict.at(renamed.get(conflict.path, conflict.path), both)


def question(conflict: Conflict) -> Hashable:
    """Return a key that is equal for conflicts that offer the same answers."""
    answers = frozenset(_answer(conflict, side) for side in conflict.sides)
    paths = sorted(shown_paths(conflict))
    if conflict.kind == ConflictKind.RENAME_DELETE:  # two files may have been renamed to one path
        paths.append(conflict.path_of(conflict.base))
    return str(conflict.kind), *paths, conflict.pointer, answers


def _answer(conflict: Conflict, side: ConflictSide) -> Hashable:
    """Return what taking a side means. For the file that is shown, its content doesn't count."""
    if conflict.kind in PATH_KINDS:
        return conflict.path_of(side)
    if conflict.kind in KEEP_KINDS:
        return side.oid is None
    if conflict.kind == ConflictKind.MODE:
        return side.mode
    if conflict.kind == ConflictKind.TYPE and side.mode is not None and side.mode.is_file:
        return True
    return side.mode, side.oid, side.label if conflict.kind == ConflictKind.NAME else None


def one_per_question(conflicts: Iterable[Conflict]) -> dict[Hashable, Conflict]:
    """Return one conflict for each question. Its sides have the labels of all that ask it."""
    groups: dict[Hashable, set[Conflict]] = {}
    for conflict in conflicts:
        groups.setdefault(question(conflict), set()).add(conflict)
    return {key: _joined(group) for key, group in groups.items()}


def _joined(conflicts: Collection[Conflict]) -> Conflict:
    first = min(conflicts, key=_sort_key)
    if len(conflicts) == 1 or first.kind == ConflictKind.NAME:  # its labels are the names
        return first
    labels: dict[Hashable, list[str]] = {}
    for conflict in conflicts:
        for side in conflict.sides:
            labels.setdefault(_answer(conflict, side), []).append(side.label)
    sides = (replace(x, label=join_labels(labels[_answer(first, x)])) for x in first.sides)
    return replace(first, sides=tuple(sides))


def _sort_key(conflict: Conflict) -> tuple[object, ...]:
    """Order conflicts by all their fields; the order of their sides only breaks ties."""
    base, *sides = (
        (x.oid or b"", x.mode.name if x.mode else "", x.path or b"", x.label)
        for x in (conflict.base, *conflict.sides)
    )
    return conflict.path, sorted(sides), base, conflict.anchor or b"", sides
