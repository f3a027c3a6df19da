"""Let a file or folder that only its owner may read arrive like that on other machines.

Idea.        Trees have no permissions, and git couldn't store them. So a commit lists the private
             paths among its changes in an extra field, which older releases keep and ignore.
             It lists hashes, so that a name doesn't outlive a filter.
Invariant.   A path that any commit has listed is created for its owner only. A file that exists
             keeps its permissions, so one `chmod` opens it on that machine. Only an empty commit,
             which stands for a `chmod`, closes the copies that other watched folders have.
Cost.        Each commit is read once, when an update first creates a file after it has arrived.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress
from typing import Any, NamedTuple

from blake3 import blake3

from pyvcs.errors import PyvcsError
from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.commit import PRIVATE, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.state.state_file import StateFile


class _Listed(NamedTuple):
    """The hashes in the history of some `heads`."""

    heads: frozenset[Oid] = frozenset()
    hashes: frozenset[str] = frozenset()


def _to_json(listed: _Listed) -> dict[str, Any]:
    return {"heads": sorted(map(str, listed.heads)), "hashes": sorted(listed.hashes)}


def _from_json(document: dict[str, Any]) -> _Listed:
    return _Listed(frozenset(map(Oid.from_hex, document["heads"])), frozenset(document["hashes"]))


_CACHE = StateFile[_Listed]("private-paths", _to_json, _from_json, _Listed)


def path_hash(path: bytes) -> str:
    """Return the 12 hex digits that stand for a path."""
    return blake3(path).hexdigest(6)


def private_fields(paths: Iterable[bytes]) -> tuple[tuple[str, bytes], ...]:
    """Return the field that lists some private paths, unless there are none."""
    hashes = sorted(map(path_hash, paths))
    return ((PRIVATE, " ".join(hashes).encode()),) if hashes else ()


def private_hashes(
    store: ObjectStore, history: CommitHistory, heads: Collection[Oid]
) -> frozenset[str]:
    """Return the hashes that the commits of `heads` list, and those that were found before."""
    known = _CACHE.read(store.backend)
    hashes = set(known.hashes)
    with suppress(PyvcsError, OSError):  # Lost commits and full disks must not stop an update.
        for oid in history.missing(wants=heads, haves=list(filter(store.has, known.heads))):
            hashes.update(_listed_in(store.commit(oid)))
        if known.heads != set(heads):
            _CACHE.write_cache(store.backend, _Listed(frozenset(heads), frozenset(hashes)))
    return frozenset(hashes)


def closed_hashes(store: ObjectStore, history: CommitHistory, *, old: Oid, new: Oid) -> set[str]:
    """Return the hashes that empty commits list, in the history of `new` but not of `old`."""
    hashes: set[str] = set()
    for commit in map(store.commit, history.missing(wants=[new], haves=[old])):
        listed = _listed_in(commit)
        if listed and [store.commit(parent).tree for parent in commit.parents] == [commit.tree]:
            hashes.update(listed)
    return hashes


def _listed_in(commit: Commit) -> list[str]:
    return b" ".join(value for _, value in commit.private_fields).decode(errors="replace").split()
