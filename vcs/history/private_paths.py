"""Let a file or folder that is closed to other accounts arrive closed on other machines.

Idea.        Trees have no permissions, and git couldn't store them. So a commit lists the private
             paths among its changes in an extra field, which older releases keep and ignore.
             It lists hashes, so that a name doesn't outlive a filter.
Invariant.   A path that any commit has listed is created for its owner only. A watched folder also
             closes the copy that it has, but only once, so one `chmod` opens it on that machine.
Cost.        Each commit is read once, when an update first creates a file after it has arrived.
"""

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from typing import Any, NamedTuple

from blake3 import blake3

from pyvcs.errors import PyvcsError
from pyvcs.history.commit_history import CommitHistory
from pyvcs.objects.commit import PRIVATE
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
_CLOSED = StateFile[_Listed]("closed-paths", _to_json, _from_json, _Listed)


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
    known = listed = _CACHE.read(store.backend)
    with suppress(PyvcsError, OSError):  # Lost commits and full disks must not stop an update.
        listed = _extended(store, history, known, heads)
        if listed != known:
            _CACHE.write_cache(store.backend, listed)
    return listed.hashes


def close_once(
    store: ObjectStore, history: CommitHistory, head: Oid, close: Callable[[frozenset[str]], None]
) -> None:
    """Call `close` with the hashes in the history of `head` that no earlier call has passed."""
    closed = _CLOSED.read(store.backend)
    listed = _extended(store, history, closed, [head])
    if new := listed.hashes - closed.hashes:
        close(new)
    if listed != closed:
        _CLOSED.write_cache(store.backend, listed)


def _extended(
    store: ObjectStore, history: CommitHistory, known: _Listed, heads: Collection[Oid]
) -> _Listed:
    if known.heads == set(heads):
        return known
    commits = history.missing(wants=heads, haves=list(filter(store.has, known.heads)))
    found = (each for oid in commits for each in _listed_in(store, oid))
    return _Listed(frozenset(heads), known.hashes.union(found))


def _listed_in(store: ObjectStore, commit: Oid) -> list[str]:
    if PRIVATE.encode() not in store.canonical(commit):  # Decoding takes most of the time.
        return []
    fields = store.commit(commit).private_fields
    return b" ".join(value for _, value in fields).decode(errors="replace").split()
