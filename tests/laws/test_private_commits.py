"""Law: A commit that only you have changes no merge, even if a conflict file names it."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.operations.branch import switch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.rewrite.cherry_pick import revert_on_tip
from pyvcs.queries.branches import tip
from pyvcs.queries.revision import resolve_commit
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import SyncPolicy, sync
from support.heads import commit_changes


def sign_in(replica: Replica, name: str) -> None:
    replica.config.set("user.name", name)
    replica.config.set("user.email", "team@example.org")


def save(replica: Replica, drink: str) -> None:
    assert replica.root is not None
    Path(replica.root, "menu.json").write_text(json.dumps({"drink": drink}))
    commit_worktree(replica, drink)


@pytest.fixture
def ann(tmp_path: Path) -> Iterator[Replica]:
    with Replica.init(tmp_path / "ann") as ann:
        sign_in(ann, "Ann")
        save(ann, "milk")
        yield ann


@pytest.fixture
def bob(ann: Replica, tmp_path: Path) -> Iterator[Replica]:
    """Yield a clone in which Ann's beer is in conflict. She doesn't know that yet."""
    with clone(tmp_path / "ann", tmp_path / "bob") as bob:
        sign_in(bob, "Bob")
        save(ann, "beer")
        save(bob, "juice")
        sync(bob, ann, SyncPolicy(push=False))
        yield bob


@pytest.mark.slow
@pytest.mark.parametrize(("on_draft", "on_main"), [("water", "cider"), ("cider", "water")])
def test_replicas_agree_without_the_original_of_a_copied_commit(
    ann: Replica, bob: Replica, on_draft: str, on_main: str
) -> None:
    """A program reverts a private commit. The conflict names its parent, which Bob never gets."""
    switch(ann, "draft", create=True)
    save(ann, on_draft)
    save(ann, "beer")
    reverted = resolve_commit(ann, "draft")
    switch(ann, "main")
    save(ann, on_main)
    revert_on_tip(ann, reverted, parent=None, author=None, check=lambda _revert: None)
    save(bob, "soup")

    sync(bob, ann)

    assert tip(ann, "main") == tip(bob, "main")
    [conflict] = conflicts_in_commit(bob)
    assert {b'"water"', b'"cider"', b'"soup"'} <= set(conflict.hunk.contents)


@pytest.mark.slow
@pytest.mark.parametrize("template", ["{private}", "{private}+{shared}", "nonsense"])
def test_replicas_agree_whichever_commit_an_edited_conflict_file_names(
    ann: Replica, bob: Replica, tmp_path: Path, template: str
) -> None:
    shared = str(tip(ann))
    switch(ann, "draft", create=True)
    save(ann, "cider")
    named = template.format(private=tip(ann), shared=shared)
    switch(ann, "main")
    save(ann, "water")
    conflict_file = tmp_path / "bob" / "menu.json.conflict"
    forged = conflict_file.read_bytes().replace(shared.encode(), named.encode())
    commit_changes(bob, "forge", {conflict_file.name: forged})
    switch(bob, "main")
    assert conflict_file.read_bytes() == forged
    save(bob, "soup")

    sync(bob, ann)

    assert tip(ann, "main") == tip(bob, "main")
    [conflict] = conflicts_in_commit(bob)
    assert set(conflict.hunk.contents) == {b'"water"', b'"soup"'}  # Each writer went on.
