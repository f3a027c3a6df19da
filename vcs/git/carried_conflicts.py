"""Store the conflicts of a commit in a header of its git commit: docs/formats/git.md.

Idea.        A git commit can only refer to a tree and parents, so conflicts go into a header. It
             contains the conflicts that no parent has, and the parts of their sides that an import
             of the same history would not have: values inside documents, and versions that are in
             none of the trees that the conflict comes from.
Invariant.   The header depends only on the commit and its ancestors, so it is the same on every
             replica.
Cost.        A lookup in a few trees for each side of a new conflict.
"""

from __future__ import annotations

import base64
import binascii
from collections.abc import Callable, Iterator, Sequence

from pyvcs.errors import InvalidObject
from pyvcs.git.git_commits import CONFLICTS
from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects import codec
from pyvcs.objects.codec import links
from pyvcs.objects.commit import Commit
from pyvcs.objects.conflict import Conflict
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.tree_files import entry_at

_LINE = 76


def carried(objects: ObjectReader, history: CommitHistory, oid: Oid, commit: Commit) -> bytes:
    """Return the header for a commit; empty if it has no conflicts."""
    known = {each for parent in commit.parents for each in objects.commit(parent).conflicts}
    found: dict[Oid, codec.Object] = {}
    for each in sorted(set(commit.conflicts) - known):
        conflict = found[each] = objects.conflict(each)
        trees = [commit.tree, *_trees_of_sides(objects, history, oid, conflict)]
        for side in (conflict.base, *conflict.sides):
            if side.oid is not None and side.mode is not None:
                path = conflict.path if conflict.pointer is None else None
                found |= _needed(objects, side.mode, side.oid, path, trees)
        if conflict.anchor is not None:
            found[conflict.anchor] = objects.blob(conflict.anchor)
    canonical = b"".join(codec.encode(found[each]) for each in sorted(found))
    text = base64.b64encode(canonical)
    return b"\n".join(text[at : at + _LINE] for at in range(0, len(text), _LINE))


def brought(value: bytes) -> list[codec.Object]:
    """Return the objects in a header. Raises InvalidObject if the header is invalid."""
    try:
        rest = base64.b64decode(value.replace(b"\n", b""), validate=True)
    except binascii.Error as error:
        raise InvalidObject(f"a header {CONFLICTS.decode()} is broken: {error}") from None
    found: list[codec.Object] = []
    while rest:
        head, _, after = rest.partition(b"\0")
        size = head.rpartition(b" ")[2]
        if not size.isdigit() or len(size) > 18 or int(size) > len(after):
            raise InvalidObject(f"a header {CONFLICTS.decode()} ends within an object")
        end = len(head) + 1 + int(size)
        found.append(codec.decode_canonical(rest[:end]))
        rest = rest[end:]
    return found


def are_whole(
    objects: Sequence[codec.Object], wanted: Sequence[Oid], has: Callable[[Oid], bool]
) -> bool:
    """Return whether the objects, and everything that they refer to, are complete.

    Each of `wanted`, and each oid in an object, must be among the objects or exist already.
    """
    among = {codec.oid_of(codec.encode(each)) for each in objects}
    named = [oid for each in objects for oid, _ in links(each)]
    return all(oid in among or has(oid) for oid in (*wanted, *named))


def _trees_of_sides(
    objects: ObjectReader, history: CommitHistory, oid: Oid, conflict: Conflict
) -> Iterator[Oid]:
    """Yield the trees of the ancestors that the labels of the sides name."""
    for side in (conflict.base, *conflict.sides):
        for part in side.label.split("+"):
            if len(part) == 2 * OID_BYTES and part.isalnum():
                named = Oid.from_hex(part)
                if objects.has(named) and history.is_ancestor(named, oid):
                    yield objects.commit(named).tree


def _needed(
    objects: ObjectReader, mode: Mode, oid: Oid, path: bytes | None, trees: Sequence[Oid]
) -> dict[Oid, codec.Object]:
    """Return a version with its objects, except those at the same path in one of the trees."""
    if path is not None and any(_stands(objects, tree, path, oid) for tree in trees):
        return {}
    if mode is not Mode.TREE:
        return {oid: objects.blob(oid)}
    tree = objects.tree(oid)
    found: dict[Oid, codec.Object] = {oid: tree}
    for entry in tree:
        below = None if path is None else path + b"/" + entry.name
        found |= _needed(objects, entry.mode, entry.oid, below, trees)
    return found


def _stands(objects: ObjectReader, tree: Oid, path: bytes, oid: Oid) -> bool:
    entry = entry_at(objects, tree, path)
    return entry is not None and entry.oid == oid
