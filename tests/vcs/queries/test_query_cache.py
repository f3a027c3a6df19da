"""Cached logs and blames save work, and never change an answer.

Why only in memory? An index of changed paths on disk would speed up a repeated `log PATH`, but slow
down the first one. A forged index could hide a commit, and `gc` and `filter` would have to know of
it. The history and the blame of a value have no index, either: they skip the commits that the
cached log of its file leaves out.
"""

import json
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from pathlib import Path
from random import Random
from unittest.mock import patch

import httpx
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pyvcs import Repository
from pyvcs.errors import PathUnknown
from pyvcs.history.query_cache import MAX_BYTES, QueryCache
from pyvcs.objects.commit import SAVE
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.store_writer import StoreWriter
from pyvcs.operations.branch import create_branch, delete_branch, share_branch, switch
from pyvcs.queries import log
from pyvcs.queries.blame import blame_lines, blame_values
from pyvcs.queries.value_history import value_history
from pyvcs.replica import Replica
from pyvcs.sync.peer.push_rules import ALL_RIGHTS
from support.counted_work import counted_calls
from support.generators.graphs import drawn
from support.generators.twins import START, store_commit
from support.people import commit, new_repository
from support.replication.servers import new_token, serving

Documents = dict[str, list[object]]
PATHS = ("a.json", "b.json", "d/a.json")
TEXT = b"".join(b"line %d of a file that is moved\n" % number for number in range(20))


@pytest.fixture
def short_segments() -> Iterator[None]:
    """Cut wherever that is allowed."""
    with patch.object(log, "_SEGMENT_COMMITS", 1):
        yield


def edited(files: Documents, random: Random, number: int) -> Documents:
    """Edit, add, rename or delete a document; or change its conflict file, or another file."""
    files, path, roll = dict(files), random.choice(PATHS), random.random()
    if roll < 0.3:
        files[random.choice(["other", "other", f"{path}.conflict"])] = [number]
    elif path not in files:
        fresh: list[object] = [f"{path} {number} {item}" for item in range(8)]
        files[path] = files.pop(random.choice(PATHS), fresh)
    elif roll < 0.4:
        del files[path]
    else:
        items = files[path] = list(files[path])
        at = random.randrange(len(items))
        items[at : at + random.randint(0, 1)] = [random.choice(["same", number])]
    return files


def random_history(replica: Replica, random: Random) -> list[Oid]:
    """Store roots, merges, merged saves and forged automatic merges. Some clocks go back."""
    made: dict[Oid, Documents] = {}
    for number in range(random.randint(5, 25)):
        recent = list(made)[-random.choice([1, 1, 2, 4, 9]) :]
        parents = random.sample(recent, min(len(recent), random.choice([0, 3, *[1, 1, 2] * 6])))
        files = made[parents[0]] if parents else {"a.json": list[object](range(100, 108))}
        for theirs in map(made.__getitem__, parents[1:]):
            sides = {path: random.choice([files, theirs]) for path in files | theirs}
            files = {path: side[path] for path, side in sides.items() if path in side}
        if len(parents) < 2 or random.random() < 0.2:
            files = edited(files, random, number)
        contents = {path: json.dumps(items, indent=0).encode() for path, items in files.items()}
        seconds = START + (random.randint(0, 25) if random.random() < 0.1 else number)
        oid = store_commit(replica, f"{number}", parents, contents, seconds=seconds)
        plain = replica.store.commit(oid)
        kinds = [plain, replace(plain, extra=((SAVE, b""),))]
        if len(parents) > 1:
            by_nobody = partial(replace, plain, author=None, committer=None, replica=None)
            kinds.append(by_nobody(parents=tuple(sorted(parents)), engine=1))
        with StoreWriter(replica.store) as writer:
            made[writer.put(random.choice(kinds))] = files
            writer.publish()
    return list(made)


def shown(replica: Replica, tips: Sequence[Oid], path: bytes) -> Iterator[log.WalkStep]:
    return log.cached_walk(replica, tips, path, lambda step: step.is_shown, cache_key="test")


def check_log(replica: Replica, tips: Sequence[Oid], path: bytes, rows: int | None = None) -> None:
    expected = [step for step in log.walk(replica, tips, paths=[path]) if step.is_shown]
    assert list(islice(shown(replica, tips, path), rows)) == expected[:rows]


def check_uncached(replica: Replica, ask: Callable[[], object]) -> None:
    """Check that a query gives the same result without the cache."""
    cache, replica.query_cache = replica.query_cache, QueryCache(max_bytes=0)
    try:
        expected = ask()
    except PathUnknown:
        return
    finally:
        replica.query_cache = cache
    assert ask() == expected


@pytest.mark.slow
@settings(max_examples=15)
@given(st.integers(0, 2**32), st.integers(1, 3), st.sampled_from([5_000, MAX_BYTES]))
def test_no_answer_depends_on_earlier_questions(seed: int, length: int, limit: int) -> None:
    """Law: No log or blame depends on a cache."""
    replica, random = Replica.in_memory(), Random(seed)
    replica.query_cache = QueryCache(limit)
    oids = random_history(replica, random)

    def ask_about(tip: Oid, path: bytes) -> None:
        check_log(replica, [tip], path, rows=random.choice([1, None, None]))
        check_log(replica, [tip, random.choice(oids)], path)
        # With two paths, the log is not cut into segments.
        edits = partial(log.edits_and_resolutions, replica, tip, hidden=[])
        assert list(edits([path])) == list(edits([path, b"missing"]))
        if path != b"d":
            numbers = random.choice([None, range(2, 5)])
            check_uncached(replica, partial(blame_lines, replica, path, tip, numbers=numbers))
            check_uncached(replica, partial(blame_values, replica, path, "", tip))
            check_uncached(replica, lambda: [*value_history(replica, tip, path, "/2")])

    with patch.object(log, "_SEGMENT_COMMITS", length):
        for tip in [*sorted(random.sample(oids, 5), key=oids.index), oids[-1]]:
            ask_about(tip, random.choice([b"a.json", b"a.json", b"b.json", b"d/a.json", b"d"]))


