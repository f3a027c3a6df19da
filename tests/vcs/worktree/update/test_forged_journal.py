"""A journal can't lead a rollback out of the working tree."""

from pathlib import Path

import pytest

from pyvcs.objects.store.tree_files import file_at
from pyvcs.transaction import recover_checkout
from pyvcs.worktree.update.journal import write_journal
from pyvcs.worktree.update.replace_files import Replacement
from support.people import commit, new_repository


@pytest.mark.parametrize(
    "path",
    [
        "../planted",
        ".pyvcs/hooks/pre-commit",
        pytest.param("link/planted", marks=pytest.mark.posix),
    ],
)
def test_a_rollback_writes_only_into_the_working_tree(tmp_path: Path, path: str) -> None:
    """Guard: Only paths of the working tree count in a journal."""
    replica = new_repository(tmp_path / "here")
    tree = replica.store.commit(commit(replica, {"a": "1"})).tree
    file = file_at(replica.store, tree, b"a")
    if path.startswith("link/"):
        (tmp_path / "here/link").symlink_to("..")
    removals = [Replacement(name, None, file, None) for name in (path.encode(), b"honest")]
    write_journal(replica.store, replica.worktree, removals, replica.refs.operation)
    recover_checkout(replica)
    assert (tmp_path / "here/honest").exists()
    assert not (tmp_path / "here" / path).exists()
