"""A revert changes a counter once, however many replicas make it, and also after a rebase.

Reverts have a common parent, because teaching merges to read messages would change their results.
That parent is never signed. A host that requires signatures refuses it, which is better than a
wrong sum that nobody notices.
"""

from pathlib import Path
from typing import Any

import pytest

from pyvcs import Commit, Identity, Repository
from pyvcs.errors import NothingToCommit, Refused
from support.people import ADA
from support.terminals.terminal import Terminal

BOB = Identity("Bob", "bob@example.org")
RULES = 'version = 1\n[[file]]\npath = "*.json"\nplace = [{pointer = "/paid", merge = "counter"}]\n'


class Shop:
    """Two replicas of an order with two payments of 50. The second one was merged."""

    def __init__(self) -> None:
        self.one, self.two = Repository.in_memory(), Repository.in_memory()
        start = self.one.save({"a.json": {"paid": 100, "to": "?"}}, "new", author=ADA).merged
        files: Any = {"a.json": {"paid": 150, "to": "?"}}
        self.first = self.one.save(files | {"receipt": b""}, "pay", onto=start, author=ADA)
        self.one.set_rules("*.json", {"/paid": "counter"}, author=ADA)
        self.second = self.one.save(files, "pay", onto=start, author=ADA)
        assert self.synced() == 200

    def synced(self) -> int:
        """Sync the replicas, and return their total."""
        self.two.sync(self.one)
        assert self.one.lookup() == self.two.lookup()
        assert self.one.conflicts() == []
        return int(self.one.read_json("a.json")["paid"])

    def revert(self, on_one: Commit, on_two: Commit, **part: Any) -> tuple[Commit, Commit]:
        return self.one.revert(on_one, author=ADA), self.two.revert(on_two, author=BOB, **part)


@pytest.fixture
def shop() -> Shop:
    return Shop()


@pytest.mark.parametrize(
    "part", [{}, {"paths": ["a.json"]}, {"paths": ["a.json"], "pointer": "/paid"}]
)
def test_two_replicas_that_revert_one_payment_subtract_it_once(shop: Shop, part: Any) -> None:
    """Law: Reverts of the same change alter a counter once, even on replicas that sync
    only later.
    """
    shop.two.save({"a.json": {"paid": 207, "to": "Quay"}}, "tip", onto="main", author=BOB)
    shop.revert(shop.first.merged, shop.first.merged, **part)
    assert shop.synced() == 157


@pytest.mark.slow
def test_a_redo_before_the_sync_restores_the_counter_together_with_its_file(shop: Shop) -> None:
    order = {"paid": 210, "to": "Quay"}
    payment = shop.one.save({"a.json": order}, "pay", onto="main", author=ADA).merged
    shop.synced()
    ours, _ = shop.revert(payment, payment)
    shop.one.revert(ours, author=ADA)
    shop.synced()
    assert shop.one.read_json("a.json") == order


@pytest.mark.slow
def test_a_merged_save_counts_once_whichever_of_its_commits_is_reverted(shop: Shop) -> None:
    assert shop.second.ours is not None
    shop.revert(shop.second.merged, shop.second.ours)
    assert shop.synced() == 150


@pytest.mark.slow
def test_reverts_of_two_equal_payments_both_count(shop: Shop) -> None:
    shop.revert(shop.first.merged, shop.second.merged)
    assert shop.synced() == 100


@pytest.mark.slow
def test_both_replicas_can_redo_and_undo_a_payment_again(shop: Shop) -> None:
    latest = shop.first.merged, shop.first.merged
    for total in (150, 200, 150, 200):
        latest = shop.revert(*latest)
        assert shop.synced() == total


@pytest.mark.slow
def test_a_payment_is_redone_once_although_two_commits_have_reverted_it(shop: Shop) -> None:
    ours, theirs = shop.revert(shop.first.merged, shop.first.merged)
    shop.synced()
    shop.one.revert(ours, author=ADA)
    with pytest.raises(NothingToCommit):
        shop.one.revert(theirs, author=ADA)
    assert shop.synced() == 200


@pytest.mark.slow
def test_a_payment_that_was_redone_can_be_reverted_again(shop: Shop) -> None:
    shop.one.revert(shop.one.revert(shop.first.merged, author=ADA), author=ADA)
    assert shop.synced() == 200
    shop.revert(shop.first.merged, shop.first.merged)
    assert shop.synced() == 150


