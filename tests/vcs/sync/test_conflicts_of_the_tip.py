"""A machine that only syncs has valid files, and hears of a conflict as long as it is open."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from counted_work import counted_calls
from people import ADA
from terminal import Terminal

from pyvcs.conflicts import listing_cache
from pyvcs.conflicts.open_conflicts import conflicts_in_tree
from pyvcs.repository import Repository

MENU = "shop/menu.json"
FOLDERS = 50


def add_conflict(repository: Repository, path: str) -> None:
    seen = repository.commit("base", changes={path: b'{"drink": "milk"}\n'}, author=ADA)
    for content in (b'{"drink": "tea"}\n', b'{"drink": "soup"}\n'):
        repository.commit("edit", changes={path: content}, onto=seen, author=ADA)


def close_conflicts(repository: Repository) -> None:
    changes = {conflict.file: None for conflict in repository.conflicts()}
    repository.commit("keep", changes=changes, author=ADA)


@pytest.fixture
def hub(tmp_path: Path) -> Repository:
    repository = Repository.init(tmp_path / "hub", bare=True)
    files = {f"folder{number}/file": b"%d\n" % number for number in range(FOLDERS)}
    repository.commit("start", changes=files, author=ADA)
    return repository


@pytest.mark.parametrize("options", [(), ("--bare",)])
def test_commands_exit_with_1_until_the_conflict_is_closed(
    hub: Repository, tmp_path: Path, options: tuple[str, ...]
) -> None:
    add_conflict(hub, MENU)
    add_conflict(hub, "notes.txt")
    cloned = Terminal(tmp_path).run("clone", *options, "hub", "host", check=False)
    assert cloned.code == 1
    assert MENU in cloned.out
    host = Terminal(tmp_path / "host")
    if not options:
        for path in (MENU, "notes.txt"):
            assert json.loads(host.read(path))["drink"] in ("tea", "soup")
    for command in ("sync", "sync", "conflicts"):
        result = host.run(command, "--json", check=False)
        assert result.code == 1, command
        assert all(json.dumps(text) in result.out for text in ('"milk"', '"tea"', '"soup"'))
    close_conflicts(hub)
    assert host.run("sync").code == 0
    assert host.run("conflicts").code == 0


def test_a_conflict_with_an_uncommitted_edit_is_reported(hub: Repository, tmp_path: Path) -> None:
    host = Repository.clone(tmp_path / "hub", tmp_path / "host")
    (tmp_path / "host/folder0/file").write_bytes(b"ours\n")
    hub.commit("edit", changes={"folder0/file": b"theirs\n"}, author=ADA)
    report = host.sync("origin")
    assert report.followed
    assert [conflict.path for conflict in report.conflicts] == [b"folder0/file"]


def trees_read_by_sync(folder: Path) -> int:
    with counted_calls() as calls, Repository.open(folder) as repository:
        repository.sync("origin")
    return sum(calls[name] for name in ("tree_entries", "tree_pieces", "_decode_tree", "entry_at"))


@pytest.mark.parametrize("bare", [False, True])
@pytest.mark.parametrize("has_conflict", [False, True])
def test_an_idle_sync_reads_no_tree(
    hub: Repository, tmp_path: Path, bare: bool, has_conflict: bool
) -> None:
    if has_conflict:
        add_conflict(hub, MENU)
    Repository.clone(tmp_path / "hub", tmp_path / "host", bare=bare).sync("origin")
    assert trees_read_by_sync(tmp_path / "host") == 0
    hub.commit("edit", changes={"folder0/file": b"new\n"}, author=ADA)
    assert trees_read_by_sync(tmp_path / "host") > 0
    assert trees_read_by_sync(tmp_path / "host") == 0


def test_a_new_tip_is_listed_from_its_differences(hub: Repository) -> None:
    hub.conflicts()
    hub.commit("edit", changes={"folder0/file": b"new\n"}, author=ADA)
    with counted_calls() as calls:
        hub.conflicts()
    assert 0 < calls["tree_entries"] < FOLDERS


def test_the_cache_never_changes_a_listing(hub: Repository) -> None:
    add_conflict(hub, MENU)
    close_conflicts(hub)
    add_conflict(hub, "folder0/file")
    add_conflict(hub, MENU)
    for entry in hub.log():
        assert hub.conflicts(entry.oid) == conflicts_in_tree(hub._replica.store, entry.commit.tree)


def test_a_cache_that_is_torn_or_names_a_missing_tree_is_not_used(hub: Repository) -> None:
    stranger = Repository.in_memory()
    add_conflict(stranger, "other.json")
    stranger.conflicts()
    cache = stranger._replica.backend.read(listing_cache.KEY)
    assert cache is not None
    add_conflict(hub, MENU)
    for content in (cache, cache[:-1]):
        hub._replica.backend.append(listing_cache.KEY, content, at=0)
        assert [conflict.path for conflict in hub.conflicts()] == [MENU.encode()]
