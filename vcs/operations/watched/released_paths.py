"""Remember which paths you have named in `pyvcs add`, so that a watcher sends them.

Being staged is not enough: `add .`, `mv` and `reset --soft` also stage files that you never named.
A release lasts as long as the staged version that it was given for.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace

from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import entry_at
from pyvcs.paths.tree_paths import path_prefixes
from pyvcs.replica import Replica
from pyvcs.state.watcher import WATCHER


def record_release(replica: Replica, names: Iterable[bytes]) -> None:
    """Record that a person has staged these paths by name, and forget the outdated releases."""
    released = _staged_versions(replica, {*released_paths(replica), *filter(None, names)})
    WATCHER.update(replica.backend, lambda state: replace(state, released=released))


def released_paths(replica: Replica) -> set[bytes]:
    """Return the paths that are still staged as they were when you named them."""
    if replica.refs.stage is None:
        return set()
    recorded = WATCHER.read(replica.backend).released
    current = _staged_versions(replica, recorded)
    return {path for path, version in current.items() if recorded[path] == version}


def related_names(names: Iterable[bytes], entries: Collection[bytes]) -> frozenset[bytes]:
    """Return the `names` that are at, above or below one of the `entries`.

    >>> sorted(related_names([b"a", b"a/b/c", b"a/d"], [b"a/b"]))
    [b'a', b'a/b/c']
    """
    exact = set(entries)
    above = exact.union(*map(path_prefixes, entries))
    return frozenset(name for name in names if name in above or exact & set(path_prefixes(name)))


def _staged_versions(replica: Replica, paths: Iterable[bytes]) -> dict[bytes, str]:
    """Describe what is staged at each of the `paths` that has a staged change."""
    store, stage = replica.store, replica.refs.stage

    def version(commit: Oid | None, path: bytes) -> str:
        entry = entry_at(store, store.commit(commit).tree, path) if commit else None
        return f"{entry.mode.name} {entry.oid}" if entry else ""

    if stage is None:
        return {}
    staged = {path: version(stage.commit, path) for path in paths}
    return {path: new for path, new in staged.items() if new != version(stage.base, path)}