def test_a_program_sees_one_commit_by_whoever_has_reverted(shop: Shop) -> None:
    before = shop.one.lookup()
    revert = shop.one.revert(shop.second.merged, author=BOB)
    assert list(shop.one.log(since=before)) == [revert]
    assert shop.one.blame("a.json")["/paid"] == revert
    commit, change = next(shop.one.history("a.json", "/paid"))
    assert (commit, commit.author, change.before, change.after) == (revert, BOB, 200, 150)


def test_a_revert_that_changes_no_counter_has_one_parent(shop: Shop) -> None:
    edit = shop.one.save({"a.json": {"paid": 200, "to": "Quay"}}, "to", onto="main", author=ADA)
    assert shop.one.revert(edit.merged, author=ADA).parents == (edit.merged.id,)


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    terminal = Terminal.init(tmp_path / "one")
    terminal.commit("start", {".pyvcs.toml": RULES, "a.json": '{"paid": 0}'})
    return terminal


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), pytest.param(("-i",), marks=pytest.mark.posix)])
@pytest.mark.parametrize("payments", [1, 3])
def test_a_revert_counts_once_after_a_rebase(
    terminal: Terminal, payments: int, options: tuple[str, ...]
) -> None:
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    terminal.run("branch", "topic")
    terminal.commit("other", {"b.txt": "b\n"})
    terminal.run("switch", "topic")
    for number in range(1, payments + 1):
        terminal.commit("pay", {"a.json": f'{{"paid": {50 * number}}}'})
    terminal.run("revert", "HEAD")
    terminal.run("rebase", *options, "main")
    assert "already reverted" in terminal.run("revert", "HEAD~1", check=False).err
    assert terminal.read("a.json") == f'{{"paid": {50 * (payments - 1)}}}'


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), pytest.param(("-i",), marks=pytest.mark.posix)])
@pytest.mark.parametrize("is_reverted_there", [False, True])
def test_a_rebased_revert_still_counts_once_with_that_of_another_branch(
    terminal: Terminal, options: tuple[str, ...], *, is_reverted_there: bool
) -> None:
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    terminal.commit("pay", {"a.json": '{"paid": 50}'})
    terminal.run("tag", "payment")
    terminal.run("branch", "topic")
    terminal.commit("other", {"b.txt": "b\n"})
    terminal.run("branch", "base")
    terminal.run("revert", "payment")
    terminal.run("switch", "topic")
    terminal.commit("own", {"c.txt": "c\n"})
    terminal.run("revert", "payment")
    terminal.run("rebase", *options, "main" if is_reverted_there else "base")
    terminal.run("merge", "main")
    assert terminal.read("a.json") == '{"paid": 0}'


@pytest.mark.slow
@pytest.mark.parametrize(("answer", "paid"), [("--skip", 50), ("--continue", 0)])
def test_a_revert_of_a_counter_can_stop_at_a_conflict(
    terminal: Terminal, answer: str, paid: int
) -> None:
    terminal.commit("pay", {"a.json": '{"paid": 50}', "b.txt": "paid\n"})
    terminal.commit("edit", {"b.txt": "thanks\n"})
    terminal.run("revert", "HEAD~1", check=False)
    if answer == "--continue":
        terminal.run("resolve", "b.txt", "--ours")
    terminal.run("revert", answer)
    assert (terminal.read("a.json"), terminal.read("b.txt")) == (f'{{"paid": {paid}}}', "thanks\n")


@pytest.mark.slow
def test_redoing_a_payment_gives_no_hint_about_merged_branches(terminal: Terminal) -> None:
    terminal.commit("pay", {"a.json": '{"paid": 50}'})
    terminal.run("revert", "HEAD")
    assert terminal.run("revert", "HEAD").err == ""
    assert terminal.read("a.json") == '{"paid": 50}'


