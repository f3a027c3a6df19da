"""List, create and delete tags. If two replicas set the same tag, it keeps both commits."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from pyvcs.errors import Refused, RevisionUnknown
from pyvcs.objects.commit import Tag
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid
from pyvcs.operations.heads import publish_object
from pyvcs.queries.revision import resolve_revision
from pyvcs.refs.ref import Refs, check_ref_name
from pyvcs.replica import Replica
from pyvcs.transaction import Scope, Transaction


@dataclass(frozen=True, slots=True)
class TagEntry:
    """A tag: its heads (commits or tag objects), and the commits that they lead to, in this order.

    A tag has several heads if replicas set it at the same time. It then names no commit until
    someone sets it again. `message` is None for a plain tag, and for one with several heads.
    """

    name: str
    heads: tuple[Oid, ...]
    targets: tuple[Oid, ...]
    message: str | None

    @property
    def is_settled(self) -> bool:
        """Whether the tag names one commit."""
        return len(set(self.targets)) == 1


def tags(replica: Replica, refs: Refs | None = None) -> list[TagEntry]:
    """Return every tag that is not deleted, sorted by name."""
    live = sorted((refs or replica.refs).tags.items())
    return [_entry(replica, name, ref.oids) for name, ref in live if not ref.is_deleted]


def _entry(replica: Replica, name: str, heads: tuple[Oid, ...]) -> TagEntry:
    store = replica.store
    message = None
    if len(heads) == 1 and store.kind(heads[0]) is Kind.TAG:
        message = store.tag(heads[0]).message
    return TagEntry(name, heads, tuple(store.peeled(oid) for oid in heads), message)


def tags_by_commit(entries: Iterable[TagEntry]) -> dict[Oid, list[TagEntry]]:
    """Return the tags of each commit, sorted by name."""
    found: dict[Oid, list[TagEntry]] = {}
    for entry in entries:
        for commit in dict.fromkeys(entry.targets):
            found.setdefault(commit, []).append(entry)
    return found


def create_tag(
    replica: Replica,
    name: str,
    revision: str = "HEAD",
    *,
    message: str | None = None,
    force: bool = False,
) -> TagEntry:
    """Tag a revision. With a message, create a tag object with author and date.

    Raises Refused if the tag exists, unless `force` is set. This replaces the tag on all replicas,
    also if it had several heads.
    """
    check_ref_name(name)
    with replica.transaction("tag", Scope.REFS) as tx:
        refs = tx.refs
        if not refs.tag(name).is_deleted and not force:
            raise Refused(
                f"the tag {name!r} already exists",
                hint=f"`tag('{name}', COMMIT, force=True)` replaces it, on all replicas",
            )
        head = resolve_revision(replica, refs, revision)
        if message is not None:
            head = publish_object(replica, _annotated(replica, name, head, message))
        _set(tx, name, [head], f"tag {name}")
    return _entry(replica, name, (head,))


def delete_tag(replica: Replica, name: str) -> tuple[Oid, ...]:
    """Delete a tag, here and with the next syncs everywhere. Returns its last heads."""
    with replica.transaction("tag", Scope.REFS) as tx:
        refs = tx.refs
        heads = refs.tag(name).oids
        if not heads:
            raise RevisionUnknown(f"there is no tag {name!r}", hint="`pyvcs tag` lists them")
        _set(tx, name, [], f"tag --delete {name}")
    return heads


def _set(tx: Transaction, name: str, heads: list[Oid], command: str) -> None:
    ref = tx.refs.tag(name)
    tx.commit(tx.refs.with_tag(name, ref.moved(heads, deleted=ref.heads)), command)


def _annotated(replica: Replica, name: str, target: Oid, message: str) -> Tag:
    return Tag(
        target=target,
        target_kind=Kind.COMMIT,
        name=name,
        tagger=replica.identity(),
        tagged=replica.timestamp(),
        message=message.rstrip("\n") + "\n",
    )
