"""The second step of a sync: decide what leaves this machine, and send it.

Only `send_checked` calls `Connection.send`, for every sync and every push, whatever the kind of
remote. These are all the reasons why a branch may not be sent:

    Nothing is offered
      - You only asked to receive, with `--pull` or `--reset`.
      - A watcher has chosen the remote, but you have removed or excluded it since.
      - The branch is not shared, or we have lost its objects: see `offered_refs`. Only a push that
        names it offers an unshared branch.
      - A sync offers a git host no tags and no deletions. Those need an explicit push.
    It is held back, with the outcome `NotSent`
      - PULL_ONLY   The setting sync.push is false.
      - BEHIND      The remote has commits that it lacks. This applies to a push, and under the
                    conflict policy `resolve`.
      - CONFLICT    Under `stop`, its tip or your edits have a conflict. Under `resolve`, your
                    unsent commits cause one.
      - REBASE      A rebase is replacing its unsent commits, perhaps to remove a secret.
      - DELETION    You have deleted it, and another branch is held back, which may be the only one
                    with its commits. Tags wait for such a branch, too.
      - DROPPED     It has commits that we saw a forced push remove from it. On a git host, this
                    holds any branch or tag with them. Only `push -f` sends them.
      - EMPTIED     A git host is empty, and may have been purged: we have seen commits on a git
                    host before, though perhaps under another URL. A push ignores this.
      - NOT_THERE   A git host lacks it, and may have deleted it. A push ignores this.
    It is refused, with a `Refusal`
      - The pre-push hook fails, or can't run because your files are not merged.
      - You sync or push by hand, and your merge breaks a rule: see guards/merged_data.py.
      - The remote rejects it, because our token lacks the permission, a server-side check fails, or
        someone else has pushed first.
      - A git host would get a file that git would have converted: see git/attributes.py.
      - A git host would learn the name of a machine: see git/machine_names.py.
      - A push would add a private branch to a shared one that only has its name: see push.py.
    The whole sync fails
      - The histories are unrelated, or differently filtered.
      - An empty repository or folder at a new address would get plain text, although you encrypt.

While a merge is in progress, the conflict policy is always `resolve`.
A peer that fetches from us still gets a branch that is held back, except for a rebase.

To add a reason, give it a name in `NotSentReason`, return it from `_reason_not_to_send`, and give
it a sentence and a hint in `wording.why_not_sent`. Then add a row to
tests/vcs/sync/test_ways_out.py.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from pyvcs.conflicts.stop import stop_at_unsent
from pyvcs.errors import Refused
from pyvcs.operations.remotes.git_hosts import has_seen_host
from pyvcs.operations.update_files.update_worktree import find_stop
from pyvcs.paths.path_text import some_of
from pyvcs.refs.ref import NO_REFS, TAG_PREFIX, Ref, Refs
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.state.remote import Git, Remote
from pyvcs.sync.connection import Connection, Sent
from pyvcs.sync.guards.dropped import DroppedCommits
from pyvcs.sync.guards.merged_data import check_merged_data
from pyvcs.sync.guards.pre_push import PrePush, hook_input
from pyvcs.sync.keys import check_key_not_forgotten
from pyvcs.sync.results import wording
from pyvcs.sync.results.outcome import NotSent, NotSentReason, StepResult
from pyvcs.sync.transfer.merge_refs import (
    offered_refs,
    rebased_branches,
    wants_of,
    without_tag_heads,
    would_update_refs,
)


@dataclass(frozen=True, slots=True)
class SendRules:
    """The options that `choose_outgoing` uses to decide which branches may be sent to a remote."""

    conflicts: ConflictPolicy = ConflictPolicy.CONTINUE
    remote: Remote | None = None
    """None for a repository that a program has opened."""
    has_pulled: bool = False
    """Whether we have received their commits since we last listed their refs."""
    is_push: bool = False
    """As with `git push`, never send a branch that is behind. Send all refs, or none."""
    forced: Collection[str] = ()
    """The branches to force-push. They must already have passed `check_lease`."""
    named: Collection[str] = ()
    """The branches given with `sync -b`, which may be created on a git host."""
    verify: bool = False
    """See `SyncPolicy`."""


class Outgoing(NamedTuple):
    """The `refs` that may be sent to a remote, and the reason for each branch that is held back."""

    refs: Refs
    not_sent: Mapping[str, NotSent]


# -- the decision --------------------------------------------------------------------------------


def choose_outgoing(replica: Replica, rules: SendRules, *, ours: Refs, theirs: Refs) -> Outgoing:
    """Return which of the refs `ours` we may send to a remote that has `theirs`."""
    if not replica.may_send:
        return Outgoing(NO_REFS, _unsent_branches(replica, ours=ours, theirs=theirs))
    not_sent: dict[str, NotSent] = {}
    if isinstance(rules.remote, Git) and not rules.is_push:
        ours, not_sent = _choose_for_git(replica, rules, ours=ours, theirs=theirs)
    for name, our_branch, their_branch in _changed_branches(rules, ours=ours, theirs=theirs):
        if reason := _reason_not_to_send(
            replica, rules, name, ours=our_branch, theirs=their_branch
        ):
            not_sent[name] = reason
    for name in rebased_branches(replica, replica.refs):
        if name in ours.branches or not rules.is_push:
            not_sent[name] = NotSent(NotSentReason.REBASE)
    for name, why in _unforced(rules, _restoring(replica, rules, ours=ours, theirs=theirs)):
        # Other remotes may have commits that we haven't fetched, so "pull first" is better advice.
        if isinstance(rules.remote, Git) or name not in not_sent:
            not_sent[name] = why
    if not not_sent:
        return Outgoing(ours, {})
    for name in theirs.live_branches():
        # A branch with lost objects has no heads either, but it has no tombstones.
        if ours.branch(name).is_deleted and ours.branch(name).deleted:
            not_sent[name] = NotSent(NotSentReason.DELETION)
    return Outgoing(_without(replica, not_sent, ours=ours, theirs=theirs), not_sent)


def _choose_for_git(
    replica: Replica, rules: SendRules, *, ours: Refs, theirs: Refs
) -> tuple[Refs, dict[str, NotSent]]:
    """Return the branches that a sync may push to a git host, and why others are held back.

    Git keeps no record of deletions, so pushing every branch could restore branches or commits that
    someone has removed on purpose.
    """
    their_heads = wants_of(theirs)
    is_first_use = not their_heads and not has_seen_host(replica)
    offered, not_sent = {}, {}
    for name, ref in ours.branches.items():
        # Skip deleted branches. One with lost objects has no tombstones, and `send` reports it.
        if ref.is_deleted and ref.deleted:
            continue
        if theirs.pushed_branch(name).heads:  # Git can't have both under one name.
            not_sent[name] = NotSent(NotSentReason.BEHIND)
        elif theirs.branch(name).heads or is_first_use or (their_heads and name in rules.named):
            offered[name] = ref
        elif name == ours.position.branch or replica.shared.compare.only_in(ref.oids, their_heads):
            not_sent[name] = NotSent(
                NotSentReason.NOT_THERE if their_heads else NotSentReason.EMPTIED
            )
    return Refs(ours.position, offered), not_sent


def _restoring(
    replica: Replica, rules: SendRules, *, ours: Refs, theirs: Refs
) -> dict[str, NotSent]:
    """Return the refs that would bring back commits that the remote has dropped."""
    return DroppedCommits(replica, rules.remote, theirs).restored_by(ours) if rules.remote else {}


def _unforced(rules: SendRules, restoring: Mapping[str, NotSent]) -> Iterator[tuple[str, NotSent]]:
    """Yield the `restoring` refs that `-f` doesn't cover. A tag goes or stays with its branch."""
    branches = (why for name, why in restoring.items() if not name.startswith(TAG_PREFIX))
    on_branches = {commit for why in branches for commit in why.dropped}
    for name, why in restoring.items():
        is_on_branch = name.startswith(TAG_PREFIX) and on_branches.issuperset(why.dropped)
        if not (name in rules.forced or is_on_branch):
            yield name, why


