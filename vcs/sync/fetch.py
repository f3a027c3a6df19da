"""Fetch: receive the commits of a remote, and move `origin/NAME`, but none of our branches."""

from __future__ import annotations

from dataclasses import replace
from shlex import quote

from pyvcs.operations.remote_tracking import lost_there, tag_targets
from pyvcs.queries.remotes import fetched_tips
from pyvcs.refs.ref import BranchUpdate, Position, Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.exchange import exchange
from pyvcs.sync.report import FetchResult, SyncOptions
from pyvcs.sync.sync import restore_missing
from pyvcs.sync.transfer.merge_refs import heads_of


def fetch(
    replica: Replica,
    remote: Remote,
    notes: list[str],
    *,
    allow_unrelated: bool = False,
    token: str | None = None,
) -> FetchResult:
    """Receive all commits of a remote, and the tags that we lack. No branch or file changes.

    Returns the new commits and tags, and how the branches of the remote have `moved` since the last
    fetch. Adds messages about skipped data and moved tags to `notes`. Raises the errors of `sync`.
    """

    def new_tags(theirs: Refs) -> Refs:
        replica.notice_guard.check_joining(heads_of(theirs))  # A pull merges them without a check.
        ours = replica.refs
        names = (
            name for name, tag in theirs.tags.items() if tag.heads and not ours.tag(name).heads
        )
        return Refs(Position(None), tags={name: theirs.tags[name] for name in names})

    notes += restore_missing(replica, remote, token)
    before, old = replica.refs, fetched_tips(replica, remote)
    options = SyncOptions(push=False, allow_unrelated=allow_unrelated, to_integrate=new_tags)
    pulled, _, theirs = exchange(replica, remote, options, notes, token=token)
    if pulled.lost:
        notes.append(lost_there(pulled.lost))
    notes.extend(
        f"the remote has moved the tag {name}; {hint_for_moved_tag(name)}"
        for name, tag in sorted(before.tags.items())
        if has_replaced(ours=tag, theirs=theirs.tag(name))
    )
    new = fetched_tips(replica, remote)
    moved = tuple(
        BranchUpdate(name, old.get(name), new.get(name), theirs.branch(name).oids)
        for name in sorted({*old, *new})
        if old.get(name) != new.get(name)
    )
    commits = replica.shared.compare.only_in(new.values(), [*old.values(), *before.tips.values()])
    pulled = replace(pulled, commits=len(commits), moved=moved)
    return pulled.with_tag_changes(before=tag_targets(before), after=tag_targets(replica.refs))


def has_replaced(*, ours: Ref, theirs: Ref) -> bool:
    """Return whether someone has moved our tag since. As in git, a fetch doesn't follow that."""
    kept = ours.join(theirs).heads
    return bool(ours.heads and kept) and kept.keys().isdisjoint(ours.heads)


def hint_for_moved_tag(name: str) -> str:
    """Return how to get a tag that the remote has moved."""
    return f"to get the new one, run `pyvcs tag -d {quote(name)}`, and fetch"
