"""A `request` counts once, however late its retry is, and whatever happens to the index."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pyvcs import Commit, Repository
from pyvcs.operations.for_programs import idempotency
from pyvcs.replica import Replica
from support.counted_work import counted_calls
from support.people import ADA
from support.terminals.terminal import Terminal

YEAR_MS = 365 * 24 * 60 * 60 * 1000


def pay(store: Repository, request: str, branch: str = "main") -> Commit:
    """Read the latest sum, and add 1, as a job does that begins anew after a failure."""
    seen = store.lookup(branch)
    files = {"a.json": {"paid": paid(store, branch) + 1}}
    return store.save(files, "pay", onto=seen, branch=branch, request=request, author=ADA).merged


def paid(store: Repository, branch: str = "main") -> int:
    return int(store.read_json("a.json", at=branch)["paid"])


@pytest.fixture
def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Repository]:
    """A store with five payments, most of which are in the cache of its index."""
    monkeypatch.setattr(idempotency, "MAX_UNWRITTEN", 2)
    with Repository.init(tmp_path, bare=True) as store:
        store.save({"a.json": {"paid": 0}}, "start", author=ADA)
        for number in range(5):
            pay(store, str(number))
        yield store


@pytest.mark.parametrize("reads_again", [False, True])
def test_a_retry_after_a_year_counts_once(*, reads_again: bool) -> None:
    now_ms = 10**12
    replica = Replica.in_memory(now_ms=lambda: now_ms)
    store = Repository(replica)
    start = store.save({"a.json": {"paid": 0}}, "start", author=ADA).merged
    first = pay(store, "rent")
    now_ms += YEAR_MS
    pay(store, "food")
    onto, files = (store.lookup(), {"paid": 3}) if reads_again else (start, {"paid": 1})
    for worker in (store, Repository(replica)):
        retry = worker.save({"a.json": files}, "pay", onto=onto, request="rent", author=ADA)
        assert (retry.merged, paid(store)) == (first, 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(lambda _cache: None, id="intact"),
        pytest.param(Path.unlink, id="deleted"),
        pytest.param(lambda cache: cache.write_bytes(cache.read_bytes()[:-30] + bytes(30)), id="0"),
    ],
)
def test_a_new_process_knows_old_requests_and_takes_new_ones(
    store: Repository, tmp_path: Path, damage: Callable[[Path], None]
) -> None:
    damage(tmp_path / "requests")
    with Repository.open(tmp_path) as other:
        for number in range(7):
            pay(other, str(number))
    pay(store, "6")
    assert paid(store) == 7


@pytest.mark.slow
def test_a_request_counts_on_each_branch_that_lacks_it(store: Repository, tmp_path: Path) -> None:
    store.create_branch("draft", at="main~2")
    pay(store, "new", "draft")
    with Repository.open(tmp_path) as other:
        for request in ("0", "4", "new"):
            for branch in ("draft", "main"):
                pay(other, request, branch)
    assert (paid(store, "draft"), paid(store)) == (5, 6)


@pytest.mark.slow
def test_requests_that_were_undone_count_again_and_no_others(
    store: Repository, tmp_path: Path
) -> None:
    for _ in range(3):
        store.undo()
    with Repository.open(tmp_path) as other:
        for number in range(3):
            pay(other, str(number))
    assert paid(store) == 3


@pytest.mark.slow
def test_an_index_of_commits_that_are_gone_is_rebuilt(store: Repository, tmp_path: Path) -> None:
    with Repository.init(tmp_path / "other", bare=True) as other:
        other.save({"a.json": {"paid": 0}}, "another start", author=ADA)
        for request in "abc":
            pay(other, request)
    (tmp_path / "other/requests").replace(tmp_path / "requests")
    with Repository.open(tmp_path) as restarted:
        for request in "0a":
            pay(restarted, request)
    assert paid(store) == 6


@pytest.mark.slow
def test_a_new_process_reads_only_the_newest_commits(store: Repository, tmp_path: Path) -> None:
    for number in range(5, 200):
        pay(store, str(number))
    with Repository.open(tmp_path) as other, counted_calls() as calls:
        pay(other, "new")
        pay(other, "0")
    assert paid(store) == 201
    assert calls["request_keys"] < 10


def test_the_result_says_whether_a_save_was_only_a_retry(store: Repository) -> None:
    seen = store.lookup()

    def save(request: str | None):
        return store.save({"b.json": [1]}, "add", onto=seen, request=request, author=ADA)

    first, without_id, other, retry = save("x"), save(None), save("y"), save("x")
    assert [each.is_retry for each in (first, without_id, other, retry)] == [False] * 3 + [True]
    assert retry == first


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize("verb", ["fixup", "reword"])
@pytest.mark.parametrize("is_merged", [False, True])
def test_a_retry_counts_once_after_its_commit_was_squashed(
    tmp_path: Path, verb: str, *, is_merged: bool
) -> None:
    terminal = Terminal.init(tmp_path)
    terminal.commit("start", {"a.json": '{"paid": 0}'})
    terminal.environ["PYVCS_SEQUENCE_EDITOR"] = f"sed -i.old 2s/pick/{verb}/"
    terminal.environ["PYVCS_EDITOR"] = "sed -i.old 1s/pay/cash/"
    with terminal.inside(), Repository.open(tmp_path) as store:
        start = store.set_rules("a.json", {"/paid": "counter"}, author=ADA)

        def pay_both() -> list[bool]:
            rent = store.save({"a.json": {"paid": 1}}, "pay", onto=start, request="rent")
            onto = start if is_merged else store.lookup()
            files = {"a.json": {"paid": 1 if is_merged else 2}}
            return [rent.is_retry, store.save(files, "pay", onto=onto, request="food").is_retry]

        pay_both()
        terminal.run("merge")  # Checks out what was saved.
        terminal.run("rebase", "-i", "HEAD~2")
        assert len(list(store.log(since=start))) == (1 if verb == "fixup" else 2)
        assert (pay_both(), paid(store)) == ([True, True], 2)