def _changed_branches(
    rules: SendRules, *, ours: Refs, theirs: Refs
) -> Iterator[tuple[str, Ref, Ref]]:
    """Yield (name, our ref, the remote's ref) for each branch of ours that differs at the remote.

    For a force push, the remote's ref is given as empty, so that ours never counts as behind.
    """
    for name in ours.live_branches():
        if ours.branch(name) != theirs.branch(name):
            yield name, ours.branch(name), theirs.branch(name)
    for name, ref in sorted(ours.pushed.items()):
        if ref.heads and ref != theirs.pushed_branch(name):
            # The tombstones of a pushed branch only list the heads that we expect to replace. Drop
            # them, or the branch would never count as behind.
            yield (
                name,
                Ref(ref.heads),
                Ref() if name in rules.forced else theirs.pushed_branch(name),
            )


def _reason_not_to_send(
    replica: Replica, rules: SendRules, name: str, *, ours: Ref, theirs: Ref
) -> NotSent | None:
    """Return why a branch must not be sent, or None."""
    must_be_ahead = rules.is_push or rules.conflicts is ConflictPolicy.RESOLVE
    if must_be_ahead and _is_behind(replica, ours=ours, theirs=theirs, has_pulled=rules.has_pulled):
        return NotSent(NotSentReason.BEHIND)
    tip = ours.tip or ours.oids[0]
    if rules.conflicts is ConflictPolicy.STOP and (stop := find_stop(replica, name, tip)):
        return NotSent(NotSentReason.CONFLICT, conflict=stop)
    if rules.conflicts is ConflictPolicy.RESOLVE and (stop := stop_at_unsent(replica, tip)):
        return NotSent(NotSentReason.CONFLICT, conflict=stop)
    return None


