"""Find the refs that would bring back commits that a forced push has removed from a remote.

Idea.        Such a commit may contain a secret, so it must not return to the branch that lost it.
             If the remote no longer has it at all, no other branch or tag may bring it back either.
Not handled. A commit that has been synced on a shared branch goes to every remote but a git host,
             because shared branches have to converge, and can't be rewritten.
"""

from collections.abc import Collection, Iterator
from shlex import join

from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.git_hosts import dropped_by_hosts
from pyvcs.queries.remotes import remotes
from pyvcs.refs.names import TAGS
from pyvcs.refs.ref import TAG_PREFIX, Refs
from pyvcs.replica import Replica
from pyvcs.state.remote import Git, Remote
from pyvcs.state.remote_state import RemoteState
from pyvcs.sync.results.outcome import NotSent, NotSentReason
from pyvcs.sync.transfer.merge_refs import wants_of


class DroppedCommits:
    """The commits that we saw forced pushes remove from a remote, whose refs are now `theirs`."""

    def __init__(self, replica: Replica, remote: Remote, theirs: Refs) -> None:
        self._replica = replica
        self._remote = remote.name_or_address
        self._theirs = theirs
        self._only_in = replica.shared.compare.only_in
        state = RemoteState.load(replica.backend, remote.state_key) or RemoteState(0, {}, {})
        self._by_branch = self._of_unshared_branches(state)
        self._gone: set[Oid] = set()
        """Those that no ref of the remote has any more."""
        if isinstance(remote, Git):
            for name, oids in self._gone_from_git_remotes():
                self._by_branch.setdefault(name, set()).update(oids)
            by_hosts = dropped_by_hosts(replica)
            self._by_branch |= dict.fromkeys(theirs.branches, by_hosts)
            if dropped := by_hosts.union(*self._by_branch.values()):
                self._gone = dropped.intersection(self._only_in(dropped, wants_of(theirs)))
        elif dropped := set[Oid]().union(*self._by_branch.values()):
            kept = {*wants_of(theirs), *self._last_seen_tips(state), *replica.shared.public_heads()}
            self._gone = dropped.intersection(self._only_in(dropped, kept))

    def restored_by(self, ours: Refs) -> dict[str, NotSent]:
        """Return each branch and `tag:NAME` of `ours` that would restore any of them."""
        tags = {TAG_PREFIX + name: tag for name, tag in ours.tags.items()}
        restoring = {}
        for name, ref in {**ours.branches, **ours.pushed, **tags}.items():
            dropped = self._gone.union(self._by_branch.get(name, ()))
            new = self._only_in(ref.oids, self._heads(name)) if dropped else ()
            if commits := [oid for oid in new if oid in dropped]:
                commit = self._replica.store.commit
                restoring[name] = NotSent(
                    NotSentReason.DROPPED,
                    dropped=tuple(f"{oid.short()} {commit(oid).byline}" for oid in commits),
                    how_to_drop=self._how_to_drop(name, commits),
                    how_to_keep=self._how_to_keep(name, ref.oids),
                )
        return restoring

    def _last_seen_tips(self, state: RemoteState) -> Iterator[Oid]:
        """Yield what we last saw of the branches whose present commits we don't know."""
        for name, tip in state.tips.items():
            heads = self._heads(name)
            if not (heads and all(map(self._replica.store.has, heads))):
                yield tip

    def _of_unshared_branches(self, state: RemoteState) -> dict[str, set[Oid]]:
        dropped = {name: set(oids) for name, oids in state.dropped.items()}
        for name in state.pushed & state.tips.keys():  # They may have moved since the last fetch.
            old, new = (state.tips[name],), self._heads(name)
            if new and new != old and all(map(self._replica.store.has, new)):
                dropped.setdefault(name, set()).update(self._only_in(old, new))
        return {name: oids for name, oids in dropped.items() if not self._theirs.branch(name).heads}

    def _gone_from_git_remotes(self) -> Iterator[tuple[str, set[Oid]]]:
        """Yield what each branch of any git remote has lost: a host can have several addresses."""
        for remote in remotes(self._replica):
            state = RemoteState.load(self._replica.backend, remote.state_key)
            if state and isinstance(remote, Git):
                for name, oids in state.dropped.items():
                    yield name, set(oids).intersection(self._only_in(oids, state.tips.values()))

    def _heads(self, name: str) -> tuple[Oid, ...]:
        return self._theirs.branch(name).oids or self._theirs.pushed_branch(name).oids

    def _how_to_drop(self, name: str, commits: Collection[Oid]) -> str:
        if name.startswith(TAG_PREFIX):
            return join(["pyvcs", "tag", "-d", name.removeprefix(TAG_PREFIX)])
        losers = [each for each, oids in self._by_branch.items() if not oids.isdisjoint(commits)]
        # The rewritten commits are on the branch that lost the old ones, or were merged from there.
        candidates = [name, *losers, *self._theirs.branches]
        bases = [oid for branch in candidates for oid in self._heads(branch)]
        if (name in losers and self._heads(name)) or not bases:
            return self._on_branch(name, "pull", "--rebase", self._remote, name)
        newest = min(self._replica.history.heads(set(commits)))
        return self._on_branch(name, "rebase", "--onto", bases[0].short(), newest.short())

    def _how_to_keep(self, name: str, ours: Collection[Oid]) -> str:
        heads = self._heads(name)
        force = "-f"
        if len(self._theirs.pushed_branch(name).heads) == 1:  # `-f` would need a fetch first.
            force = f"--force-with-lease={name}:{heads[0].short()}"
        push = join(["pyvcs", "push", force, self._remote, name.replace(TAG_PREFIX, TAGS)])
        if self._only_in(heads, ours):
            return f"{self._on_branch(name, 'merge', heads[0].short())} && {push}"
        return push

    def _on_branch(self, name: str, *words: str) -> str:
        command = join(["pyvcs", *words])
        is_current = name == self._replica.refs.position.branch
        return command if is_current else f"{join(['pyvcs', 'switch', name])} && {command}"
