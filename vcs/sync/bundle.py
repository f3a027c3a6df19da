"""Bundles: commits, branches and tags in one file, to sync without a network."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass

from pyvcs.errors import (
    Corrupt,
    InvalidObject,
    NotARepository,
    NotFound,
    Refused,
    RemoteProtocolError,
    RevisionUnknown,
)
from pyvcs.objects.arguments import FilePath, path_bytes
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.operations.follow import update_worktree
from pyvcs.operations.remote_tracking import note_shared
from pyvcs.operations.remotes import Remote, address_of, open_remote, remote_called
from pyvcs.queries.revision import resolve_revision
from pyvcs.refs.ref import Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.location import RepositoryLocation, is_bucket
from pyvcs.sync.folder_sync import read_heads
from pyvcs.sync.peer_cache import PeerCache
from pyvcs.sync.report import FetchResult, SyncReport, report_of
from pyvcs.sync.transfer.merge_refs import branch_heads, heads_of, unrelated
from pyvcs.sync.transfer.quarantine import ObjectReceiver
from pyvcs.sync.transfer.receive import object_receiver, publish
from pyvcs.sync.transfer.send import blocks_to_send
from pyvcs.sync.transports.bundle import Bundle, BundleHeader, write_bundle
from pyvcs.sync.transports.folder import Folder
from pyvcs.worktree.path_text import some_of


@dataclass(frozen=True, slots=True)
class Bundled:
    """The result of writing a bundle: its header, the number of commits in it, and its size."""

    header: BundleHeader
    commits: int
    bytes: int


@dataclass(frozen=True, slots=True)
class Verified:
    """The result of a check: the number of objects, and the prerequisites missing here.

    If any are missing, no objects were checked.
    """

    objects: int
    missing: tuple[Oid, ...]


def create_bundle(
    replica: Replica,
    path: str | bytes,
    names: Collection[str] = (),
    *,
    since: Collection[Oid] = (),
) -> Bundled:
    """Write branches and tags (default: all) with what they reach, except what `since` reach.

    The file appears when it is complete. Raises RevisionUnknown for an unknown name.
    """
    refs = replica.refs
    branches, tags = _chosen(refs, names)
    chosen = Refs(refs.position, branches=branches, tags=tags)
    store = replica.store
    targets = {store.peeled(oid) for oid in heads_of(chosen)}
    commits = sorted(oid for oid in targets if store.kind(oid) is Kind.COMMIT)
    brought = set(replica.history.missing(wants=commits, haves=sorted(since)))
    parents = {oid for commit in brought for oid in replica.history.graph.parents(commit)}
    needed = tuple(sorted((parents | set(commits)) - brought))
    header = BundleHeader(chosen, needed)
    blocks = blocks_to_send(
        store,
        replica.history,
        wants=heads_of(chosen),
        common=needed,
        progress=replica.progress,
    )
    size = write_bundle(path, header, blocks)
    note_shared(replica, commits)
    return Bundled(header, len(brought), size)


def apply_bundle(
    replica: Replica, bundle: Bundle, *, allow_unrelated: bool = False, merge: bool = True
) -> SyncReport:
    """Apply a bundle, like a sync with the replica that made it.

    Everything is checked before it becomes visible. Raises Refused if prerequisites are missing, or
    if the bundle and the repository have no commit in common.
    """
    missing = missing_prerequisites(replica, bundle)
    if missing:
        names = some_of(list(map(str, missing)))
        raise Refused(
            f"{bundle.path} needs commits that are missing here: {names}",
            hint="apply the earlier bundle first, or ask for one made without `since`",
        )
    with replica.ref_store.one_command():
        pulled = receive_bundle(replica, bundle, allow_unrelated=allow_unrelated)
        following = update_worktree(replica, merge=merge)
    return report_of(replica, bundle.path, pulled, FetchResult(), following)


def receive_bundle(
    replica: Replica, bundle: Bundle, *, allow_unrelated: bool = False
) -> FetchResult:
    """Receive a bundle whose prerequisites exist here."""
    refs = bundle.header.refs
    with object_receiver(replica) as receiver:
        if not all(map(replica.store.has, heads_of(refs))):
            _check_objects(bundle, receiver)
        if not allow_unrelated and not _is_related(replica, receiver, refs):
            raise unrelated()
        return publish(replica, receiver, refs, command="bundle apply")


def _check_objects(bundle: Bundle, receiver: ObjectReceiver) -> None:
    """Let a receiver check all objects of a bundle. Raises Corrupt if one is wrong or missing."""
    refs = bundle.header.refs
    try:
        for block in bundle.blocks():
            receiver.add(block)
        receiver.check_connectivity(heads_of(refs), commits=branch_heads(refs))
    except (NotFound, Corrupt, InvalidObject, RemoteProtocolError) as error:
        raise Corrupt(
            f"{bundle.path} is damaged or incomplete: {error.message}",
            hint="ask for a new copy; nothing from this one was saved",
        ) from None


def _is_related(replica: Replica, receiver: ObjectReceiver, refs: Refs) -> bool:
    """Return whether a bundle builds on a commit of ours, or one of the two has none."""
    new = receiver.commits
    parents = {parent for commit in new.values() for parent in commit.parents}
    return (
        not (new and heads_of(replica.refs))
        or not parents <= new.keys()
        or any(map(replica.store.has, heads_of(refs)))
    )


def check_complete(bundle: Bundle) -> None:
    """Raise Refused if a bundle for a clone has prerequisites."""
    if bundle.header.prerequisites:
        raise Refused(
            f"{bundle.path} needs commits that it does not contain, so it cannot be cloned",
            hint="clone the repository itself, or ask for a bundle made without `since`",
        )


def verify_bundle(bundle: Bundle, replica: Replica) -> Verified:
    """Check a bundle as if it were applied, but save nothing. Raises Corrupt for an error."""
    missing = missing_prerequisites(replica, bundle)
    if missing:
        return Verified(0, tuple(missing))
    with object_receiver(replica) as receiver:
        _check_objects(bundle, receiver)
        return Verified(receiver.count, ())


def missing_prerequisites(replica: Replica, bundle: Bundle) -> list[Oid]:
    """Return the prerequisites of a bundle that a replica does not have."""
    replica.store.refresh()
    return [oid for oid in bundle.header.prerequisites if not replica.store.has(oid)]


def commits_since(replica: Replica, names: Collection[str]) -> set[Oid]:
    """Return the commits for revisions; for a remote, those of its heads that exist here.

    A remote on this disk is read now. For any other remote, the last sync counts.
    """
    found: set[Oid] = set()
    for name in names:
        remote = remote_called(replica, name)
        if remote is None:
            found.add(resolve_revision(replica, replica.refs, name))
            continue
        heads = _heads_of_remote(replica, remote)
        targets = {replica.store.peeled(oid) for oid in heads if replica.store.has(oid)}
        found |= {oid for oid in targets if replica.store.kind(oid) is Kind.COMMIT}
    return found


def _heads_of_remote(replica: Replica, remote: Remote) -> Collection[Oid]:
    if is_bucket(remote.url):
        from pyvcs.sync.transports.bucket import Bucket

        index = Bucket(remote.url).read()
        return () if index is None else heads_of(index.refs)
    path = address_of(replica, remote.name)
    folder = Folder.at(path)
    if folder is not None:
        return {oid for file in read_heads(folder, []) for oid in heads_of(file.refs)}
    with suppress(NotARepository):
        return heads_of(open_remote(replica, remote.name).refs)
    for address in (remote.url, RepositoryLocation.of_worktree(path).name):
        known = PeerCache.load(replica.backend, address)
        if known is not None:
            return known.heads
    raise NotFound(
        f"the commits of the remote {remote.name!r} are unknown: there was no sync with it yet",
        hint="name a commit that it has, with `since=[REV]`",
    )


def _chosen(refs: Refs, names: Collection[str]) -> tuple[Mapping[str, Ref], Mapping[str, Ref]]:
    """Return the named branches and tags; without names all of them, also deleted ones."""
    if not names:
        return refs.branches, refs.tags
    branches = {name: refs.branches[name] for name in names if name in refs.tips}
    tags = {name: refs.tags[name] for name in names if not refs.tag(name).is_deleted}
    for name in names:
        if name not in branches and name not in tags:
            raise RevisionUnknown(
                f"there is no branch or tag {name!r}",
                hint="to include a commit, give it a name first: `pyvcs branch NAME COMMIT`",
            )
    return branches, tags


def open_bundle(path: FilePath) -> Bundle:
    """Open the bundle at a path that a program has passed."""
    return Bundle.open(path_bytes("path", path))


def read_bundle(path: FilePath) -> BundleHeader:
    """Return the branches and tags in a bundle, and the commits that it builds on.

    Raises NotFound, Corrupt, or UnsupportedFormat.

    >>> _ = repository.bundle("../all.bundle")
    >>> list(pyvcs.read_bundle("../all.bundle").refs.branches)
    ['main']
    """
    return open_bundle(path).header