def _is_behind(replica: Replica, *, ours: Ref, theirs: Ref, has_pulled: bool) -> bool:
    """Return whether the remote branch has commits that ours lacks, apart from ones we deleted."""
    heads = theirs.heads_kept_by(ours)
    if not all(map(replica.store.has, heads)):
        return not has_pulled  # What a pull could not get must not hold back our commits.
    return bool(replica.shared.compare.only_in(heads, ours.oids))


def _unsent_branches(replica: Replica, *, ours: Refs, theirs: Refs) -> dict[str, NotSent]:
    """Return each branch with commits that the remote lacks, to report when sync.push is false."""
    unsent = {}
    for name, branch in ours.branches.items():
        their_heads = theirs.branch(name).oids or theirs.shared_heads()
        if commits := replica.shared.compare.only_in(branch.oids, their_heads):
            unsent[name] = NotSent(NotSentReason.PULL_ONLY, commits=len(commits))
    return unsent


def _without(replica: Replica, branches: Collection[str], *, ours: Refs, theirs: Refs) -> Refs:
    """Return `ours` without `branches`, and without any tags that would leak their commits."""
    for name in branches:
        ours = ours.with_branch(name, Ref(), None).with_pushed(name, Ref())
    store = replica.store
    heads = (head for tag in ours.tags.values() for head in tag.heads)
    tagged = {head: commit for head in heads for commit in store.commits_of([head])}
    will_have = store.commits_of(wants_of(theirs) | wants_of(replace(ours, tags={})))
    lacking = set(replica.history.missing(wants=set(tagged.values()), haves=will_have))
    return without_tag_heads(ours, {head for head, commit in tagged.items() if commit in lacking})


# -- the way out ---------------------------------------------------------------------------------


def send_checked(
    replica: Replica,
    connection: Connection,
    rules: SendRules,
    offer: Callable[[Refs], Refs],
    pre_push: PrePush | None,
) -> tuple[Sent, Mapping[str, NotSent]]:
    """Send those of `offer(their refs)` that may go, and return why the others were held back.

    The refs are chosen before the `pre_push` hook runs, so a commit made meanwhile has to wait.
    If the hook fails, a push raises Refused, while a sync returns the refusal in its result.
    """
    if rules.remote and replica.may_send and not wants_of(connection.theirs):
        check_key_not_forgotten(replica, rules.remote)
    ours = offer(connection.theirs)
    refs, not_sent = choose_outgoing(replica, rules, ours=ours, theirs=connection.theirs)
    hook = None if rules.is_push and not_sent else pre_push
    try:
        if rules.verify:
            check_merged_data(replica, ours=refs, theirs=connection.theirs)
        if hook:
            hook(hook_input(ours=refs, theirs=connection.theirs))
    except Refused as error:
        if rules.is_push:
            raise
        return Sent(StepResult(refusal=wording.not_sent(error))), {}
    if hook:
        # Others may have pushed meanwhile, and a folder or bucket can't reject an outdated push.
        # The hook hasn't seen their commits, so we receive nothing more.
        rules, theirs = replace(rules, has_pulled=False), connection.list_refs()
        ours = offer(theirs) if rules.is_push else refs
        refs, now_not_sent = choose_outgoing(replica, rules, ours=ours, theirs=theirs)
        not_sent = {**not_sent, **now_not_sent}
    if not replica.may_send or (rules.is_push and not_sent):
        return Sent(StepResult()), not_sent  # Even without refs, `send` would create a storage.
    if rules.forced:
        for name, why in _restoring(replica, rules, ours=refs, theirs=connection.theirs).items():
            replica.warn(f"{name} brings back what the remote has dropped: {some_of(why.dropped)}")
    return connection.send(refs, wants_reply=rules.has_pulled), not_sent


def send_shared(
    replica: Replica,
    connection: Connection,
    rules: SendRules,
    *,
    unmerged: Collection[str] = (),
    pre_push: PrePush | None = None,
) -> Sent:
    """Run the upload step of a sync: send the branches and tags that `choose_outgoing` allows.

    The result also lists the held back branches, except those in `unmerged`, whose conflicts the
    download step has already reported.
    """
    ours = offered_refs(replica)
    if pre_push and would_update_refs(replica, ours, to=connection.theirs):
        connection.record()  # The hook may look at origin/NAME.
    elif pre_push:  # Our files are updated already, so a reply would come too late.
        pre_push, rules = None, replace(rules, has_pulled=False)
    (pushed, reply), not_sent = send_checked(replica, connection, rules, lambda _: ours, pre_push)
    not_sent = {name: why for name, why in not_sent.items() if name not in unmerged}
    if all(_is_only_outdated(replica, name, why) for name, why in not_sent.items()):
        not_sent = {}
    return Sent(pushed + StepResult(outcomes=not_sent), reply)


def _is_only_outdated(replica: Replica, name: str, why: NotSent) -> bool:
    """Return whether a branch that was not sent needs no warning.

    It needs none if it is merely behind the remote, has no unsent commits, and isn't checked out.
    """
    refs, shared = replica.refs, replica.shared
    if why.reason is not NotSentReason.BEHIND or name == refs.position.branch:
        return False
    return not shared.compare.only_in(refs.branch(name).oids, shared.heads())
