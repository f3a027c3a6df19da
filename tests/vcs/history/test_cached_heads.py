"""A process walks a long history only once to find the heads among the same commits."""

import pytest

from pyvcs.errors import ObjectMissing
from pyvcs.history import commit_history
from pyvcs.history.commit_history import MIN_CACHED_SPAN
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from support.counted_work import at_most_steps
from support.heads import commit_changes

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def replica() -> Replica:
    return Replica.in_memory()


@pytest.fixture(scope="module")
def commits(replica: Replica) -> list[Oid]:
    """A line of commits, oldest first."""
    return [commit_changes(replica, "edit", {"n": b"%d" % n}) for n in range(2 * MIN_CACHED_SPAN)]


def test_the_next_request_does_not_walk_again(replica: Replica, commits: list[Oid]) -> None:
    ends = [commits[0], commits[1], commits[-1]]
    assert replica.history.heads(ends) == (commits[-1],)
    reopened = Replica(replica.backend).history
    reopened.is_ancestor(commits[0], commits[1])  # This loads the graph.
    with at_most_steps(len(commits)):
        assert reopened.heads(ends) == (commits[-1],)


def test_another_repository_learns_nothing_from_it(replica: Replica, commits: list[Oid]) -> None:
    ends = [commits[0], commits[-1]]
    replica.history.heads(ends)
    with pytest.raises(ObjectMissing):
        Replica.in_memory().history.heads(ends)


def test_the_cache_is_bounded(
    replica: Replica, commits: list[Oid], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(commit_history, "MAX_CACHED_RESULTS", 3)
    for old in commits[:10]:
        assert replica.history.heads([old, commits[-1]]) == (commits[-1],)
    assert 0 < len(commit_history._heads_cache) <= 3
