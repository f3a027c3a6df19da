"""The shortcuts of `log` and `blame` give the answers of the long way, with less work."""

import re
from collections.abc import Mapping, Sequence

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyvcs.objects.oid import Oid
from pyvcs.queries.blame import blame_lines
from pyvcs.queries.log import LogFilter, log
from pyvcs.replica import Replica
from support.counted_work import counted_calls
from support.generators.graphs import histories, slow_ancestors
from support.generators.twins import START, store_commit

History = Mapping[int, Sequence[int]]
texts = st.lists(st.sampled_from([b"a\n", b"b\n", b"c\n", b"d\n"]), max_size=5).map(b"".join)


def stored(
    history: History, data: st.DataObject, *, any_times: bool = False
) -> tuple[Replica, list[Oid]]:
    """Store a history whose commits have any version of one file, and return them in order."""
    replica = Replica.in_memory()
    oids: dict[int, Oid] = {}
    for number, parents in history.items():
        seconds = START + (data.draw(st.integers(0, 9)) if any_times else number)
        above = [oids[parent] for parent in parents]
        files = {"f": data.draw(texts)}
        oids[number] = store_commit(replica, str(number), above, files, seconds=seconds)
    return replica, list(oids.values())


@pytest.mark.slow
@given(
    histories(max_size=10), st.integers(START, START + 10), st.sampled_from(["", "f"]), st.data()
)
def test_since_selects_from_the_whole_log_even_if_clocks_go_back(
    history: History, since: int, path: str, data: st.DataObject
) -> None:
    replica, oids = stored(history, data, any_times=True)
    tips, paths = data.draw(st.sets(st.sampled_from(oids), min_size=1)), [path] if path else []
    whole = log(replica, tips, paths=paths)
    recent = log(replica, tips, paths=paths, only=LogFilter(since=since))
    assert [entry.oid for entry in recent] == [
        entry.oid for entry in whole if entry.commit.committed.seconds >= since
    ]


def test_since_reads_no_older_commit() -> None:
    replica = Replica.in_memory()
    tips: list[Oid] = []
    for number in range(50):
        tips = [store_commit(replica, "edit", tips, {}, seconds=START + number)]
    replica.history.graph.extend(tips)
    with counted_calls() as calls:
        assert len(list(log(replica, tips, only=LogFilter(since=START + 47)))) == 3
    assert calls["commit"] < 10


@pytest.mark.slow
@given(histories(max_size=8), st.integers(0, 4), st.integers(1, 5), st.data())
def test_some_lines_are_blamed_as_in_the_whole_file(
    history: History, start: int, stop: int, data: st.DataObject
) -> None:
    replica, oids = stored(history, data)
    whole = blame_lines(replica, "f", oids[-1])
    numbers = range(1, len(whole) + 1)[start:stop]
    assert blame_lines(replica, "f", oids[-1], numbers=numbers) == whole[start:stop]


@pytest.mark.slow
@given(histories(max_size=12), st.sets(st.integers(0, 11), min_size=1), st.data())
def test_a_filtered_graph_connects_what_it_shows_as_the_history_does(
    history: dict[int, tuple[int, ...]], selected: set[int], data: st.DataObject
) -> None:
    replica, oids = stored(history, data)
    number_of = dict(zip(oids, history, strict=True))
    only = LogFilter(messages=tuple(re.compile(f"^{number}$") for number in selected))
    entries = list(log(replica, oids, only=only, graph=True))
    graph = {
        number_of[entry.oid]: tuple(number_of[parent] for parent in entry.parents)
        for entry in reversed(entries)
    }
    assert graph.keys() == selected & history.keys()
    reached, drawn = slow_ancestors(history), slow_ancestors(graph)
    for number, parents in graph.items():
        assert set(drawn[number]) == selected.intersection(reached[number])
        for shortcut in set(parents).difference(history[number]):
            assert not any(shortcut in reached[other] for other in set(parents) - {shortcut})


def test_a_run_of_hidden_commits_compares_its_shown_ancestors_once() -> None:
    replica = Replica.in_memory()
    tips = [store_commit(replica, f"shown {side}", [], {}, seconds=START) for side in "ab"]
    for message in ["hidden"] * 50 + ["shown"]:
        tips = [store_commit(replica, message, tips, {}, seconds=START + 1)]
    only = LogFilter(messages=(re.compile("shown"),))
    with counted_calls() as calls:
        entries = list(log(replica, tips, only=only, graph=True))
    assert [len(entry.parents) for entry in entries] == [2, 0, 0]
    assert calls["heads"] < 10


def test_the_changes_in_a_large_folder_are_found_without_listing_it() -> None:
    replica = Replica.in_memory()
    files = {f"{number:03}": b"old" for number in range(300)}
    first = store_commit(replica, "first", [], files, seconds=START)
    del files["007"]
    second = store_commit(
        replica, "second", [first], files | {"150": b"new", "x": b"x"}, seconds=START + 1
    )
    with counted_calls() as calls:
        entry = next(log(replica, second, with_changes=True))
    assert [file.path for file in entry.changes] == [b"007", b"150", b"x"]
    assert calls["tree_entries"] == 0


def test_a_search_for_a_text_reads_only_the_given_paths() -> None:
    replica = Replica.in_memory()
    files = {str(number): b"text %d" % number for number in range(10)}
    tip = store_commit(replica, "first", [], files, seconds=START)
    with counted_calls() as calls:
        assert len(list(log(replica, tip, paths=["9"], changing=b"9"))) == 1
    assert calls["blob_stream"] == 1