@pytest.mark.slow
def test_reverting_a_commit_of_another_branch_does_not_merge_that_branch(
    terminal: Terminal,
) -> None:
    terminal.run("switch", "-c", "topic")
    terminal.commit("a private draft", {"draft.txt": "draft\n"})
    terminal.commit("pay", {"a.json": '{"paid": 50}'})
    terminal.run("switch", "main")
    terminal.run("cherry-pick", "topic")
    terminal.run("revert", "topic")
    assert terminal.read("a.json") == '{"paid": 0}'
    assert "draft" not in terminal.run("log", "--oneline").out
    terminal.run("merge", "topic")
    assert terminal.read("draft.txt") == "draft\n"


@pytest.mark.slow
def test_the_log_shows_what_the_revert_of_a_counter_has_changed(terminal: Terminal) -> None:
    terminal.commit("pay", {"a.json": '{"paid": 50}', "b.txt": "receipt\n"})
    terminal.run("revert", "HEAD")
    assert "-receipt" in terminal.run("log", "-p", "-1").out
    for options in (["-S", "receipt"], ["--", "*.txt"]):
        assert 'Revert "pay"' in terminal.run("log", "--oneline", *options).out


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), pytest.param(("-i",), marks=pytest.mark.posix)])
@pytest.mark.parametrize(("answer", "paid"), [("--skip", 50), ("--continue", 0)])
def test_a_rebase_can_stop_at_the_revert_of_a_counter(
    terminal: Terminal, options: tuple[str, ...], answer: str, paid: int
) -> None:
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    terminal.commit("pay", {"a.json": '{"paid": 50}', "b.txt": "paid\n"})
    terminal.run("branch", "topic")
    terminal.commit("edit", {"b.txt": "thanks\n"})
    terminal.run("switch", "topic")
    terminal.run("revert", "HEAD")
    assert terminal.run("rebase", *options, "main", check=False).code == 1
    if answer == "--continue":
        terminal.run("resolve", "b.txt", "--side", "upstream")
    terminal.run("rebase", answer)
    assert (terminal.read("a.json"), terminal.read("b.txt")) == (f'{{"paid": {paid}}}', "thanks\n")


class Stock:
    """Two replicas with a sale of three items in two files. The sale also changes a note."""

    def __init__(self, *, is_merged: bool = False, new_name: str = "a.json") -> None:
        self.one, self.two = Repository.in_memory(), Repository.in_memory()
        self.name = new_name
        self.one.set_rules("*.json", {"/items/*/n": "counter", "/n": "counter"}, author=ADA)
        files: Any = {"a.json": self.document("new", x=10, y=20), "b.json": {"n": 30}}
        start = self.one.save(files, "new", onto="main", author=ADA).merged
        if is_merged:
            files = {"a.json": self.document("new", x=10, y=20, z=5)}
            self.one.save(files, "add", onto=start, author=ADA)
        files = {new_name: self.document("sold", x=9, y=19), "b.json": {"n": 29}}
        self.sale = self.one.save({"a.json": None} | files, "sell", onto=start, author=ADA).merged
        assert self.synced() == (9, 19, 29)

    @staticmethod
    def document(note: str, **counts: int) -> Any:
        return {"note": note, "items": [{"id": name, "n": n} for name, n in counts.items()]}

    def synced(self) -> tuple[int, int, int]:
        """Sync the replicas, and return the counts of the three items."""
        self.two.sync(self.one)
        assert self.one.lookup() == self.two.lookup()
        assert self.one.conflicts() == []
        name = self.name if self.name in self.one.files() else "a.json"
        counts = {item["id"]: item["n"] for item in self.one.read_json(name)["items"]}
        return counts["x"], counts["y"], self.one.read_json("b.json")["n"]


ONE_FILE: Any = {"paths": ["b.json"]}
OTHER_FILE: Any = {"paths": ["a.json"]}
ONE_ITEM: Any = {"pointer": "/items/0/n"}
ITEM_AND_FILE: Any = {"pointer": ["/items/1/n", "/n"]}


