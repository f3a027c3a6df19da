"""GitConnection: the `Connection` to a git repository, the *host*.

Idea.        The branches that we share are shared with the host, too. If we have none yet, its
             default branch is. All others are pushed branches. A shared branch is only ever
             fast-forwarded there.
Invariant.   No sync joins or sends a branch while it has a commit that we saw the host drop.
Not handled. If a commit was dropped before this replica saw it there, a sync sends it again.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from shlex import quote

from pyvcs.errors import CannotSign, Usage
from pyvcs.git.git_ids import index_packs
from pyvcs.history.notices import Notice
from pyvcs.history.remerge import Remerger
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.git_hosts import record_host
from pyvcs.operations.remotes.tracking import record_remote, tag_targets
from pyvcs.operations.steps.git_attributes import warn_of_new_rules
from pyvcs.paths.path_text import printable, quoted_path, some_of
from pyvcs.refs.ref import NO_REFS, TAG_PREFIX, BranchUpdate, Position, Ref, Refs
from pyvcs.replica import DEFAULT_BRANCH, Replica
from pyvcs.state.remote import Remote
from pyvcs.state.remote_state import RemoteState
from pyvcs.sync.connection import Connection, ConnectOptions, Incoming, Sent
from pyvcs.sync.git.attributes import renamed_file, unconverted_file
from pyvcs.sync.git.host import PushResult
from pyvcs.sync.git.host_merge import next_tip
from pyvcs.sync.git.machine_names import MACHINE_NAMES_HINT, unwanted_names
from pyvcs.sync.git.mirror import Mirror, open_mirror
from pyvcs.sync.guards.dropped import DroppedCommits
from pyvcs.sync.results.outcome import (
    LeftOut,
    NotSent,
    NotSentReason,
    Refusal,
    Said,
    StepResult,
    lost_outcomes,
    tag_outcomes,
)
from pyvcs.sync.results.wording import why_not_sent
from pyvcs.sync.transfer.merge_refs import are_related, heads_of, unrelated, without_tag_heads
from pyvcs.sync.transfer.reachable_objects import leaving_out_lost
from pyvcs.sync.transfer.send import begin_sending
from pyvcs.transaction import transaction

_Updates = Mapping[str, Oid | None]
"""The new target of each branch and `tag:NAME` of a host. None deletes it."""

_ABOUT_SIGNATURES = re.compile(r"(?<![\w/-])(unverified|(un)?signed|signatures?)(?![\w/-])")
"""Words with which hosts refuse unsigned commits, but not in a name like `fix/signed-urls`."""

_ABOUT_SIZE = re.compile(r"\bGH001\b|file size limit|allowed size")
"""Words with which GitHub, GitLab and git itself refuse a file or a push that is too large."""


@contextmanager
def open_connection(
    replica: Replica, remote: Remote, options: ConnectOptions
) -> Iterator[Connection]:
    """Open a git repository through our mirror of it."""
    replica.store.refresh()
    is_watcher = options.pipes is not None
    with open_mirror(replica, remote.address, options.token, is_watcher=is_watcher) as mirror:
        yield GitConnection(replica, remote, mirror, options)


class GitConnection(Connection):
    """Translates between our refs and the tips of a host."""

    def __init__(
        self, replica: Replica, remote: Remote, mirror: Mirror, options: ConnectOptions
    ) -> None:
        self._replica = replica
        self._remote = remote
        self._mirror = mirror
        self._options = options
        self._last = RemoteState.load(replica.backend, remote.state_key) or RemoteState(0, {}, {})
        self._shared = _shared_branches(replica, self._last)
        self._wants_default = not self._shared and not replica.refs.shared_heads()
        self._default: str | None = None
        self._received = NO_REFS

    def list_refs(self) -> Refs:
        """Return the refs. Only their commits tell us their ids, so these arrive, too."""
        listing = self._mirror.host.list_refs(with_default=self._wants_default)
        if self._wants_default:
            self._default = listing.default_branch
            # A private branch that you back up in a new repository becomes its default branch.
            unshared = self._last.pushed | self._replica.refs.unshared
            self._shared |= {self._default or DEFAULT_BRANCH} - unshared
        self._mirror.fetch(listing.refs, needed=self._shared)
        self.theirs = self._as_refs(self._mirror.tips)
        heads = self.theirs.shared_heads() or heads_of(self.theirs)
        if not (self._options.allow_unrelated or are_related(self._replica, heads)):
            raise unrelated()
        record_host(self._replica, self._remote.address, self.theirs, sent=())
        return self.theirs

    def receive(self) -> Incoming:
        """Import the new commits, and return the refs to join."""
        replica = self._replica
        if heads_of(self.list_refs()) and not replica.refs.tips:
            with transaction(replica, "sync"):  # Otherwise a clone is five times as large.
                commits = replica.store.commits_of(heads_of(self.theirs))
                replace(replica.repacker, heads=commits).repack()
                index_packs(replica.store)  # or the first `show GIT_ID` would read every commit
        for name, ref in self.theirs.branches.items():
            warn_of_new_rules(replica, before=self._last.tips.get(name), after=ref.oids[0])
        return self._incoming()

    def send(self, refs: Refs, *, wants_reply: bool = False) -> Sent:
        """Push the refs, except those with a file that git would convert, or a machine's name."""
        self.has_lost_race = False
        if behind := sorted(refs.branches.keys() & self.theirs.pushed.keys()):
            return Sent(_refused(behind, *why_not_sent(behind[0], NotSent(NotSentReason.BEHIND))))
        try:
            updates, refs = leaving_out_lost(self._replica.store, refs, self._export)
        except CannotSign as error:  # We still receive.
            return Sent(_refused(sorted(refs.branches), error.message, error.hint))
        result = StepResult(outcomes=lost_outcomes(refs))
        for name, oid in list(updates.items()):
            if oid and (reason := unconverted_file(self._mirror, oid)):
                hint = (
                    "pyvcs doesn't apply .gitattributes or create submodules;"
                    " correct the commit, or make it with git"
                )
            elif oid and (path := renamed_file(self._mirror, oid)):
                reason = f"{quoted_path(path)} has another name in git, which pyvcs can't keep"
                hint = "rename it for everybody with `pyvcs mv`, and commit; or use git"
            elif oid and (machines := unwanted_names(self._replica, self._mirror, oid)):
                reason = f"its commits name the machine {printable(some_of(machines))}"
                hint = MACHINE_NAMES_HINT
            else:
                continue
            result += _refused([name], f"{name} was not sent: {reason}", hint)
            del updates[name]
        if not updates:
            return Sent(result)
        self._shared |= updates.keys() & refs.branches.keys()
        result += self._push(updates, may_force=refs.pushed)
        return Sent(result, self._incoming() if wants_reply else Incoming())

    def record(self) -> None:
        """Remember the tips. What a push has only listed doesn't count as fetched."""
        received, is_fetch = self._received, self._options.is_fetch
        self._replica.shared.add(heads_of(received), received=received, must_save=is_fetch)
        record_remote(
            self._replica,
            self._remote.state_key,
            self.theirs,
            is_fetch=is_fetch,
            names_to_push=self._options.names_to_push,
        )

    def notices(self) -> list[Notice]:
        """Raise Usage."""
        raise Usage(f"{self._remote} is a git repository, so it can't say how it was filtered")

    def _as_refs(self, tips: _Updates) -> Refs:
        ours = self._replica.refs
        branches, pushed, tags = {}, {}, {}
        for name, oid in tips.items():
            if oid is None:
                continue
            if name.startswith(TAG_PREFIX):
                tags[name.removeprefix(TAG_PREFIX)] = Ref({oid: 0})
            elif name not in self._shared:
                pushed[name] = Ref({oid: 0})
            else:  # Git has no epochs, and an old deletion of ours must not hide its commits.
                own = ours.shared(name)
                branches[name] = own.restored([oid]) if own.heads else Ref({oid: 0})
        return Refs(Position(self._default), branches, tags, pushed=pushed)

    def _incoming(self) -> Incoming:
        """Return the shared branches that we can join, and the tags that we never had."""
        replica, ours, theirs = self._replica, self._replica.refs, self.theirs
        to_join = Refs(ours.position, {name: ours.branch(name) for name in theirs.branches})
        not_sent = DroppedCommits(replica, self._remote, theirs).restored_by(to_join)
        branches = {name: ref for name, ref in theirs.branches.items() if name not in not_sent}
        replica.shared.allow_rewrite(not_sent)
        # The host may have renamed our branch. A sync that also sends reports that when it does.
        if (theirs.branches or theirs.pushed) and not self._options.will_send:
            for name in (self._shared & {ours.position.branch}) - theirs.branches.keys():
                not_sent[name] = NotSent(NotSentReason.NOT_THERE)
        _warn_of_false_merges(replica, heads_of(theirs), known=heads_of(self._received))
        self._received = theirs
        tags = {name: tag for name, tag in theirs.tags.items() if name not in ours.tags}
        refs = Refs(theirs.position, branches, tags)
        if not self._options.wants_pushed:  # A hub would serve the history below any tag.
            unwanted = replica.shared.unpublished_tag_heads(refs, also_shared=ours.shared_heads())
            refs = without_tag_heads(refs, unwanted)
        return Incoming(refs, not_sent=not_sent)

    def _export(self, refs: Refs) -> dict[str, Oid | None]:
        """Return what has to change on the host, and give the mirror the objects for that."""
        wanted: dict[str, Oid | None] = {}
        tags = {TAG_PREFIX + name: tag for name, tag in refs.tags.items()}
        for name, ref in {**tags, **refs.pushed, **refs.branches}.items():
            if name in refs.branches and ref.heads:
                theirs = self.theirs.branch(name).oids
                wanted[name] = next_tip(self._replica, ours=ref.oids, theirs=theirs)
            elif ref != Ref() and len(ref.heads) < 2:  # A lost ref is empty, and deletes nothing.
                wanted[name] = next(iter(ref.heads), None)
        updates = {name: oid for name, oid in wanted.items() if oid != self._mirror.tips.get(name)}
        if targets := _targets(updates):
            self._mirror.export(targets)
        return updates

    def _push(self, updates: _Updates, *, may_force: Collection[str]) -> StepResult:
        replica, mirror = self._replica, self._mirror
        before = mirror.tips
        take_back = replica.shared.checkpoint()
        begin_sending(replica, _targets(updates), self._as_refs(updates))
        pushed = mirror.push(updates, may_force=may_force)
        if not pushed.is_done:  # Only its refs tell a race from a refusal, or from a lost answer.
            self.list_refs()
            take_back(_targets(updates))
        taken = {name: oid for name, oid in updates.items() if self._has(name, oid, may_force)}
        replica.shared.add(_targets(taken), sent=self._as_refs(taken))
        self.theirs = self._as_refs(mirror.tips)
        record_host(replica, self._remote.address, self.theirs, sent=taken)
        result = self._changes(before, taken)
        if refused := sorted(updates.keys() - taken.keys()):
            self.has_lost_race = any(mirror.tips.get(name) != before.get(name) for name in refused)
            return result + self._refusal(refused, updates, pushed)
        if taken.keys() - before.keys():  # It may have sent the link that opens a pull request.
            return result + StepResult(remarks=tuple(map(Said, pushed.said)))
        return result

    def _has(self, name: str, target: Oid | None, forced: Collection[str]) -> bool:
        """Return whether the host has taken an update. Others may have built on it since."""
        tip = self._mirror.tips.get(name)
        if tip and target and name in self._shared and name not in forced:
            return self._replica.history.is_ancestor(target, tip)
        return tip == target

    def _changes(self, before: Mapping[str, Oid], taken: _Updates) -> StepResult:
        old_tags = tag_targets(self._as_refs(before))
        outcomes = tag_outcomes(before=old_tags, after=tag_targets(self.theirs))
        for name, tip in taken.items():
            if not name.startswith(TAG_PREFIX):
                outcomes[name] = BranchUpdate(name, before.get(name), tip, (tip,) if tip else ())
        new = self._replica.shared.compare.only_in(_targets(taken), before.values())
        return StepResult(len(new), outcomes)

    def _refusal(self, names: list[str], updates: _Updates, pushed: PushResult) -> StepResult:
        remote, said = self._remote.name_or_address, "; ".join(pushed.said)
        if pushed.failed_hook:
            return _refused(
                names,
                f"your pre-push hook of git, {printable(pushed.failed_hook)}, stopped the push of"
                f" {some_of(names)}: {said or 'it gave no reason'}",
                "fix what it reports; pyvcs pushes from a bare repository,"
                " so the hook has to do without a working tree",
            )
        hint = ""
        if self.has_lost_race:
            hint = "another push was faster, so pull first"
        elif _ABOUT_SIGNATURES.search(said):
            hint = (
                "set commit.gpgSign and user.signingKey with `pyvcs config`, and sign the last"
                " commit with `pyvcs commit --amend --no-edit`; for several, do that after `edit`"
                " of the oldest in `pyvcs rebase -i`"
            )
        elif _ABOUT_SIZE.search(said):
            hint = (
                "deleting a large file in a new commit is not enough:"
                " take it out of the commit that added it, with `edit` in `pyvcs rebase -i`"
            )
        elif "[remote rejected]" in said and any(
            map(updates.get, self._shared.intersection(names))
        ):
            push = f"pyvcs push -u {quote(remote)} NAME"
            branch = min(self._shared.intersection(names))
            back = f"pyvcs switch -C {quote(branch)} {quote(f'{remote}/{branch}')}"
            hint = f"if it wants a pull request: `pyvcs switch -c NAME`, `{push}`, then `{back}`"
        return _refused(names, f"{remote} refused {some_of(names)}: {said}", hint)


