"""Server merges: merge commits that a server creates, so that a busy branch has only one head."""

import re
from collections.abc import Collection

from pyvcs.identity import Identity
from pyvcs.merge.engine_version import ENGINE
from pyvcs.merge.heads.canonical_merge import MAX_HEADS, MESSAGE
from pyvcs.merge.heads.virtual_bases import History, VirtualBases, merge_commits
from pyvcs.merge.tree.side import MergeStore
from pyvcs.objects.commit import SERVER_MERGE, Commit
from pyvcs.objects.oid import Oid

AUTHOR = Identity("pyvcs serve", "server-merge@pyvcs.invalid")


def engine_of(commit: Commit) -> int | None:
    """Return the engine version of an automatic merge, or None for another commit.

    It is 0, which no engine has, if the version in a server merge is unreadable.
    """
    if not commit.is_server_merge:
        return commit.engine
    number = dict(commit.extra)[SERVER_MERGE]
    return int(number) if re.fullmatch(rb"[1-9][0-9]{0,8}", number) else 0


def server_merge(
    objects: MergeStore,
    history: History,
    heads: Collection[Oid],
    *,
    virtual_bases: VirtualBases | None = None,
) -> Oid | None:
    """Merge those heads that merge without a new conflict. Returns None if there are none.

    Idea.        If clients get a single head, they have nothing to merge, and neither has the next
                 push. Merge the heads one by one, starting with server merges. Leave out each head
                 that would add a conflict: the tip then shows this conflict, as without a server.
    Invariant.   The result depends only on its parents, like a canonical merge. So two servers that
                 merge the same heads write the same commit, and `fsck` can compute it again.
    Termination. At least one parent is a commit by a person, which is then no longer a head. So a
                 server writes at most one merge for each commit by a person. If servers merged each
                 other's merges, three of them in a ring would never stop.
    """
    if len(heads) < 2:
        return None
    is_automatic = {oid: objects.commit(oid).is_automatic for oid in heads}
    automatic_first = sorted(heads, key=lambda oid: (not is_automatic[oid], oid))
    first, *others = automatic_first[:MAX_HEADS]
    parents = [first]
    merged = None
    for head in others:
        with_head = merge_commits(
            objects, history, [*parents, head], virtual_bases=virtual_bases, before=merged
        )
        if not with_head.new_conflict_files:
            parents.append(head)
            merged = with_head
    if merged is None or all(is_automatic[oid] for oid in parents):
        return None
    commits = [objects.commit(oid) for oid in parents]
    latest = max(commit.committed for commit in commits)
    return objects.put(
        Commit(
            tree=merged.tree,
            parents=tuple(sorted(parents)),
            message=MESSAGE,
            authored=latest,
            committed=latest,
            clock=max(commit.clock for commit in commits),
            author=AUTHOR,
            committer=AUTHOR,
            extra=((SERVER_MERGE, b"%d" % ENGINE),),
        )
    )
