"""The work of a sync doesn't depend on the age of the oldest tag."""

import shutil
from pathlib import Path

import pytest

from pyvcs.operations.branch import share_branch, switch
from pyvcs.operations.tag import create_tag
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from pyvcs.sync.storage.open_storage import init_folder
from pyvcs.sync.sync import sync
from pyvcs.sync.transfer.merge_refs import offered_refs
from support.counted_work import counted_calls
from support.people import commit, new_repository

COMMITS = 50


def commits_walked_by_sync(replica: Replica, remote: Path) -> int:
    with counted_calls() as calls:
        sync(replica, str(remote))
    return calls["parents"]


@pytest.mark.slow
@pytest.mark.parametrize("is_tagged_later", [False, True])
@pytest.mark.parametrize("kind", ["hub", "folder"])
def test_a_sync_does_not_walk_down_to_old_tags(
    tmp_path: Path, kind: str, is_tagged_later: bool
) -> None:
    remote = tmp_path / kind
    if kind == "hub":
        Replica.init(remote, bare=True)
    else:
        init_folder(str(remote))
    ada = new_repository(tmp_path / "ada")
    for number in range(COMMITS):
        commit(ada, {"a": str(number)})
    if is_tagged_later:
        sync(ada, str(remote))
    create_tag(ada, "v1", f"main~{COMMITS - 1}")
    create_tag(ada, "v2", f"main~{COMMITS - 2}", message="the second release")
    sync(ada, str(remote))
    bob = new_repository(tmp_path / "bob")
    for replica in (bob, ada, bob):
        sync(replica, str(remote))
    assert bob.refs.tags == ada.refs.tags

    assert commits_walked_by_sync(ada, remote) < COMMITS / 2
    assert commits_walked_by_sync(bob, remote) < COMMITS / 2
    commit(ada, {"a": "new"})
    assert 0 < commits_walked_by_sync(ada, remote) < COMMITS
    assert 0 < commits_walked_by_sync(bob, remote) < COMMITS


def test_a_tag_does_not_share_a_commit_before_it_is_sent(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    create_tag(ada, "v1")
    tagged = resolve_commit(ada, "v1")
    offered_refs(ada)
    assert not ada.shared.among([tagged])
    sync(ada, Replica.init(tmp_path / "hub", bare=True))
    assert ada.shared.among([tagged])


@pytest.mark.slow
def test_a_new_tag_survives_the_loss_of_a_segment_with_another_branch(tmp_path: Path) -> None:
    folder = tmp_path / "folder"
    init_folder(str(folder))
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "first"})
    switch(ada, "fix", create=True)
    commit(ada, {"b": "1"})
    switch(ada, "main")
    for number in range(3):
        commit(ada, {"a": str(number)})
    sync(ada, str(folder))
    share_branch(ada, "fix")
    sync(ada, str(folder))
    create_tag(ada, "v1", "main~3", message="the first release")
    sync(ada, str(folder))
    _, with_fix, _ = sorted((folder / "segments").iterdir())
    with_fix.unlink()

    bob = new_repository(tmp_path / "bob")
    sync(bob, str(folder))
    assert bob.refs.tags == ada.refs.tags


def test_the_cache_of_tags_offers_no_commit_that_counts_as_private(tmp_path: Path) -> None:
    ada = new_repository(tmp_path / "ada")
    commit(ada, {"a": "1"})
    switch(ada, "draft", create=True)
    tagged = commit(ada, {"a": "2"})
    create_tag(ada, "v1")
    shutil.copytree(tmp_path / "ada", tmp_path / "backup")
    ada.shared.add([commit(ada, {"a": "3"})])
    assert "v1" not in offered_refs(ada).tags
    share_branch(ada, "draft")
    assert "v1" in offered_refs(ada).tags

    # The backup lacks the shared head, which alone shows that the tagged commit is shared.
    shutil.copy(tmp_path / "ada" / ".pyvcs" / "shared", tmp_path / "backup" / ".pyvcs")
    with Replica.open(tmp_path / "backup") as restored:
        assert not restored.shared.among([tagged])
        assert "v1" not in offered_refs(restored).tags