@pytest.mark.parametrize("is_merged", [False, True])
@pytest.mark.parametrize(
    ("ours", "theirs", "counts"),
    [
        ({}, {}, (10, 20, 30)),
        ({}, ONE_FILE, (10, 20, 30)),
        ({}, OTHER_FILE, (10, 20, 30)),
        ({}, ONE_ITEM, (10, 20, 30)),
        (OTHER_FILE, ITEM_AND_FILE, (10, 20, 30)),
        (ONE_FILE, ITEM_AND_FILE, (9, 20, 30)),
        (ONE_ITEM, ONE_FILE, (10, 19, 30)),
    ],
)
def test_reverts_of_different_parts_change_each_counter_once(
    ours: Any, theirs: Any, counts: tuple[int, int, int], *, is_merged: bool
) -> None:
    """Law: Reverts of different parts of a commit alter each counter once, even on replicas that
    sync only later.
    """
    stock = Stock(is_merged=is_merged)
    stock.one.revert(stock.sale, author=ADA, **ours)
    stock.two.revert(stock.sale, author=BOB, **theirs)
    assert stock.synced() == counts


@pytest.mark.slow
def test_a_part_counts_once_although_a_merge_has_shifted_its_item() -> None:
    stock = Stock(is_merged=True)
    before = stock.one.lookup()
    for counts in ({"w": 1, "x": 9, "y": 19, "z": 5}, {"x": 8, "y": 18, "z": 5}):
        files = {"a.json": stock.document("sold", **counts)}
        sale = stock.one.save(files, "edit", onto=before, author=ADA).merged
    stock.synced()
    stock.one.revert(sale, author=ADA)
    stock.two.revert(sale, author=BOB, pointer="/items/1/n")
    assert stock.synced() == (9, 19, 29)


@pytest.mark.slow
def test_a_part_counts_once_although_the_commit_has_renamed_its_file() -> None:
    stock = Stock(new_name="c.json")
    stock.one.revert(stock.sale, author=ADA)
    stock.two.revert(stock.sale, author=BOB, **ONE_ITEM)
    assert stock.synced() == (10, 20, 30)


@pytest.mark.slow
@pytest.mark.parametrize("is_merged", [False, True])
def test_reverts_of_different_parts_are_redone_once_on_two_replicas(*, is_merged: bool) -> None:
    stock = Stock(is_merged=is_merged)
    whole = stock.one.revert(stock.sale, author=ADA)
    part = stock.two.revert(stock.sale, author=BOB, **ONE_ITEM)
    stock.synced()
    stock.one.revert(whole, author=ADA)
    stock.two.revert(part, author=BOB)
    assert stock.synced() == (9, 19, 29)


@pytest.mark.slow
@pytest.mark.parametrize("part", [ONE_ITEM, ONE_FILE])
def test_a_redo_counts_for_every_revert_of_the_same_counter(part: Any) -> None:
    stock = Stock()
    whole = stock.one.revert(stock.sale, author=ADA)
    other = stock.two.revert(stock.sale, author=BOB, **part)
    stock.synced()
    redo = stock.one.revert(whole, author=ADA)
    for commit in (other, stock.sale):
        with pytest.raises(Refused, match="could be subtracted twice"):
            stock.one.revert(commit, author=ADA)
    assert stock.synced() == (9, 19, 29)
    stock.one.revert(redo, author=ADA)
    assert stock.synced() == (10, 20, 30)


@pytest.mark.slow
def test_a_payment_can_be_reverted_again_after_a_redo_of_one_of_two_reverts(shop: Shop) -> None:
    ours, _ = shop.revert(shop.first.merged, shop.first.merged)
    shop.synced()
    shop.one.revert(ours, author=ADA)
    shop.one.revert(shop.first.merged, author=ADA)
    assert shop.synced() == 150


@pytest.mark.slow
def test_a_program_sees_one_commit_for_a_revert_of_several_counters() -> None:
    stock = Stock()
    revert = stock.one.revert(stock.sale, author=BOB)
    assert list(stock.one.log(since=stock.sale)) == [revert]
    assert stock.one.blame("b.json")["/n"] == revert
    assert [commit for commit, _ in stock.one.history("b.json", "/n")][:2] == [revert, stock.sale]


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "commits"), [(4, 5), (3, 2)])
def test_a_commit_with_very_many_changes_is_not_split(
    monkeypatch: pytest.MonkeyPatch, limit: int, commits: int
) -> None:
    monkeypatch.setattr("pyvcs.operations.rewrite.common_revert.MAX_CHANGES", limit)
    stock = Stock()
    revert = stock.one.revert(stock.sale, author=ADA)
    assert stock.two.sync(stock.one).pulled == commits
    assert stock.two.revert(revert, author=BOB)
    assert stock.synced() == (9, 19, 29)