def _shared_branches(replica: Replica, last: RemoteState) -> set[str]:
    """Return the branches that a sync joins with those of a host.

    A peer can share a branch of any name. That must not publish the host's branch of that name, so
    a pushed branch stays one until ours has the commits that we saw on it.
    """
    refs, only_in = replica.refs, replica.shared.compare.only_in
    ours = refs.tips.keys() - refs.unshared
    namesakes = {
        name
        for name in ours & last.pushed
        if not all(map(replica.store.has, last.branches[name]))
        or only_in(last.branches[name], refs.branch(name).oids)
    }
    return (ours - namesakes).union(filter(last.shares, last.branches))


def _warn_of_false_merges(replica: Replica, heads: set[Oid], *, known: set[Oid]) -> None:
    """Compute the new automatic merges again, because anyone can write their header with git.

    The import can't treat a false one as a person's commit: its id would depend on our engine.
    """
    wants, haves = map(replica.store.commits_of, (heads, known.union(replica.shared.heads())))
    remerger = Remerger(replica.store, replica.history, replica.backend)
    for oid in replica.history.missing(wants=wants, haves=haves):
        if remerger.expected(oid) != oid:
            replica.warn(
                f"{oid.short()} claims to be an automatic merge, but has changes of its own;"
                f" `pyvcs show {oid.short()}` shows them"
            )


def _targets(updates: _Updates) -> list[Oid]:
    return [oid for oid in updates.values() if oid]


def _refused(names: list[str], message: str, hint: str) -> StepResult:
    return StepResult(0, dict.fromkeys(names, LeftOut.REFUSED), refusal=Refusal(message, hint))
