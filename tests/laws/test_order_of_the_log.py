"""The log is a total order that agrees with happens-before, whatever the wall clocks say."""

from itertools import count
from random import Random

import pytest

from pyvcs.queries.log import walk
from pyvcs.replica import Replica
from support.replication.replicas import START_MS, Team, pull_from, settle

YEAR_MS = 365 * 24 * 3600 * 1000


@pytest.mark.parametrize("seed", range(4))
def test_all_replicas_list_commits_in_one_order_with_each_above_its_parents(seed):
    """Law: All replicas list the commits of a log in the same order, with each commit above its
    parents, whatever their clocks said.
    """
    random = Random(seed)
    ahead, behind = count(START_MS + 9 * YEAR_MS, 1000), count(START_MS - 20 * YEAR_MS, 1000)
    team = Team(1)
    for clock in (ahead.__next__, behind.__next__, lambda: START_MS, lambda: START_MS):
        team.replicas.append(Replica.in_memory(now_ms=clock))
    team.commit(0, {"start": b"start\n"})
    settle(team.replicas)
    for number in range(25):
        team.commit(random.randrange(5), {f"file{number}": b"%d\n" % number})
        pull_from(*random.sample(team.replicas, 2))
    settle(team.replicas)

    first, *others = (
        [step.oid for step in walk(replica, [replica.refs.tips["main"]])]
        for replica in team.replicas
    )
    assert len(first) > 25
    assert others == [first] * 4
    for position, oid in enumerate(first):
        assert set(team.replicas[0].store.commit(oid).parents) <= set(first[position + 1 :])
