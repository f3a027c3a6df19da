"""Another replica gets only what shared refs reach, however the objects are packed."""

import shutil
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from pyvcs.errors import Refused, RevisionUnknown
from pyvcs.objects.oid import Oid
from pyvcs.operations.branch import create_branch, delete_branch, share_branch
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.gc import collect, reached_from
from pyvcs.operations.tag import create_tag, delete_tag
from pyvcs.queries.branches import tip
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from pyvcs.sync.transfer.merge_refs import wants_of
from support.heads import commit_changes
from support.people import ADA, commit, new_repository, write
from support.project_files import ROOT
from support.replication.replicas import assert_whole
from support.replication.wires import run_session

pytestmark = pytest.mark.usefixtures("copied_packs")

STEPS = ["commit", "amend", "tag", "annotate", "untag", "branch", "share", "delete", "gc"]


def objects_of(replica: Replica) -> set[Oid]:
    return {oid for oid, _ in replica.store.oids()}


def assert_gives_only_what_is_shared(ada: Replica) -> set[Oid]:
    """Clone and push in each way, and return the objects that stay behind."""
    cloned, pushed, local = (Replica.in_memory() for _ in range(3))
    run_session(cloned, ada)
    run_session(ada, pushed)
    sync(local, ada)
    for other in (cloned, pushed, local):
        assert tip(other) == tip(ada)
        assert objects_of(other) == reached_from(ada.store, wants_of(other.refs))
    assert_whole([cloned, pushed, local])
    return objects_of(ada) - objects_of(cloned)


def take_step(ada: Replica, root: Path, step: str, text: str) -> None:
    newest = "topic" if "topic" in ada.refs.tips else "main"
    match step:
        case "commit" | "amend":
            write(root, {"diary": text})
            commit_worktree(ada, text, amend=step == "amend", author=ADA)
        case "tag" | "annotate":
            message = text if step == "annotate" else None
            create_tag(ada, "backup", newest, message=message, force=True)
        case "untag":
            delete_tag(ada, "backup", force=True)
        case "branch":
            create_branch(ada, "topic")
            commit_changes(ada, text, {"draft": text.encode()}, branch="topic", author=ADA)
        case "share":
            share_branch(ada, "topic")
        case "delete":
            delete_branch(ada, "topic", force=True)
        case "gc":
            collect(ada)


@pytest.mark.slow
@given(st.lists(st.sampled_from(STEPS), min_size=4, max_size=14))
@example(["gc", "tag", "amend"])
@example(["branch", "share", "gc", "annotate", "delete", "commit", "untag"])
def test_a_clone_gets_only_what_shared_refs_reach(steps: list[str]) -> None:
    """Guard: A stored block is sent only if shared refs reach all of it."""
    with TemporaryDirectory() as folder:
        root = Path(folder)
        ada = new_repository(root)
        commit(ada, {"diary": "first"})
        for number, step in enumerate(steps):
            with suppress(Refused, RevisionUnknown):  # The branch or tag exists, or it doesn't.
                take_step(ada, root, step, f"step {number}")
        assert_gives_only_what_is_shared(ada)


def test_the_heads_of_a_copied_closure_reach_all_of_it(tmp_path: Path) -> None:
    ada = new_repository(tmp_path)
    for step in ["commit", "gc", "tag", "amend"]:
        take_step(ada, tmp_path, step, step)
    [pack] = ada.store.packs.values()
    assert reached_from(ada.store, pack.index.closure.heads) == objects_of(ada)


@pytest.mark.parametrize("is_copied_again", [False, True])
@pytest.mark.parametrize("hidden", ["commit", "tag"])
def test_a_mislabelled_pack_gives_nothing_away(
    tmp_path: Path, hidden: str, is_copied_again: bool
) -> None:
    shutil.copytree(ROOT / "fixtures" / "mislabelled-0.6.0" / hidden, tmp_path / ".pyvcs")
    ada = Replica.open(tmp_path)
    if is_copied_again:
        commit_changes(ada, "more", {"b": b"1"}, author=ADA)
    private = assert_gives_only_what_is_shared(ada)
    assert any(b"dear diary" in ada.store.canonical(oid) for oid in private)
