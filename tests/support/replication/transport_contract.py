"""What every transport must carry: suites of exchanges between two repositories, run for each.

`ExchangeContract` is for whatever two replicas can learn of each other by, a folder or a file that
somebody carries too. A subclass gives a fixture `exchange`, after which each of the two knows what
the other one did; it passes options on to each sync. `TransportContract` is for talks: its fixture
`reach` is a function from a repository on a disk to the remote by which another one syncs with it.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from people import commit, files_in, new_repository
from replicas import assert_whole

from pyvcs.errors import Refused
from pyvcs.operations.branch import create_branch, delete_branch
from pyvcs.repository import Repository

Reach = Callable[[Repository], str | Repository]
Exchange = Callable[..., object]


class ExchangeContract:
    """Two replicas that heard of each other have the same commits, so the same state."""

    @pytest.fixture
    def here(self, tmp_path: Path) -> Repository:
        return new_repository(tmp_path / "here")

    @pytest.fixture
    def there(self, tmp_path: Path) -> Repository:
        return new_repository(tmp_path / "there")

    def test_two_empty_ones_stay_empty(
        self, here: Repository, there: Repository, exchange: Exchange
    ) -> None:
        exchange(here, there)
        assert (here.tip(), there.tip()) == (None, None)

    def test_both_end_in_one_state(
        self, here: Repository, there: Repository, exchange: Exchange, tmp_path: Path
    ) -> None:
        commit(here, {"a": "1"})
        exchange(here, there)
        assert there.tip() == here.tip()
        commit(here, {"b": "ours"})
        commit(there, {"c": "theirs"})
        exchange(here, there)
        assert here._replica.refs.branches == there._replica.refs.branches
        assert files_in(tmp_path / "here") == files_in(tmp_path / "there")
        assert set(files_in(tmp_path / "here")) == {"a", "b", "c"}
        assert_whole([here, there])

    def test_an_exchange_without_news_changes_nothing(
        self, here: Repository, there: Repository, exchange: Exchange
    ) -> None:
        commit(here, {"a": "1"})
        exchange(here, there)
        commit(here, {"a": "2"})
        commit(there, {"a": "3"})
        exchange(here, there)
        before = here._replica.refs, there._replica.refs
        for _ in range(2):
            exchange(here, there)
        assert (here._replica.refs, there._replica.refs) == before
        assert here.tip() == there.tip()

    def test_a_large_file_and_many_small_ones_arrive_whole(
        self, here: Repository, there: Repository, exchange: Exchange, tmp_path: Path
    ) -> None:
        big = b"".join(index.to_bytes(4, "big") for index in range(500_000))
        commit(there, {"big": big, **{f"d{n % 7}/{n}": str(n) for n in range(500)}})
        exchange(here, there)
        assert files_in(tmp_path / "here") == files_in(tmp_path / "there")
        commit(here, {"big": big[:1_000_000] + b"x" + big[1_000_000:]})
        exchange(here, there)
        assert files_in(tmp_path / "here") == files_in(tmp_path / "there")
        assert_whole([here, there])

    def test_two_projects_are_not_mixed_by_mistake(
        self, here: Repository, there: Repository, exchange: Exchange
    ) -> None:
        ours, theirs = commit(here, {"a": "1"}), commit(there, {"b": "1"})
        with pytest.raises(Refused, match="no commit in common"):
            exchange(here, there)
        assert (here.heads(), there.heads()) == ((ours,), (theirs,))
        exchange(here, there, allow_unrelated=True)
        assert here.tip() == there.tip()
        assert here.files() == ["a", "b"]

    def test_deletions_new_names_and_tags_travel(
        self,
        here: Repository,
        there: Repository,
        exchange: Exchange,
        monkeypatch: pytest.MonkeyPatch,
    ) -> None:
        monkeypatch.setenv("PYVCS_AUTHOR_NAME", "Ada")
        monkeypatch.setenv("PYVCS_AUTHOR_EMAIL", "ada@example.org")
        commit(here, {"a": "1"})
        create_branch(here._replica, "topic")
        create_branch(here._replica, "old")
        here.share_branch("topic", "old")
        here.tag("v1")
        here.tag("v2", message="with a word")
        exchange(here, there)
        assert there._replica.refs.tags == here._replica.refs.tags
        delete_branch(there._replica, "topic")
        there.rename_branch("old", "new")
        there.delete_tag("v1")
        exchange(here, there)
        assert (
            here._replica.refs.live_branches()
            == there._replica.refs.live_branches()
            == ["main", "new"]
        )
        assert [tag.name for tag in here.tags()] == [tag.name for tag in there.tags()] == ["v2"]


class TransportContract(ExchangeContract):
    """The promises of `sync/transports/base.py`, as people meet them."""

    @pytest.fixture
    def exchange(self, reach: Reach) -> Exchange:
        def exchange(here: Repository, there: Repository, allow_unrelated: bool = False) -> None:
            here.sync(reach(there), allow_unrelated=allow_unrelated)
            if there.tip() is not None:
                there.merge()  # a sync changes the files of the one who runs it only

        return exchange

    def test_what_one_has_comes_to_the_other(
        self, here: Repository, there: Repository, reach: Reach
    ) -> None:
        commit(there, {"a": "1", "d/b": "2"})
        tip = commit(there, {"a": "2"})
        report = here.sync(reach(there))
        assert (report.pulled.commits, report.pushed.commits) == (2, 0)
        assert here.tip() == tip
        mine = commit(here, {"c": "3"})
        report = here.sync(reach(there))
        assert (report.pulled.commits, report.pushed.commits) == (0, 1)
        assert [(move.branch, move.after) for move in report.pushed.moved] == [("main", mine)]
        assert there.tip() == mine
        assert_whole([here, there])

    def test_one_way_only(self, here: Repository, there: Repository, reach: Reach) -> None:
        commit(here, {"a": "1"})
        here.sync(reach(there), pull=False)
        there.merge()
        ours, theirs = commit(here, {"b": "1"}), commit(there, {"c": "1"})
        here.sync(reach(there), push=False)
        assert (set(here.heads()), there.heads()) == ({ours, theirs}, (theirs,))
        here.sync(reach(there), pull=False)
        assert [there.read("main", name) for name in "abc"] == [b"1"] * 3
