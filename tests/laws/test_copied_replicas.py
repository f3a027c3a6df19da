"""Nothing is lost: replicas may be copied, and restored from old copies, at any time.

A machine of commits, branches, deletions and syncs, in which copies keep the id of the original:
containers of one image, restored backups, disk snapshots. No sync takes a commit out of a branch
unless somebody deleted it there, and in the end all replicas have the same tips.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from itertools import count

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, precondition, rule
from replicas import Team, assert_whole, settle

from pyvcs.objects.backends.memory import MemoryBackend
from pyvcs.objects.errors import Refused, RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import create_branch, delete_branch, switch
from pyvcs.operations.gc import collect
from pyvcs.replica import Replica
from pyvcs.repository import Repository

SIZE = 4
REPLICAS = st.integers(0, SIZE - 1)
BRANCHES = st.sampled_from(["main", "topic"])


class CopiedReplicas(RuleBasedStateMachine):
    """What happens to the folders of several replicas, in any order."""

    @initialize()
    def start(self) -> None:
        self.team = Team(SIZE)
        self.numbers = count()
        self.backups: list[MemoryBackend] = []
        self.deleted: defaultdict[str, set[Oid]] = defaultdict(set)
        self.commit(0)
        for at in range(1, SIZE):
            self.put_copy(at, copy_of(self.team.replicas[0]))

    def put_copy(self, at: int, backend: MemoryBackend) -> None:
        now_ms = self.team.replicas[at]._replica.now_ms
        self.team.replicas[at] = Repository(Replica(backend, None, now_ms=now_ms))

    @rule(at=REPLICAS)
    def commit(self, at: int) -> None:
        self.team.commit(at, {f"{next(self.numbers)}": b"work"})

    @rule(at=REPLICAS, branch=BRANCHES)
    def go_to(self, at: int, branch: str) -> None:
        replica = self.team.replicas[at]
        with suppress(Refused, RevisionUnknown):
            create_branch(replica._replica, branch)
        if branch in replica._replica.refs.tips:
            switch(replica._replica, branch)

    @rule(at=REPLICAS, branch=BRANCHES)
    def delete(self, at: int, branch: str) -> None:
        replica = self.team.replicas[at]
        commits = commits_of(replica, branch)
        with suppress(Refused, RevisionUnknown):
            delete_branch(replica._replica, branch)
            self.deleted[branch] |= commits

    @rule(at=REPLICAS)
    def prune(self, at: int) -> None:
        """The commits of a deleted branch are gone then: nobody can tell their ancestors."""
        collect(self.team.replicas[at]._replica, prune=True)

    @rule(at=REPLICAS)
    def back_up(self, at: int) -> None:
        self.backups.append(copy_of(self.team.replicas[at]))

    @precondition(lambda self: self.backups)
    @rule(at=REPLICAS, which=st.integers(0, 100))
    def restore(self, at: int, which: int) -> None:
        backup = self.backups[which % len(self.backups)]
        self.put_copy(at, copied(backup))

    @rule(here=REPLICAS, there=REPLICAS)
    def sync(self, here: int, there: int) -> None:
        one, other = self.team.replicas[here], self.team.replicas[there]
        before = {name: commits_of(one, name) | commits_of(other, name) for name in self.names()}
        one.sync(other)
        for name, commits in before.items():
            for replica in (one, other):
                assert commits - self.deleted[name] <= commits_of(replica, name)

    def names(self) -> set[str]:
        return {
            name for replica in self.team.replicas for name in replica._replica.refs.live_branches()
        }

    def teardown(self) -> None:
        settle(self.team.replicas)
        settle(self.team.replicas)
        first = self.team.replicas[0]._replica.refs
        for replica in self.team.replicas[1:]:
            assert replica._replica.refs.tips == first.tips
            assert replica._replica.refs.branches == first.branches
        assert_whole(self.team.replicas)


def copy_of(replica: Repository) -> MemoryBackend:
    """All that a replica stores, its id too."""
    assert replica._replica.id
    assert isinstance(replica._replica.backend, MemoryBackend)
    return copied(replica._replica.backend)


def copied(backend: MemoryBackend) -> MemoryBackend:
    copy = MemoryBackend()
    for key in list(backend.keys()):
        copy.swap(key, expected=None, new=backend.read(key) or b"")
    return copy


def commits_of(replica: Repository, branch: str) -> set[Oid]:
    """Every commit of a branch."""
    return set(replica._replica.history.latest_first(replica._replica.refs.branch(branch).oids))


TestCopiedReplicas = CopiedReplicas.TestCase
TestCopiedReplicas.settings = settings(max_examples=40, stateful_step_count=25)
