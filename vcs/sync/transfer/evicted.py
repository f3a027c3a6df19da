"""Evicted blobs in a sync: a file that is put back gets its content, and old versions don't.

Idea.        A commit that adds an evicted blob travels with its content, even if an older commit
             has the same blob. A replica that has evicted the blob stores it again only if a new
             commit adds it, or if it is current. If a peer still lacks a current blob afterwards,
             the client sends or fetches it in a request of its own; see evicted_requests.py.
Invariant.   A blob that anyone asks to erase is not evicted, so nothing here sends or fetches it.
Cost.        Nothing until a replica makes room. Then a sync reads the trees of the tips.
Not handled. A storage can't be asked for one blob. `repair` reads all of it into a temporary clone.
             The same goes for a peer, if a request would name more than MAX_RESUMED objects.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, replace

from pyvcs.objects.oid import Oid
from pyvcs.objects.partial_decode import FOLDER, parents_of, tree_entries, tree_of
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.refs.erasures import evicted_stubs
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica


@dataclass(frozen=True, slots=True)
class AddedFile:
    """The `blob` of a file that a commit adds or changes, and the `trees` above it, top first."""

    blob: Oid
    trees: tuple[Oid, ...]


def added_files(read: Callable[[Oid], bytes], commit: Oid) -> Iterator[AddedFile]:
    """Yield the files of a commit that none of its parents has at the same path.

    `read` returns the canonical bytes of a commit or tree, which need not be in a store yet.
    """
    record = read(commit)
    parent_trees = frozenset(tree_of(read(Oid(parent))) for parent in parents_of(record))
    waiting: list[tuple[tuple[Oid, ...], frozenset[Oid]]] = [((tree_of(record),), parent_trees)]
    # A few forged trees can repeat one folder at billions of paths.
    compared: set[tuple[Oid, frozenset[Oid]]] = set()
    while waiting:
        trees, bases = waiting.pop()
        tree = trees[-1]
        if tree in bases or (tree, bases) in compared:
            continue
        compared.add((tree, bases))
        old_rows = {row for base in bases for row in tree_entries(read(base))}
        old_folders: dict[bytes, set[Oid]] = {}
        for mode, name, oid in old_rows:
            if mode == FOLDER:
                old_folders.setdefault(name, set()).add(Oid(oid))
        for mode, name, oid in sorted(set(tree_entries(read(tree))) - old_rows):
            if mode == FOLDER:
                waiting.append(((*trees, Oid(oid)), frozenset(old_folders.get(name, ()))))
            else:
                yield AddedFile(Oid(oid), trees)


def current_among(store: ObjectStore, blobs: Collection[Oid], refs: Refs) -> set[Oid]:
    """Return those of `blobs` that a tag or the tip of a branch has, or a head without a tip."""
    if not blobs:
        return set()
    # Most syncs needn't load the code that erases.
    from pyvcs.operations.erase.find_blobs import files_of_commits

    tips = [oid for tag in refs.tags.values() for oid in tag.oids]
    for name, ref in refs.branches.items():
        tip = refs.tips.get(name) or ref.tip
        tips += ref.oids if tip is None else [tip]
    return {oid for oid, _ in files_of_commits(store, store.commits_of(tips)) if oid in blobs}


def blobs_to_fetch(replica: Replica, *, for_tags: bool = True) -> set[Oid]:
    """Return the evicted blobs that are absent here, although a tip, a tag or a file needs one."""
    stubs = evicted_stubs(replica.store, replica.refs)
    if not stubs:
        return set()
    from pyvcs.queries.placeholders import committed_placeholders

    on_disk = committed_placeholders(replica, stubs).values()
    refs = replica.refs if for_tags else replace(replica.refs, tags={})
    return current_among(replica.store, stubs, refs).union(on_disk)