@pytest.mark.slow
@pytest.mark.parametrize("is_merged", [False, True])
@pytest.mark.parametrize("part", [ONE_FILE, ONE_ITEM])
@pytest.mark.parametrize("limit", [4, 3])
def test_some_counters_are_reverted_alone_only_up_to_the_limit(
    monkeypatch: pytest.MonkeyPatch, limit: int, part: Any, *, is_merged: bool
) -> None:
    """Law: If a commit changed more than 50 values in files with counters, its counters can only be
    reverted together.
    """
    monkeypatch.setattr("pyvcs.operations.rewrite.common_revert.MAX_CHANGES", limit)
    stock = Stock(is_merged=is_merged)
    stock.one.revert(stock.sale, author=ADA)
    if limit == 4:
        stock.two.revert(stock.sale, author=BOB, **part)
    else:
        with pytest.raises(Refused, match=r"only a part of .* more than 3 values"):
            stock.two.revert(stock.sale, author=BOB, **part)
        assert stock.two.lookup() == stock.sale
    assert stock.synced() == (10, 20, 30)


@pytest.mark.slow
@pytest.mark.parametrize(
    "parts",
    [
        [{"paths": ["a.json", "b.json"]}],
        [{"paths": ["note.txt"]}, {}],
        [{"paths": ["b.json"], "pointer": "/to"}, {}],
    ],
)
def test_a_part_of_a_large_commit_may_have_all_of_its_counters_or_none(
    shop: Shop, monkeypatch: pytest.MonkeyPatch, parts: list[Any]
) -> None:
    monkeypatch.setattr("pyvcs.operations.rewrite.common_revert.MAX_CHANGES", 1)
    shop.one.save({"b.json": {"to": "?"}}, "new", onto="main", author=ADA)
    files: Any = {"a.json": {"paid": 207, "to": "?"}, "b.json": {"to": "Quay"}, "note.txt": b"tip"}
    tip = shop.one.save(files, "tip", onto="main", author=ADA).merged
    shop.synced()
    shop.one.revert(tip, author=ADA)
    for part in parts:
        shop.two.revert(tip, author=BOB, **part)
    assert shop.synced() == 200


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), pytest.param(("-i",), marks=pytest.mark.posix)])
@pytest.mark.parametrize("onto", ["main", "base", "early"])
def test_a_rebased_revert_of_two_counters_counts_once_with_that_of_one(
    terminal: Terminal, options: tuple[str, ...], onto: str
) -> None:
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    terminal.commit("open", {"b.json": '{"paid": 0}'})
    terminal.run("switch", "-c", "early")
    terminal.commit("early", {"e.txt": "e\n"})
    terminal.run("switch", "main")
    terminal.commit("pay", {"a.json": '{"paid": 50}', "b.json": '{"paid": 7}'})
    terminal.run("tag", "payment")
    terminal.run("branch", "topic")
    terminal.commit("other", {"b.txt": "b\n"})
    terminal.run("branch", "base")
    terminal.run("revert", "payment", "--", "a.json")
    terminal.run("switch", "topic")
    terminal.commit("own", {"c.txt": "c\n"})
    terminal.run("revert", "payment")
    terminal.run("rebase", *options, onto)
    if onto != "early":  # There, the payment itself was copied.
        terminal.run("merge", "main")
    assert terminal.read("a.json") == terminal.read("b.json") == '{"paid": 0}'


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), pytest.param(("-i",), marks=pytest.mark.posix)])
@pytest.mark.parametrize("names", [["a.json"], ["a.json", "b.json"]])
def test_a_redo_counts_once_after_a_rebase(
    terminal: Terminal, options: tuple[str, ...], names: list[str]
) -> None:
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = "true"
    terminal.commit("open", {"b.json": '{"paid": 0}'})
    terminal.commit("pay", dict.fromkeys(names, '{"paid": 50}'))
    terminal.run("branch", "topic")
    terminal.commit("other", {"b.txt": "b\n"})
    terminal.run("switch", "topic")
    for _ in range(2):
        terminal.run("revert", "HEAD")
    terminal.run("rebase", *options, "main")
    assert set(map(terminal.read, names)) == {'{"paid": 50}'}