@pytest.mark.usefixtures("short_segments")
@pytest.mark.parametrize(
    ("history", "times", "old_names"),
    [
        ("A B:A C:A D:B,C", "ABCD", ""),  # a branch that passes by the cut
        ("A B:A C:B D:C,A", "BCAD", ""),  # a root that seems newer than its descendants
        ("A B:A C:B D:B E:C,D", "ABCDE", "ABC"),  # a rename on one side
        ("A B:A C:B D:C", "ABCD", "AB"),  # a rename at a cut
    ],
)
def test_a_walk_is_cut_only_where_nothing_else_waits(
    history: str, times: str, old_names: str
) -> None:
    replica, oids = Replica.in_memory(), dict[str, Oid]()
    for name, parents in drawn(history).items():
        files = {"old" if name in old_names else "new": TEXT + name.encode()}
        above = [oids[parent] for parent in parents]
        oids[name] = store_commit(replica, name, above, files, seconds=START + times.index(name))
    for tip in [*oids.values()] * 2:
        check_log(replica, [tip], b"new")


@pytest.mark.usefixtures("short_segments")
def test_a_file_keeps_the_names_of_both_sides_of_a_merge() -> None:
    replica = Replica.in_memory()
    base = store_commit(replica, "base", [], {"old": TEXT}, seconds=START)
    moved = store_commit(replica, "move", [base], {"new": TEXT}, seconds=START + 1)
    added = store_commit(replica, "add", [base], {"old": TEXT, "new": b"x"}, seconds=START + 2)
    tip = store_commit(replica, "merge", [moved, added], {"new": TEXT + b"x"}, seconds=START + 3)
    assert [step.oid for step in shown(replica, [tip], b"new")] == [tip, added, moved, base]


@pytest.mark.slow
@pytest.mark.usefixtures("short_segments")
def test_a_program_walks_only_the_new_commits_even_after_a_gc() -> None:
    repository = Repository(Replica.in_memory())
    for number in range(10):
        repository.save(
            {"busy.json": [number], "quiet.json": [0, min(number, 1)]}, f"{number}", onto="main"
        )
    list(repository.log("quiet.json"))
    repository.blame("quiet.json")
    repository.save({"quiet.json": [0, 1, 2]}, "new", onto="main")
    repository.gc()
    with counted_calls() as calls:
        assert [commit.message for commit in repository.log("quiet.json")] == ["new", "1", "0"]
        assert repository.blame("quiet.json")["/1"].message == "1"
    assert (calls["look"], calls["_examine"]) == (2, 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "text"), [("a.json", b'{"k": {"v": %d}}'), ("a.csv", b"id,v\nk,%d\n")]
)
def test_history_and_blame_skip_the_saves_that_the_log_has_passed(path: str, text: bytes) -> None:
    repository = Repository(Replica.in_memory())
    for number in range(12):
        files = {"busy.json": [number]} | ({path: text % number} if number in (3, 7) else {})
        repository.save(files, f"{number}", onto="main")
    list(repository.log(path))
    with counted_calls() as calls:
        assert [commit.message for commit, _ in repository.history(path, "/k/v")] == ["7", "3"]
        assert repository.blame(path)["/k/v"].message == "7"
    assert max(calls["_parents"], calls["_examine"], calls["look"]) <= 3


@pytest.mark.slow
def test_a_repeated_history_starts_no_walk_at_an_edit() -> None:
    repository = Repository(Replica.in_memory())
    for number in range(8):
        name = "a.json" if number in (2, 5) else "busy.json"
        repository.save({name: {"v": number}}, f"{number}", onto="main")
    first = list(repository.history("a.json", "/v"))
    with counted_calls() as calls:
        assert list(repository.history("a.json", "/v")) == first
    assert (len(first), calls["look"]) == (2, 0)


def test_the_least_recently_used_entry_is_evicted() -> None:
    cache = QueryCache(max_bytes=3)
    for key in "abca":
        cache.put(key, key, size=1)
    cache.get("b")
    cache.put("d", "d", size=1)
    cache.put("e", "too large to evict anything", size=4)
    assert [*map(cache.get, "abcde")] == ["a", "b", None, "d", None]


@pytest.mark.slow
@pytest.mark.usefixtures("short_segments")
def test_a_server_shows_no_cached_result_for_a_commit_that_is_now_hidden(tmp_path: Path) -> None:
    replica = new_repository(tmp_path)
    older = commit(replica, {"a": "old\n"})
    create_branch(replica, "topic")
    switch(replica, "topic")
    newer = commit(replica, {"a": "new\n"})
    share_branch(replica, "topic")
    switch(replica, "main")
    token = new_token(replica, rights=replace(ALL_RIGHTS, move=()))

    def get(url: str, secret: str, revision: Oid) -> list[int]:
        headers, query = {"authorization": f"Bearer {secret}"}, {"rev": str(revision), "path": "a"}
        pages = (f"{url}api/commits", f"{url}api/blame/a")
        return [httpx.get(page, params=query, headers=headers).status_code for page in pages]

    with serving(replica) as url:
        assert get(url, token, newer) == [200, 200]
        delete_branch(replica, "topic", force=True)
        assert get(url, token, newer) == [404, 404]
        assert get(url, token, older) == [200, 200]
