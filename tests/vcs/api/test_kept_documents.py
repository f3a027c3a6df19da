"""A repository keeps parsed documents: a bounded amount of them, out of a program's reach."""

import gc
import json
import sys
import tracemalloc
from concurrent.futures import ThreadPoolExecutor

import pytest

from pyvcs import Repository
from pyvcs.errors import WouldConflict
from pyvcs.merge import Side, merge_file, parse_cache
from pyvcs.merge.json.value import all_values
from support.people import ADA


def drawing(count=300, name="shape"):
    return {"shapes": [{"id": n, "name": f"{name} {n}", "at": [n, 0.5]} for n in range(count)]}


def save(repository, value, **options):
    return repository.save({"a.json": value}, "edit", author=ADA, **options).merged


def wreck(value) -> None:
    """Empty every list and dict in a value."""
    for part in list(all_values(value)):
        if isinstance(part, dict | list):
            part.clear()


def assert_reads_what_is_stored(repository) -> None:
    for commit in repository.log():
        stored = json.loads(repository.read_bytes("a.json", at=commit))
        assert repository.read_json("a.json", at=commit) == stored


@pytest.mark.slow
@pytest.mark.parametrize("count", [30, 300], ids=["parsed as a whole", "parsed in parts"])
def test_a_program_may_change_what_it_has_read_or_saved(count) -> None:
    repository = Repository.in_memory()
    first = save(repository, drawing(count))
    for index in range(3):
        value = repository.read_json("a.json", at=first)
        value["shapes"][index]["at"] = [{"x": index}]
        save(repository, value, onto=first)
        wreck(value)
        wreck(repository.read_json("a.json"))
        assert_reads_what_is_stored(repository)


@pytest.mark.slow
def test_a_program_may_change_the_values_of_conflicts_and_of_its_choices() -> None:
    repository = Repository.in_memory()
    first = save(repository, drawing())
    edited, shorter = drawing(), drawing()
    edited["shapes"][5]["name"] = "edited"
    del shorter["shapes"][5]
    save(repository, edited, onto=first)
    with pytest.raises(WouldConflict) as refused:
        save(repository, shorter, onto=first, on_conflict="raise")
    [conflict] = refused.value.conflicts
    wreck([conflict.base, conflict.shown, *conflict.records, *(s.value for s in conflict.sides)])
    assert_reads_what_is_stored(repository)

    chosen = {"id": 5, "at": [1, 2]}
    save(repository, shorter, onto=first, choices={conflict.fingerprint: Side(chosen)})
    wreck(chosen)
    assert repository.read_json("a.json")["shapes"][5] == {"id": 5, "at": [1, 2]}
    assert_reads_what_is_stored(repository)


@pytest.mark.slow
def test_a_check_shares_no_parsed_document_with_its_save() -> None:
    repository = Repository.in_memory()
    first = save(repository, drawing())
    base = repository.read_bytes("a.json")
    cached = []

    def check(commit) -> None:
        wreck(repository.read_json("a.json", at=commit))
        sides = {name: base.replace(b"shape 5", name.encode(), 1) for name in ("ours", "theirs")}
        wreck([each.shown for each in merge_file("a.json", base=base, **sides).conflicts])
        cached.append(parse_cache.cached_parse("parser", base, list))
        cached.append(parse_cache.cached_parse("parser", base, list))

    save(repository, drawing(301), onto=first, check=check)
    assert cached[0] is not cached[1]
    assert_reads_what_is_stored(repository)


@pytest.mark.slow
@pytest.mark.parametrize("count", [130, 400, 800], ids=["several", "one", "none"])
def test_the_memory_of_kept_documents_is_bounded(count, monkeypatch) -> None:
    monkeypatch.setattr(parse_cache, "MAX_BYTES", 50_000)
    repository = Repository.in_memory()
    texts = {f"{n}.json": json.dumps(drawing(count, f"{n}" * 40)).encode() for n in range(10)}
    repository.save(texts, "add", author=ADA)
    for path in texts:
        repository.read_bytes(path)  # The store has a cache of its own.
    repository.read_json("0.json")  # This loads the parser.

    tracemalloc.start()
    try:
        for path in texts:
            repository.read_json(path)
        gc.collect()
        kept_bytes, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert kept_bytes < 10 * parse_cache.MAX_BYTES
    assert sum(len(text) for _, text in repository._parses.documents) <= parse_cache.MAX_BYTES


@pytest.mark.slow
def test_threads_that_share_a_repository_lose_no_edit(tmp_path) -> None:
    repository = Repository.init(tmp_path, bare=True)
    first = save(repository, drawing())

    def edit(index: int) -> None:
        value = repository.read_json("a.json", at=first)
        assert value == drawing()
        value["shapes"][index]["name"] = "edited"
        merged = save(repository, value, onto=first, on_conflict="raise")
        wreck(value)
        wreck(repository.read_json("a.json", at=merged))

    interval = sys.getswitchinterval()
    sys.setswitchinterval(0.0001)
    try:
        with repository, ThreadPoolExecutor(4) as threads:
            list(threads.map(edit, range(16)))
            names = [shape["name"] for shape in repository.read_json("a.json")["shapes"]]
            assert names.count("edited") == 16
            assert_reads_what_is_stored(repository)
    finally:
        sys.setswitchinterval(interval)
