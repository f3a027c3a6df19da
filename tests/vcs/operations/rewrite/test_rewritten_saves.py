"""The saves of a program count once, also if you pick, revert, rebase or amend them."""

from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.api.repository import replica_of
from pyvcs.operations.branch import rename_branch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.rewrite.cherry_pick import cherry_pick, revert
from pyvcs.operations.rewrite.rebase import rebase
from support.people import ADA
from support.terminals.terminal import Terminal


@pytest.fixture
def shop(tmp_path: Path) -> Repository:
    """A branch `work` with two payments from one version, and `main` without them."""
    shop = Repository.init(tmp_path)
    shop.config.set("user.name", ADA.name)
    shop.config.set("user.email", ADA.email)
    shop.set_rules("order.json", {"/paid": "counter"})
    start = shop.save({"order.json": {"paid": 0}}, "start").merged
    shop.merge()
    shop.create_branch("work")
    for amount in (10, 50):
        order = {"order.json": {"paid": amount}}
        shop.save(order, f"pay {amount}", onto=start, branch="work", request=str(amount))
    return shop


@pytest.mark.slow
def test_a_range_has_a_merged_save_once(shop: Repository) -> None:
    cherry_pick(replica_of(shop), "main..work")
    assert shop.read_json("order.json") == {"paid": 60}
    shop.switch("work")
    revert(replica_of(shop), "work~2..work")
    assert shop.read_json("order.json") == {"paid": 0}


@pytest.mark.slow
@pytest.mark.parametrize("rewrite", ["rebase", "amend", "rename"])
def test_a_retry_is_safe_after_a_rewrite(shop: Repository, rewrite: str) -> None:
    shop.save({"news": b""}, "news")
    shop.merge()
    shop.switch("work")
    if rewrite == "rebase":
        rebase(replica_of(shop), "main")
    elif rewrite == "amend":
        commit_worktree(replica_of(shop), "pay 50, in cash", amend=True)
    else:
        rename_branch(replica_of(shop), "work", "orders")
    for amount in (10, 50):
        order = {"order.json": {"paid": 60 + amount}}
        shop.save(order, "pay again", onto=shop.lookup(), request=str(amount))
    assert shop.read_json("order.json") == {"paid": 60}
    assert len(list(shop.log("order.json"))) == 3


@pytest.mark.slow
def test_a_retry_is_safe_after_a_rebase_has_straightened_its_merge(shop: Repository) -> None:
    shop.merge(shop.lookup("work~1"))
    shop.save({"news": b""}, "news")
    shop.merge()
    shop.switch("work")
    rebase(replica_of(shop), "main")
    retry = shop.save({"order.json": {"paid": 110}}, "pay again", onto=shop.lookup(), request="50")
    assert (retry.is_retry, shop.read_json("order.json")) == (True, {"paid": 60})


@pytest.mark.slow
@pytest.mark.parametrize("squash", ["merge --squash work", "reset --soft main"])
def test_a_retry_is_safe_after_a_squash_by_hand(
    shop: Repository, tmp_path: Path, squash: str
) -> None:
    terminal, start = Terminal(tmp_path), shop.lookup()
    if "reset" in squash:
        terminal.run("switch", "work")
    terminal.run(*squash.split())
    terminal.write("news", "more\n")
    terminal.run("add", "news")
    terminal.run("commit", "-m", "both payments")
    for amount in (10, 50):
        order = {"order.json": {"paid": amount}}
        assert shop.save(order, "pay again", onto=start, request=str(amount)).is_retry
    assert shop.read_json("order.json") == {"paid": 60}


@pytest.mark.slow
def test_a_squash_that_you_give_up_has_saved_no_request(shop: Repository, tmp_path: Path) -> None:
    terminal, start = Terminal(tmp_path), shop.lookup()
    terminal.run("merge", "--squash", "work")
    terminal.run("reset", "--hard")
    terminal.commit("other", {"news": "more\n"})
    shop.save({"order.json": {"paid": 10}}, "pay", onto=start, request="10")
    assert shop.read_json("order.json") == {"paid": 10}
