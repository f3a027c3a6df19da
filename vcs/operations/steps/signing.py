"""Sign a new commit. With a git remote, git can verify the signature of its export, too.

Idea.        Git's signature covers git's hashes of the tree and the parents. We compute them now,
             and record them in the commit, so that nobody has to compute them to verify it.
Cost.        With a git remote, SHA-1 of the files that have changed since the last push.
Not handled. A commit that was signed without a git remote looks unsigned to git.
"""

from dataclasses import replace

from pyvcs.git.git_commits import SIGNED, MergedParent, message_of_merge, signed_bytes
from pyvcs.git.git_hashes import hashes_to_sign
from pyvcs.identity import Identity
from pyvcs.merge.heads.canonical_merge import canonical_merge
from pyvcs.objects.commit import SERVER_MERGE, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.operations.steps.heads import publish_object
from pyvcs.replica import Replica
from pyvcs.state.remote import has_git_remote
from pyvcs.state.ssh_signature import sign


def signed(replica: Replica, commit: Commit, unstored: StoreWriter | OverlayStore | None) -> Commit:
    """Return a commit with its signature. Raises CannotSign.

    `unstored` has its tree, if the store lacks it.
    """
    if has_git_remote(replica.config):
        if isinstance(unstored, OverlayStore):
            with StoreWriter(replica.store) as writer:
                unstored.keep(commit.tree, writer)
                writer.publish()
        elif unstored is not None:
            unstored.next_pack()
        if hashes := hashes_to_sign(replica, commit):
            commit = replace(commit, extra=(*commit.extra, (SIGNED, " ".join(hashes).encode())))
    return replace(commit, signature=sign(replica.config, signed_bytes(commit)))


def with_signed_parents(replica: Replica, commit: Commit) -> Commit:
    """Return a new commit, with parents that a git host can verify if there is one."""
    if not has_git_remote(replica.config):
        return commit
    parents = (_signed_parent(replica, oid, commit.committer) for oid in commit.parents)
    return replace(commit, parents=tuple(dict.fromkeys(parents)))


def _signed_parent(replica: Replica, oid: Oid, person: Identity | None) -> Oid:
    """Return `oid`, or for a canonical merge a signed server merge with the same files.

    Nobody can sign a canonical merge, and a host that requires signatures would refuse it for ever.
    """
    store = replica.store
    if not (merge := store.commit(oid)).is_canonical:
        return oid
    if canonical_merge(OverlayStore(store), replica.history, merge.parents) != oid:
        return oid  # It may be forged, and we would sign its files unseen.
    message = message_of_merge([MergedParent.of(store.commit(each)) for each in merge.parents])
    extra = ((SERVER_MERGE, f"{merge.engine}".encode()),)
    merge = replace(
        merge, engine=None, author=person, committer=person, message=message, extra=extra
    )
    oid = publish_object(replica, signed(replica, merge, None))
    replica.history.graph.extend([oid])
    return oid
