"""Choose the one commit that a git host gets for the heads of a branch.

Idea.        The next head replaces a canonical merge, so git can't have one as its tip. We write a
             server merge on the host's behalf instead, with the host's line as its first parent.
             It joins our branch only by coming back from the host, so a lost race leaves nothing.
Invariant.   The result descends from the tip of the host.
Termination. Each merge gives the host a commit by a person that it lacked. So replicas never merge
             only each other's merges, however many hosts they have.
"""

from collections.abc import Collection
from contextlib import suppress

from pyvcs.errors import IdentityUnknown
from pyvcs.git.git_commits import MergedParent, author_of_merge, message_of_merge
from pyvcs.merge.engine_version import ENGINE
from pyvcs.objects.commit import SERVER_MERGE, Commit
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.steps.heads import publish
from pyvcs.replica import Replica
from pyvcs.state.config import SIGN_KEY, is_on
from pyvcs.transaction import transaction
lazy from pyvcs.merge.heads.virtual_bases import merge_commits
lazy from pyvcs.operations.steps.signing import signed
lazy from pyvcs.queries.assumed import cache_assumed


def next_tip(replica: Replica, *, ours: Collection[Oid], theirs: tuple[Oid, ...]) -> Oid:
    """Return the new tip for a host whose branch has the head `theirs`, or none.

    Raises CannotSign.
    """
    history = replica.history
    heads = history.heads({*ours, *theirs})
    if len(heads) == 1:
        return heads[0]
    if not replica.shared.compare.only_in(ours, theirs):
        return theirs[0]
    overlay = OverlayStore(replica.store)
    as_on_server = sorted(heads, key=lambda oid: (not history.graph.is_automatic(oid), oid))
    parents = sorted(heads, key=lambda oid: bool(history.missing(wants=theirs, haves=[oid])))
    commits = [replica.store.commit(oid) for oid in parents]
    changes = [MergedParent.of(commit) for commit in commits[1:]]
    author = author_of_merge(changes)
    with suppress(IdentityUnknown):
        author = replica.identity()
    latest = max(commit.committed for commit in commits)
    merged = merge_commits(overlay, history, as_on_server)
    merge = Commit(
        tree=merged.tree,
        parents=tuple(parents),
        message=message_of_merge(changes),
        authored=latest,
        committed=latest,
        clock=max(commit.clock for commit in commits),
        author=author,
        committer=author,
        extra=((SERVER_MERGE, b"%d" % ENGINE),),
    )
    if is_on(replica.config, SIGN_KEY):
        with transaction(replica, "sync"):
            merge = signed(replica, merge, overlay)
    oid = overlay.put(merge)
    cache_assumed(replica, oid, merged.assumed)
    if not replica.store.has(oid):
        with transaction(replica, "sync"):
            publish(replica, overlay, oid)
    return oid
