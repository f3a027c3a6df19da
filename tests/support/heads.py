"""Commits without a working tree. On an older version, they give their branch one more head."""

from collections.abc import Mapping
from typing import Any

from pyvcs import Commit, Repository
from pyvcs.api.repository import replica_of
from pyvcs.identity import Identity
from pyvcs.objects.commit import Timestamp
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.commit_contents import (
    NewEdit,
    checked_contents,
    commit_one,
    existing_branch,
)
from pyvcs.queries.revision import Revision, resolve_commit
from pyvcs.replica import Replica
from pyvcs.transaction import transaction


def commit_changes(
    replica: Replica,
    message: str,
    changes: Mapping[Any, object],
    *,
    onto: Revision | None = None,
    branch: str | None = None,
    author: Identity | None = None,
    time: Timestamp | None = None,
) -> Oid:
    """Commit `changes`, as `Repository.save` takes them, to a branch, by default the current one.

    The parent is the tip, or `onto`. Then the commit is one more head, as if a sync had brought it.
    """
    if onto is not None:
        onto = resolve_commit(replica, onto)
    with transaction(replica, "commit") as tx:
        branch = existing_branch(tx.refs, branch)
        contents = checked_contents(replica, onto or tx.refs.tips.get(branch), changes)
        edit = NewEdit(message, contents, onto, author, branch=branch, time=time)
        return commit_one(replica, tx, edit)


def add_head(
    repository: Repository,
    files: Mapping[str, object],
    message: str,
    *,
    onto: Commit | str,
    author: Identity | None = None,
) -> Commit:
    """Commit `files` on `onto` as another replica would, and let the branch merge all its heads."""
    parent = repository.lookup(onto).id
    oid = commit_changes(replica_of(repository), message, files, onto=parent, author=author)
    return repository.lookup(str(oid))
